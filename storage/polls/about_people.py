"""Polls about people: elections, and who coordinates.

The record has numbers for their names, so a name can be erased. And no coordinator chooses who votes on them.
"""

from __future__ import annotations

import json
import re
from collections.abc import Collection, Mapping
from datetime import datetime, timedelta
from typing import Final

import sqlalchemy as sa

from bot.refusals import Refusal
from bot.text import Code, Day, Text
from storage import outbox, record
from storage.db.prepared import Statement
from storage.db.query import rows, writes
from storage.db.transaction import Transaction
from storage.groups.seats import MemberSeat
from storage.notices import NOTICE
from storage.polls import consequences, elections, polls, rolls
from storage.polls.polls import POLL, PollBase
from storage.record import ENTRY

REPLACES_COORDINATOR: Final = "coordinator"
"""The purpose of a poll on who coordinates."""
SETTLES: Final = timedelta(days=14)
"""For so long members can notice that somebody has changed who can vote."""
_DROPPED: Final = "place.dropped"
_CHANGES: Final = (
    _DROPPED, "member.added", "member.confirmed", "member.linked", "member.released", "member.removed", "member.role",
)  # fmt: skip
_NUMBERED: Final = re.compile(r"participant ([0-9]+)")


# Names


def numbered(participant: int) -> str:
    """What stands for a name in the record, and in a `wording`."""
    return f"participant {participant}"


def with_names(tx: Transaction, group_id: int, wording: str) -> str:
    return _NUMBERED.sub(lambda found: record.name_of(tx, group_id, int(found[1])) or found[0], wording)


def recorded_options(poll: PollBase) -> tuple[str, ...]:
    """The answers of any poll, as the record has them."""
    return tuple(map(numbered, poll.participants) if poll.people and poll.options else poll.options)


@rows(PollBase)
def _all(group_id: int) -> Statement:
    query = sa.select(*(POLL.c[name] for name in PollBase.model_fields))
    return query.where(POLL.c.group_id == group_id, POLL.c.people != sa.literal(""))


@writes
def _retitle_notices(group: int, old: str, new: str) -> Statement:
    return sa.update(NOTICE).where(NOTICE.c.group_id == group, NOTICE.c.title == old).values(title=new)


def forget_name(tx: Transaction, group_id: int, participant: int, pseudonym: str) -> None:
    """After an erasure, once their seats have the pseudonym. Votes stay: they go by the places of answers."""
    for poll in _all(tx, group_id):
        if participant not in poll.participants:
            continue
        question = with_names(tx, group_id, poll.wording) or poll.question
        answers = zip(poll.participants, poll.options, strict=False)
        options = tuple(pseudonym if each == participant else name for each, name in answers)
        polls.change(tx, poll.id, question=question, options=options)
        _retitle_notices(tx, group_id, poll.question, question)
        outbox.refresh_cards(tx, "poll card", poll.key)


# Who votes


@rows(tuple)
def _first_close(group_id: int) -> Statement:
    closed = ENTRY.c.group_id == group_id, ENTRY.c.kind == sa.literal("poll.closed")
    return sa.select(ENTRY.c.at).where(*closed).order_by(ENTRY.c.seq).limit(1)


def first_close(tx: Transaction, group_id: int) -> datetime | None:
    """When the group's first poll closed. None: it has not."""
    return next((at for (at,) in _first_close(tx, group_id)), None)


@rows(tuple)
def _changes_since(group_id: int, since: datetime) -> Statement:
    """What people did to seats once the group's first poll had closed, the oldest first."""
    closed = ENTRY.alias("closed")
    first = sa.select(sa.func.min(closed.c.seq)).where(
        closed.c.group_id == group_id, closed.c.kind == sa.literal("poll.closed")
    )
    lately = ENTRY.c.group_id == group_id, ENTRY.c.at > since, ENTRY.c.seq > first.scalar_subquery()
    is_change = ENTRY.c.kind.in_([sa.literal(kind) for kind in _CHANGES]) & ENTRY.c.by.is_not(None)
    query = sa.select(ENTRY.c.at, ENTRY.c.by, ENTRY.c.kind, ENTRY.c.body)
    return query.where(*lately, is_change).order_by(ENTRY.c.seq)


def must_have_settled(tx: Transaction, group_id: int, coordinators: Collection[int], at: datetime) -> None:
    """Before a vote that can cost these `coordinators` their place. Raises Refusal if another one has just added or
    sent away more than a quarter of the voters, or all who came by a role.

    What somebody did does not hold up a vote about them alone: it would keep them in office.
    """
    changed: dict[int, datetime] = {}
    unsettled: list[datetime] = []
    for when, by, kind, body in _changes_since(tx, group_id, at - SETTLES):
        facts = json.loads(body)["facts"]
        if not {*coordinators} - {by}:
            continue
        if kind == _DROPPED:
            unsettled.append(when)
        elif facts["participant"] != by and _changes_vote(kind, facts):
            changed[facts["participant"]] = when
    unsettled += sorted(changed.values(), reverse=True)[rolls.voters(tx, group_id).total() // 4 :]
    if unsettled:
        day = Day(max(unsettled) + SETTLES)
        raise Refusal(
            Text("Another coordinator has just changed who can vote. Members can decide from {day}.", day=day)
        )


def _changes_vote(kind: str, facts: Mapping[str, object]) -> bool:
    """Not an observer who comes, and not a member who gets an office."""
    if kind in ("member.role", "member.released"):
        return facts["role"] in ("member", "observer") or "votes" in facts
    return facts.get("role") != "observer"


def must_keep_vote(tx: Transaction, seat: MemberSeat) -> None:
    """Before somebody else ends this seat, or gets a way to act for it. Raises Refusal while its holder stands for
    election, or is on the roll of an open poll about people."""
    voting = (poll for poll in _all(tx, seat.group_id) if poll.ended_at is None)
    needed = [
        poll
        for poll in voting
        if seat.number in poll.participants or rolls.by_number(tx, poll.id, seat.number)
    ] + [
        poll
        for poll in consequences.running(tx, seat.group_id, elections.CALL)
        if any(each.participant == seat.number and each.stands for each in elections.of_poll(tx, poll))
    ]
    if needed:
        text = Text(
            "{name} takes part in {poll}, where members decide who has a role. Wait until that is over.",
            name=seat.name,
            poll=Code(needed[0].short),
        )
        raise Refusal(text)
