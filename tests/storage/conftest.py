"""Fixtures that provide stores without an engine, and a filled database."""

import asyncio
from collections.abc import Iterator
from datetime import datetime
from pathlib import Path

import pytest

from storage.services.store import Store
from tests.storage.migration_fixtures import fill_database
from tests.support.database.stores import StoreFactory


@pytest.fixture
def store_factory(database_url: str) -> Iterator[StoreFactory]:
    store_factory = StoreFactory(database_url)
    yield store_factory
    store_factory.close()


@pytest.fixture
def store(store_factory: StoreFactory) -> Store:
    return store_factory.open()


@pytest.fixture(scope="session")
def filled_file(tmp_path_factory: pytest.TempPathFactory) -> tuple[Path, datetime]:
    """An SQLite file with rows in every table, and the time at which its history ends. Use a copy of it."""
    path = tmp_path_factory.mktemp("filled") / "convenor.db"
    return path, asyncio.run(fill_database(path))
