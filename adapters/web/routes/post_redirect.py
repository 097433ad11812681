"""Post/Redirect/Get, so that reloading or going back never submits a form again."""

from __future__ import annotations

import zlib
from collections import OrderedDict
from dataclasses import replace
from typing import Final

from adapters.web.http.server import redirect
from bot.engine.platform import HttpResponse
from bot.frozen import frozen

MOST: Final = 5000
"""The number of pages to keep. Each takes about 2 kB when compressed."""
_AT: Final = "/said/"


@frozen
class _Page:
    session: str
    sent: HttpResponse
    instead: str


class FlashStore:
    """An in-memory store of the pages that result from form submissions."""

    def __init__(self) -> None:
        self._pages: OrderedDict[str, _Page] = OrderedDict()
        self._unread: set[str] = set()
        """Pages that anyone with the key can fetch once, because browsers without cookies have no session."""

    def keep(self, key: str, session: str, sent: HttpResponse, instead: str = "") -> HttpResponse:
        """Store a response, and return a redirect to it.

        Args:
            key: The last segment of the page's URL.
            session_key: The only session that can fetch the page more than once.
            response: The page. Its headers are sent with the redirect.
            canonical_path: A page with the same content, to which that session is redirected instead.
        """
        page = HttpResponse(
            sent.status, zlib.compress(sent.body, 1), sent.kind, {"Cache-Control": "no-store"}
        )
        self._pages[key] = _Page(session, page, instead)
        self._unread.add(key)
        if len(self._pages) > MOST:
            self._unread.discard(self._pages.popitem(last=False)[0])
        return redirect(_AT + key, headers=sent.headers)

    def read(self, path: str, session: str) -> HttpResponse | None:
        """Return the stored page or a redirect, or None if it was evicted or belongs to another session."""
        key = path.removeprefix(_AT)
        page = self._pages.get(key)
        if page is None or not (key in self._unread or page.session == session):
            return None
        self._unread.discard(key)
        if page.instead and page.session == session:
            return redirect(page.instead)
        return replace(page.sent, body=zlib.decompress(page.sent.body))
