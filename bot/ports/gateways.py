"""The gateways through which messages reach a platform."""

from datetime import datetime
from typing import Protocol, runtime_checkable

from bot.addresses import ChannelRef, MessageRef
from bot.contracts.interactions import MessageContent
from bot.frozen import frozen


class Gateway(Protocol):
    """A platform's outgoing messages. Every coroutine raises `GatewayError` if the platform fails."""

    def get_outage_address_prefix(self, channel: ChannelRef) -> str:
        """Return the prefix of the addresses that share outages with a channel: "discord:" or "slack:T1/"."""

    async def probe(self, address_prefix: str) -> None:
        """Check that a platform or workspace responds, without posting anything."""

    async def post(self, channel: ChannelRef, content: MessageContent) -> MessageRef:
        """Post a new message, and return its reference."""

    async def edit(self, message: MessageRef, content: MessageContent) -> MessageRef:
        """Replace a message's content.

        Returns:
            The message's reference, which can change because longer content may need more parts.
        """

    async def delete(self, message: MessageRef) -> None:
        """Delete a message with all its parts."""

    async def find(self, channel: ChannelRef, nonce: str, attempted_at: datetime) -> MessageRef | None:
        """Search a channel for a message whose delivery is uncertain.

        Args:
            channel: Where the message was sent.
            nonce: The identifier that was attached to it.
            attempted_at: The time of the first attempt that may have arrived.

        Returns:
            The message, or None if it did not arrive.

        Raises:
            MessageSearchUnsupportedError: The channel cannot be searched.
            PartialDeliveryError: Only some of its parts arrived.
        """


@runtime_checkable
class ConversationGateway(Protocol):
    """A gateway whose platform limits how fast private conversations may be opened."""

    async def open_conversation(self, channel: ChannelRef) -> None:
        """Open the private conversation unless it is open already. This is called before a message is rendered.

        Raises:
            GatewayError: It cannot be opened, or not yet.
        """


class MessageSearchUnsupportedError(Exception):
    """The error for a channel that a gateway cannot search."""


class PartialDeliveryError(Exception):
    """The error for a long message of which only some parts were posted. Editing `message` adds the rest."""

    def __init__(self, message: MessageRef) -> None:
        super().__init__(str(message))
        self.message = message


@frozen
class CheckResult:
    """One line of the output of `convenor check`."""

    subject: str
    """What was checked."""
    finding: str
    remedy: str = ""
    """How to fix the problem, or "" if there is none."""
    is_warning: bool = False
    """Whether the operator has to judge the result. `finding` then says where to look."""
