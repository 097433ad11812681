"""Views of joining, join approval and member removal."""

from syrupy.assertion import SnapshotAssertion

from bot.contracts.interactions import Form, Reply
from bot.domain.members import JoinPolicy
from tests.support.chat.notation import format_view, render_notation
from tests.support.harness import World
from tests.support.scenarios.groups import FOUNDER_ONLY, create_group
from tests.support.scenarios.new_groups import activate_group


def render_last_reply(world: World) -> list[str]:
    """Return the last reply in the notation of the approved views."""
    assert isinstance(world.last_response, Reply)
    return render_notation(world.last_response)


async def test_one_click_joins_the_group(world: World, snapshot: SnapshotAssertion) -> None:
    ana, ben = world.get_actors("Ana", "Ben")
    await ana.send('/group create "Tea"')
    await ben.click("Civil society")
    assert format_view(world.last_response) == snapshot
    await ben.send("/join", expect="refusal")
    assert render_last_reply(world) == [
        "You are already a member. Your stakeholder group is civil society.",
        "[Change stakeholder group] [Leave group]",
    ]
    await ben.click("Change stakeholder group", expect="prompt")
    assert render_notation(world.last_response)[:2] == [
        "= Change stakeholder group",
        "Stakeholder group: <select: government; private sector; civil society; technical community>",
    ]


async def test_bare_join_command_asks_for_the_stakeholder_group(world: World) -> None:
    ana, ben = world.get_actors("Ana", "Ben")
    await ana.send('/group create "Tea"')
    await ben.send("/join")
    assert render_last_reply(world) == [
        "Join Tea to take part in its polls.",
        "[[Join as|Government; Private sector; Civil society; Technical community]]",
    ]
    await ben.click("Government")


async def test_added_member_is_welcomed_on_their_first_click(world: World) -> None:
    ana, ben = world.get_actors("Ana", "Ben")
    await ana.send('/group create "Tea"')
    await ana.send("/member add @Ben government")
    await ana.send('/poll open "More tea?"')
    await ben.click("Yes", on="P-1")
    assert render_last_reply(world)[0] == "**Welcome.** Ana has added you to Tea."
    await ben.click("No", on="P-1")
    assert "Welcome" not in render_last_reply(world)[0]


async def test_approval_view_shows_the_matching_invitation(world: World, snapshot: SnapshotAssertion) -> None:
    (ana,) = await create_group(world, name="Tea WG", members=FOUNDER_ONLY)
    await activate_group(world, join_policy=JoinPolicy.APPROVED)
    await ana.send('/member import "Kaja Petersen, government, facilitator"')
    (kaja,) = world.get_actors("Kaja Petersen")
    await kaja.send("/join civil society")
    await ana.send("/member approve")
    assert isinstance(world.last_response, Reply)
    assert format_view(world.last_response.blocks[1:]) == snapshot


async def test_many_joins_are_summarized_in_one_line(world: World, snapshot: SnapshotAssertion) -> None:
    (ana,) = await create_group(world, name="Tea WG", members=FOUNDER_ONLY)
    await activate_group(world, join_policy=JoinPolicy.OPEN)
    for person in world.get_actors(*(f"p{number}" for number in range(6))):
        await person.send("/join government")
    await ana.send("/inbox")
    assert isinstance(world.last_response, Reply)
    assert format_view(world.last_response.blocks[1:3]) == snapshot


async def test_removal_form_matches_approved_view(world: World, snapshot: SnapshotAssertion) -> None:
    (ana,) = await create_group(world, name="Tea WG", members=FOUNDER_ONLY)
    await activate_group(world, join_policy=JoinPolicy.OPEN)
    await world.get_actor("hal").send("/join government")
    await ana.send("/member show @hal")
    await ana.click("Remove", expect="prompt")
    assert isinstance(world.last_response, Form)
    assert format_view(world.last_response) == snapshot


async def test_applicant_appears_in_the_coordinators_inbox(world: World) -> None:
    (ana,) = await create_group(world, name="Tea WG", members=FOUNDER_ONLY)
    await activate_group(world, join_policy=JoinPolicy.APPROVED)
    (ben,) = world.get_actors("Ben")
    await ben.click("Join")
    await ben.click("Government")
    assert render_last_reply(world) == ["! ana has been asked to approve your request to join."]
    (pending_line,) = [line for line in (await ana.send("/inbox")).text.splitlines() if "has asked to join" in line]
    assert pending_line == "Ben has asked to join"
    await ana.click("Approve")
    assert render_last_reply(world) == ["**Approved:** Ben (government)"]
