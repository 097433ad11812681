"""Former members receive no further notifications."""

from tests.support.harness import World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, create_group


async def test_former_member_receives_no_notifications(world: World) -> None:
    ana, ben, _ = await create_group(world, members={"ana": GOVERNMENT, "ben": PRIVATE, "cleo": CIVIL})
    for line in (
        '/rotation create "facilitator" "every tuesday 14:00" starts:"8 december 2026"',
        '/action add "Mine" who:@ben due:"in 5 days"',
        '/reminder add "Sector" "every wednesday 10:00" to:group',
    ):
        await ana.send(line)
    assert (await ben.send("/member leave")).text.startswith("Membership ended.")
    assert not (await world.advance(days=12)).list_dms("ben")
    assert "Mine" not in (await ben.send_dm("/inbox")).text
