"""Group pages and feeds: routing of URLs to read-only commands, and caching of public responses."""

from __future__ import annotations
import asyncio
import re
import time
from collections.abc import Awaitable
from collections.abc import Callable
from collections.abc import Mapping
from dataclasses import replace
from hashlib import sha256
from typing import Final
from typing import Generic
from markupsafe import Markup
from adapters.common.html.renderer import EMPTY_HTML
from adapters.common.html.renderer import Html
from adapters.common.html.renderer import Renderer
from adapters.common.html.renderer import first_line
from adapters.common.html.renderer import form_button
from adapters.web.http.server import redirect
from adapters.web.routes import guides
from adapters.web.routes.sign_in import locale_of
from adapters.web.routes.sign_in import negotiate_locale
from adapters.web.views import citation
from adapters.web.views import feeds
from adapters.web.views.about import about
from adapters.web.views.command_labels import TypedLines
from adapters.web.views.command_labels import joins
from adapters.web.views.group_header import own_head
from adapters.web.views.group_header import public_head
from adapters.web.views.layout import HTML
from adapters.web.views.layout import ICON
from adapters.web.views.layout import SHEET
from adapters.web.views.layout import Navigation
from adapters.web.views.layout import PageLayout
from adapters.web.views.layout import section
from adapters.web.views.link_buttons import LinkButtons
from bot.addresses import WEB_PLATFORM
from bot.addresses import AccountRef
from bot.addresses import ChannelRef
from bot.blocks import Block
from bot.blocks import Button
from bot.blocks import Heading
from bot.blocks import ListItem
from bot.blocks import Paragraph
from bot.blocks import StatusLine
from bot.engine.dispatcher import Engine
from bot.engine.platform import HttpRequest
from bot.engine.platform import HttpResponse
from bot.errors import ErrorCode
from bot.framework.buttons import page_link
from bot.framework.buttons import way_in
from bot.framework.commands import A_YEAR
from bot.framework.commands import Scope
from bot.framework.permissions import can_read_pages
from bot.framework.permissions import readable_dates
from bot.framework.signature import GROUP
from bot.framework.signature import SURE
from bot.framework.signature import WINDOW
from bot.framework.signature import CommandSignature
from bot.frozen import frozen
from bot.i18n import Text
from bot.i18n.translated import code_of
from bot.models.auth import AuthLevel
from bot.models.interactions import PlatformInfo
from bot.models.interactions import Reply
from bot.models.interactions import Request
from bot.models.interactions import RequestSource
from bot.models.interactions import Response
from bot.models.interactions import SystemActor
from bot.models.interactions import UserLocale
from bot.ports import T
from bot.rendering.formatter import PlainMarkup
from bot.rendering.formatter import format_text

KEPT: Final = 10.0
"""How long a public page is cached."""
MOST_KEPT: Final = 2000
MOST_ASKED: Final = 300
MOST_PAGES: Final = 20
"""The number of pages of each list that a group's export includes."""
_PLACE: Final = re.compile(
    r"/([a-z0-9-]{2,40})(?:/([A-Z]-[1-9][0-9]{0,8}(?:\.[0-9]{1,4}){0,4}|[a-z]+|2[0-9]{3}(?:-q[1-4]|-[01][0-9])?))?(?:\.(atom|ics|json|csv|html))?"
)
_FOREVER: Final = {"Cache-Control": "public, max-age=31536000, immutable"}
_ROBOTS: Final = b"User-agent: *\nDisallow: /in\nDisallow: /inbox\nDisallow: /do\n"
_FILES: Final = {
    "/convenor.css": HttpResponse(200, SHEET, "text/css; charset=utf-8", _FOREVER),
    "/icon.svg": HttpResponse(200, ICON, "image/svg+xml", _FOREVER),
    "/convenor.json": HttpResponse(200, feeds.SCHEMA, feeds.JSON),
    "/robots.txt": HttpResponse(200, _ROBOTS),
}
_FILE: Final = "file"
"""The parameter that makes a command return a file of its own."""
_OUR_FAULT: Final = {ErrorCode.BUSY: 503, ErrorCode.FAULT: 500}
_PLAIN: Final = PlainMarkup()
_NO_PAGE: Final = Text("There is no such page.")
FOR: Final = "for"
"""The query parameter that authenticates a member's calendar client."""
_FRONT: Final = Markup("""{top}
<form class="row" action="/start"><button class="go">{start}</button> <button formaction="/in">{member}</button></form>
<p>{guides}</p>
{groups}""")


@frozen
class Guest:
    """An identified user for whom a page is rendered."""

    account: AccountRef
    hidden: Html
    """Inputs to include in every form of the page."""
    above: Html | Markup = EMPTY_HTML
    """HTML that precedes the page's header."""
    calendar: str = ""
    """The token for the user's calendar subscription."""
    place: Navigation | None = None
    """The navigation as this user sees it."""
    is_member: bool = False
    auth: AuthLevel = AuthLevel.LINK


DrawForm = Callable[[HttpRequest, str, Button], Awaitable[Html]]
"""A function that renders a button's form, given a group's address. The button's values are short ids."""


async def _nobody(arrived: HttpRequest, place: str) -> Guest | None:
    return None


class Pages(Generic[T]):
    """The handler for the home page, group pages, feeds and static files.

    Args:
        engine: Runs the commands that produce the pages.
        url: The site's public URL.
        find_viewer: Returns the signed-in user, given a request and a group's address.
        cache_seconds: How long to cache pages for anonymous visitors.
        sends_email: Whether people can sign in by email.
        layout: The page layout.
        render_form: Renders the form that is embedded in an entity's page.
    """

    def __init__(
        self,
        engine: Engine[T],
        url: str,
        guest: Callable[[HttpRequest, str], Awaitable[Guest | None]] = _nobody,
        kept: float = KEPT,
        *,
        mails: bool = False,
        frame: PageLayout | None = None,
        form: DrawForm | None = None,
    ) -> None:
        self._engine = engine
        self._url = url
        self._guest = guest
        self._keeps = kept
        self._mails = mails
        self._frame = frame or PageLayout()
        self._form = form
        self._openings = LinkButtons(engine)
        routes = [
            (page, signature) for signature in engine.specs.values() for page in signature.command.list_pages()
        ]
        self._pages = {
            page: signature for page, signature in routes if signature.command.scope is Scope.GROUP
        }
        self._front = next(signature for _, signature in routes if signature.command.scope is not Scope.GROUP)
        self._joins = next(
            (path.replace(" ", ".") for path, signature in engine.specs.items() if joins(signature)), ""
        )
        self._kept: dict[tuple[str, ...], tuple[float, HttpResponse]] = {}

    async def answer(self, arrived: HttpRequest) -> HttpResponse:
        """Serve a GET request that no other route handles.

        Responses to anonymous visitors are cached briefly, and support conditional requests by ETag.
        """
        if file := _FILES.get(arrived.path):
            return file
        match = _PLACE.fullmatch(arrived.path)
        viewer = await self._guest(arrived, match[1] if match else "")
        if viewer is not None:
            return _sent(await self._drawn(arrived, match, viewer), {"Cache-Control": "no-store"})
        arguments = self._given(arrived, match)
        language = code_of(locale_of(arrived.headers))
        key = arrived.path, language, *map("=".join, sorted(arguments.items()))
        expires_at, response = self._kept.get(key, (0.0, _FILES["/robots.txt"]))
        if expires_at <= time.monotonic():
            response = await self._drawn(arrived, match, None)
            if response.status >= 500:
                return response
            etag = f'"{sha256(response.body).hexdigest()[:20]}"'
            cache_headers = {
                "Cache-Control": f"public, max-age={KEPT:.0f}",
                "Vary": "Accept-Language, Cookie",
                "ETag": etag,
            }
            response = _sent(response, cache_headers)
            if len(self._kept) >= MOST_KEPT:
                self._kept.clear()
            self._kept[key] = time.monotonic() + self._keeps, response
        if (
            response.status == 200
            and arrived.headers.get("if-none-match") == (response.headers or {})["ETag"]
        ):
            return replace(response, status=304, body=b"")
        return response

    def _spec(self, place: re.Match[str] | None) -> CommandSignature | None:
        """Return the command that produces the page at a matched URL, or None."""
        page_name = (place[2] if place else None) or "/"
        return self._pages.get(
            A_YEAR if page_name[0] == "2" else page_name[:2] if page_name[1:2] == "-" else page_name
        )

    def _given(self, arrived: HttpRequest, place: re.Match[str] | None) -> dict[str, str]:
        """Return the query parameters that the page's command accepts, truncated to the length limit."""
        signature = self._front if arrived.path == "/" else self._spec(place)
        names = {name for name in arrived.query if signature and _may_be_asked(signature, name)}
        return {name: arrived.query[name][:MOST_ASKED] for name in names}

    async def _drawn(
        self, arrived: HttpRequest, place: re.Match[str] | None, guest: Guest | None
    ) -> HttpResponse:
        if arrived.path == "/":
            return await self._first(arrived)
        if arrived.path == "/convenor":
            return self._about(arrived)
        if place is not None:
            return await self._group_page(arrived, place, guest)
        normalized = _tidied(arrived.path)
        if normalized != arrived.path and _PLACE.fullmatch(normalized):
            return redirect(normalized, 301)
        return await self._not_in_group(arrived, guest)

    async def _group_page(
        self, arrived: HttpRequest, place: re.Match[str], guest: Guest | None
    ) -> HttpResponse:
        """Serve a group's page or file. `match` has the group's address, the page name and the extension."""
        address, page_name, extension = place[1], place[2] or "/", place[3] or ""
        request = self._request(arrived, guest, ChannelRef(WEB_PLATFORM, "", address))
        if extension == "ics" and page_name == "/":
            return await self._calendar(arrived, request)
        if extension in ("json", "csv") and page_name == "/":
            return await self._everything(arrived, request, extension)
        signature, arguments = self._spec(place), self._given(arrived, place)
        if signature is None:
            return await self._not_in_group(arrived, guest)
        if page_name[1:2] == "-" or page_name[0] == "2":
            arguments[signature.params[0].name] = page_name
        if extension == "json" and _FILE in signature.by_name:
            arguments[_FILE] = "yes"
        reply = await self._engine.handle(replace(request, path=signature.path, given=arguments))
        if isinstance(reply, Reply) and reply.why in _OUR_FAULT:
            return self._own(arrived, reply.blocks, _OUR_FAULT[reply.why])
        if not isinstance(reply, Reply) or not reply.accepted or not reply.address:
            return await self._not_in_group(arrived, guest)
        if reply.address != address:
            return redirect(arrived.path.replace(address, reply.address, 1), 301)
        if reply.file:
            return HttpResponse(200, reply.file.text.encode(), feeds.JSON)
        group_url = f"{self._url}/{address}"
        if extension == "html":
            return self._frame.alone(self._page(reply, page_name, None), self._url, f"{page_name}.html")
        if extension:
            page = "" if page_name == "/" else f"/{page_name}"
            blocks = (*reply.blocks, *(await self._ended(request) if page_name == "/" else ()))
            return await asyncio.to_thread(
                feeds.written, extension, blocks, reply.reader, reply.group, group_url, page
            )
        form, button = EMPTY_HTML, form_button(reply.blocks)
        if self._form and button:
            entity_param = signature.params[0].name
            values = ((name, page_name if name == entity_param else value) for name, value in button.values)
            short_id_button = replace(button, values=tuple(pair for pair in values if pair[0] != GROUP))
            form = await self._form(arrived, address, short_id_button)
        return self._page(reply, page_name, guest, form)

    def _request(self, arrived: HttpRequest, guest: Guest | None, where: ChannelRef) -> Request:
        actor, auth = (guest.account, guest.auth) if guest else (SystemActor.PUBLIC, AuthLevel.LINK)
        info = PlatformInfo(locale=locale_of(arrived.headers), auth=auth)
        return Request("", actor, where, RequestSource.PAGE, known=info)

    # HTML

    def _page(self, reply: Reply, what: str, guest: Guest | None, form: Html = EMPTY_HTML) -> HttpResponse:
        group_path = f"/{reply.address}"
        current_id = what if what[1:2] == "-" else ""
        link_buttons = self._openings
        # Public pages are cached, printed and cited, so their dates include the year.
        locale = reply.reader if guest and guest.is_member else replace(reply.reader, now=None)

        def get_button_url(button: Button) -> str:
            return link_buttons.page(button, group_path) or (link_buttons.address(button) if guest else "")

        renderer = Renderer(
            reader=locale,
            at=group_path,
            here=current_id,
            hidden=guest.hidden if guest else EMPTY_HTML,
            leads=get_button_url,
            typed=TypedLines(self._engine).read,
            form=form,
        )
        cited_id = current_id or (reply.entry.id if reply.entry else "")  # A report is cited by its period.
        citation_html, sidebar = (
            citation.beside(reply, self._url, cited_id) if cited_id else (EMPTY_HTML, EMPTY_HTML)
        )
        if what == "/":
            sidebar = self._beside(group_path, locale.language, guest)
        navigation = guest.place if guest else None
        navigation = navigation or public_head(self._engine.specs, reply.group, reply.address, reply.terms)
        title_blocks = (*reply.blocks, *([Heading(reply.entry.title)] if reply.entry else []))
        title = reply.group if what == "/" else _titled(title_blocks, current_id, locale)
        feed = f'<link rel="alternate" type="application/atom+xml" href="{group_path}.atom">\n'
        body = self._frame.page(
            renderer.page(reply.blocks, sidebar, citation_html),
            locale,
            replace(navigation, here=f"{group_path}/{what}"),
            title,
            head=Html(feed + citation.metadata(reply, title, f"{self._url}{group_path}/{cited_id}")),
            above=guest.above if guest else EMPTY_HTML,
        )
        return HttpResponse(200, body, HTML)

    def _beside(self, at: str, language: str, guest: Guest | None) -> Html:
        """Render the links for joining a group and for following it."""
        join_links = (
            (f"{at}/ask/{self._joins}", Text("I would like to join")),
            ("/in", way_in(mails=self._mails)),
        )
        take_part = "" if guest and guest.is_member else section(Text("Take part"), language, *join_links)
        calendar = f"?{FOR}={guest.calendar}" if guest and guest.calendar else ""
        feed_links = (
            (f"{at}.atom", Text("News of decisions (Atom)")),
            (f"{at}.ics{calendar}", Text("Meetings, deadlines and turns (calendar)")),
            (f"{at}.csv", Text("All of it as CSV")),
            (f"{at}.json", Text("All of it as JSON")),
        )
        return Html(take_part + section(Text("Follow"), language, *feed_links))

    async def groups(self, arrived: HttpRequest) -> list[ListItem]:
        """List the public groups, as shown on the home page."""
        return _entries(await self._list_groups(arrived))

    async def _list_groups(self, arrived: HttpRequest) -> Response:
        request = self._request(arrived, None, ChannelRef(WEB_PLATFORM, "", ""))
        return await self._engine.handle(
            replace(request, path=self._front.path, given=self._given(arrived, None))
        )

    async def _first(self, arrived: HttpRequest) -> HttpResponse:
        """Render the home page, with an introduction and the list of public groups."""
        response, locale = await self._list_groups(arrived), negotiate_locale(arrived.headers)
        entries = response.blocks if isinstance(response, Reply) and response.accepted else ()
        renderer = Renderer(reader=locale, leads=lambda button: self._openings.page(button, "/"))
        title = Text("Decide together, by e-mail or chat")
        start = renderer.label(Text("Start a group"))
        member = renderer.label(Text("I am a member"))
        listed: tuple[Block, ...] = (Heading(Text("Public groups")), *entries) if entries else ()
        introduction = Text(
            "Members vote where they already are: in Slack, on Discord or by e-mail."
            " Everybody can see that each stakeholder group was heard."
        )
        main = _FRONT.format(
            top=renderer.page((Heading(title), Paragraph(introduction))),
            start=Html(start),
            member=Html(member),
            guides=guides.ways_in(locale.language),
            groups=renderer.cards(listed),
        )
        return HttpResponse(
            200, self._frame.page(main, locale, Navigation(), format_text(title, locale, _PLAIN)), HTML
        )

    def _about(self, arrived: HttpRequest) -> HttpResponse:
        return self._own(arrived, tuple(about()))

    def _own(self, arrived: HttpRequest, blocks: tuple[Block, ...], status: int = 200) -> HttpResponse:
        """Render a page that belongs to no group."""
        locale = negotiate_locale(arrived.headers)
        main, title = Renderer(reader=locale).page(blocks), _titled(blocks, "", locale)
        return HttpResponse(status, self._frame.page(main, locale, Navigation(), title), HTML)

    def _missing(self, arrived: HttpRequest) -> HttpResponse:
        """Render a 404 page that does not reveal whether a private page exists."""
        explanation = Paragraph(Text("It may belong to a group that is not public."))
        sign_in = Paragraph(page_link(way_in(mails=self._mails), "in"))
        return self._own(arrived, (Heading(_NO_PAGE), explanation, sign_in), 404)

    async def _not_in_group(self, arrived: HttpRequest, guest: Guest | None) -> HttpResponse:
        """Render a 404 page, with the group's navigation if the visitor may read the group."""
        request = self._request(arrived, guest, ChannelRef(WEB_PLATFORM, "", arrived.path.split("/")[1][:40]))
        ctx = await self._engine.store.read(lambda tx: self._engine.make_context(tx, request, {}))
        if ctx.group_or_none is None or not ctx.group.address or not can_read_pages(ctx):
            return self._missing(arrived)
        group, navigation = ctx.group, own_head(self._engine.specs, ctx)
        links = [page_link(Text("Open {group}", group=group.name), group.address)]
        if ctx.membership_or_none is None:
            links.append(page_link(way_in(mails=self._mails), "in"))
        if guest is None:
            navigation = public_head(self._engine.specs, navigation.name, group.address, group.terms)
        main = Renderer(reader=ctx.locale).page((Heading(_NO_PAGE), *map(Paragraph, links)))
        title = format_text(_NO_PAGE, ctx.locale, _PLAIN)
        return HttpResponse(404, self._frame.page(main, ctx.locale, navigation, title), HTML)

    # Files

    async def _calendar(self, arrived: HttpRequest, request: Request) -> HttpResponse:
        calendar = await self._engine.store.read(
            lambda tx: readable_dates(self._engine.make_context(tx, request, {}))
        )
        if calendar is None:
            return self._missing(arrived)
        group, events = calendar

        def render() -> bytes:
            # Imported late: it is slow to load and rarely needed.
            from bot.rendering.icalendar import render_calendar

            return render_calendar(events, group.name, group.reader)

        # A whole calendar is slow to render, so use a thread and keep serving other requests.
        return HttpResponse(200, await asyncio.to_thread(render), "text/calendar; charset=utf-8")

    async def _ended(self, request: Request) -> list[ListItem]:
        """List the ended items on the first page of each list, including those without a decision."""
        replies = [
            await self._engine.handle(replace(request, path=signature.path)) for signature in self._lists
        ]
        return [item for reply in replies for item in _entries(reply) if item.ended]

    @property
    def _lists(self) -> list[CommandSignature]:
        return [
            signature
            for page, signature in self._pages.items()
            if page.isalpha() and "page" in signature.by_name
        ]

    async def _everything(self, arrived: HttpRequest, request: Request, kind: str) -> HttpResponse:
        """Export all of a group's lists as one file, up to the page limit."""
        items: list[Block] = []
        last_reply: Reply | None = None
        for signature in self._lists:
            for page in range(1, MOST_PAGES + 1):
                reply = await self._engine.handle(
                    replace(request, path=signature.path, given={"page": str(page)})
                )
                page_items = _entries(reply)
                if isinstance(reply, Reply) and reply.accepted:
                    last_reply = reply
                if not page_items:
                    break
                items += page_items
        if last_reply is None:
            return self._missing(arrived)
        group_url = f"{self._url}/{last_reply.address}"
        return await asyncio.to_thread(
            feeds.written, kind, items, last_reply.reader, last_reply.group, group_url
        )


def _entries(answer: Response) -> list[ListItem]:
    if not isinstance(answer, Reply):
        return []
    return [block for block in answer.blocks if isinstance(block, ListItem)]


def _sent(sent: HttpResponse, headers: Mapping[str, str]) -> HttpResponse:
    return replace(sent, headers={**(sent.headers or {}), **headers})


def _may_be_asked(spec: CommandSignature, name: str) -> bool:
    return name in spec.by_name and name not in (GROUP, SURE, WINDOW, _FILE)


def _tidied(path: str) -> str:
    """Normalise letter case and trailing punctuation, so that `/Harmattan/p-3/` becomes `/harmattan/P-3`."""
    group, _, page_name = path.strip("/").rstrip(".,;:)").partition("/")
    page_name = page_name.upper() if page_name[1:2] == "-" else page_name.lower()
    return f"/{group.lower()}/{page_name}" if page_name else f"/{group.lower()}"


def _titled(blocks: tuple[Block, ...], here: str, reader: UserLocale) -> str:
    """Format a title with its distinctive part first: "D-14 Adopted: Hold every session in four languages"."""
    heading = next((block.text for block in blocks if isinstance(block, Heading)), first_line(blocks))
    title = " ".join(format_text(heading, reader, _PLAIN).split())
    status = next((block.word for block in blocks[:3] if isinstance(block, StatusLine)), None)
    if not here or status is None:
        return title
    word = format_text(status, reader, _PLAIN).rstrip(".。")
    return format_text(Text("{id} {state}: {question}", id=here, state=word, question=title), reader, _PLAIN)
