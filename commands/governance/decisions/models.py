"""Implementation status of decisions: its values, its parser, and its derivation from the audit log.

Only five statuses can be set. ICANN began tracking its reviews with "partially complete" and
"implementation design" as well, and dropped both.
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
    """The extent to which a decision, or one of its items, has been implemented."""

    DONE = "done"
    UNDER_WAY = "under-way"
    PASSED_ON = "passed-on"
    STOPPED = "stopped"
    NOT_STARTED = "not-started"
    PARTLY_IMPLEMENTED = "partly-implemented"
    """Derived from the statuses of a decision's items. It cannot be set directly."""

    @property
    def is_open(self) -> bool:
        """Whether work remains, because it has not started or is in progress."""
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

# Parsing status updates

NOTHING_NEW: Final = "nothing new"
OTHERS: Final = "others"
_WHICH_PARTS: Final = Text("Which parts? Write numbers, such as 2, 5, 12 to 15.")
Said = tuple[tuple[ImplementationStatus, str], ...]
"""Pairs of a status and the items that it applies to. An empty tuple means that nothing has changed.

The items are a list of numbers as text, `REMAINING_ITEMS`, or "" for the entire decision.
"""
_UNCHANGED: Final = keyword_set("nothing new, unchanged, no change, no news")
_ALL: Final = keyword_set("all, all parts, everything")
_MARKS: Final = str.maketrans("、，،；؛：＝", ",,,;;:=")
_ITEMS: Final = r"[|;\n]|(?<=[^\W\d]),|,(?=\s*(?!{and}\b)[^\W\d])"
"""Not every comma separates assignments, as in `done 1, 2, under way 3`."""
_NUMBERS: Final = (
    r"(?:(?:{part}s?|{recommendation}s?) )?(\d(?:[\d\s.,&–—-]|\b(?:{to}|{through}|{and}|[àaey]|al|et)\b)*)"
)


def read_states(typed: str) -> Said:
    """Parse a status update such as `done`, `nothing new` or `done = 16 to 18 | under way = others`.

    Raises:
        ParseError: A status is unknown, or it is unclear which items it applies to.
    """
    typed = re.sub(r"(?i)\b[pd]-[0-9]+\.(?=[0-9])", "", typed).translate(_MARKS).strip()
    if typed.casefold() in _UNCHANGED or matches_text(typed, "Nothing new"):
        return ()
    assignments = tuple(
        _read_item(clause.strip()) for clause in compile_localized(_ITEMS).split(typed) if clause.strip()
    )
    if not assignments or (len(assignments) > 1 and not all(items for _, items in assignments)):
        raise ParseError(_WHICH_PARTS)
    if sum(items == OTHERS for _, items in assignments) > 1:
        raise ParseError(Text("Only one state can be for the others."))
    return assignments


def _read_item(item: str) -> tuple[ImplementationStatus, str]:
    """Parse one status and its items, which may be given in either order."""
    if (status := _STATES.meant(item)) in SETTABLE:
        return ImplementationStatus(status), ""
    for gap in re.finditer(r"\s*[=:]\s*|\s+", item):
        left, right = item[: gap.start()], item[gap.end() :]
        for word, raw_items in ((left, right), (right, left)):
            status = candidate if (candidate := _STATES.meant(word)) in SETTABLE else None
            if status and (items := _read_parts(raw_items)):
                return ImplementationStatus(status), items
            if status and gap[0].strip():
                raise ParseError(_WHICH_PARTS)
    word = re.sub(r"[=:].*|\s\d.*", "", item, flags=re.DOTALL).strip()
    raise ParseError(
        Text("“{typed}” is no state. Write done, under way, passed on or stopped.", typed=word or item)
    )


def _read_parts(which: str) -> str:
    """Return a normalised list of item numbers, `REMAINING_ITEMS`, or "" if the text is neither."""
    if which and (item_lists.means_others(which) or matches_text(which, OTHERS) or which.casefold() in _ALL):
        return OTHERS
    numbers = compile_localized(_NUMBERS).fullmatch(which)
    return (
        compile_localized(r"\s{and}\s").sub(", ", compile_localized(r"\s{to}\s").sub("-", numbers[1]))
        if numbers
        else ""
    )


# Deriving progress from the audit log

WHOLE: Final = ""
"""The item number that stands for an entire decision."""


@frozen
class PartProgress:
    """The implementation progress of one item of a decision."""

    state: ImplementationStatus = ImplementationStatus.NOT_STARTED
    since: datetime | None = None
    """The time of the latest status update or action item that affected the item."""
    note: str = ""
    actions: tuple[ActionView, ...] = ()
    """The item's open action items, earliest due date first."""
    may_be_done: bool = False
    """Whether its last action item is complete and no facilitator has updated the status since."""


@frozen
class Progress:
    """A snapshot of a decision's implementation at one point in time."""

    at: datetime
    parts: Mapping[str, PartProgress]
    """The adopted items by number, in order. Empty if there is nothing to implement."""
    late: tuple[tuple[str, ActionView], ...] = ()
    """Overdue action items, each with its item number, or with `NO_ITEM` if it concerns all items."""
    updated_at: datetime | None = None
    """The time of the latest status update, including one that reported no change."""
    note: str = ""
    """The note of the latest status update."""

    def numbers(self, state: ImplementationStatus) -> list[str]:
        """List the numbers of the items that have a given status."""
        return [number for number, item in self.parts.items() if item.state is state]

    @property
    def is_open(self) -> bool:
        """Whether any item has not started or is in progress."""
        return any(item.state.is_open for item in self.parts.values())

    @property
    def is_followed(self) -> bool:
        """Whether a status update or an action item has affected it. Many decisions need no work."""
        return bool(self.parts and self.late) or any(item.since for item in self.parts.values())

    @property
    def state(self) -> ImplementationStatus:
        """The overall status: open while any item is open, and implemented only if every item is."""
        statuses = {item.state for item in self.parts.values()}
        if self.is_open:
            return (
                ImplementationStatus.NOT_STARTED
                if statuses == {ImplementationStatus.NOT_STARTED}
                else ImplementationStatus.UNDER_WAY
            )
        if ImplementationStatus.DONE in statuses:
            return (
                ImplementationStatus.DONE if len(statuses) == 1 else ImplementationStatus.PARTLY_IMPLEMENTED
            )
        return (
            ImplementationStatus.PASSED_ON
            if ImplementationStatus.PASSED_ON in statuses
            else ImplementationStatus.STOPPED
        )


@frozen
class History:
    """The audit log's account of the work on one decision, from which all progress is derived."""

    titles: Mapping[str, str]
    """Titles of all items by number, including those not adopted. Empty for a decision without items."""
    adopted: Sequence[str]
    replaced: Mapping[str, datetime]
    """The time at which each individually superseded item stopped counting, by item number."""
    steps: Sequence[Update | ActionItemEvent]
    """Status updates and action item events, oldest first."""
    actions: Mapping[int, ActionView]
    """The decision's action items by number."""

    def progress(self, at: datetime) -> Progress:
        """Replay the events up to a given time and return the resulting progress.

        An action item can only move its item from "not started" to "in progress". Facilitators set every
        other status.
        """
        superseded = {number for number, when in self.replaced.items() if when <= at}
        reported = {number: PartProgress() for number in self.adopted if number not in superseded}
        reported_seq = dict.fromkeys(reported, 0)
        started: dict[int, ActionItemEvent] = {}
        ended: dict[int, ActionItemEvent] = {}
        last_update: Update | None = None
        for event in (event for event in self.steps if event.at <= at):
            if isinstance(event, Update):
                last_update, statuses = event, self._states(event)
                for number in reported.keys() & statuses.keys():
                    reported[number] = PartProgress(statuses[number], event.at, event.note)
                    reported_seq[number] = event.seq
                answered = statuses or reported  # A report of no change covers every item.
                ended = {
                    number: done._replace(kind="") if self._part_of(number) in answered else done
                    for number, done in ended.items()
                }
            elif event.kind == "action.done":
                ended.setdefault(event.number, event)
            elif not event.is_move:
                ended.pop(event.number, None)
                started.pop(event.number, None)
                if event.kind != "action.dropped":
                    started[event.number] = event
        moves = [event for event in self.steps if isinstance(event, ActionItemEvent) and event.is_move]
        still_open = sorted(
            (as_it_was(self.actions[number], moves, at) for number in started.keys() - ended.keys()),
            key=lambda action_item: (
                action_item.due_at is None,
                action_item.due_at or at,
                action_item.number,
            ),
        )
        items = {}
        for number, item in reported.items():
            open_for_item = tuple(
                action_item for action_item in still_open if self._part_of(action_item.number) == number
            )
            start_times = [
                event.at
                for event in started.values()
                if self._part_of(event.number) == number and event.seq > reported_seq[number]
            ]
            if item.state.is_open and (
                start_times or (open_for_item and item.state is ImplementationStatus.NOT_STARTED)
            ):
                item = replace(
                    item, state=ImplementationStatus.UNDER_WAY, since=max(start_times, default=item.since)
                )
            is_unanswered = any(
                event.kind and self._part_of(event.number) == number for event in ended.values()
            )
            needs_confirmation = (
                is_unanswered and not open_for_item and item.state is ImplementationStatus.UNDER_WAY
            )
            items[number] = replace(item, actions=open_for_item, may_be_done=needs_confirmation)
        open_numbers = {number for number, item in items.items() if item.state.is_open}
        overdue = tuple(
            (number, action_item)
            for action_item in still_open
            if action_item.due_at is not None and action_item.due_at <= at
            if (number := self._part_of(action_item.number)) in open_numbers
            or (number == WHOLE and open_numbers)
        )
        return Progress(
            at,
            items,
            overdue,
            last_update.at if last_update else None,
            last_update.note if last_update else "",
        )

    def _part_of(self, action: int) -> str:
        return self.actions[action].poll.partition(".")[2] if self.titles else WHOLE

    def _states(self, update: Update) -> dict[str, ImplementationStatus]:
        """Return the statuses that an update sets, by item number.

        A single status applies to every item that the audit entry concerns.
        """
        facts, item = json.loads(update.body).get("facts", {}), update.subject.partition(".")[2]
        named = (
            {facts["state"]: [item] if item else self.adopted} if "state" in facts else facts.get("parts", {})
        )
        return {
            number: ImplementationStatus(status)
            for word, numbers in named.items()
            if (status := _STATES.meant(word))
            for number in numbers
        }
