"""The texts that a search reads.

There is no index. It would be a second copy of each text, which erasing and hiding would have to follow, and the two
databases do not compare accents and non-Latin letters alike. One group's texts are few enough to read.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from datetime import datetime
from enum import Enum, StrEnum, auto
from typing import Any, NamedTuple

import sqlalchemy as sa
from sqlmodel import col, select

from bot.domain.polls.methods import VotingMethod
from bot.i18n import Text
from storage.action_items.tables import ActionItem, ActionItemStatus, ProgressNote
from storage.db.base import EPOCH, format_short_id, get_relationship
from storage.db.session import Session
from storage.decisions.decisions import Decision
from storage.groups.tables import Membership, Participant
from storage.objections.objections import IS_REMOVED_CONDITION, Objection, ObjectionKind
from storage.polls.ballots import HAS_REASON_CONDITION, Ballot, is_counted_condition
from storage.polls.polls import IS_LISTED_CONDITION, IS_REDACTED_CONDITION, POLL_BEGAN_AT, Poll
from storage.polls.states import PollStatus, VoteVisibility


class RecordKind(StrEnum):
    """What a search can find. A poll that has led to a decision counts as that decision."""

    POLL = "poll"
    DECISION = "decision"
    ACTION_ITEM = "action"
    MEETING = "meeting"


class PassageKind(Enum):
    """Where a text appears in its record."""

    BODY = auto()
    OBJECTION = auto()
    COMMENT = auto()
    RESPONSE = auto()
    ANSWER = auto()
    REASON = auto()
    NOTE = auto()
    AGENDA_ITEM = auto()
    MINUTE_NOTE = auto()


class Passage(NamedTuple):
    """One text of a record. `number` is that of its objection, comment or note."""

    text: str
    kind: PassageKind = PassageKind.BODY
    number: int | None = None
    author_name: str = ""
    """Only for a note or a vote's reason."""
    poll_short_id: str | None = None
    """The poll on which a reason was given."""


@dataclass(slots=True)
class Record:
    """A poll, a decision, an action item or a meeting, with its texts."""

    kind: RecordKind
    short_id: str
    title: str
    dated_at: datetime
    passages: list[Passage]
    poll_id: int | None = None
    action_state: ActionItemStatus | None = None
    state_label: Text | None = None
    """Only for a meeting."""


def list_poll_records(
    session: Session, group_id: int, since: datetime, named_vote_states: Sequence[tuple[VoteVisibility, PollStatus]]
) -> list[Record]:
    """List the polls that began at or after `since`.

    The reasons for votes are read only from polls whose visibility and state are in `named_vote_states`.
    Only an outsider has a `since`, so polls with a hidden wording are then left out.
    """
    is_visible = (col(Poll.group_id) == group_id) & (since <= POLL_BEGAN_AT) & IS_LISTED_CONDITION
    if since > EPOCH:
        is_visible &= ~IS_REDACTED_CONDITION
    polls = sa.select(
        col(Poll.number), col(Poll.id), col(Poll.question), col(Poll.text), col(Poll.options), POLL_BEGAN_AT
    )
    records: dict[int, Record] = {}
    for number, poll_id, question, text, options, began_at in session.exec(
        polls.where(is_visible).order_by(col(Poll.id))
    ):
        passages = [Passage(text), Passage(" · ".join(options))]
        records[number] = Record(RecordKind.POLL, format_short_id("P", number), question, began_at, passages, poll_id)

    decisions = sa.select(col(Poll.number), col(Decision.number), col(Decision.decided_at), col(Decision.rationale))
    for poll_number, number, decided_at, rationale in session.exec(
        decisions.join_from(Poll, Decision).where(is_visible)
    ):
        record = records[poll_number]
        record.kind = RecordKind.DECISION
        record.short_id = format_short_id("D", number)
        record.dated_at = decided_at
        record.passages.append(Passage(rationale))

    for poll_number, passage in _list_discussions(session, is_visible):
        records[poll_number].passages.append(passage)
    if named_vote_states:
        shows_votes = sa.tuple_(col(Poll.visibility), col(Poll.state)).in_(named_vote_states)
        for poll_number, passage in _list_reasons(session, is_visible & shows_votes):
            records[poll_number].passages.append(passage)
    return list(records.values())


def list_polls(session: Session, records: Iterable[Record]) -> list[Poll]:
    """Load the polls behind some records."""
    ids = [record.poll_id for record in records if record.poll_id]
    return list(session.exec(select(Poll).where(col(Poll.id).in_(ids))))


def get_objections(session: Session, group_id: int, passages: Iterable[Passage]) -> dict[int, Objection]:
    """Load the objections and comments behind some passages, by number."""
    numbers = [passage.number for passage in passages if passage.number and passage.kind is not PassageKind.NOTE]
    if not numbers:
        return {}
    query = select(Objection).where(Objection.group_id == group_id, col(Objection.number).in_(numbers))
    return {objection.number: objection for objection in session.exec(query)}


def _list_discussions(session: Session, polls: sa.ColumnElement[bool]) -> Iterator[tuple[int, Passage]]:
    """Yield the published objections, comments and responses on some polls, with each poll's number."""
    query: sa.Select[*tuple[Any, ...]] = (
        sa.select(
            col(Poll.number).label("poll_number"),
            col(Objection.number),
            col(Objection.kind),
            col(Objection.state),
            (col(Objection.text) + "\n" + col(Objection.remedy)).label("text"),
            col(Objection.response).label("response"),
        )
        .join_from(Poll, Objection, col(Objection.poll_id) == Poll.id)
        .where(polls, ~IS_REMOVED_CONDITION)
        .order_by(col(Objection.number))
    )
    for row in session.exec(query):
        kind = PassageKind.OBJECTION if row.kind is ObjectionKind.OBJECTION else PassageKind.COMMENT
        yield row.poll_number, Passage(row.text, kind, row.number)
        if row.response:
            yield row.poll_number, Passage(row.response, PassageKind.RESPONSE, row.number)


def _list_reasons(session: Session, polls: sa.ColumnElement[bool]) -> Iterator[tuple[int, Passage]]:
    """Yield the reasons for the votes that count in some polls, with each poll's number."""
    query = (
        sa.select(
            col(Poll.number),
            col(Ballot.reason),
            col(Membership.name),
            col(Poll.method),
        )
        .join_from(Poll, Ballot, col(Ballot.poll_id) == Poll.id)
        .join(Membership, col(Membership.id) == Ballot.membership_id)
        .where(polls, HAS_REASON_CONDITION, is_counted_condition(col(Poll.id)))
        .order_by(col(Ballot.cast_at), col(Membership.id))
    )
    for number, reason, name, method in session.exec(query):
        short_id = format_short_id("P", number)
        kind = PassageKind.ANSWER if method is VotingMethod.ANSWERS else PassageKind.REASON
        yield number, Passage(reason, kind, author_name=name, poll_short_id=short_id)


def list_action_records(session: Session, group_id: int, since: datetime, *, with_notes: bool) -> list[Record]:
    """List the action items that were created at or after `since`, optionally with their notes and results."""
    is_visible = (col(ActionItem.group_id) == group_id) & (col(ActionItem.created_at) >= since)
    items = sa.select(
        col(ActionItem.number),
        col(ActionItem.text),
        col(ActionItem.result),
        col(ActionItem.created_at),
        col(ActionItem.state),
    )
    records = {}
    for number, text, result, created_at, state in session.exec(items.where(is_visible)):
        record = Record(RecordKind.ACTION_ITEM, format_short_id("A", number), text, created_at, [], action_state=state)
        if with_notes:
            record.passages.append(Passage(result))
        records[number] = record

    if with_notes:
        notes = (
            sa.select(
                col(ActionItem.number),
                col(ProgressNote.text),
                col(ProgressNote.number),
                col(Participant.name),
            )
            .join_from(ActionItem, ProgressNote)
            .join(get_relationship(ProgressNote.author))
            .where(is_visible, ~col(ProgressNote.is_deleted), col(ProgressNote.hiding_seq).is_(None))
            .order_by(col(ProgressNote.number))
        )
        for item_number, text, number, author_name in session.exec(notes):
            records[item_number].passages.append(Passage(text, PassageKind.NOTE, number, author_name))
    return list(records.values())
