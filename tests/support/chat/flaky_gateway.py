"""A gateway with scripted failures, for tests of the outbox dispatcher."""

import asyncio
from collections import deque
from collections.abc import Awaitable, Callable
from dataclasses import dataclass, field
from datetime import datetime
from typing import override

from adapters.console.gateway import RecordingGateway
from bot.addresses import ChannelRef, MessageRef
from bot.contracts.interactions import MessageContent
from bot.errors import DeliveryOutcome, GatewayError
from bot.ports.gateways import MessageSearchUnsupportedError, PartialDeliveryError
from bot.rendering.plain_text import render_plain_text


def make_rejection_error(
    retry_after: float | None = None, *, permanent: bool = False, alone: bool = False
) -> GatewayError:
    """Build the error for a message that the platform rejected, so that nothing was sent."""
    return GatewayError("no", retry_after=retry_after, permanent=permanent, delays_only_this_message=alone)


def make_outage_error(outcome: DeliveryOutcome = DeliveryOutcome.NOT_SENT) -> GatewayError:
    """Build the error for a platform that cannot be reached."""
    return GatewayError("no route", outcome=outcome, is_outage=True)


class ResponseLostError(Exception):
    """A scripted failure in which the message is posted but the response is lost."""


class RequestLostError(Exception):
    """A scripted failure in which the message is not posted, and the sender cannot tell."""


@dataclass(slots=True)
class FlakyGateway(RecordingGateway):
    """A recording gateway that first raises the failures queued for a channel, one per attempt."""

    failures: dict[str, deque[Exception]] = field(default_factory=dict)
    outage: GatewayError | None = None
    """The error that every post, edit and connectivity check raises while it is set."""
    searchable: bool = True
    incomplete: bool = False
    """Whether a search finds only the first part of a delivered message."""
    attempts: list[str] = field(default_factory=list)
    """The channel of each attempt to post or edit."""
    posted: list[str] = field(default_factory=list)
    """The text of each posted message, in order, including duplicates."""
    edits: list[str] = field(default_factory=list)
    search_times: list[datetime] = field(default_factory=list)
    """The time around which each search for a message looked."""
    on_attempt: Callable[[ChannelRef], Awaitable[None]] | None = None
    """A hook that is awaited during each attempt, while the message is in flight."""

    def queue_failures(self, *failures: Exception, channel: str = "main") -> None:
        """Queue failures for the next attempts in a channel. A `TimeoutError` makes the attempt hang."""
        self.failures.setdefault(channel, deque()).extend(failures)

    @override
    async def probe(self, address_prefix: str) -> None:
        """Count the connectivity check, and fail during an outage."""
        if self.outage is not None:
            raise self.outage

    @override
    async def post(self, channel: ChannelRef, content: MessageContent) -> MessageRef:
        """Post a message, subject to the next queued failure."""
        failure = await self._attempt(channel)
        if isinstance(failure, RequestLostError):
            raise GatewayError("connection lost", outcome=DeliveryOutcome.UNKNOWN)
        self.posted.append(render_plain_text(content.blocks, content.locale))
        message = await RecordingGateway.post(self, channel, content)
        if isinstance(failure, ResponseLostError):
            raise GatewayError("connection lost", outcome=DeliveryOutcome.UNKNOWN)
        return message

    @override
    async def edit(self, message: MessageRef, content: MessageContent) -> MessageRef:
        """Edit a message, subject to the next queued failure."""
        failure = await self._attempt(message.channel)
        if isinstance(failure, RequestLostError):
            raise GatewayError("connection lost", outcome=DeliveryOutcome.UNKNOWN)
        self.edits.append(render_plain_text(content.blocks, content.locale))
        return await RecordingGateway.edit(self, message, content)

    @override
    async def find(self, channel: ChannelRef, nonce: str, attempted_at: datetime) -> MessageRef | None:
        """Search for a delivered message, as configured by `searchable` and `incomplete`."""
        self.search_times.append(attempted_at)
        if not self.searchable:
            raise MessageSearchUnsupportedError
        message = await RecordingGateway.find(self, channel, nonce, attempted_at)
        if message is not None and self.incomplete:
            raise PartialDeliveryError(message)
        return message

    async def _attempt(self, channel: ChannelRef) -> Exception | None:
        """Record an attempt and raise its failure. Lost requests and responses are returned instead."""
        self.attempts.append(channel.channel)
        if self.outage is not None:
            raise self.outage
        if self.on_attempt is not None:
            await self.on_attempt(channel)
        queued = self.failures.get(channel.channel)
        failure = queued.popleft() if queued else None
        if isinstance(failure, asyncio.TimeoutError):
            await asyncio.Event().wait()  # Simulate a platform that never responds.
        if failure is not None and not isinstance(failure, ResponseLostError | RequestLostError):
            raise failure
        return failure
