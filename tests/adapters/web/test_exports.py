"""The CSV files of a group's lists."""

import csv
import io
import json

import pytest

from adapters.web.services import group_files
from bot.domain.schemas import PAGE_SIZE
from tests.support.scenarios.web_members import add_web_member, create_web_group
from tests.support.web.site import Site, WebClient


@pytest.fixture
async def amina(site: Site) -> WebClient:
    """A signed-in member of a public group."""
    await create_web_group(site)
    return await add_web_member(site)


async def read_rows(client: WebClient, url: str) -> list[dict[str, str]]:
    file = await client.get(url)
    assert file.status == 200
    return list(csv.DictReader(io.StringIO(file.text.removeprefix("\ufeff"))))


async def download_csv(client: WebClient, path: str) -> list[dict[str, str]]:
    """Open a list, and download the file behind its Export CSV button."""
    page = await client.get(f"/harmattan/{path}")
    (link,) = page.dom.select("a", text="Export CSV")
    return await read_rows(client, link["href"])


async def test_action_items_keep_the_filter_and_name_assignees_and_due_dates(site: Site, amina: WebClient) -> None:
    ana = site.world.get_actor("ana")
    await ana.send('/action add "Book the room" who:"me, Amina Diallo" due:"2027-01-20 15:00 UTC" workstream:Venue')
    await ana.send('/action add "Send the budget"')
    (row,) = await download_csv(amina, "actions?search=room")
    assert set(row["assignees"].split("; ")) == {"ana", "Amina Diallo"}
    assert (row["due_at"], row["label"]) == ("2027-01-20 15:00+00:00", "Venue")
    assert (await amina.get("/harmattan/actions.csv?search=nothing")).text.count("assignees,due_at") == 1


async def test_polls_have_their_deadline_and_turnout(site: Site, amina: WebClient) -> None:
    ana = site.world.get_actor("ana")
    await ana.send('/poll open "Tea?" closes:"2027-01-20 15:00 UTC"')
    await ana.send("/vote P-1 yes")
    await ana.send('/poll open "Coffee?"')
    (row,) = await download_csv(amina, "polls?search=tea")
    assert (row["closes_at"], row["voted"], row["outcome"]) == ("2027-01-20 15:00+00:00", "1", "")


async def test_only_members_can_export_members(site: Site, amina: WebClient) -> None:
    (row,) = await download_csv(amina, "members?search=amina")
    assert (row["name"], row["role"], row["can_vote"]) == ("Amina Diallo", "member", "yes")
    assert "@" not in str(row)
    assert (await site.make_client().get("/harmattan/members.csv")).status == 404


async def test_turns_include_those_that_the_page_no_longer_shows(site: Site, amina: WebClient) -> None:
    await site.world.get_actor("ana").send('/rotation create facilitator "every day" confirmed:yes')
    await site.world.advance(days=12)
    assert not (await amina.get("/harmattan/rotation")).dom.select("[href$='/T-1']")
    rows = await download_csv(amina, "rotation")
    assert (rows[0]["id"], rows[0]["state"]) == ("T-1", "ended")
    assert rows[0]["holders"]
    assert any(row["backup"] for row in rows)
    assert not any(row["backup"] for row in await download_csv(site.make_client(), "rotation"))


async def test_meetings_and_requests_have_their_own_dates(site: Site, amina: WebClient) -> None:
    ana = site.world.get_actor("ana")
    await ana.send('/meeting schedule when:"2027-01-20 15:00 UTC" about:Plenary')
    await ana.send('/liaison send "Host us" who:anybody due:"2027-01-21 15:00 UTC"')
    (meeting,) = await download_csv(amina, "meetings")
    (request,) = await download_csv(amina, "requests")
    assert (meeting["starts_at"], request["due_at"]) == ("2027-01-20 15:00+00:00", "2027-01-21 15:00+00:00")
    combined = await read_rows(amina, "/harmattan.csv")
    assert meeting.items() <= combined[0].items()
    assert request.items() <= combined[1].items()


@pytest.mark.slow
async def test_file_ends_at_its_limit_however_many_rows_it_reads_at_once(
    site: Site, amina: WebClient, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(group_files, "MAX_EXPORT_PAGES_PER_LIST", 3)
    ids = [f"A-{number}" for number in range(1, 3 * PAGE_SIZE + 2)]
    for short_id in ids:
        await site.world.get_actor("ana").send(f'/action add "Task {short_id.lower()}"')
    *rows, notice = await read_rows(amina, "/harmattan/actions.csv?sort=id")
    assert [row["id"] for row in rows] == ids[:-1]
    assert [row["id"] for row in await read_rows(amina, notice["title"])] == ids[-1:]


async def test_long_list_says_where_it_continues(site: Site, amina: WebClient, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(group_files, "MAX_EXPORT_PAGES_PER_LIST", 1)
    for number in range(PAGE_SIZE + 1):
        await site.world.get_actor("ana").send(f'/action add "Task {number}"')
    for path in ("/harmattan/actions.csv?sort=id", "/harmattan.csv"):
        *rows, notice = await read_rows(amina, path)
        assert notice["id"] == "This file is incomplete. The list continues at:"
        rows += await read_rows(amina, notice["title"])
        assert len({row["id"] for row in rows}) == len(rows) == PAGE_SIZE + 1
    (url,) = json.loads((await amina.get("/harmattan.json")).text)["continued_at"]
    assert len(json.loads((await amina.get(url)).text)["action_items"]["items"]) == 1
