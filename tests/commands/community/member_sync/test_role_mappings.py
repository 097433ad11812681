"""Role mappings: a platform role makes its holders members of a stakeholder group."""

import pytest

from bot.contracts.interactions import Form
from tests.support.chat.cards import read_turnout
from tests.support.harness import Actor, World
from tests.support.scenarios.new_groups import activate_group, read_memberships

ROLE_REQUIRED_MESSAGE = "Only @delegates and @ngo can vote in this group."


@pytest.fixture
async def ana(world: World) -> Actor:
    """The founder of a group in which four delegates and ten NGO members can vote."""
    for number in range(4):
        await world.get_actor(f"d{number}").add_platform_role("@delegates")
    for number in range(10):
        await world.get_actor(f"n{number}").add_platform_role("@ngo")
    ana = world.get_actor("ana")
    response = await ana.send('/group create "Tea" stakeholders:"@delegates, @ngo"')
    assert "15 people can vote." in response.text, "and she"
    assert "@delegates and @ngo can vote directly in this channel." in response.get_post()
    return ana


async def test_first_click_by_a_role_holder_casts_a_vote(world: World, ana: Actor) -> None:
    first, both, zoe = world.get_actors("d0", "n0", "zoe")
    await both.add_platform_role("@delegates")
    assert read_turnout((await ana.send('/poll "Adopt?"')).get_post()) == (0, 15), "who has two roles counts once"
    assert "You voted Yes (stakeholder group: delegates). You" in (await first.click("Yes")).text
    assert "You voted Yes (stakeholder group: ngo). You" in (await both.click("Yes")).text, "the earlier role"
    assert "2 of 15 voted." in (await ana.send("/poll show P-1")).text
    for rejected in (await zoe.click("Yes", expect="refusal"), await zoe.send("/join", expect="refusal")):
        assert rejected.text == ROLE_REQUIRED_MESSAGE


async def test_losing_the_role_suspends_membership_and_keeps_the_ballot(world: World, ana: Actor) -> None:
    nia, ned = world.get_actors("n0", "n1")
    await ana.send('/poll "Adopt?"')
    for actor in (nia, ned):
        assert "(stakeholder group: ngo)" in (await actor.click("Yes")).text
    await ned.add_platform_role("@delegates")
    await ned.remove_platform_role("@ngo")
    assert "Your vote has been changed to No." in (await ned.click("No")).text, "he speaks for the others now"
    await nia.remove_platform_role("@ngo")
    assert (
        await nia.send('/poll "Mine?"', expect="refusal")
    ).text == "You no longer have the role on your chat platform that is required to take part in Tea."
    assert "Yes: 1" in (await world.advance(days=8)).get_poll_outcome()
    await nia.add_platform_role("@ngo")
    await ana.send('/poll "Again?"')
    assert "You voted No (stakeholder group: ngo). You" in (await nia.click("No", on="P-2")).text


async def test_mappings_can_be_added_and_removed_and_can_grant_an_office(world: World, ana: Actor) -> None:
    yan, cho = world.get_actors("yan", "cho")
    await yan.add_platform_role("@youth")
    await cho.add_platform_role("@chairs")
    assert "1 person with the @youth role can vote." in (await ana.send("/member add @youth")).text
    await ana.send("/member role @chairs facilitator")
    await ana.send('/poll "Adopt?"')
    assert "You voted Yes (stakeholder group: youth). You" in (await yan.click("Yes")).text
    assert (
        await cho.send("/poll close P-1", expect="refusal")
    ).text != "Only ana or a facilitator can change this poll."
    assert (
        "The platform role @youth is no longer linked to this group." in (await ana.send("/member remove @youth")).text
    )
    assert "changed to No" in (await yan.click("No")).text, "the vote was open"
    await yan.send('/poll "Mine?"', expect="refusal")


async def test_role_acquired_after_opening_gives_no_vote(world: World) -> None:
    ana, ben, *late = world.get_actors("ana", "ben", "cleo", "dan", "eve")
    for actor in (ana, ben):
        await actor.add_platform_role("@ngo")
    assert "2 people can vote." in (await ana.send('/group create "Tea" stakeholders:@ngo')).text, "she counts once"
    await ana.send('/poll "First?" "in 1 day"')
    await world.advance(days=2)
    await activate_group(world)
    await ana.send('/poll "Adopt?"')
    await ana.click("No", on="P-2")
    assert read_turnout((await ben.click("No", on="P-2")).get_post()) == (2, 2)
    for actor in late:
        await world.advance(minutes=1)
        await actor.add_platform_role("@ngo")
        assert "This poll opened before you joined" in (await actor.click("Yes", on="P-2", expect="refusal")).text
    assert "eve" in (await ana.send("/member list")).text
    assert "Rejected" in (await ana.send("/poll close P-2 confirmed:yes")).get_poll_outcome()
    await ana.remove_platform_role("@ngo")
    assert read_turnout((await ana.send('/poll "Again?"')).get_post()) == (0, 5), "she was here before, and stays"


async def test_member_without_the_role_is_still_awaited(world: World) -> None:
    ana, ben = world.get_actors("ana", "ben")
    await ben.add_platform_role("@ngo")
    await ana.send('/group create "Tea" stakeholders:@ngo')
    await ana.send('/poll "First?" "in 1 day"')
    await world.advance(days=2)
    await activate_group(world)
    await ana.send('/poll "Adopt?"')
    await ana.click("Yes", on="P-2")
    await world.advance(hours=1)
    await ben.remove_platform_role("@ngo")
    assert "unless everybody has voted" in (await ana.send("/poll close P-2", expect="refusal")).text
    assert read_turnout((await ben.click("Yes", on="P-2")).get_post()) == (2, 2)


async def test_choice_between_two_roles_applies_only_to_later_polls(world: World, ana: Actor) -> None:
    both, only = world.get_actors("d0", "n1")
    await both.add_platform_role("@ngo")
    await ana.send('/poll "Adopt?"')
    await only.send("/join delegates", expect="refusal")
    await both.send("/join ngo")
    await ana.send("/member approve d0")
    assert "(stakeholder group: delegates)" in (await both.click("Yes", on="P-1")).text
    await world.advance(days=8)
    await activate_group(world)
    await both.send("/join delegates")
    assert (await read_memberships(world))["d0"].stakeholder == "ngo", "a move needs approval"
    await ana.send("/member approve d0")
    assert (await read_memberships(world))["d0"].stakeholder == "delegates"


async def test_member_can_vote_under_the_role_held_at_opening(world: World) -> None:
    ana, yan = world.get_actors("ana", "yan")
    await ana.add_platform_role("@ngo")
    await yan.add_platform_role("@youth")
    await ana.send('/group create "Tea" stakeholders:"@ngo, @youth"')
    await ana.send('/poll "First?" "in 1 day"')
    await world.advance(days=2)
    await activate_group(world)
    await ana.send('/poll "Adopt?"')
    await world.advance(hours=1)
    await yan.add_platform_role("@ngo")
    assert "You voted Yes (stakeholder group: youth). You" in (await yan.click("Yes", on="P-2")).text


async def test_deleted_role_can_be_remapped(world: World, ana: Actor) -> None:
    nia, ned, yan = world.get_actors("n0", "n1", "yan")
    await ana.send('/poll "Adopt?"')
    for actor in (nia, ned):
        await actor.click("Yes")
    await world.dispatch(world.simulation.users.delete_role("@ngo"), expect="success")
    assert "Your vote has been changed to No." in (await nia.click("No")).text, "she is still a member"
    assert (
        "The role @ngo has been deleted\nThe 10 members who had this role can still vote."
        in (await ana.send("/inbox")).text
    )
    await yan.add_platform_role("@society")
    await ned.add_platform_role("@society")
    await ana.click("Replace deleted role", expect="prompt")
    assert isinstance(world.last_response, Form)
    assert (
        "2 people with the @society role can vote."
        in (await ana.submit_form(world.last_response, role="@society")).text
    )
    assert "has been deleted" not in (await ana.send("/inbox")).text
    assert "You voted Yes (stakeholder group: ngo). You" in (await yan.click("Yes")).text
    await nia.send('/poll "Mine?"', expect="refusal")  # She has not got the new role.
    assert "Your vote has been changed to No." in (await ned.click("No")).text


async def test_removed_member_cannot_rejoin_through_a_role(world: World, ana: Actor) -> None:
    (nia,) = world.get_actors("n0")
    await ana.send('/poll "Adopt?"')
    await nia.click("Yes")
    await ana.send('/member remove n0 reason:"spam"')
    await ana.send('/poll "Again?"')
    await nia.click("No", on="P-2", expect="refusal")
