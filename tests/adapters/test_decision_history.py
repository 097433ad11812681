"""A decision with two objections, two determinations and an appeal reads from its start in each chat."""

from collections.abc import Awaitable, Callable
from datetime import timedelta

import pytest

from adapters.console.simulation import advance_clock
from bot.system import VirtualClock
from tests.adapters.discord.simulation import open_simulation
from tests.adapters.slack.harness import SlackRig
from tests.adapters.slack.users import add_slack_user

NAMES = ("ana", "ben", "cleo", "dan", "eve")
BEFORE_CLOSE = (
    ("ana", "vote P-1 live"),
    ("ben", "vote P-1 live"),
    ("cleo", "vote P-1 live"),
    ("dan", 'object P-1 "It costs too much"'),
    ("ana", 'objection respond O-1 "We have a discount" unchanged'),
    ("dan", "objection maintain O-1"),
    ("ana", 'objection respond O-1 "A sponsor pays half" unchanged'),
    ("eve", 'object P-1 "The date clashes"'),
    ("eve", "objection withdraw O-2"),
    ("eve", 'object P-1 "There is no lift"'),
    ("ana", 'objection respond O-2 "One is being built" unchanged'),
)
AFTER_CLOSE = (
    ("ana", 'decision determine P-1 "rough consensus" "Both were answered"'),
    ("dan", 'decision challenge D-1 "No sponsor has signed"'),
    ("ana", 'decision respond D-1 "They have promised"'),
    ("dan", 'decision appeal D-1 "A promise is no money"'),
    ("ben", 'appeal decide D-1 set-aside "The cost is still open"'),
    ("ana", 'decision determine P-1 "no rough consensus" "We need a contract first"'),
)
TEXTS = [line.split('"')[-2] for _, line in (*BEFORE_CLOSE, *AFTER_CLOSE) if '"' in line]


async def read_decision(
    run: Callable[[str, str], Awaitable[str]], advance: Callable[..., Awaitable[object]], ids: dict[str, str]
) -> str:
    """Play the dispute, and return the decision as Cleo is shown it."""
    await run("ana", "group create name:Hall rules:ietf-rough-consensus stakeholders:none zone:UTC")
    await run("ana", "member add " + ", ".join(f"<@{ids[name]}>" for name in NAMES[1:]))
    await run("ana", f"member role <@{ids['ben']}> facilitator")
    await run("ana", 'poll open "Rent the hall?" closes:"in 28 days"')
    for name, line in BEFORE_CLOSE:
        await run(name, line)
    await advance(days=29)
    for name, line in AFTER_CLOSE:
        await run(name, line)
    return await run("cleo", "decision show D-1")


def assert_reads_in_order(shown: str) -> None:
    positions = [shown.rindex(text) for text in TEXTS]
    assert positions == sorted(positions), shown


async def test_decision_reads_from_its_start_in_slack(rig: SlackRig) -> None:
    users = {name: add_slack_user(rig.slack, rig.deliver, name) for name in NAMES}

    async def run(name: str, line: str) -> str:
        return (await users[name].run_command(line)).block_text

    async def advance(**duration: float) -> None:
        assert isinstance(rig.app.clock, VirtualClock)
        await advance_clock(rig.app.clock, rig.app.scheduler, timedelta(**duration))

    assert_reads_in_order(await read_decision(run, advance, {name: user.id for name, user in users.items()}))


@pytest.mark.slow
async def test_decision_reads_from_its_start_on_discord(pooled_database_url: str) -> None:
    async with open_simulation(pooled_database_url) as server:
        users = {name: server.add_user(name, can_manage_channels=name == "ana") for name in NAMES}

        async def run(name: str, line: str) -> str:
            return (await users[name].run_line(line)).text

        ids = {name: user.actor.id for name, user in users.items()}
        assert_reads_in_order(await read_decision(run, server.advance, ids))
