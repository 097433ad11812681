"""An adopted report whose recommendations are being implemented."""

from __future__ import annotations

from dataclasses import replace

from bot.models.interactions import RequestSource
from tests.support.harness import Actor, World, text_of
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, PRIVATE, in_a_row, seated
from tests.support.snapshot import played_once

THIRTY = range(1, 31)


@played_once
async def adopted(world: World, numbers: range | tuple[int, ...] = THIRTY, but: str = "") -> list[Actor]:
    """Adopt a multipart report as D-1, except for `rejected_item`. Return Ana (coordinator), Ben and Cleo."""
    ana, *others = actors = await seated(world, ana=GOVERNMENT, ben=PRIVATE, cleo=CIVIL)
    items = " | ".join(f"{number}. Recommendation {number}" for number in numbers)
    assert (await ana.says(f'/poll "Adopt the review" parts:"{items}" closes:"in 4 days"')).ok
    lines = ("/vote P-1 yes", f"/vote P-1.{but} no") if but else ("/vote P-1 yes",)
    await in_a_row(world, ((actor, line) for actor in actors for line in lines))
    await world.passes(days=4)
    return [ana, *others]


async def on_page(actor: Actor, path: str, **given: str) -> str:
    """Return the text that a command shows to a member on the web."""
    request = replace(actor.request(""), source=RequestSource.PAGE, path=path, given=given)
    return text_of(await actor.world.sends(request))


# The quarterly updates from 2022 to 2024 on ICANN's review of competition, consumer trust and consumer
# choice.
RECOMMENDATIONS = (1, 6, 7, 8, 11, 13, 16, 17, 18, 20, 21, 22, 23, 24, 26, 30, 31)
UPDATES = (
    *("done = 16, 17, 18 | in progress = 21, 23, 24, 30 | not started = others",) * 2,
    "done = 16, 17, 18 | in progress = 20, 21, 23, 24, 30 | not started = others",
    "done = 16, 17, 18, 31 | in progress = 1, 6, 7, 8, 11, 13, 20, 21, 23, 24, 30 | not started = others",
    *("done = 16, 17, 18, 30, 31 | in progress = 1, 6, 7, 8, 11, 13, 20, 21, 22, 23, 24, 26",) * 7,
)
