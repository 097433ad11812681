"""A long audit log is verified in the background, and nobody is told more than has been checked."""

import asyncio
import json
import threading
from collections.abc import Iterator
from contextlib import closing, contextmanager
from dataclasses import dataclass, field

import pytest
import sqlalchemy as sa

from storage import audit_queries
from storage.db.database import Database
from storage.services import integrity_checks
from storage.services.integrity_checks import CheckPendingError, IntegrityCheck
from storage.services.store import Store
from storage.session import UnitOfWork
from tests.support.database.statements import record_statements
from tests.support.database.verification import tamper_with_database
from tests.support.harness import TIMEOUT_SECONDS, World
from tests.support.scenarios.groups import create_group
from tests.support.web.api_client import ApiClient
from tests.support.web.site import Site

CHANGE_QUESTION = "UPDATE poll SET question = 'Lower the fee?'"
CHANGE_FIRST_ENTRY = "UPDATE audit_entry SET body = '{}' WHERE seq = 1"
CLAIMS = ("intact", "consistent", "match the log", "matched the log", "This hash", "latest hash")


@pytest.fixture(autouse=True)
def short_requests(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(integrity_checks, "MAX_ENTRIES_PER_REQUEST", 3)


async def create_long_log(world: World) -> int:
    """Create a public group with an open poll, and return the number of its entries."""
    ana, _ = await create_group(world, members={"ana": "government", "ben": "government"})
    await ana.send("/group settings public:yes")
    await world.advance(days=3)
    await ana.send('/poll "Raise the fee?" closes:"in 20 days"')
    await ana.send("/vote P-1 yes")
    return await world.read_db(lambda tx: audit_queries.count_entries(tx, 1))


def is_comparison(statement: str) -> bool:
    """Whether a statement is the first with which a full check compares the tables."""
    return statement.startswith("SELECT membership.id AS id") and "mandate_poll_id AS mandate_poll_id" in statement


@dataclass
class Pause:
    has_begun: threading.Event = field(default_factory=threading.Event)
    may_end: threading.Event = field(default_factory=threading.Event)


@contextmanager
def pause_before_the_tables(error: Exception | None = None) -> Iterator[Pause]:
    """Hold each full check once it has read the log, or make it crash there."""
    pause = Pause()

    def hold(_cursor: object, statement: str, *_: object) -> None:
        if is_comparison(statement):
            if error:
                raise error
            pause.has_begun.set()
            assert pause.may_end.wait(TIMEOUT_SECONDS)

    sa.event.listen(sa.Engine, "do_execute", hold)
    try:
        yield pause
    finally:
        pause.may_end.set()
        sa.event.remove(sa.Engine, "do_execute", hold)


async def read_page(site: Site, query: str = "") -> str:
    """Read the page as a visitor whom the cache of public pages does not know."""
    page = await site.make_client().get(f"/{await get_address(site)}/audit?search={site.world.now:%H%M}&{query}")
    assert page.status == 200
    return page.visible_text


async def get_address(site: Site) -> str:
    return await site.world.read_db(lambda tx: tx.get_group(1).address)


async def test_page_claims_nothing_until_the_check_has_finished(site: Site) -> None:
    count = await create_long_log(site.world)
    query = f"hash={await site.world.read_db(lambda tx: audit_queries.find_entry_hash(tx, 1, 1))}"

    first = await read_page(site, query)
    assert f"The audit log is being checked. Entries checked: 0 of {count}." in first
    assert "Your hash will be looked up afterwards." in first
    assert [claim for claim in CLAIMS if claim in first] == []

    second = await read_page(site, query)
    assert "was intact at the last full check" in second
    assert "This hash matches entry 1" in second
    assert "being checked" not in second
    assert "has not been altered" not in second


@pytest.mark.parametrize(
    ("change", "finding"),
    [(CHANGE_FIRST_ENTRY, "Entry 1 failed verification"), (CHANGE_QUESTION, "does not match its audit log")],
)
async def test_old_tampering_is_shown_after_the_next_check(site: Site, change: str, finding: str) -> None:
    await create_long_log(site.world)
    await read_page(site)
    tamper_with_database(site.world.url, change)

    await site.world.advance(minutes=9)
    assert "was intact at the last full check" in await read_page(site)
    await site.world.advance(minutes=1)
    assert "A new full check is running." in await read_page(site)
    text = await read_page(site)
    assert finding in text
    assert "Last full check:" in text
    assert "was intact" not in text


@pytest.mark.parametrize("change", [None, CHANGE_FIRST_ENTRY, CHANGE_QUESTION, """UPDATE "group" SET audit_seq = 1"""])
async def test_visitors_cause_one_full_check_whatever_it_finds(site: Site, change: str | None) -> None:
    await create_long_log(site.world)
    if change:
        tamper_with_database(site.world.url, change)
    with record_statements() as statements:
        for number in range(3):
            await read_page(site, f"hash={number}")
            await ApiClient(site.make_client()).get("audit/verification")
    reads_of_whole_log = [sql for sql in statements if "changes AS changes" in sql and "seq >" not in sql]
    assert len(reads_of_whole_log) == 1


@pytest.mark.parametrize(
    "change",
    [
        "UPDATE audit_entry SET body = '{}' WHERE seq = (SELECT max(seq) FROM audit_entry)",
        "UPDATE audit_entry SET hash = 'x' WHERE seq = (SELECT max(seq) - 1 FROM audit_entry)",
    ],
)
async def test_tampering_with_the_newest_entries_is_noticed_at_once(world: World, change: str) -> None:
    await create_long_log(world)
    ben = world.get_actor("ben")
    await ben.send("/audit verify")
    await ben.send("/vote P-1 no")
    tamper_with_database(world.url, change)
    assert "The audit log has been altered." in (await ben.send("/audit verify")).text


async def test_many_new_entries_are_left_to_the_background(site: Site) -> None:
    await create_long_log(site.world)
    await read_page(site)
    for choice in ("no", "yes", "no", "yes"):
        await site.world.get_actor("ben").send(f"/vote P-1 {choice}")
    assert "is being checked" in await read_page(site)


async def test_few_entries_with_many_changes_are_left_to_it_too(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(integrity_checks, "MAX_ENTRIES_PER_REQUEST", 1000)
    monkeypatch.setattr(integrity_checks, "MAX_CHANGES_LENGTH_PER_REQUEST", 100)
    await create_long_log(site.world)
    assert "is being checked" in await read_page(site)


async def test_chat_waits_for_a_check_that_is_due(world: World) -> None:
    count = await create_long_log(world)
    ben = world.get_actor("ben")
    saved_hash = (await ben.send("/audit verify")).text.partition("Latest hash: ")[2].split()[0]
    await ben.send("/vote P-1 no")
    tamper_with_database(world.url, CHANGE_QUESTION)

    text = (await ben.send(f"/audit verify {saved_hash}")).text
    assert "was intact at the last full check" in text
    assert f"This hash matches entry {count}" in text
    assert f"Latest hash: {count + 1}-" in text
    assert "has not been altered" not in text

    await world.advance(minutes=10)
    text = (await ben.send("/audit verify")).text
    assert "Poll P-1: question differs" in text
    assert "Last full check:" in text


async def test_restart_forgets_the_result(world: World) -> None:
    await create_long_log(world)
    await world.get_actor("ben").send("/audit verify")
    tamper_with_database(world.url, CHANGE_QUESTION)
    await world.restart()
    assert "Poll P-1: question differs" in (await world.get_actor("ben").send("/audit verify")).text


@pytest.mark.parametrize("is_api", [True, False])
async def test_program_never_takes_a_missing_result_for_a_good_one(site: Site, *, is_api: bool) -> None:
    await create_long_log(site.world)
    tamper_with_database(site.world.url, CHANGE_FIRST_ENTRY)
    address = await get_address(site)
    path = f"/api/v1/groups/{address}/audit/verification" if is_api else f"/{address}/audit.json"
    content = json.loads((await site.make_client().get(path)).text)
    assert content.get("verification", content)["first_damaged_entry_id"] == 1


async def test_program_can_follow_the_progress_instead(site: Site) -> None:
    count = await create_long_log(site.world)
    api = ApiClient(site.make_client())
    first = await api.get("audit/verification?wait=false")
    assert (first["has_result"], first["entry_count"], first["latest_hash"]) == (False, None, None)
    assert first["progress"] == {"checked_entry_count": 0, "entry_count": count}

    second = await api.get("audit/verification?wait=false")
    assert (second["has_result"], second["entry_count"], second["progress"]) == (True, count, None)

    await site.world.advance(days=1)
    stale = await api.get("audit/verification?wait=false")
    assert stale["progress"]
    assert stale["last_full_check_at"] == second["last_full_check_at"]


async def test_program_gets_no_result_that_is_an_hour_old(site: Site) -> None:
    await create_long_log(site.world)
    api = ApiClient(site.make_client())
    await api.get("audit/verification")
    await site.world.advance(minutes=59)
    assert (await api.get("audit/verification"))["progress"]

    tamper_with_database(site.world.url, CHANGE_QUESTION)
    await site.world.advance(hours=1)
    assert (await api.get("audit/verification"))["difference_count"] == 1


async def test_crash_is_reported_and_no_older_result_stands(site: Site) -> None:
    await create_long_log(site.world)
    await read_page(site)
    await site.world.advance(minutes=10)
    with pause_before_the_tables(RuntimeError("crash")):
        await read_page(site)
        with pytest.raises(RuntimeError, match="crash"):
            await site.world.read_db(check_group)
    assert "is being checked" in await read_page(site)


def check_group(tx: UnitOfWork) -> IntegrityCheck:
    return tx.integrity_checker.check(tx, 1)


def await_result(tx: UnitOfWork) -> IntegrityCheck:
    check = check_group(tx)
    if check.running:
        raise CheckPendingError(check.running)
    return check


@pytest.mark.threads
@pytest.mark.usefixtures("tmp_path")  # A pooled database has no threads.
async def test_nobody_else_waits_for_a_check(site: Site) -> None:
    count = await create_long_log(site.world)
    ana, ben = site.world.get_actors("ana", "ben")
    with pause_before_the_tables() as pause:
        verifying = asyncio.create_task(site.world.dispatch(ana.make_request("/audit verify"), expect="success"))
        assert await asyncio.to_thread(pause.has_begun.wait, TIMEOUT_SECONDS)
        await ben.send("/vote P-1 no")
        await ben.send("/search fee")
        assert "All entries have been read" in await read_page(site)
        assert not verifying.done()
        pause.may_end.set()
        await verifying
    assert (await ApiClient(site.make_client()).get("audit/verification"))["entry_count"] == count + 1


@pytest.mark.threads
async def test_each_instance_checks_for_itself(world: World) -> None:
    await create_long_log(world)
    await world.get_actor("ben").send("/audit verify")
    tamper_with_database(world.url, CHANGE_QUESTION)
    with closing(Store(Database(world.url))) as other:
        check = await other.read(await_result)
    assert check.report
    assert check.report.difference_count == 1


@pytest.mark.threads
async def test_stopping_abandons_the_check(world: World) -> None:
    await create_long_log(world)
    with (
        record_statements() as statements,
        pause_before_the_tables() as pause,
        closing(Store(Database(world.url))) as store,
    ):
        checker = await store.read(lambda tx: tx.integrity_checker)
        await store.read(check_group)
        assert await asyncio.to_thread(pause.has_begun.wait, TIMEOUT_SECONDS)
        checker.stop()
        pause.may_end.set()
    assert is_comparison(statements[-1])
