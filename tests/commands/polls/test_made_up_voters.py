"""Members whom a coordinator has made up hide nobody's secret vote from that coordinator."""

from tests.support.harness import World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, create_group

DELEGATES = ("cleo", "dan", "eve", "fay")
MADE_UP_NAMES = " | ".join(f"Delegate {letter}, {CIVIL}" for letter in "ABCD")


async def test_secret_ballot_needs_two_voters_with_their_own_account(world: World) -> None:
    (ana,) = await create_group(world, members={"ana": GOVERNMENT})
    await ana.send(f'/member import "{MADE_UP_NAMES}"')

    refused = await ana.send('/poll "Tea?" votes:secret', expect="refusal")

    assert "at least two voters with their own chat account or email address" in refused.text


async def test_made_up_members_do_not_enlarge_a_stakeholder_group(world: World) -> None:
    ana, *_ = await create_group(world, members={**dict.fromkeys(("ana", *DELEGATES), GOVERNMENT), "ben": CIVIL})
    await ana.send(f'/member import "{MADE_UP_NAMES}"')

    refused = await ana.send('/poll "Tea?" votes:secret group_threshold:majority', expect="refusal")

    assert "very small groups" in refused.text


async def test_stakeholder_group_without_any_own_account_is_too_small(world: World) -> None:
    ana, *_ = await create_group(world, members=dict.fromkeys(("ana", *DELEGATES), GOVERNMENT))
    await ana.send(f'/member import "Delegate A, {CIVIL}"')

    refused = await ana.send('/poll "Tea?" votes:secret group_threshold:majority', expect="refusal")

    assert "very small groups" in refused.text
