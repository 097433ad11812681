"""Fixtures that provide stores without an engine."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from storage.db.store import Store
from tests.support.stores import StoreFactory


@pytest.fixture
def depot(database_url: str) -> Iterator[StoreFactory]:
    depot = StoreFactory(database_url)
    yield depot
    depot.close()


@pytest.fixture
def store(depot: StoreFactory) -> Store:
    return depot.open()
