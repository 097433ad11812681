"""Confirmations, undo and command menus, tested with the sample feature."""

from __future__ import annotations

from collections.abc import AsyncIterator
from functools import partial

import pytest

from bot.blocks import Button
from bot.errors import ErrorCode
from bot.framework.buttons import make_command_menu
from bot.framework.registry import Registry
from bot.i18n import Text
from bot.models.interactions import Form, Reply, Response
from commands.general import account
from tests.support import sample_feature
from tests.support.harness import Actor, World, text_of
from tests.support.scenarios.sample_group import house, kinds, open_house
from tests.support.snapshot import played_once


@pytest.fixture
async def tearoom(story_url: str) -> AsyncIterator[World]:
    """Provide the sample feature together with the account commands, which include `undo`."""
    world = World(
        story_url, partial(sample_feature.build, registry=Registry((sample_feature.feature, account.feature)))
    )
    await world.stage.open()
    yield world
    await world.stage.close()


@played_once
async def warmed(world: World) -> tuple[Actor, Actor]:
    """Have Ben warm a cup, so that he sees the buttons Undo and Break. Return Ana and Ben."""
    ana, ben = await open_house(world)
    await ben.says("/tea cup")
    assert (await ben.says("/tea warm C-1")).text == "C-1: tea warm\n[1] Undo  [2] Break"
    return ana, ben


async def pressed(world: World, name: str, label: str) -> Response:
    """Click a visible button and return the engine's raw response, which may be a form."""
    match = world.stage._button(name, label, "")
    assert match is not None
    button, view = match
    return await world.sends(world.stage.callers.presses(name, button, view.place, None))


# Confirmations


async def test_a_press_asks_first_and_no_changes_nothing(tearoom: World) -> None:
    _, ben = await warmed(tearoom)
    prompt = await ben.presses("Break")
    assert prompt.why is ErrorCode.INCOMPLETE
    assert prompt.text == "A broken cup stays broken.\n[1] Break it  [2] Keep it"
    declined = await ben.presses("Keep it")
    assert (declined.ok, declined.text) == (True, "Nothing was changed.")
    assert "tea.break" not in await kinds(tearoom)


async def test_yes_asks_for_what_is_missing_and_does_it(tearoom: World) -> None:
    _, ben = await warmed(tearoom)
    await ben.presses("Break")
    await tearoom.restarts()
    form = await pressed(tearoom, "ben", "Break it")
    assert isinstance(form, Form)
    assert [field.name for field in form.fields] == ["reason"]
    assert "tea.break" not in await kinds(tearoom)
    assert (await ben.fills(form, reason="It had a crack.")).text == "C-1: tea break"


async def test_a_line_that_is_mended_in_a_window_is_asked_about_too(tearoom: World) -> None:
    ana, _ = await open_house(tearoom)
    assert (await ana.says("/tea demolish walls:9")).why is ErrorCode.MALFORMED
    form = await pressed(tearoom, "ana", "Edit")
    assert isinstance(form, Form)
    assert (await ana.fills(form, walls="3")).text.startswith("Nothing will be left.")
    assert (await ana.presses("Pull the house down")).ok


async def test_a_typed_line_acts_at_once_but_where_it_always_asks(tearoom: World) -> None:
    ana, ben = await warmed(tearoom)
    assert (await ben.says('/tea break C-1 "It had a crack."')).text == "C-1: tea break"
    prompt = await ana.says("/tea demolish")
    assert prompt.text == "Nothing will be left.\n[1] Pull the house down  [2] Keep it"
    assert (await ana.presses("Pull the house down")).text == "Done: tea demolish"
    assert (await ana.says("/tea demolish sure:no")).why is ErrorCode.INCOMPLETE
    assert (await ana.says("/tea demolish sure:yes")).text == "Done: tea demolish"


async def test_nobody_is_asked_what_would_be_refused(tearoom: World) -> None:
    _, ben = await warmed(tearoom)
    assert (await ben.says("/tea demolish")).why is ErrorCode.NOT_ALLOWED
    await ben.says("/tea house Assam", "#assam")
    assert (await ben.says("/tea demolish group:Nowhere")).why is ErrorCode.NOT_FOUND


async def test_a_question_is_answered_within_a_day(tearoom: World) -> None:
    ana, _ = await open_house(tearoom)
    await ana.says("/tea demolish")
    await tearoom.passes(hours=25)
    assert (await ana.presses("Pull the house down")).why is ErrorCode.NOT_FOUND
    assert "tea.demolish" not in await kinds(tearoom)


# Undo


async def test_undo_is_the_button_of_the_opposite_command(tearoom: World) -> None:
    _, ben = await warmed(tearoom)
    assert (await ben.presses("Undo")).text == "Undone. C-1: tea cool"


async def test_typed_undo_presses_the_last_one_once(tearoom: World) -> None:
    ana, ben = await warmed(tearoom)
    await ben.says("/tea cup")
    await ben.says("/tea warm C-2")
    assert (await ana.says("/undo")).why is ErrorCode.NOT_FOUND
    await tearoom.restarts()
    request = ben.request("/undo", id="twice")
    first, again = await tearoom.sends(request), await tearoom.sends(request)
    assert first == again
    assert (await kinds(tearoom)).count("tea.cool") == 1
    assert (await ben.says("/undo")).text == "There is no Undo for what you did last."


async def test_each_group_has_its_own_undo_and_a_day_for_it(tearoom: World) -> None:
    _, ben = await warmed(tearoom)
    await ben.says("/tea house Assam", "#assam")
    assert (await ben.says("/undo", "#assam")).why is ErrorCode.NOT_FOUND
    await tearoom.passes(hours=25)
    assert (await ben.says("/undo")).why is ErrorCode.NOT_FOUND


# Menus


async def test_to_pick_a_command_is_to_press_its_button(tearoom: World) -> None:
    await open_house(tearoom)
    group = (("group", str(await house(tearoom))),)
    buttons = (Button(Text("Sip"), "tea sip", group), Button(Text("Brew"), "tea brew"))
    menu = make_command_menu(Text("Choose"), buttons)

    async def click(button: Button) -> Response:
        return await tearoom.sends(
            tearoom.stage.callers.presses("ben", button, sample_feature.channel(), None)
        )

    sip, brew = [await click(menu.picking(option)) for option in menu.options]
    assert text_of(sip) == "Done: tea sip"
    assert isinstance(brew, Form)
    assert brew.path == "tea brew"
    invalid = await click(Button(Text("Odd"), menu.path, ((menu.param, "sip"),)))
    assert isinstance(invalid, Reply)
    assert invalid.why is ErrorCode.UNKNOWN_COMMAND
