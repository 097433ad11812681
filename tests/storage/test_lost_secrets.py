"""Recovery of open polls' secrets, whose unlogged PostgreSQL table is emptied by a server crash."""

from __future__ import annotations

import psycopg
import pytest

from storage.db.database import Database
from storage.polls.secret_keys import KEYS
from tests.support.harness import Actor, World
from tests.support.scenarios.poll_group import CIVIL, seated

pytestmark = pytest.mark.threads


def crash(url: str) -> None:
    """Reproduce the effects of a crash without stopping the server, which other tests share."""
    with psycopg.connect(url.replace("+psycopg", ""), autocommit=True) as connection:
        others = "datname = current_database() AND pid <> pg_backend_pid()"
        connection.execute(f"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE {others}")
        connection.execute("TRUNCATE poll_secret")


async def asked(world: World) -> list[Actor]:
    await world.stage.open()
    people = await seated(world, **dict.fromkeys(("ana", "ben", "cleo", "dan", "eve"), CIVIL))
    assert (await people[0].says('/poll "Where?" Nairobi, Geneva secret:yes closes:"in 3 days"')).ok
    for actor in people[:4]:
        assert (await actor.says("/vote P-1 Geneva")).ok
    return people


async def test_secrets_are_put_back_and_no_vote_is_lost(postgres_url: str) -> None:
    world = World(postgres_url)
    *_, eve = await asked(world)
    file = Database(postgres_url).beside(KEYS)
    assert file.stat().st_mode & 0o777 == 0o600
    crash(postgres_url)
    assert (await eve.says("/vote P-1 Geneva")).ok
    assert (await world.passes(days=3)).outcome().startswith("Geneva. 5 votes.")
    assert file.read_text().strip() == "{}"
    await world.stage.close()


async def test_where_they_are_lost_everywhere_people_vote_again(postgres_url: str) -> None:
    world = World(postgres_url)
    await asked(world)
    Database(postgres_url).beside(KEYS).unlink()
    crash(postgres_url)
    await world.app.jobs.recover_leases(world.now)
    assert "Votes were lost on Tue 1 Dec. Please vote again." in (await world.passes(minutes=1)).post()
    await world.stage.close()


async def test_another_machine_deletes_its_copy_of_the_key_when_it_recovers_leases(postgres_url: str) -> None:
    world = World(postgres_url)
    await asked(world)
    file = Database(postgres_url).beside(KEYS)
    on_other_machine = file.read_text()
    await world.passes(days=3)
    file.write_text(on_other_machine)
    await world.app.jobs.recover_leases(world.now)
    assert file.read_text().strip() == "{}"
    await world.stage.close()
