"""Implementation status of decisions: its values, its parser, and its derivation from the audit log.

Only five statuses can be set. ICANN began tracking its reviews with "partially complete" and
"implementation design" as well, and dropped both.
"""

from __future__ import annotations

import json
import re
from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import datetime, timedelta
from enum import StrEnum
from typing import Final

from bot.errors import ParseError
from bot.framework.params import ChoiceParam
from bot.frozen import frozen
from bot.i18n import Text
from bot.i18n.input_words import compile_localized_pattern, make_keyword_set, matches_any_translation
from commands.polls.domain import item_lists
from storage.action_items import ActionItem, ActionItemEvent
from storage.audit_kinds import ActionItemAudit
from storage.decisions.decisions import Decision
from storage.decisions.implementation import StatusUpdate

STATUS_UNCHANGED_KEYWORD: Final = "nothing new"
REMAINING_ITEMS_MARKER: Final = "others"
_ITEM_NUMBERS_ERROR: Final = Text("Specify the items by number, such as 2, 5, 12 to 15.")
_NO_CHANGE_KEYWORDS: Final = make_keyword_set("nothing new, unchanged, no change, no news")
_ALL_ITEMS_KEYWORDS: Final = make_keyword_set("all, all parts, everything")
_TO_ASCII_PUNCTUATION: Final = str.maketrans("、，،；؛：＝", ",,,;;:=")
_ASSIGNMENT_SEPARATOR: Final = r"[|;\n]|(?<=[^\W\d]),|,(?=\s*(?!{and}\b)[^\W\d])"
"""Not every comma separates assignments, as in `implemented 1, 2, in progress 3`."""
_ITEM_NUMBERS_PATTERN: Final = (
    r"(?:(?:{part}s?|{recommendation}s?) )?(\d(?:[\d\s.,&–—-]|\b(?:{to}|{through}|{and}|[àaey]|al|et)\b)*)"
)

WHOLE_DECISION_ITEM_NUMBER: Final = ""
"""The item number that stands for an entire decision."""

IMPLEMENTATION_UPDATE_INTERVAL: Final = timedelta(days=91)
"""Time after the last status update at which facilitators are asked for another."""


class ImplementationStatus(StrEnum):
    """The extent to which a decision, or one of its items, has been implemented."""

    IMPLEMENTED = "implemented"
    IN_PROGRESS = "in-progress"
    REFERRED = "referred"
    DISCONTINUED = "discontinued"
    NOT_STARTED = "not-started"
    PARTLY_IMPLEMENTED = "partly-implemented"
    """Derived from the statuses of a decision's items. It cannot be set directly."""

    @property
    def is_open(self) -> bool:
        """Whether work remains, because it has not started or is in progress."""
        return self in (ImplementationStatus.NOT_STARTED, ImplementationStatus.IN_PROGRESS)


MANUALLY_SETTABLE_STATUS_LABELS: Final = {
    ImplementationStatus.IMPLEMENTED: Text("Implemented", context="decision"),
    ImplementationStatus.IN_PROGRESS: Text("In progress"),
    ImplementationStatus.REFERRED: Text("Referred"),
    ImplementationStatus.DISCONTINUED: Text("Discontinued"),
    ImplementationStatus.NOT_STARTED: Text("Not started"),
}
IMPLEMENTATION_STATUS_LABELS: Final = {
    **MANUALLY_SETTABLE_STATUS_LABELS,
    ImplementationStatus.PARTLY_IMPLEMENTED: Text("Partly implemented"),
}
_STATUS_PARAM: Final = ChoiceParam(
    description=Text("the implementation status"),
    choices=ImplementationStatus,
    labels=tuple(MANUALLY_SETTABLE_STATUS_LABELS.items()),
    aliases=(
        (ImplementationStatus.IMPLEMENTED, "finished, complete, completed, done, closed, close"),
        (ImplementationStatus.IN_PROGRESS, "underway, started, ongoing, doing, wip"),
        (
            ImplementationStatus.REFERRED,
            "handed over, handed on, forwarded, reported, reported back",
        ),
        (ImplementationStatus.DISCONTINUED, "cancelled, canceled, abandoned, dropped"),
        (ImplementationStatus.NOT_STARTED, "planned, todo, to do"),
    ),
)
ItemStatusAssignments = tuple[tuple[ImplementationStatus, str], ...]
"""Pairs of a status and the items that it applies to. An empty tuple means that nothing has changed.

The items are a list of numbers as text, `REMAINING_ITEMS_MARKER`, or "" for the entire decision.
"""


def parse_status_assignments(raw: str) -> ItemStatusAssignments:
    """Parse a status update such as `referred`, `nothing new` or `implemented = 16 to 18 | referred = others`.

    Raises:
        ParseError: A status is unknown, or it is unclear which items it applies to.
    """
    raw = re.sub(r"(?i)\b[pd]-[0-9]+\.(?=[0-9])", "", raw).translate(_TO_ASCII_PUNCTUATION).strip()
    if raw.casefold() in _NO_CHANGE_KEYWORDS or matches_any_translation(raw, "No change"):
        return ()
    assignments = tuple(
        _parse_assignment(clause.strip())
        for clause in compile_localized_pattern(_ASSIGNMENT_SEPARATOR).split(raw)
        if clause.strip()
    )
    if not assignments or (len(assignments) > 1 and not all(items for _, items in assignments)):
        raise ParseError(_ITEM_NUMBERS_ERROR)
    if sum(items == REMAINING_ITEMS_MARKER for _, items in assignments) > 1:
        raise ParseError(
            Text(
                "You can use “others” only once, because it gives the same status to all the items that"
                " you have not listed."
            )
        )
    return assignments


def _parse_assignment(clause: str) -> tuple[ImplementationStatus, str]:
    """Parse one status and its items, which may be given in either order."""
    if (status := _STATUS_PARAM.find_choice(clause)) in MANUALLY_SETTABLE_STATUS_LABELS:
        return ImplementationStatus(status), ""
    for gap in re.finditer(r"\s*[=:]\s*|\s+", clause):
        left = clause[: gap.start()]
        right = clause[gap.end() :]
        for word, raw_items in ((left, right), (right, left)):
            status = (
                candidate if (candidate := _STATUS_PARAM.find_choice(word)) in MANUALLY_SETTABLE_STATUS_LABELS else None
            )
            if status and (items := _parse_item_numbers(raw_items)):
                return ImplementationStatus(status), items
            if status and gap[0].strip():
                raise ParseError(_ITEM_NUMBERS_ERROR)
    word = re.sub(r"[=:].*|\s\d.*", "", clause, flags=re.DOTALL).strip()
    raise ParseError(
        Text(
            "“{input}” is not a valid status. Use implemented, in progress, referred or discontinued.",
            input=word or clause,
        )
    )


def _parse_item_numbers(raw: str) -> str:
    """Return a normalised list of item numbers, `REMAINING_ITEMS_MARKER`, or "" if the text is neither."""
    if raw and (
        item_lists.refers_to_remaining_items(raw)
        or matches_any_translation(raw, REMAINING_ITEMS_MARKER)
        or raw.casefold() in _ALL_ITEMS_KEYWORDS
    ):
        return REMAINING_ITEMS_MARKER
    numbers = compile_localized_pattern(_ITEM_NUMBERS_PATTERN).fullmatch(raw)
    return (
        compile_localized_pattern(r"\s{and}\s").sub(", ", compile_localized_pattern(r"\s{to}\s").sub("-", numbers[1]))
        if numbers
        else ""
    )


@frozen
class DecisionItemProgress:
    """The implementation progress of one item of a decision."""

    status: ImplementationStatus = ImplementationStatus.NOT_STARTED
    updated_at: datetime | None = None
    """The time of the latest status update or action item that affected the item."""
    note: str = ""
    open_action_items: tuple[ActionItem, ...] = ()
    """The item's open action items, earliest due date first."""
    needs_completion_confirmation: bool = False
    """Whether its last action item is complete and no facilitator has updated the status since."""


@frozen
class ImplementationProgress:
    """A snapshot of a decision's implementation at one point in time."""

    as_of: datetime
    progress_by_item: Mapping[str, DecisionItemProgress]
    """The adopted items by number, in order. Empty if there is nothing to implement."""
    overdue_action_items: tuple[tuple[str, ActionItem], ...] = ()
    """Overdue action items, each with its item number, which is empty if it concerns all items."""
    updated_at: datetime | None = None
    """The time of the latest status update, including one that reported no change."""
    latest_note: str = ""
    """The note of the latest status update."""

    def list_item_numbers_with_status(self, status: ImplementationStatus) -> list[str]:
        """List the numbers of the items that have a given status."""
        return [number for number, item in self.progress_by_item.items() if item.status is status]

    @property
    def has_unfinished_items(self) -> bool:
        """Whether any item has not started or is in progress."""
        return any(item.status.is_open for item in self.progress_by_item.values())

    @property
    def has_recorded_activity(self) -> bool:
        """Whether a status update or an action item has affected it. Many decisions need no work."""
        return bool(self.progress_by_item and self.overdue_action_items) or any(
            item.updated_at for item in self.progress_by_item.values()
        )

    @property
    def status(self) -> ImplementationStatus:
        """The overall status: open while any item is open, and implemented only if every item is."""
        statuses = {item.status for item in self.progress_by_item.values()}
        if self.has_unfinished_items:
            return (
                ImplementationStatus.NOT_STARTED
                if statuses == {ImplementationStatus.NOT_STARTED}
                else ImplementationStatus.IN_PROGRESS
            )
        if ImplementationStatus.IMPLEMENTED in statuses:
            return ImplementationStatus.IMPLEMENTED if len(statuses) == 1 else ImplementationStatus.PARTLY_IMPLEMENTED
        return (
            ImplementationStatus.REFERRED
            if ImplementationStatus.REFERRED in statuses
            else ImplementationStatus.DISCONTINUED
        )


@frozen
class ImplementationHistory:
    """The audit log's account of the work on one decision, from which all progress is derived."""

    item_titles: Mapping[str, str]
    """Titles of all items by number, including those not adopted. Empty for a decision without items."""
    adopted_item_numbers: Sequence[str]
    superseded_at_by_item: Mapping[str, datetime]
    """The time at which each individually superseded item stopped counting, by item number."""
    events: Sequence[StatusUpdate | ActionItemEvent]
    """Status updates and action item events, oldest first."""
    action_items_by_number: Mapping[int, ActionItem]
    """The decision's action items by number."""

    def compute_progress(self, as_of: datetime) -> ImplementationProgress:
        """Replay the events up to a given time and return the resulting progress."""
        updates = [event for event in self.events if isinstance(event, StatusUpdate) and event.created_at <= as_of]
        reports = [(update, self._parse_statuses(update)) for update in updates]
        work = self._replay_action_items(as_of)
        superseded = {number for number, when in self.superseded_at_by_item.items() if when <= as_of}
        items = {
            number: _compute_item_progress(number, reports, work[number])
            for number in self.adopted_item_numbers
            if number not in superseded
        }
        open_numbers = {number for number, item in items.items() if item.status.is_open}
        if open_numbers:
            open_numbers.add(WHOLE_DECISION_ITEM_NUMBER)
        overdue = [
            (number, action_item)
            for number in open_numbers
            for action_item in work[number].open_action_items
            if action_item.due_at is not None and action_item.due_at <= as_of
        ]
        overdue.sort(key=lambda pair: (pair[1].due_at, pair[1].number))
        progress = ImplementationProgress(as_of, items, tuple(overdue))
        if not updates:
            return progress
        return replace(progress, updated_at=updates[-1].created_at, latest_note=updates[-1].note)

    def _replay_action_items(self, as_of: datetime) -> defaultdict[str, _Work]:
        """Return the state of the action items at a given time, by the number of the item that they carry out."""
        events = [event for event in self.events if isinstance(event, ActionItemEvent)]
        starts: dict[int, ActionItemEvent] = {}
        completions: dict[int, ActionItemEvent] = {}
        for event in events:
            if event.created_at > as_of or event.is_reschedule:
                continue
            if event.kind == ActionItemAudit.COMPLETED:
                completions.setdefault(event.action_item_number, event)
                continue
            completions.pop(event.action_item_number, None)
            if event.kind == ActionItemAudit.CANCELLED:
                starts.pop(event.action_item_number, None)
            else:
                starts[event.action_item_number] = event
        moves = [event for event in events if event.is_reschedule]
        work = defaultdict[str, _Work](lambda: _Work([], [], []))
        for number, event in starts.items():
            work[self._get_item_number(number)].starts.append(event)
        for number, event in completions.items():
            work[self._get_item_number(number)].completions.append(event)
        still_open = [
            self.action_items_by_number[number].copy_as_of(moves, as_of)
            for number in starts.keys() - completions.keys()
        ]
        for action_item in sorted(still_open, key=lambda item: (item.due_at is None, item.due_at, item.number)):
            work[self._get_item_number(action_item.number)].open_action_items.append(action_item)
        return work

    def _get_item_number(self, action_number: int) -> str:
        poll = self.action_items_by_number[action_number].poll
        return poll.item_number if poll and self.item_titles else WHOLE_DECISION_ITEM_NUMBER

    def _parse_statuses(self, update: StatusUpdate) -> dict[str, ImplementationStatus]:
        """Return the statuses that an update sets, by item number.

        A single status applies to every item that the audit entry concerns.
        """
        facts = json.loads(update.body).get("facts", {})
        item = update.subject.partition(".")[2]
        item_numbers = [item] if item else self.adopted_item_numbers
        named = {facts["state"]: item_numbers} if "state" in facts else facts.get("items", {})
        return {
            number: ImplementationStatus(status)
            for word, numbers in named.items()
            if (status := _STATUS_PARAM.find_choice(word))
            for number in numbers
        }


@frozen
class _Work:
    """The action items that carry out one item of a decision. Cancelled ones are left out."""

    starts: list[ActionItemEvent]
    completions: list[ActionItemEvent]
    open_action_items: list[ActionItem]


def _compute_item_progress(
    number: str, reports: Sequence[tuple[StatusUpdate, Mapping[str, ImplementationStatus]]], work: _Work
) -> DecisionItemProgress:
    """Combine the facilitators' reports with the action items, which can only move an item to "in progress"."""
    item = DecisionItemProgress()
    reported_seq = 0
    answered_seq = 0
    for update, statuses in reports:
        if number in statuses:
            item = DecisionItemProgress(statuses[number], update.created_at, update.note)
            reported_seq = update.seq
        if number in statuses or not statuses:  # A report of no change covers every item.
            answered_seq = update.seq
    start_times = [event.created_at for event in work.starts if event.seq > reported_seq]
    if item.status.is_open and (start_times or work.open_action_items):
        updated_at = max(start_times, default=item.updated_at)
        item = replace(item, status=ImplementationStatus.IN_PROGRESS, updated_at=updated_at)
    has_finished = not work.open_action_items and any(event.seq > answered_seq for event in work.completions)
    needs_confirmation = has_finished and item.status is ImplementationStatus.IN_PROGRESS
    return replace(
        item, open_action_items=tuple(work.open_action_items), needs_completion_confirmation=needs_confirmation
    )


def filter_history(history: ImplementationHistory, decision: Decision) -> ImplementationHistory:
    """Restrict a history to one item if the decision is about an item."""
    if not decision.item_number:
        return history
    action_items = {
        action_item.number: action_item
        for action_item in history.action_items_by_number.values()
        if action_item.poll_id == decision.poll_id
    }
    events = [
        event
        for event in history.events
        if not isinstance(event, ActionItemEvent) or event.action_item_number in action_items
    ]
    adopted = [number for number in history.adopted_item_numbers if number == decision.item_number]
    return replace(history, adopted_item_numbers=adopted, events=events, action_items_by_number=action_items)


def needs_status_update(parent: Decision, history: ImplementationHistory, progress: ImplementationProgress) -> bool:
    """Return whether facilitators should be asked for status updates on a decision.

    A decision without items may need no work, so it qualifies only once it is tracked.
    """
    return (
        parent.is_in_force
        and progress.has_unfinished_items
        and (bool(history.item_titles) or progress.has_recorded_activity)
    )
