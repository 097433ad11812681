"""The speeds of notifications, the states of the delivery log, and the periods that features share."""

from datetime import timedelta
from enum import StrEnum
from typing import Final

from bot.dates.units import DAY, WEEK
from bot.domain.notifications import MAX_HOLIDAY

MAX_REMINDER_LEAD_TIME: Final = timedelta(days=6)
"""The planner must see an inbox item this long before its deadline."""
NEWS_PERIOD: Final = WEEK + DAY
"""How long something counts as news. Some people get one message a week."""
NEW_ITEM_NOTIFICATION_WINDOW: Final = NEWS_PERIOD + MAX_HOLIDAY
"""The planner must see a new inbox item for this long, because a holiday can hold it back."""
MAX_ITEMS_FOR_NOTIFICATION_PLANNING: Final = 200
"""The maximum number of items of one kind that a feature lists for the planner. The inbox shows far fewer."""
MIN_DELAY_LOGGED_AS_LATE: Final = timedelta(minutes=10)
"""A delay from which the delivery log names downtime or an outage as the reason."""
UNDO_DELAY: Final = timedelta(minutes=2)
"""How long an item that is sent at once waits, so that its sender can undo a mistake."""


class Speed(StrEnum):
    """How soon a person must hear of an item."""

    AT_ONCE = "at_once"
    """Without waiting for the daily message, because somebody needs their response."""
    DAILY = "daily"
    """With their next daily message."""
    SILENT = "digest"
    """It is not announced. It is still in their inbox and digest, and its deadline may cause a reminder."""


class NotificationKind(StrEnum):
    """The purpose of a notification."""

    NEW = "new"
    REMINDER = "reminder"
    """Sent before a deadline."""
    OVERDUE = "overdue"
    RESULT = "result"
    """A result or minutes."""
    REQUESTED = "requested"
    """A reminder that somebody set with `/remind`."""
    DIGEST = "digest"


class DeliveryState(StrEnum):
    """The delivery status of a notification."""

    HELD = "held"
    QUEUED = "queued"
    SENT = "sent"
    FAILED = "failed"
    DROPPED = "dropped"


class DeliveryReason(StrEnum):
    """The reason why a notification is sent at a given time, or is not sent."""

    SCHEDULED = "scheduled"
    NEXT_MESSAGE = "next_message"
    BEFORE_DEADLINE = "before_deadline"
    DEADLINE_NEAR = "deadline_near"
    AT_ONCE = "at_once"
    SENDER_LIMIT = "sender_limit"
    FALLBACK = "fallback"
    AWAY = "away"
    DOWNTIME = "downtime"
    OUTAGE = "outage"
    NOT_NEEDED = "not_needed"
    NOTHING_TO_REPORT = "nothing_to_report"
    NOT_A_MEMBER = "not_a_member"
    INVITATION_LIMIT = "invitation_limit"
    NO_ADDRESS = "no_address"
    NOT_OPTED_IN = "not_opted_in"
    OPTED_OUT = "opted_out"
    BLOCKED = "blocked"
    BOUNCED = "bounced"
    NO_SHARED_SERVER = "no_shared_server"
    MENTION_LIMIT = "mention_limit"
    REJECTED = "rejected"


IMMEDIATE_REASONS: Final = (DeliveryReason.AT_ONCE, DeliveryReason.DEADLINE_NEAR)
"""The reasons of the messages that do not wait for the daily one."""
