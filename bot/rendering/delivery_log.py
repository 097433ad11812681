"""The wording of the delivery log, and of confirmations that say who will not be notified."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Final

from bot.blocks import Block, Footnote
from bot.i18n import Text
from bot.models.delivery_log import DeliveryReason
from bot.rendering.phrases import join_with_overflow_count

MAX_LISTED_NAMES: Final = 5

REASON_LABELS: Final[Mapping[DeliveryReason, Text]] = {
    DeliveryReason.SCHEDULED: Text("at the scheduled time"),
    DeliveryReason.NEXT_MESSAGE: Text("with the next regular message"),
    DeliveryReason.BEFORE_DEADLINE: Text("the last message before the day of the deadline"),
    DeliveryReason.DEADLINE_NEAR: Text("no regular message left time to act"),
    DeliveryReason.URGENT: Text("somebody was waiting for it"),
    DeliveryReason.SHARED_MESSAGE: Text("early, to share a message"),
    DeliveryReason.AWAY: Text("marked as away"),
    DeliveryReason.DOWNTIME: Text("Convenor was not running at the planned time"),
    DeliveryReason.OUTAGE: Text("delayed by an outage or a long queue"),
    DeliveryReason.NOT_NEEDED: Text("no longer needed"),
    DeliveryReason.NOTHING_TO_REPORT: Text("there was nothing to report"),
    DeliveryReason.NOT_A_MEMBER: Text("the membership ended or the group closed"),
    DeliveryReason.NO_ADDRESS: Text("no accepted invitation, chat account or e-mail address"),
    DeliveryReason.NOT_OPTED_IN: Text("private messages have not been turned on yet"),
    DeliveryReason.OPTED_OUT: Text("private messages are turned off"),
    DeliveryReason.BLOCKED: Text("the account does not accept messages from Convenor"),
    DeliveryReason.BOUNCED: Text("the e-mail address bounced"),
    DeliveryReason.NO_SHARED_SERVER: Text("the account shares no server with Convenor"),
    DeliveryReason.REJECTED: Text("the platform rejected the message"),
}


def render_no_email_notice(names: Sequence[str]) -> tuple[Block, ...]:
    """Render a footnote that names the members who will not be emailed, without individual reasons.

    At most `MAX_LISTED_NAMES` are named and the rest are counted. Without names, the result is empty.
    """
    if not names:
        return ()
    text = Text(
        "No e-mail about this goes to {names}. They have not accepted their invitation, or cannot be reached.",
        names=join_with_overflow_count(names, MAX_LISTED_NAMES),
    )
    return (Footnote(text),)
