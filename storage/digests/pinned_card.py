"""The pinned card, which shows the current state of a group in each of its channels."""

from __future__ import annotations

from datetime import datetime
from typing import Final

import sqlalchemy as sa

from storage.db.session import Session
from storage.engine import outbox
from storage.meetings.meetings import CARD, MEETING, MeetingStatus

PAGE: Final = "group page"
"""The kind of message; its subject is the id of the group."""
FAR: Final = 3
"""The card is posted again on Monday if at least this many of the bot's messages follow it."""
SHOWN: Final = frozenset(
    """
    poll.opened poll.amended poll.translated poll.put-off poll.extended poll.as-before
    poll.withdrawn poll.part-withdrawn poll.corrected poll.reopened poll.closed
    decision.adopted decision.determined decision.ruled decision.superseded
    meeting.planned meeting.edited meeting.as-before meeting.cancelled meeting.began meeting.ended
    turn.taken turn.overridden turn.began turn.ended
    """.split()
)
"""The kinds of audit entries that change the card, besides those about action items."""


def post(session: Session, group_id: int, channel: str, at: datetime) -> None:
    """Queue a group's card for a channel."""
    outbox.enqueue_card(session, PAGE, str(group_id), channel, at)


def post_in(session: Session, channel: str) -> str:
    """Return the id of the forum post that holds the card, or "" if the channel is not a forum."""
    card = outbox.posted_at(session, PAGE, channel)
    return card.channel.thread if card is not None else ""


def refresh(session: Session, group_id: int) -> None:
    """Queue an update of a group's cards, and of the agendas of its planned meetings."""
    outbox.refresh_cards(session, PAGE, str(group_id))
    refresh_agenda(session, group_id)


def refresh_agenda(session: Session, group_id: int) -> None:
    """Queue an update of the agendas of a group's planned meetings, once for each batch of commands."""
    session.promised = True
    session.at_end((refresh_agenda, group_id), lambda: _refresh_agenda(session, group_id))


def _refresh_agenda(session: Session, group_id: int) -> None:
    is_planned = MEETING.c.group_id == group_id, MEETING.c.state == MeetingStatus.PLANNED
    query = outbox.changing_cards(CARD, sa.select(MEETING.c.key).where(*is_planned))
    session.exec(query)


def come_down(session: Session, group_id: int, channel: str, at: datetime, *, results: int) -> None:
    """Post the card again at the end of a channel, if later messages have buried it.

    `results` is the number of results posted this week. They are not cards, so the outbox no longer has them.
    """
    old = outbox.find_posted_card(session, PAGE, str(group_id), channel)
    if old is None or old.channel.thread:  # In a forum it is a post of its own, and pinned.
        return
    if results + outbox.cards_below(session, PAGE, str(group_id), channel, FAR) >= FAR:
        outbox.repost_card(session, PAGE, str(group_id), channel, at)
