"""What was answered to a form has an address of its own. So going back, or reloading, sends nothing again."""

from __future__ import annotations

import zlib
from collections import OrderedDict
from dataclasses import replace
from typing import Final

from adapters.web.http.server import redirect
from bot.engine.platform import HttpResponse
from bot.frozen import frozen

MOST: Final = 5000
"""Pages that are kept. They are packed, to some 2 kB each."""
_AT: Final = "/said/"


@frozen
class _Page:
    session: str
    sent: HttpResponse
    instead: str


class FlashStore:
    def __init__(self) -> None:
        self._pages: OrderedDict[str, _Page] = OrderedDict()
        self._unread: set[str] = set()
        """Browsers without cookies have no session. They come at once, and once."""

    def keep(self, key: str, session: str, sent: HttpResponse, instead: str = "") -> HttpResponse:
        """Leads to the page that was `sent`, at an address that ends with `key`. Only the session with its own key can
        read it again. `instead`: a page that shows the same, to a browser that keeps its session."""
        page = HttpResponse(
            sent.status, zlib.compress(sent.body, 1), sent.kind, {"Cache-Control": "no-store"}
        )
        self._pages[key] = _Page(session, page, instead)
        self._unread.add(key)
        if len(self._pages) > MOST:
            self._unread.discard(self._pages.popitem(last=False)[0])
        return redirect(_AT + key, headers=sent.headers)

    def read(self, path: str, session: str) -> HttpResponse | None:
        """None: it is somebody else's, or so old that we forgot it."""
        key = path.removeprefix(_AT)
        page = self._pages.get(key)
        if page is None or not (key in self._unread or page.session == session):
            return None
        self._unread.discard(key)
        if page.instead and page.session == session:
            return redirect(page.instead)
        return replace(page.sent, body=zlib.decompress(page.sent.body))
