"""The layout around every page: the document head, the header with its menu, and the footer."""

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
    """The links in a page's header, and the participation policy in its footer."""

    name: str = "Convenor"
    at: str = "/"
    """The target of the name at the start of the header."""
    menu: tuple[tuple[str, LazyText], ...] = (("/inbox", Text("Inbox")),)
    """The path and label of each menu entry."""
    here: str = ""
    """The path of the menu entry to mark as current."""
    me: tuple[str, LazyText] | None = None
    """The path and label of the link to the user's inbox, or to the sign-in page."""
    terms: str = ""
    """The group's participation policy."""


@frozen
class PageLayout:
    """The layout that wraps content in a complete HTML document."""

    operator: str = ""
    """The name of the server's operator, for the footer. Empty if it is not configured."""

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
        """Render a complete HTML document as UTF-8.

        `title` is plain text. `head` is added to the document's head, and `banner` precedes the header.
        """
        skip_link, header, footer = _around(place, reader.language, self.operator)
        return _PAGE.format(
            language=reader.language,
            direction=get_text_direction(reader.language),
            title=escape(title),
            style=STYLE,
            head=head,
            skip=skip_link,
            above=above,
            top=header,
            main=main,
            foot=footer,
        ).encode()

    def alone(self, page: HttpResponse, url: str, name: str) -> HttpResponse:
        """Turn a page into a self-contained attachment, with inline styles and absolute links to `url`."""
        stylesheet_link = f'<link rel="stylesheet" href="{STYLE}">'.encode()
        body = page.body.replace(stylesheet_link, b"<style>%s</style>" % SHEET).replace(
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
        """Render a personal page as a response that browsers and proxies must not cache."""
        place = place or Navigation()
        body = self.page(main, reader, place, format_text(title, reader, _PLAIN), above=above)
        return HttpResponse(status, body, HTML, {"Cache-Control": "no-store", **(headers or {})})


@lru_cache(maxsize=1024)
def _around(place: Navigation, language: str, operator: str) -> tuple[str, str, str]:
    """Render the skip link, the header and the footer. They are cached because many pages share them."""
    skip_link = f'<a class="skip" href="#main">{_html(Text("Skip to the content"), language)}</a>'
    links = "\n".join(link(url, label, language, here=url == place.here) for url, label in place.menu)
    menu = f'<nav aria-label="{_html(Text("Pages"), language)}">\n{links}\n</nav>\n' if links else ""
    account_link = (
        f'<a class="me" href="{place.me[0]}">{_html(place.me[1], language)}</a>\n' if place.me else ""
    )
    home_link = f'<a href="{place.at}">{escape(place.name)}</a>'
    header = f'<header class="top">\n{home_link}\n{menu}{account_link}</header>'
    operator_note = f"{_html(Text('Run by {operator}.', operator=operator), language)} " if operator else ""
    credit, public = Text("Kept by Convenor."), Text("What is public here, and what is not")
    footer = f"{link('/convenor', credit, language)} {operator_note}{link('/convenor', public, language)}"
    footer += f" · {link('/help/', Text('Guides'), language)}"
    policy = ""
    if place.terms:
        text = phrases.format_participation_policy(place.terms)
        policy = f"<p>{Renderer(reader=UserLocale(language)).say(text)}</p>\n"
    return skip_link, header, f'<footer class="foot">\n{policy}<p>{footer}</p>\n</footer>'


@lru_cache(maxsize=1024)
def section(title: Text, language: str, *links: tuple[str, LazyText]) -> Html:
    """Render a heading, followed by links given as pairs of URL and label."""
    items = "<br>".join(link(url, label, language) for url, label in links)
    return Html(f"<h2>{_html(title, language)}</h2>\n" + (f"<p>{items}</p>\n" if items else ""))


def link(to: str, words: LazyText, language: str, *, here: bool = False) -> Html:
    """Render a link, optionally marked as the current page."""
    current = ' aria-current="page"' if here else ""
    return Html(f'<a href="{escape(to)}"{current}>{_html(words, language)}</a>')


def _html(words: LazyText, language: str) -> str:
    return escape(format_text(words, UserLocale(language), _PLAIN))
