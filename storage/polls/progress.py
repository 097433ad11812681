"""What the record says of how a decision is carried out: updates by facilitators, and what became of its actions."""

from datetime import datetime
from typing import NamedTuple

import sqlalchemy as sa

from storage.actions import ACTION, ACTIONS, STEPS, Action, Step
from storage.db.base import short_id_in
from storage.db.prepared import Statement
from storage.db.query import rows, writes
from storage.groups.tables import FACILITATES, SEAT, is_in_own_group
from storage.polls.decisions import DECISION, DECISIONS, Decision
from storage.polls.polls import POLL, QUESTION
from storage.record import ENTRY, opened_text

UPDATED = "decision.reported"
"""The kind of entry for an update. Its subject is the whole, also where it tells of one part. Only in old records it
may be a part."""


class Update(NamedTuple):
    seq: int
    at: datetime
    subject: str
    body: str
    note: str


@rows(Update)
def updates(group_id: int, number: int) -> Statement:
    """Of the decision with this number."""
    note = opened_text(ENTRY.c.group_id, ENTRY.c.seq, "note")
    shorts = sa.select(short_id_in(DECISION, "D")).where(
        DECISION.c.group_id == group_id, DECISION.c.number == number
    )
    about = ENTRY.c.group_id == group_id, ENTRY.c.subject.in_(shorts), ENTRY.c.kind == sa.literal(UPDATED)
    return sa.select(ENTRY.c.seq, ENTRY.c.at, ENTRY.c.subject, ENTRY.c.body, note).where(*about)


def _follow_up(group_id: int, poll_id: int) -> tuple[sa.ColumnElement[bool], ...]:
    asked = sa.select(short_id_in(POLL, "P")).where((POLL.c.id == poll_id) | (POLL.c.part_of == poll_id))
    return ACTION.c.group_id == group_id, ACTION.c.poll.in_(asked)


@rows(Action)
def actions(group_id: int, poll_id: int) -> Statement:
    """Those that follow up a poll, or one of its parts."""
    return ACTIONS.where(*_follow_up(group_id, poll_id))


@rows(Step)
def action_steps(group_id: int, poll_id: int) -> Statement:
    """Of the same actions."""
    return STEPS.where(*_follow_up(group_id, poll_id))


@rows(tuple)
def part_titles(poll_id: int) -> Statement:
    """Number and title of each part of a poll, in their order."""
    return sa.select(POLL.c.part, QUESTION).where(POLL.c.part_of == poll_id).order_by(POLL.c.id)


# Whom they wait for


@rows(Decision)
def to_follow_up(person_id: int, most: int) -> Statement:
    """Decisions about which facilitators are asked, in all groups where the person is one. Newest first."""
    mine = sa.exists().where(
        SEAT.c.group_id == DECISION.c.group_id, SEAT.c.person_id == person_id, FACILITATES
    )
    asked = DECISIONS.where(is_in_own_group(DECISION, person_id), DECISION.c.follow_up_at.is_not(None), mine)
    return asked.order_by(DECISION.c.follow_up_at.desc(), DECISION.c.id).limit(most)


@writes
def ask(decision_id: int, at: datetime | None) -> Statement:
    """Facilitators are asked about it from `at`. None: not any more."""
    return sa.update(DECISION).where(DECISION.c.id == decision_id).values(follow_up_at=at)
