"""The group of `harbour.play` lives on from each release that saved it. save_release.py describes the files."""

import json
import lzma
import re
from collections.abc import AsyncIterator, Iterator
from datetime import datetime
from email import message_from_string
from email.message import EmailMessage
from email.policy import default
from pathlib import Path
from typing import Any

import pytest
from packaging.version import Version
from sqlmodel import select

from bot.domain.audit_chain import hash_entry
from bot.domain.audit_export import compare_with_older_log, parse_audit_file
from storage.db.database import Database
from storage.optional.meetings.minutes import MinutesCopy
from storage.services.group_export import import_group
from storage.services.migrate import migrate_database
from tests.adapters.email.imap_server import ReplyMailbox, open_reply_mailbox
from tests.storage.migration_fixtures import DATA_DIR, load_saved_database
from tests.storage.save_release import play, read_api, split_script
from tests.storage.test_released_data import NEW_SECRET_KEY, click_button, restore_saved_backup, unpack_saved_file
from tests.support.database.verification import assert_verified
from tests.support.scenarios.poll_group import list_audit_facts
from tests.support.scenarios.rotations import list_turn_holders
from tests.support.web.api_client import ApiClient
from tests.support.web.site import Site, get_email_text, open_site

pytestmark = pytest.mark.parametrize(
    "folder", sorted(DATA_DIR.glob("*/harbour")), ids=lambda folder: folder.parent.name
)
MAY_DIFFER = re.compile(r"label|explanation|summary|privacy_|[._]actions\.|M-3\.minutes|M-2\.minutes\.text")
"""The API's fields that have wording or offered commands, the empty draft of some minutes, and another as text."""
NEW_AGENDAS = re.compile(r"M-[13]\.agenda\.length|M-4\.agenda\.[1-5]\.")
"""Since 0.9.0, held meetings give their agendas. In that of M-4, an overdue task has joined "Open tasks"."""
FOLLOWING_WEEK = """
ben: /objection respond O-2 "Small boats are exempt." changes
eve: /objection withdraw O-2
ana: /vote P-3 agree
cleo: /vote P-3 agree
eve: /vote P-3 agree
ben: /vote P-4 "South > East"
cleo: /vote P-4 "South > North"
dan: /vote P-4 "North > South"
ben: /vote P-7 "cleo > dan"
eve: /vote P-7 "cleo > dan"
cleo: /vote P-8 Lima
dan: /vote P-8 Accra
ana: /meeting edit M-4 about:"Assembly" series:yes
ana: /minutes add M-1 "Two moorings were free."
ana: /minutes remove M-2 1 "Recorded in error"
ana: /action edit A-4 text:"Paint the beacons"
ana: /undo confirmed:yes
+7d
ana: /privacy anonymise "Mary Oduya" confirmed:yes
finn dm: /privacy erase confirmed:yes
"""
SECRET_VOTES = """
ana: /vote P-7 "cleo > dan"
finn: /vote P-7 "dan > cleo"
ana: /vote P-8 Accra
ben: /vote P-8 Accra
"""
SHOWN_AFTERWARDS = {
    "/poll show P-2": ("✓ Passed", "Sailors ask for them."),
    "/poll show P-3": ("✓ Passed", "4 agreed", "Small boats cannot pay."),
    "/poll show P-4": ("✓ South", "4 of 7 voted"),
    "/poll show P-7": ("✓ Elected: cleo", "4 of 7 voted", "I know the harbour."),
    "/poll show P-8": ("✓ Accra", "Lima 1"),
    "/meeting list": ("M-5 Assembly Thu 31 Dec, 14:00", "M-3 Plenary Thu 17 Dec"),
    "/minutes M-1": ("Civil society: participant 6.", "Guests: participant 8", "are full.", "Two moorings were free."),
    "/minutes M-2": ("Note 1 by ben ⟦removed by ana⟧",),
    "/action list": ("Paint the buoys · cleo", "Read the gauges · dan · Fri 1 Jan"),
    "/member list": ("cleo (facilitator until Fri 31 Dec 2027)",),
}


@pytest.fixture
def saved(folder: Path) -> dict[str, Any]:
    read = json.loads(lzma.decompress((folder / "read.json.xz").read_bytes()))
    return read | json.loads((folder / "sent.json").read_bytes())


@pytest.fixture
async def upgraded(folder: Path, saved: dict[str, Any], empty_database_url: str) -> AsyncIterator[ReplyMailbox]:
    now, database = datetime.fromisoformat(saved["saved_at"]), Database(empty_database_url)
    load_saved_database(database, folder)
    migrate_database(database, now)
    async with open_reply_mailbox(empty_database_url, start=now, CONVENOR_SECRET_KEY=saved["secret_key"]) as mailbox:
        yield mailbox


def iter_values(value: Any, path: str) -> Iterator[tuple[str, Any]]:
    """Yield the plain values in some JSON, and the lengths of its lists, with their paths."""
    if isinstance(value, dict):
        for key, item in value.items():
            yield from iter_values(item, f"{path}.{key}")
    elif isinstance(value, list):
        yield f"{path}.length", len(value)
        yield from iter_values(dict(enumerate(value)), path)
    else:
        yield path, value


def find_email(saved: dict[str, Any], question: str) -> EmailMessage:
    """Return Kaja's first email about a poll."""
    emails = (message_from_string(text, policy=default) for text in saved["emails"])
    return next(email for email in emails if question in get_email_text(email))


async def list_changes(site: Site, saved: dict[str, Any]) -> list[str]:
    """List the values that the API gives differently than the release did. It may add fields."""
    api = ApiClient(site.make_client(), saved["api_token"])
    changes = []
    for path, before in saved["api"].items():
        now = dict(iter_values(await read_api(site.world, api, path), path))
        changes += [
            f"{field}: {value!r} -> {now.get(field, 'missing')!r}"
            for field, value in iter_values(before, path)
            if now.get(field, ...) != value and not MAY_DIFFER.search(field)
        ]
    return changes


async def assert_life_goes_on(site: Site, saved: dict[str, Any]) -> None:
    """Finish what was open, let a week pass, and correct and erase older records."""
    world = site.world
    await world.advance(seconds=0)
    copies = await world.read_db(lambda tx: tx.exec(select(MinutesCopy.text)).all())
    assert saved["api"]["meetings/M-1"]["minutes"]["text"] in copies
    for name, button in (("ben", "P-2 Yes"), ("cleo", "P-2 Yes"), ("dan", "P-3 Agree"), ("ben", "M-1 View minutes")):
        await click_button(world.get_actor(name), saved["buttons"][button])
    await play(site, FOLLOWING_WEEK)

    for line, parts in SHOWN_AFTERWARDS.items():
        text = (await world.get_actor("ben").send(line)).text
        assert not [part for part in parts if part not in text], text
    assert (await list_turn_holders(world))[:6] == ["ana", "ben", "cleo", "dan", "ana", "ben"]
    await assert_verified(world)


@pytest.mark.ci
async def test_upgrade_changes_nothing_that_was_read_or_sent(
    folder: Path, upgraded: ReplyMailbox, saved: dict[str, Any]
) -> None:
    site, browser = upgraded.site, upgraded.site.make_client()
    assert not (await site.world.advance(seconds=0)).posts
    assert not site.mail_server.take_emails()
    changes = await list_changes(site, saved)
    if Version(folder.parent.name) < Version("0.9.0"):
        changes = [change for change in changes if not NEW_AGENDAS.search(change.partition(": ")[0])]
        planned = await read_api(site.world, ApiClient(browser, saved["api_token"]), "meetings/M-4")
        first, _, *polls, last = (item["title"] for item in saved["api"]["meetings/M-4"]["agenda"])
        assert [item["title"] for item in planned["agenda"]] == [first, *polls, "Open tasks", last]
    assert changes == []
    minutes_hash = hash_entry(saved["api"]["meetings/M-1"]["minutes"]["text"])
    (approval,) = await list_audit_facts(site.world, "meeting.minutes_approved")
    assert approval["sha256"] == minutes_hash
    older = parse_audit_file(saved["log"])
    log = parse_audit_file((await browser.get("/harbour/record.json")).text)
    assert compare_with_older_log(log, older) == len(older.chain_hashes)

    await upgraded.send_reply(find_email(saved, "Publish the tide tables?"), "Yes")
    assert (await upgraded.wait_for_email())["Subject"].startswith("Vote recorded")
    (link,) = re.findall(r"(?s)Where do we meet\?.*?(/in/\S+)", get_email_text(find_email(saved, "Where do we meet?")))
    await browser.click("Accra", await browser.get(link))
    await click_button(site.world.get_actor("eve"), saved["buttons"]["P-8 Accra"])

    await assert_life_goes_on(site, saved)
    assert "Accra. 5 votes." in (await site.world.get_actor("ben").send("/poll show P-8")).text


@pytest.mark.slow
async def test_backup_is_restored(folder: Path, saved: dict[str, Any], empty_database_url: str, tmp_path: Path) -> None:
    now = datetime.fromisoformat(saved["saved_at"])

    await restore_saved_backup(folder, empty_database_url, now, tmp_path, saved["secret_key"])

    async with open_site(empty_database_url, start=now, CONVENOR_SECRET_KEY=saved["secret_key"]) as site:
        await play(site, SECRET_VOTES)  # Secret ballots start again.
        await assert_life_goes_on(site, saved)


@pytest.mark.slow
async def test_export_is_imported(folder: Path, saved: dict[str, Any], empty_database_url: str, tmp_path: Path) -> None:
    group = import_group(
        unpack_saved_file(folder / "export.db.xz", tmp_path),
        Database(empty_database_url),
        transfer_key=saved["transfer_key"],
        secret_key=NEW_SECRET_KEY,
        on_progress=lambda done, total: None,
    )

    assert group.audit_head == saved["exported_audit_head"]
    now = datetime.fromisoformat(saved["exported_at"])
    async with open_site(empty_database_url, start=now, CONVENOR_SECRET_KEY=NEW_SECRET_KEY) as site:
        await play(site, split_script()[1])
        await assert_life_goes_on(site, saved)
