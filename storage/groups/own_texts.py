"""The questions that a group asks of each proposal and each member, and who has to answer them."""

from datetime import datetime
from typing import Final, NamedTuple

import sqlalchemy as sa
from dateutil.relativedelta import relativedelta
from sqlmodel import Field

from bot.text import Text
from storage import outbox
from storage.db.base import KeptText, Model, moment, personal, table
from storage.db.prepared import Statement, delete, insert, upsert
from storage.db.query import one, row, rows, writes
from storage.db.transaction import Transaction
from storage.groups.tables import GROUP, PRESENT, SEAT, SITTING, in_own_groups
from storage.record import opened_text

YEARLY: Final = "words yearly"
"""A timer of a member, whose statement is a year old. Its subject is "group/participant"."""


class OwnTexts(NamedTuple):
    terms: str
    proposal_question: str
    member_question: str


@one(OwnTexts)
def of_group(group_id: int) -> Statement:
    return sa.select(*(GROUP.c[name] for name in OwnTexts._fields)).where(GROUP.c.id == group_id)


# For each proposal


class ProposalAnswerRow(Model, table=True):
    """What the group asked when a poll was posted. The answer stands beside the entry `seq`; 0: there is none."""

    __tablename__ = "proposal_answer"

    poll_id: int = Field(foreign_key="poll.id", primary_key=True)
    group_id: int
    question: KeptText
    seq: int


class ProposalAnswer(NamedTuple):
    question: str
    seq: int
    text: str
    """Empty once it is erased."""


ANSWER = table(ProposalAnswerRow)
_ASK_PROPOSAL = insert(ProposalAnswerRow, "poll_id", "group_id", "question", "seq")


def ask_proposal(tx: Transaction, group_id: int, poll_id: int, question: str) -> None:
    tx.write(_ASK_PROPOSAL, poll_id=poll_id, group_id=group_id, question=question, seq=0)


@row(ProposalAnswer)
def of_poll(poll_id: int) -> Statement:
    """None where the group had no question then."""
    text = opened_text(ANSWER.c.group_id, ANSWER.c.seq, "text")
    return sa.select(ANSWER.c.question, ANSWER.c.seq, text).where(ANSWER.c.poll_id == poll_id)


@writes
def answer_proposal(poll_id: int, entry: int) -> Statement:
    return sa.update(ANSWER).where(ANSWER.c.poll_id == poll_id).values(seq=entry)


# For each member


class AskedMemberRow(Model, table=True):
    """A member is asked for their statement of interest, or whether it is still right."""

    __tablename__ = "asked_member"

    group_id: int = Field(foreign_key="group.id", primary_key=True)
    participant: int = personal(Text("questions about your statement of interest"), primary_key=True)
    since: datetime = moment()


class AskedMember(NamedTuple):
    group_id: int
    participant: int
    since: datetime
    question: str


ASKED = table(AskedMemberRow)
WAITING = in_own_groups(ASKED, ASKED.c.participant == SEAT.c.number)
"""For `Overview.sought`."""
_ASK_MEMBER = upsert(AskedMemberRow, ("group_id", "participant"), "since")


def ask_member(tx: Transaction, group_id: int, participant: int, at: datetime) -> None:
    tx.write(_ASK_MEMBER, group_id=group_id, participant=participant, since=at)


@row(int)
def is_asked(group_id: int, participant: int) -> Statement:
    return sa.select(ASKED.c.participant).where(
        ASKED.c.group_id == group_id, ASKED.c.participant == participant
    )


@rows(AskedMember)
def of_person(person_id: int) -> Statement:
    theirs = (SEAT.c.group_id == ASKED.c.group_id) & (SEAT.c.number == ASKED.c.participant)
    query = sa.select(ASKED, GROUP.c.member_question).join_from(SEAT, ASKED, theirs)
    return query.join(GROUP, GROUP.c.id == ASKED.c.group_id).where(SEAT.c.person_id == person_id, PRESENT)


@rows(tuple)
def members(group_id: int) -> Statement:
    """(participant, person id) of all who can be asked."""
    return sa.select(SEAT.c.number, SEAT.c.person_id).where(SEAT.c.group_id == group_id, SITTING)


def member_answered(tx: Transaction, group_id: int, participant: int, at: datetime) -> None:
    """They are asked again in a year."""
    tx.write(delete(ASKED, "group_id", "participant"), group_id=group_id, participant=participant)
    ask_in_a_year(tx, group_id, participant, at)


def ask_in_a_year(tx: Transaction, group_id: int, participant: int, at: datetime) -> None:
    outbox.cancel_timers(tx, YEARLY, f"{group_id}/{participant}")
    outbox.add_timer(tx, YEARLY, f"{group_id}/{participant}", at + relativedelta(years=1))
