"""Every later version opens the data of each release, and understands the buttons and links that it sent.

Version 0.4.0 wrote the files in `tests/data/0.4.0`, so never change them. `database.json` gives each table's columns,
and then its rows. On Tuesday 1 December 2026, the group Harmattan has:

- P-1, a consensus poll to which Cleo objects, and P-2, a secret ballot in which Ana and Ben have chosen Accra;
- R-1, a rotation that begins on Monday;
- two action items that are due on Friday, one for Ben and one for Cleo;
- a reminder for Ana on Thursday, and a digest for the channel on Friday;
- Kaja, who has been invited by email, and the card of P-3, which is still in the outbox.

`notifications.json` has Kaja's cookie, and the links of three later emails. She had accepted, and been given A-1.
`backup.db.xz` is a backup of that moment. `export.db.xz` was made a week later, once the secret ballot had closed.

Version 0.5.0 wrote `tests/data/0.5.0`, which has what it stores differently: the result of P-1 with a broken tie and
an entered vote, a turn of R-1 that moved for a stand-in, and the links of Kaja's invitation and of her email about P-2.
Its folder `meetings` has the series "Call", in progress, whose next meeting was edited, cancelled, restored and edited
again. It also has the series "Board", whose first meeting is cancelled, and a single meeting.

Versions 0.5.0 and 0.6.0 each wrote a folder `monsoon`, with the database, a backup and an export of a group that has:

- two weekly rotations. The next facilitator has accepted, and the next scribe has been asked;
- the weekly meeting "Plenary" at the office, with the budget on the agenda of M-2;
- P-1, in which Ana has voted Yes;
- P-2, a secret ballot in which Ana and Ben have chosen Accra. It was opened after the export.

In 0.6.0, the facilitators' stakeholder groups have an order, and M-2 has its own place, chair and note-taker. Eve is a
non-voting member. Kaja has voted No by a link, and her receipt waits for the mail server.

The group in `0.6.0/waiting` has made its first decision. Cleo has agreed to P-2, an open consensus poll. Five strangers
have chosen Pizza in P-3, so Kim's choice of Salad awaits approval. Ben will miss the first four days of three monthly
turns. Cleo has been asked to cover T-1 as chair, Dan has agreed to cover R-2, and the offer of R-3 has moved to Ana.

In `0.6.1`, the call M-1 has just ended without minutes, and Cleo was its note-taker. `sent.json` has the buttons of its
card and of its minutes. Everybody has been reminded of tomorrow's M-2, which has a chair and an agenda.

In `0.7.0`, Amina takes part by email, and has voted from a Spanish browser in Bogota. Monday's M-1 was adjourned with
nothing written, and its minutes were emailed. Cleo has previewed a write-up of Tuesday's M-2, and Ana has just saved
one of Wednesday's M-3. `sent.json` has their **Save** and **Undo**. Everybody has been told of tomorrow's M-4.

In `0.7.1`, the record P-1 counts Cleo under "all", although she was away. Amina has been emailed the minutes of M-2,
which have only a note. Ana has previewed a write-up of M-3 that lists "Ben (joined late)". Ben has had his reminder,
and everybody has been told of tomorrow's M-4. `sent.json` has Ana's **Save**, and the **Yes** of the secret ballot P-2,
from its card and from a page that Amina has open.

In `0.7.2`, it is Friday 18 December in the public group Monsoon. The weekly "Plenary" has held M-1 and M-2, its M-3 is
cancelled, and M-6 has moved from Thursday 24 to Wednesday 23 December. M-1 was adjourned, resumed and adjourned again.
Its approved minutes have struck notes and a correction. Nobody chaired M-2, M-4 had a named chair, M-5 was entered
afterwards, and M-9 is in progress. `sent.json` has the minutes as members and the public read them. The time poll P-2
booked M-7, which has moved since. M-8 was scheduled by hand at a time of the open P-3. P-4 closes after its best time.
"""

import json
import lzma
import re
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import replace
from datetime import datetime, timedelta
from hashlib import sha256
from pathlib import Path
from typing import Any

import pytest

from bot.addresses import ChannelRef
from bot.app.restore import restore_backup, stage_backup
from bot.contracts.interactions import Form, Request, RequestSource
from bot.domain.audit_chain import hash_entry
from bot.domain.audit_export import parse_audit_file
from bot.framework.payloads import decode_payload
from bot.system import VirtualClock
from storage.db.database import MIGRATIONS_DIR, Database
from storage.groups import groups
from storage.optional.meetings import meetings
from storage.rotation import turns
from storage.services.group_export import import_group
from storage.services.migrate import migrate_database
from storage.session import UnitOfWork
from tests.storage.migration_fixtures import DATA_DIR, load_saved_database
from tests.support.database.verification import assert_verified
from tests.support.harness import Actor, World
from tests.support.scenarios.poll_group import list_audit_facts
from tests.support.scenarios.rotations import list_turn_holders
from tests.support.scenarios.web_sessions import NEEDS_SESSION, sign_in
from tests.support.web.site import Site, WebPage, get_email_text, open_site, parse_email_html

FIRST_RELEASE = DATA_DIR / "0.4.0"
MONSOON_VERSIONS = ("0.5.0", "0.6.0")
RELEASED_MIGRATIONS = {
    "0016": "2e839807dc67c728801cf79dd838a38d45a95fbb89bcc91b73310aceac73f0d1",
    "0017": "f8dc9b571b95bbd254535ce7c1ca4c9f49003588e0f72b7ec3a0d243a83dbc8a",
    "0018": "d853e32b03f2628ea8ec2cd8d728bc7f158ad9573784ac56836405efd8298ecb",
    "0019": "6c66e321840681c7587f9748747dcb03677cc644e13217b3886cbc2f265b243f",
    "0020": "66883bd561464eb25ebc7a53234d7c89d4bbde6aa75bcdb79f8d6ad52af2462c",
    "0021": "d643f424491482ef6d0cfe0f301960e09052efbdd51b287045bdf6121a38a9c6",
    "0022": "8947e461af9808307e604a0e7fb8a68eddb98b9170d3237b6c305ec1471198f7",
    "0023": "0b15e2d5d4a20b5ebb24813e7efc3752dd60e8e607b37fd2ee5d9910ad1046ca",
    "0024": "ac2ae3e58a0dd37ceea80b98d54f7261ce7f19d53f3a439418207c1d8abbaafc",
    "0025": "f9f4fcb1ef57c31f2642d0cb6e7bef14d25248a8c57b10aff7c7f2fdb99dadd3",
    "0026": "9b26c46630ddb3f40cb6f1e57bfa5ef9e9dfe731bc29dfd65f30cb5e0d4ef6a3",
    "0027": "60ead0f8f249609adc3ffc6dccc85e03fba2986a0994b7ae2bd21e0d3c580efc",
    "0028": "09c761f3169c1bc724eb937bc1bfe3a718501c700a3b11d1309b823099a37311",
    "0029": "28a312e73706a8ca789e9348b74e387e54232ab0dfc4e8afe653d839693da7d5",
    "0030": "6d422f49c34dd5b0c27ee30d12073a9cf031fbcf0558d36fe7724191e0a50c78",
    "0031": "d53936bc44d6e6bf394b65d1ea142cfaa5a7e4608ada71f4be9eaf5835894b60",
    "0032": "dfe2f62ff5a49e6798ea87a4175318a5d9c87d8afe743e5b1222553fa1886511",
    "0033": "b33689a5b9caf60f6cdb9731f6bd19bf6cb88aeb5b8b017d018fccdc1d669883",
    "0034": "f8c91ccca97259b751f0c83c4af0ab61e04700a6a5892fc25bd5ed44dd437635",
    "0035": "cdb4e2602d944f8a622ad7deb68ec715894ae80c4b675fec70cadd7c8059648a",
    "0036": "d2d60c8282aa318eca979e342b7314d914b4eba4772e542881d84a1fcb514ccb",
    "0037": "d66d0325cd467cb061ab46876add9b6214fbb5686cd996351410f32867c454dc",
    "0038": "f93b45b1a979cda7f6b3819230dad17b24f2d731252ef5c88e079aef579eac7d",
    "0039": "0ebce8a10198f1ea4bfe23f0d83b2eee4f7ed3f5243a51d6c7dd9e876bb79750",
    "0040": "824ae90035471166447d08027d5bdfe1fe7f7c33a6c8f8ae60e459cff0200ea4",
    "0041": "3b9955cb12751a0e4ad85126dde8eb8faaa29c2dc645478108b275667abe1cac",
    "0042": "7b8d72bbcfa76089a6d46ee0d3b21eb98da3d0040a9b4a7c5aed5eb46bbb847f",
    "0043": "1205ce3d63fd1a78fd04cc6f53d5c96d19e857d73cadba99a8c339e93facc86d",
    "0044": "c6d0b1f6b30cc07c5c039709756b2abeef8e02fb01293f874e92ba20c9dddc76",
    "0045": "d7eed2ba727246d050969551841324e82c8cb780ae5eb3c7d6e0f3e230e76dd5",
    "0046": "3a43450bd4adda60f0aafef446742a1bcab40a3939ce2b02aa21fd0c39ef376e",
    "0047": "bfcace3b6723a985ad4aa6d44c04916b9b5515af1f9734f8065c7d0143596f4f",
    "0048": "96c09316fd88acda02e4ec8eec40c81e77a422f8be106fd1d7f0d04428efa21c",
    "0049": "603158c6bccec5412853c4f6f0e2ec9ad723bd2e4dd7505b67e26a62a0581836",
}
"""The SHA-256 checksum of each migration that has been released."""
NEW_SECRET_KEY = "the-key-of-the-server-to-which-the-group-moves"
TRANSFER_KEY = "key-Fj_GiSaYCRFa4osUZScITA"
EXPORTED_AUDIT_HEAD = "26-385f0141f561e9a77c85e5fb8a60dcaf9f60ab642a7d20482e27d0c0c01d066f"


@pytest.fixture(autouse=True)
def without_wake_up_check(monkeypatch: pytest.MonkeyPatch) -> None:
    """Earlier releases sent some notices under other keys or versions, which the check would take for unsent."""
    monkeypatch.delenv("CONVENOR_CHECK_WAKE_UPS", raising=False)


def test_released_migrations_never_change() -> None:
    for revision, checksum in RELEASED_MIGRATIONS.items():
        (file,) = MIGRATIONS_DIR.glob(f"{revision}_*.py")
        source = file.read_text(encoding="utf-8")
        assert sha256(source.encode()).hexdigest() == checksum, f"Revert {file.name}, and add a new migration instead."


@pytest.mark.ci
@pytest.mark.postgres
async def test_backup_of_0_4_0_is_restored(empty_database_url: str, tmp_path: Path) -> None:
    sent = json.loads((FIRST_RELEASE / "sent.json").read_bytes())
    now = datetime.fromisoformat(sent["saved_at"]) + timedelta(days=1)

    await restore_saved_backup(FIRST_RELEASE, empty_database_url, now, tmp_path)

    async with open_site(empty_database_url, start=now, CONVENOR_SECRET_KEY=sent["secret_key"]) as site:
        ben, cleo = site.world.get_actors("ben", "cleo")
        assert "The figures are old." in (await ben.send("/poll show P-1")).text
        for voter in (ben, cleo):  # The secret ballot has started again.
            await voter.send("/vote P-2 Lima")
        await site.world.advance(days=7)
        assert "✓ Lima" in (await ben.send("/poll show P-2")).text
        await assert_verified(site.world)


@pytest.mark.ci
@pytest.mark.postgres
async def test_export_of_0_4_0_is_imported(empty_database_url: str, tmp_path: Path) -> None:
    group = import_group(
        unpack_saved_file(FIRST_RELEASE / "export.db.xz", tmp_path),
        Database(empty_database_url),
        transfer_key=TRANSFER_KEY,
        secret_key=NEW_SECRET_KEY,
        on_progress=lambda done, total: None,
    )

    assert group.audit_head == EXPORTED_AUDIT_HEAD
    now = datetime.fromisoformat("2026-12-08T12:00Z")
    async with open_site(empty_database_url, start=now, CONVENOR_SECRET_KEY=NEW_SECRET_KEY) as site:
        assert "Accra. 2 votes." in (await site.world.get_actor("ben").send("/poll show P-2")).text
        week = await site.world.advance(days=7)
        assert "cleo (private sector) facilitates" in "\n".join(week.channel_posts)
        await assert_verified(site.world)


@pytest.mark.ci
@pytest.mark.postgres
async def test_work_that_began_in_0_4_0_continues(empty_database_url: str) -> None:
    sent = json.loads((FIRST_RELEASE / "sent.json").read_bytes())
    now = datetime.fromisoformat(sent["saved_at"])
    database = Database(empty_database_url)
    load_saved_database(database, FIRST_RELEASE)

    migrate_database(database, now)

    async with open_site(empty_database_url, start=now, CONVENOR_SECRET_KEY=sent["secret_key"]) as site:
        world = site.world
        ben, cleo = world.get_actors("ben", "cleo")
        assert any("Still in the outbox?" in post for post in (await world.advance(seconds=0)).channel_posts)

        await click_button(ben, sent["agree_button"])
        await click_button(ben, sent["done_button"])
        await click_button(cleo, sent["lima_button"])
        browser = site.make_client()
        await browser.click("Accra", await browser.get(sent["email_link"]))

        week = await world.advance(days=7)
        posts = "\n".join(week.channel_posts)
        assert "Accra: 3\nLima: 1" in posts
        assert "The figures are old." in (await ben.send("/poll show P-1")).text
        assert "Digest for Harmattan" in posts
        assert "ben (civil society) facilitates" in posts
        assert "Call the venue" in "\n".join(week.list_dms("ana"))
        assert "Write the agenda" in "\n".join(week.list_dms("cleo"))
        assert "Book the room" not in "\n".join(week.list_dms("ben"))
        await assert_verified(world)


async def test_notifications_of_0_4_0_answer_their_items_and_sign_nobody_in(empty_database_url: str) -> None:
    sent = json.loads((FIRST_RELEASE / "sent.json").read_bytes())
    emails = json.loads((FIRST_RELEASE / "notifications.json").read_bytes())
    now = datetime.fromisoformat(sent["saved_at"])
    database = Database(empty_database_url)
    load_saved_database(database, FIRST_RELEASE)
    migrate_database(database, now)

    async with open_site(empty_database_url, start=now, CONVENOR_SECRET_KEY=sent["secret_key"]) as site:
        browser = site.make_client()
        await browser.click("Accept invitation", await browser.get(sent["email_link"]))
        await site.world.get_actor("ana").send("/action assign A-1 Kaja")

        async def open_link(email: str, label: str) -> WebPage:
            await site.world.advance_to(datetime.fromisoformat(emails[email]["sent_at"]))
            return await browser.get(emails[email]["links"][label])

        assert (await browser.click("Accra", await open_link("daily_message", "Read and vote"))).toast
        assert (await browser.click("Confirm: Mark as done", await open_link("daily_message", "Mark as done"))).toast
        assert (await browser.click("Agree", await open_link("digest", "Read and respond"))).toast
        assert NEEDS_SESSION in (await open_link("digest", "Open the full digest")).visible_text
        result = (await open_link("result", "Put to a vote")).visible_text
        assert "Publish the report?" in result
        assert NEEDS_SESSION in result
        await browser.click("Stop all emails", await open_link("result", "Unsubscribe"))
        assert not browser.http.cookie_jar
        assert (await browser.get("/inbox", Cookie=f"convenor={emails['session_cookie']}")).status == 403


@pytest.mark.ci
@pytest.mark.postgres
async def test_work_that_began_in_0_5_0_continues(empty_database_url: str) -> None:
    folder = DATA_DIR / "0.5.0"
    sent = json.loads((folder / "sent.json").read_bytes())
    now = datetime.fromisoformat(sent["saved_at"])
    database = Database(empty_database_url)
    load_saved_database(database, folder)

    migrate_database(database, now)

    async with open_site(empty_database_url, start=now, CONVENOR_SECRET_KEY=sent["secret_key"]) as site:
        ana = site.world.get_actor("ana")
        result = (await ana.send("/poll show P-1")).text
        assert "A tie was broken" in result
        assert "1 vote was entered" in result

        await sign_in(site, sent["invitation_link"])
        browser = site.make_client()
        assert (await browser.click("Yes", await browser.get(sent["poll_link"]))).toast

        running_and_offered = (await list_turn_holders(site.world))[:2]
        assert "Scribe" in "\n".join((await site.world.advance(days=2)).channel_posts)
        await ana.send("/rotation edit R-1 announce:no")  # This replans.
        assert (await list_turn_holders(site.world))[:2] == running_and_offered
        await assert_verified(site.world)


@pytest.mark.postgres
async def test_series_of_0_5_0_keep_the_details_of_their_latest_meetings(empty_database_url: str) -> None:
    now = datetime.fromisoformat("2026-12-01T10:05Z")
    database = Database(empty_database_url)
    load_saved_database(database, DATA_DIR / "0.5.0/meetings")

    migrate_database(database, now)

    async with open_site(empty_database_url, start=now) as site:
        ana = site.world.get_actor("ana")
        assert "Office" in (await ana.send("/meeting show M-1")).text
        await ana.send("/meeting series M-1 duration:45")  # The call in progress shares its series with the next.
        await site.world.advance(days=11)
        upcoming = await site.world.read_db(lambda tx: meetings.list_upcoming(tx, 1, 10))
        assert [(row.short_id, row.title, row.link, row.duration_minutes) for row in upcoming] == [
            ("M-5", "Plenary", "Hall", 45),  # An Undo had left it cancelled.
            ("M-7", "Board", "Library", 60),
            ("M-3", "Retreat", "", 60),
        ]
        assert upcoming[-1].template_id is None
        await assert_verified(site.world)


@pytest.mark.ci
@pytest.mark.postgres
@pytest.mark.parametrize("version", MONSOON_VERSIONS)
async def test_turns_meetings_and_polls_continue_after_an_upgrade(version: str, empty_database_url: str) -> None:
    folder = DATA_DIR / version / "monsoon"
    sent = json.loads((folder / "sent.json").read_bytes())
    now = datetime.fromisoformat(sent["saved_at"])
    database = Database(empty_database_url)
    load_saved_database(database, folder)

    migrate_database(database, now)

    async with open_site(empty_database_url, start=now, CONVENOR_SECRET_KEY=sent["secret_key"]) as site:
        await assert_monsoon_continues(site.world, sent)
        assert "Accra. 2 votes." in (await site.world.get_actor("ana").send("/poll show P-2")).text


@pytest.mark.ci
@pytest.mark.postgres
@pytest.mark.parametrize("version", MONSOON_VERSIONS)
async def test_backup_of_a_later_release_is_restored(version: str, empty_database_url: str, tmp_path: Path) -> None:
    folder = DATA_DIR / version / "monsoon"
    sent = json.loads((folder / "sent.json").read_bytes())
    now = datetime.fromisoformat(sent["saved_at"])

    await restore_saved_backup(folder, empty_database_url, now, tmp_path)

    async with open_site(empty_database_url, start=now, CONVENOR_SECRET_KEY=sent["secret_key"]) as site:
        await assert_monsoon_continues(site.world, sent)


@pytest.mark.ci
@pytest.mark.postgres
@pytest.mark.parametrize("version", MONSOON_VERSIONS)
async def test_export_of_a_later_release_is_imported(version: str, empty_database_url: str, tmp_path: Path) -> None:
    folder = DATA_DIR / version / "monsoon"
    sent = json.loads((folder / "sent.json").read_bytes())
    now = datetime.fromisoformat(sent["saved_at"])

    group = import_group(
        unpack_saved_file(folder / "export.db.xz", tmp_path),
        Database(empty_database_url),
        transfer_key=sent["transfer_key"],
        secret_key=NEW_SECRET_KEY,
        on_progress=lambda done, total: None,
    )

    assert group.audit_head == sent["exported_audit_head"]
    async with open_site(empty_database_url, start=now, CONVENOR_SECRET_KEY=NEW_SECRET_KEY) as site:
        await assert_monsoon_continues(site.world, sent)


@pytest.mark.ci
@pytest.mark.postgres
async def test_receipt_chair_and_listed_order_of_0_6_0_are_kept(empty_database_url: str) -> None:
    folder = DATA_DIR / "0.6.0/monsoon"
    sent = json.loads((folder / "sent.json").read_bytes())
    now = datetime.fromisoformat(sent["saved_at"])
    database = Database(empty_database_url)
    load_saved_database(database, folder)

    migrate_database(database, now)

    async with open_site(empty_database_url, start=now, CONVENOR_SECRET_KEY=sent["secret_key"]) as site:
        await site.world.advance(hours=1)
        subjects = [email["Subject"] for email in site.mail_server.take_emails()]
        assert "Your vote was recorded: Publish the report?" in subjects

        (meeting,) = await site.world.read_db(lambda tx: meetings.list_upcoming(tx, 1, 10))
        assert (meeting.link, meeting.chair_number, meeting.note_taker_number) == ("Hotel", 2, 3)

        await site.world.advance(days=14)
        assert await list_turn_holders(site.world) == [*sent["facilitators"], "ben", "cleo"]


@asynccontextmanager
async def open_upgraded_site(folder: Path, url: str) -> AsyncIterator[Site]:
    """Upgrade a saved group, and run it from the moment at which it was saved."""
    sent = json.loads((folder / "sent.json").read_bytes())
    now = datetime.fromisoformat(sent["saved_at"])
    database = Database(url)
    load_saved_database(database, folder)
    migrate_database(database, now)
    async with open_site(url, start=now, CONVENOR_SECRET_KEY=sent["secret_key"]) as site:
        yield site


@pytest.fixture
async def waiting_group(empty_database_url: str) -> AsyncIterator[World]:
    async with open_upgraded_site(DATA_DIR / "0.6.0/waiting", empty_database_url) as site:
        yield site.world


@pytest.mark.ci
@pytest.mark.postgres
async def test_consensus_poll_of_0_6_0_admits_a_late_objector(waiting_group: World) -> None:
    eve = waiting_group.get_actor("eve")
    await eve.send("/vote P-2 agree", expect="refusal")
    await eve.send('/object P-2 "The figures are old."')

    posts = "\n".join((await waiting_group.advance(days=8)).channel_posts)

    assert "No consensus. eve objected." in posts
    assert "1 of 4 responded" in (await eve.send("/poll show P-2")).text
    await assert_verified(waiting_group)


@pytest.mark.ci
@pytest.mark.postgres
async def test_vote_of_an_applicant_of_0_6_0_counts_after_approval(waiting_group: World) -> None:
    ana, lea = waiting_group.get_actors("ana", "lea")
    await lea.send("/vote P-3 Pizza")
    await waiting_group.advance(days=2)
    assert "Pizza: 6\nSalad: 0" in (await ana.send("/poll show P-3")).text
    assert "kim has asked to join" in (await ana.send("/inbox")).text

    await ana.send("/member approve @kim")

    assert "Pizza: 6\nSalad: 1" in (await ana.send("/poll show P-3")).text
    assert "1 of 4 responded" in (await ana.send("/poll show P-2")).text
    await assert_verified(waiting_group)


@pytest.mark.ci
@pytest.mark.postgres
async def test_briefly_absent_holder_of_0_6_0_keeps_only_the_turn_that_has_not_moved(waiting_group: World) -> None:
    cleo = waiting_group.get_actor("cleo")
    assert "You are the backup" in (await cleo.send("/inbox")).text

    days = await waiting_group.advance(days=5)

    assert [(await list_turn_holders(waiting_group, number))[0] for number in (1, 2, 3)] == ["ben", "dan", "ana"]
    assert "Facilitator from Sat 5 Dec\nYour turn." in "\n".join(days.list_dms("ben"))
    assert "You are the backup" not in (await cleo.send("/inbox")).text
    await cleo.send("/rotation accept T-1", expect="refusal")
    await assert_verified(waiting_group)


@pytest.mark.ci
@pytest.mark.postgres
async def test_backup_who_accepts_a_cover_request_of_0_6_0_keeps_the_turn(waiting_group: World) -> None:
    await waiting_group.get_actor("cleo").send("/rotation accept T-1")

    await waiting_group.advance(days=10)

    assert (await list_turn_holders(waiting_group))[:2] == ["cleo", "ben"]
    await assert_verified(waiting_group)


@pytest.fixture
async def group_after_call(empty_database_url: str) -> AsyncIterator[World]:
    async with open_upgraded_site(DATA_DIR / "0.6.1", empty_database_url) as site:
        yield site.world


@pytest.mark.ci
@pytest.mark.postgres
async def test_call_that_ended_in_0_6_1_is_written_up(group_after_call: World) -> None:
    ana, cleo = group_after_call.get_actors("ana", "cleo")
    assert "Write up" in (await cleo.send("/inbox")).text

    await ana.send('/minutes write M-1 who:@ana,@ben decisions:"Rent the hall" actions:"Ben to pay" notes:"Short."')
    await ana.click("Save")

    minutes = (await cleo.send("/minutes M-1")).text
    for part in ("ana and ben", "Rent the hall", "Pay", "Short."):
        assert part in minutes
    assert "Write up" not in (await cleo.send("/inbox")).text
    await assert_verified(group_after_call)


@pytest.mark.ci
@pytest.mark.postgres
async def test_buttons_of_a_call_that_ended_in_0_6_1_work(group_after_call: World) -> None:
    sent = json.loads((DATA_DIR / "0.6.1/sent.json").read_bytes())
    ana, ben = group_after_call.get_actors("ana", "ben")

    for label in ("Edit attendance", "Record decision", "Add action items", "Add notes"):
        response = await group_after_call.dispatch(make_click(ana, sent["minutes_buttons"][label]))
        assert isinstance(response, Form), label
    await click_button(ben, sent["card_buttons"]["I attended"])

    assert "ben" in (await ana.submit_request(make_click(ana, sent["card_buttons"]["View minutes"]))).text


@pytest.mark.ci
@pytest.mark.postgres
async def test_reminder_of_0_6_1_is_not_repeated_with_its_agenda(group_after_call: World) -> None:
    opened = await group_after_call.get_actor("ana").send('/poll "Lunch?"')  # This wakes the planner.

    later = await group_after_call.advance(hours=19)

    messages = "\n".join([*opened.list_dms("ben"), *later.list_dms("ben")])
    assert "Lunch?" in messages
    assert "Board" not in messages


@pytest.fixture
async def site_after_three_calls(empty_database_url: str) -> AsyncIterator[Site]:
    async with open_upgraded_site(DATA_DIR / "0.7.0", empty_database_url) as site:
        yield site


@pytest.mark.ci
@pytest.mark.postgres
async def test_write_up_that_was_previewed_in_0_7_0_is_saved(site_after_three_calls: Site) -> None:
    sent = json.loads((DATA_DIR / "0.7.0/sent.json").read_bytes())
    world = site_after_three_calls.world
    cleo = world.get_actor("cleo")

    await click_button(cleo, sent["save_button"])
    await cleo.click("Save")  # A preview is shown again if what it would save may have changed.

    minutes = (await cleo.send("/minutes M-2")).text
    for part in ("Mary Oduya (Reef)", "Rent the hall", "Pay", "It was cold."):
        assert part in minutes
    await assert_verified(world)


@pytest.mark.ci
@pytest.mark.postgres
async def test_upgrade_from_0_7_0_repeats_nothing_and_keeps_hour_and_language(site_after_three_calls: Site) -> None:
    site = site_after_three_calls
    ana = site.world.get_actor("ana")
    opened = await ana.send('/poll "Lunch?"')  # This wakes the planner.

    later = await site.world.advance(hours=22)

    poll, daily = site.mail_server.take_emails()
    assert (daily["Date"], parse_email_html(daily)["lang"]) == ("Thu, 10 Dec 2026 09:00:00 +0000", "en")
    emails = get_email_text(poll) + get_email_text(daily)
    assert "Minutes: Outreach" in emails
    assert "Minutes: Plenary" not in emails
    for messages in (emails, "\n".join([*opened.list_dms("ben"), *later.list_dms("ben")])):
        assert "Lunch?" in messages
        assert "Board" not in messages


@pytest.fixture
async def site_with_open_page(empty_database_url: str) -> AsyncIterator[Site]:
    async with open_upgraded_site(DATA_DIR / "0.7.1", empty_database_url) as site:
        yield site


@pytest.mark.ci
@pytest.mark.postgres
async def test_button_and_open_page_of_0_7_1_still_vote(site_with_open_page: Site) -> None:
    sent = json.loads((DATA_DIR / "0.7.1/sent.json").read_bytes())
    world = site_with_open_page.world
    ben = world.get_actor("ben")

    await click_button(ben, sent["yes_button"])
    await site_with_open_page.make_client().post(sent["page_action"], sent["page_fields"])

    await world.advance(days=14)
    assert "Passed, 2 to 0" in (await ben.send("/poll show P-2")).text
    await assert_verified(world)


@pytest.mark.ci
@pytest.mark.postgres
async def test_write_up_that_was_previewed_in_0_7_1_is_saved(site_with_open_page: Site) -> None:
    sent = json.loads((DATA_DIR / "0.7.1/sent.json").read_bytes())
    ana = site_with_open_page.world.get_actor("ana")

    await click_button(ana, sent["save_button"])
    await ana.click("Save")

    minutes = (await ana.send("/minutes M-3")).text
    for part in ("Private sector: ben.", "Buy a tent", "It was cold."):
        assert part in minutes


@pytest.mark.ci
@pytest.mark.postgres
async def test_upgrade_from_0_7_1_repeats_nothing_and_changes_no_record(site_with_open_page: Site) -> None:
    site = site_with_open_page
    ana = site.world.get_actor("ana")
    opened = await ana.send('/poll "Lunch?"')  # This wakes the planner.

    later = await site.world.advance(hours=21)

    emails = "\n".join(map(get_email_text, site.mail_server.take_emails()))
    for messages in (emails, "\n".join([*opened.list_dms("ben"), *later.list_dms("ben")])):
        assert "Lunch?" in messages
        assert not [text for text in ("Board", "Outreach", "It rained.", "Call the venue") if text in messages]
    await site.world.advance(days=7)
    assert "4 of 4 present" in (await ana.send("/poll show P-1")).text
    await assert_verified(site.world)


@pytest.fixture
async def site_with_minutes(empty_database_url: str) -> AsyncIterator[Site]:
    async with open_upgraded_site(DATA_DIR / "0.7.2", empty_database_url) as site:
        yield site


@pytest.mark.postgres
async def test_minutes_of_0_7_2_read_as_they_did_and_match_their_hashes(site_with_minutes: Site) -> None:
    site = site_with_minutes
    saved = json.loads((DATA_DIR / "0.7.2/sent.json").read_bytes())["minutes"]
    await site.world.advance(seconds=0)  # A job copies the approved ones.

    async def read(short_id: str) -> dict[str, str]:
        return {
            "member": (await site.world.get_actor("ben").send(f"/meeting show {short_id} text")).text,
            "public": (await site.make_client().get(f"/monsoon/{short_id}")).dom.get("textarea[readonly]").value,
        }

    def shorten_dates(text: str) -> str:
        return re.sub(r"(\w{3})\w*day (\d+ \w{3})\w* 202\d", r"\1 \2", text)

    badges = str.maketrans("[]", "⟦⟧")  # The page of 0.7.2 had plain brackets, unlike the text that it hashed.
    saved["M-1"]["public"] = saved["M-1"]["public"].translate(badges)
    for short_id, texts in saved.items():
        for reader, text in (await read(short_id)).items():
            assert shorten_dates(text) == shorten_dates(texts[reader])

    await site.world.get_actor("ana").send("/group settings zone:Pacific/Auckland confirmed:yes")
    shown = await read("M-1")
    approved = (shown[reader].partition("\n\nCorrections")[0] for reader in ("public", "member"))
    public_hash, members_hash = map(hash_entry, approved)
    log = (await site.make_client().get("/monsoon/record.json")).text
    assert public_hash in log
    assert await list_audit_facts(site.world, "meeting.minutes_approved") == [{"sha256": members_hash}]
    await assert_verified(site.world)


@pytest.mark.ci
@pytest.mark.postgres
async def test_time_polls_of_0_7_2_follow_their_meetings_and_choose_no_past_time(site_with_minutes: Site) -> None:
    world = site_with_minutes.world
    ana = world.get_actor("ana")
    await ana.send('/meeting edit M-8 "21 january 14:00"')

    await world.advance(days=8)

    for short_id, text in (("P-2", "Thu 14 Jan"), ("P-3", "Thu 21 Jan"), ("P-4", "The best time has passed")):
        assert text in (await ana.send(f"/poll show {short_id}")).text
    assert "Drafting" not in (await ana.send("/meeting list")).text
    await assert_verified(world)


async def assert_monsoon_continues(world: World, sent: dict[str, Any]) -> None:
    """Click the saved buttons, and check the turns, the meetings and P-1 a week later."""
    ben, next_scribe = world.get_actors("ben", sent["scribes"][1])
    await click_button(ben, sent["yes_button"])
    await click_button(next_scribe, sent["accept_button"])
    assert "Budget" in (await ben.send("/meeting show M-2")).text
    holders = await world.read_db(lambda tx: [turns.list_for_rotation(tx, number)[1].holders for number in (1, 2)])
    assert [holder.state for (holder,) in holders] == [turns.AssigneeStatus.CONFIRMED] * 2

    await world.advance(days=7)

    # An upgrade may change the later turns, which nobody has been offered.
    assert (await list_turn_holders(world, 1))[:2] == sent["facilitators"][:2]
    assert (await list_turn_holders(world, 2))[:2] == sent["scribes"][:2]
    (meeting,) = await world.read_db(lambda tx: meetings.list_upcoming(tx, 1, 10))
    assert (meeting.short_id, meeting.title, meeting.link) == ("M-3", "Plenary", "Office")
    result = (await ben.send("/poll show P-1")).text
    assert "Government: 1 yes" in result
    assert "Private sector: 1 yes" in result
    await assert_verified(world)


def make_click(actor: Actor, payload: str) -> Request:
    path, arguments = decode_payload(payload)
    return replace(actor.make_request(""), source=RequestSource.CLICK, path=path, arguments=arguments)


async def click_button(actor: Actor, payload: str) -> None:
    await actor.submit_request(make_click(actor, payload))


async def restore_saved_backup(folder: Path, url: str, now: datetime, tmp_path: Path, key: str | None = None) -> None:
    database = Database(url)
    if database.is_sqlite:
        backup = unpack_saved_file(folder / "backup.db.xz", tmp_path)
        with stage_backup(backup, database, tmp_path / "replaced") as staged_url:
            await restore_backup(staged_url, None, VirtualClock(now), secret_key=key)
    else:
        load_saved_database(database, folder)  # PostgreSQL's backup is a dump of these rows.
        migrate_database(database, now)
        await restore_backup(url, None, VirtualClock(now), secret_key=key)


def unpack_saved_file(archive: Path, folder: Path) -> Path:
    file = folder / archive.stem
    file.write_bytes(lzma.decompress(archive.read_bytes()))
    return file


@pytest.mark.parametrize(
    "release", ["0.4.0", "0.5.0/monsoon", "0.6.0/monsoon", "0.6.0/waiting", "0.6.1", "0.7.0", "0.7.1", "0.7.2"]
)
async def test_published_log_has_every_hash_of_a_release(release: str, empty_database_url: str) -> None:
    columns, *rows = json.loads((DATA_DIR / release / "database.json").read_bytes())["audit_entry"]
    entries = [dict(zip(columns, row, strict=True)) for row in rows]
    saved = {entry["seq"]: entry["hash"] for entry in entries if entry["group_id"] == 1}
    async with open_upgraded_site(DATA_DIR / release, empty_database_url) as site:

        def publish(tx: UnitOfWork) -> None:
            group = groups.get_group_row(tx, 1)
            group.slug, group.public_from = "saved", group.created_at
            groups.add_channel(tx, 1, ChannelRef.for_page("saved"), group.created_at)

        await site.world.app.store.write(publish)
        log = parse_audit_file((await site.make_client().get("/saved/record.json")).text)
    assert log.public_entry_times
    assert {seq: log.chain_hashes[seq - 1] for seq in saved} == saved


async def test_coordinators_choice_of_an_observer_in_0_8_0_sticks(empty_database_url: str) -> None:
    folder = DATA_DIR / "0.8.0/harbour"
    now = datetime.fromisoformat(json.loads((folder / "sent.json").read_bytes())["saved_at"])
    database = Database(empty_database_url)
    load_saved_database(database, folder)
    states = {2: ("'added'", "NULL"), 3: ("'joined'", "joined_at"), 4: ("'joined'", "NULL")}
    with database.engine.begin() as connection:
        for row_id, (method, changed_at) in states.items():
            values = f"role = 'observer', join_method = {method}, role_changed_at = {changed_at}"
            connection.exec_driver_sql(f"UPDATE membership SET {values} WHERE id = {row_id}")

    migrate_database(database, now)

    with database.engine.begin() as connection:
        withheld = connection.exec_driver_sql("SELECT id FROM membership WHERE was_vote_withheld AND id < 5").scalars()
        assert sorted(withheld) == [2, 3]
