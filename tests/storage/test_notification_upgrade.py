"""An upgrade repeats no notification and loses none, although 0.1.0 stored only hashes of the wording."""

from __future__ import annotations

import pytest
import sqlalchemy as sa

from bot.framework.payloads import encode_payload
from storage.account.notifications import UNKNOWN_VERSION
from storage.db.database import Database
from storage.services.migrate import migrate_database
from tests.storage.migration_fixtures import load_dump, read_rows
from tests.support.web.site import open_site


def read_waiting(database: Database) -> set[tuple[int, str]]:
    """Return the person and the key of each announcement that is held."""
    entries = read_rows(database)["notification"]
    return {(row["person_id"], row["entity_key"]) for row in entries if (row["state"], row["kind"]) == ("held", "new")}


@pytest.mark.parametrize("suffix", ["", " 0123456789abcdef"])
async def test_only_what_was_waiting_is_announced(empty_database_url: str, suffix: str) -> None:
    database = Database(empty_database_url)
    now = load_dump(database, "0.1.0")
    with database.begin_schema_change() as connection:  # The second item with a key had a hash as its suffix.
        rename = "UPDATE notified_item SET entity_key = entity_key || :suffix WHERE entity_key = 'disclose capacity 1'"
        assert connection.execute(sa.text(rename), {"suffix": suffix}).rowcount
    waiting = read_waiting(database)
    told = {(row["person_id"], row["entity_key"].removesuffix(suffix)) for row in read_rows(database)["notified_item"]}
    assert waiting & told, "some items have changed since they were announced"

    migrate_database(database, now)
    async with open_site(empty_database_url, start=now) as site:
        await site.world.advance(seconds=0)

    assert waiting <= read_waiting(database)
    assert read_waiting(database) & told == waiting & told
    assert UNKNOWN_VERSION not in {row["version"] for row in read_rows(database)["notified_item"]}


async def test_a_queued_item_is_planned_again_if_its_key_changes(empty_database_url: str) -> None:
    """The queued message looks for the old key, and so leaves the item out."""
    database = Database(empty_database_url)
    now = load_dump(database, "0.1.0")
    rename = "entity_key = entity_key || ' 0123456789abcdef' WHERE person_id = 2 AND entity_key = 'disclose capacity 1'"
    with database.begin_schema_change() as connection:
        assert connection.execute(sa.text(f"UPDATE notified_item SET {rename}")).rowcount
        assert connection.execute(sa.text(f"UPDATE notification SET state = 'queued', {rename}")).rowcount

    migrate_database(database, now)
    async with open_site(empty_database_url, start=now) as site:
        await site.world.advance(seconds=0)

    assert (2, "disclose capacity 1") in read_waiting(database)


@pytest.mark.parametrize("was_near", [False, True])
def test_meeting_is_announced_unless_it_was_near(empty_database_url: str, *, was_near: bool) -> None:
    """Version 0.1.0 told members of a meeting only in the days before it."""
    database = Database(empty_database_url)
    now = load_dump(database, "0.1.0")
    if not was_near:
        with database.begin_schema_change() as connection:
            connection.execute(sa.text("DELETE FROM notification WHERE short_id = 'M-1'"))

    migrate_database(database, now)

    announced = [row["title"] for row in read_rows(database)["meeting"] if row["announced_at"]]
    assert announced == ([] if was_near else ["Weekly tea"])


def test_cover_requests_and_invitations_of_0_2_0_follow_the_new_rules(empty_database_url: str) -> None:
    database = Database(empty_database_url)
    now = load_dump(database, "0.2.0")
    asked_at = "2026-12-01 09:00:00+00:00"
    copy_email = sa.text(
        "INSERT INTO sent_email"
        " (message_id, account, poll_keys, unsubscribe_command, subject, quoted_poll_hash, sent_at, expires_at)"
        " SELECT 'later', account, poll_keys, unsubscribe_command, subject, quoted_poll_hash, expires_at, expires_at"
        " FROM sent_email"
    )
    with database.begin_schema_change() as connection:
        connection.execute(
            sa.text("UPDATE notified_item SET version = CASE person_id WHEN 1 THEN :moved ELSE :unmoved END"),
            {"moved": f"cover assigned {now} {asked_at}", "unmoved": f"cover assigned None {asked_at}"},
        )
        connection.execute(
            sa.text("UPDATE sent_email SET unsubscribe_command = :decline, quoted_poll_hash = 'abc'"),
            {"decline": encode_payload("member decline", [("group", "1")])},
        )
        connection.execute(copy_email)

    migrate_database(database, now)

    rows = read_rows(database)
    assert {row["version"] for row in rows["notified_item"]} == {f"cover assigned None {asked_at}"}
    assert [row["message_id"] for row in rows["sent_email"] if row["quoted_poll_hash"]] == ["later"]


@pytest.mark.postgres
def test_next_turn_keeps_its_holder_if_more_members_now_take_part(empty_database_url: str) -> None:
    database = Database(empty_database_url)
    now = load_dump(database, "0.2.0")
    with database.begin_schema_change() as connection:
        connection.execute(sa.text("UPDATE turn SET state = 'planned', backup_number = NULL WHERE id = 2"))
        connection.execute(sa.text("UPDATE membership SET stakeholder_id = NULL WHERE number = 2"))

    migrate_database(database, now)

    states = {row["id"]: row["state"] for row in read_rows(database)["turn"]}
    assert (states[2], states[3]) == ("assigned", "planned")
