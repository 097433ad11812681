"""Switching a group's modules on and off."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from math import ceil
from typing import Any, Final

from bot.contracts.arguments import join_list, split_list
from bot.contracts.interactions import FieldType, Form, FormField, Reply, RequestSource, Suggestion
from bot.errors import CommandError, FormRequired, invalid_argument_error, require_change
from bot.framework.calls import undo_buttons_for
from bot.framework.form_limits import MAX_CHECKBOXES
from bot.framework.modules import Module
from bot.framework.router import CommandRouter
from bot.i18n import Code, Text, join_and
from bot.i18n.input_words import make_keyword_set, matches_any_translation
from commands.common.context import Context
from commands.community.groups import views
from commands.community.groups.commands import SwitchModules
from storage.groups import modules

router = CommandRouter()


_ALL_KEYWORDS: Final = make_keyword_set("all")


def customize_modules_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Offer a checkbox that switches each module, so that an old form never reverts another coordinator's change."""
    installed = list_modules(ctx)
    offered = {
        "on": [module for module in installed if module.name not in ctx.group.modules],
        "off": [module for module in installed if module.name in ctx.group.modules],
    }
    fields: list[FormField] = []
    for field in form.fields:
        if field.name in offered:
            fields += _make_checkbox_fields(field, offered[field.name])
        else:
            fields.append(field)
    # Only the boxes count, because a typed name that has no box could not be corrected.
    return replace(form, fields=tuple(fields), draft_values=(*form.draft_values, ("on", ""), ("off", "")))


@router.command(customize_form=customize_modules_form)
def switch_modules(ctx: Context, command: SwitchModules) -> Reply:
    """Switch modules on and off, and announce the change. "all" means those that the other list does not name.

    Raises:
        CommandError: A name is unknown or in both lists, or an obligation locks a module on.
        FormRequired: No module was named.
    """
    if not (command.on or command.off) and ctx.request.source is not RequestSource.FORM:
        raise FormRequired(SwitchModules.path)
    on, off = _parse_lists(ctx, command)
    on -= ctx.group.modules
    off &= ctx.group.modules
    require_change(ctx.group.modules, (ctx.group.modules | on) - off)
    for name in sorted(off):
        _require_unlocked(ctx, ctx.registry.modules[name])
    modules.switch_modules(ctx.tx, ctx.group.id, ctx.now, on=on, off=off, actor=ctx.membership.participant_number)
    undo_buttons = undo_buttons_for(partial(SwitchModules, on=tuple(sorted(off)), off=tuple(sorted(on))), ctx.group.id)
    return Reply.from_text(views.format_module_changes(ctx.registry.modules, on, off), *undo_buttons)


def _parse_lists(ctx: Context, command: SwitchModules) -> tuple[set[str], set[str]]:
    """Return the names of the modules to switch on, and of those to switch off."""
    named_on = {_parse_name(ctx, "on", word) for word in command.on if not _is_all(word)}
    named_off = {_parse_name(ctx, "off", word) for word in command.off if not _is_all(word)}
    on = ctx.registry.modules.keys() - named_off if any(map(_is_all, command.on)) else named_on
    off = ctx.registry.modules.keys() - named_on if any(map(_is_all, command.off)) else named_off
    if both := on & off:
        title = ctx.registry.modules[min(both)].title
        text = Text("The “{title}” module cannot be switched both on and off. Name it only once.", title=title)
        raise invalid_argument_error("off", text)
    return on, off


def _is_all(word: str) -> bool:
    return word.casefold() in _ALL_KEYWORDS


def _parse_name(ctx: Context, param: str, word: str) -> str:
    for name, module in ctx.registry.modules.items():
        if word.casefold() in (name, name.removesuffix("s")) or matches_any_translation(word, module.title.source):
            return name
    names = join_and(*map(Code, sorted(ctx.registry.modules)))
    raise invalid_argument_error(
        param,
        Text(
            "There is no module called “{name}”. The modules are {names}. Separate several with commas.",
            name=word,
            names=names,
        ),
    )


def _require_unlocked(ctx: Context, module: Module) -> None:
    if obligation := module.find_obligation(ctx):
        raise CommandError(
            Text("The “{title}” module cannot be switched off. {reason}", title=module.title, reason=obligation)
        )


def list_modules(ctx: Context) -> list[Module]:
    """List the installed modules, in the order of their titles in the caller's language."""
    return sorted(ctx.registry.modules.values(), key=lambda module: ctx.localize(module.title))


def _make_checkbox_fields(field: FormField, offered: Sequence[Module]) -> Iterator[FormField]:
    """Share the modules evenly between as few fields as the platforms allow."""
    count = ceil(len(offered) / MAX_CHECKBOXES)
    for index in range(count):
        part = offered[len(offered) * index // count : len(offered) * (index + 1) // count]
        yield FormField(
            f"{field.name} {index + 1}",
            Text("{label} (continued)", label=field.label) if index else field.label,
            FieldType.CHECKBOXES,
            value=join_list(module.name for module in part if module.name in split_list(field.value)),
            choices=tuple(Suggestion(module.name, module.title, module.description) for module in part),
            error=None if index else field.error,
        )
