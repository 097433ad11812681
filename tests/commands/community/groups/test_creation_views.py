"""Views of group creation: the setup forms, the confirmation and the join card."""

from syrupy.assertion import SnapshotAssertion

from adapters.console.users import make_console_channel
from bot.contracts.interactions import Reply
from bot.rendering.plain_text import list_numbered_buttons
from tests.support.chat.notation import format_view
from tests.support.harness import World

CHANNEL = "#wsis-follow-up"


async def test_founder_is_asked_whom_they_represent_and_then_gets_the_checklist(
    world: World, snapshot: SnapshotAssertion
) -> None:
    (ana,) = world.get_actors("Ana")
    # Slack reports the time zone. On other platforms the form asks for a city.
    world.simulation.users.timezone = "UTC"
    first = await ana.open_form("/manage", CHANNEL)
    assert format_view(first) == snapshot(name="setup-form")
    assert first.fields[0].value == "Wsis follow up"
    await ana.submit_form(first, CHANNEL, **{field.name: field.value for field in first.fields})
    assert format_view(world.last_response) == snapshot(name="setup-question")
    assert isinstance(world.last_response, Reply)
    government, *_ = list_numbered_buttons(world.last_response.blocks)  # The join card has the same labels.
    click = world.simulation.users.make_click_request("Ana", government, make_console_channel("Ana", CHANNEL))
    assert format_view(await world.dispatch(click)) == snapshot(name="setup-done")
    assert format_view(world.get_message("uses this channel to make decisions", CHANNEL)) == snapshot(
        name="join-card-seats"
    )


async def test_group_with_a_cleared_list_gets_the_checklist_at_once(world: World, snapshot: SnapshotAssertion) -> None:
    (ana,) = world.get_actors("Ana")
    form = await ana.open_form("/manage")
    await ana.submit_form(form, name="Tea", rules="majority", stakeholders="")
    assert format_view(world.last_response) == snapshot(name="setup-done")
    assert format_view(world.get_message("uses this channel to make decisions")) == snapshot
    assert world.get_message("uses this channel to make decisions").notification_text is not None
