"""The pages of groups: which command is read at which address, and what everybody may keep of it."""

from __future__ import annotations

import asyncio
import re
import time
from collections.abc import Awaitable, Callable, Mapping
from dataclasses import replace
from hashlib import sha256
from typing import Final, Generic

from markupsafe import Markup

from adapters.common.html.renderer import EMPTY_HTML, Html, Renderer, first_line, form_button
from adapters.web.http.server import redirect
from adapters.web.routes import guides
from adapters.web.routes.sign_in import locale_of, negotiate_locale
from adapters.web.views import citation, feeds
from adapters.web.views.about import about
from adapters.web.views.command_labels import TypedLines, joins
from adapters.web.views.group_header import own_head, public_head
from adapters.web.views.layout import HTML, ICON, SHEET, Navigation, PageLayout, section
from adapters.web.views.link_buttons import LinkButtons
from bot.addresses import WEB_PLATFORM, AccountRef, ChannelRef
from bot.blocks import Block, Button, Heading, ListItem, Paragraph, StatusLine
from bot.engine.dispatcher import Engine
from bot.engine.platform import HttpRequest, HttpResponse
from bot.errors import ErrorCode
from bot.framework.buttons import page_link, way_in
from bot.framework.commands import A_YEAR, Scope
from bot.framework.permissions import can_read_pages, readable_dates
from bot.framework.signature import GROUP, SURE, WINDOW, CommandSignature
from bot.frozen import frozen
from bot.i18n import Text
from bot.i18n.translated import code_of
from bot.models.auth import AuthLevel
from bot.models.interactions import (
    PlatformInfo,
    Reply,
    Request,
    RequestSource,
    Response,
    SystemActor,
    UserLocale,
)
from bot.ports import T
from bot.rendering.formatter import PlainMarkup, format_text

KEPT: Final = 10.0
"""Seconds for which a public page is kept."""
MOST_KEPT: Final = 2000
MOST_ASKED: Final = 300
"""Characters of a value in a query."""
MOST_PAGES: Final = 20
"""Pages of each list in a file of all that a group has."""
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
"""The parameter of a command that gives a file of its own."""
_OUR_FAULT: Final = {ErrorCode.BUSY: 503, ErrorCode.FAULT: 500}
_PLAIN: Final = PlainMarkup()
_NO_PAGE: Final = Text("There is no such page.")
FOR: Final = "for"
"""In the address of a calendar: what lets a member's program in."""
_FRONT: Final = Markup("""{top}
<form class="row" action="/start"><button class="go">{start}</button> <button formaction="/in">{member}</button></form>
<p>{guides}</p>
{groups}""")


@frozen
class Guest:
    """Somebody who is signed in, on a page that is drawn for them."""

    account: AccountRef
    hidden: Html
    """Stands in each form of the page."""
    above: Html | Markup = EMPTY_HTML
    """Stands before all else."""
    calendar: str = ""
    """Lets their calendar program in."""
    place: Navigation | None = None
    """The head, as they see it."""
    is_member: bool = False
    auth: AuthLevel = AuthLevel.LINK


DrawForm = Callable[[HttpRequest, str, Button], Awaitable[Html]]
"""The form of a button that names things by their short ids, in the group with this address."""


async def _nobody(arrived: HttpRequest, place: str) -> Guest | None:
    return None


class Pages(Generic[T]):
    """`url` is the public address of this server. `guest` says who is signed in, on a page of the group at an
    address. Public pages are kept for so many seconds. `mails`: people can get in by e-mail."""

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
        self._engine, self._url, self._guest, self._keeps, self._mails = engine, url, guest, kept, mails
        self._frame, self._form, self._openings = frame or PageLayout(), form, LinkButtons(engine)
        read = [(page, spec) for spec in engine.specs.values() for page in spec.command.list_pages()]
        self._pages = {page: spec for page, spec in read if spec.command.scope is Scope.GROUP}
        self._front = next(spec for _, spec in read if spec.command.scope is not Scope.GROUP)
        self._joins = next((path.replace(" ", ".") for path, spec in engine.specs.items() if joins(spec)), "")
        self._kept: dict[tuple[str, ...], tuple[float, HttpResponse]] = {}

    async def answer(self, arrived: HttpRequest) -> HttpResponse:
        """What nobody else answers."""
        if file := _FILES.get(arrived.path):
            return file
        place = _PLACE.fullmatch(arrived.path)
        guest = await self._guest(arrived, place[1] if place else "")
        if guest is not None:
            return _sent(await self._drawn(arrived, place, guest), {"Cache-Control": "no-store"})
        given, language = self._given(arrived, place), code_of(locale_of(arrived.headers))
        key = arrived.path, language, *map("=".join, sorted(given.items()))
        until, sent = self._kept.get(key, (0.0, _FILES["/robots.txt"]))
        if until <= time.monotonic():
            sent = await self._drawn(arrived, place, None)
            if sent.status >= 500:
                return sent
            tag = f'"{sha256(sent.body).hexdigest()[:20]}"'
            shared = {
                "Cache-Control": f"public, max-age={KEPT:.0f}",
                "Vary": "Accept-Language, Cookie",
                "ETag": tag,
            }
            sent = _sent(sent, shared)
            if len(self._kept) >= MOST_KEPT:
                self._kept.clear()
            self._kept[key] = time.monotonic() + self._keeps, sent
        if sent.status == 200 and arrived.headers.get("if-none-match") == (sent.headers or {})["ETag"]:
            return replace(sent, status=304, body=b"")
        return sent

    def _spec(self, place: re.Match[str] | None) -> CommandSignature | None:
        """The command that is read there."""
        what = (place[2] if place else None) or "/"
        return self._pages.get(A_YEAR if what[0] == "2" else what[:2] if what[1:2] == "-" else what)

    def _given(self, arrived: HttpRequest, place: re.Match[str] | None) -> dict[str, str]:
        """What the query says to that command."""
        spec = self._front if arrived.path == "/" else self._spec(place)
        names = {name for name in arrived.query if spec and _may_be_asked(spec, name)}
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
        tidy = _tidied(arrived.path)
        if tidy != arrived.path and _PLACE.fullmatch(tidy):
            return redirect(tidy, 301)
        return await self._not_in_group(arrived, guest)

    async def _group_page(
        self, arrived: HttpRequest, place: re.Match[str], guest: Guest | None
    ) -> HttpResponse:
        """A page of a group, or one of its files: `place` is the group's address, what is read there, and the file's
        ending."""
        address, what, kind = place[1], place[2] or "/", place[3] or ""
        request = self._request(arrived, guest, ChannelRef(WEB_PLATFORM, "", address))
        if kind == "ics" and what == "/":
            return await self._calendar(arrived, request)
        if kind in ("json", "csv") and what == "/":
            return await self._everything(arrived, request, kind)
        spec, given = self._spec(place), self._given(arrived, place)
        if spec is None:
            return await self._not_in_group(arrived, guest)
        if what[1:2] == "-" or what[0] == "2":
            given[spec.params[0].name] = what
        if kind == "json" and _FILE in spec.by_name:
            given[_FILE] = "yes"
        reply = await self._engine.handle(replace(request, path=spec.path, given=given))
        if isinstance(reply, Reply) and reply.why in _OUR_FAULT:
            return self._own(arrived, reply.blocks, _OUR_FAULT[reply.why])
        if not isinstance(reply, Reply) or not reply.accepted or not reply.address:
            return await self._not_in_group(arrived, guest)
        if reply.address != address:
            return redirect(arrived.path.replace(address, reply.address, 1), 301)
        if reply.file:
            return HttpResponse(200, reply.file.text.encode(), feeds.JSON)
        at = f"{self._url}/{address}"
        if kind == "html":
            return self._frame.alone(self._page(reply, what, None), self._url, f"{what}.html")
        if kind:
            page = "" if what == "/" else f"/{what}"
            blocks = (*reply.blocks, *(await self._ended(request) if what == "/" else ()))
            return await asyncio.to_thread(feeds.written, kind, blocks, reply.reader, reply.group, at, page)
        form, button = EMPTY_HTML, form_button(reply.blocks)
        if self._form and button:
            thing = spec.params[0].name
            values = ((name, what if name == thing else value) for name, value in button.values)
            typed = replace(button, values=tuple(each for each in values if each[0] != GROUP))
            form = await self._form(arrived, address, typed)
        return self._page(reply, what, guest, form)

    def _request(self, arrived: HttpRequest, guest: Guest | None, where: ChannelRef) -> Request:
        who, auth = (guest.account, guest.auth) if guest else (SystemActor.PUBLIC, AuthLevel.LINK)
        known = PlatformInfo(locale=locale_of(arrived.headers), auth=auth)
        return Request("", who, where, RequestSource.PAGE, known=known)

    # HTML

    def _page(self, reply: Reply, what: str, guest: Guest | None, form: Html = EMPTY_HTML) -> HttpResponse:
        at, here, openings = f"/{reply.address}", what if what[1:2] == "-" else "", self._openings
        # What the public reads is kept, printed and cited: its dates have a year.
        reader = reply.reader if guest and guest.is_member else replace(reply.reader, now=None)

        def leads(button: Button) -> str:
            return openings.page(button, at) or (openings.address(button) if guest else "")

        renderer = Renderer(
            reader=reader,
            at=at,
            here=here,
            hidden=guest.hidden if guest else EMPTY_HTML,
            leads=leads,
            typed=TypedLines(self._engine).read,
            form=form,
        )
        named_by = here or (reply.entry.id if reply.entry else "")  # A report has its period.
        cited, beside = citation.beside(reply, self._url, named_by) if named_by else (EMPTY_HTML, EMPTY_HTML)
        if what == "/":
            beside = self._beside(at, reader.language, guest)
        place = guest.place if guest else None
        place = place or public_head(self._engine.specs, reply.group, reply.address, reply.terms)
        named = (*reply.blocks, *([Heading(reply.entry.title)] if reply.entry else []))
        title = reply.group if what == "/" else _titled(named, here, reader)
        feed = f'<link rel="alternate" type="application/atom+xml" href="{at}.atom">\n'
        written = self._frame.page(
            renderer.page(reply.blocks, beside, cited),
            reader,
            replace(place, here=f"{at}/{what}"),
            title,
            head=Html(feed + citation.metadata(reply, title, f"{self._url}{at}/{named_by}")),
            above=guest.above if guest else EMPTY_HTML,
        )
        return HttpResponse(200, written, HTML)

    def _beside(self, at: str, language: str, guest: Guest | None) -> Html:
        """How to take part in the group, and to follow it."""
        part = (f"{at}/ask/{self._joins}", Text("I would like to join")), ("/in", way_in(mails=self._mails))
        take_part = "" if guest and guest.is_member else section(Text("Take part"), language, *part)
        calendar = f"?{FOR}={guest.calendar}" if guest and guest.calendar else ""
        follow = (
            (f"{at}.atom", Text("News of decisions (Atom)")),
            (f"{at}.ics{calendar}", Text("Meetings, deadlines and turns (calendar)")),
            (f"{at}.csv", Text("All of it as CSV")),
            (f"{at}.json", Text("All of it as JSON")),
        )
        return Html(take_part + section(Text("Follow"), language, *follow))

    async def groups(self, arrived: HttpRequest) -> list[ListItem]:
        """The public ones."""
        return _entries(await self._list_groups(arrived))

    async def _list_groups(self, arrived: HttpRequest) -> Response:
        request = self._request(arrived, None, ChannelRef(WEB_PLATFORM, "", ""))
        return await self._engine.handle(
            replace(request, path=self._front.path, given=self._given(arrived, None))
        )

    async def _first(self, arrived: HttpRequest) -> HttpResponse:
        """What this is, how to begin, and the public groups."""
        answer, reader = await self._list_groups(arrived), negotiate_locale(arrived.headers)
        entries = answer.blocks if isinstance(answer, Reply) and answer.accepted else ()
        renderer = Renderer(reader=reader, leads=lambda button: self._openings.page(button, "/"))
        title = Text("Decide together, by e-mail or chat")
        start, member = renderer.label(Text("Start a group")), renderer.label(Text("I am a member"))
        listed: tuple[Block, ...] = (Heading(Text("Public groups")), *entries) if entries else ()
        about = Text(
            "Members vote where they already are: in Slack, on Discord or by e-mail."
            " Everybody can see that each stakeholder group was heard."
        )
        main = _FRONT.format(
            top=renderer.page((Heading(title), Paragraph(about))),
            start=Html(start),
            member=Html(member),
            guides=guides.ways_in(reader.language),
            groups=renderer.cards(listed),
        )
        return HttpResponse(
            200, self._frame.page(main, reader, Navigation(), format_text(title, reader, _PLAIN)), HTML
        )

    def _about(self, arrived: HttpRequest) -> HttpResponse:
        return self._own(arrived, tuple(about()))

    def _own(self, arrived: HttpRequest, blocks: tuple[Block, ...], status: int = 200) -> HttpResponse:
        """A page of no group."""
        reader = negotiate_locale(arrived.headers)
        main, title = Renderer(reader=reader).page(blocks), _titled(blocks, "", reader)
        return HttpResponse(status, self._frame.page(main, reader, Navigation(), title), HTML)

    def _missing(self, arrived: HttpRequest) -> HttpResponse:
        """The same for what is private, what is missing, and what never was."""
        why = Paragraph(Text("It may belong to a group that is not public."))
        sign_in = Paragraph(page_link(way_in(mails=self._mails), "in"))
        return self._own(arrived, (Heading(_NO_PAGE), why, sign_in), 404)

    async def _not_in_group(self, arrived: HttpRequest, guest: Guest | None) -> HttpResponse:
        """The same below the head of its group, if the reader may know of that."""
        request = self._request(arrived, guest, ChannelRef(WEB_PLATFORM, "", arrived.path.split("/")[1][:40]))
        call = await self._engine.store.read(lambda tx: self._engine.make_context(tx, request, {}))
        if call.group_or_none is None or not call.group.address or not can_read_pages(call):
            return self._missing(arrived)
        group, place = call.group, own_head(self._engine.specs, call)
        ways = [page_link(Text("Open {group}", group=group.name), group.address)]
        if call.membership_or_none is None:
            ways.append(page_link(way_in(mails=self._mails), "in"))
        if guest is None:
            place = public_head(self._engine.specs, place.name, group.address, group.terms)
        main = Renderer(reader=call.locale).page((Heading(_NO_PAGE), *map(Paragraph, ways)))
        title = format_text(_NO_PAGE, call.locale, _PLAIN)
        return HttpResponse(404, self._frame.page(main, call.locale, place, title), HTML)

    # Files

    async def _calendar(self, arrived: HttpRequest, request: Request) -> HttpResponse:
        calendar = await self._engine.store.read(
            lambda tx: readable_dates(self._engine.make_context(tx, request, {}))
        )
        if calendar is None:
            return self._missing(arrived)
        group, dates = calendar

        def written() -> bytes:
            from bot.rendering.icalendar import render_calendar  # Slow to load, and few ask for it.

            return render_calendar(dates, group.name, group.reader)

        # Files of everything take long to write: others are answered meanwhile.
        return HttpResponse(200, await asyncio.to_thread(written), "text/calendar; charset=utf-8")

    async def _ended(self, request: Request) -> list[ListItem]:
        """What is over, also if nothing came of it, from the first page of each list."""
        replies = [await self._engine.handle(replace(request, path=spec.path)) for spec in self._lists]
        return [entry for reply in replies for entry in _entries(reply) if entry.ended]

    @property
    def _lists(self) -> list[CommandSignature]:
        return [spec for page, spec in self._pages.items() if page.isalpha() and "page" in spec.by_name]

    async def _everything(self, arrived: HttpRequest, request: Request, kind: str) -> HttpResponse:
        """All lists of the group, from their first page to their last."""
        entries: list[Block] = []
        last: Reply | None = None
        for spec in self._lists:
            for page in range(1, MOST_PAGES + 1):
                reply = await self._engine.handle(replace(request, path=spec.path, given={"page": str(page)}))
                listed = _entries(reply)
                if isinstance(reply, Reply) and reply.accepted:
                    last = reply
                if not listed:
                    break
                entries += listed
        if last is None:
            return self._missing(arrived)
        at = f"{self._url}/{last.address}"
        return await asyncio.to_thread(feeds.written, kind, entries, last.reader, last.group, at)


def _entries(answer: Response) -> list[ListItem]:
    return (
        [block for block in answer.blocks if isinstance(block, ListItem)] if isinstance(answer, Reply) else []
    )


def _sent(sent: HttpResponse, headers: Mapping[str, str]) -> HttpResponse:
    return replace(sent, headers={**(sent.headers or {}), **headers})


def _may_be_asked(spec: CommandSignature, name: str) -> bool:
    return name in spec.by_name and name not in (GROUP, SURE, WINDOW, _FILE)


def _tidied(path: str) -> str:
    """As addresses are written: `/harmattan/P-3` for `/Harmattan/p-3/`, and for one that ended a sentence."""
    group, _, what = path.strip("/").rstrip(".,;:)").partition("/")
    what = what.upper() if what[1:2] == "-" else what.lower()
    return f"/{group.lower()}/{what}" if what else f"/{group.lower()}"


def _titled(blocks: tuple[Block, ...], here: str, reader: UserLocale) -> str:
    """What is special comes first: "D-14 Adopted: Hold every session in four languages"."""
    heading = next((block.text for block in blocks if isinstance(block, Heading)), first_line(blocks))
    title = " ".join(format_text(heading, reader, _PLAIN).split())
    state = next((block.word for block in blocks[:3] if isinstance(block, StatusLine)), None)
    if not here or state is None:
        return title
    word = format_text(state, reader, _PLAIN).rstrip(".。")
    return format_text(Text("{id} {state}: {question}", id=here, state=word, question=title), reader, _PLAIN)
