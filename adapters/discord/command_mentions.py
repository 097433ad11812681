"""Conversion of suggested commands to Discord's syntax: named options and clickable command mentions."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import field
from typing import Any, Final

from bot.framework.signature import CommandSignature
from bot.frozen import frozen
from bot.i18n.catalog import translate_text
from bot.i18n.input_words import use_input_languages
from bot.parse import tokenizer
from bot.parse.binder import bind_tokens
from bot.parse.command_finder import ROOT_COMMAND

COMMAND_LINE_OPTION_NAME: Final = "line"
"""The name of the `/wg` option that accepts any command line."""
_OPTIONAL_ARGUMENT: Final = re.compile(r" \[[^\s:]+:…\]")
"""An optional argument in a usage line. Discord's command picker lists these itself."""


@frozen
class CommandMentions:
    """The signatures and Discord ids that are needed to format a command as a clickable mention."""

    signatures: Mapping[str, CommandSignature] = field(default_factory=dict)
    """Command signatures, keyed by both path and slash command name."""
    discord_command_ids_by_name: dict[str, str] = field(default_factory=dict)
    """Discord's command ids by name. Empty until the commands have been synced."""

    def store_command_ids(self, commands: Iterable[Mapping[str, Any]]) -> None:
        """Store the ids of the slash commands in a list returned by Discord."""
        self.discord_command_ids_by_name.update(
            {str(command["name"]): str(command["id"]) for command in commands if command.get("type", 1) == 1}
        )

    def split_command_name_and_options(self, code: str, language: str) -> tuple[str, str]:
        """Split a code span into a slash command name and its options, written as `name:value`.

        Parameter names are in `language`, both in `code` and in the result. A command that has no slash
        command of its own is returned as a `/wg` line. For other text the name is "".
        """
        if not code.startswith("/") and '"' not in code:
            return "", code  # Fast path: most code spans are short ids or names.
        line = _OPTIONAL_ARGUMENT.sub("", code.removeprefix("/"))
        try:
            tokens = tokenizer.tokenize_line(line)
        except tokenizer.UnclosedQuoteError:
            return "", code
        if not code.startswith("/"):
            is_option = len(tokens) == 1 and tokens[0].name and tokens[0].is_quoted
            return "", f"{tokens[0].name}:{tokens[0].value}" if is_option else code
        match = self._find_command(tokens)
        if match is None:
            return "", code
        signature, rest = match
        with use_input_languages(language):
            binding = bind_tokens(signature, rest)
        arguments, option_names = binding.arguments, [param.name for param in signature.form_params]
        if (
            binding.unbound_tokens
            or not signature.command.get_slash_name()
            or not arguments.keys() <= {*option_names}
        ):
            return ROOT_COMMAND, f"{COMMAND_LINE_OPTION_NAME}:{line}"
        pairs = (
            translate_text(f"{name}:", language) + arguments[name]
            for name in option_names
            if name in arguments
        )
        return signature.command.get_slash_name(), " ".join(pairs)

    def _find_command(
        self, tokens: Sequence[tokenizer.Token]
    ) -> tuple[CommandSignature, Sequence[tokenizer.Token]] | None:
        """Return the longest command that the tokens start with, and the remaining tokens."""
        for length in range(len(tokens), 0, -1):
            name, rest = " ".join(token.raw for token in tokens[:length]), tokens[length:]
            if name not in self.signatures:
                continue
            # `/poll shwo` has a mistyped verb. A poll question would be quoted.
            may_be_verb = length == 1 and rest and not (rest[0].is_quoted or rest[0].name)
            if not may_be_verb or not any(path.startswith(f"{name} ") for path in self.signatures):
                return self.signatures[name], rest
        return None

    def format_mention(self, name: str) -> str:
        """Format a clickable command mention, or return "" if the command's id is unknown."""
        command_id = self.discord_command_ids_by_name.get(name)
        return f"</{name}:{command_id}>" if command_id else ""


NO_COMMAND_MENTIONS: Final = CommandMentions()
"""An empty instance, which leaves commands in their platform-neutral syntax."""
