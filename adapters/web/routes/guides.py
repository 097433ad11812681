"""The guides as pages. `/help/guides/member` is `docs/guides/member.md`, so the links between them stay as they are."""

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
"""How to set up a server."""
_HERE: Final = Path(__file__).parents[1]
FOLDER: Final = _HERE / "docs" if (_HERE / "docs").is_dir() else _HERE.parents[1] / "docs"
"""A wheel has them beside this file."""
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
    """By address. Nothing else is ever read."""
    found = {}
    for file in FOLDER.rglob("*"):
        if file.suffix in _KINDS:
            found[_address(file.relative_to(FOLDER).as_posix())] = file
    return found


def _address(name: str) -> str:
    return f"{ROOT}/{name.removesuffix('.md').removesuffix('README')}"


def ways_in(language: str) -> Html:
    """For the first page: what people ask before they begin."""
    asked = (
        ("", Text("Guides")),
        ("guides/first-vote", Text("Your first vote by e-mail")),
        ("guides/costs", Text("What it costs")),
        ("guides/handover", Text("If the person who runs it leaves")),
    )
    return Html("<br>".join(link(f"{ROOT}/{to}", words, language) for to, words in asked))


class Guides:
    def __init__(self, frame: PageLayout) -> None:
        self._frame = frame
        self._pages: dict[str, bytes] = {}

    def serve(self, serve: Callable[[str, str, HttpHandler], None]) -> None:
        for path in (ROOT, f"{ROOT}/*"):
            serve("GET", path, self._answer)

    async def _answer(self, arrived: HttpRequest) -> HttpResponse:
        """All below `ROOT`. What is no guide leads to the list of them."""
        path, file = arrived.path, _files().get(arrived.path)
        if path == f"{ROOT}/guides.css":
            return HttpResponse(200, SHEET, "text/css; charset=utf-8", _KEPT)
        if file is None:
            meant = path.removesuffix(".md")
            return redirect(meant if meant in _files() else f"{ROOT}/" if _files() else "/")
        if file.suffix != ".md":
            return HttpResponse(200, file.read_bytes(), _KINDS[file.suffix], _PICTURE)
        if path not in self._pages:
            self._pages[path] = self.page(file.read_text("utf-8"), path)
        return HttpResponse(200, self._pages[path], HTML, _KEPT)

    def page(self, text: str, path: str) -> bytes:
        """`text` is Markdown of ours, which may hold HTML. `path`: the address from which its links count."""
        from markdown_it import MarkdownIt  # Slow to load, and few ask for it.

        markdown = MarkdownIt("commonmark").enable("table")
        tokens, titles = markdown.parse(text), list[str]()
        for token, inside in pairwise(tokens):
            if token.type == "heading_open":
                titles.append(inside.content)
                token.attrSet("id", re.sub(r"[^\w\- ]", "", inside.content.lower()).replace(" ", "-"))
        html = markdown.renderer.render(tokens, markdown.options, {})
        html = re.sub(r'<a href="([^"]*)">(.*?)</a>', lambda found: _link(found, path), html, flags=re.DOTALL)
        return self._frame.page(
            Html(f'<div class="guide">{html}</div>'), UserLocale(), _PLACE, titles[0], head=_HEAD
        )


def _link(found: re.Match[str], path: str) -> str:
    """What is no guide, such as a file of the program, keeps its words alone."""
    to, words = found.groups()
    name, mark, place = to.partition("#")
    if not name or "://" in name:
        return found[0]
    address = posixpath.normpath(posixpath.join(posixpath.dirname(path), name))
    address = _address(address.removeprefix(f"{ROOT}/")) if address.startswith(f"{ROOT}/") else ""
    return f'<a href="{address}{mark}{place}">{words}</a>' if address in _files() else words
