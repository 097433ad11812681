"""The audit log stays one unbroken chain under concurrency, and tampering is detected."""

import asyncio
import json
from collections.abc import AsyncIterator, Callable, Mapping
from datetime import datetime, timedelta
from functools import partial
from typing import Any

import pytest
import sqlalchemy as sa
from sqlmodel import col

from bot.domain import audit_chain
from bot.framework.registry import Registry
from bot.ports.clock import Clock
from bot.ports.gateways import Gateway
from commands.governance.audit.feature import feature as audit_feature
from storage import audit, audit_queries, audit_tables
from storage.audit_tables import AuditEntry, PersonalValue
from storage.db.base import get_table
from storage.engine.idempotency import HandledRequest
from storage.services.store import Store
from storage.session import UnitOfWork
from tests.support.database.stores import insert_group
from tests.support.harness import START, Actor, World, format_response
from tests.support.samples import sample_feature
from tests.support.scenarios.sample_group import get_sample_group_id

pytestmark = pytest.mark.threads

REGISTRY = Registry((sample_feature.feature, audit_feature))


def build_app(url: str, gateways: Mapping[str, Gateway], clock: Clock) -> sample_feature.TeaRoom:
    return sample_feature.make_tea_room(url, gateways, clock, registry=REGISTRY)


@pytest.fixture
async def sample_world(pooled_database_url: str) -> AsyncIterator[World]:
    """A world with the sample feature and the audit commands."""
    world = World(pooled_database_url, build_app)
    await world.simulation.open()
    yield world
    await world.simulation.close()


async def list_log_entries(world: World) -> list[audit_tables.AuditEntry]:
    group = await get_sample_group_id(world)
    return await world.read_db(lambda tx: list(audit_queries.iter_entries(tx, group)))


async def verify_log(world: World) -> str:
    """Return the reply to the audit log's `verify` command as one line."""
    return (await world.get_actor("ana").send("/audit verify")).text.replace("\n", " ")


# Normal operation


async def test_entry_is_canonical_and_contains_no_personal_data(sample_world: World, sample_group: list[Actor]) -> None:
    ana, _ = sample_group
    await ana.send('/tea cup "blue" reason:"since Ben broke mine"')
    entry = (await list_log_entries(sample_world))[-1]
    body = json.loads(entry.body)
    assert audit_chain.to_canonical_json(body) == entry.body
    assert (body["seq"], body["kind"], body["by"], body["subject"]) == (3, "tea.cup", "participant 1", "C-1")
    assert body["facts"] == {"note": "blue"}
    assert body["at"] == "2026-12-01T09:00:00.000000Z"
    assert "Ben" not in entry.body
    assert "ana" not in entry.body
    ((seq, field, salt, value, _),) = await sample_world.read_db(
        lambda tx: list(audit_queries.iter_personal_values(tx, 1))
    )
    assert (seq, field, value) == (3, "reason", "since Ben broke mine")
    assert body["personal"] == {"reason": audit_chain.hash_personal_value(salt, "reason", value)}
    assert salt not in entry.body


@pytest.mark.logs_errors("fault")
async def test_chain_stays_valid_under_concurrent_commands(sample_world: World, sample_group: list[Actor]) -> None:
    ana, ben = sample_group
    await ana.send("/tea house Assam", "#assam")
    lines = [
        "/tea cup",
        "/tea sip",
        "/tea spill how:late-fault",
        "/tea hello",
        "/tea spill how:late-refuse",
        "/tea cup note:x",
    ] * 6
    requests = [actor.make_request(line) for line in lines for actor in (ana, ben)]
    requests += [ana.make_request("/tea cup", "#assam") for _ in range(10)]
    replies = await asyncio.gather(*(sample_world.dispatch(request) for request in requests))
    assert sum("Here is" in format_response(reply) for reply in replies) == 34
    found = await list_log_entries(sample_world)
    assert [entry.seq for entry in found] == list(range(1, len(found) + 1))
    assert audit_chain.verify_chain((entry.body, entry.hash) for entry in found) == audit_chain.ValidChain(
        38, found[-1].hash
    )
    assert [entry.subject for entry in found if entry.kind == "tea.cup"] == [f"C-{n}" for n in range(1, 25)]
    assert "38" in await verify_log(sample_world)
    await ana.send("/audit verify", "#assam")


async def test_chain_continues_after_a_restart(sample_world: World, sample_group: list[Actor]) -> None:
    ana, _ = sample_group
    for _ in range(3):
        await ana.send("/tea cup")
        await sample_world.restart()
    found = await list_log_entries(sample_world)
    assert audit_chain.verify_chain((entry.body, entry.hash) for entry in found) == audit_chain.ValidChain(
        5, found[-1].hash
    )


class ScriptedClock:
    """A clock that returns the given times in order, even if they go backwards."""

    skew = timedelta(0)

    def __init__(self, *times: datetime) -> None:
        self.moments = list(times)

    def now(self) -> datetime:
        return self.moments.pop(0) if len(self.moments) > 1 else self.moments[0]

    def record_platform_time(self, reported_at: datetime) -> None:
        """Ignore the platform's time."""


async def test_timestamps_never_decrease_within_a_group(pooled_database_url: str) -> None:
    hours = [0, 5, 1, 6, 2, -30, 3, 7, 0]
    clock = ScriptedClock(START)
    room = sample_feature.make_tea_room(pooled_database_url, {}, clock)
    callers = World(pooled_database_url).simulation.users
    try:
        await room.engine.handle(
            callers.make_command_request("ana", "/tea house Ceylon", sample_feature.make_channel())
        )
        for hour in hours:
            clock.moments = [START + timedelta(hours=hour)]
            await room.engine.handle(callers.make_command_request("ana", "/tea cup", sample_feature.make_channel()))
        found = await room.store.read(lambda tx: list(audit_queries.iter_entries(tx, 1)))
    finally:
        await room.close()
    times = [entry.created_at for entry in found]
    assert len(times) == len(hours) + 1
    assert times == sorted(times)
    assert max(times) == START + timedelta(hours=7)
    assert [json.loads(entry.body)["at"] for entry in found] == [
        audit_chain.format_timestamp(moment) for moment in times
    ]


async def test_timestamps_never_decrease_within_a_commit(pooled_database_url: str) -> None:
    clock = ScriptedClock(START)
    room = sample_feature.make_tea_room(pooled_database_url, {}, clock)
    callers = World(pooled_database_url).simulation.users
    try:
        await room.engine.handle(
            callers.make_command_request("ana", "/tea house Ceylon", sample_feature.make_channel())
        )
        # The times are after the group's creation, but decreasing.
        clock.moments = [START + timedelta(seconds=second) for second in range(100, 0, -1)]
        cups = (
            room.engine.handle(callers.make_command_request("ana", "/tea cup", sample_feature.make_channel()))
            for _ in range(20)
        )
        await asyncio.gather(*cups)
        found = await room.store.read(lambda tx: list(audit_queries.iter_entries(tx, 1)))
        times = await room.store.read(lambda tx: list(tx.exec(sa.select(col(HandledRequest.created_at)))))
    finally:
        await room.close()
    first = found[1].created_at
    assert first > START + timedelta(seconds=80), "the clock went back after it"
    assert [entry.created_at for entry in found] == [START, *[first] * 20]
    # Everything that a command stores has that timestamp, not only its audit entries.
    assert {moment for (moment,) in times} == {START, first}


async def test_job_is_not_dated_before_earlier_entries(pooled_database_url: str) -> None:
    clock = ScriptedClock(START)
    room = sample_feature.make_tea_room(pooled_database_url, {}, clock)
    callers = World(pooled_database_url).simulation.users
    try:
        for line in ("/tea house Ceylon", "/tea cup", '/tea boil C-1 "in 1 hour"'):
            await room.engine.handle(callers.make_command_request("ana", line, sample_feature.make_channel()))
        clock.moments = [START + timedelta(hours=5)]
        await room.engine.handle(callers.make_command_request("ana", "/tea cup", sample_feature.make_channel()))
        clock.moments = [START + timedelta(hours=2)]
        await room.scheduler.run_until_idle()
        found = await room.store.read(lambda tx: list(audit_queries.iter_entries(tx, 1)))
    finally:
        await room.close()
    assert [(entry.kind, entry.created_at - START) for entry in found[-2:]] == [
        ("tea.cup", timedelta(hours=5)),
        ("tea.whistle", timedelta(hours=5)),
    ]


# Tampering by someone with access to the database

_seq = sa.bindparam("which", type_=sa.Integer)
_BY_SEQ = col(AuditEntry.seq) == _seq


def _make_update(**values: Any) -> Callable[[UnitOfWork], None]:
    """Return a function that updates entry 4."""
    statement = sa.update(get_table(AuditEntry)).where(_BY_SEQ).values(**values)
    return lambda tx: _execute_on_one_row(tx, statement, which=4)


def _execute_on_one_row(tx: UnitOfWork, statement: Any, **values: Any) -> None:
    assert tx.exec(statement, params=values).rowcount == 1


def _rewrite_with_valid_hash(tx: UnitOfWork) -> None:
    """Change a fact in entry 4 and recompute its hash."""
    before, found = (entry for entry in audit_queries.iter_entries(tx, 1) if entry.seq in (3, 4))
    body = audit_chain.to_canonical_json({**json.loads(found.body), "facts": {"note": "another"}})
    valid_hash = audit_chain.compute_chain_hash(before.hash, audit_chain.hash_entry(body))
    statement = sa.update(get_table(AuditEntry)).where(_BY_SEQ).values(body=body, hash=valid_hash)
    _execute_on_one_row(tx, statement, which=4)


def _swap_entries(tx: UnitOfWork) -> None:
    """Swap entries 4 and 5."""
    move = sa.update(get_table(AuditEntry)).where(_BY_SEQ).values(seq=sa.bindparam("to", type_=sa.Integer))
    for which, to in ((4, 99), (5, 4), (99, 5)):
        _execute_on_one_row(tx, move, which=which, to=to)


def _append_duplicate(tx: UnitOfWork) -> None:
    """Append a copy of entry 5."""
    (found,) = [entry for entry in audit_queries.iter_entries(tx, 1) if entry.seq == 5]
    tx.exec(
        audit._INSERT_ENTRY,
        params={
            "group_id": 1,
            "seq": 7,
            "created_at": found.created_at,
            "actor_number": found.actor_number,
            "kind": found.kind,
            "subject": found.subject,
            "body": found.body,
            "hash": found.hash,
        },
    )


def _make_delete(which: int) -> Callable[[UnitOfWork], None]:
    statement = sa.delete(get_table(AuditEntry)).where(_BY_SEQ)
    return lambda tx: _execute_on_one_row(tx, statement, which=which)


def _change_personal_value(tx: UnitOfWork) -> None:
    """Change the reason stored for entry 3."""
    _execute_on_one_row(
        tx,
        sa.update(get_table(PersonalValue)).where(col(PersonalValue.seq) == _seq).values(value="no reason"),
        which=3,
    )


TAMPERING = {
    "another body": _make_update(body='{"at":"2026-12-01T09:00:00.000000Z"}'),
    "another hash": _make_update(hash="0" * 64),
    "no JSON": _make_update(body="x", hash=audit_chain.hash_entry("x")),
    "a fact, and its hash": _rewrite_with_valid_hash,
    "another moment beside the entry": _make_update(created_at=START - timedelta(days=1)),
    "somebody else beside the entry": _make_update(actor_number=2),
    "another kind beside the entry": _make_update(kind="tea.stolen"),
    "another subject beside the entry": _make_update(subject="C-9"),
    "one deleted in the middle": _make_delete(5),
    "the last deleted": _make_delete(6),
    "one put in": _append_duplicate,
    "two exchanged": _swap_entries,
    "another reason": _change_personal_value,
}


async def test_tampering_is_detected(sample_world: World, sample_group: list[Actor]) -> None:
    ana, _ = sample_group
    await ana.send("/tea cup reason:mine")
    for note in "abc":
        await ana.send(f"/tea cup note:{note}")
    original = await sample_world.read_db(
        lambda tx: {
            table: list(tx.exec(sa.select(table))) for table in (get_table(AuditEntry), get_table(PersonalValue))
        }
    )
    inserts = {table: sa.insert(table).inline() for table in original}

    def restore_rows(tx: UnitOfWork) -> None:
        for table in reversed(original):
            tx.exec(sa.delete(table))
        for table, rows in original.items():
            tx.exec(inserts[table], params=[dict(zip(table.c.keys(), row, strict=True)) for row in rows])

    for name, tamper in TAMPERING.items():
        assert "The audit log is intact (all 6 entries checked)." in await verify_log(sample_world)
        await sample_world.app.store.write(tamper)
        assert "The audit log has been altered." in await verify_log(sample_world), name
        await sample_world.app.store.write(restore_rows)


async def test_erasing_personal_values_keeps_the_chain_valid(sample_world: World, sample_group: list[Actor]) -> None:
    ana, _ = sample_group
    await ana.send("/tea cup reason:mine")
    await ana.send("/tea cup")
    good = await verify_log(sample_world)
    await sample_world.app.store.write(lambda tx: tx.exec(sa.delete(get_table(PersonalValue))).rowcount)
    assert await verify_log(sample_world) == good
    assert await sample_world.read_db(lambda tx: list(audit_queries.iter_personal_values(tx, 1))) == []


async def test_private_ids_are_the_same_among_a_few_as_in_the_whole_log(store: Store) -> None:
    public_from = START + timedelta(days=1)
    links = {"P-2": "P-1", "O-1": "P-2", "O-2": "P-3", "P-3": "P-4", "P-4": "P-3"}

    def write(tx: UnitOfWork) -> None:
        insert_group(tx)
        audit.append_entry(tx, 1, sample_feature.TeaAudit.CUP, START, actor=None, subject="P-1")
        for subject, poll in links.items():
            audit.append_entry(
                tx, 1, sample_feature.TeaAudit.CUP, public_from, actor=None, subject=subject, facts={"poll": poll}
            )

    await store.write(write)
    find_private = partial(audit_queries.get_private_short_ids, group_id=1, public_from=public_from)
    private = await store.read(find_private)
    assert private == {"P-1", "P-2", "O-1"}
    for short_id in ("P-1", *links):
        assert (short_id in await store.read(partial(find_private, among={short_id}))) == (short_id in private)
