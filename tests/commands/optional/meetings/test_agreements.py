"""A meeting supplies the attendance of a record, and lists it in its minutes."""

from __future__ import annotations

import pytest

from tests.support.harness import World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, create_group


async def run_script(world: World, *lines: str) -> None:
    for line in lines:
        name, _, command = line.partition(": ")
        await world.get_actor(name).send(command)


@pytest.mark.parametrize("line", ['/agreed "Rent the hall" yesterday', '/meeting decide "Rent the hall" meeting:M-1'])
async def test_decision_is_recorded_the_day_after_its_meeting(world: World, line: str) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/meet "Weekly call" "in 1 hour"')
    await ana.send('/meeting decide "Too soon" meeting:M-1', expect="refusal")
    await world.advance(minutes=65)
    await ana.send("/meeting rsvp M-1 present @ana @ben @cleo")
    await world.advance(days=1)
    await ana.send(line)
    assert "3 of 4 present" in (await ana.send("/poll show P-1")).text
    minutes = (await ana.send("/meeting show M-1")).text
    assert minutes.count("Rent the hall. Agreed on Tue 1 Dec, as recorded by ana.") == 1, "under Decisions only"


# Comments on an earlier call


async def test_follow_up_poll_warns_of_unanswered_comments(world: World) -> None:
    ana, *_ = await create_group(world, members={"ana": GOVERNMENT, "ben": CIVIL})
    await run_script(world, "ana: /group settings public:yes")
    await world.advance(days=3)
    await run_script(
        world,
        'ana: /call "Draft policy on data retention" asks:comments link:https://example.org/a closes:"in 5 days"',
        'eve: /object P-1 "Too long" kind:comment',
    )
    await world.advance(days=6)
    warning = "1 comment on “Draft policy on data retention” is still awaiting a response."
    response = await ana.send('/poll "Draft policy on data retention?"', expect="refusal")
    assert response.text.startswith("1 comment is still awaiting a response.")
    for line in (
        '/poll "Adopt the data retention policy?"',
        '/call "Version 2" link:https://example.org/a',
        '/call "Adopt P-1"',
    ):
        response = await ana.send(line, expect="refusal")
        assert warning in response.text
    await ana.click("Post anyway")
    response = await ana.send('/call "Final report"')
    assert warning in response.text
    assert "comment" not in (await ana.send('/poll "Lunch at noon?"')).text
    await run_script(world, 'ana: /objection respond O-1 "It is shorter now" changes')
    assert "comment" not in (await ana.send('/call "Adopt the data retention policy"')).text
