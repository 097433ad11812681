"""Store transactions: queued writes share a commit, are replayed if one fails, and return after it."""

from __future__ import annotations
import asyncio
import threading
import traceback
from collections.abc import Callable
from typing import Any
import pytest
import sqlalchemy as sa
from pydantic import ValidationError
from bot.addresses import AccountRef
from bot.ports import UnavailableError
from storage.db.store import BATCH
from storage.db.store import READERS
from storage.db.store import Store
from storage.engine import idempotency
from storage.groups.glossary import Word
from storage.groups.tables import PERSON
from storage.groups.tables import AccountRow
from storage.groups.tables import GroupRow
from storage.session import UnitOfWork
from tests.support import sample_feature
from tests.support.harness import PATIENCE
from tests.support.harness import START
from tests.support.stores import Depot
from tests.support.stores import count
from tests.support.stores import counted
from tests.support.stores import make_group

pytestmark = pytest.mark.threads


async def hold(store: Store) -> Callable[[], None]:
    """Block the writer until the returned function is called, so that queued writes form one batch."""
    started, resume = threading.Event(), threading.Event()

    def wait(tx: UnitOfWork) -> None:
        started.set()
        assert resume.wait(PATIENCE)

    waiting = asyncio.ensure_future(store.write(wait, long=True))
    await asyncio.to_thread(started.wait, PATIENCE)

    def release() -> None:
        assert not waiting.done()
        resume.set()

    return release


async def together(store: Store, *works: Callable[[UnitOfWork], Any], lane: str = "one") -> list[Any]:
    """Run the writes as one batch, and return the result or exception of each."""
    release = await hold(store)
    tasks = [asyncio.ensure_future(store.write(work, lane=lane)) for work in works]
    await asyncio.sleep(0)
    release()
    return await asyncio.gather(*tasks, return_exceptions=True)


class Runs(list[str]):
    """The names of the functions that ran, in order and including replays, and their transactions."""

    def __init__(self) -> None:
        self.transactions: list[UnitOfWork] = []

    def of(
        self, name: str, act: Callable[[UnitOfWork], Any] = lambda tx: None
    ) -> Callable[[UnitOfWork], Any]:
        def work(tx: UnitOfWork) -> Any:
            self.append(name)
            self.transactions.append(tx)
            return act(tx)

        return work


def refuse(tx: UnitOfWork) -> None:
    raise LookupError("before anything was written")


def break_after(group: int) -> Callable[[UnitOfWork], None]:
    def work(tx: UnitOfWork) -> None:
        count(tx, group)
        raise LookupError("after something was written")

    return work


# Group commit


async def test_those_who_wait_share_one_transaction_in_their_order(store: Store) -> None:
    group = await make_group(store)
    runs = Runs()
    works = [runs.of(str(number), lambda tx: count(tx, group)) for number in range(10)]
    assert await together(store, *works) == list(range(1, 11))
    assert runs == [str(number) for number in range(10)]
    assert len(set(map(id, runs.transactions))) == 1


async def test_a_batch_has_an_end(store: Store) -> None:
    group = await make_group(store)
    runs = Runs()
    await together(store, *[runs.of("x", lambda tx: count(tx, group)) for _ in range(BATCH + 3)])
    assert len(set(map(id, runs.transactions))) == 2
    assert await counted(store, group) == BATCH + 3


async def test_answers_are_given_after_the_commit(store: Store) -> None:
    group = await make_group(store)
    release = await hold(store)
    tasks: list[asyncio.Future[Any]] = []
    before: list[bool] = []

    def work(tx: UnitOfWork) -> int:
        # Deferred work runs just before the batch commits.
        tx.at_end("look", lambda: before.extend(task.done() for task in tasks))
        return count(tx, group)

    tasks += [asyncio.ensure_future(store.write(act)) for act in (work, refuse, work)]
    await asyncio.sleep(0)
    release()
    _, refused, _ = await asyncio.gather(*tasks, return_exceptions=True)
    assert isinstance(refused, LookupError)
    assert before == [False, False, False]
    assert await counted(store, group) == 2


async def test_whoever_got_an_answer_finds_it_committed(depot: Depot, store: Store) -> None:
    group = await make_group(store)
    other = depot.open()
    for number in range(1, 6):
        assert await store.write(lambda tx: count(tx, group)) == number
        assert await counted(other, group) == number


async def test_a_refusal_before_anything_is_written_costs_nobody(store: Store) -> None:
    group = await make_group(store)
    runs = Runs()
    one, two, refused, three = await together(
        store,
        runs.of("one", lambda tx: count(tx, group)),
        runs.of("two", lambda tx: count(tx, group)),
        runs.of("refused", refuse),
        runs.of("three", lambda tx: count(tx, group)),
    )
    assert (one, two, three) == (1, 2, 3)
    assert isinstance(refused, LookupError)
    assert runs == ["one", "two", "refused", "three"]


async def test_a_failure_after_a_write_has_the_others_done_again_exactly_once(store: Store) -> None:
    group = await make_group(store)
    runs = Runs()
    one, broken, two = await together(
        store,
        runs.of("one", lambda tx: count(tx, group)),
        runs.of("broken", break_after(group)),
        runs.of("two", lambda tx: count(tx, group)),
    )
    assert (one, two) == (1, 2)
    assert isinstance(broken, LookupError)
    assert runs == ["one", "broken", "one", "broken", "two"]
    assert await counted(store, group) == 2


async def test_many_failures_in_one_batch(store: Store) -> None:
    group = await make_group(store)
    works = [break_after(group) if number % 3 else (lambda tx: count(tx, group)) for number in range(30)]
    results = await together(store, *works)
    assert [result for result in results if isinstance(result, int)] == list(range(1, 11))
    assert await counted(store, group) == 10


async def test_what_was_gathered_by_one_who_failed_is_not_written(store: Store) -> None:
    def store_and_fail(tx: UnitOfWork) -> None:
        idempotency.remember(tx, "lost", START, "answer")
        raise LookupError

    def store_reply(tx: UnitOfWork) -> None:
        idempotency.remember(tx, "kept", START, "answer")

    await together(store, store_reply, store_and_fail)
    assert await store.read(lambda tx: idempotency.recall(tx, "lost")) is None
    assert await store.read(lambda tx: idempotency.recall(tx, "kept")) == "answer"


async def test_a_row_that_cannot_be_written_at_the_end_fails_only_its_own(store: Store) -> None:
    def insert_request(tx: UnitOfWork) -> str:
        tx.defer(idempotency._INSERT_REQUEST, {"id": "same", "created_at": START, "reply": "answer"})
        return "kept"

    group = await make_group(store)
    first, second, third = await together(store, insert_request, insert_request, lambda tx: count(tx, group))
    assert first == "kept"
    assert "IntegrityError" in type(second).__name__ or "UniqueViolation" in type(second).__name__
    assert third == 1
    assert await counted(store, group) == 1


async def test_a_long_one_is_alone_and_in_its_turn(store: Store) -> None:
    group = await make_group(store)
    runs = Runs()
    release = await hold(store)
    works = [("a", False), ("b", False), ("long", True), ("c", False), ("d", False)]
    tasks = [
        asyncio.ensure_future(store.write(runs.of(name, lambda tx: count(tx, group)), long=long))
        for name, long in works
    ]
    await asyncio.sleep(0)
    release()
    assert await asyncio.gather(*tasks) == [1, 2, 3, 4, 5]
    a, b, alone, c, d = map(id, runs.transactions)
    assert a == b != alone != c == d != a


async def test_what_was_promised_is_said_once_per_commit_and_after_it(store: Store) -> None:
    group = await make_group(store)
    wakeups: list[int] = []
    store.on_promise = lambda: wakeups.append(len(wakeups))

    def schedule(tx: UnitOfWork) -> int:
        tx.promised = True
        return count(tx, group)

    await together(store, schedule, schedule, refuse)
    assert len(wakeups) == 1
    await together(store, schedule, schedule, break_after(group))
    assert len(wakeups) == 2
    await store.write(lambda tx: count(tx, group))
    assert len(wakeups) == 2

    def write_and_fail(tx: UnitOfWork) -> None:
        schedule(tx)
        raise LookupError

    with pytest.raises(LookupError):
        await store.write(write_and_fail)
    assert len(wakeups) == 2


async def test_who_stops_waiting_stops_nobody(store: Store) -> None:
    group = await make_group(store)
    release = await hold(store)
    cancelled = asyncio.ensure_future(store.write(lambda tx: count(tx, group)))
    remaining = asyncio.ensure_future(store.write(lambda tx: count(tx, group)))
    await asyncio.sleep(0)
    cancelled.cancel()
    await asyncio.sleep(0)
    release()
    assert await remaining == 2  # The cancelled write was still applied.


async def test_a_connection_that_is_broken_for_good_is_replaced(store: Store) -> None:
    group = await make_group(store)

    def write_and_fail(tx: UnitOfWork) -> None:
        count(tx, group)
        tx.connection().connection.dbapi_connection.close()  # type: ignore[union-attr]
        raise LookupError

    with pytest.raises(LookupError):
        await store.write(write_and_fail)
    assert await store.write(lambda tx: count(tx, group)) == 1
    assert await counted(store, group) == 1


# Closing


async def test_closing_finishes_what_was_accepted(depot: Depot, store: Store) -> None:
    group = await make_group(store)
    release = await hold(store)
    tasks = [
        asyncio.ensure_future(store.write(lambda tx: count(tx, group), long=long))
        for long in (False, True) * 3
    ]
    await asyncio.sleep(0)
    threading.Timer(0.05, release).start()
    await asyncio.to_thread(store.close)
    assert await asyncio.gather(*tasks) == [1, 2, 3, 4, 5, 6]
    assert await counted(depot.open(), group) == 6


async def test_a_closed_store_says_so_at_once(store: Store) -> None:
    store.close()
    store.close()
    with pytest.raises(UnavailableError):
        await store.write(lambda tx: None)
    with pytest.raises(UnavailableError):
        await store.read(lambda tx: None)


async def test_who_asks_from_a_loop_that_is_gone_harms_nobody(store: Store) -> None:
    group = await make_group(store)
    release = await hold(store)

    def elsewhere() -> None:
        async def ask() -> None:
            with pytest.raises(TimeoutError):
                await asyncio.wait_for(store.write(lambda tx: count(tx, group)), 0.01)

        asyncio.run(ask())

    await asyncio.to_thread(elsewhere)
    release()
    assert await store.write(lambda tx: count(tx, group)) == 2


# Readers
_NAMES = sa.select(PERSON.c.name)


async def test_readers_cannot_write(store: Store) -> None:
    group = await make_group(store)
    writes: list[Callable[[UnitOfWork], Any]] = [
        lambda tx: count(tx, group),
        lambda tx: idempotency.remember(tx, "gathered", START, "answer"),
        lambda tx: tx.at_end("key", lambda: None),
        lambda tx: tx.add(AccountRow(ref="console:local/zoe", person_id=1)),
    ]
    for write in writes:
        with pytest.raises(RuntimeError, match="declared to read only"):
            await store.read(write)
    # The database itself also rejects writes.
    connection = store.database.connect(writes=False)
    with pytest.raises(Exception, match=r"(?i)read-?only"):
        connection.execute("DELETE FROM person")
    connection.close()
    assert await counted(store, group) == 0
    assert await store.write(lambda tx: count(tx, group)) == 1


async def test_readers_see_what_is_committed_and_one_state_of_it(store: Store) -> None:
    group = await make_group(store)
    has_read, resume = threading.Event(), threading.Event()

    def read_twice(tx: UnitOfWork) -> tuple[int, int]:
        before = sample_feature.cups(tx, group)
        has_read.set()
        assert resume.wait(PATIENCE)
        return before, sample_feature.cups(tx, group)

    twice = asyncio.ensure_future(store.read(read_twice))
    await asyncio.to_thread(has_read.wait, PATIENCE)
    await store.write(lambda tx: count(tx, group))
    assert await counted(store, group) == 1
    resume.set()
    assert await twice == (0, 0)
    assert await counted(store, group) == 1


async def test_what_was_committed_before_a_read_was_asked_for_is_seen_though_others_waited(
    store: Store,
) -> None:
    group = await make_group(store)
    for cups in range(20):
        before = [asyncio.ensure_future(counted(store, group)) for _ in range(20)]
        await store.write(lambda tx: count(tx, group))
        assert await asyncio.gather(*(counted(store, group) for _ in range(20))) == [cups + 1] * 20
        assert {*await asyncio.gather(*before)} <= {cups, cups + 1}


async def test_readers_do_not_see_what_is_not_committed(store: Store) -> None:
    group = await make_group(store)
    wrote, resume = threading.Event(), threading.Event()

    def write_slowly(tx: UnitOfWork) -> None:
        count(tx, group)
        wrote.set()
        assert resume.wait(PATIENCE)

    writing = asyncio.ensure_future(store.write(write_slowly))
    await asyncio.to_thread(wrote.wait, PATIENCE)
    assert await counted(store, group) == 0
    resume.set()
    await writing
    assert await counted(store, group) == 1


async def test_a_reader_that_fails_leaves_a_clean_connection(store: Store) -> None:
    group = await make_group(store)
    for _ in range(8):
        with pytest.raises(LookupError):
            await store.read(refuse)
    assert await counted(store, group) == 0


async def test_a_long_read_holds_up_no_other(store: Store) -> None:
    group = await make_group(store)
    over = threading.Event()

    def last(tx: UnitOfWork) -> int:
        over.set()
        return sample_feature.cups(tx, group)

    waited, first, second = await asyncio.gather(
        store.read(lambda tx: over.wait(PATIENCE), long=True),
        store.read(lambda tx: sample_feature.cups(tx, group)),
        store.read(last),
    )
    assert waited
    assert first == second == 0


async def test_a_long_read_is_answered_before_the_next_one_begins(store: Store) -> None:
    started, free, last = threading.Event(), threading.Event(), threading.Event()

    def block(tx: UnitOfWork) -> bool:
        started.set()
        return free.wait(PATIENCE)

    holding = asyncio.ensure_future(store.read(block, long=True))
    await asyncio.to_thread(started.wait, PATIENCE)
    quick = asyncio.ensure_future(store.read(lambda tx: "done", long=True))
    slow = asyncio.ensure_future(store.read(lambda tx: last.wait(PATIENCE), long=True))
    await asyncio.sleep(0)
    free.set()
    assert await quick == "done"
    last.set()
    assert await holding
    assert await slow, "the quick one had to wait for it"


async def test_reads_that_wait_share_one_transaction(store: Store) -> None:
    group = await make_group(store)
    runs = Runs()
    free = [threading.Event() for _ in range(READERS)]
    holding = []
    for event in free:
        started = threading.Event()

        def block(tx: UnitOfWork, started: threading.Event = started, event: threading.Event = event) -> bool:
            started.set()
            return event.wait(PATIENCE)

        holding.append(asyncio.ensure_future(store.read(block)))
        await asyncio.to_thread(started.wait, PATIENCE)
    reads = [
        asyncio.ensure_future(store.read(runs.of("x", lambda tx: sample_feature.cups(tx, group))))
        for _ in range(10)
    ]
    await asyncio.sleep(0)
    free[0].set()
    assert await asyncio.gather(*reads) == [0] * 10
    assert len(set(map(id, runs.transactions))) == 1
    for event in free:
        event.set()
    assert all(await asyncio.gather(*holding))


async def test_of_many_reads_each_gets_its_own_answer(store: Store) -> None:
    await make_group(store)

    def odd(number: int) -> Callable[[UnitOfWork], int]:
        def read(tx: UnitOfWork) -> int:
            if number % 2 == 0:
                raise LookupError(number)
            return number

        return read

    results = await asyncio.gather(*(store.read(odd(number)) for number in range(40)), return_exceptions=True)
    assert results[1::2] == list(range(1, 40, 2))
    assert [str(error) for error in results[::2]] == [str(number) for number in range(0, 40, 2)]


async def test_what_was_asked_for_before_the_end_is_answered(store: Store) -> None:
    group = await make_group(store)
    reads = [asyncio.ensure_future(counted(store, group)) for _ in range(3)]
    await asyncio.sleep(0)
    store.close()
    assert await asyncio.gather(*reads) == [0, 0, 0]


# Integrity


async def test_no_update_is_lost(store: Store) -> None:
    group = await make_group(store)
    results = await asyncio.gather(
        *(store.write(lambda tx: count(tx, group), lane=str(n % 3)) for n in range(200))
    )
    assert sorted(results) == list(range(1, 201))
    assert await counted(store, group) == 200


async def test_foreign_keys_hold(store: Store) -> None:
    with pytest.raises(Exception, match=r"(?i)foreign key"):
        await store.write(lambda tx: tx.add(AccountRow(ref="console:local/zoe", person_id=99)))


async def test_unique_rules_hold(store: Store) -> None:
    def add(tx: UnitOfWork) -> None:
        tx.person_of(AccountRef("console", "local", "zoe"), "zoe", START)
        tx.add(AccountRow(ref="console:local/zoe", person_id=1))

    with pytest.raises(Exception, match=r"(?i)unique"):
        await store.write(add)
    assert await store.read(lambda tx: list(tx.scalars(_NAMES))) == []


# Rows

SECRET = "console:local/malformed"
"""A value that must not be logged, nor be mistaken for SQLite's report of a damaged file."""


async def test_a_changed_row_counts_as_a_write_before_it_is_flushed(store: Store) -> None:
    """Otherwise the reply would not be stored, and a duplicate request would run twice."""
    group = await make_group(store)

    def rename(tx: UnitOfWork) -> bool:
        tx.get_one(GroupRow, group).name = "new"
        return tx.wrote

    assert await store.write(rename)
    assert (await store.read(lambda tx: tx.get_one(GroupRow, group))).name == "new"


async def test_the_next_command_does_not_save_what_a_refused_one_changed(store: Store) -> None:
    group = await make_group(store)

    def refused(tx: UnitOfWork) -> None:
        tx.get_one(GroupRow, group).name = "new"
        raise LookupError

    first, second = await together(store, refused, lambda tx: count(tx, group))
    assert (type(first), second) == (LookupError, 1)
    assert (await store.read(lambda tx: tx.get_one(GroupRow, group))).name == "main"


async def test_a_returned_row_is_not_changed_by_the_next_command(store: Store) -> None:
    group = await make_group(store)

    def rename(tx: UnitOfWork) -> None:
        tx.get_one(GroupRow, group).name = "new"

    row, _ = await together(store, lambda tx: tx.get_one(GroupRow, group), rename)
    assert row.name == "main"


@pytest.mark.parametrize(
    "values",
    [
        pytest.param({"ref": SECRET, "person_id": 1}, id="duplicate"),
        pytest.param({"ref": f"{SECRET}2", "person_id": None}, id="null"),
        pytest.param({"ref": f"{SECRET}2", "person_id": SECRET}, id="wrong type"),
    ],
)
async def test_an_error_does_not_contain_the_values_of_its_statement(
    store: Store, values: dict[str, Any]
) -> None:
    await store.write(lambda tx: tx.person_of(AccountRef.parse(SECRET), "zoe", START))
    with pytest.raises(sa.exc.DBAPIError) as raised:
        await store.write(lambda tx: tx.add(AccountRow(**values)))
    logged = "".join(traceback.format_exception(raised.value))
    assert "INSERT INTO account" in logged
    assert SECRET not in logged


def test_a_validation_error_does_not_contain_the_values_of_its_row() -> None:
    with pytest.raises(ValidationError, match="definition") as raised:
        Word.model_validate({"term": SECRET})
    assert SECRET not in str(raised.value)


def test_assigning_to_a_read_model_is_an_error() -> None:
    word = Word(
        group_id=1, folded="pdp", key="key", word="PDP", meaning="old", author=1, at=START, name="ana"
    )
    with pytest.raises(ValidationError, match="frozen"):
        word.sqlmodel_update({"definition": "new"})
