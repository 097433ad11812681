"""A council and its drafting team, which exchange liaison requests."""

from __future__ import annotations

from tests.support.harness import Actor, Heard, World
from tests.support.snapshot import played_once

TEAM, BOARD, SPAM = "#team", "#board", "#spam"
ASK = '/action "Propose rules for closed names" who:"Drafting team" due:"30 june"'


async def does(actor: Actor, line: str, channel: str = "#main") -> Heard:
    """Send a line that must succeed."""
    result = await actor.says(line, channel)
    assert result.ok, f"{line}\n{result.text}"
    return result


@played_once
async def family(world: World) -> list[Actor]:
    """Create the Council (Ana coordinates, with Ben) and its Drafting team (Dan coordinates, with Eve)."""
    ana, ben, dan, eve = actors = world.people("ana", "ben", "dan", "eve")
    await does(ana, '/group create "Council"')
    await does(dan, '/group create "Drafting team"', TEAM)
    for actor, channel in ((ana, "#main"), (ben, "#main"), (dan, "#main"), (dan, TEAM), (eve, TEAM)):
        await does(actor, "/join government", channel)
    await does(dan, '/group set part_of:Council until:"30 june"', TEAM)
    await does(dan, "/member leave sure:yes")
    await does(ana, "/me")
    assert "Drafting team is part of Council. Mandate until Wed 30 Jun" in (await ana.presses("Agree")).text
    return actors
