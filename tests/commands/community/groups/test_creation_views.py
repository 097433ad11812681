"""Views of group creation: the setup forms, the confirmation and the join card."""

from __future__ import annotations

from bot.contracts.interactions import Form
from tests.support.chat.expected_views import assert_matches_view
from tests.support.harness import World

CHANNEL = "#wsis-follow-up"


async def test_group_with_stakeholder_groups_is_created_with_two_forms(world: World) -> None:
    (ana,) = world.get_actors("Ana")
    # Slack reports the time zone. On other platforms the form asks for a city.
    world.simulation.users.timezone = "UTC"
    first = await ana.open_form("/manage", CHANNEL)
    assert_matches_view("setup-window", first)
    assert first.fields[0].value == "Wsis follow up"
    assert (
        await ana.submit_form(first, CHANNEL, name="WSIS Follow-up", rules="balanced", expect="refusal")
    ).error_code is not None
    second = world.last_response
    assert isinstance(second, Form)
    assert_matches_view("setup-seats", second)
    values = {"stakeholders": "government | civil society | youth", "stakeholders others": "Press, Islands"}
    await ana.submit_form(second, CHANNEL, **values)
    assert_matches_view("setup-done", world.last_response, group="WSIS Follow-up", replacements={"Nairobi": "UTC"})
    assert_matches_view(
        "join-card-seats",
        world.get_message("uses this channel to make decisions", CHANNEL),
        group="WSIS Follow-up",
        replacements={
            "Private sector; ": "",
            "Technical community; ": "",
            "Youth]]": "Youth; Press; Islands]]",
        },
    )


async def test_simple_majority_group_is_created_with_one_form(world: World) -> None:
    (ana,) = world.get_actors("Ana")
    form = await ana.open_form("/manage")
    await ana.submit_form(form, name="Tea", rules="majority")
    assert_matches_view("join-card", world.get_message("uses this channel to make decisions"), group="Tea")
    assert world.get_message("uses this channel to make decisions").notification_text is not None
