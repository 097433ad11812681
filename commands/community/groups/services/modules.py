"""Switching a group's modules on and off."""

from typing import Final

from bot.errors import CommandError, invalid_argument_error, require_change
from bot.framework.modules import Module
from bot.i18n import Code, Text, join_and
from bot.i18n.input_words import make_keyword_set, matches_any_translation
from commands.common.context import Context
from commands.community.groups.commands import SwitchModules
from storage.groups import modules

_ALL_KEYWORDS: Final = make_keyword_set("all")


def switch_modules(ctx: Context, command: SwitchModules) -> tuple[set[str], set[str]]:
    """Switch modules, announce the change, and return the names of those switched on and of those switched off.

    "all" means those that the other list does not name.

    Raises:
        CommandError: A name is unknown or in both lists, or an obligation locks a module on.
    """
    on, off = _parse_lists(ctx, command)
    on -= ctx.group.modules
    off &= ctx.group.modules
    require_change(ctx.group.modules, (ctx.group.modules | on) - off)
    for name in sorted(off):
        _require_unlocked(ctx, ctx.registry.modules[name])
    modules.switch_modules(ctx.tx, ctx.group.id, ctx.now, on=on, off=off, actor=ctx.membership.participant_number)
    return on, off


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
