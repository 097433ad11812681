"""Who is involved in a poll, and therefore not neutral."""

from collections.abc import Collection
from enum import IntEnum
from typing import Any

import sqlalchemy as sa
from sqlmodel import col, func, select

from bot.ids import ParticipantNumber
from storage.db.session import Session
from storage.objections.objections import Objection, ObjectionKind, ObjectionSupporter
from storage.polls.states import ExclusionReason
from storage.polls.voter_rolls import RollEntry


class Involvement(IntEnum):
    """How a participant is involved. If several apply, the first counts."""

    RECUSED = 1
    OBJECTED = 2
    SUPPORTED_OBJECTION = 3


def get_involvement_by_poll(
    session: Session, poll_ids: Collection[int]
) -> dict[int, dict[ParticipantNumber, Involvement]]:
    """Return how participants are involved, by poll id and participant number, in one statement."""
    rows = session.exec_each({poll_id: _select_involved(poll_id) for poll_id in poll_ids})
    return {poll_id: {number: Involvement(kind) for number, kind in involved} for poll_id, involved in rows.items()}


def _select_involved(poll_id: int) -> sa.Select[*tuple[Any, ...]]:
    def select_as(kind: Involvement, number: Any) -> sa.Select[*tuple[Any, ...]]:
        return select(number.label("number"), sa.literal(kind.value).label("kind"))

    involved = sa.union_all(
        select_as(Involvement.RECUSED, col(RollEntry.number)).where(
            col(RollEntry.poll_id) == poll_id, col(RollEntry.exclusion) == ExclusionReason.RECUSED
        ),
        select_as(Involvement.OBJECTED, col(Objection.author_number)).where(
            col(Objection.poll_id) == poll_id, col(Objection.kind) == ObjectionKind.OBJECTION
        ),
        select_as(Involvement.SUPPORTED_OBJECTION, col(ObjectionSupporter.participant_number)).where(
            col(ObjectionSupporter.objection_id) == Objection.id, col(Objection.poll_id) == poll_id
        ),
    ).subquery()
    return select(involved.c.number, func.min(involved.c.kind)).group_by(involved.c.number)
