"""A meeting's title and link may be too long for a button's payload. Pages prefill them all the same."""

from datetime import date

import pytest
import vobject

from tests.support.scenarios.web_members import add_web_member, create_web_group
from tests.support.web.site import Site, WebClient

LINKS = [
    pytest.param("https://example.org/j/81234567890?pwd=Abc123&from=calendar", id="usual"),
    pytest.param(f"https://example.org/{'a' * 250}", id="long"),
]


@pytest.mark.parametrize("title", ["Call", "Ежемесячное заседание"], ids=["short title", "long title"])
@pytest.mark.parametrize("link", LINKS)
async def test_cancelled_call_can_be_scheduled_again(site: Site, chair: WebClient, title: str, link: str) -> None:
    ana = site.world.get_actor("ana")
    await ana.send(f'/meet "{title}" "17 dec 14:00" link:"{link}"')
    assert "Schedule again" in (await ana.send("/meeting cancel M-1 confirmed:yes")).text
    assert "Schedule again" in (await ana.send("/meeting show M-1")).text
    form = await chair.click("Schedule again", await chair.get("/harmattan/M-1"))
    assert {title, link} <= {field.value for field in form.dom.select("input")}


@pytest.mark.parametrize("link", LINKS)
async def test_chosen_day_can_be_given_an_hour(site: Site, chair: WebClient, link: str) -> None:
    ana = site.world.get_actor("ana")
    await ana.send(f'/meet "Workshop" "17 dec, 18 dec" link:"{link}"')
    await ana.send("/vote P-1 1")
    assert any("Schedule meeting" in post for post in (await ana.send("/poll choose P-1 1")).posts)
    form = await chair.click("Schedule this time", await chair.get("/harmattan/P-1"))
    assert {"Workshop", link} <= {field.value for field in form.dom.select("input")}


async def test_poll_offers_a_time_only_without_a_live_meeting_and_follows_the_next(
    site: Site, chair: WebClient
) -> None:
    ana = site.world.get_actor("ana")
    await ana.send('/meet "Workshop" "17 dec 10:00, 18 dec 10:00"')
    await ana.send("/vote P-1 1")
    await ana.send("/poll choose P-1 1")
    await ana.send('/meeting edit M-1 "21 dec 10:00"')
    assert "Schedule this time" not in (await chair.get("/harmattan/P-1")).visible_text
    await ana.send('/meeting cancel M-1 "No room"')

    form = await chair.click("Schedule this time", await chair.get("/harmattan/P-1"))
    await chair.click("Schedule meeting", form, **{"f-when": "22 dec 15:00"})

    page = (await chair.get("/harmattan/P-1")).visible_text
    assert "Tue 22 Dec, 15:00" in page
    assert "Schedule this time" not in page


@pytest.mark.parametrize("change", ['edit M-2 "21 dec 10:00"', "cancel M-2 confirmed:yes"])
async def test_meeting_takes_the_place_of_a_chosen_day(site: Site, change: str) -> None:
    ana = await create_web_group(site)
    amina = await add_web_member(site)

    async def list_days_in_calendar() -> list[str]:
        events = vobject.readOne((await amina.get("/harmattan.ics")).text).vevent_list
        return [f"{event.dtstart.value}" for event in events if type(event.dtstart.value) is date]

    async def list_emailed_statuses(days: int) -> list[str]:
        await site.world.advance(days=days)
        parts = (part for email in site.mail_server.take_emails() for part in email.iter_attachments())
        return [
            vobject.readOne(part.get_content()).vevent.status.value
            for part in parts
            if part.get_filename() == "P-1.ics"
        ]

    for line in ('/meet "Workshop" "17 dec, 18 dec"', "/vote P-1 1", "/poll choose P-1 1"):
        await ana.send(line)
    assert await list_emailed_statuses(days=2) == ["CONFIRMED"]
    await ana.send('/meet "Workshop" "17 dec 10:00"')
    assert await list_days_in_calendar() == []
    await ana.click("Undo")
    assert await list_days_in_calendar() == ["2026-12-17"]
    await ana.send('/meet "Workshop" "17 dec 10:00"')
    assert await list_emailed_statuses(days=2) == []
    await ana.send("/poll choose P-1 2", expect="refusal")

    await ana.send(f"/meeting {change}")

    assert await list_emailed_statuses(days=12) == ["CANCELLED"], "and no reminder"
    assert await list_days_in_calendar() == []
    assert "Add to calendar" not in (await amina.get("/harmattan/P-1")).all_text
