"""How far a decision is carried out: the five states, how people type them, and what follows from updates and actions.

Five are enough. ICANN began its follow-up of reviews with "partially complete" and "implementation design", and dropped
both.
"""

from __future__ import annotations

import json
import re
from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import datetime
from enum import StrEnum
from typing import Final

from bot.errors import ParseError
from bot.framework.params import ChoiceParam
from bot.frozen import frozen
from bot.i18n import Text
from bot.i18n.input_words import compile_localized, keyword_set, matches_text
from commands.polls.api.results import item_lists
from storage.action_items import ActionItemEvent, ActionView, as_it_was
from storage.decisions.implementation import Update


class ImplementationStatus(StrEnum):
    DONE = "done"
    UNDER_WAY = "under-way"
    PASSED_ON = "passed-on"
    STOPPED = "stopped"
    NOT_STARTED = "not-started"
    PARTLY_IMPLEMENTED = "partly-implemented"
    """Derived for a decision from its recommendations. Nobody can set it."""

    @property
    def is_open(self) -> bool:
        return self in (ImplementationStatus.NOT_STARTED, ImplementationStatus.UNDER_WAY)


SETTABLE: Final = {
    ImplementationStatus.DONE: Text("Done", context="decision"),
    ImplementationStatus.UNDER_WAY: Text("Under way"),
    ImplementationStatus.PASSED_ON: Text("Passed on"),
    ImplementationStatus.STOPPED: Text("Stopped"),
    ImplementationStatus.NOT_STARTED: Text("Not started"),
}
LABELS: Final = {**SETTABLE, ImplementationStatus.PARTLY_IMPLEMENTED: Text("Partly implemented")}
_STATES: Final = ChoiceParam(
    description=Text("how far it is"),
    choices=ImplementationStatus,
    labels=tuple(SETTABLE.items()),
    aliases=(
        (ImplementationStatus.DONE, "finished, complete, completed, implemented, closed, close"),
        (ImplementationStatus.UNDER_WAY, "underway, in progress, started, ongoing, doing, wip"),
        (
            ImplementationStatus.PASSED_ON,
            "handed over, handed on, forwarded, referred, reported, reported back",
        ),
        (ImplementationStatus.STOPPED, "cancelled, canceled, abandoned, dropped"),
        (ImplementationStatus.NOT_STARTED, "planned, todo, to do"),
    ),
)

# What people type

NOTHING_NEW: Final = "nothing new"
OTHERS: Final = "others"
_WHICH_PARTS: Final = Text("Which parts? Write numbers, such as 2, 5, 12 to 15.")
Said = tuple[tuple[ImplementationStatus, str], ...]
"""Each state with its parts as they were typed, or `OTHERS`, or nothing for the whole. Empty: there is nothing new."""
_UNCHANGED: Final = keyword_set("nothing new, unchanged, no change, no news")
_ALL: Final = keyword_set("all, all parts, everything")
_MARKS: Final = str.maketrans("、，،；؛：＝", ",,,;;:=")
_ITEMS: Final = r"[|;\n]|(?<=[^\W\d]),|,(?=\s*(?!{and}\b)[^\W\d])"
"""Commas stand between numbers, too: `done 1, 2, under way 3`."""
_NUMBERS: Final = (
    r"(?:(?:{part}s?|{recommendation}s?) )?(\d(?:[\d\s.,&–—-]|\b(?:{to}|{through}|{and}|[àaey]|al|et)\b)*)"
)


def read_states(typed: str) -> Said:
    """`done`, `nothing new`, or `done = 16 to 18, 30 | under way = others`. Raises ParseError."""
    typed = re.sub(r"(?i)\b[pd]-[0-9]+\.(?=[0-9])", "", typed).translate(_MARKS).strip()
    if typed.casefold() in _UNCHANGED or matches_text(typed, "Nothing new"):
        return ()
    said = tuple(_read_item(item.strip()) for item in compile_localized(_ITEMS).split(typed) if item.strip())
    if not said or (len(said) > 1 and not all(which for _, which in said)):
        raise ParseError(_WHICH_PARTS)
    if sum(which == OTHERS for _, which in said) > 1:
        raise ParseError(Text("Only one state can be for the others."))
    return said


def _read_item(item: str) -> tuple[ImplementationStatus, str]:
    """A state and its parts, in either order."""
    if (state := _STATES.meant(item)) in SETTABLE:
        return ImplementationStatus(state), ""
    for gap in re.finditer(r"\s*[=:]\s*|\s+", item):
        left, right = item[: gap.start()], item[gap.end() :]
        for word, which in ((left, right), (right, left)):
            state = meant if (meant := _STATES.meant(word)) in SETTABLE else None
            if state and (parts := _read_parts(which)):
                return ImplementationStatus(state), parts
            if state and gap[0].strip():
                raise ParseError(_WHICH_PARTS)
    word = re.sub(r"[=:].*|\s\d.*", "", item, flags=re.DOTALL).strip()
    raise ParseError(
        Text("“{typed}” is no state. Write done, under way, passed on or stopped.", typed=word or item)
    )


def _read_parts(which: str) -> str:
    if which and (item_lists.means_others(which) or matches_text(which, OTHERS) or which.casefold() in _ALL):
        return OTHERS
    numbers = compile_localized(_NUMBERS).fullmatch(which)
    return (
        compile_localized(r"\s{and}\s").sub(", ", compile_localized(r"\s{to}\s").sub("-", numbers[1]))
        if numbers
        else ""
    )


# What follows from the record

WHOLE: Final = ""
"""The number of the only part of a decision without parts."""


@frozen
class PartProgress:
    state: ImplementationStatus = ImplementationStatus.NOT_STARTED
    since: datetime | None = None
    """When a facilitator or an action last said something of it."""
    note: str = ""
    actions: tuple[ActionView, ...] = ()
    """Those that are open, the first due first."""
    may_be_done: bool = False
    """Its last action is done, and no facilitator has said since whether the part is."""


@frozen
class Progress:
    """How far a decision is at the moment `at`."""

    at: datetime
    parts: Mapping[str, PartProgress]
    """Those that were adopted, by number, in their order. Empty: there is nothing to carry out."""
    late: tuple[tuple[str, ActionView], ...] = ()
    """Open actions that are late, each with its part. One for all parts has `WHOLE`."""
    updated_at: datetime | None = None
    """When a facilitator last followed it up. **Nothing new** counts, too."""
    note: str = ""
    """What they wrote then."""

    def numbers(self, state: ImplementationStatus) -> list[str]:
        return [number for number, part in self.parts.items() if part.state is state]

    @property
    def is_open(self) -> bool:
        return any(part.state.is_open for part in self.parts.values())

    @property
    def is_followed(self) -> bool:
        """Whether anybody has said anything of it. Many decisions need no work."""
        return bool(self.parts and self.late) or any(part.since for part in self.parts.values())

    @property
    def state(self) -> ImplementationStatus:
        """Of the whole: under way while any part is open, and implemented only if all parts are."""
        states = {part.state for part in self.parts.values()}
        if self.is_open:
            return (
                ImplementationStatus.NOT_STARTED
                if states == {ImplementationStatus.NOT_STARTED}
                else ImplementationStatus.UNDER_WAY
            )
        if ImplementationStatus.DONE in states:
            return ImplementationStatus.DONE if len(states) == 1 else ImplementationStatus.PARTLY_IMPLEMENTED
        return (
            ImplementationStatus.PASSED_ON
            if ImplementationStatus.PASSED_ON in states
            else ImplementationStatus.STOPPED
        )


@frozen
class History:
    """All that the record says of the work on one decision. It is the only source of its progress."""

    titles: Mapping[str, str]
    """Of all parts by number, also of those that were not adopted. Empty for a decision without parts."""
    adopted: Sequence[str]
    replaced: Mapping[str, datetime]
    """When another decision took the place of a single part. Until then the part counts."""
    steps: Sequence[Update | ActionItemEvent]
    """The oldest first."""
    actions: Mapping[int, ActionView]
    """By number."""

    def progress(self, at: datetime) -> Progress:
        """An action item can only move its part from "not started" to "under way". Facilitators set all else."""
        gone = {number for number, when in self.replaced.items() if when <= at}
        said = {number: PartProgress() for number in self.adopted if number not in gone}
        said_in = dict.fromkeys(said, 0)
        begun: dict[int, ActionItemEvent] = {}
        ended: dict[int, ActionItemEvent] = {}
        last: Update | None = None
        for step in (each for each in self.steps if each.at <= at):
            if isinstance(step, Update):
                last, states = step, self._states(step)
                for number in said.keys() & states.keys():
                    said[number] = PartProgress(states[number], step.at, step.note)
                    said_in[number] = step.seq
                answered = states or said  # "Nothing new" answers for all.
                ended = {
                    number: done._replace(kind="") if self._part_of(number) in answered else done
                    for number, done in ended.items()
                }
            elif step.kind == "action.done":
                ended.setdefault(step.number, step)
            elif not step.is_move:
                ended.pop(step.number, None)
                begun.pop(step.number, None)
                if step.kind != "action.dropped":
                    begun[step.number] = step
        moves = [step for step in self.steps if isinstance(step, ActionItemEvent) and step.is_move]
        still_open = sorted(
            (as_it_was(self.actions[number], moves, at) for number in begun.keys() - ended.keys()),
            key=lambda action: (action.due_at is None, action.due_at or at, action.number),
        )
        parts = {}
        for number, part in said.items():
            own = tuple(action for action in still_open if self._part_of(action.number) == number)
            new = [
                step.at
                for step in begun.values()
                if self._part_of(step.number) == number and step.seq > said_in[number]
            ]
            if part.state.is_open and (new or (own and part.state is ImplementationStatus.NOT_STARTED)):
                part = replace(part, state=ImplementationStatus.UNDER_WAY, since=max(new, default=part.since))
            is_unanswered = any(step.kind and self._part_of(step.number) == number for step in ended.values())
            may_be_done = is_unanswered and not own and part.state is ImplementationStatus.UNDER_WAY
            parts[number] = replace(part, actions=own, may_be_done=may_be_done)
        still_due = {number for number, part in parts.items() if part.state.is_open}
        late = tuple(
            (number, action)
            for action in still_open
            if action.due_at is not None and action.due_at <= at
            if (number := self._part_of(action.number)) in still_due or (number == WHOLE and still_due)
        )
        return Progress(at, parts, late, last.at if last else None, last.note if last else "")

    def _part_of(self, action: int) -> str:
        return self.actions[action].poll.partition(".")[2] if self.titles else WHOLE

    def _states(self, update: Update) -> dict[str, ImplementationStatus]:
        """What an entry says, by part. One state alone is for all that the entry is about."""
        facts, part = json.loads(update.body).get("facts", {}), update.subject.partition(".")[2]
        named = (
            {facts["state"]: [part] if part else self.adopted} if "state" in facts else facts.get("parts", {})
        )
        return {
            number: ImplementationStatus(state)
            for word, parts in named.items()
            if (state := _STATES.meant(word))
            for number in parts
        }
