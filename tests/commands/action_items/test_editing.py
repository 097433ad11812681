"""Changing an action item, and undoing the change."""

import pytest

from bot.errors import ErrorCode
from tests.commands.action_items.test_action_items import assign_item_to_ben
from tests.support.harness import World
from tests.support.scenarios.groups import FOUNDER_ONLY, create_group
from tests.support.scenarios.poll_group import list_audit_kinds


@pytest.mark.parametrize(
    ("line", "expected_reply"),
    [
        ("/action done A-1", "Completed: “Draft the summary”"),
        ("/action cancel A-1", "Cancelled: “Draft the summary”"),
        ("/action edit A-1 monday", "Draft the summary is now due Mon 7 Dec."),
        ("/action assign A-1 @cleo", "Draft the summary is now assigned to cleo"),
        ('/action add "Book the room"', "Book the room was added"),
    ],
)
async def test_every_change_can_be_undone(world: World, line: str, expected_reply: str) -> None:
    ana, *_ = await assign_item_to_ben(world)
    before = (await ana.send("/action list")).text
    assert (await ana.send(line)).text.startswith(expected_reply)
    await ana.click("Undo")
    assert (await ana.send("/action list")).text == before


async def test_unquoted_command_prefills_the_form(world: World) -> None:
    ana, *_ = await assign_item_to_ben(world)
    response = await ana.send("/action book the room @ben friday", expect="prompt")
    assert response.error_code is ErrorCode.INCOMPLETE
    assert 'due:friday who:@ben text:"book the room"' in response.text


async def test_undo_restores_a_due_date_in_the_past(world: World) -> None:
    _, ben, *_ = await assign_item_to_ben(world)
    await world.advance(days=5)
    await ben.send("/action edit A-1 monday")
    await ben.send("/undo confirmed:yes")
    assert "Fri 4 Dec" in (await ben.send("/action show A-1")).text


async def test_more_time_button_offers_extensions(world: World) -> None:
    _, ben, *_ = await assign_item_to_ben(world)
    await ben.send("/action show A-1")
    response = await ben.send("/action postpone A-1")
    assert "[1] 1 day  [2] 3 days  [3] 1 week  [4] Choose another date" in response.text
    assert "is now due Fri 11 Dec" in (await ben.click("1 week")).text
    response = await ben.click("Choose another date", expect="prompt")
    assert response.error_code is ErrorCode.INCOMPLETE


async def test_completion_note_is_stored_with_the_item(world: World) -> None:
    _, ben, cleo, _ = await assign_item_to_ben(world)
    await ben.send("/action done A-1")
    assert (await ben.click("Add result", expect="prompt")).error_code is ErrorCode.INCOMPLETE
    await ben.send('/action done A-1 note:"The printer has it"')
    shown = (await cleo.send("/action show A-1")).text
    assert "Result: The printer has it" in shown
    assert "Only ben, ana or a facilitator can change this action item." in shown
    assert await list_audit_kinds(world, "A-1") == ["action.added", "action.completed", "action.completed"]


async def test_text_can_be_edited(world: World) -> None:
    _, ben, *_ = await assign_item_to_ben(world)
    form = await ben.open_form("/action edit A-1")
    assert (form.get_value("text"), form.get_value("due")) == ("Draft the summary", "2026-12-04")
    response = await ben.submit_form(form, text="Draft a page")
    assert response.text.startswith("Draft a page was updated")
    assert "Draft a page" in response.get_post()


async def test_only_owner_creator_or_facilitator_can_change_an_item(world: World) -> None:
    ana, ben, cleo, dan = await assign_item_to_ben(world)
    response = await cleo.send("/action done A-1", expect="refusal")
    assert response.error_code is ErrorCode.NOT_ALLOWED
    assert response.text == "Only ben, ana or a facilitator can change this action item."
    response = await ben.send("/action cancel A-1", expect="refusal")
    assert response.text == "Only ana or a facilitator can cancel this action item. You can reassign it instead."
    eve, zed = world.get_actors("eve", "zed")
    await eve.send("/member join civil role:observer")
    assert (await eve.send("/action done A-1", expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    assert (await zed.send("/action done A-1", expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    assert "Draft the summary" in (await zed.send("/action show A-1")).text
    await ana.send("/member role @dan facilitator")
    for line in ('/action edit A-1 "Draft a page"', "/action edit A-1 monday", "/action cancel A-1"):
        await dan.send(line)


async def test_one_command_changes_several_items_atomically(world: World) -> None:
    ana, *_ = await create_group(world, members=FOUNDER_ONLY)
    for text in ("Book", "Print", "Send"):
        await ana.send(f'/action "{text}"')
    assert (await ana.send("/action done A-1, A-2 and A-3", expect="refusal")).text.startswith(
        "Mark as done: A-1, A-2 and A-3?"
    )
    assert (await ana.click("Mark as done")).text.count("Completed:") == 3
    assert (await ana.send("/action reopen A-1 A-9", expect="refusal")).error_code is ErrorCode.NOT_FOUND
    assert "Book" not in (await ana.send("/action list")).text, "nothing was opened again"


async def test_text_and_due_date_are_edited_and_undone_together(world: World) -> None:
    _, ben, *_ = await assign_item_to_ben(world)
    response = await ben.send('/action edit A-1 "Draft a page" due:"11 december"')
    assert "Draft a page is now due Fri 11 Dec" in response.text
    assert (await ben.click("Undo")).text == "Undone. Draft the summary is as it was before."
    assert "Fri 4 Dec" in (await ben.send("/action show A-1")).text
