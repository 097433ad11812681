"""Huge, endless and deep files are refused with their limit, by a process with little memory and time."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from bot.app.subcommands.common import MAX_TEXT_FILE_BYTES, CliError, read_text
from bot.untrusted_json import MAX_JSON_DEPTH
from storage.db import export_file
from storage.db.errors import StorageError
from tests.support.processes.program import PROGRAM_COMMAND, make_environment, run_convenor

_CPU_SECONDS = 30
"""Only a program that reads on would reach this."""
_EXPORT_HEADER = b"SQLite format 3\0".ljust(68, b"\0") + b"CnvX"


def make_sparse_file(file: Path, size: int, start: bytes = b"") -> Path:
    file.write_bytes(start)
    os.truncate(file, size)
    return file


def run_capped(folder: Path, mebibytes: int, *arguments: str) -> str:
    """Run the program with an endless input and no room for large files, and return its one line of refusal."""
    caps = f"ulimit -v {mebibytes * 1024}; ulimit -t {_CPU_SECONDS}; ulimit -f 100000"
    result = subprocess.run(
        ["/bin/sh", "-c", f'{caps}; exec "$@" < /dev/zero', "sh", *PROGRAM_COMMAND, *arguments],
        cwd=folder,
        env=make_environment(folder),
        capture_output=True,
        text=True,
        check=False,
    )
    assert (result.returncode in (1, 2), result.stderr.count("\n")) == (True, 1), result.stderr
    return result.stderr


@pytest.mark.slow
@pytest.mark.skipif(sys.platform != "linux", reason="only Linux caps a process's memory")
@pytest.mark.parametrize(
    ("mebibytes", "arguments", "message"),
    [
        (300, "verify huge", "more than 512 MiB, which is the limit. Check that it is the record.json"),
        (900, "verify -", "more than 512 MiB"),
        (300, "verify deep /dev/zero", "not enough memory to read this file, which may have up to 512 MiB"),
        (300, "verify deep", "nested more than 64 levels"),
        (500, "import huge", "at most 8 GiB"),
        (500, "import padded", "changed or damaged"),
    ],
)
def test_file_is_refused_under_a_cap(tmp_path: Path, mebibytes: int, arguments: str, message: str) -> None:
    make_sparse_file(tmp_path / "huge", export_file.MAX_EXPORT_BYTES + 1, _EXPORT_HEADER)
    make_sparse_file(tmp_path / "padded", export_file.MAX_EXPORT_BYTES, _EXPORT_HEADER)
    (tmp_path / "deep").write_text("[" * 5_000_000)
    assert message in run_capped(tmp_path, mebibytes, *arguments.split())


def test_text_file_is_read_up_to_its_limit(tmp_path: Path) -> None:
    file = make_sparse_file(tmp_path / "file", MAX_TEXT_FILE_BYTES, b"\xff")
    with pytest.raises(CliError, match="not UTF-8"):  # It was read, and this spares the memory for its text.
        read_text(str(file), "a script")
    with pytest.raises(CliError, match="more than 512 MiB"):
        read_text(str(make_sparse_file(file, MAX_TEXT_FILE_BYTES + 1)), "a script")


def test_audit_log_is_read_up_to_its_depth(tmp_path: Path) -> None:
    for levels, message in ((MAX_JSON_DEPTH, "it lacks the fields"), (MAX_JSON_DEPTH + 1, "more than 64 levels")):
        assert message in run_convenor("verify", "-", folder=tmp_path, input_text="[" * levels + "]" * levels).stderr


def test_import_refuses_a_device(tmp_path: Path) -> None:
    assert "ordinary file of at most 8 GiB" in run_convenor("import", "/dev/zero", folder=tmp_path).stderr


def test_export_is_not_signed_if_an_import_would_refuse_it(tmp_path: Path) -> None:
    with pytest.raises(StorageError, match="more than 8 GiB"):
        export_file.sign_export(make_sparse_file(tmp_path / "tea.db", export_file.MAX_EXPORT_BYTES), "key")


@pytest.mark.parametrize("line", ["a = " + "[" * 5000, "a." * 1200 + "a = 1"], ids=["arrays", "tables"])
def test_deep_settings_are_refused(tmp_path: Path, line: str) -> None:
    (tmp_path / "convenor.toml").write_text(line)
    assert "convenor.toml is nested too deeply" in run_convenor("migrate", folder=tmp_path).stderr
