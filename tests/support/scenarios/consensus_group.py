"""A working group in which a facilitator determines consensus, for tests of decisions."""

from __future__ import annotations

from tests.support.harness import Actor, Heard, World
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, PRIVATE, TECHNICAL, in_a_row, seated
from tests.support.snapshot import played_once

GNSO, IETF, W3C = "gnso-working-group", "ietf-rough-consensus", "w3c-consensus"


@played_once
async def closed(world: World, /, rules: str, overrides: str = "", **votes: str) -> list[Actor]:
    """Create a group under `rules`, with a poll P-1 that has closed after the given votes.

    Returns:
        Ana (coordinator and proposer), Ben and Cleo (facilitators), and Dan and Eve (members).
    """
    actors = await seated(world, ana=GOVERNMENT, ben=TECHNICAL, cleo=PRIVATE, dan=CIVIL, eve=CIVIL)
    ana = actors[0]
    for name in ("ben", "cleo"):
        assert (await ana.says(f"/member role @{name} facilitator")).ok
    option = f' overrides:"{overrides}"' if overrides else ""
    charter_lines = [f"/group charter propose {rules}{option}"] if option or rules != "majority" else []
    for line in (*charter_lines, '/poll open "Adopt?" closes:"in 28 days"'):
        result = await ana.says(line)
        assert result.ok, result.text
    await in_a_row(world, ((world.person(name), f"/poll vote P-1 {vote}") for name, vote in votes.items()))
    await world.passes(days=28)
    return actors


@played_once
async def declared(
    world: World, rules: str, outcome: str, overrides: str = "", means: str = ""
) -> list[Actor]:
    """Create a closed poll in which Dan objected, Ana responded, and Ana then determined `outcome`."""
    yes = "live" if rules == IETF else "agree"
    objection = 'object reason:"No budget"'
    actors = await closed(world, rules, overrides, ana=yes, ben=yes, cleo=yes, eve=yes, dan=objection)
    assert (await actors[0].says('/objection answer O-1 "Page 4" stays')).ok
    result = await declares(actors[0], outcome, means)
    assert result.ok, result.text
    return actors


async def declares(actor: Actor, outcome: str, means: str = "") -> Heard:
    """Send the command that determines the outcome of P-1."""
    option = f' means:"{means}"' if means else ""
    return await actor.says(f'/decision determine P-1 "{outcome}" "All was weighed"{option}')
