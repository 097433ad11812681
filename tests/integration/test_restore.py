"""Restoring a backup announces what was lost, and never lets outdated votes decide a poll."""

from __future__ import annotations
import sqlite3
from contextlib import closing
import pytest
from sqlalchemy.engine import make_url
from bot.app.restore import NoCopy
from bot.app.restore import restore
from commands.general.audit.handlers import after_restore
from storage.db.database import Database
from storage.db.errors import StorageError
from storage.db.errors import StorageErrorKind
from tests.support.harness import World
from tests.support.postgres import Databases
from tests.support.scenarios.backups import backed_up
from tests.support.scenarios.backups import restored
from tests.support.scenarios.offices import accept
from tests.support.scenarios.offices import cast
from tests.support.scenarios.offices import established
from tests.support.scenarios.offices import finish
from tests.support.scenarios.offices import list_holders
from tests.support.scenarios.offices import list_positions
from tests.support.scenarios.poll_group import CIVIL
from tests.support.scenarios.poll_group import GOVERNMENT
from tests.support.scenarios.poll_group import entries
from tests.support.scenarios.poll_group import seated

REVOKED = (
    "All API tokens, sign-in links and calendar subscriptions were revoked. Create new ones if you need them."
)
pytestmark = [pytest.mark.usefixtures("tmp_path"), pytest.mark.sqlite]
"""Each test needs its own database file, because it replaces that file."""


async def test_a_result_from_after_the_backup_is_voted_on_again(world: World) -> None:
    ana, ben, cleo = await seated(world, ana=GOVERNMENT, ben=GOVERNMENT, cleo=CIVIL)
    await ana.says('/poll "Green tea?" closes:"in 2 days"')
    for actor in (ana, ben):
        await actor.says("/vote P-1 yes")
    backup = backed_up(world)
    await world.passes(hours=1)
    for actor in (ana, ben, cleo):
        await actor.says("/vote P-1 no")
    assert "Did not pass: Green tea?" in (await world.passes(days=3)).post()

    result = await restored(world, backup)

    (notice,) = (post for post in result.posts if post.startswith("Votes since"))
    assert notice.split("\n") == [
        "Votes since Tue 1 Dec, 09:00 are lost. The server broke.",
        "Please vote again on 1 poll.",
        REVOKED,
        "[1] Vote now",
    ]
    (card,) = (post for post in result.posts if "Votes were lost on Fri 4 Dec. Please vote again." in post)
    assert "0 of 3 voted" in card
    assert "Green tea?" in (await ben.presses("Vote now")).text
    assert "Restored from a copy" in (await ana.says("/record show")).text
    assert "fit together" in (await ana.says("/record verify")).text
    for actor in (ana, ben, cleo):
        await actor.says("/vote P-1 yes")
    result = await world.passes(days=3)
    assert "Passed, after a new vote: Green tea?" in result.post()


async def test_offices_and_members_are_those_of_the_backup(world: World) -> None:
    ana, ben, *others = await established(world)
    backup = backed_up(world)
    await accept(ana, "/member add @zoe")
    await accept(ben, "/member replace @ana")
    await cast("P-2", "yes", ben, *others)
    await finish(world)
    assert await list_holders(world) == {"ben"}
    await restored(world, backup)
    assert await list_holders(world) == {"ana"}
    assert "zoe" not in await list_positions(world)
    await accept(ben, "/member replace @ana")


async def test_old_votes_never_decide(world: World) -> None:
    ana, ben, cleo, dan, eve = await seated(
        world, **dict.fromkeys(("ana", "ben", "cleo", "dan", "eve"), CIVIL)
    )
    await ana.says('/poll "Green tea?" closes:"in 9 days"')
    await ana.says('/poll "Who leads?" Ada, Bob secret:yes closes:"in 9 days"')
    for actor in (ana, ben, cleo, dan, eve):
        assert (await actor.says("/vote P-1 yes")).ok
        assert (await actor.says("/vote P-2 Ada")).ok
    await restored(world, backed_up(world))
    assert "You have not voted yet" in (await ben.says("/poll list")).text
    assert (await ben.says("/vote P-2 Bob")).ok
    await world.passes(days=9)
    assert "Nobody voted." in (await ana.says("/poll show P-1")).text
    assert "1 of 5 voted" in (await ana.says("/poll show P-2")).text


async def test_nothing_gets_the_id_of_something_that_was_lost(world: World) -> None:
    ana, ben = await seated(world, ana=GOVERNMENT, ben=CIVIL)
    await ana.says('/poll "Green tea?" closes:"in 9 days"')
    backup = backed_up(world)
    await ana.says('/poll "Black tea?" closes:"in 9 days"')
    await ana.says('/action add "Buy tea" who:@ben')
    await restored(world, backup)
    clicked = await ben.presses("Yes", on="P-2")
    assert not clicked.ok
    assert "This was lost on Tue 1 Dec." in clicked.text
    assert "P-101" in (await ana.says('/poll "White tea?" closes:"in 9 days"')).post()
    await ana.says('/action add "Buy tea" who:@ben')
    assert "A-101" in (await ana.says("/action list")).text


async def test_what_was_told_is_not_told_again(world: World) -> None:
    ana, _ = await seated(world, ana=GOVERNMENT, ben=CIVIL)
    await ana.says('/remind "in 2 days" "Boil water" to:group')
    backup = backed_up(world)
    assert "Boil water" in " ".join((await world.passes(days=8)).posts)
    result = await restored(world, backup)
    assert result.post().splitlines() == [
        "What was done since Tue 1 Dec, 09:00 is lost. The server broke.",
        REVOKED,
    ]
    assert "Boil water" not in " ".join(result.posts)
    assert "Boil water" not in " ".join((await world.passes(days=1)).posts)


async def test_a_copy_is_not_used_unseen(world: World) -> None:
    ana, ben = await seated(world, ana=GOVERNMENT, ben=CIVIL)
    backup = backed_up(world)
    with closing(sqlite3.connect(backup)) as unmarked:
        unmarked.execute("PRAGMA user_version = 0")
    await ana.says('/poll "Green tea?" closes:"in 9 days"')
    assert (await ben.says("/vote P-1 yes")).ok
    await world.stage.close()
    path = Database(world.url).path
    assert path is not None
    for suffix in ("", "-wal", "-shm"):
        path.with_name(path.name + suffix).unlink(missing_ok=True)
    backup.rename(path)
    with pytest.raises(StorageError, match="This is a copy of Tue 1 Dec 2026, 09:00 UTC") as error:
        await world.stage.open()
    assert error.value.kind is StorageErrorKind.COPY
    await restore(world.url, None, world.stage.clock)
    await world.stage.open()
    assert "Please vote" not in (await world.passes(seconds=0)).post(), "no poll was open"
    await world.stage.close()
    with pytest.raises(NoCopy, match="--since"):
        await restore(world.url, None, world.stage.clock)
    path.unlink()
    with pytest.raises(NoCopy, match="Put the backup there first"):
        await restore(world.url, None, world.stage.clock)


async def test_a_dump_of_a_postgresql_database_is_not_used_unseen(databases: Databases) -> None:
    """A dump is not marked as a backup, but the sidecar file refers to an audit entry that the dump lacks."""
    url = databases.another()
    name = make_url(url).database
    world = World(url)
    await world.stage.open()
    ana, ben = await seated(world, ana=GOVERNMENT, ben=CIVIL)
    await ana.says('/poll "Green tea?" closes:"in 2 days"')
    assert (await ben.says("/vote P-1 yes")).ok
    await world.stage.close()
    databases.admin.execute(f'CREATE DATABASE "{name}_dump" TEMPLATE "{name}" STRATEGY file_copy')
    await world.stage.open()
    for actor in (ana, ben):
        await actor.says("/vote P-1 no")
    assert "Did not pass" in (await world.passes(days=3)).post()
    await world.stage.close()
    databases.admin.execute(f'DROP DATABASE "{name}"')
    databases.admin.execute(f'ALTER DATABASE "{name}_dump" RENAME TO "{name}"')
    with pytest.raises(StorageError, match="This is a copy of Tue 1 Dec 2026, 09:00 UTC"):
        await world.stage.open()
    await restore(url, None, world.stage.clock)
    await world.stage.open()
    assert "Please vote again on 1 poll." in (await world.passes(seconds=0)).post()
    assert "P-101" in (await ana.says('/poll "White tea?" closes:"in 9 days"')).post()
    assert "No result, after a new vote: Green tea?" in " ".join((await world.passes(days=4)).posts)
    await world.stage.close()


async def test_a_restore_that_was_cut_off_is_begun_again(
    world: World, monkeypatch: pytest.MonkeyPatch
) -> None:
    ana, _ = await seated(world, ana=GOVERNMENT, ben=CIVIL)
    await ana.says('/poll "Green tea?" closes:"in 9 days"')
    backup = backed_up(world)

    def interrupt(*args: object) -> None:
        raise ConnectionAbortedError

    with monkeypatch.context() as patched:
        patched.setattr(after_restore, "announce_restore", interrupt)
        with pytest.raises(ConnectionAbortedError):
            await restored(world, backup)
    with pytest.raises(StorageError, match="This is a copy"):
        await world.stage.open()
    await restore(world.url, None, world.stage.clock)
    await world.stage.open()
    assert "Votes since Tue 1 Dec, 09:00 are lost." in (await world.passes(seconds=0)).post()
    kinds = await entries(world)
    assert (kinds.count("record.restored"), kinds.count("poll.renewed")) == (1, 1)
