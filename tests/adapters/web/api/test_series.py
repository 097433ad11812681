"""An API client is never asked which dates it means. It says so with `series`, or gets each call's usual reach."""

from typing import Any

from tests.support.scenarios.groups import create_group
from tests.support.web.api_client import create_api_client
from tests.support.web.site import Site

WEEKLY = '"every friday 15:00"'
SATURDAY = "2026-12-05T10:00:00Z"


async def test_action_items(site: Site) -> None:
    ana, *_ = await create_group(site.world)
    client = await create_api_client(site, ana)
    calls: list[tuple[str, dict[str, Any], str | None]] = [
        ("edit", {"text": "Summary"}, "Summary"),
        ("edit", {"text": "Summary", "series": False}, "Report"),
        ("cancel", {}, None),
        ("cancel", {"series": False}, "Report"),
    ]
    number = 1
    for call, body, following in calls:
        await ana.send(f'/action "Report" @ben due:{WEEKLY}')
        await client.post(f"actions/A-{number}/{call}", body)
        if call == "edit":
            await client.post(f"actions/A-{number}/done", {})
        found = await client.get(f"actions/A-{number + 1}")
        assert (found["text"] if found.status == 200 else None) == following, (call, body)
        number += 2 if following else 1


async def test_meetings(site: Site) -> None:
    ana, *_ = await create_group(site.world)
    client = await create_api_client(site, ana)
    await ana.send(f'/meet "Report" {WEEKLY}')
    await client.post("meetings/M-1/edit", {"about": "Summary", "when": SATURDAY})
    await client.post("meetings/M-1/cancel", {})
    following = await client.get("meetings/M-2")
    assert (following["title"], following["starts_at"]) == ("Report", "2026-12-11T15:00:00Z")

    await client.post("meetings/M-2/edit", {"about": "Summary", "series": True})
    await client.post("meetings/M-2/cancel", {})
    assert (await client.get("meetings/M-3"))["title"] == "Summary"
    await client.post("meetings/M-3/cancel", {"series": True})
    assert (await client.get("meetings/M-4")).status == 404


async def test_polls(site: Site) -> None:
    ana, *_ = await create_group(site.world)
    client = await create_api_client(site, ana)
    await ana.send(f'/poll "Report" Red, Green every:{WEEKLY}')
    await client.post("polls/P-1/cancel", {"series": False})
    assert (await client.get("polls/P-1"))["opens_at"] == "2026-12-11T15:00:00Z"
    assert (await client.post("polls/P-1/cancel", {}))["state"] == "cancelled"
    assert (await client.get("polls/P-2")).status == 404


async def test_reminders(site: Site) -> None:
    ana, *_ = await create_group(site.world)
    client = await create_api_client(site, ana)
    await ana.send(f'/remind "Report" {WEEKLY}')
    moved = await client.post("reminders/N-1/edit", {"when": SATURDAY})
    assert (moved["due_at"], bool(moved["series"])) == (SATURDAY, True)
    skipped = await client.post("reminders/N-1/cancel", {"series": False})
    assert skipped["due_at"] == "2026-12-11T15:00:00Z"
    once = await client.post("reminders/N-1/edit", {"when": "2026-12-30T10:00:00Z", "every": None})
    assert (once["due_at"], once["series"]) == ("2026-12-30T10:00:00Z", None)
