"""Views of group creation: the setup forms, the confirmation and the join card."""

from __future__ import annotations

from syrupy.assertion import SnapshotAssertion

from bot.contracts.interactions import Form
from tests.support.chat.notation import format_view
from tests.support.harness import World

CHANNEL = "#wsis-follow-up"


async def test_group_with_stakeholder_groups_is_created_with_two_forms(
    world: World, snapshot: SnapshotAssertion
) -> None:
    (ana,) = world.get_actors("Ana")
    # Slack reports the time zone. On other platforms the form asks for a city.
    world.simulation.users.timezone = "UTC"
    first = await ana.open_form("/manage", CHANNEL)
    assert format_view(first) == snapshot(name="setup-form")
    assert first.fields[0].value == "Wsis follow up"
    assert (
        await ana.submit_form(first, CHANNEL, name="WSIS Follow-up", rules="balanced", expect="refusal")
    ).error_code is not None
    second = world.last_response
    assert isinstance(second, Form)
    assert format_view(second) == snapshot(name="setup-seats")
    values = {"stakeholders": "government | civil society | youth", "stakeholders others": "Press, Islands"}
    await ana.submit_form(second, CHANNEL, **values)
    assert format_view(world.last_response) == snapshot(name="setup-done")
    assert format_view(world.get_message("uses this channel to make decisions", CHANNEL)) == snapshot(
        name="join-card-seats"
    )


async def test_simple_majority_group_is_created_with_one_form(world: World, snapshot: SnapshotAssertion) -> None:
    (ana,) = world.get_actors("Ana")
    form = await ana.open_form("/manage")
    await ana.submit_form(form, name="Tea", rules="majority")
    assert format_view(world.get_message("uses this channel to make decisions")) == snapshot
    assert world.get_message("uses this channel to make decisions").notification_text is not None
