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
"""

from __future__ import annotations

import json
import lzma
from dataclasses import replace
from datetime import datetime, timedelta
from hashlib import sha256
from pathlib import Path
from typing import Any

import pytest
import sqlalchemy as sa
from alembic import command

from bot.app.restore import restore_backup, stage_backup
from bot.contracts.interactions import RequestSource
from bot.framework.payloads import decode_payload
from bot.system import VirtualClock
from storage.db.database import MIGRATIONS_DIR, Database
from storage.optional.meetings import meetings
from storage.services.group_export import import_group
from storage.services.migrate import make_alembic_config, migrate_database
from tests.support.database.verification import assert_verified
from tests.support.harness import Actor
from tests.support.scenarios.rotations import list_turn_holders
from tests.support.scenarios.web_sessions import NEEDS_SESSION, sign_in
from tests.support.web.site import WebPage, open_site

SAVED_DATA = Path(__file__).parents[1] / "data/0.4.0"
RELEASED_MIGRATIONS = {"0016_create_the_schema.py": "2e839807dc67c728801cf79dd838a38d45a95fbb89bcc91b73310aceac73f0d1"}
"""The SHA-256 checksum of each migration that has been released."""
TRANSFER_KEY = "key-Fj_GiSaYCRFa4osUZScITA"
EXPORTED_AUDIT_HEAD = "26-385f0141f561e9a77c85e5fb8a60dcaf9f60ab642a7d20482e27d0c0c01d066f"


def test_released_migrations_never_change() -> None:
    for name, checksum in RELEASED_MIGRATIONS.items():
        source = (MIGRATIONS_DIR / name).read_text(encoding="utf-8")
        assert sha256(source.encode()).hexdigest() == checksum, f"Revert {name}, and add a new migration instead."


@pytest.mark.ci
@pytest.mark.postgres
async def test_backup_of_0_4_0_is_restored(empty_database_url: str, tmp_path: Path) -> None:
    sent = json.loads((SAVED_DATA / "sent.json").read_bytes())
    now = datetime.fromisoformat(sent["saved_at"]) + timedelta(days=1)
    database = Database(empty_database_url)

    if database.is_sqlite:
        with stage_backup(unpack_saved_file("backup.db", tmp_path), database, tmp_path / "replaced") as url:
            await restore_backup(url, None, VirtualClock(now))
    else:
        load_saved_database(database)  # PostgreSQL's backup is a dump of these rows.
        migrate_database(database, now)
        await restore_backup(empty_database_url, None, VirtualClock(now))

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
    new_key = "the-key-of-the-server-to-which-the-group-moves"

    group = import_group(
        unpack_saved_file("export.db", tmp_path),
        Database(empty_database_url),
        transfer_key=TRANSFER_KEY,
        secret_key=new_key,
        on_progress=lambda done, total: None,
    )

    assert group.audit_head == EXPORTED_AUDIT_HEAD
    now = datetime.fromisoformat("2026-12-08T12:00Z")
    async with open_site(empty_database_url, start=now, CONVENOR_SECRET_KEY=new_key) as site:
        assert "Accra. 2 votes." in (await site.world.get_actor("ben").send("/poll show P-2")).text
        week = await site.world.advance(days=7)
        assert "cleo (private sector) facilitates" in "\n".join(week.channel_posts)
        await assert_verified(site.world)


@pytest.mark.ci
@pytest.mark.postgres
async def test_work_that_began_in_0_4_0_continues(empty_database_url: str) -> None:
    sent = json.loads((SAVED_DATA / "sent.json").read_bytes())
    now = datetime.fromisoformat(sent["saved_at"])
    database = Database(empty_database_url)
    load_saved_database(database)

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
    sent = json.loads((SAVED_DATA / "sent.json").read_bytes())
    emails = json.loads((SAVED_DATA / "notifications.json").read_bytes())
    now = datetime.fromisoformat(sent["saved_at"])
    database = Database(empty_database_url)
    load_saved_database(database)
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
    folder = SAVED_DATA.with_name("0.5.0")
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
    load_saved_database(database, SAVED_DATA.with_name("0.5.0") / "meetings")

    migrate_database(database, now)

    async with open_site(empty_database_url, start=now) as site:
        ana = site.world.get_actor("ana")
        assert "Office" in (await ana.send("/meeting show M-1")).text
        await ana.send("/meeting series M-1 duration:45")  # The call in progress shares its series with the next.
        await site.world.advance(days=11)
        upcoming = await site.world.read_db(lambda tx: meetings.list_upcoming(tx, 1, 10))
        assert [(row.short_id, row.title, row.link, row.duration_minutes) for row in upcoming] == [
            ("M-7", "Plenary", "Hall", 45),
            ("M-8", "Board", "Library", 60),
            ("M-3", "Retreat", "", 60),
        ]
        assert upcoming[-1].template_id is None
        await assert_verified(site.world)


async def click_button(actor: Actor, payload: str) -> None:
    path, arguments = decode_payload(payload)
    click = replace(actor.make_request(""), source=RequestSource.CLICK, path=path, arguments=arguments)
    await actor.submit_request(click)


def unpack_saved_file(name: str, folder: Path) -> Path:
    file = folder / name
    file.write_bytes(lzma.decompress((SAVED_DATA / f"{name}.xz").read_bytes()))
    return file


def load_saved_database(database: Database, folder: Path = SAVED_DATA) -> None:
    """Give an empty database the schema and the rows of a release, without using today's models."""
    tables = json.loads((folder / "database.json").read_bytes())
    _, (version,) = tables.pop("alembic_version")
    with database.begin_schema_change() as connection:
        command.upgrade(make_alembic_config(connection), version)
        for table, _ in sa.inspect(connection).get_sorted_table_and_fkc_names():
            if table and table in tables:
                insert_rows(connection, table, *tables[table])


def insert_rows(connection: sa.Connection, table: str, columns: list[str], *rows: list[Any]) -> None:
    """Insert values as SQLite stored them. PostgreSQL reads each text as the type of its column."""
    is_sqlite = connection.dialect.name == "sqlite"
    names = ", ".join(f'"{column}"' for column in columns)
    marks = ", ".join(["?" if is_sqlite else "%s"] * len(columns))
    values = [tuple(value if is_sqlite or value is None else str(value) for value in row) for row in rows]
    connection.exec_driver_sql(f'INSERT INTO "{table}" ({names}) VALUES ({marks})', values)
    if not is_sqlite and "id" in columns and isinstance(rows[0][columns.index("id")], int):
        sequence = f"""pg_get_serial_sequence('"{table}"', 'id')"""
        connection.exec_driver_sql(f'SELECT setval({sequence}, max(id)) FROM "{table}"')
