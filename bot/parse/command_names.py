"""What are the commands called, and which of these names was nearly typed?"""

import re
from collections.abc import Iterable, Mapping
from difflib import get_close_matches
from typing import Final

from bot.commands import Record
from bot.frozen import frozen
from bot.offers import short_names
from bot.parse.spec import Param, Spec
from bot.parse.synonyms import VERBS, all_words, verbs_meant
from bot.parse.tokenizer import PART
from bot.text.vocabulary import spelt_out

_SHORT_ID = re.compile(rf"([a-z])-?[0-9]{{1,9}}(?:{PART})?")
_SLIP: Final = 0.75
"""How much a slip resembles the right word, from 0 to 1 (difflib)."""
_SHORTEST: Final = 4
"""Letters of a synonym, and of its slip: shorter words resemble too many."""


@frozen
class Thing:
    """What a short id names: its kind of record, and the noun of its commands."""

    kind: str
    noun: str


class CommandNames:
    """`things` by the letter of their short ids: {"p": Thing("poll", "poll")}."""

    def __init__(self, specs: Mapping[str, Spec], things: Mapping[str, Thing]) -> None:
        typed = [spec for spec in specs.values() if spec.command.right.of_people]
        self._things = things
        self._paths = [spec.path for spec in typed]
        needing = [spec for spec in typed if spec.is_about_thing and spec.positional[0].required]
        one_word = {name: spec for spec in needing for name in spec.command.also if " " not in name}
        self._short = short_names(typed) | one_word
        """With `outcome`, which no platform lists."""
        paths = [(path, spec) for spec in typed for path in (spec.path, *spec.command.also)]
        self._by_path = {path: spec for path, spec in paths if path not in one_word}
        self._depth = max((path.count(" ") + 1 for path in self._by_path), default=1)
        """Words in the longest path."""
        self._commands: dict[str, list[Spec]] = {}
        """By their nouns."""
        for path in self._paths:
            if " " in path:
                self._commands.setdefault(path.partition(" ")[0], []).append(self._by_path[path])
        self._nouns = set(self._commands)
        self._noun_of = {name: spec.path.partition(" ")[0] for name, spec in self._short.items()}
        self._noun_of |= {noun: noun for noun in self._nouns}
        """The noun for the first word of a line: "poll" for "poll" and for "vote"."""
        self._noun_behind = {path.split()[0]: spec.path.split()[0] for path, spec in paths if " " in path}
        self._first_words = {name.partition(" ")[0] for name in (*self._short, *self._by_path)}
        own = {
            name: spec
            for name, spec in self._short.items()
            if not spec.is_about_thing or is_record(spec.positional[0], self._noun_of[name])
        }
        self._plain = own | {path: spec for path, spec in self._by_path.items() if path.count(" ") == 1}
        """What most lines begin with: `poll vote`, `vote`. Not `object`, whose thing is a poll."""

    def _thing(self, name: str, noun: str = "") -> Thing | None:
        """What a short id names. Behind its noun the number alone will do."""
        if match := _SHORT_ID.fullmatch(name.rstrip(":")):
            return self._things.get(match[1])
        things = (thing for thing in self._things.values() if thing.noun == noun)
        return next(things, None) if name.isdecimal() else None

    def _commands_of(self, noun: str) -> list[Spec]:
        """The commands about a kind of thing."""
        return self._commands.get(noun, [])

    def _verbs_of(self, noun: str) -> dict[str, str]:
        """Our own verbs behind a noun, each with its path."""
        return {path.partition(" ")[2]: path for path in self._by_path if path.startswith(f"{noun} ")}

    def _paths_meant(self, noun: str, name: str) -> list[str]:
        """The paths of the commands that a word may mean behind a noun."""
        path = f"{noun} {name}"
        return [path] if path in self._by_path else verbs_meant(noun, name, self._paths)

    def _near(self, noun: str, name: str) -> list[str]:
        """The path that a misspelt word behind a noun means, if any: `shwo`, but not `shall`."""
        if " " in spelt_out(name) or name in VERBS:
            return []  # `dont`, `whos`, and `edit` is no slip of `exit`.
        verbs = self._verbs_of(noun)
        near = _slip_of(name, verbs)
        if not near and len(name) >= _SHORTEST and name.isalpha():
            verbs = {
                word: path for word, path in all_words(noun, self._paths).items() if len(word) >= _SHORTEST
            }
            near = _slip_of(name, verbs)
        return [self._by_path[verbs[verb]].path for verb in near[:1]]

    def _near_first(self, first: str, second: str) -> tuple[list[str], int]:
        """The same for the beginning of a line, and how many words the slip has."""
        alike = [path for path in self._paths if f" {second[:1]}" in path]
        if second and (near := _slip_of(f"{first} {second}", alike)):
            return near, 2
        verbs = {path.partition(" ")[2]: path for path in reversed(self._paths) if " " in path}
        if first in VERBS or first in verbs:
            return [], 1  # It is known, and needs its thing.
        if near := _slip_of(first, self._first_words):
            return near, 1
        near = _slip_of(first, verbs) if len(first) >= _SHORTEST else []
        thing = self._thing(second)
        named = [f"{thing.noun} {verb}" for verb in near] if thing else []  # `shwo P-1`
        alone = [verbs[verb] for verb in near if not second or sorted(verb) == sorted(first)]
        return [path for path in named if path in self._by_path] or alone, 1


def is_record(param: Param, kind: str) -> bool:
    return isinstance(param.kind, Record) and param.kind.kind == kind


def _slip_of(typed: str, ours: Iterable[str]) -> list[str]:
    """The one of our words that was nearly typed. Nobody mistakes the first letter: `zone` is no slip of `done`."""
    alike = [
        word for word in ours if word[:1] == typed[:1] or word[1:] == typed or sorted(word) == sorted(typed)
    ]
    return [word for word in alike if sorted(word) == sorted(typed)][:1] or get_close_matches(
        typed, alike, 1, _SLIP
    )
