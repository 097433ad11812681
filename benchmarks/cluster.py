"""Two instances on a PostgreSQL primary with a synchronous standby, while named and secret polls are open.

First an instance is suspended while it holds a group's lock. Then it is killed together with the primary, just after
it has opened a secret poll, and the standby is promoted. Every confirmed vote must count exactly once.
"""

import asyncio
import signal
from collections import Counter, defaultdict
from collections.abc import Callable, Sequence
from contextlib import AsyncExitStack
from http import HTTPStatus
from pathlib import Path

import sqlalchemy as sa
from aiohttp import ClientSession
from sqlmodel import Session, select

from benchmarks.failover import LoadBalancer
from benchmarks.measure import FaultCounts
from storage.audit_tables import AuditEntry
from storage.db.database import Database
from storage.polls.polls import Poll
from storage.polls.secret_keys import KEY_FILE_SUFFIX
from tests.adapters.discord.fake_server import FakeDiscord
from tests.adapters.slack.fake_server import FakeSlack
from tests.adapters.slack.users import SlackUser, add_slack_user, make_http_transport
from tests.support.database.postgres import ReplicatedServer, run_replicated_server
from tests.support.processes.instance import Instance, run_instance
from tests.support.processes.program import run_convenor_process

INSTANCES = ("first", "second")
MEMBERS = ("ana", "ben", "chloe", "diego", "esra", "farid")
NAMED_POLL = "P-1"
SECRET_POLL = "P-2"
LATE_SECRET_POLL = "P-3"
RECOVERY_TIMEOUT_SECONDS = 75
_FIRST_INSTANCE_IS_BLOCKED = sa.text(
    "SELECT count(*) FROM pg_stat_activity WHERE application_name = 'first' AND wait_event_type = 'Lock'"
    " AND query_start < clock_timestamp() - interval '0.5 s'"
)


async def simulate_cluster_faults(folder: Path) -> FaultCounts:
    """Start the servers and the instances, cause both faults, and compare the results with the confirmed votes."""
    async with AsyncExitStack() as stack:
        server = stack.enter_context(run_replicated_server())
        database = Database(server.url)
        slack = FakeSlack()
        discord = FakeDiscord(validates=False)
        for platform in (slack, discord):
            await platform.start()
            stack.push_async_callback(platform.stop)
        balancer = LoadBalancer(slack, discord, await stack.enter_async_context(ClientSession()))
        for name in INSTANCES:
            settings = {**balancer.settings, "CONVENOR_DATABASE_URL": f"{server.url}&application_name={name}"}
            balancer.instances.append(await stack.enter_async_context(run_instance(folder / name, settings)))
        group = _Group(balancer, [add_slack_user(slack, make_http_transport(""), name) for name in MEMBERS])
        await group.create()

        await _suspend_instance(group, database.engine)
        await _promote_standby(group, server)

        for poll in group.choices:
            await balancer.send(group.members[0], f"poll close {poll}")
        counts = group.compare_with_results(database.engine)
        key_files = [folder / name / database.get_sidecar_path(KEY_FILE_SUFFIX).name for name in INSTANCES]
        await _wait_until(lambda: all(file.read_text().strip() == "{}" for file in key_files))
        for instance in balancer.instances:
            assert "write permission" not in instance.read_log(), instance.read_log()
        checked = await run_convenor_process("check", folder=folder, CONVENOR_DATABASE_URL=server.url)
        assert "in 1 group verified" in checked.stdout, checked
    return counts


async def _suspend_instance(group: _Group, engine: sa.Engine) -> None:
    """Suspend the first instance in the middle of a vote, until the other members have voted on the second."""
    balancer = group.balancer
    first, second = balancer.instances
    ana, ben, *others = group.members

    def is_blocked() -> bool:
        with engine.connect() as observer:
            return bool(observer.scalar(_FIRST_INSTANCE_IS_BLOCKED))

    # The instance queues for the lock, and receives it once it can no longer release it.
    with engine.begin() as connection:
        connection.exec_driver_sql('SELECT FROM "group" FOR NO KEY UPDATE')
        balancer.instances = [first]
        interrupted = asyncio.create_task(group.change_votes([ana], SECRET_POLL, NAMED_POLL))
        await _wait_until(is_blocked)
        first.process.send_signal(signal.SIGSTOP)
    balancer.instances = [second]
    assert "try again" in await balancer.send(ben, f"vote {NAMED_POLL} abstain")
    assert await _get_readiness(second) == HTTPStatus.SERVICE_UNAVAILABLE
    await group.change_votes(others, NAMED_POLL, SECRET_POLL)
    first.process.send_signal(signal.SIGCONT)
    await interrupted
    balancer.instances = [first, second]


async def _promote_standby(group: _Group, server: ReplicatedServer) -> None:
    """Kill the primary during votes, together with the only instance that has served a new secret poll."""
    balancer = group.balancer
    first, second = balancer.instances
    balancer.instances = [first]
    await group.open_poll(LATE_SECRET_POLL, '"Adopt the budget?" votes:secret')

    balancer.instances = [first, second]
    active_members = group.members[:4]  # The votes of the others must survive without being cast again.
    count_before = group.confirmed.total()
    voting = asyncio.create_task(group.change_votes(active_members, *[NAMED_POLL, SECRET_POLL] * 10))
    await _wait_until(lambda: group.confirmed.total() > count_before + 10)
    await first.kill()
    balancer.instances = [second]
    await asyncio.to_thread(server.kill_primary)
    assert await _get_readiness(second) == HTTPStatus.SERVICE_UNAVAILABLE
    await asyncio.to_thread(server.promote_standby)
    await voting
    await group.change_votes(active_members, LATE_SECRET_POLL)

    first.start()
    await first.wait_until_ready()
    balancer.instances = [first, second]
    await group.change_votes(active_members[:2], *group.choices)


class _Group:
    """A group in Slack, and the votes that were confirmed to its members."""

    def __init__(self, balancer: LoadBalancer, members: Sequence[SlackUser]) -> None:
        self.balancer = balancer
        self.members = members
        self.choices: defaultdict[str, dict[str, str]] = defaultdict(dict)
        """By poll, each member's last confirmed choice."""
        self.confirmed: Counter[str] = Counter()
        """By poll, the number of confirmed votes, including changes."""

    async def create(self) -> None:
        """Create the group with a named and a secret poll."""
        await self.balancer.send(self.members[0], 'group create "Harmattan" stakeholders:none')
        for member in self.members[1:]:
            await self.balancer.send(member, "join")
        await self.open_poll(NAMED_POLL, '"Continue the work?"')
        await self.open_poll(SECRET_POLL, '"Publish the report?" votes:secret')

    async def open_poll(self, poll: str, arguments: str) -> None:
        """Open a poll, and let every member vote."""
        await self.balancer.send(self.members[0], f"poll open {arguments} method:vote binding:no")
        await self.change_votes(self.members, poll)

    async def change_votes(self, members: Sequence[SlackUser], *polls: str) -> None:
        """Let these members, all at once, cast or reverse their vote in each poll."""
        async with asyncio.timeout(RECOVERY_TIMEOUT_SECONDS):
            for poll in polls:
                await asyncio.gather(*(self._change_vote(member, poll) for member in members))

    async def _change_vote(self, member: SlackUser, poll: str) -> None:
        choice = "no" if self.choices[poll].get(member.name) == "yes" else "yes"
        while True:
            reply = await self.balancer.send(member, f"vote {poll} {choice}")
            if "try again" not in reply and "trying again" not in reply:
                break
            assert "Reference:" not in reply, reply
            await asyncio.sleep(0.5)
        self.choices[poll][member.name] = choice
        self.confirmed[poll] += 1

    def compare_with_results(self, engine: sa.Engine) -> FaultCounts:
        """Compare the last choices with the totals of the closed polls, and all named votes with the audit log."""
        expected = Counter((poll, choice) for poll, choices in self.choices.items() for choice in choices.values())
        expected[NAMED_POLL, "ballot.cast"] = self.confirmed[NAMED_POLL]
        with Session(engine) as session:
            logged = select(AuditEntry.subject, AuditEntry.kind).where(AuditEntry.kind == "ballot.cast")
            actual = Counter((subject, kind) for subject, kind in session.exec(logged))
            for poll in session.exec(select(Poll)):
                for choice, total in poll.get_result().overall_row.totals_by_choice:
                    actual[poll.short_id, choice] = total
        return FaultCounts(self.confirmed.total(), (expected - actual).total(), (actual - expected).total())


async def _get_readiness(instance: Instance) -> int:
    async with ClientSession() as session, session.get(f"{instance.url}/readyz") as response:
        return response.status


async def _wait_until(condition: Callable[[], bool]) -> None:
    async with asyncio.timeout(RECOVERY_TIMEOUT_SECONDS):
        while not condition():  # noqa: ASYNC110 - other processes change it
            await asyncio.sleep(0.1)
