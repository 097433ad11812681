"""Polls about people, such as elections and recalls.

The audit log has participant numbers in place of their names, so that a name can be erased.
"""

import re
from datetime import datetime
from typing import Final

import sqlalchemy as sa
from sqlmodel import select

from storage import audit
from storage.account.change_notices import NOTICE
from storage.audit import ENTRY
from storage.db.session import Session
from storage.engine import outbox
from storage.polls.polls import PollBase, PollRow

_PLACEHOLDER: Final = re.compile(r"participant ([0-9]+)")


def numbered(participant: int) -> str:
    """Return the placeholder for a participant's name in the audit log and in a poll's `audit_question`."""
    return f"participant {participant}"


def with_names(session: Session, group_id: int, wording: str) -> str:
    """Replace the placeholders in a text with the participants' current names."""
    return _PLACEHOLDER.sub(
        lambda match: audit.name_of(session, group_id, int(match[1])) or match[0], wording
    )


def recorded_options(poll: PollBase) -> tuple[str, ...]:
    """Return a poll's options as the audit log has them."""
    return tuple(map(numbered, poll.participants) if poll.people and poll.options else poll.options)


def forget_name(session: Session, group_id: int, participant: int, pseudonym: str) -> None:
    """Replace an erased participant's name in the polls about them. Their memberships must already have the pseudonym.

    Ballots are not affected, because they refer to options by position.
    """
    for poll in session.exec(select(PollRow).where(PollRow.group_id == group_id, PollRow.people != "")).all():
        if participant not in poll.participants:
            continue
        old_question = poll.question
        poll.question = with_names(session, group_id, poll.wording) or old_question
        options = zip(poll.participants, poll.options, strict=False)
        poll.options = tuple(pseudonym if number == participant else name for number, name in options)
        notices = sa.update(NOTICE).where(NOTICE.c.group_id == group_id, NOTICE.c.title == old_question)
        session.exec(notices.values(title=poll.question))
        outbox.refresh_cards(session, "poll card", poll.key)


def first_close(session: Session, group_id: int) -> datetime | None:
    """Return when a group first closed a poll, or None if it never has."""
    query = sa.select(ENTRY.c.at).where(ENTRY.c.group_id == group_id, ENTRY.c.kind == "poll.closed")
    return session.scalars(query.order_by(ENTRY.c.seq).limit(1)).first()
