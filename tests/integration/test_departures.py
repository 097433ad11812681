"""Former members receive no further notifications."""

from __future__ import annotations

from tests.support.harness import World
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, PRIVATE, seated


async def test_who_left_is_told_of_nothing_any_more(world: World) -> None:
    ana, ben, _ = await seated(world, ana=GOVERNMENT, ben=PRIVATE, cleo=CIVIL)
    for line in (
        '/rota create "facilitator" "every tuesday 14:00" starts:"8 december 2026"',
        '/action add "Mine" who:@ben due:"in 5 days"',
        '/reminder add "Sector" "every wednesday 10:00" to:group',
    ):
        result = await ana.says(line)
        assert result.ok, result.text
    assert (await ben.says("/member leave")).text.startswith("You have left Tea.")
    assert not (await world.passes(days=12)).told("ben")
    assert "Mine" not in (await ben.whispers("/inbox")).text
