"""What the benchmark's group does: its founding, an ordinary fortnight, and the work that is open at the end.

Everything goes through the engine, with its jobs and messages. `ana` coordinates, and `voter0` facilitates.
"""

from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager
from datetime import datetime, time, timedelta
from itertools import cycle, islice
from pathlib import Path
from typing import Final

import sqlalchemy as sa
from sqlmodel import col

from adapters.console.simulation import MAIN_CHANNEL, Simulation, make_console_channel
from benchmarks.group_builder import CREATOR, format_voter_name
from bot.app.bootstrap import build_app
from bot.contracts.interactions import Reply
from bot.system import VirtualClock
from storage.db.short_ids import get_next_number
from storage.optional.meetings.meetings import Meeting
from tests.support.processes.program import SECRET

GROUP_ID: Final = 1
SLUG: Final = "bench"
TURNOUT: Final = 0.4
ATTENDANCE: Final = 0.5
_STAKEHOLDERS: Final = ("government", "private sector", "civil society", "technical community")
_REGIONS: Final = ("Africa", "Asia", "Europe", "Latin America", "North America")
_TEXT: Final = "A registrar answers a request for a transfer within five days, and gives its reasons. " * 6
NOTES_WORD: Final = "rapporteur"
"""A word that is in the notes of every meeting, and nowhere else."""
_NOTES: Final = f"{_TEXT}The {NOTES_WORD} will draft an answer."
_CITIES: Final = ("Accra", "Lima", "Hanoi", "Riga")


@asynccontextmanager
async def open_group(path: Path, size: int, now: datetime) -> AsyncIterator[GroupLife]:
    """Run the application on an SQLite file, for a group of `size` members."""
    simulation = Simulation(
        lambda gateways, clock: build_app(
            f"sqlite:///{path}",
            gateways,
            clock=clock,
            secret_key=SECRET,
            is_durable=False,
            has_quotas=False,
            all_modules=True,
        ),
        VirtualClock(now),
    )
    await simulation.open()
    try:
        yield GroupLife(simulation, size)
    finally:
        await simulation.close()


class GroupLife:
    """The steps of the group's life. A step fails if one of its commands is refused."""

    def __init__(self, simulation: Simulation, size: int) -> None:
        self._simulation = simulation
        self._names = [CREATOR, *map(format_voter_name, range(size - 1))]
        self._voters = cycle(self._names[1:])

    @property
    def now(self) -> datetime:
        return self._simulation.clock.now()

    async def found(self) -> None:
        """Create the group and all that repeats, hold an election, and stop at the start of a Monday."""
        await self._send(CREATOR, '/group create "Bench"')
        await self._send(CREATOR, f"/group settings address:{SLUG} public:yes")
        await self._wait(days=3)
        for number, (name, stakeholder, region) in enumerate(zip(self._names, cycle(_STAKEHOLDERS), cycle(_REGIONS))):
            await self._send(name, f'/member join "{stakeholder}" region:"{region}" affiliation:"Body {number // 2}"')
            if number % 3 == 0:
                await self._send(name, f'/disclose "I advise Body {number // 2} on transfers."')
        await self._send(CREATOR, "/member role @voter0 facilitator")
        await self._send(CREATOR, '/glossary add term:Registrar meaning:"Who sells names"')
        await self._open_election("Who facilitates?")
        await self._wait(days=4)
        await self._vote("P-2", ("1", "2", "1"))  # P-1 took the nominations.
        await self._wait(days=11)  # New members get no turns, and do not count for the quorum.
        await self._send(CREATOR, '/rotation create "note-taker" "every monday"')
        await self._send(CREATOR, '/digest schedule "every monday 10:00"')
        await self._send(CREATOR, '/remind group "Send your report" "every friday"')
        await self._send(CREATOR, '/meet "every monday 14:00" "Weekly call"')
        await self._send(CREATOR, '/agenda add M-1 "News from the regions | Liaisons" standing:yes')
        monday = self.now.date() + timedelta(days=7 - self.now.weekday())
        await self._simulation.advance_time(datetime.combine(monday, time(), self.now.tzinfo) - self.now)

    async def play_fortnight(self) -> None:
        """Play two weeks from a Monday. Each has two polls, a meeting, five action items and a reminder."""
        await self._wait(hours=9)
        motion = await self._open_poll(f'"Adopt the report?" text:"{_TEXT}" binding:yes')
        consensus = await self._open_poll(f'"Shorten the delay?" text:"{_TEXT}" method:consensus')
        await self._vote(motion, ("yes", "yes", 'no "It is too early."'))
        await self._vote(consensus, ("agree", "agree", "abstain"))
        objection = await self._create(
            "objection", "voter1", f'/object {consensus} "Small registrars need longer." confirmed:yes'
        )
        await self._send(CREATOR, f'/objection respond {objection} "They get a year to adapt." unchanged')
        await self._send("voter1", f"/objection withdraw {objection}")
        await self._create("objection", "voter2", f'/comment {motion} "The second part could be shorter."')
        await self._finish_week()
        await self._wait(hours=9)
        secret = await self._open_poll('"Accept the budget?" votes:secret binding:yes')
        ranked = await self._open_poll(f'"Where do we meet?" options:"{" | ".join(_CITIES)}" method:ranked')
        await self._vote(secret, ("yes", "yes", "no"))
        await self._vote(ranked, ('"Lima > Accra"', '"Riga > Lima > Hanoi"', '"Accra > Hanoi"', '"Lima > Riga"'))
        await self._send("voter3", "/away tomorrow")
        await self._finish_week()

    async def rest(self) -> None:
        """Let a day pass, in which the fortnight's last turn ends."""
        await self._wait(days=1)

    async def open_work(self) -> None:
        """Leave polls of each sort, an objection, an election and action items open, on a Friday."""
        await self._wait(days=2, hours=9)
        await self._open_election("Who facilitates next?")
        await self._add_action_items()
        for settings, choices in (
            ('"Which day suits?" options:"in 20 days 15:00 | in 21 days 15:00" method:availability', ("1", "2")),
            ('"Accept the accounts?" votes:secret binding:yes', ("yes", "no")),
            (f'"Where next?" options:"{" | ".join(_CITIES)}" method:ranked', ('"Lima > Accra"', '"Riga > Lima"')),
            (f'"Lengthen the notice?" text:"{_TEXT}" method:consensus', ("agree", "agree", "abstain")),
        ):
            await self._vote(poll := await self._open_poll(settings), choices)
        await self._create("objection", "voter1", f'/object {poll} "It leaves out the islands." confirmed:yes')
        await self._vote(await self._open_poll(f'"Adopt the plan?" text:"{_TEXT}" binding:yes'), ("yes", "yes", "no"))
        await self._send("voter1", '/remind "Read the plan" "in 3 days"')
        await self._wait(days=1)

    async def _finish_week(self) -> None:
        """Hold Monday's meeting, write it up, do the action items, and wait for the next Monday."""
        items = await self._add_action_items()
        await self._send("voter1", '/remind "Read the agenda" tomorrow')
        upcoming = sa.select(sa.func.min(Meeting.number)).where(col(Meeting.starts_at) > self.now)
        meeting = f"M-{await self._simulation.app.engine.store.read(lambda tx: tx.exec(upcoming).scalar_one())}"
        await self._send("voter2", f'/agenda add {meeting} "The report"')
        await self._wait(hours=8)
        present = " | ".join(f"@{name}" for name in self._names[: max(3, round(len(self._names) * ATTENDANCE) - 1)])
        await self._send(
            CREATOR,
            f'/minutes write {meeting} who:"{present}" decisions:"Publish the report" notes:"{_NOTES}" confirmed:yes',
        )
        await self._wait(days=3)
        for item, name in items:
            await self._send(name, f'/action note {item} "The draft is ready."')
            await self._send(name, f'/action done {item} note:"Sent to the list."')
        await self._wait(days=3)
        await self._send(CREATOR, f"/minutes approve {meeting} confirmed:yes")
        await self._wait(hours=7)

    async def _add_action_items(self) -> list[tuple[str, str]]:
        """Return the short id and the assignee of each."""
        return [
            (
                await self._create("action", CREATOR, f'/action add "Write part {part}" who:@{name} due:"in 5 days"'),
                name,
            )
            for part, name in enumerate(islice(cycle(self._names[1:]), 5), start=1)
        ]

    async def _open_election(self, question: str) -> None:
        line = f'/election open "{question}" facilitator seats:1 until:"in 300 days" closes:"in 3 days"'
        election = await self._create("poll", CREATOR, line)
        for name in self._names[2:5]:
            await self._send(name, f'/election nominate {election} statement:"I have time for it."')

    async def _open_poll(self, settings: str) -> str:
        return await self._create("poll", CREATOR, f'/poll open {settings} closes:"in 5 days"')

    async def _vote(self, poll: str, choices: Sequence[str]) -> None:
        """Let the next members in turn vote. The card is edited once, at the end."""
        app, users = self._simulation.app, self._simulation.users
        for name, choice in zip(islice(self._voters, round(len(self._names) * TURNOUT)), cycle(choices)):
            request = users.make_command_request(
                name, f"/vote {poll} {choice}", make_console_channel(name, MAIN_CHANNEL)
            )
            reply = await app.engine.handle(request)
            assert isinstance(reply, Reply), reply
            assert reply.is_successful, reply
        await self._wait(minutes=0)

    async def _create(self, kind: str, name: str, line: str) -> str:
        """Send a command, and return the short id of what it has created."""
        number = await self._simulation.app.engine.store.read(lambda tx: get_next_number(tx, GROUP_ID, kind))
        await self._send(name, line)
        return f"{kind[0].upper()}-{number}"

    async def _send(self, name: str, line: str) -> None:
        step = await self._simulation.send_command(name, line)
        assert step.is_successful, f"{line}: {step.text}"

    async def _wait(self, **duration: float) -> None:
        await self._simulation.advance_time(timedelta(**duration))
