"""An import accepts only an unchanged export, and otherwise says why and changes nothing."""

import asyncio
import shutil
import sqlite3
from collections.abc import Callable
from contextlib import closing
from pathlib import Path
from typing import NamedTuple

import pytest

from bot.app import export
from bot.app.cli import main
from storage.db import export_file
from tests.storage.migration_fixtures import add_migration
from tests.support.harness import World

PLANT_TOKEN = "INSERT INTO api_token SELECT * FROM original.api_token"
CHANGED = "has been changed or damaged since it was exported"
MALFORMED = "has tables or values that Convenor does not write"


class Export(NamedTuple):
    file: Path
    key: str


@pytest.fixture(scope="module")
def original(tmp_path_factory: pytest.TempPathFactory) -> Export:
    """An export, beside the database that it was made from."""
    folder = tmp_path_factory.mktemp("export")
    world = World(f"sqlite:///{folder}/source.db")

    async def create_group() -> None:
        await world.simulation.open()
        for line in (
            "/group create Tea",
            "/join government",
            '/poll "Green tea?"',
            "/vote P-1 no",
            '/token add "Script"',
        ):
            await world.get_actor("ana").send(line)
        await world.simulation.close()

    asyncio.run(create_group())
    exported = export.export_group(world.url, "Tea", folder / "tea.db", None, world.now, lambda done, total: None)
    return Export(folder / "tea.db", exported.transfer_key)


def edit_export(original: Export, copy: Path, script: str) -> None:
    shutil.copyfile(original.file, copy)
    with closing(sqlite3.connect(copy)) as connection:
        connection.execute("ATTACH ? AS original", (str(original.file.with_name("source.db")),))
        connection.executescript(script)


def edit_and_sign(original: Export, copy: Path, script: str) -> None:
    """Change an export as somebody could who has its transfer key."""
    edit_export(original, copy, f"{script}; VACUUM")
    export_file.sign_export(copy, original.key)


RunImport = Callable[[Path, str], tuple[int, str]]


@pytest.fixture
def run_import(tmp_path: Path, capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch) -> RunImport:
    """A function that imports a file with a key, and returns the exit code and the output."""
    monkeypatch.chdir(tmp_path)

    def run(file: Path, key: str) -> tuple[int, str]:
        code = main(["import", str(file), "--key", key, "--database", f"sqlite:///{tmp_path}/new.db"])
        output = "".join(capsys.readouterr())
        assert output.replace("\n", "").isprintable()
        assert "restore the last backup" not in output
        assert bool(list(tmp_path.glob("new.db*"))) == (code == 0), "only a successful import touches the target"
        return code, output

    return run


@pytest.mark.parametrize(
    "script",
    [
        "UPDATE poll SET question = 'Black tea?'",
        "UPDATE ballot SET choice = 'yes'",
        "UPDATE account SET ref = ref || 'x'",  # The audit log does not vouch for this table.
        "DELETE FROM job",
        "CREATE TABLE padding AS SELECT zeroblob(100000)",
        "VACUUM",
        PLANT_TOKEN,
    ],
)
def test_edit_without_the_key_is_refused(original: Export, tmp_path: Path, run_import: RunImport, script: str) -> None:
    edit_export(original, tmp_path / "edited.db", script)
    code, output = run_import(tmp_path / "edited.db", original.key)
    assert (code, CHANGED in output) == (1, True), output


@pytest.mark.parametrize(
    ("damage", "message"),
    [
        (lambda content: content[: len(content) // 2], CHANGED),
        (lambda content: content[:80], CHANGED),
        (lambda content: content + b"\n", CHANGED),
        (lambda content: content[:5000] + bytes([content[5000] ^ 1]) + content[5001:], CHANGED),
        (lambda content: content[:-1] + bytes([content[-1] ^ 1]), CHANGED),
        (lambda content: b"", "This file is not an export"),
        (lambda content: b"\x1b[2JNotes" * 50, "This file is not an export"),
    ],
    ids=["half", "header", "longer", "middle-bit", "last-bit", "empty", "text"],
)
def test_damaged_file_is_refused(
    original: Export, tmp_path: Path, run_import: RunImport, damage: Callable[[bytes], bytes], message: str
) -> None:
    (tmp_path / "damaged.db").write_bytes(damage(original.file.read_bytes()))
    code, output = run_import(tmp_path / "damaged.db", original.key)
    assert (code, message in output) == (1, True), output


def test_wrong_key_and_other_databases_get_their_own_advice(original: Export, run_import: RunImport) -> None:
    assert "The transfer key does not match this file" in run_import(original.file, "key-\udcff")[1]
    assert "The import needs the transfer key" in run_import(original.file, "")[1]
    assert "For a backup, use convenor restore" in run_import(original.file.with_name("source.db"), original.key)[1]


@pytest.mark.parametrize(
    ("script", "message"),
    [
        (PLANT_TOKEN, "rows that an export leaves out, in: api_token."),
        ("INSERT INTO vault (namespace, key, value) VALUES ('slack', 'T1', 'x')", "leaves out, in: vault."),
        (
            "CREATE TEMP TABLE p AS SELECT * FROM person; UPDATE p SET id = id + 1; INSERT INTO person SELECT * FROM p",
            "leaves out, in: person.",
        ),
        ("UPDATE poll SET question = 'Black tea?'", "Tea: Poll P-1: question differs from the audit log."),
        ("UPDATE ballot SET choice = 'yes'", "Tea: Vote of ana (#1) in P-1: choice differs"),
        ("UPDATE alembic_version SET version_num = '9999'", "Update Convenor on this server"),
        ("UPDATE alembic_version SET version_num = '0009'", "open it with the version that wrote it"),
        ("CREATE VIEW cups AS SELECT 1", MALFORMED),
        ('CREATE TABLE "\x1b[2Jcups" (id)', "tables that Convenor does not know"),
        ("""UPDATE "group" SET status = 'sleeping'""", MALFORMED),
        ("UPDATE membership SET requested_stakeholder_id = 99", MALFORMED),
        ("DROP TABLE ballot", MALFORMED),
    ],
)
def test_content_is_checked_even_if_it_is_signed(
    original: Export, tmp_path: Path, run_import: RunImport, script: str, message: str
) -> None:
    edit_and_sign(original, tmp_path / "signed.db", script)
    code, output = run_import(tmp_path / "signed.db", original.key)
    assert (code, message in output) == (1, True), output


def test_only_an_authenticated_export_without_triggers_is_migrated(
    original: Export, tmp_path: Path, run_import: RunImport, monkeypatch: pytest.MonkeyPatch
) -> None:
    add_migration(tmp_path, monkeypatch, " raise AssertionError('The migration has run.')")
    edit_export(original, tmp_path / "edited.db", "DELETE FROM job")
    edit_and_sign(original, tmp_path / "signed.db", "CREATE TRIGGER trap AFTER UPDATE ON poll BEGIN SELECT 1; END")
    assert "The transfer key does not match" in run_import(original.file, "key-wrong")[1]
    assert CHANGED in run_import(tmp_path / "edited.db", original.key)[1]
    assert MALFORMED in run_import(tmp_path / "signed.db", original.key)[1]


def test_deep_json_is_refused_when_a_migration_reads_it(
    original: Export, tmp_path: Path, run_import: RunImport, monkeypatch: pytest.MonkeyPatch
) -> None:
    edit_and_sign(original, tmp_path / "signed.db", "UPDATE audit_entry SET body = printf('%.100000c', '[')")
    assert run_import(tmp_path / "signed.db", original.key)[0] == 1
    body = "op.get_bind().exec_driver_sql('SELECT body FROM audit_entry').scalar()"
    add_migration(tmp_path, monkeypatch, f" import json; from alembic import op; json.loads({body})")
    assert "nested more than 64 levels" in run_import(tmp_path / "signed.db", original.key)[1]


def test_disguised_virtual_table_is_refused(original: Export, tmp_path: Path, run_import: RunImport) -> None:
    row = "'table', 'cups', 'cups', 2, 'CREATE VIRTUAL TABLE cups USING fts5(name)'"
    edit_export(original, tmp_path / "signed.db", "VACUUM")
    with closing(sqlite3.connect(tmp_path / "signed.db")) as connection:
        connection.executescript(f"PRAGMA writable_schema=ON; INSERT INTO sqlite_master VALUES ({row})")
    export_file.sign_export(tmp_path / "signed.db", original.key)
    assert MALFORMED in run_import(tmp_path / "signed.db", original.key)[1]


@pytest.mark.parametrize(
    ("script", "message"),
    [
        ("UPDATE ballot SET choice = 'yes'", "choice differs"),
        (PLANT_TOKEN, "leaves out, in: api_token."),
        ("DROP TABLE ballot", MALFORMED),
    ],
)
def test_migrated_export_is_checked_too(
    original: Export, tmp_path: Path, run_import: RunImport, monkeypatch: pytest.MonkeyPatch, script: str, message: str
) -> None:
    edit_and_sign(original, tmp_path / "signed.db", script)
    add_migration(tmp_path, monkeypatch)
    assert message in run_import(tmp_path / "signed.db", original.key)[1]


def test_export_of_an_earlier_version_is_migrated_in_a_copy(
    original: Export, tmp_path: Path, run_import: RunImport, monkeypatch: pytest.MonkeyPatch
) -> None:
    content = original.file.read_bytes()
    add_migration(tmp_path, monkeypatch)
    code, output = run_import(original.file, original.key)
    assert code == 0, output
    assert original.file.read_bytes() == content
    with closing(sqlite3.connect(tmp_path / "new.db")) as connection:
        assert connection.execute('SELECT description FROM "group"').fetchall() == [("About Tea",)]


def test_name_cannot_control_the_terminal(original: Export, tmp_path: Path, run_import: RunImport) -> None:
    edit_and_sign(original, tmp_path / "signed.db", """UPDATE "group" SET name = 'Tea\x1b[2J\nLast hash: 1'""")
    code, output = run_import(tmp_path / "signed.db", original.key)
    assert (code, output.count("\nLast hash:")) == (0, 1)


def test_reading_the_file_is_harmless_and_a_journal_beside_it_is_ignored(
    original: Export, tmp_path: Path, run_import: RunImport
) -> None:
    file = tmp_path / "tea.db"
    shutil.copyfile(original.file, file)
    with closing(sqlite3.connect(file)) as connection:
        assert connection.execute("PRAGMA integrity_check").fetchall() == [("ok",)]
    edit_export(original, tmp_path / "other.db", "PRAGMA main.journal_mode=WAL")
    with closing(sqlite3.connect(tmp_path / "other.db")) as connection:
        connection.executescript("UPDATE account SET ref = 'planted'")
        shutil.copyfile(tmp_path / "other.db-wal", tmp_path / "tea.db-wal")
    assert run_import(file, original.key)[0] == 0
    assert b"planted" not in (tmp_path / "new.db").read_bytes()
