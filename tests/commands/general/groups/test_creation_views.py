"""Views of group creation: the setup forms, the confirmation and the join card."""

from __future__ import annotations

from bot.models.interactions import Form
from tests.support.expected_views import as_in_book
from tests.support.harness import World

CHANNEL = "#wsis-follow-up"


async def test_two_windows_lead_to_a_group_whose_stakeholder_groups_have_a_say(world: World) -> None:
    (ana,) = world.people("Ana")
    # Slack reports the time zone. On other platforms the form asks for a city.
    world.stage.callers.zone = "UTC"
    first = await ana.opens("/manage", CHANNEL)
    as_in_book("setup-window", first)
    assert first.fields[0].value == "Wsis follow up"
    assert (await ana.fills(first, CHANNEL, name="WSIS Follow-up", rules="balanced")).why is not None
    second = world.answer
    assert isinstance(second, Form)
    as_in_book("setup-seats", second)
    values = {"stakeholders": "government | civil society | youth", "stakeholders others": "Press, Islands"}
    assert (await ana.fills(second, CHANNEL, **values)).ok
    as_in_book("setup-done", world.answer, group="WSIS Follow-up", change={"Nairobi": "UTC"})
    as_in_book(
        "join-card-seats",
        world.card("decides here", CHANNEL),
        group="WSIS Follow-up",
        change={"Private sector; ": "", "Technical community; ": "", "Youth]]": "Youth; Press; Islands]]"},
    )


async def test_by_simple_majority_one_window_is_enough(world: World) -> None:
    (ana,) = world.people("Ana")
    form = await ana.opens("/manage")
    assert (await ana.fills(form, name="Tea", rules="majority")).ok
    as_in_book("join-card", world.card("decides here"), group="Tea")
    assert world.card("decides here").push is not None
