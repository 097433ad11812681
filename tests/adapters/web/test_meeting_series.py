"""A series' coming dates on its page, in the API and in the calendar file, which another library reads."""

from datetime import UTC, datetime

import vobject

from tests.support.scenarios.web_members import add_web_member, create_web_group
from tests.support.web.api_client import create_api_client
from tests.support.web.site import Site, WebClient


async def read_calendar(member: WebClient) -> dict[str, tuple[str, str, int]]:
    """Return each event's start in UTC, status and sequence by its id, earliest first."""
    calendar = vobject.readOne((await member.get("/harmattan.ics")).text)
    return {
        event.uid.value: (f"{event.dtstart.value:%d %b %H:%M}", event.status.value, int(event.sequence.value))
        for event in calendar.vevent_list
    }


async def test_date_stays_one_event_when_it_is_planned_moved_or_cancelled(site: Site) -> None:
    ana = await create_web_group(site)
    amina = await add_web_member(site)
    await ana.send('/meet "Call" "every thursday 14:00 Europe/Paris"')
    before = await read_calendar(amina)
    uids = {start: uid for uid, (start, *_) in before.items()}
    assert len(before) == 26
    assert {"25 Mar 13:00", "01 Apr 12:00"} <= uids.keys(), "summer time"

    for line in ('date "17 dec"', 'edit M-2 "18 dec"', 'date "24 dec"', 'cancel M-3 "Holiday"'):
        await ana.send(f"/meeting {line}")
    after = await read_calendar(amina)
    moved, cancelled = uids["17 Dec 13:00"], uids["24 Dec 13:00"]
    assert (after[moved][:2], after[cancelled][:2]) == (("18 Dec 13:00", "CONFIRMED"), ("24 Dec 13:00", "CANCELLED"))
    assert all(after[uid][2] > before[uid][2] for uid in (moved, cancelled))

    await site.world.advance_to(datetime(2026, 12, 4, tzinfo=UTC))
    assert before.keys() <= (await read_calendar(amina)).keys()


async def test_later_date_is_planned_from_the_list_or_through_the_api(site: Site) -> None:
    ana = await create_web_group(site)
    amina = await add_web_member(site)
    await ana.send('/meet "Call" "every thursday 14:00"')
    page = await amina.get("/harmattan/meetings")
    assert len(page.dom.select("button", text="Plan this date")) == 5
    visitor = await site.make_client().get("/harmattan/meetings")
    assert "7 Jan" in visitor.visible_text
    assert not visitor.dom.select("button", text="Plan this date")
    assert (await amina.click("Plan this date", page)).dom.get("title").text.startswith("M-2")

    client = await create_api_client(site, ana)
    first, *_ = (await client.get("meetings/upcoming"))["later_dates"]
    planned = await client.post("meetings/dates", {"when": first["starts_at"], "meeting": first["next_meeting_id"]})
    assert (planned["id"], planned["starts_at"]) == ("M-3", "2026-12-17T14:00:00Z")
    assert (await client.post("meetings/dates", {"when": "2026-12-18T14:00:00Z"}, expect="refusal")).status == 422
