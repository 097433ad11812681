"""Copying a database, in both directions between SQLite and PostgreSQL."""

from datetime import datetime
from pathlib import Path
from typing import Any

import pytest
import sqlalchemy as sa
from sqlalchemy.orm import aliased
from sqlmodel import col

from storage.db.base import get_table, list_columns
from storage.db.database import Database, create_schema
from storage.db.errors import StorageError, StorageErrorKind
from storage.db.registry import metadata
from storage.decisions.decisions import Decision
from storage.groups.tables import Person
from storage.services import copy
from storage.services.copy import copy_database, copy_rows
from tests.storage.migration_fixtures import load_filled_file
from tests.support.database.postgres import DatabasePool
from tests.support.database.verification import tamper_with_database, update_with_log
from tests.support.harness import START, World
from tests.support.processes.program import run_convenor
from tests.support.scenarios.groups import create_group


def ignore_progress(done: int, total: int) -> None:
    pass


def read_rows(database: Database) -> dict[str, list[Any]]:
    with database.engine.connect() as connection:
        return {
            table.name: sorted(connection.execute(sa.select(table)), key=repr)
            for table in metadata.sorted_tables
            if table.info["is_ours"]
        }


def add_person(database: Database) -> int:
    values = {"name": "Zoe", "language": "", "timezone": "", "created_at": START}
    with database.engine.begin() as connection:
        return int(connection.execute(sa.insert(get_table(Person)).returning(col(Person.id)), values).scalar_one())


@pytest.fixture
def filled(filled_file: tuple[Path, datetime], tmp_path: Path) -> Database:
    """An SQLite database with rows in every table."""
    path, _ = filled_file
    return load_filled_file(path, f"sqlite:///{tmp_path}/source.db")


@pytest.mark.slow
def test_round_trip_keeps_every_row_and_id_counter(
    filled: Database, databases: DatabasePool, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(copy, "COPY_BATCH_SIZE", 2)
    deleted_id = add_person(filled)
    with filled.engine.begin() as connection:
        connection.execute(sa.delete(get_table(Person)).where(col(Person.id) == deleted_id))
    # A reference to a later row of the same table.
    last_id = sa.select(sa.func.max(aliased(Decision).id)).scalar_subquery()
    update_with_log(str(filled.url), Decision, col(Decision.id) == 1, replaced_by_id=last_id)
    before = read_rows(filled)
    hosted, back = Database(databases.create_database(empty=True)), Database(f"sqlite:///{tmp_path}/back.db")
    result = copy_database(filled, hosted, ignore_progress)
    assert copy_database(hosted, back, ignore_progress) == result
    assert result.row_count == sum(map(len, before.values()))
    assert read_rows(filled) == read_rows(hosted) == read_rows(back) == before
    assert add_person(hosted) == add_person(back) == deleted_id + 1


def test_progress_goes_on_while_the_copy_is_verified(filled: Database, tmp_path: Path) -> None:
    steps: list[tuple[int, int]] = []
    result = copy_database(filled, Database(f"sqlite:///{tmp_path}/copy.db"), lambda *step: steps.append(step))
    total = result.row_count + result.audit_entry_count
    assert steps == sorted(steps)
    assert steps[-result.audit_entry_count :] == [(done + 1, total) for done in range(result.row_count, total)]


async def test_open_secret_poll_continues_in_the_copy(empty_database_url: str, tmp_path: Path) -> None:
    world = World(f"sqlite:///{tmp_path}/source.db")
    await world.simulation.open()
    ana, ben, cleo, dan = await create_group(world)
    await ana.send('/poll "Where?" Nairobi, Geneva votes:secret binding:yes closes:"in 3 days"')
    for member in (ana, ben, cleo):
        await member.send("/vote P-1 Geneva")
    running = run_convenor("copy-database", world.url, empty_database_url, folder=tmp_path)
    assert (running.returncode, "Stop it first" in running.stderr) == (1, True)
    await world.simulation.close()

    copied = run_convenor("copy-database", world.url, empty_database_url, folder=tmp_path)
    assert (copied.returncode, copied.stderr) == (0, "")
    assert "the audit logs of 1 group" in copied.stdout
    world.url = empty_database_url
    await world.simulation.open()
    await dan.send("/vote P-1 Geneva")
    assert (await world.advance(days=3)).get_poll_outcome().startswith("Geneva. 4 votes.")
    await world.simulation.close()


def test_interrupted_copy_is_refused_and_can_be_repeated(filled: Database, empty_database_url: str) -> None:
    def interrupt_at_the_end(done: int, total: int) -> None:
        if done == total:
            raise KeyboardInterrupt

    target = Database(empty_database_url)
    with pytest.raises(KeyboardInterrupt):
        copy_database(filled, target, interrupt_at_the_end)
    with pytest.raises(StorageError) as raised:
        target.create_or_check_schema()
    assert raised.value.kind is StorageErrorKind.INCOMPLETE_COPY
    copy_database(filled, target, ignore_progress)
    target.create_or_check_schema()


def test_target_may_have_tables_but_no_rows(filled: Database, empty_database_url: str) -> None:
    target = Database(empty_database_url)
    target.create_or_check_schema()
    copy_database(filled, target, ignore_progress)
    with pytest.raises(StorageError, match="not empty"):
        copy_database(filled, target, ignore_progress)
    assert read_rows(target) == read_rows(filled)
    target.create_or_check_schema()


@pytest.mark.parametrize(
    ("change", "message"),
    [
        ("UPDATE audit_entry SET body = body || ' ' WHERE seq = 2", "entry 2 is missing or has been changed"),
        ("UPDATE poll SET question = 'Who pays?' WHERE id = 1", "Poll P-1: question differs"),
        ("CREATE TABLE cups (id INTEGER)", "does not know: cups"),
        ("UPDATE account SET person_id = 9999 WHERE id = 1", "account refers to a missing row"),
        ("PRAGMA user_version = 30000000", "is a backup"),
    ],
)
def test_faulty_source_is_not_copied(filled: Database, tmp_path: Path, change: str, message: str) -> None:
    with filled.engine.begin() as connection:
        connection.exec_driver_sql(change)
    filled.engine.dispose()
    result = run_convenor("copy-database", str(filled.url), f"sqlite:///{tmp_path}/target.db", folder=tmp_path)
    assert result.returncode == 1
    assert message in result.stderr


def test_source_that_changes_meanwhile_is_not_copied(filled: Database, databases: DatabasePool, tmp_path: Path) -> None:
    hosted = Database(databases.create_database(empty=True))
    copy_database(filled, hosted, ignore_progress)

    def keep_working(done: int, total: int) -> None:
        if done == total:
            with hosted.engine.begin() as connection:
                connection.exec_driver_sql('UPDATE "group" SET audit_seq = audit_seq + 1')

    with pytest.raises(StorageError, match="changed during the copy"):
        copy_database(hosted, Database(f"sqlite:///{tmp_path}/back.db"), keep_working)


def test_selected_rows_can_be_changed_on_the_way(filled: Database, tmp_path: Path) -> None:
    selection = {get_table(Person): sa.select(*list_columns(Person)).where(col(Person.id) == 2)}
    with (
        filled.engine.connect() as source,
        Database(f"sqlite:///{tmp_path}/part.db").begin_schema_change() as target,
    ):
        create_schema(target)
        assert copy_rows(source, target, selection, ignore_progress, lambda _, row: [{**row, "name": "Zoe"}]) == 1
        assert target.execute(sa.select(col(Person.id), col(Person.name))).all() == [(2, "Zoe")]


@pytest.mark.sqlite
async def test_audited_json_is_copied_byte_for_byte(world: World, tmp_path: Path) -> None:
    """Another version of Convenor may have serialised the value differently."""
    ana, *_ = await create_group(world)
    await ana.send('/poll open "Adopt the draft?"')
    tamper_with_database(world.url, "UPDATE poll SET options = '[ ]'")
    with (
        Database(world.url).read_snapshot() as source,
        Database(f"sqlite:///{tmp_path}/copy.db").begin_schema_change() as target,
    ):
        create_schema(target)
        copy_rows(source, target, copy.select_all_rows(source), ignore_progress)
        assert target.scalar(sa.text("SELECT options FROM poll")) == "[ ]"
