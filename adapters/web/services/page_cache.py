"""The brief cache that anonymous visitors share."""

from collections.abc import Awaitable, Callable, Iterable
from typing import Final

import fastapi
from cachetools import TTLCache

from adapters.common.http import get_address_key, get_path
from adapters.web.routing import (
    make_conditional,
    make_etag,
    parse_accept_language,
    parse_timezone_cookie,
)
from bot.engine.user_queue import PerUserQueue
from bot.i18n.languages import find_supported_language

PAGE_CACHE_SECONDS: Final = 10.0
"""How long a public page is cached."""
MAX_CACHED_BYTES: Final = 32 * 1024 * 1024
"""A visitor can have a large export cached once for every time zone and language."""
_MIN_ENTRY_BYTES: Final = 16 * 1024
"""What even an empty response counts for, so that the number of entries is bounded too."""


class PublicPageCache:
    """Rendered public responses, by path, language, time zone and query."""

    def __init__(self) -> None:
        self._cache: TTLCache[tuple[str, ...], fastapi.Response] = TTLCache(
            MAX_CACHED_BYTES, PAGE_CACHE_SECONDS, getsizeof=lambda response: max(len(response.body), _MIN_ENTRY_BYTES)
        )
        self._address_queue = PerUserQueue(pause_seconds=0)

    async def serve(
        self,
        http_request: fastapi.Request,
        query: Iterable[tuple[str, str]],
        render: Callable[[], Awaitable[fastapi.Response]],
    ) -> fastapi.Response:
        """Return the cached response, or else render it. `query` holds the parameters on which it depends."""
        language = find_supported_language(parse_accept_language(http_request.headers)) or ""
        timezone = parse_timezone_cookie(http_request.headers)
        key = get_path(http_request), language, timezone, *map("=".join, sorted(query))
        response = self._cache.get(key)
        if response is None:
            # The public has no account whose queue would stop one visitor from occupying every database reader.
            async with self._address_queue.acquire(get_address_key(http_request)):
                response = self._cache.get(key) or self._add_to_cache(key, await render())
        # Middleware changes the headers of a response in place, so each request gets a copy.
        return make_conditional(http_request, fastapi.Response(response.body, response.status_code, response.headers))

    def _add_to_cache(self, key: tuple[str, ...], response: fastapi.Response) -> fastapi.Response:
        if response.status_code >= 500 or "Retry-After" in response.headers:
            return response
        response.headers["Cache-Control"] = f"public, max-age={PAGE_CACHE_SECONDS:.0f}"
        response.headers["Vary"] = "Accept-Language, Cookie"
        response.headers["ETag"] = make_etag(response)
        # The sign-in link of a 404 repeats the whole query, which the key omits.
        if response.status_code != 404 and len(response.body) <= MAX_CACHED_BYTES:
            self._cache[key] = response
        return response
