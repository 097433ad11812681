"""Charters: what the rules of a group say about its polls and decisions, each with its source.

A charter is a named preset and what a group changed in it. Its rules for counting are `Ruled`: strings and whole
numbers by name, which only polls understand.
"""

from __future__ import annotations

import json
import re
from collections.abc import Mapping
from dataclasses import field, fields, replace
from datetime import timedelta
from fractions import Fraction
from functools import lru_cache
from types import MappingProxyType
from typing import Any, Final, get_type_hints

from bot.frozen import frozen
from bot.models.charter_values import (
    BY_NAME,
    BY_TYPE,
    AbstentionPolicy,
    AppealStage,
    NonResponsePolicy,
    QuorumRule,
    written,
)

Ruled = Mapping[str, str | int]
"""The rules of a poll by name: {"method": "vote", "threshold": ">=2/3 of voting"}."""

OVERRIDE: Final = "override"
"""The source of a value that the group chose itself."""


class InvalidCharterError(ValueError):
    """A charter cannot be read: the `file`, the `key` in it, and what is wrong."""

    def __init__(self, file: str, key: str, wrong: str) -> None:
        super().__init__(f"{file}: {key}: {wrong}")
        self.file, self.key, self.wrong = file, key, wrong


@frozen(kw_only=True)
class PollPolicy:
    """What a charter says about polls, or about polls of one kind. None or empty: it does not say."""

    # Voting
    methods: tuple[str, ...] = ()
    """The first is the usual one; a binding poll takes one of them."""
    binding: bool | None = None
    """Whether a poll decides. Otherwise it informs the facilitator, who declares the outcome."""
    usual: timedelta | None = None
    """How long a poll is open, unless somebody says otherwise."""
    minimum: timedelta | None = None
    """How long it is open at least."""
    fixed_close: bool | None = None
    """Whether the close stays as it is after an objection in the last 24 hours. Otherwise it moves, once."""
    silence: NonResponsePolicy | None = None
    abstention: AbstentionPolicy | None = None
    visibility: str = ""
    """When it can be seen who voted what: "open" (at once), "after" the close, or "secret"."""
    reasons: str = ""
    """Whether a vote needs a reason: "optional" or "required"."""
    openers: str = ""
    """The least role that may ask: "member" or "facilitator"."""

    # Counting
    threshold: str = ""
    quorum: Fraction | None = None
    turnout: QuorumRule | None = None
    """How many must vote for a decision. What fewer say is advice."""
    group_threshold: str = ""
    group_quorum: Fraction | None = None
    groups: int | None = None
    """How many stakeholder groups must vote, or all if there are fewer."""
    represented: int | None = None
    """How many stakeholder groups need somebody who can vote."""
    cap: int | None = None
    """The most votes of one affiliation that count."""
    counting: str = ""
    """How rankings are counted."""
    ratio: str = ""
    """How many times as many have to rank an answer above the default one as below it: "3:1"."""
    least: int | None = None
    """The fewest in favour."""
    most_against: Fraction | None = None
    """The largest share of "no" among yes and no."""
    most_opposed: int | None = None
    """The largest number of "no"."""
    most_abstaining: Fraction | None = None
    """With a larger share of abstentions among all votes, the question is postponed."""
    roll_quorum: str = ""
    """A quorum of all seats, absent members included, written like a threshold: ">1/2"."""
    houses: str = ""
    """The ways in which the houses pass something. Each stakeholder group is a house."""

    # Outcome
    designations: tuple[str, ...] = ()
    """The words in which a facilitator declares the outcome."""
    asker_declares: bool | None = None
    """Whether the facilitator who asked may declare it."""
    determination: timedelta | None = None
    """When that is due after the close."""
    challenge: timedelta | None = None
    """How long an outcome can be challenged."""
    ladder: tuple[AppealStage, ...] = ()
    """Who answers a challenge, and then who rules on each appeal."""

    def ruled(self, method: str) -> Ruled:
        """The rules of a poll by this method."""
        values = {name: getattr(self, name) for name in COUNTED}
        rules = {
            name: value if isinstance(value, int) else str(value) for name, value in values.items() if value
        }
        if self.abstention is AbstentionPolicy.NONE:
            rules["no_abstaining"] = 1
        if self.silence is NonResponsePolicy.ASSENT and method == "vote":
            rules["unanswered"] = 1
        if self.designations:
            rules["declared"] = 1
        return MappingProxyType({"method": method, **rules})

    def given(self) -> Mapping[str, Any]:
        """What it says, by name."""
        values = {each.name: getattr(self, each.name) for each in fields(self)}
        return {name: value for name, value in values.items() if value not in (None, "", ())}

    def uncounted(self) -> PollPolicy:
        """These without the rules of the count."""
        return PollPolicy(**{name: value for name, value in self.given().items() if name not in COUNTED})

    def over(self, base: PollPolicy) -> PollPolicy:
        """These where they say something, and `base` where they do not."""
        return replace(base, **self.given())


READERS: Final = {
    name: BY_NAME.get(name) or BY_TYPE[kind] for name, kind in get_type_hints(PollPolicy).items()
}
"""How the value of each term is read. They raise ValueError."""
COUNTED: Final = (
    "threshold",
    "quorum",
    "group_threshold",
    "group_quorum",
    "groups",
    "cap",
    "counting",
    "ratio",
    "least",
    "most_against",
    "most_opposed",
    "most_abstaining",
    "roll_quorum",
    "houses",
)
"""The terms that are rules of the count."""


@frozen
class CharterNote:
    """A rule in the words of its source, for people to keep."""

    text: str
    source: str


@frozen(kw_only=True)
class Charter:
    """The rules of a group: a preset, or one with overrides. `sources` names where each term comes from, by
    its key: "minimum", or "policy.minimum" for polls of the kind "policy"."""

    preset: str
    title: str
    document: str
    terms: PollPolicy
    kinds: Mapping[str, PollPolicy] = field(default_factory=dict)
    notes: tuple[CharterNote, ...] = ()
    sources: Mapping[str, str] = field(default_factory=dict)

    def of(self, kind: str) -> PollPolicy:
        """The terms for polls of a kind. What the kind leaves open, the charter says. A kind with methods of its own
        does not take the rules of the count from the charter. Raises KeyError."""
        if not kind:
            return self.terms
        own = self.kinds[kind]
        return own.over(self.terms.uncounted() if own.methods else self.terms)

    def source(self, name: str, kind: str = "") -> str:
        """Where the term that holds for polls of this kind comes from; empty where nothing is said."""
        return self.sources.get(f"{kind}.{name}") or self.sources.get(name, "")

    def changed(self, kind: str, name: str, value: Any, source: str) -> Charter:
        """The same with another value for one term."""
        key = f"{kind}.{name}" if kind else name
        sources = {**self.sources, key: source}
        if not kind:
            return replace(self, terms=replace(self.terms, **{name: value}), sources=sources)
        kinds = {**self.kinds, kind: replace(self.kinds[kind], **{name: value})}
        return replace(self, kinds=kinds, sources=sources)

    def to_json(self) -> dict[str, Any]:
        """Strings, whole numbers, lists and objects only; `from_json` is the exact inverse."""
        data: dict[str, Any] = {
            "preset": self.preset,
            "title": self.title,
            "document": self.document,
            **self._with_sources(self.terms, ""),
        }
        if self.kinds:
            data["kinds"] = {
                kind: self._with_sources(terms, f"{kind}.") for kind, terms in self.kinds.items()
            }
        if self.notes:
            data["notes"] = [{"text": note.text, "from": note.source} for note in self.notes]
        return data

    def _with_sources(self, terms: PollPolicy, before: str) -> dict[str, Any]:
        return {
            name: {"is": written(value), "from": self.sources[f"{before}{name}"]}
            for name, value in terms.given().items()
        }

    @classmethod
    def from_json(cls, data: Mapping[str, Any]) -> Charter:
        """Reads what `to_json` wrote. Raises InvalidCharterError."""
        return read(data, str(data.get("preset", "")))


def read(data: Mapping[str, Any], file: str) -> Charter:
    """A charter from the data of a preset's file, or of `to_json`. Raises InvalidCharterError for what is missing, unknown or
    unreadable, and for a value without its source."""
    sources: dict[str, str] = {}

    def words(key: str) -> str:
        value = data.get(key)
        if not isinstance(value, str) or not value.strip():
            raise InvalidCharterError(file, key, "is needed, as words")
        return value

    def sourced(entry: Any, key: str, name: str = "is") -> Any:
        """The value beside its source."""
        if not isinstance(entry, Mapping) or entry.keys() != {name, "from"}:
            raise InvalidCharterError(file, key, f'is written {{ {name} = …, from = "source and section" }}')
        if not isinstance(entry["from"], str) or not entry["from"].strip():
            raise InvalidCharterError(file, key, "needs its source")
        return entry[name]

    def term(entry: Any, name: str, key: str) -> Any:
        raw = sourced(entry, key)
        try:
            value = READERS[name](raw)
        except ValueError as wrong:
            raise InvalidCharterError(file, key, str(wrong)) from None
        sources[key] = entry["from"]
        return value

    def terms(table: Mapping[str, Any], before: str) -> PollPolicy:
        if unknown := table.keys() - READERS.keys():
            raise InvalidCharterError(file, before + min(unknown), "is not known")
        return PollPolicy(**{name: term(entry, name, before + name) for name, entry in table.items()})

    kinds = data.get("kinds", {})
    if not isinstance(kinds, Mapping) or not all(isinstance(each, Mapping) for each in kinds.values()):
        raise InvalidCharterError(file, "kinds", "is a table of tables")
    if wrong := [kind for kind in kinds if not re.fullmatch(_KIND, kind)]:
        raise InvalidCharterError(file, f"kinds.{wrong[0]}", "is a short word in small letters")
    charter = Charter(
        preset=words("preset"),
        title=words("title"),
        document=words("document"),
        terms=terms({name: value for name, value in data.items() if name not in _HEAD}, ""),
        kinds={kind: terms(table, f"{kind}.") for kind, table in kinds.items()},
        notes=tuple(
            CharterNote(str(sourced(note, "notes", "text")), note["from"]) for note in data.get("notes", ())
        ),
        sources=sources,
    )
    _check(charter, file)
    return charter


def _check(charter: Charter, file: str) -> None:
    """Raises InvalidCharterError for a charter that contradicts itself."""
    for name in ("methods", "silence", "abstention"):
        if not getattr(charter.terms, name):
            raise InvalidCharterError(file, name, "is needed")
    for kind in ("", *charter.kinds):
        terms, key = charter.of(kind), f"{kind}.usual" if kind else "usual"
        if terms.minimum and terms.usual and terms.usual < terms.minimum:
            raise InvalidCharterError(file, key, "is shorter than the minimum")


_HEAD: Final = ("preset", "title", "document", "kinds", "notes")
_KIND: Final = r"[a-z][a-z0-9-]{0,29}"


@lru_cache(maxsize=64)
def load_charter(stored: str) -> Charter:
    """The charter that is stored as this JSON."""
    return Charter.from_json(json.loads(stored))
