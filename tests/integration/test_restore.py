"""Restoring a backup announces what was lost, and never lets outdated votes decide a poll."""

from __future__ import annotations

import sqlite3
import subprocess
from contextlib import closing
from pathlib import Path

import pytest
from sqlalchemy.engine import make_url

from bot.app.restore import NotABackupError, restore_backup
from commands.general.audit.handlers import after_restore
from storage.db.database import Database
from storage.db.errors import StorageError, StorageErrorKind
from storage.polls.secret_keys import KEY_FILE_SUFFIX
from storage.services.restore_check import CHECKPOINT_SUFFIX
from tests.support.database.postgres import DatabasePool
from tests.support.harness import Actor, World
from tests.support.scenarios.backups import create_backup, restore_from_backup
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, create_group
from tests.support.scenarios.offices import advance_past_poll, cast_ballots, list_holders, list_positions
from tests.support.scenarios.poll_group import list_audit_kinds

REVOKED = (
    "All API tokens, sign-in links and calendar subscriptions have been revoked. Create new ones if you need them."
)
pytestmark = [pytest.mark.usefixtures("tmp_path"), pytest.mark.sqlite]
"""Each test needs its own database file, because it replaces that file."""


async def test_poll_that_closed_after_the_backup_is_voted_on_again(world: World) -> None:
    ana, ben, cleo = await create_group(world, members={"ana": GOVERNMENT, "ben": GOVERNMENT, "cleo": CIVIL})
    await ana.send('/poll "Green tea?" closes:"in 2 days"')
    for actor in (ana, ben):
        await actor.send("/vote P-1 yes")
    backup = create_backup(world)
    await world.advance(hours=1)
    for actor in (ana, ben, cleo):
        await actor.send("/vote P-1 no")
    assert "Green tea?\n✗ Rejected" in (await world.advance(days=3)).get_post()

    result = await restore_from_backup(world, backup)

    (notice,) = (post for post in result.posts if post.startswith("Votes cast since"))
    assert notice.split("\n") == [
        ("Votes cast since Tue 1 Dec, 09:00 have been lost. The server failed and has been restored from a backup."),
        "Please vote again in 1 poll affected by this loss.",
        REVOKED,
        "[1] Vote now",
    ]
    (card,) = (
        post for post in result.posts if "The votes in this poll were lost on Fri 4 Dec. Please vote again." in post
    )
    assert "0 of 3 voted" in card
    assert "Green tea?" in (await ben.click("Vote now")).text
    assert "Restored from a backup" in (await ana.send("/audit show")).text
    assert "The audit log is intact" in (await ana.send("/audit verify")).text
    for actor in (ana, ben, cleo):
        await actor.send("/vote P-1 yes")
    result = await world.advance(days=5)  # Three working days, and the weekend.
    assert "Green tea?\n✓ Passed (after a repeat vote)." in result.get_post()


async def test_restore_reverts_offices_and_memberships(world: World, steering_group: list[Actor]) -> None:
    ana, ben, *others = steering_group
    backup = create_backup(world)
    await ana.send("/member add @zoe")
    await ben.send("/member recall @ana")
    await cast_ballots("P-2", "yes", ben, *others)
    await advance_past_poll(world)
    assert await list_holders(world) == {"ben"}
    await restore_from_backup(world, backup)
    assert await list_holders(world) == {"ana"}
    assert "zoe" not in await list_positions(world)
    await ben.send("/member recall @ana")


async def test_restore_discards_votes_in_open_polls(world: World) -> None:
    ana, ben, cleo, dan, eve = await create_group(
        world, members=dict.fromkeys(("ana", "ben", "cleo", "dan", "eve"), CIVIL)
    )
    await ana.send('/poll "Green tea?" closes:"in 9 days"')
    await ana.send('/poll "Who leads?" Ada, Bob votes:secret binding:yes closes:"in 9 days"')
    for actor in (ana, ben, cleo, dan, eve):
        await actor.send("/vote P-1 yes")
        await actor.send("/vote P-2 Ada")
    await restore_from_backup(world, create_backup(world))
    assert "You have not voted yet" in (await ben.send("/poll list")).text
    await ben.send("/vote P-2 Bob")
    await world.advance(days=9)
    assert "No votes were cast." in (await ana.send("/poll show P-1")).text
    assert "1 of 5 members voted" in (await ana.send("/poll show P-2")).text


async def test_short_ids_of_lost_entities_are_not_reused(world: World) -> None:
    ana, ben = await create_group(world, members={"ana": GOVERNMENT, "ben": CIVIL})
    await ana.send('/poll "Green tea?" closes:"in 9 days"')
    backup = create_backup(world)
    await ana.send('/poll "Black tea?" closes:"in 9 days"')
    await ana.send('/action add "Buy tea" who:@ben')
    await restore_from_backup(world, backup)
    clicked = await ben.click("Yes", on="P-2", expect="refusal")
    assert "This item was lost when the server was restored from a backup on Tue 1 Dec." in clicked.text
    assert "P-101" in (await ana.send('/poll "White tea?" closes:"in 9 days"')).get_post()
    await ana.send('/action add "Buy tea" who:@ben')
    assert "A-101" in (await ana.send("/action list")).text


async def test_restore_does_not_resend_past_reminders(world: World) -> None:
    ana, _ = await create_group(world, members={"ana": GOVERNMENT, "ben": CIVIL})
    await ana.send('/remind "in 2 days" "Boil water" to:group')
    backup = create_backup(world)
    assert "Boil water" in " ".join((await world.advance(days=8)).posts)
    result = await restore_from_backup(world, backup)
    assert result.get_post().splitlines() == [
        (
            "All changes made since Tue 1 Dec, 09:00 have been lost. The server failed and has been restored"
            " from a backup."
        ),
        REVOKED,
    ]
    assert "Boil water" not in " ".join(result.posts)
    assert "Boil water" not in " ".join((await world.advance(days=1)).posts)


async def test_sqlite_backup_is_rejected_until_restore_is_run(world: World) -> None:
    ana, ben = await create_group(world, members={"ana": GOVERNMENT, "ben": CIVIL})
    backup = create_backup(world)
    with closing(sqlite3.connect(backup)) as unmarked:
        unmarked.execute("PRAGMA user_version = 0")
    await ana.send('/poll "Green tea?" closes:"in 9 days"')
    await ben.send("/vote P-1 yes")
    await world.simulation.close()
    path = Database(world.url).path
    assert path is not None
    for suffix in ("", "-wal", "-shm"):
        path.with_name(path.name + suffix).unlink(missing_ok=True)
    backup.rename(path)
    with pytest.raises(StorageError, match="This database is a backup from Tue 1 Dec 2026, 09:00 UTC") as error:
        await world.simulation.open()
    assert error.value.kind is StorageErrorKind.UNRESTORED_BACKUP
    await restore_backup(world.url, None, world.simulation.clock)
    await world.simulation.open()
    assert "Please vote" not in (await world.advance(seconds=0)).get_post(), "no poll was open"
    await world.simulation.close()
    path.unlink()
    with pytest.raises(NotABackupError, match="Copy the backup to that path first"):
        await restore_backup(world.url, None, world.simulation.clock)


async def test_postgresql_dump_is_rejected_until_restore_is_run(databases: DatabasePool) -> None:
    """A dump is not marked as a backup, but the sidecar file refers to an audit entry that the dump lacks."""
    url = databases.create_database()
    name = make_url(url).database
    world = World(url)
    await world.simulation.open()
    ana, ben = await create_group(world, members={"ana": GOVERNMENT, "ben": CIVIL})
    await ana.send('/poll "Green tea?" closes:"in 2 days"')
    await ben.send("/vote P-1 yes")
    await world.simulation.close()
    databases.admin.execute(f'CREATE DATABASE "{name}_dump" TEMPLATE "{name}" STRATEGY file_copy')
    await world.simulation.open()
    for actor in (ana, ben):
        await actor.send("/vote P-1 no")
    assert "Rejected" in (await world.advance(days=3)).get_post()
    await world.simulation.close()
    databases.admin.execute(f'DROP DATABASE "{name}"')
    databases.admin.execute(f'ALTER DATABASE "{name}_dump" RENAME TO "{name}"')
    with pytest.raises(StorageError, match="This database is a backup from Tue 1 Dec 2026, 09:00 UTC"):
        await world.simulation.open()
    await restore_backup(url, None, world.simulation.clock)
    await world.simulation.open()
    assert "Please vote again in 1 poll affected by this loss." in (await world.advance(seconds=0)).get_post()
    assert "P-101" in (await ana.send('/poll "White tea?" closes:"in 9 days"')).get_post()
    assert "Green tea?\nNo result (after a repeat vote)." in " ".join((await world.advance(days=6)).posts)
    await world.simulation.close()


def dump_and_load(databases: DatabasePool, url: str) -> str:
    """Copy a database into a new one with the options of docs/how-to/databases.md, and return the new URL."""
    (programs,) = databases.admin.execute("SELECT setting FROM pg_config WHERE name = 'BINDIR'").fetchall()[0]
    if not Path(programs, "pg_dump").exists():
        pytest.skip("the server's pg_dump is not on this machine")
    target = databases.create_database()
    name = make_url(target).database
    databases.admin.execute(f'DROP DATABASE "{name}"')
    databases.admin.execute(f'CREATE DATABASE "{name}"')
    source_option, target_option = (f"--dbname={item.replace('+psycopg', '')}" for item in (url, target))
    dump = subprocess.check_output(
        [f"{programs}/pg_dump", "--format=custom", "--no-unlogged-table-data", source_option]
    )
    subprocess.run(
        [f"{programs}/pg_restore", "--no-owner", "--single-transaction", target_option], input=dump, check=True
    )
    return target


async def test_undetected_dump_is_restored_once_for_all_instances(databases: DatabasePool) -> None:
    old = World(databases.create_database())
    clock = old.simulation.clock
    with pytest.raises(NotABackupError, match="has no groups"):
        await restore_backup(old.url, None, clock)
    await old.simulation.open()
    ana, ben = await create_group(old, members={"ana": GOVERNMENT, "ben": CIVIL})
    await ana.send('/poll "Green tea?" closes:"in 2 days" votes:secret')
    await ben.send("/vote P-1 yes")
    await ana.send('/token add "Script"')
    url = dump_and_load(databases, old.url)
    await old.get_actor("zoe").send('/group create "Lost"', channel="other")
    await old.advance(hours=1)
    await old.simulation.close()

    assert (await restore_backup(url, None, clock)).revoked_token_count == 1

    # The checkpoint of a second instance names the group that was lost.
    Database(old.url).get_sidecar_path(CHECKPOINT_SUFFIX).rename(Database(url).get_sidecar_path(CHECKPOINT_SUFFIX))
    new = World(url)
    new.simulation.clock.advance_to(clock.now())
    await new.simulation.open()
    assert "Please vote again in 1 poll" in " ".join((await new.advance(seconds=0)).posts)
    for name in ("ana", "ben"):
        await new.get_actor(name).send("/vote P-1 no")
    assert "Rejected" in " ".join((await new.advance(days=4)).posts)
    await new.simulation.close()


def test_postgresql_key_file_is_not_named_like_the_sqlite_files() -> None:
    assert Database("postgresql://host/convenor").get_sidecar_path(KEY_FILE_SUFFIX).name == "postgresql-convenor.keys"


async def test_interrupted_restore_can_be_repeated(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    ana, _ = await create_group(world, members={"ana": GOVERNMENT, "ben": CIVIL})
    await ana.send('/poll "Green tea?" closes:"in 9 days"')
    backup = create_backup(world)

    def interrupt(*args: object) -> None:
        raise ConnectionAbortedError

    with monkeypatch.context() as patched:
        patched.setattr(after_restore, "announce_backup_restore", interrupt)
        with pytest.raises(ConnectionAbortedError):
            await restore_from_backup(world, backup)
    with pytest.raises(StorageError, match="is a backup from"):
        await world.simulation.open()
    await restore_backup(world.url, None, world.simulation.clock)
    await world.simulation.open()
    assert "Votes cast since Tue 1 Dec, 09:00 have been lost." in (await world.advance(seconds=0)).get_post()
    kinds = await list_audit_kinds(world)
    assert (kinds.count("audit.backup_restored"), kinds.count("poll.restarted")) == (1, 1)
