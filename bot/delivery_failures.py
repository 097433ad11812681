"""The known reasons why a message was not delivered. Gateways report them, and the outbox stores them."""

from enum import StrEnum
from typing import Final


class DeliveryFailure(StrEnum):
    """A known reason why a message cannot be delivered. It is explained to those who can fix it."""

    NO_ACCESS = "no_access"
    """The bot may not write in the channel."""
    LOCKED = "locked"
    """Writing in the channel or thread, or editing the user group, is restricted to a few people."""
    NO_CHANNEL = "no_channel"
    """The channel no longer exists."""
    ARCHIVED = "archived"
    """The channel is archived."""
    POSTS_ONLY = "posts_only"
    """The channel is a forum, which accepts threads but no messages."""
    DELETED = "deleted"
    """The message was posted, and someone deleted it."""
    RECIPIENT_REFUSED = "recipient_refused"
    """The recipient does not accept private messages from the bot."""
    EMAIL_DEFERRED = "email_deferred"
    """The mail server refuses an email without blaming the recipient's mailbox. It is held and retried."""
    NO_SHARED_SERVER = "no_shared_server"
    """The bot shares no server with the recipient. The bot may have been removed, so they may still be a member."""
    BLOCKED = "blocked"
    """A content filter, such as Discord's AutoMod, rejected the text."""
    INVALID_MESSAGE = "invalid_message"
    """The platform rejected the message as invalid, which indicates a bug."""


RECOVERABLE_DELIVERY_FAILURES: Final = (
    DeliveryFailure.NO_ACCESS,
    DeliveryFailure.LOCKED,
    DeliveryFailure.ARCHIVED,
)
"""Failures that end when someone reopens the channel. Its messages are held and retried periodically."""


def parse_failure_reason(text: str) -> tuple[DeliveryFailure | None, str]:
    """Split a `GatewayError.failure_reason` into the known failure, if any, and the platform's own message."""
    prefix, _, detail = text.partition(": ")
    try:
        return DeliveryFailure(prefix), detail
    except ValueError:
        return None, text
