"""Restoring a backup keeps its named votes, announces what was lost, and asks voters to check."""

from pathlib import Path

import pytest

from bot.app.restore import RestoreError, restore_backup
from bot.domain.delivery_log import DeliveryState, NotificationKind
from storage.db.database import Database
from storage.db.errors import StorageError, StorageErrorKind
from storage.polls.secret_keys import KEY_FILE_SUFFIX
from tests.support.chat.cards import read_turnout
from tests.support.database.postgres import DatabasePool
from tests.support.database.verification import assert_verified
from tests.support.harness import START, Actor, World
from tests.support.scenarios.backups import create_backup, dump_and_load, restore_from_backup
from tests.support.scenarios.chat_and_email import open_chat_and_email_world
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, create_group
from tests.support.scenarios.offices import (
    advance_past_poll,
    cast_ballots,
    list_holders,
    list_positions,
    open_nominations,
)
from tests.support.scenarios.poll_group import list_audit_kinds
from tests.support.web.site import fetch_page_as

REVOKED = (
    "All API tokens, sign-in links and calendar subscriptions have been revoked. Create new ones if you need them."
)
pytestmark = [pytest.mark.usefixtures("tmp_path"), pytest.mark.sqlite]
"""Each test needs its own database file, because it replaces that file."""


async def test_poll_that_closed_after_the_backup_resumes_and_its_voters_are_told(tmp_path: Path) -> None:
    async with open_chat_and_email_world(f"sqlite:///{tmp_path / 'tea.db'}", START) as tea:
        world = tea.world
        ana, ben, cleo, dan = await create_group(world, members=dict.fromkeys(("ana", "ben", "cleo", "dan"), CIVIL))
        await tea.publish_page("ana", "tea")
        await tea.invite("ana", "eve")
        await dan.send("/settings messages:channel")
        await ana.send('/poll "Green tea?" closes:"in 2 days"')
        for name in ("ana", "ben", "dan", "eve"):
            await tea.send(name, "/vote P-1 yes")
        backup = create_backup(world)
        for actor in (ana, ben, cleo):
            await actor.send("/vote P-1 no")
        await world.advance(days=3, hours=1)
        assert tea.list_messages("#main", "Rejected")

        result = await restore_from_backup(world, backup)

        assert tea.list_messages("#main", "Please check your response in 1 open poll. Any result already announced")
        loss = "given or changed between Tue 1 Dec, 09:00 and Fri 4 Dec, 10:00. Please check yours."
        assert any(loss in post and read_turnout(post) == (4, 5) for post in result.posts)
        assert "A server failure erased" in await fetch_page_as(ben, "/tea/P-1")
        assert "until Wed 9 Dec, 10:00 to check" in (await ana.send("/poll close P-1", expect="refusal")).text
        await world.advance(days=2)
        for recipient in ("ana", "ben", "cleo", "eve", "#main"):  # Dan is mentioned.
            assert len(tea.list_messages(recipient, loss)) == 1, recipient
        assert "You voted Yes." in (await ben.send("/poll show P-1 ballot")).text
        assert not tea.list_messages("eve", "You voted")
        await ben.send("/vote P-1 yes")
        assert "Green tea?" not in (await ben.send("/inbox")).text
        await world.advance(days=4)
        assert tea.list_messages("#main", "Passed (after a server failure). Yes: 4.")
        await assert_verified(world)


@pytest.mark.slow
@pytest.mark.parametrize(("hours", "time"), [(30, "Fri 4 15:00"), (62, "Sat 5 23:00")])
async def test_all_voters_hear_of_a_restore_together_and_in_one_message(tmp_path: Path, hours: int, time: str) -> None:
    async with open_chat_and_email_world(f"sqlite:///{tmp_path / 'tea.db'}", START) as tea:
        world = tea.world
        ana, ben, cleo, dan = await create_group(world, members=dict.fromkeys(("ana", "ben", "cleo", "dan"), CIVIL))
        await tea.publish_page("ana", "tea")
        await tea.invite("ana", "eve")
        await tea.invite("ana", "fay")
        await tea.invite("ana", "ivo", accepts=False)
        await ben.send("/settings messages:weekly")
        await cleo.send("/settings zone:Tokyo")
        await tea.send("fay", '/poll "Green tea?" closes:"in 20 days"')
        await ana.send('/poll "Who leads?" Ada, Bob votes:secret binding:yes closes:"in 20 days"')
        await ana.send('/poll "Which cake?" Plum, Lemon closes:"in 20 days"')
        await ana.send('/agreed "Rent the hall" today present:all')
        for name in ("ben", "dan", "eve"):
            await tea.send(name, "/vote P-1 yes")
        await dan.send('/member away until:"in 30 days"')
        await world.advance(days=2)
        await ana.send('/call "Draft" asks:comments closes:"in 20 days"')
        backup = create_backup(world)
        await world.advance(hours=hours)

        await restore_from_backup(world, backup)
        await world.advance(days=1)

        for name in ("ana", "ben", "cleo", "dan", "eve", "fay", "ivo"):
            assert tea.list_times(name, "A server failure") == [time], name
            (message,) = tea.list_messages(name, "A server failure")
            assert message.text.count("A server failure") == (4 if name == "ivo" else 5), "invitees do not comment"


async def test_invitee_who_has_had_the_email_of_the_day_hears_of_a_restore_the_next_day(tmp_path: Path) -> None:
    async with open_chat_and_email_world(f"sqlite:///{tmp_path / 'tea.db'}", START) as tea:
        ana, _ = await create_group(tea.world, members=dict.fromkeys(("ana", "ben"), CIVIL))
        await tea.publish_page("ana", "tea")
        await tea.invite("ana", "ivo", accepts=False)
        await ana.send('/poll "Green tea?" closes:"in 20 days"')
        await tea.world.advance(hours=1)

        await restore_from_backup(tea.world, create_backup(tea.world))
        await tea.world.advance(days=3)

        assert tea.list_times("ivo", "Green tea?") == ["Tue 1 09:02", "Wed 2 09:00"]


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


async def test_restore_keeps_named_votes_but_restarts_a_secret_ballot(world: World) -> None:
    ana, ben, chi, *others = await create_group(
        world, members={"ana": GOVERNMENT, "ben": GOVERNMENT, "chi": GOVERNMENT, "dan": GOVERNMENT, "eve": CIVIL}
    )
    await ana.send('/poll "Green tea?" closes:"in 1 day"')
    await ana.send('/poll "Adopt?" closes:"in 1 day"')
    await ana.send('/poll "Who leads?" Ada, Bob votes:secret binding:yes closes:"in 1 day"')
    for actor in (ana, chi, *others):
        for vote in ("P-1 yes", "P-2 yes", "P-3 Ada"):
            await actor.send(f"/vote {vote}")
    await ben.send("/vote P-1 no")
    await ben.send("/vote P-2 no")
    await restore_from_backup(world, create_backup(world))
    inbox = (await ben.send("/inbox")).text
    assert (inbox.count("Please check yours."), inbox.lower().count("please vote again.")) == (2, 1)
    await world.advance(days=2)
    await ben.send("/vote P-3 Bob")
    await world.advance(days=2)
    for short_id in ("P-1", "P-2"):
        assert "Yes: 4. No: 1." in (await ana.send(f"/poll show {short_id}")).text
    assert "1 of 5 voted" in (await ana.send("/poll show P-3")).text
    await assert_verified(world)


async def test_comment_period_letter_and_nominations_resume_and_members_are_told(world: World) -> None:
    ana, ben = await create_group(world, members={"ana": GOVERNMENT, "ben": CIVIL})
    await ana.send("/group settings public:yes address:tea")
    await world.advance(days=7)
    await ana.send('/call "Draft" asks:comments closes:"in 7 days"')
    await ana.send('/call "Annex" asks:comments closes:"in 7 days"')
    await open_nominations(ana, role="facilitator")
    backup = create_backup(world)
    await advance_past_poll(world)

    result = await restore_from_backup(world, backup)

    loss = "erased any responses given or changed between Tue 8 Dec, 09:00 and Wed 16 Dec, 09:00."
    assert " ".join(result.list_dms("ben")).count(f"Closes Mon 21 Dec, 09:00. A server failure {loss}") == 3
    assert "check your vote" not in " ".join(result.posts)
    for short_id in ("P-1", "P-2", "P-3"):
        assert any(post.startswith(short_id) and loss in post for post in result.posts), "the card"
        assert (await fetch_page_as(ben, f"/tea/{short_id}")).count("A server failure erased") == 1, short_id
    await world.advance(days=2)
    for line in ('/comment P-1 "Too high"', '/comment P-2 "Too long"', '/election nominate P-3 "I am Ben."'):
        await ben.send(line)
    await world.advance(days=3, hours=1)
    await ana.send("/vote P-101 yes")
    await assert_verified(world)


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
    assert "Please check" not in (await world.advance(seconds=0)).get_post(), "no poll was open"
    await world.simulation.close()
    path.unlink()
    with pytest.raises(RestoreError, match="There is no database at"):
        await restore_backup(world.url, None, world.simulation.clock)


async def test_postgresql_dump_is_restored(databases: DatabasePool) -> None:
    old = World(databases.create_database())
    clock = old.simulation.clock
    with pytest.raises(RestoreError, match="has no groups"):
        await restore_backup(old.url, None, clock)
    await old.simulation.open()
    ana, ben = await create_group(old, members={"ana": GOVERNMENT, "ben": CIVIL})
    await ana.send('/poll "Green tea?" closes:"in 2 days" votes:secret')
    await ben.send("/vote P-1 yes")
    await ana.send('/token add "Script"')
    url = dump_and_load(databases, old.url)
    await old.advance(hours=1)
    await old.simulation.close()

    assert (await restore_backup(url, None, clock)).revoked_token_count == 1

    new = World(url)
    new.simulation.clock.advance_to(clock.now())
    await new.simulation.open()
    assert "Please check your response in 1 open poll" in " ".join((await new.advance(seconds=0)).posts)
    for name in ("ana", "ben"):
        await new.get_actor(name).send("/vote P-1 no")
    assert "Rejected" in " ".join((await new.advance(days=4)).posts)
    await new.simulation.close()


def test_postgresql_key_file_is_not_named_like_the_sqlite_files() -> None:
    assert Database("postgresql://host/convenor").get_sidecar_path(KEY_FILE_SUFFIX).name == "postgresql-convenor.keys"


async def test_interrupted_restore_of_an_unmarked_snapshot_can_be_repeated(world: World) -> None:
    ana, _ = await create_group(world, members={"ana": GOVERNMENT, "ben": CIVIL})
    await ana.send('/poll "Green tea?" closes:"in 9 days"')
    await world.advance(hours=2)
    await world.simulation.close()

    def interrupt(done: int, total: int) -> None:
        raise ConnectionAbortedError

    with pytest.raises(ConnectionAbortedError):
        await restore_backup(world.url, None, world.simulation.clock, interrupt)
    with pytest.raises(StorageError, match="is a backup from"):
        await world.simulation.open()
    await restore_backup(world.url, None, world.simulation.clock)
    await world.simulation.open()
    assert "since Tue 1 Dec, 09:00 have been lost." in (await world.advance(seconds=0)).get_post()
    kinds = await list_audit_kinds(world)
    assert (kinds.count("audit.backup_restored"), kinds.count("poll.resumed")) == (1, 1)


async def test_result_that_was_waiting_in_the_backup_is_not_sent_again(world: World) -> None:
    ana, *_ = await create_group(world, members=dict.fromkeys(("ana", "ben", "cleo"), CIVIL))
    await ana.send('/poll "Green tea?" closes:"in 2 days"')
    await world.advance(days=3)
    backup = create_backup(world)
    await ana.send('/poll "Black tea?" closes:"in 7 days"')  # The result goes with the request to vote.
    assert "Green tea?" in "".join((await world.advance(days=3)).list_dms("ben"))
    await restore_from_backup(world, backup)
    assert "Green tea?" not in "".join((await world.advance(days=10)).list_dms("ben"))


async def test_waiting_result_still_reaches_its_proposer_and_members_without_a_channel(tmp_path: Path) -> None:
    async with open_chat_and_email_world(f"sqlite:///{tmp_path / 'tea.db'}", START) as tea:
        world = tea.world
        ana, *_ = await create_group(world, members=dict.fromkeys(("ana", "ben"), CIVIL))
        await tea.publish_page("ana", "tea")
        await tea.invite("ana", "eve")
        await ana.send('/poll "Green tea?" closes:"in 2 days at 23:00"')
        await world.advance(days=2, hours=15)
        assert not tea.list_messages("ana", "No result"), "it is night"
        await restore_from_backup(world, create_backup(world))
        await world.advance(days=10)
        for name in ("ana", "eve"):
            last = (await tea.read_log(name, "P-1"))[-1]
            assert (last.kind, last.state) == (NotificationKind.RESULT, DeliveryState.SENT), name
