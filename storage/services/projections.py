"""Keeping the cards up to date that say what an open consensus poll or record will come to."""

from datetime import datetime

from sqlmodel import col, select

from bot.domain.polls.methods import OBJECT
from bot.ids import PersonId
from storage.db.session import Session
from storage.digests import pinned_card
from storage.engine import outbox
from storage.groups.tables import Membership
from storage.polls.polls import POLL_CARD_KIND, Poll
from storage.polls.states import PollStatus
from storage.rotation import rotations


def refresh_cards(session: Session, poll: Poll) -> None:
    """Queue an edit of a consensus poll's card and of the pinned card. Any other poll is ignored."""
    if OBJECT in poll.method.traits.fixed_choices:
        outbox.refresh_cards(session, POLL_CARD_KIND, poll.key)
        pinned_card.refresh_pinned_card(session, poll.group_id)


def apply_reach_change(session: Session, person_id: PersonId, now: datetime) -> None:
    """Replan the rotations and refresh the open polls of a person's groups, after a change in how they are reached."""
    rotations.schedule_replanning_for_person(session, person_id, now)
    group_ids = select(Membership.group_id).where(Membership.person_id == person_id)
    for poll in session.exec(select(Poll).where(col(Poll.group_id).in_(group_ids), Poll.state == PollStatus.OPEN)):
        refresh_cards(session, poll)
