"""Fixtures that provide stores without an engine."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from storage.db.store import Store
from tests.support.stores import StoreFactory


@pytest.fixture
def store_factory(database_url: str) -> Iterator[StoreFactory]:
    store_factory = StoreFactory(database_url)
    yield store_factory
    store_factory.close()


@pytest.fixture
def store(store_factory: StoreFactory) -> Store:
    return store_factory.open()
