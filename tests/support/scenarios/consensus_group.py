"""A working group in which a facilitator determines consensus, for tests of decisions."""

from tests.support.harness import Actor, Expectation, InteractionResult, World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, TECHNICAL, create_group
from tests.support.scenarios.poll_group import send_batch
from tests.support.snapshot import cached_setup

GNSO, IETF, W3C = "gnso-working-group", "ietf-rough-consensus", "w3c-consensus"


@cached_setup
async def create_closed_poll(world: World, /, rules: str, overrides: str = "", **votes: str) -> list[Actor]:
    """Create a group under `rules`, with a poll P-1 that has closed after the given votes.

    Returns:
        Ana (coordinator and proposer), Ben and Cleo (facilitators), and Dan and Eve (members).
    """
    actors = await create_group(
        world, members={"ana": GOVERNMENT, "ben": TECHNICAL, "cleo": PRIVATE, "dan": CIVIL, "eve": CIVIL}
    )
    ana = actors[0]
    for name in ("ben", "cleo"):
        await ana.send(f"/member role @{name} facilitator")
    option = f' overrides:"{overrides}"' if overrides else ""
    charter_lines = [f"/charter propose {rules}{option}"] if option or rules != "majority" else []
    for line in (*charter_lines, '/poll open "Adopt?" closes:"in 28 days"'):
        await ana.send(line)
    await send_batch(world, ((world.get_actor(name), f"/poll vote P-1 {vote}") for name, vote in votes.items()))
    await world.advance(days=28)
    return actors


@cached_setup
async def create_determined_decision(
    world: World, rules: str, outcome: str, overrides: str = "", effect: str = ""
) -> list[Actor]:
    """Create a closed poll in which Dan objected, Ana responded, and Ana then determined `outcome`."""
    yes = "live" if rules == IETF else "agree"
    objection = 'object reason:"No budget"'
    actors = await create_closed_poll(world, rules, overrides, ana=yes, ben=yes, cleo=yes, eve=yes, dan=objection)
    await actors[0].send('/objection respond O-1 "Page 4" unchanged')
    await determine_outcome(actors[0], outcome, effect)
    return actors


async def determine_outcome(
    actor: Actor, outcome: str, effect: str = "", *, expect: Expectation = "success"
) -> InteractionResult:
    """Send the command that determines the outcome of P-1."""
    option = f' effect:"{effect}"' if effect else ""
    return await actor.send(f'/decision determine P-1 "{outcome}" "All was weighed"{option}', expect=expect)
