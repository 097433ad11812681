"""The limits on emails to people who have not accepted their invitation.

Invitees count towards the quorum, so they must receive the question. But they have not agreed to anything, so
nobody may send them more than a few emails.
"""

from enum import StrEnum
from typing import Final

from bot.frozen import frozen

MAX_EMAILS: Final = 12
"""The emails that one group can send to one mailbox after its first invitation."""
MAX_EMAILS_OUTSIDE_RESERVE: Final = 4
"""How many of `MAX_EMAILS` may be about anything. The rest are the reserve, for binding polls and their results."""
EMAILS_KEPT_FROM_RESULTS: Final = 4
"""A result can use the reserve only while more emails than this remain, because being asked matters more."""
MIN_ACCEPTANCES_FOR_TRUST: Final = 3
"""The people who must accept before a group sends a second batch or, under open sign-up, anything but invitations."""
MAX_NOTE_LENGTH: Final = 300


class InviteeTopic(StrEnum):
    """A kind of item that is emailed to invitees."""

    BINDING_POLL = "binding_poll"
    ENTERED_VOTE = "entered_vote"
    """A vote was entered for them in a poll that has ended."""
    ACTION_ITEM = "action_item"
    TURN = "turn"
    REMINDER = "reminder"
    GROUP_NEWS = "group_news"
    """A draft or a new meeting. It is added to emails that are sent anyway.

    It causes an email of its own only while none of `MAX_EMAILS_OUTSIDE_RESERVE` has been used.
    """
    QUICK_POLL = "quick_poll"
    """Any poll that is not a proposal."""
    MEETING_TIME = "meeting_time"
    """A meeting's time has been chosen by a poll, moved or cancelled."""
    RESULT = "result"
    """A proposal's result. It can cause an email of its own only if the invitee was sent that poll."""
    QUICK_POLL_RESULT = "quick_poll_result"
    """The result of any other poll that they were sent. It is only added to emails that are sent anyway."""


@frozen
class EmailAllowance:
    """The emails that a group can still send to a mailbox."""

    was_invited: bool
    """Whether the first invitation has been sent. It is not counted."""
    total: int
    outside_reserve: int

    @property
    def has_reserve_for_results(self) -> bool:
        """Whether a proposal's result can use the reserve."""
        return self.total > EMAILS_KEPT_FROM_RESULTS

    def can_send(self, *, uses_reserve: bool) -> bool:
        """Return whether another email is within the limits.

        Args:
            uses_reserve: Whether it announces a binding poll for the first time, or a result that can use the reserve.
        """
        return self.total > 0 and (uses_reserve or self.outside_reserve > 0)

    def can_cause_email(self, topic: InviteeTopic | None) -> bool:
        """Return whether an item is reason enough for an email, if `can_send` allows one.

        Args:
            topic: The item's topic, or None if invitees never get it.
        """
        if topic is InviteeTopic.GROUP_NEWS:
            return self.outside_reserve == MAX_EMAILS_OUTSIDE_RESERVE
        if topic is InviteeTopic.RESULT and self.has_reserve_for_results:
            return True
        if topic in (InviteeTopic.QUICK_POLL, InviteeTopic.MEETING_TIME, InviteeTopic.RESULT):
            return self.outside_reserve > 0  # After that, they join the email of a binding poll.
        return topic not in (None, InviteeTopic.QUICK_POLL_RESULT)
