"""Challenges and appeals of declared outcomes, who supports them, and minority views."""

from collections.abc import Sequence
from datetime import datetime
from enum import StrEnum
from typing import NamedTuple

import sqlalchemy as sa
from sqlmodel import Field

from bot.i18n import Text
from storage.audit import personal_text_column
from storage.db.base import Model, ReadModel, StoredText, datetime_column, enum, personal_column, table
from storage.db.session import Session
from storage.db.upsert import upsert
from storage.decisions.decisions import DECISION
from storage.groups.tables import MEMBERSHIP
from storage.members.memberships import name_column, seat_of
from storage.polls.polls import POLL


class AppealStatus(StrEnum):
    """The status of a challenge or an appeal."""

    GATHERING = "gathering"
    """An appeal that more people have to support."""
    OPEN = "open"
    KEPT = "kept"
    """The challenge was answered: the outcome stays."""
    CHANGED = "changed"
    """The challenge was answered with another outcome."""
    LAPSED = "lapsed"
    """Too few supported the appeal in time."""
    CONFIRMED = "confirmed"
    SET_ASIDE = "set-aside"


class ContestBase(Model):
    """The columns of a challenge (`level` 0), or of an appeal to the `body` that the charter names for its level."""

    id: int = Field(default=None, primary_key=True)
    group_id: int = Field(foreign_key="group.id")
    decision_id: int = Field(foreign_key="decision.id", index=True)
    step: int
    body: StoredText
    state: AppealStatus = enum(AppealStatus)
    raised_by: int = personal_column(Text("challenges and appeals"), kept=True)
    reason_seq: int
    needs: int = 1
    """How many people an appeal needs, with the one who appeals."""
    due_at: datetime | None = datetime_column(default=None, nullable=True)
    """When it has to be answered or decided."""
    answered_by: int = personal_column(kept=True, default=0)
    answer_seq: int = 0
    settled: bool = False
    """Whether the person who raised it accepted the response, or appealed to the next level."""


class ContestRow(ContestBase, table=True):
    """A challenge or an appeal."""

    __tablename__ = "appeal_case"


class AppealCase(ContestBase, ReadModel):
    """A challenge or an appeal with its names and texts, which are empty if they are absent or erased."""

    name: str
    reason: str
    answerer: str
    answer: str


class SupporterRow(Model, table=True):
    """A participant's support for another's appeal."""

    __tablename__ = "appeal_supporter"

    contest_id: int = Field(foreign_key="appeal_case.id", primary_key=True)
    participant: int = personal_column(Text("appeals that you support"), kept=True, primary_key=True)


class MinorityRow(Model, table=True):
    """A participant's latest minority view on a decision."""

    __tablename__ = "minority_view"

    decision_id: int = Field(foreign_key="decision.id", primary_key=True)
    participant: int = personal_column(Text("minority views"), kept=True, primary_key=True)
    group_id: int = Field(foreign_key="group.id")
    seq: int
    """The entry with its text."""


CONTEST, SUPPORTER, MINORITY = table(ContestRow), table(SupporterRow), table(MinorityRow)


class Supporter(NamedTuple):
    """A supporter of an appeal."""

    participant: int
    name: str


class View(NamedTuple):
    """A minority view."""

    participant: int
    name: str
    text: str


_OF_DECISION = (
    sa.select(
        CONTEST,
        name_column(CONTEST.c.group_id, CONTEST.c.raised_by).label("name"),
        personal_text_column(CONTEST.c.group_id, CONTEST.c.reason_seq, "reason").label("reason"),
        name_column(CONTEST.c.group_id, CONTEST.c.answered_by).label("responder_name"),
        personal_text_column(CONTEST.c.group_id, CONTEST.c.answer_seq, "answer").label("response"),
    )
    .where(CONTEST.c.decision_id == sa.bindparam("decision_id"))
    .order_by(CONTEST.c.id)
)


def list_for_decision(session: Session, decision_id: int) -> list[AppealCase]:
    """List the challenges and appeals of a decision, oldest first."""
    rows = session.exec(_OF_DECISION, params={"decision_id": decision_id}).all()
    return [AppealCase.model_validate(row) for row in rows]


def current(raised: Sequence[AppealCase]) -> list[AppealCase]:
    """Return the cases against the current outcome. Setting an outcome aside ends all that were raised against it."""
    ended = max((case.answer_seq for case in raised if case.state == AppealStatus.SET_ASIDE), default=0)
    return [case for case in raised if case.reason_seq > ended]


def supporters(session: Session, contest_id: int) -> list[Supporter]:
    """List the supporters of an appeal by name, without the appellant."""
    query = (
        sa.select(SUPPORTER.c.participant, MEMBERSHIP.c.name)
        .join_from(SUPPORTER, CONTEST, CONTEST.c.id == SUPPORTER.c.contest_id)
        .join(MEMBERSHIP, MEMBERSHIP.c.id == seat_of(CONTEST.c.group_id, SUPPORTER.c.participant))
        .where(SUPPORTER.c.contest_id == contest_id)
        .order_by(MEMBERSHIP.c.folded, MEMBERSHIP.c.id)
    )
    return [Supporter(*row) for row in session.exec(query).all()]


def parts(session: Session, whole_id: int) -> list[int]:
    """List the poll ids of the items of a multipart poll that have a challenge or a minority view."""
    is_disputed = sa.exists().where(CONTEST.c.decision_id == DECISION.c.id) | sa.exists().where(
        MINORITY.c.decision_id == DECISION.c.id
    )
    query = sa.select(POLL.c.id).join_from(POLL, DECISION, DECISION.c.poll_id == POLL.c.id)
    statement = query.where(POLL.c.part_of == whole_id, is_disputed)
    return list(session.scalars(statement))


def minority(session: Session, decision_id: int) -> list[View]:
    """List the minority views on a decision, oldest first."""
    name = name_column(MINORITY.c.group_id, MINORITY.c.participant)
    columns = MINORITY.c.participant, name, personal_text_column(MINORITY.c.group_id, MINORITY.c.seq, "text")
    query = sa.select(*columns).where(MINORITY.c.decision_id == decision_id).order_by(MINORITY.c.seq)
    return [View(*row) for row in session.exec(query).all()]


def move(session: Session, contest_id: int, state: AppealStatus, due_at: datetime | None) -> None:
    """Set the status and the deadline of a challenge or an appeal."""
    row = session.get_one(ContestRow, contest_id)
    row.state, row.due_at = state, due_at


def settle(session: Session, contest_id: int) -> None:
    """Record that its author has accepted the response or appealed further."""
    session.get_one(ContestRow, contest_id).settled = True


def answer(session: Session, contest_id: int, state: AppealStatus, answered_by: int, answer_seq: int) -> None:
    """Record the response or the ruling, whose text is in the audit entry `response_seq`."""
    row = session.get_one(ContestRow, contest_id)
    row.state, row.answered_by, row.answer_seq = state, answered_by, answer_seq


def support(session: Session, contest_id: int, participant: int) -> None:
    """Add a participant's support for an appeal."""
    session.add(SupporterRow(contest_id=contest_id, participant=participant))


def add_minority(session: Session, decision_id: int, group_id: int, participant: int, seq: int) -> None:
    """Set a participant's minority view to the text of the audit entry `seq`."""
    session.exec(
        upsert(session, MinorityRow),
        params={"decision_id": decision_id, "participant": participant, "group_id": group_id, "seq": seq},
    )
