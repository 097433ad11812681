"""The full form for a new poll, which is the same on every platform that can refresh a form."""

from dataclasses import replace

import pytest

from bot.contracts.form_fields import fields_to_arguments
from bot.contracts.interactions import Form, Reply, Request, RequestSource
from tests.support.harness import Actor, World, format_response
from tests.support.scenarios.groups import create_group


def make_submission(actor: Actor, **values: str) -> Request:
    request = actor.make_request("/poll open")
    info = replace(request.platform_info, display=replace(request.platform_info.display, can_refresh_forms=True))
    return replace(request, line="", path="poll open", source=RequestSource.FORM, arguments=values, platform_info=info)


async def refresh_with_values(actor: Actor, **values: str) -> Form:
    form = await actor.world.app.engine.refresh_form(make_submission(actor, **values))
    assert isinstance(form, Form), format_response(form)
    return form


def list_visible_fields(form: Form) -> list[str]:
    return [field.name for field in form.fields if not field.is_advanced]


def list_unavailable_choices(form: Form) -> list[str]:
    return [choice.value for field in form.fields for choice in field.choices if choice.unavailable_reason]


async def test_fields_follow_the_method(world: World) -> None:
    ana, *_ = await create_group(world)
    assert list_visible_fields(await refresh_with_values(ana)) == ["question", "method", "text", "closes", "votes"]
    assert "threshold" in list_visible_fields(await refresh_with_values(ana, passes="other"))
    assert list_visible_fields(await refresh_with_values(ana, method="consent")) == [
        "question",
        "method",
        "text",
        "closes",
    ]
    ranked = await refresh_with_values(ana, method="ranked")
    assert list_visible_fields(ranked) == ["question", "method", "options", "closes", "votes"]
    assert ranked.find_field("seats")
    assert not ranked.find_field("budget")


async def test_every_method_has_a_preview_before_anything_is_entered(world: World) -> None:
    ana, *_ = await create_group(world)
    methods = (await refresh_with_values(ana)).find_field("method")
    assert methods
    for method in methods.choices:
        preview = (await refresh_with_values(ana, method=method.value)).preview
        assert preview
        assert preview.problem is None, method.value


@pytest.mark.parametrize(
    "values",
    [
        {"method": "vote", "passes": "each-group", "options": "Left over | From before", "seats": "x"},
        {"method": "choice", "options": "Rome | Lima", "passes": "two-thirds", "votes": "never"},
        {"method": "choice", "ballot": "approval", "options": "Rome | Lima | Oslo", "max": "2", "seats": "2"},
        {"method": "consensus", "ballot": "ranked"},
        {"method": "dots", "options": "Rome | Lima", "budget": "3"},
    ],
)
async def test_preview_is_the_card_that_is_posted_without_the_unused_values(
    world: World, values: dict[str, str]
) -> None:
    ana, *_ = await create_group(world)
    values = {"question": "Go ahead?", "closes": "in 8 days", **values}
    form = await refresh_with_values(ana, **values)
    assert form.preview
    await ana.submit_request(make_submission(ana, **values))
    assert format_response(Reply(form.preview.card)) == format_response(Reply(world.get_message("Go ahead?").blocks))


async def test_one_stakeholder_group_can_reject_a_poll_that_needs_each(world: World) -> None:
    *others, dan = await create_group(world)
    await others[0].submit_request(make_submission(others[0], question="Go ahead?", method="vote", passes="each-group"))
    for voter in others:
        await voter.send("/vote P-1 yes")
    await dan.send("/vote P-1 no")
    await world.advance(days=8)
    assert "Rejected" in (await dan.send("/poll show P-1")).text


async def test_choices_that_would_be_refused_are_unavailable(world: World) -> None:
    ana, *_ = await create_group(world)
    assert list_unavailable_choices(await refresh_with_values(ana)) == ["live"]
    assert list_unavailable_choices(await refresh_with_values(ana, binding="no")) == []
    assert "never" in list_unavailable_choices(await refresh_with_values(ana, method="consent"))


async def test_default_deadline_gives_way_to_meeting_times_and_schedules(world: World) -> None:
    ana, *_ = await create_group(world)
    form = await refresh_with_values(ana, method="availability", options="in 3 days | in 4 days")
    assert form.get_value("closes") == ""
    assert (await refresh_with_values(ana, every="every monday")).get_value("closes") == ""


async def test_another_threshold_must_be_entered(world: World) -> None:
    ana, *_ = await create_group(world)
    request = make_submission(ana, question="Go ahead?", method="vote", passes="other")
    assert "Enter the threshold" in (await ana.submit_request(request, expect="refusal")).text


@pytest.mark.parametrize("preset", ["consent", "roberts-two-thirds", "ripe-pdp", "w3c-vote", "ietf-rough-consensus"])
async def test_defaults_satisfy_the_decision_rules(world: World, preset: str) -> None:
    ana, *_ = await create_group(world, charter=preset)
    form = await refresh_with_values(ana, question="Go ahead?")
    values = fields_to_arguments({field.name: field.value for field in form.fields})
    await ana.submit_request(make_submission(ana, **values))


@pytest.mark.parametrize(
    ("preset", "selected", "others"),
    [
        ("", "Vote", []),
        ("consent", "Consensus", []),
        ("ietf-rough-consensus", "Consensus", []),
        ("un-general-assembly", "Vote", []),
    ],
)
async def test_usual_type_is_selected_and_only_published_methods_follow(
    world: World, preset: str, selected: str, others: list[str]
) -> None:
    ana, *_ = await create_group(world, charter=preset)
    field = (await refresh_with_values(ana)).find_field("method")
    assert field
    vote, consensus, _, _, _, *rest = (choice.value for choice in field.choices)
    assert field.value == {"Vote": vote, "Consensus": consensus}[selected]
    assert rest == others
