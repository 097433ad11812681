"""A working group whose outcomes are declared, for the stories about decisions."""

from __future__ import annotations

from tests.support.harness import Actor, Heard, World
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, PRIVATE, TECHNICAL, in_a_row, seated
from tests.support.snapshot import played_once

GNSO, IETF, W3C = "gnso-working-group", "ietf-rough-consensus", "w3c-consensus"


@played_once
async def closed(world: World, /, rules: str, overrides: str = "", **votes: str) -> list[Actor]:
    """Ana chairs and asked P-1, which has closed; Ben and Cleo facilitate; Dan and Eve are members. These voted."""
    actors = await seated(world, ana=GOVERNMENT, ben=TECHNICAL, cleo=PRIVATE, dan=CIVIL, eve=CIVIL)
    ana = actors[0]
    for name in ("ben", "cleo"):
        assert (await ana.says(f"/member role @{name} facilitator")).ok
    more = f' overrides:"{overrides}"' if overrides else ""
    adopt = [f"/group charter propose {rules}{more}"] if more or rules != "majority" else []
    for line in (*adopt, '/poll open "Adopt?" closes:"in 28 days"'):
        heard = await ana.says(line)
        assert heard.ok, heard.text
    await in_a_row(world, ((world.person(name), f"/poll vote P-1 {vote}") for name, vote in votes.items()))
    await world.passes(days=28)
    return actors


@played_once
async def declared(
    world: World, rules: str, outcome: str, overrides: str = "", means: str = ""
) -> list[Actor]:
    """The same after Dan objected, Ana answered, and declared this outcome."""
    yes = "live" if rules == IETF else "agree"
    objects = 'object reason:"No budget"'
    actors = await closed(world, rules, overrides, ana=yes, ben=yes, cleo=yes, eve=yes, dan=objects)
    assert (await actors[0].says('/objection answer O-1 "Page 4" stays')).ok
    heard = await declares(actors[0], outcome, means)
    assert heard.ok, heard.text
    return actors


async def declares(actor: Actor, outcome: str, means: str = "") -> Heard:
    more = f' means:"{means}"' if means else ""
    return await actor.says(f'/decision determine P-1 "{outcome}" "All was weighed"{more}')
