"""Instances share Discord's shards by leases, also behind a pooler."""

from __future__ import annotations

import asyncio
from collections.abc import Iterator
from dataclasses import dataclass, field

import pytest

from bot.ports import ShardAssignment
from bot.system import VirtualClock
from storage.db.database import Database
from storage.services.shard_leases import LEASE_DURATION, DatabaseShardLeases
from storage.services.store import Store
from tests.support.database.pgbouncer import start_pgbouncer
from tests.support.harness import START


@dataclass
class Cluster:
    """Instances, each named by a letter, that follow their leases."""

    store: Store
    clock: VirtualClock = field(default_factory=lambda: VirtualClock(START))
    assignments: dict[str, ShardAssignment] = field(default_factory=dict)

    def get_leases(self, name: str) -> DatabaseShardLeases:
        return DatabaseShardLeases(self.store, self.clock, name)

    async def renew(self, names: str, shard_count: int = 1) -> dict[str, tuple[int, ...]]:
        """Renew in this order, check that no shard is ever open twice, and return everyone's shards."""
        for name in names:
            current = self.assignments.get(name, ShardAssignment(shard_count, ()))
            self.assignments[name] = await self.get_leases(name).renew(current)
            shards = [(own.shard_count, id_) for own in self.assignments.values() for id_ in own.shard_ids]
            assert len(shards) == len(set(shards))
        return {name: assignment.shard_ids for name, assignment in self.assignments.items()}


@pytest.fixture
def cluster(database_url: str) -> Iterator[Cluster]:
    store = Store(Database(database_url))
    yield Cluster(store)
    store.close()


async def test_only_shard_stays_with_its_holder(cluster: Cluster) -> None:
    assert await cluster.renew("baba") == {"a": (), "b": (0,)}


async def test_shards_are_shared_out_after_their_holder_has_closed_them(cluster: Cluster) -> None:
    assert await cluster.renew("abab", 4) == {"a": (0, 1), "b": ()}
    assert await cluster.renew("ab") == {"a": (0, 1), "b": (2, 3)}
    assert await cluster.renew("cababc", 4) == {"a": (0, 1), "b": (2,), "c": (3,)}


async def test_shard_is_taken_over_when_its_lease_expires(cluster: Cluster) -> None:
    await cluster.renew("ab")
    frozen = cluster.assignments.pop("a")
    cluster.clock.advance(LEASE_DURATION / 2)
    assert await cluster.renew("b") == {"b": ()}
    cluster.clock.advance(LEASE_DURATION / 2)
    assert await cluster.renew("b") == {"b": (0,)}
    cluster.assignments["a"] = frozen
    assert await cluster.renew("a") == {"a": (), "b": (0,)}


async def test_released_shard_is_taken_over_at_once(cluster: Cluster) -> None:
    await cluster.renew("ab")
    del cluster.assignments["a"]
    await cluster.get_leases("a").release()
    assert await cluster.renew("b") == {"b": (0,)}


async def test_all_instances_adopt_the_highest_shard_count(cluster: Cluster) -> None:
    await cluster.renew("a", 1)
    assert await cluster.renew("ba", 2) == {"a": (1,), "b": (0,)}


@pytest.mark.slow
async def test_simultaneous_renewals_behind_a_pooler_lease_the_shard_once(postgres_url: str) -> None:
    with start_pgbouncer(postgres_url) as pgbouncer:
        stores = [Store(Database(pgbouncer.url)) for _ in range(3)]
        leases = [
            DatabaseShardLeases(store, VirtualClock(START), f"instance {number}") for number, store in enumerate(stores)
        ]
        try:
            for _ in range(10):
                granted = await asyncio.gather(*(own.renew(ShardAssignment(1, ())) for own in leases))
                assert sorted(assignment.shard_ids for assignment in granted) == [(), (), (0,)]
                await asyncio.gather(*(own.release() for own in leases))
        finally:
            for store in stores:
                store.close()
