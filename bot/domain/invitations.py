"""The limits on emails to people who have not accepted their invitation.

Invitees count towards the quorum, so they must receive the question. But they have not agreed to anything, so
nobody may send them more than a few emails.
"""

from __future__ import annotations

from enum import StrEnum
from typing import Final

from bot.frozen import frozen

MAX_EMAILS: Final = 12
"""The emails that one group can send to one mailbox after its first invitation."""
MAX_EMAILS_WITHOUT_NEW_POLL: Final = 4
"""How many of `MAX_EMAILS` may be sent without a new binding poll in them. The rest are reserved for such polls."""
MIN_ACCEPTANCES_FOR_TRUST: Final = 3
"""The people who must accept before a group sends a second batch or, under open sign-up, anything but invitations."""
MAX_NOTE_LENGTH: Final = 300


class InviteeTopic(StrEnum):
    """A kind of item that is emailed to invitees."""

    BINDING_POLL = "binding_poll"
    ACTION_ITEM = "action_item"
    TURN = "turn"
    REMINDER = "reminder"
    GROUP_NEWS = "group_news"
    """A draft or a new meeting. It is added to emails that are sent anyway.

    It causes an email of its own only while none of `MAX_EMAILS_WITHOUT_NEW_POLL` has been used.
    """
    QUICK_POLL = "quick_poll"
    """Any poll that is not a proposal."""
    MEETING_TIME = "meeting_time"
    """A meeting's time has been chosen by a poll, moved or cancelled."""
    RESULT = "result"
    """A poll's result. It can cause an email of its own only if the invitee was sent that poll."""


@frozen
class EmailAllowance:
    """The emails that a group can still send to a mailbox."""

    was_invited: bool
    """Whether the first invitation has been sent. It is not counted."""
    total: int
    without_new_poll: int

    def can_send(self, *, has_new_poll: bool) -> bool:
        """Return whether another email is within the limits.

        Args:
            has_new_poll: Whether it announces a binding poll for the first time.
        """
        return self.total > 0 and (has_new_poll or self.without_new_poll > 0)

    def can_cause_email(self, topic: InviteeTopic | None) -> bool:
        """Return whether an item is reason enough for an email, if `can_send` allows one.

        Args:
            topic: The item's topic, or None if invitees never get it.
        """
        if topic is InviteeTopic.GROUP_NEWS:
            return self.without_new_poll == MAX_EMAILS_WITHOUT_NEW_POLL
        if topic in (InviteeTopic.QUICK_POLL, InviteeTopic.MEETING_TIME, InviteeTopic.RESULT):
            return self.without_new_poll > 0  # After that, they join the email of a binding poll.
        return topic is not None
