"""Fast construction of a working group of any size, as the setup for a benchmark."""

from collections.abc import AsyncIterator, Iterator
from contextlib import contextmanager
from dataclasses import replace
from datetime import timedelta
from pathlib import Path
from tempfile import TemporaryDirectory

import sqlalchemy as sa

from adapters.console.simulation import MAIN_CHANNEL, make_console_account, make_console_channel
from bot.app.bootstrap import App, build_app
from bot.contracts.interactions import Reply, Request, RequestSource, Response
from bot.contracts.platform_info import PlatformInfo
from bot.jobs.runner import run_scheduled_job
from bot.ports.queues import QueuePriority
from bot.system import VirtualClock
from storage.db.base import get_table
from storage.groups.tables import Account, Membership, Participant, Person, StakeholderGroup
from storage.polls.ballots import Ballot
from storage.polls.polls import Poll
from storage.session import UnitOfWork
from tests.support.harness import START

CREATOR = "ana"
_MEMBERSHIP_DEFAULTS = {
    name: field.get_default(call_default_factory=True)
    for name, field in Membership.model_fields.items()
    if name != "id"
}


class BenchGroup:
    """An app with one group, one poll (P-1), and `size` members besides the coordinator."""

    def __init__(self, folder: Path, size: int) -> None:
        self.path = folder / "convenor.db"
        self.clock = VirtualClock(START)
        self.app: App = build_app(f"sqlite:///{self.path}", {}, clock=self.clock, all_modules=True)
        self.size = size
        self._request_count = 0

    async def create(self) -> None:
        """Create the group with only its coordinator."""
        await self.run_command(CREATOR, '/group create "Bench"')
        await self.run_command(CREATOR, "/member join government")

    async def populate(self) -> None:
        """Add all members and open a poll."""
        if not self._request_count:
            await self.create()
        await self.app.store.write(self._insert_members, long=True)
        await self.run_command(CREATOR, '/poll open "Adopt the draft?" closes:"in 7 days"')

    def _insert_members(self, tx: UnitOfWork) -> None:
        stakeholders = [row[0] for row in list(tx.exec(sa.select(get_table(StakeholderGroup).c.id)))]
        participants = []
        memberships = []
        people = []
        accounts = []
        first_id = tx.exec(sa.select(sa.func.max(Person.id))).scalar_one() + 1
        for number in range(self.size):
            name = format_voter_name(number)
            person_id = first_id + number
            people.append({"id": person_id, "name": name, "created_at": START})
            accounts.append({"ref": make_console_account(name), "person_id": person_id})
            participants.append(
                {"group_id": 1, "number": number + 2, "name": name, "normalized_name": name, "name_skeleton": name}
            )
            memberships.append(
                {
                    **_MEMBERSHIP_DEFAULTS,
                    "group_id": 1,
                    "person_id": person_id,
                    "number": number + 2,
                    "joined_at": START,
                    "held_since": START,
                    "stakeholder_id": stakeholders[number % len(stakeholders)],
                }
            )
        if memberships:
            tx.exec(sa.insert(Person), params=people)
            tx.exec(sa.insert(Account), params=accounts)
            tx.exec(sa.insert(Participant).execution_options(is_recorded=True), params=participants)
            tx.exec(sa.insert(Membership).execution_options(is_recorded=True), params=memberships)

    async def cast_all_ballots(self) -> None:
        """Insert a ballot for every member directly into the database."""

        def insert(tx: UnitOfWork) -> None:
            add_ballots(tx, 1, self.size)

        await self.app.store.write(insert, long=True)

    async def run_command(self, name: str, line: str, **arguments: str) -> Response:
        """Run a command through the whole engine, and assert that it is accepted."""
        reply = await self.send_command(name, line, **arguments)
        assert isinstance(reply, Reply), reply
        assert reply.is_successful, reply
        return reply

    async def send_command(self, name: str, line: str, **arguments: str) -> Response:
        """Run a command through the whole engine. With `arguments`, `line` is the path of a submitted form."""
        self._request_count += 1
        request = Request(
            id=f"bench {self._request_count}",
            actor=make_console_account(name),
            channel=make_console_channel(name, MAIN_CHANNEL),
            source=RequestSource.LINE,
            line=line,
            platform_info=PlatformInfo(name=name),
        )
        if arguments:
            request = replace(request, source=RequestSource.FORM, line="", path=line, arguments=arguments)
        return await self.app.engine.handle(request)

    async def close_polls(self, after: timedelta = timedelta(days=7)) -> None:
        """Advance the clock and close the polls that are due, leaving other jobs pending."""
        self.clock.advance(after)
        async for _ in self.run_jobs("poll deadline"):
            pass

    async def run_jobs(self, *kinds: str) -> AsyncIterator[None]:
        """Run due jobs of these kinds and the jobs that they schedule, yielding after each.

        A large poll is counted in several jobs.
        """
        while due := [
            job
            for priority in QueuePriority
            for job in await self.app.job_queue.claim_jobs(self.clock.now(), {priority: 100_000})
            if job.kind in kinds
        ]:
            for job in due:
                await run_scheduled_job(self.app.engine, job)
                yield


def add_ballots(tx: UnitOfWork, poll_id: int, size: int) -> None:
    """Insert one ballot per member into a poll."""
    poll = tx.get_one(Poll, poll_id)
    digest = poll.current_text_digest
    ballots = [
        {
            "group_id": poll.group_id,
            "poll_id": poll_id,
            "membership_id": number + 2,
            "text_digest": digest,
            "choice": ("yes", "no", "abstain")[number % 3],
            "choice_salt": "s" * 23,
            "reason": "",
            "reason_salt": "t" * 23,
            "cast_at": poll.opens_at,
            "entered_by_number": None,
            "changed_seq": None,
            "is_inherited": False,
        }
        for number in range(size)
    ]
    tx.exec(sa.insert(Ballot).execution_options(is_recorded=True), params=ballots)


def format_voter_name(number: int) -> str:
    return f"voter{number}"


@contextmanager
def temporary_folder() -> Iterator[Path]:
    with TemporaryDirectory(prefix="convenor-bench-") as name:
        yield Path(name)
