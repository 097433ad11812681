"""Finding the ended polls in which somebody else entered a person's vote."""

from datetime import datetime
from typing import Final

import sqlalchemy as sa
from sqlmodel import col, select

from bot.domain.delivery_log import DeliveryState
from bot.ids import PersonId
from storage.account.delivery_log import DeliveryLogEntry
from storage.db.session import Session
from storage.groups.tables import Membership
from storage.polls.ballots import Ballot
from storage.polls.polls import Poll

_PERSON_ID = sa.bindparam("person", type_=sa.Integer)
_IS_ENTERED = sa.exists().where(
    col(Ballot.poll_id) == Poll.id,
    col(Ballot.membership_id) == Membership.id,
    col(Ballot.entered_by_number).is_not(None),
)
_POLL_IDS = (
    select(Poll.id)
    .join_from(Membership, Poll, col(Poll.group_id) == Membership.group_id)
    .where(Membership.person_id == _PERSON_ID, _IS_ENTERED)
)
_UNSENT_KEYS = select(DeliveryLogEntry.entity_key).where(
    DeliveryLogEntry.person_id == _PERSON_ID,
    col(DeliveryLogEntry.state).in_((DeliveryState.HELD, DeliveryState.QUEUED)),
)
_RECENT_OR_UNSENT: Final = select(Poll).where(
    col(Poll.id).in_(
        sa.union(
            _POLL_IDS.where(col(Poll.ended_at) > sa.bindparam("since")),
            _POLL_IDS.where(col(Poll.key).in_(_UNSENT_KEYS)),
        )
    ),
    col(Poll.ended_at).is_not(None),
)


def list_ended_polls(session: Session, person_id: PersonId, since: datetime) -> list[Poll]:
    """List those that ended after `since`, and older ones whose notification still waits, as during an absence."""
    return list(session.exec(_RECENT_OR_UNSENT, params={"person": person_id, "since": since}))
