"""Pages save and show the dates that they name. The clock starts on Tuesday 1 December 2026, at 09:00 UTC."""

import pytest
from sqlmodel import select

from storage.action_items.tables import ActionItem
from storage.optional.meetings.meetings import MeetingTemplate
from storage.reminders import Reminder
from tests.support.scenarios.groups import create_group
from tests.support.web.page_crawl import sign_in_as
from tests.support.web.site import Site, WebClient, WebPage


async def open_form(site: Site, path: str, label: str) -> tuple[WebClient, WebPage]:
    client = await sign_in_as(site, "ana")
    return client, await client.click(label, await client.get(f"/~1/{path}"))


async def choose_schedule(client: WebClient, form: WebPage, key: str) -> WebPage:
    name = form.dom.get("select[name^=repeat-]")["name"]
    return await client.click("Save", form, expect="any", **{name: key})


@pytest.mark.parametrize(
    ("line", "edit", "path", "column"),
    [
        ('/meet "Call" "{}"', "/meeting series M-1", "M-1", MeetingTemplate.series),
        ('/remind "Call" "{}" to:group', "/reminder edit N-1", "reminders", Reminder.series),
        ('/action "Call" @ben due:"{}"', "/action edit A-1", "A-1", ActionItem.series),
    ],
    ids=["meeting", "reminder", "action"],
)
async def test_another_frequency_keeps_the_zone_and_the_days(
    site: Site, line: str, edit: str, path: str, column: object
) -> None:
    ana, *_ = await create_group(site.world)
    await ana.send(line.format("every monday 21:00"))
    await ana.send(f'{edit} skip:"21 dec" until:"4 jan"')
    await ana.send("/settings zone:Asia/Tokyo")
    before = await site.world.read_db(lambda tx: tx.exec(select(column)).one())
    await choose_schedule(*await open_form(site, path, "Edit"), "fortnight")
    after = await site.world.read_db(lambda tx: tx.exec(select(column)).one())
    assert after.recurrence.rule == before.recurrence.rule.replace("WEEKLY", "WEEKLY;INTERVAL=2")
    assert (after.breaks, after.last_day) == (before.breaks, before.last_day)


async def test_the_menu_names_the_hour_that_is_kept_and_the_reply_offers_a_free_date(site: Site) -> None:
    ana, *_ = await create_group(site.world)
    await ana.send('/meet "Call" "every thursday 14:00"')
    await ana.send('/meeting series M-1 skip:"10 dec"')
    client, form = await open_form(site, "M-1", "Edit series")
    assert form.dom.get("option[value=friday]").text == "Every Friday at 14:00"
    await client.click("Hold it", await choose_schedule(client, form, "friday"))
    assert "Fri 11 Dec, 14:00" in (await ana.send("/meeting list")).text


async def test_a_due_reminder_is_listed_with_the_date_that_has_come(site: Site) -> None:
    ana, *_ = await create_group(site.world)
    await ana.send('/remind "Send the invoice" "every month on the 3rd at 9:00"')
    await site.world.advance(days=3)
    page = await (await sign_in_as(site, "ana")).get("/~1/reminders")
    assert "Dec" in page.dom.get("#N-1 .date").text
