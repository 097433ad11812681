"""A gateway with scripted failures, for tests of the outbox dispatcher."""

from __future__ import annotations

import asyncio
from collections import deque
from collections.abc import Awaitable, Callable
from dataclasses import dataclass, field
from datetime import datetime

from adapters.console.gateway import RecordingGateway
from bot.addresses import ChannelRef, MessageRef
from bot.errors import DeliveryOutcome, GatewayError
from bot.models.interactions import MessageContent
from bot.ports import Incomplete, SearchUnsupportedError
from bot.rendering.plain_text import render_plain_text


def refused(
    retry_after: float | None = None, *, permanent: bool = False, alone: bool = False
) -> GatewayError:
    """Build the error for a message that the platform rejected, so that nothing was sent."""
    return GatewayError("no", retry_after=retry_after, permanent=permanent, alone=alone)


def away(fate: DeliveryOutcome = DeliveryOutcome.NOT_SENT) -> GatewayError:
    """Build the error for a platform that cannot be reached."""
    return GatewayError("no route", fate=fate, away=True)


class Arrived(Exception):
    """A scripted failure in which the message is posted but the response is lost."""


class Vanished(Exception):
    """A scripted failure in which the message is not posted, and the sender cannot tell."""


@dataclass(slots=True)
class Faulty(RecordingGateway):
    """A recording gateway that first raises the failures queued for a channel, one per attempt."""

    faults: dict[str, deque[Exception]] = field(default_factory=dict)
    down: GatewayError | None = None
    """The error that every post, edit and connectivity check raises while it is set."""
    asked: int = 0
    """The number of connectivity checks."""
    searchable: bool = True
    incomplete: bool = False
    """Whether a search finds only the first part of a delivered message."""
    tries: list[str] = field(default_factory=list)
    """The channel of each attempt to post or edit."""
    posted: list[str] = field(default_factory=list)
    """The text of each posted message, in order, including duplicates."""
    edits: list[str] = field(default_factory=list)
    looked: list[datetime] = field(default_factory=list)
    """The time around which each search for a message looked."""
    meanwhile: Callable[[ChannelRef], Awaitable[None]] | None = None
    """A hook that is awaited during each attempt, while the message is in flight."""

    def fails(self, *faults: Exception, channel: str = "main") -> None:
        """Queue failures for the next attempts in a channel. A `TimeoutError` makes the attempt hang."""
        self.faults.setdefault(channel, deque()).extend(faults)

    async def reach(self, place: str) -> None:
        """Count the connectivity check, and fail during an outage."""
        self.asked += 1
        if self.down is not None:
            raise self.down

    async def post(self, channel: ChannelRef, view: MessageContent) -> MessageRef:
        """Post a message, subject to the next queued failure."""
        failure = await self._try(channel)
        if isinstance(failure, Vanished):
            raise GatewayError("connection lost", fate=DeliveryOutcome.UNKNOWN)
        self.posted.append(render_plain_text(view.blocks, view.reader))
        message = await RecordingGateway.post(self, channel, view)
        if isinstance(failure, Arrived):
            raise GatewayError("connection lost", fate=DeliveryOutcome.UNKNOWN)
        return message

    async def edit(self, message: MessageRef, view: MessageContent) -> MessageRef:
        """Edit a message, subject to the next queued failure."""
        failure = await self._try(message.channel)
        if isinstance(failure, Vanished):
            raise GatewayError("connection lost", fate=DeliveryOutcome.UNKNOWN)
        self.edits.append(render_plain_text(view.blocks, view.reader))
        return await RecordingGateway.edit(self, message, view)

    async def find(self, channel: ChannelRef, nonce: str, around: datetime) -> MessageRef | None:
        """Search for a delivered message, as configured by `searchable` and `incomplete`."""
        self.looked.append(around)
        if not self.searchable:
            raise SearchUnsupportedError
        message = await RecordingGateway.find(self, channel, nonce, around)
        if message is not None and self.incomplete:
            raise Incomplete(message)
        return message

    async def _try(self, channel: ChannelRef) -> Exception | None:
        """Record an attempt and raise its failure. Lost requests and responses are returned instead."""
        self.tries.append(channel.channel)
        if self.down is not None:
            raise self.down
        if self.meanwhile is not None:
            await self.meanwhile(channel)
        queued = self.faults.get(channel.channel)
        failure = queued.popleft() if queued else None
        if isinstance(failure, asyncio.TimeoutError):
            await asyncio.Event().wait()  # Simulate a platform that never responds.
        if failure is not None and not isinstance(failure, Arrived | Vanished):
            raise failure
        return failure
