"""An application whose only gateway fails on demand."""

from __future__ import annotations

import asyncio
from dataclasses import dataclass
from datetime import timedelta
from typing import Any

import sqlalchemy as sa

from bot.addresses import ChannelRef
from bot.ports import Priority
from bot.system import VirtualClock
from storage.db.short_ids import next_number
from storage.engine import outbox
from storage.session import UnitOfWork
from tests.support import sample_feature
from tests.support.flaky_gateway import Faulty
from tests.support.harness import PATIENCE

GIVEN_UP: Any = (
    sa.select(outbox.OUTBOX.c.subject, outbox.OUTBOX.c.trouble)
    .where(outbox.OUTBOX.c.state == outbox.OutboxState.PARKED)
    .order_by(outbox.OUTBOX.c.id)
)


@dataclass(slots=True)
class Post:
    """The sample application with a `FlakyGateway` as its only platform."""

    url: str
    gateway: Faulty
    clock: VirtualClock
    room: sample_feature.TeaRoom
    rest: timedelta = timedelta(0)

    async def says(
        self, subject: str, channel: str = "main", kind: str = "tea call", platform: str = "console"
    ) -> None:
        """Queue a message for a channel."""
        address = str(ChannelRef(platform, "local", channel))
        await self.room.store.write(
            lambda tx: outbox.enqueue_message(tx, kind, subject, address, self.clock.now())
        )

    async def queues(self, count: int, priority: Priority) -> None:
        """Queue a direct message for each of `count` users."""

        def queue(tx: UnitOfWork) -> None:
            for number in range(count):
                address = str(ChannelRef("console", "local", f"@reader{number}"))
                outbox.enqueue_message(
                    tx, "tea call", f"{priority.name} {number}", address, self.clock.now(), priority
                )

        await self.room.store.write(queue)

    async def card(self, group: int = 1) -> None:
        """Change the data that a group's card shows, and queue the card for posting or editing."""
        address = str(sample_feature.channel())

        def change(tx: UnitOfWork) -> None:
            next_number(tx, group, sample_feature.CUP)
            outbox.enqueue_card(tx, "tea shelf", str(group), address, self.clock.now())
            outbox.refresh_cards(tx, "tea shelf", str(group))

        await self.room.store.write(change)

    async def after(self, seconds: float = 0) -> None:
        """Advance the clock, running each job at its due time."""
        end = self.clock.now() + timedelta(seconds=seconds)
        while (due := await self.room.scheduler.find_next_due()) is not None and due <= end:
            self.clock.move_to(due)
            await asyncio.wait_for(self.room.scheduler.run_pending(), PATIENCE)
        self.clock.move_to(end)

    async def parked(self) -> list[tuple[str, str]]:
        """List the subject and failure reason of each message that was given up."""
        return await self.room.store.read(
            lambda tx: [(subject, reason) for subject, reason in tx.exec(GIVEN_UP)]
        )

    async def restarts(self) -> None:
        """Stop the application and start it again on the same database."""
        await self.room.close()
        self.open()
        await self.room.start()

    def open(self) -> None:
        """Build a new application on the harness's database, without starting it."""
        self.room = sample_feature.build(self.url, {"console": self.gateway}, self.clock, card_rest=self.rest)
