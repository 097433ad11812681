"""The wording of the delivery log."""

from collections.abc import Mapping
from typing import Final

from bot.domain.delivery_log import DeliveryReason
from bot.i18n import Text

MAX_LISTED_NAMES: Final = 5

REASON_LABELS: Final[Mapping[DeliveryReason, Text]] = {
    DeliveryReason.SCHEDULED: Text("at the scheduled time"),
    DeliveryReason.NEXT_MESSAGE: Text("with the next scheduled message"),
    DeliveryReason.BEFORE_DEADLINE: Text("with the last scheduled message before the day of the deadline"),
    DeliveryReason.DEADLINE_NEAR: Text("the deadline was too close to wait for the next scheduled message"),
    DeliveryReason.AT_ONCE: Text("without waiting for the next scheduled message"),
    DeliveryReason.SENDER_LIMIT: Text("the sender had reached the daily limit of immediate messages"),
    DeliveryReason.FALLBACK: Text("in place of a message that was refused"),
    DeliveryReason.AWAY: Text("the recipient was marked as away"),
    DeliveryReason.DOWNTIME: Text("Convenor was offline at the scheduled time"),
    DeliveryReason.OUTAGE: Text("delayed by an outage or a backlog"),
    DeliveryReason.NOT_NEEDED: Text("no longer needed"),
    DeliveryReason.NOTHING_TO_REPORT: Text("there was nothing to report"),
    DeliveryReason.NOT_A_MEMBER: Text("the membership ended or the group was closed"),
    DeliveryReason.INVITATION_LIMIT: Text("emails are limited until the invitation is accepted"),
    DeliveryReason.NO_ADDRESS: Text("the recipient has no accepted invitation, chat account or email address"),
    DeliveryReason.NOT_OPTED_IN: Text("direct messages have not been turned on yet"),
    DeliveryReason.OPTED_OUT: Text("direct messages are turned off"),
    DeliveryReason.BLOCKED: Text("the account does not accept messages from Convenor"),
    DeliveryReason.BOUNCED: Text("emails to this address have bounced"),
    DeliveryReason.NO_SHARED_SERVER: Text("the account is not in any Discord server that uses Convenor"),
    DeliveryReason.MENTION_LIMIT: Text("there were too many people to mention in one post"),
    DeliveryReason.REJECTED: Text("the platform rejected the message"),
}
