"""A database whose files this user cannot open, as after a restore by root."""

import errno
import os
from collections.abc import Callable, Iterator
from pathlib import Path
from tempfile import TemporaryDirectory

import pytest

from storage.db.database import Database
from storage.db.errors import StorageError, StorageErrorKind

NOBODY = 65534


@pytest.fixture
def folder() -> Iterator[Path]:
    """A folder that everybody can write to. Root can open any file, so it takes another real id meanwhile."""
    user = os.getuid()
    with TemporaryDirectory(dir="/tmp") as name:
        Path(name).chmod(0o777)
        os.setreuid(user or NOBODY, -1)
        yield Path(name)
        os.setreuid(user, -1)


@pytest.mark.parametrize("name", ["convenor.db", "convenor.db-wal", "convenor.db.lock"])
@pytest.mark.parametrize("open_database", [Database.acquire_lock, Database.read_schema_version])
def test_error_names_the_file(folder: Path, name: str, open_database: Callable[[Database], object]) -> None:
    (folder / name).touch(0o000)

    with pytest.raises(StorageError, match=name) as raised:
        open_database(Database(f"sqlite:///{folder}/convenor.db"))

    assert raised.value.kind is StorageErrorKind.READ_ONLY


@pytest.mark.parametrize("name", ["convenor.db", "data/convenor.db"])
def test_error_names_the_closed_directory(folder: Path, name: str) -> None:
    (folder / "closed").mkdir(0o600)

    with pytest.raises(StorageError, match=f"{folder}/closed "):
        Database(f"sqlite:///{folder}/closed/{name}")


def test_file_that_cannot_be_made_private_is_refused(folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Root has tried `chmod 666` instead of `chown`. Only root could create such a file for this test."""

    def refuse_chmod(path: Path, *_arguments: object, **_options: object) -> None:
        raise PermissionError(errno.EPERM, "Operation not permitted", str(path))

    file = folder / "convenor.db"
    file.touch()
    file.chmod(0o666)
    monkeypatch.setattr(os, "chmod", refuse_chmod)

    with pytest.raises(StorageError, match="chown"):
        Database(f"sqlite:///{file}").acquire_lock()
