"""Recovery of open polls' secrets, whose unlogged PostgreSQL table is emptied by a server crash."""

from __future__ import annotations

import psycopg
import pytest

from storage.db.database import Database
from storage.polls.secret_keys import KEY_FILE_SUFFIX
from tests.support.harness import Actor, World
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
    file = Database(postgres_url).get_sidecar_path(KEY_FILE_SUFFIX)
    assert file.stat().st_mode & 0o777 == 0o600
    simulate_crash(postgres_url)
    await eve.send("/vote P-1 Geneva")
    assert (await world.advance(days=3)).get_poll_outcome().startswith("Geneva. 5 votes.")
    assert file.read_text().strip() == "{}"
    await world.simulation.close()


async def test_members_are_asked_to_vote_again_if_the_key_file_is_lost_too(postgres_url: str) -> None:
    world = World(postgres_url)
    await set_up_secret_poll(world)
    Database(postgres_url).get_sidecar_path(KEY_FILE_SUFFIX).unlink()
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
    file = Database(postgres_url).get_sidecar_path(KEY_FILE_SUFFIX)
    on_other_machine = file.read_text()
    await world.advance(days=3)
    file.write_text(on_other_machine)
    await world.app.job_queue.requeue_expired_leases(world.now)
    assert file.read_text().strip() == "{}"
    await world.simulation.close()
