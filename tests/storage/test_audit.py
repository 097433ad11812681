"""The audit log stays one unbroken chain under concurrency, and tampering is detected."""

from __future__ import annotations
import asyncio
import json
from collections import Counter
from collections.abc import AsyncIterator
from collections.abc import Callable
from collections.abc import Iterator
from collections.abc import Mapping
from datetime import datetime
from datetime import timedelta
from typing import Any
import pytest
import sqlalchemy as sa
import commands.general.audit
from bot.framework.registry import Registry
from bot.models import audit_chain
from bot.ports import Clock
from bot.ports import Gateway
from commands.general.audit.handlers import verification
from storage import audit
from storage.audit import ENTRY
from storage.audit import OPENING
from storage.engine.idempotency import REQUEST
from storage.session import UnitOfWork
from tests.support import sample_feature
from tests.support.harness import START
from tests.support.harness import World
from tests.support.harness import text_of
from tests.support.scenarios.sample_group import house
from tests.support.scenarios.sample_group import open_house

pytestmark = pytest.mark.threads

REGISTRY = Registry((sample_feature.feature, commands.general.audit.feature))


def make(url: str, gateways: Mapping[str, Gateway], clock: Clock) -> sample_feature.TeaRoom:
    return sample_feature.build(url, gateways, clock, registry=REGISTRY)


@pytest.fixture
async def audited_world(story_url: str) -> AsyncIterator[World]:
    """A world with the sample feature and the audit commands."""
    world = World(story_url, make)
    await world.stage.open()
    yield world
    await world.stage.close()


async def entries(world: World) -> list[audit.AuditEntry]:
    group = await house(world)
    return await world.reads(lambda tx: list(audit.entries(tx, group)))


async def verdict(world: World) -> str:
    """Return the reply to the audit log's `verify` command as one line."""
    return (await world.person("ana").says("/record verify")).text.replace("\n", " ")


# Normal operation


async def test_an_entry_is_canonical_and_names_nobody(audited_world: World) -> None:
    ana, _ = await open_house(audited_world)
    await ana.says('/tea cup "blue" reason:"since Ben broke mine"')
    entry = (await entries(audited_world))[-1]
    body = json.loads(entry.body)
    assert audit_chain.canonical(body) == entry.body
    assert (body["seq"], body["kind"], body["by"], body["subject"]) == (3, "tea.cup", "participant 1", "C-1")
    assert body["facts"] == {"note": "blue"}
    assert body["at"] == "2026-12-01T09:00:00.000000Z"
    assert "Ben" not in entry.body
    assert "ana" not in entry.body
    ((seq, field, salt, value, _),) = await audited_world.reads(lambda tx: list(audit.openings(tx, 1)))
    assert (seq, field, value) == (3, "reason", "since Ben broke mine")
    assert body["personal"] == {"reason": audit_chain.salted_hash(salt, "reason", value)}
    assert salt not in entry.body


@pytest.mark.logs_errors("fault")
async def test_the_chain_holds_whatever_happens_at_once(audited_world: World) -> None:
    ana, ben = await open_house(audited_world)
    await ana.says("/tea house Assam", "#assam")
    lines = [
        "/tea cup",
        "/tea sip",
        "/tea spill how:late-fault",
        "/tea hello",
        "/tea spill how:late-refuse",
        "/tea cup note:x",
    ] * 6
    requests = [actor.request(line) for line in lines for actor in (ana, ben)]
    requests += [ana.request("/tea cup", "#assam") for _ in range(10)]
    replies = await asyncio.gather(*(audited_world.sends(request) for request in requests))
    assert sum("Here is" in text_of(reply) for reply in replies) == 34
    found = await entries(audited_world)
    assert [entry.seq for entry in found] == list(range(1, len(found) + 1))
    assert audit_chain.verify((entry.body, entry.hash) for entry in found) == audit_chain.ValidChain(
        38, found[-1].hash
    )
    assert [entry.subject for entry in found if entry.kind == "tea.cup"] == [f"C-{n}" for n in range(1, 25)]
    assert "38" in await verdict(audited_world)
    assert (await ana.says("/record verify", "#assam")).ok


async def test_the_chain_goes_on_after_a_restart(audited_world: World) -> None:
    ana, _ = await open_house(audited_world)
    for _ in range(3):
        await ana.says("/tea cup")
        await audited_world.restarts()
    found = await entries(audited_world)
    assert audit_chain.verify((entry.body, entry.hash) for entry in found) == audit_chain.ValidChain(
        5, found[-1].hash
    )


class Jumping:
    """A clock that returns the given times in order, even if they go backwards."""

    leap = timedelta(0)

    def __init__(self, *moments: datetime) -> None:
        self.moments = list(moments)

    def now(self) -> datetime:
        return self.moments.pop(0) if len(self.moments) > 1 else self.moments[0]

    def hears(self, moment: datetime) -> None:
        """Ignore the platform's time."""


async def test_time_never_goes_back_within_a_group(story_url: str) -> None:
    hours = [0, 5, 1, 6, 2, -30, 3, 7, 0]
    clock = Jumping(START)
    room = sample_feature.build(story_url, {}, clock)
    callers = World(story_url).stage.callers
    try:
        await room.engine.handle(callers.says("ana", "/tea house Ceylon", sample_feature.channel()))
        for hour in hours:
            clock.moments = [START + timedelta(hours=hour)]
            await room.engine.handle(callers.says("ana", "/tea cup", sample_feature.channel()))
        found = await room.store.read(lambda tx: list(audit.entries(tx, 1)))
    finally:
        await room.close()
    times = [entry.at for entry in found]
    assert len(times) == len(hours) + 1
    assert times == sorted(times)
    assert max(times) == START + timedelta(hours=7)
    assert [json.loads(entry.body)["at"] for entry in found] == [
        audit_chain.format_timestamp(moment) for moment in times
    ]


async def test_time_never_goes_back_among_those_who_share_a_commit(story_url: str) -> None:
    clock = Jumping(START)
    room = sample_feature.build(story_url, {}, clock)
    callers = World(story_url).stage.callers
    try:
        await room.engine.handle(callers.says("ana", "/tea house Ceylon", sample_feature.channel()))
        # The times are after the group's creation, but decreasing.
        clock.moments = [START + timedelta(seconds=second) for second in range(100, 0, -1)]
        cups = (
            room.engine.handle(callers.says("ana", "/tea cup", sample_feature.channel())) for _ in range(20)
        )
        await asyncio.gather(*cups)
        found = await room.store.read(lambda tx: list(audit.entries(tx, 1)))
        times = await room.store.read(lambda tx: list(tx.exec(sa.select(REQUEST.c.at))))
    finally:
        await room.close()
    first = found[1].at
    assert first > START + timedelta(seconds=80), "the clock went back after it"
    assert [entry.at for entry in found] == [START, *[first] * 20]
    # Everything that a command stores has that timestamp, not only its audit entries.
    assert {moment for (moment,) in times} == {START, first}


async def test_what_the_clock_does_is_not_put_before_what_happened(story_url: str) -> None:
    clock = Jumping(START)
    room = sample_feature.build(story_url, {}, clock)
    callers = World(story_url).stage.callers
    try:
        for line in ("/tea house Ceylon", "/tea cup", '/tea boil C-1 "in 1 hour"'):
            await room.engine.handle(callers.says("ana", line, sample_feature.channel()))
        clock.moments = [START + timedelta(hours=5)]
        await room.engine.handle(callers.says("ana", "/tea cup", sample_feature.channel()))
        clock.moments = [START + timedelta(hours=2)]
        await room.scheduler.run_pending()
        found = await room.store.read(lambda tx: list(audit.entries(tx, 1)))
    finally:
        await room.close()
    assert [(entry.kind, entry.at - START) for entry in found[-2:]] == [
        ("tea.cup", timedelta(hours=5)),
        ("tea.whistle", timedelta(hours=5)),
    ]


# Tampering by someone with access to the database

_seq = sa.bindparam("which", type_=sa.Integer)
_AT = ENTRY.c.seq == _seq


def _change(**values: Any) -> Callable[[UnitOfWork], None]:
    """Return a function that updates entry 4."""
    statement = sa.update(ENTRY).where(_AT).values(**values)
    return lambda tx: _do(tx, statement, which=4)


def _do(tx: UnitOfWork, statement: Any, **values: Any) -> None:
    assert tx.exec(statement, params=values).rowcount == 1


def _rewrite(tx: UnitOfWork) -> None:
    """Change a fact in entry 4 and recompute its hash."""
    before, found = (entry for entry in audit.entries(tx, 1) if entry.seq in (3, 4))
    body = audit_chain.canonical({**json.loads(found.body), "facts": {"note": "another"}})
    valid_hash = audit_chain.link(before.hash, audit_chain.hash_entry(body))
    statement = sa.update(ENTRY).where(_AT).values(body=body, hash=valid_hash)
    _do(tx, statement, which=4)


def _swap(tx: UnitOfWork) -> None:
    """Swap entries 4 and 5."""
    move = sa.update(ENTRY).where(_AT).values(seq=sa.bindparam("to", type_=sa.Integer))
    for which, to in ((4, 99), (5, 4), (99, 5)):
        _do(tx, move, which=which, to=to)


def _insert(tx: UnitOfWork) -> None:
    """Append a copy of entry 5."""
    (found,) = [entry for entry in audit.entries(tx, 1) if entry.seq == 5]
    tx.exec(
        audit._INSERT_ENTRY,
        params={
            "group_id": 1,
            "seq": 7,
            "created_at": found.at,
            "actor": found.by,
            "kind": found.kind,
            "subject": found.subject,
            "body": found.body,
            "hash": found.hash,
        },
    )


def _delete(which: int) -> Callable[[UnitOfWork], None]:
    statement = sa.delete(ENTRY).where(_AT)
    return lambda tx: _do(tx, statement, which=which)


def _reopen(tx: UnitOfWork) -> None:
    """Change the reason stored for entry 3."""
    _do(tx, sa.update(OPENING).where(OPENING.c.seq == _seq).values(value="no reason"), which=3)


TAMPERING = {
    "another body": _change(body='{"at":"2026-12-01T09:00:00.000000Z"}'),
    "another hash": _change(hash="0" * 64),
    "no JSON": _change(body="x", hash=audit_chain.hash_entry("x")),
    "a fact, and its hash": _rewrite,
    "another moment beside the entry": _change(created_at=START - timedelta(days=1)),
    "somebody else beside the entry": _change(actor=2),
    "another kind beside the entry": _change(kind="tea.stolen"),
    "another subject beside the entry": _change(subject="C-9"),
    "one deleted in the middle": _delete(5),
    "the last deleted": _delete(6),
    "one put in": _insert,
    "two exchanged": _swap,
    "another reason": _reopen,
}


async def test_tampering_is_detected(audited_world: World) -> None:
    ana, _ = await open_house(audited_world)
    await ana.says("/tea cup reason:mine")
    for note in "abc":
        await ana.says(f"/tea cup note:{note}")
    original = await audited_world.reads(
        lambda tx: {table: list(tx.exec(sa.select(table))) for table in (ENTRY, OPENING)}
    )
    inserts = {table: sa.insert(table).inline() for table in original}

    def restore_rows(tx: UnitOfWork) -> None:
        for table in reversed(original):
            tx.exec(sa.delete(table))
        for table, rows in original.items():
            tx.exec(inserts[table], params=[dict(zip(table.c.keys(), row, strict=True)) for row in rows])

    for name, tamper in TAMPERING.items():
        assert "All 6 entries fit together." in await verdict(audited_world)
        await audited_world.app.store.write(tamper)
        assert "Somebody changed the record." in await verdict(audited_world), name
        await audited_world.app.store.write(restore_rows)


async def test_who_checks_a_long_record_shares_the_last_check(
    audited_world: World, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Only new entries are read, until the whole log is verified again an hour later."""
    monkeypatch.setattr(verification, "MAX_UNCACHED_ENTRIES", 3)
    read = Counter[int]()
    entries = audit.entries

    def counting_entries(tx: UnitOfWork, group_id: int, after: int = 0) -> Iterator[audit.AuditEntry]:
        for entry in entries(tx, group_id, after):
            read[entry.seq] += 1
            yield entry

    monkeypatch.setattr(audit, "entries", counting_entries)
    ana, _ = await open_house(audited_world)
    for _ in range(3):
        await ana.says("/tea cup")
    for _ in range(10):
        assert "All 5 entries" in await verdict(audited_world)
    await ana.says("/tea cup")
    assert "All 6 entries" in await verdict(audited_world)
    assert read == dict.fromkeys(range(1, 7), 1)
    await audited_world.app.store.write(_change(body="x"))
    assert "All 6 entries" in await verdict(audited_world)
    await audited_world.passes(hours=1)
    assert "Somebody changed the record. Entry 4" in await verdict(audited_world)


async def test_erasing_what_is_personal_leaves_the_chain_valid(audited_world: World) -> None:
    ana, _ = await open_house(audited_world)
    await ana.says("/tea cup reason:mine")
    await ana.says("/tea cup")
    good = await verdict(audited_world)
    await audited_world.app.store.write(lambda tx: tx.exec(sa.delete(OPENING)).rowcount)
    assert await verdict(audited_world) == good
    assert await audited_world.reads(lambda tx: list(audit.openings(tx, 1))) == []
