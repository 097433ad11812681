"""The topics and commands that the help lists for the caller."""

from collections.abc import Mapping
from typing import Any

from bot.blocks import Button
from bot.contracts.form_fields import Suggestion
from bot.framework.commands import Command, Menu
from bot.framework.modules import get_unlisted_paths
from bot.framework.permissions import can_use_command, list_menu_buttons, make_button_filter
from bot.framework.signature import get_signature
from bot.i18n import Text, verbatim_text
from commands.common.context import Context
from commands.community.account.views import help_topics
from commands.community.account.views.help_topics import HelpRow

_CORE_FEATURES = ("poll", "rotation", "action", "reminder", "digest")
_MORE_MENU_ORDER = ("member show", "reminder list", "privacy", "audit show", "digest show", "settings")
"""The order of the "More commands" menu, most used first."""


def suggest_topics(ctx: Context, arguments: Mapping[str, Any], prefix: str) -> list[Suggestion]:
    """Suggest the built-in topics that contain what has been typed, beginning with those that start with it."""
    query = prefix.casefold()
    topics = sorted(("all", *list_topics(ctx)), key=lambda topic: (topic != query, not topic.startswith(query)))
    return [Suggestion(topic, verbatim_text(topic)) for topic in topics if query in topic]


def list_topics(ctx: Context) -> list[str]:
    """List the nouns, commands and terms that the help explains in the context's group."""
    unlisted_paths = get_unlisted_paths(ctx)
    handlers = ctx.registry.commands
    paths = [
        handler.command.get_usage_name()
        for path, handler in handlers.items()
        if has_help(handler.command) and path not in unlisted_paths
    ]
    nouns = sorted((path.partition(" ")[0] for path in paths), key=lambda noun: _get_position(_CORE_FEATURES, noun))
    terms = (term.translate_word(ctx.locale.language) for term in help_topics.HELP_TERMS)
    return [*dict.fromkeys((*nouns, *paths, *terms))]


def list_switched_off_titles(ctx: Context) -> list[Text]:
    """List the titles of the modules that the group has switched off."""
    if ctx.group_or_none is None:
        return []
    titles = [module.title for name, module in ctx.registry.modules.items() if name not in ctx.group.modules]
    return sorted(titles, key=ctx.localize)


def has_help(command: type[Command]) -> bool:
    """Return whether the help explains a command."""
    return command.permission.is_requestable_by_users and not command.hidden


def _get_position(order: tuple[str, ...], name: str) -> int:
    return order.index(name) if name in order else len(order)


def list_overview_rows(ctx: Context) -> list[HelpRow]:
    """List a row for each core feature. A member gets the first of its rows whose example they may run."""

    def can_run(row: HelpRow) -> bool:
        return ctx.membership_or_none is None or can_use_command(ctx, get_signature(row.command))

    return [next(filter(can_run, rows), rows[-1]) for rows in help_topics.OVERVIEW_ROWS]


def list_usable_commands_by_feature(ctx: Context) -> list[tuple[Text, list[type[Command]]]]:
    """List each feature's description with the commands that the caller may use, core features first."""
    features = sorted(ctx.registry.features, key=lambda feature: _get_position(_CORE_FEATURES, feature.name))
    unlisted_paths = get_unlisted_paths(ctx)
    sections = (
        (
            feature.description,
            [
                handler.command
                for handler in feature.commands
                if has_help(handler.command)
                and handler.command.path not in unlisted_paths
                and can_use_command(ctx, get_signature(handler.command))
            ],
        )
        for feature in features
    )
    return [(description, commands) for description, commands in sections if commands]


def list_more_buttons(ctx: Context) -> list[Button]:
    """List the entries of the "More commands" menu that the caller may use."""
    buttons = filter(make_button_filter(ctx), list_menu_buttons(ctx, Menu.MORE))
    return sorted(buttons, key=lambda button: _get_position(_MORE_MENU_ORDER, button.path))
