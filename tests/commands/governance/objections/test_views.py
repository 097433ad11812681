"""Views of raising, responding to and resolving an objection."""

from syrupy.assertion import SnapshotAssertion

from bot.contracts.interactions import Form
from tests.support.chat.notation import format_view
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, create_group
from tests.support.scenarios.pending_items import get_pending_item
from tests.support.snapshot import cached_setup

PROPOSAL, REASON = "Adopt the draft on rural access?", "The chapter on prices is missing."


@cached_setup
async def open_consent_poll(world: World, charter: str = "") -> list[Actor]:
    """Open Ana's consent poll. Ben is a facilitator, and Chloé and Dan are members."""
    actors = await create_group(
        world, members={"ana": GOVERNMENT, "ben": PRIVATE, "chloé": CIVIL, "dan": CIVIL}, charter=charter
    )
    await actors[0].send("/member role @ben facilitator")
    await actors[0].send(f'/poll open "{PROPOSAL}" method:consent')
    return actors


async def test_object_button_opens_a_form_that_casts_the_vote(world: World, snapshot: SnapshotAssertion) -> None:
    ana, _, chloe, _ = await open_consent_poll(world)
    await chloe.click("Object", on="P-1", expect="prompt")
    assert format_view(world.last_response) == snapshot(name="object-form")
    assert isinstance(world.last_response, Form)
    await chloe.submit_form(world.last_response, text=REASON, resolve="Add the chapter.")
    assert format_view(world.last_response) == snapshot(name="objected")
    assert format_view(world.get_message("P-1")) == snapshot(name="poll-consent")
    inbox_item = await get_pending_item(world, ana, "has objected")
    assert format_view(inbox_item) == snapshot(name="objection-asks")


async def test_objector_is_asked_whether_the_response_resolves_it(world: World, snapshot: SnapshotAssertion) -> None:
    ana, _, chloe, _ = await open_consent_poll(world)
    await chloe.send(f'/object P-1 "{REASON}"')
    await ana.send("/objection show O-1")
    await ana.click("Respond", expect="prompt")
    assert format_view(world.last_response) == snapshot(name="answer-form")
    assert isinstance(world.last_response, Form)
    await ana.submit_form(world.last_response, text="Chapter 4 has them now.", resolution="changes")
    answered = await get_pending_item(world, chloe, "Response to your objection")
    assert format_view(answered) == snapshot(name="objection-answered")
    response = await chloe.send("/objection resolve O-1")
    assert response.text == (
        f"Marked as resolved: “{REASON}” Do you now agree with the proposal?\n[1] Agree  [2] Stand aside  [3] Undo"
    )
    assert "Blocked" not in response.get_post()


async def test_each_objection_command_has_the_expected_reply(world: World) -> None:
    ana, ben, chloe, dan = await open_consent_poll(world, "consent")
    await chloe.send(f'/object P-1 "{REASON}"')
    response = await dan.send("/object O-1 support confirmed:yes")
    assert response.text == ("You also object. You are counted as objecting unless you cast a different vote.")
    assert f"chloé and 1 other person have objected. “{REASON}”" in response.get_post()
    await dan.send("/objection withdraw O-1")
    await ana.send('/objection respond O-1 "No." unchanged')
    response = await chloe.send("/object O-1 open")
    assert response.text == "Your objection remains open."
    assert f"chloé has maintained their objection. “{REASON}”" in response.get_post()
    response = await ben.send('/object O-1 overrule "Page 4 has the prices."')
    assert response.text == (
        f"Objection overruled: “{REASON}” Saved: “Page 4 has the prices.” chloé will be notified.\n[1] Undo"
    )
    assert "Blocked" not in response.get_post()
    assert "Overruled by ben: Page 4 has the prices." in (await dan.send("/object O-1")).text
