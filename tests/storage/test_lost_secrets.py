"""Recovery of open polls' secrets, whose unlogged PostgreSQL table is emptied by a crash or a failover."""

import asyncio
import json
from contextlib import ExitStack, closing
from pathlib import Path

import psycopg
import pytest

from bot.app.export import export_calendar
from bot.app.restore import restore_backup
from bot.errors import ErrorCode
from storage.db.database import Database
from storage.polls import secret_ballots, secret_keys
from storage.polls.secret_keys import KEY_FILE_SUFFIX, open_key_file
from storage.services.store import Store
from tests.support.database.pgbouncer import start_pgbouncer
from tests.support.harness import TIMEOUT_SECONDS, Actor, World
from tests.support.scenarios.groups import CIVIL, create_group

pytestmark = pytest.mark.threads


def simulate_crash(url: str) -> None:
    """Reproduce the effects of a crash without stopping the server, which other tests share."""
    with psycopg.connect(url.replace("+psycopg", ""), autocommit=True) as connection:
        others = "datname = current_database() AND pid <> pg_backend_pid()"
        connection.execute(f"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE {others}")
        connection.execute("TRUNCATE poll_secret")


async def set_up_secret_poll(world: World) -> list[Actor]:
    await world.simulation.open()
    people = await create_group(world, members=dict.fromkeys(("ana", "ben", "cleo", "dan", "eve"), CIVIL))
    await people[0].send('/poll "Where?" Nairobi, Geneva votes:secret binding:yes closes:"in 3 days"')
    for actor in people[:4]:
        await actor.send("/vote P-1 Geneva")
    return people


async def test_secrets_are_restored_and_no_vote_is_lost(postgres_url: str) -> None:
    world = World(postgres_url)
    *_, eve = await set_up_secret_poll(world)
    file = get_key_file(postgres_url)
    assert file.stat().st_mode & 0o777 == 0o600
    simulate_crash(postgres_url)
    await eve.send("/vote P-1 Geneva")
    assert (await world.advance(days=3)).get_poll_outcome().startswith("Geneva. 5 votes.")
    assert file.read_text().strip() == "{}"
    await world.simulation.close()


async def test_members_are_asked_to_vote_again_if_the_key_file_is_lost_too(postgres_url: str) -> None:
    world = World(postgres_url)
    await set_up_secret_poll(world)
    get_key_file(postgres_url).unlink()
    simulate_crash(postgres_url)
    await world.app.job_queue.requeue_expired_leases(world.now)
    assert (
        "The votes in this poll were lost on Tue 1 Dec. Please vote again."
        in (await world.advance(minutes=1)).get_post()
    )
    await world.simulation.close()


async def test_another_machine_deletes_its_copy_of_the_key_when_it_recovers_leases(postgres_url: str) -> None:
    world = World(postgres_url)
    await set_up_secret_poll(world)
    file = get_key_file(postgres_url)
    on_other_machine = file.read_text()
    await world.advance(days=3)
    file.write_text(on_other_machine)
    await world.app.job_queue.requeue_expired_leases(world.now)
    assert file.read_text().strip() == "{}"
    await world.simulation.close()


def get_key_file(url: str) -> Path:
    return Database(url).get_sidecar_path(KEY_FILE_SUFFIX)


async def start_instance_with_key(url: str, poll_id: int, key: str) -> str | None:
    """Start an instance whose file has this key, and return the key that the poll then has."""
    get_key_file(url).write_text(json.dumps({poll_id: key}))
    with closing(Store(Database(url))) as store:
        return await store.read(lambda tx: secret_ballots.find_secret(tx, poll_id))


@pytest.mark.logs_errors("store_unavailable")
async def test_vote_is_confirmed_only_once_the_key_is_on_the_disk(postgres_url: str) -> None:
    world = World(postgres_url)
    *_, eve = await set_up_secret_poll(world)
    file = get_key_file(postgres_url)
    file.unlink()
    file.mkdir()  # Not even root can write to this.
    assert (await eve.send("/vote P-1 Nairobi", expect="refusal")).error_code is ErrorCode.BUSY
    file.rmdir()

    await eve.send("/vote P-1 Geneva")
    simulate_crash(postgres_url)

    assert (await world.advance(days=3)).get_poll_outcome().startswith("Geneva. 5 votes.")
    await world.simulation.close()


@pytest.mark.parametrize("has_pooler", [False, True])
async def test_other_instance_copies_the_key_at_the_opening_and_erases_it_at_the_close(
    postgres_url: str, tmp_path: Path, has_pooler: bool
) -> None:
    async def wait_for_keys(poll_ids: list[int]) -> None:
        async with asyncio.timeout(TIMEOUT_SECONDS):
            while True:
                with open_key_file(database.get_sidecar_path(KEY_FILE_SUFFIX)) as keys:
                    if list(keys) == poll_ids:
                        return
                await asyncio.sleep(0.02)

    with ExitStack() as stack:
        database = Database(stack.enter_context(start_pgbouncer(postgres_url)).url if has_pooler else postgres_url)
        database.sidecar_dir = tmp_path
        stack.enter_context(closing(Store(database))).listen_for_new_work()
        world = World(postgres_url)
        await set_up_secret_poll(world)
        await wait_for_keys([1])
        await world.advance(days=3)
        await wait_for_keys([])
        await world.simulation.close()


async def test_export_and_restore_leave_no_keys_in_their_directory(
    postgres_url: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    world = World(postgres_url)
    await set_up_secret_poll(world)
    await world.simulation.close()
    monkeypatch.setattr(Database, "sidecar_dir", tmp_path)

    await asyncio.to_thread(export_calendar, postgres_url, "Tea")
    await restore_backup(postgres_url, None, world.simulation.clock)

    assert not get_key_file(postgres_url).exists()


async def test_restore_in_the_directory_of_an_instance_uses_its_keys(postgres_url: str) -> None:
    world = World(postgres_url)
    await set_up_secret_poll(world)
    await world.simulation.close()
    simulate_crash(postgres_url)

    await restore_backup(postgres_url, None, world.simulation.clock)

    with closing(Store(Database(postgres_url), copies_secrets=False)) as store:
        assert await store.read(lambda tx: secret_ballots.find_secret(tx, 1))


@pytest.mark.logs_errors("store_unavailable")
async def test_wait_for_a_locked_key_file_ends(postgres_url: str, monkeypatch: pytest.MonkeyPatch) -> None:
    world = World(postgres_url)
    *_, eve = await set_up_secret_poll(world)
    with open_key_file(get_key_file(postgres_url)), monkeypatch.context() as patch:
        patch.setattr(secret_keys, "MAX_LOCK_WAIT_SECONDS", 0.05)
        async with asyncio.timeout(TIMEOUT_SECONDS):
            assert (await eve.send("/vote P-1 Nairobi", expect="refusal")).error_code is ErrorCode.BUSY
    await eve.send("/vote P-1 Geneva")
    await world.simulation.close()


async def test_outdated_key_is_erased_instead_of_restored(postgres_url: str) -> None:
    world = World(postgres_url)
    await set_up_secret_poll(world)
    outdated = json.loads(get_key_file(postgres_url).read_text())["1"]
    await world.app.store.write(lambda tx: secret_ballots.restart_with_new_secret(tx, 1, "current"))
    await world.simulation.close()
    simulate_crash(postgres_url)

    assert await start_instance_with_key(postgres_url, 1, outdated) is None
    assert outdated not in get_key_file(postgres_url).read_text()
    assert await start_instance_with_key(postgres_url, 1, "current") == "current"


def has_statistics_of_keys(url: str) -> bool:
    """Return whether ANALYZE samples the keys, which puts them into the write-ahead log and onto standbys."""
    with Database(url).engine.begin() as connection:
        connection.exec_driver_sql("ANALYZE poll_secret")
        query = "SELECT count(*) FROM pg_stats WHERE tablename = 'poll_secret' AND attname = 'secret'"
        return bool(connection.exec_driver_sql(query).scalar())


async def test_keys_stay_out_of_the_statistics(postgres_url: str) -> None:
    world = World(postgres_url)
    await set_up_secret_poll(world)
    await world.simulation.close()
    assert not has_statistics_of_keys(postgres_url)
