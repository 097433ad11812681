"""A database whose files this user cannot open, as after a restore by root."""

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
