"""Fixtures for the tests of the API."""

from collections.abc import AsyncIterator

import pytest

from tests.support.web.site import Site, open_site


@pytest.fixture
async def unlimited_site(pooled_database_url: str, monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[Site]:
    """A site whose rate limit admits a crawl, during which the virtual clock stands still."""
    monkeypatch.setattr("adapters.web.api.service.MAX_REQUESTS_PER_MINUTE", 100_000)
    async with open_site(pooled_database_url) as site:
        yield site
