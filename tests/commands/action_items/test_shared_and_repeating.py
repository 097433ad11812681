"""Action items for each of several people, repeating ones, and pasted lists."""

import re

import pytest

from tests.support.harness import World
from tests.support.scenarios.groups import create_group


async def test_only_the_rest_are_reminded_and_the_last_part_completes_it(world: World) -> None:
    ana, ben, cleo, _ = await create_group(world)
    await ana.send('/action "Biography" @ben @cleo friday')
    assert "Still to do: cleo" in (await ben.send("/action done A-1")).text
    await ben.send("/action done A-1", expect="refusal")
    await ben.send("/action done A-1 everyone:yes", expect="refusal")
    await ben.send("/action assign A-1 @ben", expect="refusal")
    await ana.send("/action remind A-1 @ben", expect="refusal")
    assert "Biography" not in (await ben.send("/action list mine")).text
    later = await world.advance(days=2)
    assert later.list_dms("cleo")
    assert not later.list_dms("ben") + later.list_dms("ana")
    await cleo.send("/action done A-1")
    assert (await world.advance(days=1)).list_dms("ana")[0].startswith("Biography\nAction item completed")


async def test_one_assignee_can_be_enough(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/action "Book" @ben @cleo each:no')
    assert (await ben.send("/action done A-1")).text.startswith("Completed:")


async def test_item_returns_when_the_last_pending_assignee_declines(world: World) -> None:
    ana, ben, cleo, _ = await create_group(world)
    await ana.send('/action "Biography" @ben @cleo')
    await ben.send("/action done A-1")
    assert "assigned to ana" in (await cleo.send("/action decline A-1")).text
    await cleo.click("Undo")
    assert "1 of 2 done" in (await ana.send("/action show A-1")).text


async def test_any_members_note_reaches_the_creator_and_the_assignee(world: World) -> None:
    ana, _, cleo, _ = await create_group(world)
    await ana.send('/action "Draft" @ben')
    await cleo.send('/action note A-1 "Use the template"')
    later = await world.advance(days=1)
    for name in ("ana", "ben"):
        assert "Use the template" in "".join(later.list_dms(name))


@pytest.mark.postgres
async def test_extension_does_not_move_the_next_date(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/action "Report" @ben every friday')
    await ben.send('/action edit A-1 due:"14 dec"')
    await world.advance(days=4)
    assert "next one is due Fri 11 Dec" in (await ben.send("/action done A-1")).text
    assert "next one is due Fri 18 Dec" in (await ben.send("/action done A-2")).text
    assert "no longer repeats" in (await ana.send("/action cancel A-3 series:yes")).text


async def test_neglected_series_waits_until_one_is_done(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/action "Water" due:daily')
    await world.advance(days=6)
    await ana.send("/action show A-6", expect="refusal")
    assert "next one is due Mon 7 Dec" in (await ana.send("/action done A-5")).text


async def test_repeated_time_is_read_in_the_zone_in_which_it_is_shown(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send("/settings zone:Europe/Zurich")
    assert "Thu 3 Dec, 10:00" in (await ana.send('/action "Call" @ben due:"every thursday 10:00"')).text
    await ana.send("/action edit A-1 every:hourly", expect="refusal")


async def test_pasted_list_is_saved_once_after_its_preview(world: World) -> None:
    ana, *_ = await create_group(world)
    lines = "- Ben to draft it by Friday.\n\n2. Write to the regulator\nBook a room @cleo @dan 10 dec"
    preview = await ana.submit_form(await ana.open_form("/action import"), items=lines)
    assert re.search("Draft it +ben · Fri 4 Dec", preview.text)
    assert re.search("Write to the regulator +.Unassigned", preview.text)
    await ana.send("/action show A-1", expect="refusal")
    assert "3 action items added" in (await ana.click("Add all 3")).text
    assert "nothing more was changed" in (await ana.click("Add all 3")).text
    await ana.send("/action show A-4", expect="refusal")


async def test_pasted_list_without_a_preview_names_its_doubtful_rows(world: World) -> None:
    ana, *_ = await create_group(world)
    doubtful = ["@zed to sing", "Zed: dance", "Pria to ask", "Run by 30 feb", "Run by frday"]
    reply = await ana.send("/action import confirmed:yes Ben to draft it\n" + "\n".join(doubtful))
    assert "6 action items added" in reply.text
    assert all(f"! {line}" in reply.text for line in doubtful)


async def test_form_keeps_an_untouched_due_date_and_removes_an_emptied_one(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/action "Draft" today 15:00')
    await world.advance(days=1)
    form = await ana.open_form("/action edit A-1")
    await ana.submit_form(form, text="Write", due=form.get_value("due"))
    assert "Tue 1 Dec, 15:00" in (await ana.send("/action show A-1")).text
    assert "no due date" in (await ana.submit_form(await ana.open_form("/action edit A-1"), due="")).text


@pytest.mark.parametrize(
    ("arguments", "edit", "due", "following"),
    [
        ('due:"10 dec"', "every:weekly", "Thu 10 Dec", "Thu 17 Dec"),
        ('due:"10 dec"', 'due:"every friday"', "Fri 4 Dec", "Fri 11 Dec"),
        ("", "every:friday", "Fri 4 Dec", "Fri 11 Dec"),
        ("every:friday", "every:monday", "Mon 7 Dec", "Mon 14 Dec"),
        ("every:friday", 'every:monday due:"9 dec"', "Wed 9 Dec", "Mon 14 Dec"),
        ("every:friday", 'every:monday due:"4 dec"', "Mon 7 Dec", "Mon 14 Dec"),
    ],
)
async def test_new_schedule_moves_an_item_unless_it_has_its_own_date(
    world: World, arguments: str, edit: str, due: str, following: str
) -> None:
    ana, *_ = await create_group(world)
    await ana.send(f'/action add "Report" {arguments}')
    await ana.send(f"/action edit A-1 {edit}")
    assert due in (await ana.send("/action show A-1")).text
    assert f"next one is due {following}" in (await ana.send("/action done A-1")).text


@pytest.mark.parametrize("line", ['/action add "Water" every:', '/remind "Water" to:@ben when:'])
async def test_nothing_repeats_for_others_twice_a_day(world: World, line: str) -> None:
    ana, *_ = await create_group(world)
    assert "once a day" in (await ana.send(f'{line}"FREQ=DAILY;BYHOUR=9,17;BYMINUTE=0"', expect="refusal")).text
