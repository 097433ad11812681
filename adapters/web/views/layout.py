"""What stands around every page: its head, the menu of the group, and the foot."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from functools import lru_cache
from hashlib import sha256
from html import escape
from pathlib import Path
from typing import Final

from markupsafe import Markup

from adapters.common.html.renderer import EMPTY_HTML, Html, Renderer
from bot.engine.platform import HttpResponse
from bot.frozen import frozen
from bot.i18n import LazyText, Text
from bot.i18n.catalog import get_text_direction
from bot.models.interactions import UserLocale
from bot.rendering import phrases
from bot.rendering.formatter import PlainMarkup, format_text

STATIC = Path(__file__).parents[1] / "static"
SHEET, ICON = (STATIC / "convenor.css").read_bytes(), (STATIC / "icon.svg").read_bytes()
STYLE = f"/convenor.css?v={sha256(SHEET).hexdigest()[:12]}"
HTML: Final = "text/html; charset=utf-8"
_PAGE: Final = """<!doctype html>
<html lang="{language}" dir="{direction}">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>{title}</title>
<link rel="stylesheet" href="{style}">
<link rel="icon" href="/icon.svg">
{head}</head>
<body>
{skip}
{above}{top}
<main id="main">
{main}
</main>
{foot}
</body>
</html>
"""
_PLAIN: Final = PlainMarkup()


@frozen
class Navigation:
    """Where a page is: what stands at the top leads to `at`, then comes `menu`: addresses, and what they are called.
    `here` is the one where we are. `me` leads to the reader's inbox, or lets them sign in."""

    name: str = "Convenor"
    at: str = "/"
    menu: tuple[tuple[str, LazyText], ...] = (("/inbox", Text("Inbox")),)
    here: str = ""
    me: tuple[str, LazyText] | None = None
    terms: str = ""
    """Of the group, for contributions. They stand below the page."""


@frozen
class PageLayout:
    """Makes whole pages. `operator` is who runs this server, as the foot says it; empty where nobody says so."""

    operator: str = ""

    def page(
        self,
        main: Html | Markup,
        reader: UserLocale,
        place: Navigation,
        title: str,
        *,
        head: Html = EMPTY_HTML,
        above: Html | Markup = EMPTY_HTML,
    ) -> bytes:
        """`title` is what the browser shows, without markup. `above` stands before all else: who votes."""
        skip, top, foot = _around(place, reader.language, self.operator)
        return _PAGE.format(
            language=reader.language,
            direction=get_text_direction(reader.language),
            title=escape(title),
            style=STYLE,
            head=head,
            skip=skip,
            above=above,
            top=top,
            main=main,
            foot=foot,
        ).encode()

    def alone(self, page: HttpResponse, url: str, name: str) -> HttpResponse:
        """The same page as a file that needs nothing else. Its links lead back to `url`."""
        sheet = f'<link rel="stylesheet" href="{STYLE}">'.encode()
        body = page.body.replace(sheet, b"<style>%s</style>" % SHEET).replace(
            b' href="/', f' href="{url}/'.encode()
        )
        return replace(page, body=body, headers={"Content-Disposition": f'attachment; filename="{name}"'})

    def private(
        self,
        main: Html | Markup,
        reader: UserLocale,
        title: LazyText,
        *,
        status: int = 200,
        above: Html | Markup = EMPTY_HTML,
        headers: Mapping[str, str] | None = None,
        place: Navigation | None = None,
    ) -> HttpResponse:
        """A page of one person: no browser and no proxy keeps it."""
        place = place or Navigation()
        written = self.page(main, reader, place, format_text(title, reader, _PLAIN), above=above)
        return HttpResponse(status, written, HTML, {"Cache-Control": "no-store", **(headers or {})})


@lru_cache(maxsize=1024)
def _around(place: Navigation, language: str, operator: str) -> tuple[str, str, str]:
    """The link over the menu, what stands above the page, and what stands below it: the same on many."""
    skip = f'<a class="skip" href="#main">{_html(Text("Skip to the content"), language)}</a>'
    links = "\n".join(link(to, words, language, here=to == place.here) for to, words in place.menu)
    menu = f'<nav aria-label="{_html(Text("Pages"), language)}">\n{links}\n</nav>\n' if links else ""
    me = f'<a class="me" href="{place.me[0]}">{_html(place.me[1], language)}</a>\n' if place.me else ""
    top = f'<header class="top">\n<a href="{place.at}">{escape(place.name)}</a>\n{menu}{me}</header>'
    run = f"{_html(Text('Run by {operator}.', operator=operator), language)} " if operator else ""
    kept, public = Text("Kept by Convenor."), Text("What is public here, and what is not")
    foot = f"{link('/convenor', kept, language)} {run}{link('/convenor', public, language)}"
    foot += f" · {link('/help/', Text('Guides'), language)}"
    terms = (
        f"<p>{Renderer(reader=UserLocale(language)).say(phrases.format_participation_policy(place.terms))}</p>\n"
        if place.terms
        else ""
    )
    return skip, top, f'<footer class="foot">\n{terms}<p>{foot}</p>\n</footer>'


@lru_cache(maxsize=1024)
def section(title: Text, language: str, *links: tuple[str, LazyText]) -> Html:
    """A heading, with links below it."""
    items = "<br>".join(link(to, words, language) for to, words in links)
    return Html(f"<h2>{_html(title, language)}</h2>\n" + (f"<p>{items}</p>\n" if items else ""))


def link(to: str, words: LazyText, language: str, *, here: bool = False) -> Html:
    current = ' aria-current="page"' if here else ""
    return Html(f'<a href="{escape(to)}"{current}>{_html(words, language)}</a>')


def _html(words: LazyText, language: str) -> str:
    return escape(format_text(words, UserLocale(language), _PLAIN))
