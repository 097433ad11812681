"""Where votes belong to organisations, a chat role gives none without a coordinator."""

from tests.support.chat.cards import read_turnout
from tests.support.harness import Actor, World


async def create_forum(world: World) -> Actor:
    """Create a group with two seats: Ana's, and that of Dan, who has the role when it is linked."""
    await world.get_actor("dan").add_platform_role("@delegates")
    ana = world.get_actor("ana")
    await ana.send('/group create Forum stakeholders:"@delegates" rules:w3c-vote')
    await ana.send("/member approve @dan")
    return ana


async def count_seats(ana: Actor, question: str) -> int:
    return read_turnout((await ana.send(f'/poll "{question}"')).get_post())[1]


async def test_colleagues_who_get_the_role_wait_and_then_share_a_seat(world: World) -> None:
    ana = await create_forum(world)
    ada, ben = world.get_actors("ada", "ben")
    for actor in (ada, ben):
        await actor.add_platform_role("@delegates")

    assert await count_seats(ana, "Adopt?") == 2
    assert "approv" in (await ada.send("/vote P-1 yes", expect="any")).text
    assert "would have a vote of their own" in (await ana.send("/member approve")).text
    await ana.send("/member add @ada @ben affiliation:Benco")
    await ana.send("/member approve all:yes")
    assert await count_seats(ana, "Publish?") == 3
    assert "for Benco" in (await ben.send("/vote P-2 yes")).text


async def test_a_declined_holder_of_the_role_is_not_admitted_again(world: World) -> None:
    ana = await create_forum(world)
    ada = world.get_actor("ada")
    await ada.add_platform_role("@delegates")
    await ana.send("/member approve @ada decline:yes")

    await ada.send("/polls", expect="any")

    assert "no pending requests" in (await ana.send("/member approve")).text
    assert await count_seats(ana, "Adopt?") == 2


async def test_a_member_without_a_vote_asks_for_one_by_getting_the_role(world: World) -> None:
    ana, eve = world.get_actors("ana", "eve")
    await ana.send("/group create Forum stakeholders:none rules:w3c-vote")
    await world.get_actor("dan").add_platform_role("@delegates")
    await ana.send("/member add @delegates")
    await ana.send("/member approve @dan")
    await ana.send('/poll "Where?" options:"Geneva | Nairobi"')
    await eve.send("/vote P-1 Geneva")

    await eve.add_platform_role("@delegates")

    assert await count_seats(ana, "Adopt?") == 2
    assert "eve" in (await ana.send("/member approve")).text
    await ana.send("/member approve @eve")
    assert await count_seats(ana, "Publish?") == 3
