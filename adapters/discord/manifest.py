"""Application command definitions: slash commands, `/wg` for any command line, and context menus."""

from __future__ import annotations
import json
from collections.abc import Iterator
from collections.abc import Mapping
from typing import Any
from typing import Final
from adapters.discord.command_mentions import LINE
from adapters.discord.limits import ABOUT
from adapters.discord.limits import CHOICE
from adapters.discord.limits import NAME
from adapters.discord.limits import OPTION_TEXT
from adapters.discord.markup import PLAIN
from bot.framework.buttons import map_slash_names
from bot.framework.commands import Shortcut
from bot.framework.params import BoolParam
from bot.framework.params import ChoiceParam
from bot.framework.params import CustomParam
from bot.framework.params import DateTimeParam
from bot.framework.params import EntityParam
from bot.framework.params import ListParam
from bot.framework.params import LongTextParam
from bot.framework.params import PersonParam
from bot.framework.params import TextParam
from bot.framework.signature import CommandSignature
from bot.framework.signature import Param
from bot.frozen import frozen
from bot.i18n import LazyText
from bot.i18n import Text
from bot.i18n.catalog import find_language
from bot.i18n.catalog import translate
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
"""Locales that Discord supports. Arabic is not one of them."""
_EVERYBODY: Final = {"integration_types": [0], "default_member_permissions": None}
"""Commands are visible to all members, because each command checks permissions itself."""
_ROOT_ABOUT: Final = Text("Type any command: poll P-1 close")
_LINE_ABOUT: Final = Text("a command, or nothing for your inbox")


@frozen
class Declared:
    """The commands to register with Discord, and the mappings from their names back to ours."""

    payload: tuple[dict[str, Any], ...]
    paths: Mapping[str, str]
    """Command paths by slash command name."""
    menu: Mapping[str, CommandSignature]
    """Signatures of the message context menu commands, by menu label."""
    specs: Mapping[str, CommandSignature]
    """All command signatures, by path."""


def declared(specs: Mapping[str, CommandSignature]) -> Declared:
    """Build the application command definitions from command signatures keyed by path."""
    slash_commands = map_slash_names(specs.values())
    shortcuts = {signature.command.find_entry_point(Shortcut): signature for signature in specs.values()}
    menus = {
        shortcut.name: signature for shortcut, signature in shortcuts.items() if shortcut and shortcut.message
    }
    line_option = {"type": STRING, **_name(LINE), **_about(_LINE_ABOUT), "max_length": OPTION_TEXT}
    payload = (
        *(
            _command(name, signature.command.description, [*map(_option, signature.form_params)])
            for name, signature in slash_commands.items()
        ),
        _command(ROOT, _ROOT_ABOUT, [line_option]),
        *map(_menu, menus),
    )
    paths = {name: signature.path for name, signature in slash_commands.items()}
    context_menus = {name.source: signature for name, signature in menus.items()}
    return Declared(payload, {**paths, ROOT: ROOT}, context_menus, specs)


def manifest(specs: Mapping[str, CommandSignature]) -> str:
    """Format the application command definitions as indented JSON."""
    return json.dumps(declared(specs).payload, ensure_ascii=False, indent=2)


def _command(name: str, about: Text, options: list[dict[str, Any]]) -> dict[str, Any]:
    return {"type": CHAT, "name": name, **_about(about), "options": options, "contexts": [0, 1], **_EVERYBODY}


def _option(param: Param) -> dict[str, Any]:
    """Build a command option. None is required, because a command without arguments opens its form."""
    option: dict[str, Any] = {"type": STRING, **_name(param.name), **_about(param.kind.description)}
    match param.kind:
        case BoolParam():
            option["type"] = BOOLEAN
        case ChoiceParam() as choice:
            labels = dict(choice.labels)
            option["choices"] = [
                _choice(member.value, labels.get(member)) for member in labels or choice.choices
            ]
        case EntityParam() | PersonParam() | DateTimeParam(lasts=None):
            option["autocomplete"] = True
        case TextParam() | LongTextParam() | CustomParam():
            option["max_length"] = min(param.kind.max_length, OPTION_TEXT)
        case ListParam() as list_param:
            option["max_length"] = min(list_param.max_items * (list_param.max_length + 3), OPTION_TEXT)
        case _:
            option["max_length"] = 200
    return option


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
    """Build an option's name and its translations. Interactions always carry the English name."""
    names = {locale: translate(f"{option}:", language).removesuffix(":") for locale, language in _locales()}
    return {"name": option, "name_localizations": names}


def _translations(words: LazyText, most: int) -> dict[str, str]:
    """Translate a text for each locale, including English, without which Discord falls back unpredictably."""
    return {locale: truncate(_line(words, language), most) for locale, language in _locales()}


def _locales() -> Iterator[tuple[str, str]]:
    """Yield each Discord locale that has a translation, with our language code for it."""
    pairs = ((locale, find_language(locale)) for locale in _LOCALES)
    return ((locale, language) for locale, language in pairs if language)


def _line(words: LazyText, language: str) -> str:
    return " ".join(format_text(words, UserLocale(language), PLAIN).split())
