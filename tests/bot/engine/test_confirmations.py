"""Confirmations, undo and command menus, tested with the sample feature."""

from collections.abc import AsyncIterator
from functools import partial

import pytest

from bot.blocks import Button
from bot.contracts.interactions import Form, Reply, Response
from bot.errors import ErrorCode
from bot.framework.buttons import make_command_menu
from bot.framework.registry import Registry
from bot.i18n import Text
from commands.community.account.feature import feature as account_feature
from tests.support.harness import Actor, World, format_response
from tests.support.samples import sample_feature
from tests.support.scenarios.sample_group import get_sample_group_id, list_sample_audit_kinds


@pytest.fixture
async def sample_world(pooled_database_url: str) -> AsyncIterator[World]:
    """Provide the sample feature together with the account commands, which include `undo`."""
    world = World(
        pooled_database_url,
        partial(sample_feature.make_tea_room, registry=Registry((sample_feature.feature, account_feature))),
    )
    await world.simulation.open()
    yield world
    await world.simulation.close()


@pytest.fixture
async def warm_cup(sample_group: list[Actor]) -> list[Actor]:
    """Ana and Ben, after Ben has warmed a cup, so that he sees the buttons Undo and Break."""
    _, ben = sample_group
    await ben.send("/tea cup")
    assert (await ben.send("/tea warm C-1")).text == "C-1: tea warm\n[1] Undo  [2] Break"
    return sample_group


async def dispatch_click(world: World, name: str, label: str) -> Response:
    """Click a visible button and return the engine's raw response, which may be a form."""
    match = world.simulation._find_button(name, label, "")
    assert match is not None
    button, view = match
    return await world.dispatch(world.simulation.users.make_click_request(name, button, view.channel))


# Confirmations


async def test_declining_a_confirmation_changes_nothing(sample_world: World, warm_cup: list[Actor]) -> None:
    _, ben = warm_cup
    prompt = await ben.click("Break", expect="prompt")
    assert prompt.error_code is ErrorCode.INCOMPLETE
    assert prompt.text == "A broken cup stays broken.\n[1] Break it  [2] Keep it"
    declined = await ben.click("Keep it")
    assert (declined.ok, declined.text) == (True, "Nothing was changed.")
    assert "tea.break" not in await list_sample_audit_kinds(sample_world)


async def test_confirming_opens_a_form_for_missing_values_and_then_executes(
    sample_world: World, warm_cup: list[Actor]
) -> None:
    _, ben = warm_cup
    await ben.click("Break", expect="prompt")
    await sample_world.restart()
    form = await dispatch_click(sample_world, "ben", "Break it")
    assert isinstance(form, Form)
    assert [field.name for field in form.fields] == ["reason"]
    assert "tea.break" not in await list_sample_audit_kinds(sample_world)
    assert (await ben.submit_form(form, reason="It had a crack.")).text == "C-1: tea break"


async def test_line_corrected_in_a_form_still_needs_confirmation(
    sample_world: World, sample_group: list[Actor]
) -> None:
    ana, _ = sample_group
    assert (await ana.send("/tea demolish walls:9", expect="refusal")).error_code is ErrorCode.MALFORMED
    form = await dispatch_click(sample_world, "ana", "Edit")
    assert isinstance(form, Form)
    assert (await ana.submit_form(form, walls="3", expect="refusal")).text.startswith("Nothing will be left.")
    await ana.click("Pull the house down")


async def test_typed_command_skips_confirmation_unless_it_is_mandatory(warm_cup: list[Actor]) -> None:
    ana, ben = warm_cup
    assert (await ben.send('/tea break C-1 "It had a crack."')).text == "C-1: tea break"
    prompt = await ana.send("/tea demolish", expect="prompt")
    assert prompt.text == "Nothing will be left.\n[1] Pull the house down  [2] Keep it"
    assert (await ana.click("Pull the house down")).text == "Done: tea demolish"
    assert (await ana.send("/tea demolish confirmed:no", expect="prompt")).error_code is ErrorCode.INCOMPLETE
    assert (await ana.send("/tea demolish confirmed:yes")).text == "Done: tea demolish"


async def test_invalid_command_is_rejected_before_confirmation(warm_cup: list[Actor]) -> None:
    _, ben = warm_cup
    assert (await ben.send("/tea demolish", expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    await ben.send("/tea house Assam", "#assam")
    assert (await ben.send("/tea demolish group:Nowhere", expect="refusal")).error_code is ErrorCode.NOT_FOUND


async def test_confirmation_expires_after_a_day(sample_world: World, sample_group: list[Actor]) -> None:
    ana, _ = sample_group
    await ana.send("/tea demolish", expect="prompt")
    await sample_world.advance(hours=25)
    assert (await ana.click("Pull the house down", expect="refusal")).error_code is ErrorCode.NOT_FOUND
    assert "tea.demolish" not in await list_sample_audit_kinds(sample_world)


# Undo


async def test_undo_button_runs_the_inverse_command(warm_cup: list[Actor]) -> None:
    _, ben = warm_cup
    assert (await ben.click("Undo")).text == "Undone. C-1: tea cool"


async def test_typed_undo_reverts_the_last_command_once(sample_world: World, warm_cup: list[Actor]) -> None:
    ana, ben = warm_cup
    await ben.send("/tea cup")
    await ben.send("/tea warm C-2")
    assert (await ana.send("/undo confirmed:yes", expect="refusal")).error_code is ErrorCode.NOT_FOUND
    await sample_world.restart()
    request = ben.make_request("/undo confirmed:yes", id="twice")
    first, again = await sample_world.dispatch(request), await sample_world.dispatch(request)
    assert first == again
    assert (await list_sample_audit_kinds(sample_world)).count("tea.cool") == 1
    assert (
        await ben.send("/undo confirmed:yes", expect="refusal")
    ).text == "Your last action cannot be undone with this command."


async def test_undo_is_per_group_and_expires_after_a_day(sample_world: World, warm_cup: list[Actor]) -> None:
    _, ben = warm_cup
    await ben.send("/tea house Assam", "#assam")
    assert (await ben.send("/undo confirmed:yes", "#assam", expect="refusal")).error_code is ErrorCode.NOT_FOUND
    await sample_world.advance(hours=25)
    assert (await ben.send("/undo confirmed:yes", expect="refusal")).error_code is ErrorCode.NOT_FOUND


# Menus


@pytest.mark.usefixtures("sample_group")
async def test_selecting_a_menu_command_acts_like_clicking_its_button(sample_world: World) -> None:
    group = (("group", str(await get_sample_group_id(sample_world))),)
    buttons = (Button(Text("Sip"), "tea sip", group), Button(Text("Brew"), "tea brew"))
    menu = make_command_menu(Text("Choose"), buttons)

    async def click(button: Button) -> Response:
        return await sample_world.dispatch(
            sample_world.simulation.users.make_click_request("ben", button, sample_feature.make_channel())
        )

    sip, brew = [await click(menu.make_option_button(option)) for option in menu.options]
    assert format_response(sip) == "Done: tea sip"
    assert isinstance(brew, Form)
    assert brew.path == "tea brew"
    invalid = await click(Button(Text("Odd"), menu.path, ((menu.param_name, "sip"),)))
    assert isinstance(invalid, Reply)
    assert invalid.error_code is ErrorCode.UNKNOWN_COMMAND
