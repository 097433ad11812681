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
    """A bot whose only platform is faulty."""

    url: str
    gateway: Faulty
    clock: VirtualClock
    room: sample_feature.TeaRoom
    rest: timedelta = timedelta(0)

    async def says(
        self, subject: str, channel: str = "main", kind: str = "tea call", platform: str = "console"
    ) -> None:
        address = str(ChannelRef(platform, "local", channel))
        await self.room.store.write(
            lambda tx: outbox.enqueue_message(tx, kind, subject, address, self.clock.now())
        )

    async def queues(self, count: int, priority: Priority) -> None:
        """Queue a private message for each of many people."""

        def queue(tx: UnitOfWork) -> None:
            for number in range(count):
                address = str(ChannelRef("console", "local", f"@reader{number}"))
                outbox.enqueue_message(
                    tx, "tea call", f"{priority.name} {number}", address, self.clock.now(), priority
                )

        await self.room.store.write(queue)

    async def card(self, group: int = 1) -> None:
        """Something changes that a card shows."""
        address = str(sample_feature.channel())

        def change(tx: UnitOfWork) -> None:
            next_number(tx, group, sample_feature.CUP)
            outbox.enqueue_card(tx, "tea shelf", str(group), address, self.clock.now())
            outbox.refresh_cards(tx, "tea shelf", str(group))

        await self.room.store.write(change)

    async def after(self, seconds: float = 0) -> None:
        """Time passes, with everything at its own moment."""
        end = self.clock.now() + timedelta(seconds=seconds)
        while (due := await self.room.scheduler.find_next_due()) is not None and due <= end:
            self.clock.move_to(due)
            await asyncio.wait_for(self.room.scheduler.run_pending(), PATIENCE)
        self.clock.move_to(end)

    async def parked(self) -> list[tuple[str, str]]:
        """What was given up: its subject, and why."""
        return await self.room.store.read(lambda tx: [(subject, why) for subject, why in tx.exec(GIVEN_UP)])

    async def restarts(self) -> None:
        await self.room.close()
        self.open()
        await self.room.start()

    def open(self) -> None:
        self.room = sample_feature.build(self.url, {"console": self.gateway}, self.clock, card_rest=self.rest)
