"""Fast construction of a working group of any size, as the setup for a benchmark."""

from __future__ import annotations

from collections.abc import AsyncIterator, Iterator
from contextlib import contextmanager
from datetime import timedelta
from pathlib import Path
from tempfile import TemporaryDirectory

import sqlalchemy as sa

from adapters.console.simulation import MAIN, account, where
from bot.app.bootstrap import App, build
from bot.jobs.runner import run_timer
from bot.models.interactions import PlatformInfo, Reply, Request, RequestSource, Response
from bot.ports import Priority
from bot.system import VirtualClock
from storage.db.base import table
from storage.groups.tables import AccountRow, MembershipRow, PersonRow, StakeholderRow
from storage.polls import polls
from storage.polls.ballots import BallotRow
from storage.session import UnitOfWork
from tests.support.harness import START

CREATOR = "ana"
_USUAL = {name: field.default for name, field in MembershipRow.model_fields.items() if name != "id"}


class Hall:
    """An app with one group, one poll (P-1), and `size` members besides the coordinator."""

    def __init__(self, folder: Path, size: int) -> None:
        self.path = folder / "convenor.db"
        self.clock = VirtualClock(START)
        self.app: App = build(f"sqlite:///{self.path}", {}, clock=self.clock)
        self.size = size
        self._count = 0

    async def found(self) -> None:
        """Create the group with only its coordinator."""
        await self.says(CREATOR, '/group create "Bench"')
        await self.says(CREATOR, "/member join government")

    async def fill(self, parts: int = 0) -> None:
        """Add all members and open a poll, which is multipart if `item_count` is not zero."""
        if not self._count:
            await self.found()
        await self.app.store.write(self._seats, long=True)
        items_option = f' parts:"{"|".join(f"Chapter {n}" for n in range(1, parts + 1))}"' if parts else ""
        await self.says(CREATOR, f'/poll open "Adopt the draft?" closes:"in 7 days"{items_option}')

    def _seats(self, tx: UnitOfWork) -> None:
        stakeholders = [row[0] for row in list(tx.exec(sa.select(table(StakeholderRow).c.id)))]
        memberships = []
        for number in range(self.size):
            name = voter(number)
            person = tx.save(PersonRow(name=name, language="", zone="", created_at=START)).id
            tx.add(AccountRow(ref=str(account(name)), person_id=person))
            memberships.append(
                {
                    **_USUAL,
                    "group_id": 1,
                    "person_id": person,
                    "number": number + 2,
                    "name": name,
                    "normalized_name": name,
                    "joined_at": START,
                    "held_since": START,
                    "stakeholder_id": stakeholders[number % len(stakeholders)],
                }
            )
        if memberships:
            tx.exec(sa.insert(MembershipRow), params=memberships)

    async def cast_all(self) -> None:
        """Insert a ballot for every member directly into the database."""

        def insert(tx: UnitOfWork) -> None:
            add_ballots(tx, 1, self.size)

        await self.app.store.write(insert, long=True)

    async def says(self, name: str, line: str) -> Response:
        """Run a command through the whole engine, and assert that it is accepted."""
        self._count += 1
        request = Request(
            id=f"bench {self._count}",
            actor=account(name),
            channel=where(name, MAIN),
            source=RequestSource.LINE,
            line=line,
            known=PlatformInfo(name=name),
        )
        reply = await self.app.engine.handle(request)
        assert isinstance(reply, Reply), reply
        assert reply.accepted, reply
        return reply

    async def close_polls(self, after: timedelta = timedelta(days=7)) -> None:
        """Advance the clock and close the polls that are due, leaving other jobs pending."""
        self.clock.move(after)
        async for _ in self.timers("poll expire"):
            pass

    async def timers(self, *kinds: str) -> AsyncIterator[None]:
        """Run due jobs of these kinds and the jobs that they schedule, yielding after each.

        A large poll is counted in several jobs.
        """
        while due := [
            job
            for priority in Priority
            for job in await self.app.jobs.claim_timers(self.clock.now(), {priority: 100_000})
            if job.kind in kinds
        ]:
            for job in due:
                await run_timer(self.app.engine, job)
                yield


def add_ballots(tx: UnitOfWork, poll_id: int, size: int) -> None:
    """Insert one ballot per member into a poll."""
    poll = polls.by_id(tx, poll_id)
    assert poll is not None
    digest = poll.digests.of_voter(())
    ballots = [
        {
            "poll_id": poll_id,
            "membership_id": number + 2,
            "digest": digest,
            "choice": ("yes", "no", "abstain")[number % 3],
            "choice_salt": "s" * 23,
            "reason": "",
            "reason_salt": "t" * 23,
            "entered_by": 0,
            "changed_seq": 0,
            "unfinished": False,
            "is_inherited": False,
        }
        for number in range(size)
    ]
    tx.exec(sa.insert(BallotRow), params=ballots)


def voter(number: int) -> str:
    return f"voter{number}"


@contextmanager
def folder() -> Iterator[Path]:
    with TemporaryDirectory(prefix="convenor-bench-") as name:
        yield Path(name)
