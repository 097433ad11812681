"""A site for each test."""

from __future__ import annotations

from collections.abc import AsyncIterator

import pytest

from tests.support.site import Site, opened


@pytest.fixture
async def site(story_url: str) -> AsyncIterator[Site]:
    async with opened(story_url) as site:
        yield site
