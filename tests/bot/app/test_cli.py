"""The `convenor` program: fast help, one-line errors and clean exits."""

from __future__ import annotations

import os
import re
import shutil
import signal
import sqlite3
import subprocess
import tomllib
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path

import pytest

from bot.app import check
from bot.ports import CheckResult
from storage.db.database import Database, head_version
from storage.db.migrate import upgrade
from tests.support.fork_server import NOT_ALMIGHTY
from tests.support.program import ROOT, WORDS, convenor, environment, piped, started

HEAVY = {"sqlalchemy", "sqlmodel", "pydantic", "prompt_toolkit", "alembic", "asyncio", "babel", "apscheduler"}
TEA = "ana: /group create Tea\nana: /member join government\n"

# Help and version


def test_help_is_instant_since_nothing_heavy_is_loaded(tmp_path: Path) -> None:
    args = [WORDS[0], "-X", "importtime", *WORDS[1:], "--help"]
    result = subprocess.run(
        args, cwd=tmp_path, env=environment(tmp_path), capture_output=True, text=True, check=True
    )
    loaded = {line.rpartition("|")[2].strip().partition(".")[0] for line in result.stderr.splitlines()}
    assert "argparse" in loaded
    assert not loaded & HEAVY
    for command in ("run", "console", "play", "demo", "check", "migrate", "backup"):
        assert re.search(rf"^ +{command} ", result.stdout, re.MULTILINE)


def test_the_version_is_that_of_the_project(tmp_path: Path) -> None:
    project = tomllib.loads((ROOT / "pyproject.toml").read_text())["project"]
    assert convenor("--version", folder=tmp_path).stdout == f"convenor {project['version']}\n"


@pytest.mark.parametrize(
    ("args", "code", "message"),
    [
        (["pla"], 2, "Did you mean: convenor play"),
        (["chekc"], 2, "Did you mean: convenor check"),
        (["frobnicate"], 2, "There are: run, console, play, demo, check, manifest, migrate, backup"),
        (["play"], 2, "FILE"),
        (["check", "--databse", "x"], 2, "--databse"),
        (["console", "--as", "two words"], 2, "--as ana"),
    ],
)
def test_a_wrong_call_is_told_in_one_line(args: list[str], code: int, message: str, tmp_path: Path) -> None:
    result = convenor(*args, folder=tmp_path)
    assert (result.returncode, result.stdout) == (code, "")
    assert message in result.stderr
    assert len(result.stderr.splitlines()) == 1


def test_alone_it_says_what_there_is(tmp_path: Path) -> None:
    result = convenor(folder=tmp_path)
    assert result.returncode == 0
    assert result.stdout.startswith("usage: convenor")


# Configuration


def test_all_faults_of_a_configuration_are_told_together(tmp_path: Path) -> None:
    (tmp_path / "convenor.toml").write_text(
        'databse_url = "sqlite:///x.db"\n[discord]\npublic_key = "short"\n'
    )
    (tmp_path / ".env").write_text("CONVENOR_WEB_PORT=80000\n")
    result = convenor("console", folder=tmp_path, SLACK_BOT_TOKEN="two words")
    assert result.returncode == 1
    assert [line.split(" ")[2].rstrip(":") for line in result.stderr.splitlines()] == [
        "databse_url",
        "CONVENOR_WEB_PORT",
        "SLACK_BOT_TOKEN",
        "DISCORD_PUBLIC_KEY",
    ]
    assert "two words" not in result.stderr
    assert not (tmp_path / "convenor.db").exists()


# Unusable databases


def text_file(path: Path) -> None:
    path.write_text("This is no database at all, but a text that somebody wrote.\n" * 100)


def torn(path: Path) -> None:
    made(path)
    os.truncate(path, path.stat().st_size // 2)


def foreign(path: Path) -> None:
    with closing(sqlite3.connect(path)) as connection:
        connection.execute("CREATE TABLE recipe (name TEXT)")


def of_another_alembic(path: Path) -> None:
    with closing(sqlite3.connect(path)) as connection:
        connection.executescript(
            "CREATE TABLE alembic_version (version_num TEXT);"
            "INSERT INTO alembic_version VALUES ('1975ea83b712');"
        )


def newer(path: Path) -> None:
    made(path)
    with closing(sqlite3.connect(path)) as connection:
        connection.executescript("UPDATE alembic_version SET version_num = '9999'")


def made(path: Path) -> None:
    Database(f"sqlite:///{path}").prepare()


@pytest.mark.parametrize(
    ("corrupt", "message"),
    [
        (text_file, "damaged"),
        (torn, "damaged"),
        (foreign, "belongs to another program"),
        (of_another_alembic, "belongs to another program"),
        (newer, "made by a newer Convenor"),
    ],
)
def test_a_database_that_cannot_be_used_is_told_and_left_alone(
    corrupt: Callable[[Path], None], message: str, tmp_path: Path
) -> None:
    path = tmp_path / "spoilt.db"
    corrupt(path)
    (tmp_path / "a.play").write_text(TEA)
    before = path.read_bytes()
    for args in (["console"], ["migrate"], ["play", "a.play"]):
        result = convenor(*args, "--database", f"sqlite:///{path}", folder=tmp_path)
        told(result, message)
    assert path.read_bytes() == before
    checked = convenor("check", "--database", f"sqlite:///{path}", folder=tmp_path)
    assert checked.returncode == 1
    assert checked.stderr == ""
    assert "\nwrong  " in checked.stdout


def test_migrate_makes_a_database_where_there_is_none(tmp_path: Path) -> None:
    result = convenor("migrate", folder=tmp_path)
    assert (result.returncode, result.stderr) == (0, "")
    assert "Its tables are made" in result.stdout
    assert Database(f"sqlite:///{tmp_path / 'convenor.db'}").version() == head_version()


@pytest.mark.slow
def test_a_locked_database_is_told(tmp_path: Path) -> None:
    def run(command: str) -> None:
        with closing(sqlite3.connect(tmp_path / f"{command}.db")) as other:
            other.execute("BEGIN EXCLUSIVE")
            result = convenor(command, "--database", f"sqlite:///{command}.db", folder=tmp_path)
        told(result, "locked by another program")

    commands = ("console", "migrate")
    databases = [Database(f"sqlite:///{tmp_path / command}.db") for command in commands]
    upgrade(databases[0], "0028")
    shutil.copy(tmp_path / "console.db", tmp_path / "migrate.db")
    with ThreadPoolExecutor() as executor:  # Each command waits for the lock until it times out.
        assert len(list(executor.map(run, commands))) == len(commands)
    assert [database.version() for database in databases] == ["0028", "0028"]


def test_a_read_only_database_is_told(tmp_path: Path) -> None:
    folder = tmp_path / "folder"
    folder.mkdir()
    path = folder / "kept.db"
    made(path)
    path.chmod(0o444)
    folder.chmod(0o555)
    result = convenor("console", "--database", f"sqlite:///{path}", folder=tmp_path, **{NOT_ALMIGHTY: "1"})
    folder.chmod(0o755)
    told(result, "write permission")


def test_a_folder_that_is_not_there_is_told(tmp_path: Path) -> None:
    options = ("--database", "sqlite:///nowhere/convenor.db")
    told(convenor("console", *options, folder=tmp_path), "nowhere for the database does not exist")
    assert "does not exist" in convenor("check", *options, folder=tmp_path).stdout


def test_a_server_that_does_not_answer_is_told(tmp_path: Path) -> None:
    options = ("--database", "postgresql://nobody:hush@127.0.0.1:1/convenor")
    for command in ("console", "migrate"):
        result = convenor(command, *options, folder=tmp_path)
        told(result, "PostgreSQL server cannot be reached")
        assert "hush" not in result.stderr


def told(done: subprocess.CompletedProcess[str], message: str) -> None:
    """Assert that the program failed with a single line on stderr that contains `message`."""
    assert done.returncode == 1, (done.stdout, done.stderr)
    assert message in done.stderr
    assert len(done.stderr.splitlines()) == 1, done.stderr


# Check


def test_check_finds_a_new_installation_well(tmp_path: Path) -> None:
    result = convenor("check", folder=tmp_path)
    assert (result.returncode, result.stderr) == (0, "")
    assert all(line.startswith("ok     ") for line in result.stdout.splitlines())
    for topic in ("configuration", "platforms", "disk", "database", "clock", "zones", "languages"):
        assert f"ok     {topic}: " in result.stdout
    assert not (tmp_path / "convenor.db").exists()


def test_half_a_platform_is_told_and_not_taken_for_none(tmp_path: Path) -> None:
    incomplete = {"SLACK_APP_TOKEN": "xapp-1"}
    checked = convenor("check", folder=tmp_path, **incomplete)
    assert checked.returncode == 1
    assert "SLACK_BOT_TOKEN is not, so Slack is not served" in checked.stdout
    told(convenor("run", folder=tmp_path, **incomplete), "Set SLACK_BOT_TOKEN, or remove SLACK_APP_TOKEN.")


def test_check_tells_a_record_that_was_changed_and_a_clock_that_is_behind(tmp_path: Path) -> None:
    (tmp_path / "a.play").write_text(TEA)
    url = f"sqlite:///{tmp_path / 'convenor.db'}"
    assert convenor("play", "--database", url, "a.play", folder=tmp_path).returncode == 0
    intact = convenor("check", folder=tmp_path)
    assert intact.returncode == 0
    assert re.search(
        "^ok     records: [0-9]+ entries of 1 group, complete and unchanged$", intact.stdout, re.MULTILINE
    )
    with closing(sqlite3.connect(tmp_path / "convenor.db")) as connection:
        connection.executescript("""
            UPDATE audit_entry SET body = replace(body, 'Tea', 'Pea') WHERE seq = 1;
            UPDATE "group" SET last_entry_at = '2999-01-01 00:00:00.000000';
        """)
    result = convenor("check", folder=tmp_path)
    assert result.returncode == 1
    assert re.search(
        r"^wrong  record of “Tea”: entry 1 is missing or was changed\n       ", result.stdout, re.MULTILINE
    )
    assert re.search(r"^wrong  clock: the last entry was written at 2999-01-01", result.stdout, re.MULTILINE)


def test_check_shows_a_few_of_many_that_are_alike_and_counts_the_rest() -> None:
    problems = [
        CheckResult(f"#{number}", "it is no longer there", "Choose another.") for number in range(1000)
    ]
    lines = list(check.report([CheckResult("disk", "there is room"), *problems]))
    assert len(lines) == 1 + check.SHOWN + 1
    assert lines[-1] == ("wrong  995 more like this: Choose another.", False)


def test_check_tells_rows_that_refer_to_nothing(tmp_path: Path) -> None:
    made(tmp_path / "convenor.db")
    with closing(sqlite3.connect(tmp_path / "convenor.db")) as connection:
        connection.executescript(
            "INSERT INTO channel (address, name, group_id, added_at) VALUES ('x', '', 9, '2026-12-01')"
        )
    result = convenor("check", folder=tmp_path)
    assert "wrong  contents: 1 rows refer to nothing" in result.stdout


# Exiting


@pytest.mark.parametrize("signal_number", [signal.SIGINT, signal.SIGTERM, signal.SIGHUP])
def test_a_signal_ends_it_quietly_and_the_database_is_free(
    signal_number: signal.Signals, tmp_path: Path
) -> None:
    with piped("console", "--as", "ana", folder=tmp_path) as running:
        running.stdin.write("/group create Tea\n")
        assert any("Tea is ready" in line for line in running.stdout)
        told(convenor("console", folder=tmp_path), "Another Convenor is running")
        running.process.send_signal(signal_number)
        assert running.process.finish(60) == 128 + signal_number
        assert running.stderr.read() == ""
    after = convenor("console", "--as", "ana", folder=tmp_path, typed="/group show\n")
    assert (after.returncode, after.stderr) == (0, "")
    assert "Tea" in after.stdout


def test_a_signal_leaves_nothing_of_a_play_behind(tmp_path: Path) -> None:
    work = tmp_path / "work"
    work.mkdir()
    play = tmp_path / "long.play"
    play.write_text(TEA + "ana: /group show\n" * 5000)
    with piped("play", play, folder=work) as running:
        running.stdout.readline()
        running.process.terminate()
        running.stdout.read()
        assert (running.process.finish(60), running.stderr.read()) == (128 + signal.SIGTERM, "")
    assert list(work.iterdir()) == []


def test_who_stops_reading_hears_no_complaint(tmp_path: Path) -> None:
    play = tmp_path / "a.play"
    play.write_text(TEA + "ana: /group show\n" * 5000)  # More than a pipe holds.
    with piped("play", play, folder=tmp_path) as running:
        running.stdout.readline()
        running.stdout.close()
        assert (running.process.finish(60), running.stderr.read()) == (128 + signal.SIGPIPE, "")


@pytest.mark.skipif(not Path("/dev/full").exists(), reason="there is no /dev/full here")
def test_a_full_disk_under_the_output_is_told(tmp_path: Path) -> None:
    (tmp_path / "a.play").write_text(TEA)
    stderr_path = tmp_path / "said"
    with Path("/dev/full").open("wb") as full, stderr_path.open("wb") as err:
        assert started(["play", "a.play"], tmp_path, environment(tmp_path), out=full, err=err).finish(60) == 1
    assert stderr_path.read_text() == "convenor: The output cannot be written: No space left on device.\n"


def test_a_backup_is_a_database_to_start_on(tmp_path: Path) -> None:
    (tmp_path / "tea.play").write_text(TEA)
    assert convenor("migrate", folder=tmp_path).returncode == 0
    assert (
        convenor("play", "--database", "sqlite:///convenor.db", "tea.play", folder=tmp_path).returncode == 0
    )
    result = convenor("backup", "copy.db", folder=tmp_path)
    assert "checked, with 1 group." in result.stdout
    assert (
        "entries of 1 group" in convenor("check", "--database", "sqlite:///copy.db", folder=tmp_path).stdout
    )
    again = convenor("backup", "copy.db", folder=tmp_path)
    assert again.returncode == 1
    assert "exists already" in again.stderr
    (tmp_path / "copy.db").rename(tmp_path / "convenor.db")
    (tmp_path / "convenor.db.newest").unlink()
    refused = convenor("play", "--database", "sqlite:///convenor.db", "tea.play", folder=tmp_path)
    assert refused.returncode == 1
    assert "This is a copy of" in refused.stderr
    assert "convenor restore" in refused.stderr
    assert "1 group reads it" in convenor("restore", folder=tmp_path).stdout
    again = convenor("restore", folder=tmp_path)
    assert again.returncode == 1
    assert "This database is no copy" in again.stderr
