"""Conversion of suggested commands to Discord's syntax: named options and clickable command mentions."""

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any, Final

from adapters.discord.manifest import LINE_COMMAND, CommandManifest, Option, OptionKind, SlashCommandSpec
from bot.errors import CommandError
from bot.framework.params import ChoiceParam
from bot.i18n.input_words import use_input_languages
from bot.parse import tokenizer
from bot.parse.binder import bind_tokens
from bot.parse.command_finder import ROOT_COMMAND
from bot.parse.matchers import is_mention
from bot.parse.parser import CommandParser
from bot.parse.values import parse_yes_no

_PLACEHOLDER: Final = "…"
"""The value of an argument in a usage line."""
_OPTIONAL_ARGUMENT: Final = re.compile(r" \[[^\s:]+:…\]")
"""An optional argument in a usage line. Discord's command picker lists these itself."""


@dataclass(slots=True, eq=False)
class CommandMentions:
    """What is needed to show a command line as it is entered on Discord."""

    manifest: CommandManifest | None = None
    parser: CommandParser[Any] | None = None
    """The engine's parser. It is set when the platform starts."""
    command_ids_by_name: dict[str, int] = field(default_factory=dict)
    """Discord's ids of the top-level commands. Empty until the commands have been synced."""

    def split_command_name_and_options(self, code: str, language: str) -> tuple[str, str]:
        """Split a code span into the name of a slash command and its options, written as `name:value`.

        `/poll P-1 close` gives "poll close" and "poll:P-1". Parameter names are in `language`, in `code` and, if
        Discord has that language, in the result. A line that no row of the picker can express becomes the option of
        `/convenor`. For text that is not a command, the name is "".
        """
        if not code.startswith("/"):
            return "", _unquote_option(code)
        if code == f"/{LINE_COMMAND}":
            return LINE_COMMAND, ""
        # A line that starts with `/wg` is an instruction for Slack.
        if self.manifest is None or self.parser is None or code.split(maxsplit=1)[0] in ("/", f"/{ROOT_COMMAND}"):
            return "", code
        with use_input_languages(language):
            try:
                match = self.parser.find_command(_OPTIONAL_ARGUMENT.sub("", code))
            except CommandError:
                return "", code
            is_topic = " " not in code and match.argument_tokens and match.name != code[1:]  # `/member`
            if is_topic and any(entry.name.default == code[1:] for entry in self.manifest.slash_commands):
                return "", code
            if not is_topic and (name := self.manifest.names_by_path.get(match.signature.path)):
                binding = bind_tokens(match.signature, match.argument_tokens)
                options = [*_format_options(self.manifest.specs_by_name[name], binding.arguments, language)]
                if len(options) == len(binding.arguments) and not binding.unbound_tokens:
                    return name, " ".join(options)
        return LINE_COMMAND, f"{self.manifest.line_command.option_name.get(language)}:{code[1:]}"

    def format_mention(self, name: str) -> str:
        """Format a clickable command mention, or return "" if the command's id is unknown."""
        command_id = self.command_ids_by_name.get(name.partition(" ")[0])
        return f"</{name}:{command_id}>" if command_id else ""


NO_COMMAND_MENTIONS: Final = CommandMentions()
"""An empty instance, which leaves commands in their platform-neutral syntax."""


def _unquote_option(code: str) -> str:
    """Remove the quotes from `name:"value"`, because Discord's options need none."""
    if '"' not in code:
        return code  # Fast path: most code spans are short ids or names.
    try:
        first, *others = tokenizer.tokenize_line(code)
    except tokenizer.UnclosedQuoteError:
        return code
    return f"{first.name}:{first.value}" if first.name and first.is_quoted and not others else code


def _format_options(spec: SlashCommandSpec, arguments: Mapping[str, str], language: str) -> Iterator[str]:
    """Format the arguments that an option accepts, in the order of the options."""
    for option in spec.options:
        value = arguments.get(option.param.name)
        if value is not None and (shown := _format_value(option, value, language)) is not None:
            yield f"{option.name.get(language)}:{shown}"


def _format_value(option: Option, value: str, language: str) -> str | None:
    """Format a value as Discord's client shows it, or return None if the option does not accept it."""
    if value == _PLACEHOLDER:
        return value
    if option.kind is OptionKind.BOOLEAN and (flag := parse_yes_no(value)) is not None:
        return str(flag)
    if option.kind is OptionKind.USER:
        return value if is_mention(value) and " " not in value else None
    if option.choices and isinstance(option.param.type, ChoiceParam):
        choice = option.param.type.find_choice(value)
        return option.choices[choice].get(language) if choice is not None and choice in option.choices else None
    return value
