"""The guides as web pages.

`/help/guides/member` serves `docs/guides/member.md`, so relative links between guides work unchanged.
"""

from __future__ import annotations

import posixpath
import re
from collections.abc import Callable, Mapping
from functools import cache
from itertools import pairwise
from pathlib import Path
from typing import Final

from adapters.common.html.renderer import Html
from adapters.web.http.server import redirect
from adapters.web.views.layout import HTML, Navigation, PageLayout, link
from bot.engine.platform import HttpHandler, HttpRequest, HttpResponse
from bot.i18n import Text
from bot.models.interactions import UserLocale

ROOT: Final = "/help"
RECIPE: Final = f"{ROOT}/guides/server"
"""The guide to setting up a server."""
_HERE: Final = Path(__file__).parents[1]
FOLDER: Final = _HERE / "docs" if (_HERE / "docs").is_dir() else _HERE.parents[1] / "docs"
"""The documentation, which is inside the package in a wheel, and at the top level in a checkout."""
SHEET: Final = (_HERE / "static" / "guides.css").read_bytes()
_TEXT: Final = "text/plain; charset=utf-8"
_KINDS: Final = {
    ".md": HTML,
    ".svg": "image/svg+xml",
    ".webp": "image/webp",
    ".play": _TEXT,
    ".service": _TEXT,
}
_KEPT: Final = {"Cache-Control": "public, max-age=600"}
_PICTURE: Final = {
    **_KEPT,
    "Content-Security-Policy": "default-src 'none'; style-src 'unsafe-inline'; sandbox",
}
_HEAD: Final = Html(f'<link rel="stylesheet" href="{ROOT}/guides.css">\n')
_PLACE: Final = Navigation(menu=((f"{ROOT}/", Text("Guides")),))


@cache
def _files() -> Mapping[str, Path]:
    """Map URL paths to files. No file outside this index is ever read."""
    files = {}
    for file in FOLDER.rglob("*"):
        if file.suffix in _KINDS:
            files[_address(file.relative_to(FOLDER).as_posix())] = file
    return files


def _address(name: str) -> str:
    return f"{ROOT}/{name.removesuffix('.md').removesuffix('README')}"


def ways_in(language: str) -> Html:
    """Render the home page's links to the guides that newcomers need first."""
    entries = (
        ("", Text("Guides")),
        ("guides/first-vote", Text("Your first vote by e-mail")),
        ("guides/costs", Text("What it costs")),
        ("guides/handover", Text("If the person who runs it leaves")),
    )
    return Html("<br>".join(link(f"{ROOT}/{path}", label, language) for path, label in entries))


class Guides:
    """The handler for `/help`, which caches each rendered guide."""

    def __init__(self, frame: PageLayout) -> None:
        self._frame = frame
        self._pages: dict[str, bytes] = {}

    def serve(self, serve: Callable[[str, str, HttpHandler], None]) -> None:
        """Register the routes for `/help` and everything below it."""
        for path in (ROOT, f"{ROOT}/*"):
            serve("GET", path, self._answer)

    async def _answer(self, arrived: HttpRequest) -> HttpResponse:
        """Serve a guide or one of its assets. Unknown paths redirect to the index."""
        path, file = arrived.path, _files().get(arrived.path)
        if path == f"{ROOT}/guides.css":
            return HttpResponse(200, SHEET, "text/css; charset=utf-8", _KEPT)
        if file is None:
            without_suffix = path.removesuffix(".md")
            return redirect(without_suffix if without_suffix in _files() else f"{ROOT}/" if _files() else "/")
        if file.suffix != ".md":
            return HttpResponse(200, file.read_bytes(), _KINDS[file.suffix], _PICTURE)
        if path not in self._pages:
            self._pages[path] = self.page(file.read_text("utf-8"), path)
        return HttpResponse(200, self._pages[path], HTML, _KEPT)

    def page(self, text: str, path: str) -> bytes:
        """Render a guide as a whole page.

        Args:
            text: Trusted Markdown, which may contain HTML.
            path: The URL path against which relative links are resolved.
        """
        from markdown_it import MarkdownIt  # Imported late: it is slow to load and rarely needed.

        markdown = MarkdownIt("commonmark").enable("table")
        tokens, titles = markdown.parse(text), list[str]()
        for token, next_token in pairwise(tokens):
            if token.type == "heading_open":
                titles.append(next_token.content)
                token.attrSet("id", re.sub(r"[^\w\- ]", "", next_token.content.lower()).replace(" ", "-"))
        html = markdown.renderer.render(tokens, markdown.options, {})
        html = re.sub(r'<a href="([^"]*)">(.*?)</a>', lambda match: _link(match, path), html, flags=re.DOTALL)
        return self._frame.page(
            Html(f'<div class="guide">{html}</div>'), UserLocale(), _PLACE, titles[0], head=_HEAD
        )


def _link(found: re.Match[str], path: str) -> str:
    """Resolve a relative link. A link to a file that is not served, such as source code, becomes text."""
    href, label = found.groups()
    name, separator, fragment = href.partition("#")
    if not name or "://" in name:
        return found[0]
    target = posixpath.normpath(posixpath.join(posixpath.dirname(path), name))
    target = _address(target.removeprefix(f"{ROOT}/")) if target.startswith(f"{ROOT}/") else ""
    return f'<a href="{target}{separator}{fragment}">{label}</a>' if target in _files() else label
