"""An ordinary week in groups of 20, 200 and 2,000 members, on SQLite with the default settings.

The week has a majority vote and a consensus poll with 40% turnout, five action items, a rotation, a reminder and a
digest. Its cost includes every command, job and message, but no chat platform. The second of two such weeks is
measured, because a week's results are sent with the messages of the next.

To measure one size, as when comparing two checkouts: `python -m benchmarks.week 200`.
"""

import asyncio
import sys
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from datetime import timedelta
from itertools import cycle

import sqlalchemy as sa

from adapters.console.simulation import Simulation
from benchmarks.errors import forbid_logged_errors
from benchmarks.group_builder import CREATOR, format_voter_name, temporary_folder
from benchmarks.measure import Measurement
from bot.app.bootstrap import build_app
from bot.app.process import tune_garbage_collector
from bot.system import VirtualClock
from tests.support.harness import START

SIZES = (20, 200, 2_000)
POLLS = (("binding:yes", ("yes", "yes", "no")), ("method:consensus", ("agree", "agree", "abstain")))
"""The settings of each poll, and the choices that its voters make in turn."""
ACTION_ITEMS = 5
TURNOUT = 0.4
VOTING_TIME = timedelta(days=4)
"""The time over which the votes are spread. The polls close a day later."""
STAKEHOLDERS = ("government", "private sector", "civil society", "technical community")


def run_benchmark(sizes: Sequence[int] = ()) -> Iterator[Measurement]:
    for size in sizes or SIZES:
        yield from asyncio.run(_measure_week(size))


async def _measure_week(size: int) -> list[Measurement]:
    names = [CREATOR, *map(format_voter_name, range(1, size))]
    with temporary_folder() as folder:
        url = f"sqlite:///{folder / 'convenor.db'}"
        simulation = Simulation(lambda gateways, clock: build_app(url, gateways, clock=clock), VirtualClock(START))
        await simulation.open()
        await _create_group(simulation, names)
        await _play_week(simulation, names, week=0)
        with _record_statements() as statements:
            start = time.process_time()
            await _play_week(simulation, names, week=1)
            seconds = time.process_time() - start
        await simulation.close()
    return [
        Measurement(f"week.{size}_s", seconds, "s"),
        Measurement(f"week.{size}_statements", len(statements) / size / len(POLLS), "statements"),
    ]


async def _create_group(simulation: Simulation, names: Sequence[str]) -> None:
    await _send(simulation, CREATOR, '/group create "Bench"')
    for name, stakeholder in zip(names, cycle(STAKEHOLDERS)):
        await _send(simulation, name, f'/join "{stakeholder}"')
    await simulation.advance_time(timedelta(weeks=2))  # New members get no turns, and do not count for the quorum.
    await _send(simulation, CREATOR, '/rotation create "facilitator" "every monday"')
    await _send(simulation, CREATOR, '/digest schedule "every monday 10:00"')


async def _play_week(simulation: Simulation, names: Sequence[str], week: int) -> None:
    """Play seven days from a Tuesday. The same members vote in both polls, and one action item becomes overdue."""
    end = simulation.clock.now() + timedelta(weeks=1)
    await _send(simulation, CREATOR, '/remind group "Send your report" friday')
    polls = list(enumerate(POLLS, start=week * len(POLLS) + 1))
    for number, (settings, _) in polls:
        await _send(simulation, CREATOR, f'/poll open "Adopt report {number}?" {settings} closes:"in 5 days"')
    assignees = list(enumerate(names[-ACTION_ITEMS:], start=week * ACTION_ITEMS + 1))
    for number, name in assignees:
        await _send(simulation, CREATOR, f'/action add "Write part {number}" who:@{name} due:"in 5 days"')
    voters = names[: round(len(names) * TURNOUT)]
    for turn, name in enumerate(voters):
        for number, (_, choices) in polls:
            await simulation.advance_time(VOTING_TIME / len(voters) / len(POLLS))
            await _send(simulation, name, f"/vote P-{number} {choices[turn % len(choices)]}")
    for number, name in assignees[1:]:
        await _send(simulation, name, f"/action done A-{number}")
    await simulation.advance_time(end - simulation.clock.now())


async def _send(simulation: Simulation, name: str, line: str) -> None:
    step = await simulation.send_command(name, line)
    assert step.is_successful, step


@contextmanager
def _record_statements() -> Iterator[list[str]]:
    """Yield a list that receives each SQL statement."""
    statements: list[str] = []

    def record(_connection: object, _cursor: object, statement: str, *_: object) -> None:
        statements.append(statement)

    sa.event.listen(sa.Engine, "before_cursor_execute", record)
    try:
        yield statements
    finally:
        sa.event.remove(sa.Engine, "before_cursor_execute", record)


if __name__ == "__main__":
    tune_garbage_collector()
    with forbid_logged_errors():
        for measurement in run_benchmark([int(size) for size in sys.argv[1:]]):
            print(f"{measurement.name}: {measurement.value:.2f}")
