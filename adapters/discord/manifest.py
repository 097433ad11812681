"""Our commands as Discord wants them: the short names, `/wg` for any typed line, and the menu of a
message."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from typing import Any, Final

from adapters.discord.command_mentions import LINE
from adapters.discord.limits import ABOUT, CHOICE, NAME, OPTION_TEXT
from adapters.discord.markup import PLAIN
from bot.framework.buttons import map_slash_names
from bot.framework.commands import Shortcut
from bot.framework.params import (
    BoolParam,
    ChoiceParam,
    CustomParam,
    DateTimeParam,
    EntityParam,
    ListParam,
    LongTextParam,
    PersonParam,
    TextParam,
)
from bot.framework.signature import CommandSignature, Param
from bot.frozen import frozen
from bot.i18n import LazyText, Text
from bot.i18n.catalog import find_language, translate
from bot.models.interactions import UserLocale
from bot.parse.command_finder import ROOT
from bot.rendering.formatter import format_text
from bot.rendering.truncation import truncate

STRING, BOOLEAN = 3, 5
CHAT, MESSAGE_MENU = 1, 3

_LOCALES: Final = (
    "bg cs da de el en-GB en-US es-419 es-ES fi fr hi hr hu id it ja ko lt nl no pl pt-BR ro ru sv-SE th tr uk vi"
    " zh-CN"
).split()
"""Discord's own languages. Arabic is none of them."""
_EVERYBODY: Final = {"integration_types": [0], "default_member_permissions": None}
"""Everybody sees the commands. Each command checks itself what a person may do."""
_ROOT_ABOUT: Final = Text("Type any command: poll P-1 close")
_LINE_ABOUT: Final = Text("a command, or nothing for your inbox")


@frozen
class Declared:
    """What we tell Discord, and what its names mean for us."""

    payload: tuple[dict[str, Any], ...]
    paths: Mapping[str, str]
    """Paths of our commands by the names in Discord's list."""
    menu: Mapping[str, CommandSignature]
    """Commands for the text of a message, by their names in its menu."""
    specs: Mapping[str, CommandSignature]
    """By paths."""


def declared(specs: Mapping[str, CommandSignature]) -> Declared:
    short = map_slash_names(specs.values())
    shortcuts = {spec.command.find_entry_point(Shortcut): spec for spec in specs.values()}
    menu = {shortcut.name: spec for shortcut, spec in shortcuts.items() if shortcut and shortcut.message}
    line = {"type": STRING, **_name(LINE), **_about(_LINE_ABOUT), "max_length": OPTION_TEXT}
    payload = (
        *(
            _command(name, spec.command.description, [*map(_option, spec.form_params)])
            for name, spec in short.items()
        ),
        _command(ROOT, _ROOT_ABOUT, [line]),
        *map(_menu, menu),
    )
    paths = {name: spec.path for name, spec in short.items()}
    by_menu = {name.source: spec for name, spec in menu.items()}
    return Declared(payload, {**paths, ROOT: ROOT}, by_menu, specs)


def manifest(specs: Mapping[str, CommandSignature]) -> str:
    """The same for people to read."""
    return json.dumps(declared(specs).payload, ensure_ascii=False, indent=2)


def _command(name: str, about: Text, options: list[dict[str, Any]]) -> dict[str, Any]:
    return {"type": CHAT, "name": name, **_about(about), "options": options, "contexts": [0, 1], **_EVERYBODY}


def _option(param: Param) -> dict[str, Any]:
    """No option is required: a command alone opens its form."""
    made: dict[str, Any] = {"type": STRING, **_name(param.name), **_about(param.kind.description)}
    match param.kind:
        case BoolParam():
            made["type"] = BOOLEAN
        case ChoiceParam() as choice:
            labels = dict(choice.labels)
            made["choices"] = [_choice(each.value, labels.get(each)) for each in labels or choice.choices]
        case EntityParam() | PersonParam() | DateTimeParam(lasts=None):
            made["autocomplete"] = True
        case TextParam() | LongTextParam() | CustomParam():
            made["max_length"] = min(param.kind.max_length, OPTION_TEXT)
        case ListParam() as many:
            made["max_length"] = min(many.max_items * (many.max_length + 3), OPTION_TEXT)
        case _:
            made["max_length"] = 200
    return made


def _choice(value: str, label: Text | None) -> dict[str, Any]:
    if label is None:
        return {"name": value, "value": value}
    translations = _translations(label, CHOICE)
    return {"name": truncate(_line(label, "en"), CHOICE), "name_localizations": translations, "value": value}


def _menu(name: Text) -> dict[str, Any]:
    return {
        "type": MESSAGE_MENU,
        "name": name.source,
        "name_localizations": _translations(name, NAME),
        "contexts": [0, 1],
        **_EVERYBODY,
    }


def _about(words: LazyText) -> dict[str, Any]:
    return {
        "description": truncate(_line(words, "en"), ABOUT),
        "description_localizations": _translations(words, ABOUT),
    }


def _name(option: str) -> dict[str, Any]:
    """People read it in their language. Discord sends us the English one."""
    names = {locale: translate(f"{option}:", language).removesuffix(":") for locale, language in _locales()}
    return {"name": option, "name_localizations": names}


def _translations(words: LazyText, most: int) -> dict[str, str]:
    """English is among them: else Discord falls back in odd ways."""
    return {locale: truncate(_line(words, language), most) for locale, language in _locales()}


def _locales() -> Iterator[tuple[str, str]]:
    """Each of Discord's languages that we speak, and our name for it."""
    known = ((locale, find_language(locale)) for locale in _LOCALES)
    return ((locale, language) for locale, language in known if language)


def _line(words: LazyText, language: str) -> str:
    return " ".join(format_text(words, UserLocale(language), PLAIN).split())
