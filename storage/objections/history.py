"""The histories of objections and public comments: each wording, each response, and how it ended."""

from collections.abc import Collection, Sequence
from dataclasses import replace
from datetime import datetime
from enum import StrEnum
from itertools import zip_longest
from typing import Final, NamedTuple

from sqlmodel import col, select

from bot.frozen import frozen
from bot.ids import ParticipantNumber
from storage import history
from storage.audit_kinds import ObjectionAudit
from storage.audit_tables import AuditEntry
from storage.db.base import make_short_id_expression
from storage.db.session import Session
from storage.history import LoggedEvent
from storage.objections.objections import Objection, ResponseDisposition


class ObjectionEventKind(StrEnum):
    """What happened to an objection or a public comment."""

    RAISED = "raised"
    """Also after it had been resolved or withdrawn."""
    REWORDED = "reworded"
    RESPONDED = "responded"
    MAINTAINED = "maintained"
    RESOLVED = "resolved"
    WITHDRAWN = "withdrawn"
    OVERRULED = "overruled"


EVENT_KINDS: Final[dict[str, ObjectionEventKind]] = {
    ObjectionAudit.RAISED: ObjectionEventKind.RAISED,
    ObjectionAudit.EDITED: ObjectionEventKind.REWORDED,
    ObjectionAudit.RESPONDED: ObjectionEventKind.RESPONDED,
    ObjectionAudit.MAINTAINED: ObjectionEventKind.MAINTAINED,
    ObjectionAudit.RESOLVED: ObjectionEventKind.RESOLVED,
    ObjectionAudit.WITHDRAWN: ObjectionEventKind.WITHDRAWN,
    ObjectionAudit.OVERRULED: ObjectionEventKind.OVERRULED,
}
EVENT_AUDIT_KINDS: Final = tuple(EVENT_KINDS)
"""The kinds of audit entries that are events of a history."""
_SUPPORT_KINDS: Final = ObjectionAudit.SUPPORTED, ObjectionAudit.SUPPORT_WITHDRAWN


@frozen
class ObjectionEvent:
    """One step in the history of an objection or a public comment."""

    seq: int
    occurred_at: datetime
    kind: ObjectionEventKind
    actor_name: str
    text: str = ""
    """The wording, the response or the reason for overruling. It is empty if there is none or it was erased."""
    remedy: str = ""
    resolution: ResponseDisposition | None = None
    supporter_names: tuple[str, ...] = ()
    """For a wording that was followed by another, who supported it."""
    earlier_supporter_numbers: frozenset[ParticipantNumber | None] = frozenset()
    """For the present wording, those whose support still counts, but was given to an earlier one."""

    @property
    def is_wording(self) -> bool:
        """Whether its text is the objection itself."""
        return self.kind in (ObjectionEventKind.RAISED, ObjectionEventKind.REWORDED)

    @property
    def is_response(self) -> bool:
        """Whether it is a response."""
        return self.kind is ObjectionEventKind.RESPONDED

    @property
    def is_concession(self) -> bool:
        """Whether its author gave the objection up."""
        return self.kind in (ObjectionEventKind.RESOLVED, ObjectionEventKind.WITHDRAWN)


History = Sequence[ObjectionEvent]


def get_histories(session: Session, rows: Collection[Objection], *, public: bool) -> dict[int, History]:
    """Return the history of some of a group's objections and comments by their ids, oldest event first.

    What was undone is left out. A hidden comment and a comment in a discussion have no history.

    Args:
        public: Whether to leave out each wording and each response that was replaced before anybody answered it.
    """
    listed = [row for row in rows if not (row.is_discussion or row.is_removed)]
    entries: dict[str, dict[int, LoggedEvent]] = {row.short_id: {} for row in listed}
    if listed:
        for entry in history.list_events_about(session, listed[0].group_id, list(entries), list(ObjectionAudit)):
            entries[entry.subject][entry.seq] = entry
        _add_shared_responses(session, [row for row in listed if row.is_public_comment], entries)
    histories: dict[int, History] = {row.id: () for row in rows}
    for row in listed:
        standing = _list_standing_entries(row, [entry for _, entry in sorted(entries[row.short_id].items())])
        events = _make_events(standing)
        histories[row.id] = omit_replaced(events) if public else events
    return histories


def list_backers_before(session: Session, rows: Sequence[Objection], seq: int) -> frozenset[ParticipantNumber]:
    """Return who had raised some of a group's objections, or supported them, before an audit entry."""
    entries: dict[str, list[LoggedEvent]] = {row.short_id: [] for row in rows}
    for entry in history.list_events_about(session, rows[0].group_id, entries, list(ObjectionAudit)) if rows else ():
        if entry.seq < seq:
            entries[entry.subject].append(entry)
    backers = {row.author_number for row in rows}
    for row in rows:
        supporters: set[ParticipantNumber | None] = set()
        is_given_up = False
        for entry in _list_standing_entries(row, entries[row.short_id]):
            if entry.kind == ObjectionAudit.SUPPORTED:
                supporters.add(entry.actor_number)
            elif entry.kind == ObjectionAudit.SUPPORT_WITHDRAWN:
                supporters.discard(entry.actor_number)
            else:
                if is_given_up and entry.kind == ObjectionAudit.EDITED:  # Raised again, it has no supporters.
                    supporters.clear()
                is_given_up = entry.kind in (ObjectionAudit.RESOLVED, ObjectionAudit.WITHDRAWN)
        backers.update(number for number in supporters if number is not None)
    return frozenset(backers)


# OLDER DATA: Only the repair of the minutes that 0.8.0 approved needs this.
def list_erased_wordings(
    session: Session, group_id: int, first_seq: int, last_seq: int
) -> list[tuple[Objection, ObjectionEvent]]:
    """List the wordings in a range of the audit log whose texts are erased, including hidden and replaced ones."""
    kinds, in_range = (ObjectionAudit.RAISED, ObjectionAudit.EDITED), col(AuditEntry.seq).between(first_seq, last_seq)
    erased = [entry for entry in history.list_events(session, group_id, kinds, in_range) if "text" not in entry.texts]
    is_subject = make_short_id_expression(Objection, "O").in_({entry.subject for entry in erased})
    query = select(Objection).where(Objection.group_id == group_id, is_subject)
    rows = {row.short_id: row for row in session.exec(query)} if erased else {}
    return [(rows[entry.subject], _make_event(entry)) for entry in erased if entry.subject in rows]


def _add_shared_responses(
    session: Session, comments: Sequence[Objection], entries: dict[str, dict[int, LoggedEvent]]
) -> None:
    """Add the responses that were given to several comments at once, and logged under one of them."""
    if not comments:
        return
    in_polls = col(Objection.poll_id).in_({comment.poll_id for comment in comments})
    subjects = select(make_short_id_expression(Objection, "O")).where(in_polls)
    latest = select(col(Objection.response_seq)).where(in_polls)
    # Quotes within texts are escaped, so this matches only the fact. Some entries omit identical comments.
    is_shared = col(AuditEntry.body).contains('"others":[') | col(AuditEntry.seq).in_(latest)
    conditions = col(AuditEntry.subject).in_(subjects), is_shared
    responses = history.list_events(session, comments[0].group_id, [ObjectionAudit.RESPONDED], *conditions)
    by_seq = {response.seq: response for response in responses}
    for response in responses:
        for short_id in entries.keys() & response.facts.get("others", ()):
            entries[short_id][response.seq] = response
    for comment in comments:
        if comment.response_seq in by_seq:
            entries[comment.short_id][comment.response_seq] = by_seq[comment.response_seq]


def _list_standing_entries(row: Objection, entries: Sequence[LoggedEvent]) -> list[LoggedEvent]:
    """Leave out what was undone, and all that a comment said before it was hidden and then reworded."""
    endings = ObjectionAudit.RESOLVED, ObjectionAudit.WITHDRAWN, ObjectionAudit.OVERRULED, ObjectionAudit.HIDDEN
    standing: list[LoggedEvent] = []
    for entry in entries:
        if entry.kind != ObjectionAudit.RESTORED:
            standing.append(entry)
        elif undone := [earlier for earlier in standing if earlier.kind in endings]:
            standing.remove(undone[-1])
    hidings = [entry.seq for entry in standing if entry.kind == ObjectionAudit.HIDDEN]
    if row.is_comment and row.ruling_seq:  # Identical comments are hidden by one entry.
        hidings.append(row.ruling_seq)
    return [entry for entry in standing if entry.seq > max(hidings, default=0) or entry.seq == row.text_seq]


class _Support(NamedTuple):
    name: str
    wording_index: int


def _make_events(entries: Sequence[LoggedEvent]) -> list[ObjectionEvent]:
    """Make the events, and put each supporter of an earlier wording under the one that they read."""
    events: list[ObjectionEvent] = []
    standing: dict[ParticipantNumber | None, _Support] = {}
    ended: list[_Support] = []
    wording_index = 0
    for entry in entries:
        if entry.kind in _SUPPORT_KINDS:
            standing.pop(entry.actor_number, None)
            if entry.kind == ObjectionAudit.SUPPORTED:
                standing[entry.actor_number] = _Support(entry.actor_name, wording_index)
            continue
        event = _make_event(entry)
        if not events:  # What came before may have been hidden.
            event = replace(event, kind=ObjectionEventKind.RAISED)
        elif event.is_wording and events[-1].is_concession:
            ended += standing.values()
            standing.clear()
            event = replace(event, kind=ObjectionEventKind.RAISED)
        if event.is_wording:
            wording_index = len(events)
        events.append(event)

    earlier = {number: support for number, support in standing.items() if support.wording_index != wording_index}
    names: dict[int, list[str]] = {}
    for name, index in (*ended, *earlier.values()):
        names.setdefault(index, []).append(name)
    for index, supporter_names in names.items():
        events[index] = replace(events[index], supporter_names=tuple(supporter_names))
    if earlier:
        events[wording_index] = replace(events[wording_index], earlier_supporter_numbers=frozenset(earlier))
    return events


def _make_event(entry: LoggedEvent) -> ObjectionEvent:
    texts = entry.texts
    resolution = entry.facts.get("resolution")
    return ObjectionEvent(
        entry.seq,
        entry.occurred_at,
        EVENT_KINDS[entry.kind],
        entry.actor_name,
        texts.get("text") or texts.get("answer") or texts.get("ruling", ""),
        texts.get("resolve", ""),
        ResponseDisposition(resolution) if resolution else None,
    )


def omit_replaced(events: History) -> list[ObjectionEvent]:
    """Return what the public may see of a history. See `get_histories`."""
    kept: list[ObjectionEvent] = []
    for event, later in zip_longest(events, events[1:]):
        if later and ((event.is_wording and later.is_wording) or (event.is_response and later.is_response)):
            continue
        is_first = not kept or kept[-1].is_concession
        kept.append(replace(event, kind=ObjectionEventKind.RAISED) if event.is_wording and is_first else event)
    return kept
