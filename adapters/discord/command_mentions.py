"""Writes the commands that we suggest as Discord has them: with options by name, and so that people can click
them."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import field
from typing import Any, Final

from bot.framework.signature import CommandSignature
from bot.frozen import frozen
from bot.i18n.catalog import translate
from bot.i18n.input_words import reading_in
from bot.parse import tokenizer
from bot.parse.binder import bind
from bot.parse.command_finder import ROOT

LINE: Final = "line"
"""The option of `/wg`, which takes any typed line."""
_OPTIONAL: Final = re.compile(r" \[[^\s:]+:…\]")
"""Optional parts of a command. Discord lists them itself."""


@frozen
class CommandMentions:
    """`specs` by path and by short name. `ids`: Discord's ids of commands by their names. They are empty
    until Discord told us."""

    specs: Mapping[str, CommandSignature] = field(default_factory=dict)
    ids: dict[str, str] = field(default_factory=dict)

    def learn(self, commands: Iterable[Mapping[str, Any]]) -> None:
        """Reads the ids in Discord's answer."""
        self.ids.update({str(each["name"]): str(each["id"]) for each in commands if each.get("type", 1) == 1})

    def read(self, code: str, language: str) -> tuple[str, str]:
        """Return the command's name and its options, or "" and the whole text if it is no command.

        The parameter names in `code` and in the result are in `language`.
        """
        if not code.startswith("/") and '"' not in code:
            return "", code  # Nearly everything: a short id, a name.
        line = _OPTIONAL.sub("", code.removeprefix("/"))
        try:
            words = tokenizer.tokenize(line)
        except tokenizer.UnclosedQuoteError:
            return "", code
        if not code.startswith("/"):
            option = len(words) == 1 and words[0].name and words[0].is_quoted
            return "", f"{words[0].name}:{words[0].value}" if option else code
        match = self._find_command(words)
        if match is None:
            return "", code
        spec, rest = match
        with reading_in(language):
            placed = bind(spec, rest)
        given, options = placed.arguments, [param.name for param in spec.form_params]
        if placed.unbound or not spec.command.get_slash_name() or not given.keys() <= {*options}:
            return ROOT, f"{LINE}:{line}"
        pairs = (translate(f"{name}:", language) + given[name] for name in options if name in given)
        return spec.command.get_slash_name(), " ".join(pairs)

    def _find_command(
        self, words: Sequence[tokenizer.Token]
    ) -> tuple[CommandSignature, Sequence[tokenizer.Token]] | None:
        for length in range(len(words), 0, -1):
            name, rest = " ".join(word.raw for word in words[:length]), words[length:]
            if name not in self.specs:
                continue
            # `/poll shwo` is a mistyped verb. A question would be in quotes.
            verb = length == 1 and rest and not (rest[0].is_quoted or rest[0].name)
            if not verb or not any(path.startswith(f"{name} ") for path in self.specs):
                return self.specs[name], rest
        return None

    def link(self, name: str) -> str:
        """A command that can be clicked. Empty: we do not know its id."""
        number = self.ids.get(name)
        return f"</{name}:{number}>" if number else ""


UNTOLD: Final = CommandMentions()
"""Writes commands as people type them elsewhere."""
