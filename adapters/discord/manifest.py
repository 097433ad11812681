"""The commands in Discord's picker, with their options and translations.

`_ROWS` chooses the commands. Their options come from the declarations (see `PickerOption`). Modules and plugins
add no rows, because Discord cannot vary its picker by channel; `/convenor` runs their commands.
`command_tree.py` turns this layout into `discord.app_commands` objects.

The rows are chosen by hand, because a picker with every command would be too long to read. A command's main options
are required, because Discord may drop text that is typed outside an option.
"""

import logging
import re
from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping
from enum import Enum, auto
from functools import cache, lru_cache
from typing import Final

import discord

from adapters.discord import limits
from adapters.discord.terminology import PLAIN_MARKUP
from bot.contracts.interactions import UserLocale
from bot.framework.commands import Shortcut
from bot.framework.params import (
    BoolParam,
    ChoiceParam,
    CustomParam,
    DateTimeParam,
    EntityParam,
    LongTextParam,
    PickerOption,
    TextParam,
    ValueSyntax,
)
from bot.framework.signature import CommandSignature, Param
from bot.frozen import frozen
from bot.i18n import LazyText, Text, verbatim_text
from bot.i18n.catalog import SOURCE_LANGUAGE, translate_text
from bot.i18n.input_words import translate_command_word
from bot.i18n.languages import find_supported_language
from bot.rendering.formatter import format_text
from bot.rendering.truncation import truncate_text

log = logging.getLogger(__name__)

_INVALID_IN_NAME: Final = re.compile(r"[^-\w]+")
_USER_PARAM: Final = "who"
"""The parameter that gets a user picker. Forms and typed lines can also name members who are not on the server."""

LINE_COMMAND: Final = "convenor"
"""The command that suggests every other command, and runs a typed line."""
SETUP_COMMAND: Final = "setup"
"""The only command that Discord hides from ordinary members, which facilitators and coordinators may be."""


@frozen
class _Row:
    """A row of the picker."""

    name: str
    path: str | None = None
    """The path of its command, if that differs from `name`."""
    has_preview: bool = False


_PREVIEW_NAME: Final = Text("preview:").source.removesuffix(":")  # `Text` puts the name into the catalogues.
PREVIEW_PARAM: Final = Param(
    _PREVIEW_NAME, _PREVIEW_NAME, BoolParam(description=Text("whether to see a private preview first")), required=False
)
"""The only option that no command declares. The adapter handles it (see `previews.py`)."""
_ROWS: Final = (
    _Row("poll open", has_preview=True),
    _Row("consensus", path="call", has_preview=True),
    _Row("agreed", path="decision record"),
    _Row("ask", path="poll ask"),
    _Row("poll list"),
    _Row("poll show"),
    _Row("poll extend"),
    _Row("poll close"),
    _Row("poll cancel"),
    _Row("vote", path="poll vote"),
    _Row("object", path="objection raise"),
    _Row("decision list"),
    _Row("action add"),
    _Row("action list"),
    _Row("action show"),
    _Row("action done"),
    _Row("action edit"),
    _Row("action assign"),
    _Row("action cancel"),
    _Row("rotation show"),
    _Row("rotation create"),
    _Row("rotation swap"),
    _Row("rotation decline"),
    _Row("remind", path="reminder add"),
    _Row("reminder list"),
    _Row("digest show"),
    _Row("digest schedule"),
    _Row("join", path="member join"),
    _Row("away", path="member away"),
    _Row("member list"),
    _Row("member add"),
    _Row("group show"),
    _Row("inbox"),
    _Row("search"),
    _Row("new"),
    _Row("settings"),
    _Row("manage"),
    _Row("undo"),
    _Row("help"),
    _Row(SETUP_COMMAND, path="group create"),
)


@cache
def map_locales_to_languages() -> Mapping[discord.Locale, str]:
    """Map each Discord locale that has a catalogue to its language. Discord has no Arabic locale."""
    # The Chinese catalogue uses simplified characters.
    locales = (locale for locale in discord.Locale if locale is not discord.Locale.taiwan_chinese)
    return {locale: language for locale in locales if (language := find_supported_language(locale.value))}


@frozen
class Localized:
    """A name or a description in every language that both Discord and Convenor support."""

    by_language: Mapping[str, str]

    @property
    def default(self) -> str:
        """The English text. Interactions always carry English names."""
        return self.by_language[SOURCE_LANGUAGE]

    def get(self, language: str) -> str:
        """Return the text that Discord shows to speakers of a language."""
        return self.by_language.get(language, self.default)


class OptionKind(Enum):
    """The input control of an option."""

    TEXT = auto()
    AUTOCOMPLETE = auto()
    """Text with suggestions from the engine."""
    CHOICE = auto()
    BOOLEAN = auto()
    USER = auto()


@frozen
class Option:
    """An option of a slash command."""

    name: Localized
    description: Localized
    param: Param
    kind: OptionKind
    is_required: bool
    choices: Mapping[str, Localized]
    """The label of each value, for `OptionKind.CHOICE`."""


@frozen
class SlashCommandSpec:
    """A slash command or subcommand that can be run."""

    name: Localized
    description: Localized
    signature: CommandSignature
    options: tuple[Option, ...]
    """The required ones come first."""


@frozen
class GroupSpec:
    """A slash command that consists of subcommands."""

    name: Localized
    description: Localized
    subcommands: tuple[SlashCommandSpec, ...]


@frozen
class ContextMenuSpec:
    """A command in the **Apps** menu of a message."""

    name: Localized
    signature: CommandSignature
    message_param: str
    """The parameter that receives the message's text."""


@frozen
class LineCommandSpec:
    """The texts of `LINE_COMMAND` and of its only option."""

    name: Localized
    description: Localized
    option_name: Localized
    option_description: Localized


class CommandManifest:
    """All application commands.

    Args:
        signatures: The signatures of all commands, including those of plugins, by path.
    """

    def __init__(self, signatures: Mapping[str, CommandSignature]) -> None:
        self.specs_by_name = {row.name: _plan_command(row, signatures[row.path or row.name]) for row in _ROWS}
        """The rows by their full English names: "vote", "poll close"."""
        self.names_by_path = {spec.signature.path: name for name, spec in self.specs_by_name.items()}
        self.slash_commands = _group_by_noun(self.specs_by_name)
        self.line_command = LineCommandSpec(
            _localize_command_name(LINE_COMMAND),
            _localize_text(Text("Find and run any command")),
            _localize_command_name("command"),
            _localize_text(Text("a word to search for, or a whole command")),
        )
        self.context_menus = _plan_context_menus(signatures.values())


def _group_by_noun(specs_by_name: Mapping[str, SlashCommandSpec]) -> list[SlashCommandSpec | GroupSpec]:
    """Make each row with a noun and a verb a subcommand of its noun."""
    entries: list[SlashCommandSpec | GroupSpec] = []
    by_noun: dict[str, list[SlashCommandSpec]] = defaultdict(list)
    for name, spec in specs_by_name.items():
        noun, _, verb = name.partition(" ")
        if verb:
            by_noun[noun].append(spec)
        else:
            entries.append(spec)
    for noun, specs in by_noun.items():
        description = _localize_text(Text("Commands that start with /{noun}", noun=noun))
        entries.append(GroupSpec(_localize_command_name(noun), description, tuple(specs)))
    return entries


def _plan_command(row: _Row, signature: CommandSignature) -> SlashCommandSpec:
    offered = [(param, param.picker) for param in signature.params if param.picker]
    offered.sort(key=lambda pair: (not pair[1].is_required, pair[1].order))
    if row.has_preview:
        offered.append((PREVIEW_PARAM, PickerOption()))
    options = tuple(_plan_option(param, is_required=picker.is_required) for param, picker in offered)
    name = _localize_command_name(row.name.split()[-1])
    return SlashCommandSpec(name, _localize_text(signature.command.description), signature, options)


def _plan_option(param: Param, *, is_required: bool) -> Option:
    kind = _get_option_kind(param)
    choices = {}
    if kind is OptionKind.CHOICE and isinstance(param.type, ChoiceParam):
        labels = dict(param.type.labels)
        choices = {
            member.value: _localize_text(labels.get(member) or verbatim_text(member.value))
            for member in labels or param.type.choices
        }
    description = _localize_text(param.type.description)
    name = _localize_option_name(param.name)
    if param.name == "on" and isinstance(param.type, DateTimeParam):  # The catalogues' "on" means "switch on".
        name = Localized({**_localize_option_name("date").by_language, SOURCE_LANGUAGE: param.name})
    return Option(name, description, param, kind, is_required, choices)


def _get_option_kind(param: Param) -> OptionKind:
    match param.type:
        case BoolParam():
            return OptionKind.BOOLEAN
        case _ if param.name == _USER_PARAM:
            return OptionKind.USER
        case ChoiceParam(multiple=False, choices=choices) if len(choices) <= limits.MAX_CHOICES:
            return OptionKind.CHOICE
        case ChoiceParam() | DateTimeParam() | EntityParam() | CustomParam() | TextParam(has_suggestions=True):
            return OptionKind.AUTOCOMPLETE
        case _ if param.syntax is ValueSyntax.SCHEDULE:
            return OptionKind.AUTOCOMPLETE
        case _:
            return OptionKind.TEXT


def get_max_text_length(param: Param) -> int:
    """Return the number of characters that a text option accepts."""
    if isinstance(param.type, TextParam | LongTextParam):
        return min(param.type.max_length, limits.MAX_OPTION_VALUE_LENGTH)
    return limits.MAX_OPTION_VALUE_LENGTH


def _plan_context_menus(signatures: Iterable[CommandSignature]) -> list[ContextMenuSpec]:
    menus = [
        ContextMenuSpec(
            _localize_text(shortcut.name, limits.MAX_COMMAND_NAME_LENGTH), signature, shortcut.message_param
        )
        for signature in signatures
        for shortcut in signature.command.list_entry_points(Shortcut)
        if shortcut.message_param
    ]
    # Plugins can add more than fit, and Discord would then reject every command.
    if names := ", ".join(menu.name.default for menu in menus[limits.MAX_CONTEXT_MENUS :]):
        log.warning("no room on Discord for %s", names, extra={"action": "discord_commands_omitted"})
    return menus[: limits.MAX_CONTEXT_MENUS]


# Translations


def _localize_for_all_locales(translate: Callable[[str], str]) -> Localized:
    languages = dict.fromkeys(map_locales_to_languages().values())
    return Localized({language: translate(language) for language in languages})


@lru_cache(4096)
def _localize_text(text: LazyText, max_length: int = limits.MAX_COMMAND_DESCRIPTION_LENGTH) -> Localized:
    def format_line(language: str) -> str:
        line = " ".join(format_text(text, UserLocale(language), PLAIN_MARKUP).split())
        return truncate_text(line, max_length) or "…"

    return _localize_for_all_locales(format_line)


def _localize_command_name(name: str) -> Localized:
    return _localize_for_all_locales(lambda language: _to_name(translate_command_word(name, language)))


@cache
def _localize_option_name(name: str) -> Localized:
    return _localize_for_all_locales(lambda language: _to_name(translate_text(f"{name}:", language).removesuffix(":")))


def _to_name(text: str) -> str:
    """Convert text to a valid command or option name: up to 32 lower-case letters, digits, `-` and `_`."""
    return _INVALID_IN_NAME.sub("-", text.lower())[: limits.MAX_COMMAND_NAME_LENGTH]
