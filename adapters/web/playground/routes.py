"""The playground: a simulated group in the browser, with several personas and an adjustable clock.

It is the console platform with pages instead of a terminal, and runs the real application on a virtual
clock. It knows no features: the scenario and the tour are defined in `scenario.txt`.
"""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta
from pathlib import Path
from typing import Any
from urllib.parse import parse_qsl, urlencode

from markupsafe import Markup

from adapters.common.links.sessions import from_here
from adapters.console.gateway import Message
from adapters.console.play import perform
from adapters.console.script import Line, Says, parse_script
from adapters.console.simulation import App, Build, Simulation, pass_time
from adapters.console.users import MAIN, ConsoleUsers, account, where
from adapters.web.http import server
from adapters.web.playground import views
from adapters.web.routes.guides import Guides
from adapters.web.routes.public import Pages
from adapters.web.routes.sign_in import negotiate_locale
from adapters.web.views.forms import parse_submission, with_errors
from adapters.web.views.layout import HTML, STATIC, PageLayout
from adapters.web.views.link_buttons import LinkButtons
from bot.addresses import WEB_PLATFORM, AccountRef, ChannelRef, MessageRef
from bot.blocks import Block, ButtonRow, Footnote, Tone, tone_of
from bot.engine.platform import HttpHandler, HttpRequest, HttpResponse
from bot.errors import CommandError
from bot.framework.buttons import EDIT, VOTE
from bot.frozen import frozen
from bot.i18n import LazyText, Text, join_and, verbatim
from bot.models.interactions import Form, PlatformInfo, Reply, Request, RequestSource, Response, UserLocale
from bot.ports import Clock, Gateway
from bot.rendering.formatter import PlainMarkup
from bot.rendering.plain_text import list_buttons, render_notification
from bot.system import VirtualClock

_FOLDER = Path(__file__).parent
STORIES = {"en": _FOLDER / "scenario.txt", "fr": _FOLDER / "scenario.fr.txt"}
"""The scenario file for each language."""
TOLD = timedelta(days=7, hours=1)
"""The simulated time that passes before the visitor arrives."""
HEADERS = {
    "Content-Security-Policy": server.HEADERS["Content-Security-Policy"]
    + "; script-src 'self'; connect-src 'self'",
    "Cache-Control": "no-store",
}
_A_DAY = "+1d"
"""The path of the tour step that asks the visitor to advance the clock."""
_NAMED = 2
"""The number of new messages to summarise in the status line."""
_LONGEST = timedelta(days=31)
"""How far ahead to look for the next event."""


@frozen
class TourStep:
    """A step of the tour.

    It is done once any member has run its command, or once its poll has closed.
    """

    text: str
    name: str
    """The persona that the tour suggests for this step."""
    path: str
    poll: str


@frozen
class Story:
    """The playground's initial history and its tour."""

    lines: list[Line]
    """The script that runs before the visitor arrives."""
    tour: tuple[TourStep, ...]
    outsider: str
    """The name of the persona who is not a member."""
    shown: str
    """The short id of the poll whose public page the outsider sees."""


@dataclass(slots=True)
class Playground:
    """The playground's state and request handlers."""

    build: Build
    now: datetime
    """The time at which the visitor arrives. The scenario takes place before it."""
    url: str
    _app: App = field(init=False)
    _stage: Simulation = field(init=False)
    _public: Pages[Any] = field(init=False)
    _names: tuple[str, ...] = ()
    _story: Story = field(init=False)
    _page_of_group: ChannelRef = field(init=False)
    _done: set[TourStep] = field(default_factory=set)
    _posted: dict[MessageRef, datetime] = field(default_factory=dict)
    _answer: tuple[str, Response] | None = None
    """The persona who acted last, and the response that they received."""
    _answered: MessageRef | None = None
    """The card below which that response is shown."""
    _chosen: dict[tuple[str, MessageRef], str] = field(default_factory=dict)
    """The payload of the button with which each persona voted on each card."""
    _news: Sequence[LazyText] = ()
    _moved: datetime = field(init=False)
    """The time from which the clock was last advanced."""
    _language: str = "en"
    _seen: bool = False
    _open: bool = True
    _busy: asyncio.Lock = field(default_factory=asyncio.Lock)
    _changed: asyncio.Event = field(default_factory=asyncio.Event)

    async def open(self, language: str = "en") -> None:
        """Run the scenario on a fresh database, in English if the language has no translation."""
        self._language = language if language in STORIES else "en"
        self._story = read_story(STORIES[self._language].read_text("utf-8"))
        lines = self._story.lines
        clock = VirtualClock(self.now - TOLD)
        self._moved = self.now
        self._done = set()
        self._posted = {}
        self._chosen = {}
        self._answer = None
        self._news = ()
        members = dict.fromkeys(line.name for line in lines if isinstance(line, Says))
        self._names = (*members, self._story.outsider)

        def build(gateways: Mapping[str, Gateway], clock: Clock) -> App:
            self._app = self.build(gateways, clock)
            return self._app

        self._stage = Simulation(build, clock, callers=ConsoleUsers(self._language))
        self._stage.recorder.on_change = self._note
        await self._stage.open()
        self._public = Pages(self._app.engine, self.url)
        for line in lines:
            await perform(self._stage, line)
        request = self._stage.callers.says(self._names[0], "", where(self._names[0], MAIN))
        group = await self._app.engine.store.read(
            lambda tx: self._app.engine.make_context(tx, request, {}).group
        )
        self._page_of_group = ChannelRef(WEB_PLATFORM, "", group.address)

    async def close(self) -> None:
        """End the event streams, and close the simulation."""
        self._open = False
        self._tell()
        await self._stage.close()

    def serve(self, serve: Callable[[str, str, HttpHandler], None]) -> None:
        """Register the routes of the playground and the guides, for local access only."""
        for method, path, handler in (
            ("GET", "/", self._page),
            ("POST", "/do", self._do),
            ("POST", "/play", self._play),
            ("GET", "/play/changes", self._changes),
            ("GET", "/play.css", _file("play.css", "text/css")),
            ("GET", "/play.js", _file("play.js", "text/javascript")),
            ("GET", "/play/public", self._front),
            ("GET", "/*", self._read),
        ):
            serve(method, path, from_this_machine(handler))
        Guides(PageLayout()).serve(
            lambda method, path, handler: serve(method, path, from_this_machine(handler))
        )

    def _note(self, message: Message) -> None:
        self._posted.setdefault(message.ref, self._stage.clock.now())

    # Actions

    async def _do(self, arrived: HttpRequest) -> HttpResponse:
        """Execute a button click, form submission or typed command."""
        fields = parse_qsl(arrived.body.decode(errors="replace"), keep_blank_values=True)
        async with self._busy:
            persona = self._who(dict(fields))
            try:
                request = self._request(persona, fields)
            except ValueError:
                return HttpResponse(400, b"No page of the playground sends this.")
            response = await self._app.engine.handle(request)
            is_accepted = isinstance(response, Reply) and response.accepted
            if is_accepted:
                self._did(self._path(request), persona)
            self._note_choice(persona, request, dict(fields).get("press", "") if is_accepted else "")
            self._answer = persona, await self._mended(response, request)
            if request.card or request.line:
                self._answered = request.card
            await self._app.scheduler.run_pending()
            self._note_messages(persona)
            self._tell()
        return _to(persona, "#answer")

    def _request(self, who: str, sent: Sequence[tuple[str, str]]) -> Request:
        """Build the engine request for submitted fields, or raise ValueError if they are malformed."""
        fields, users = dict(sent), self._stage.callers
        if who == self._story.outsider:
            blank = self._from_outside(RequestSource.LINE if "line" in fields else RequestSource.PRESS)
            return replace(blank, line=fields["line"]) if "line" in fields else parse_submission(sent, blank)
        if "line" in fields:
            return users.says(who, fields["line"], where(who, MAIN))
        card = MessageRef.parse(fields["card"]) if fields.get("card") else None
        channel = card.channel if card else where(who, MAIN)
        blank = Request(
            id=users.next_id(), actor=account(who), channel=channel, source=RequestSource.PRESS, card=card
        )
        request = parse_submission(sent, blank)
        return replace(request, known=users.known(who, channel, " ".join(request.given.values())))

    def _from_outside(self, door: RequestSource) -> Request:
        """Build a request from the outsider, as if their email address were already confirmed."""
        name = self._story.outsider
        info = PlatformInfo(name=name, mail=f"{name.lower()}@example.org", locale=self._language)
        actor = AccountRef(WEB_PLATFORM, "", name.lower())
        return Request(self._stage.callers.next_id(), actor, self._page_of_group, door, known=info)

    def _note_choice(self, who: str, request: Request, pressed: str) -> None:
        """Keep a vote button highlighted only while nothing can have changed the vote.

        `payload` is that of the clicked button, or empty if the click was rejected.
        """
        signature = self._app.engine.specs.get(self._path(request))
        if signature is not None and signature.command.read_only:
            return
        if request.card is None:
            if not request.draft:  # For a draft, the click that opened its form was already recorded.
                self._chosen = {key: voted for key, voted in self._chosen.items() if key[0] != who}
        elif request.path == VOTE and pressed:
            self._chosen[who, request.card] = pressed
        else:
            self._chosen.pop((who, request.card), None)

    async def _mended(self, answer: Response, request: Request) -> Response:
        """Turn a reply with field errors into the form, with its values and errors."""
        if isinstance(answer, Reply) and answer.faults:
            for button in list_buttons(answer.blocks):
                if button.path == EDIT:
                    edit_request = Request(
                        self._stage.callers.next_id(),
                        request.actor,
                        request.channel,
                        RequestSource.PRESS,
                        path=EDIT,
                        given=dict(button.values),
                        known=request.known,
                    )
                    form = await self._app.engine.handle(edit_request)
                    return with_errors(form, answer.faults) if isinstance(form, Form) else answer
        return answer

    async def _play(self, arrived: HttpRequest) -> HttpResponse:
        """Advance the clock, or restart the scenario."""
        fields = dict(parse_qsl(arrived.body.decode(errors="replace")))
        async with self._busy:
            persona, self._answer = self._who(fields), None
            match fields.get("pass"):
                case "1h":
                    await self._pass(persona, timedelta(hours=1))
                case "1d":
                    await self._pass(persona, timedelta(days=1))
                case "next":
                    await self._pass_to_next(persona)
                case _:
                    await self._again(arrived)
            self._tell()
        return _to(persona)

    async def _again(self, arrived: HttpRequest) -> None:
        """Restart the scenario in the browser's language."""
        await self._stage.close()
        await self.open(negotiate_locale(arrived.headers).language)

    async def _pass(self, who: str, by: timedelta) -> None:
        self._moved = self._stage.clock.now()
        await pass_time(self._stage.clock, self._app.scheduler, by)
        self._note_messages(who)

    async def _pass_to_next(self, who: str) -> None:
        clock, scheduler = self._stage.clock, self._app.scheduler
        self._moved = clock.now()
        limit = self._moved + _LONGEST
        while (due_at := await scheduler.find_next_due()) is not None and due_at <= limit:
            await pass_time(clock, scheduler, due_at - clock.now())
            if self._note_messages(who):
                return
        self._news = (Text("Nothing will happen in the next month."),)

    def _note_messages(self, who: str) -> bool:
        """Summarise new posts and messages to other personas, and return whether there were any messages."""
        messages = self._stage.recorder.take()
        other_personas = {account(name).user: name for name in self._names if name != who}
        names = dict.fromkeys(
            other_personas[user]
            for message in messages
            if message.channel.is_private and (user := message.channel.channel[1:]) in other_personas
        )
        summaries = [
            render_notification(posted.view, PlainMarkup()) for posted in messages if self._is_news(posted)
        ]
        news: list[LazyText] = [Text("New: {what}", what=summary) for summary in summaries[:_NAMED]]
        if names:
            news.append(
                Text("Convenor wrote to {names}. Become one of them to read it.", names=join_and(*names))
            )
        self._news = news
        if self._stage.clock.now() >= self.now + timedelta(days=1):
            self._did(_A_DAY)
        return bool(messages)

    def _is_news(self, message: Message) -> bool:
        """Return whether a message was posted in the channel since the clock was last advanced."""
        return not (message.edited or message.channel.is_private) and self._posted[message.ref] > self._moved

    def _path(self, request: Request) -> str:
        try:
            return (
                self._app.engine.parser.find_command(request.line).signature.path
                if request.line
                else request.path
            )
        except CommandError:
            return ""

    def _did(self, path: str, who: str = "") -> None:
        outsider = self._story.outsider
        self._done |= {
            step
            for step in self._story.tour
            if step.path == path and (step.name == outsider) == (who == outsider)
        }

    def _cards(self) -> dict[str, Sequence[Block]]:
        """Return the blocks of the channel's cards, by short id."""
        contents = (
            message.view
            for message in self._stage.recorder.messages.values()
            if not message.channel.is_private
        )
        return {
            block.id: content.blocks
            for content in contents
            for block in content.blocks
            if content.card and isinstance(block, Footnote)
        }

    def _steps(self, who: str) -> list[tuple[LazyText, bool]]:
        """List each tour step's text for this persona, and whether it is done."""
        closed_ids = {
            short_id
            for short_id, card in self._cards().items()
            if tone_of(card) in (Tone.DONE, Tone.NOT, Tone.OVER)
        }
        steps: list[tuple[LazyText, bool]] = []
        for step in self._story.tour:
            is_done = step in self._done or (bool(step.poll) and step.poll in closed_ids)
            text = verbatim(step.text)
            if step.name not in ("", who) and not is_done:
                text = Text("Become {name}. {step}", name=step.name, step=text)
            steps.append((text, is_done))
        return steps

    def _who(self, fields: Mapping[str, str]) -> str:
        return fields["who"] if fields.get("who") in self._names else self._names[0]

    # Pages

    async def _page(self, arrived: HttpRequest) -> HttpResponse:
        async with self._busy:
            if not self._seen and negotiate_locale(arrived.headers).language != self._language:
                await self._again(arrived)
            self._seen = True
            persona, now = self._who(arrived.query), self._stage.clock.now()
            personas = [await self._person(name) for name in self._names]
            earlier, recent = await self._messages(persona, now)
            signatures = self._app.engine.specs.values()
            locale, is_outsider = UserLocale(self._language, now=now), persona == self._story.outsider
            page = views.page(
                persona,
                locale,
                personas,
                self._steps(persona),
                earlier,
                recent,
                self._news,
                signatures,
                is_outside=is_outsider,
            )
        return HttpResponse(200, page, HTML, HEADERS)

    async def _messages(self, who: str, now: datetime) -> tuple[list[Markup], list[Markup]]:
        """Render the messages from before the visit and those since, as two lists.

        The latest response is placed below the card that was clicked.
        """
        is_navigation = LinkButtons(self._app.engine).opens
        private_channel = ChannelRef.private(account(who))
        responses = (
            [views.answer(self._answer[1], who, is_navigation)]
            if self._answer and self._answer[0] == who
            else []
        )
        if who == self._story.outsider:
            request = replace(
                self._from_outside(RequestSource.PAGE), path="poll show", given={"poll": self._story.shown}
            )
            page, paths = await self._app.engine.handle(request), {step.path for step in self._story.tour}
            assert isinstance(page, Reply), "read-only commands never return a form"
            # The page's own form requires email, so the card's button replaces it.
            buttons = tuple(
                button for button in list_buttons(self._cards()[self._story.shown]) if button.path in paths
            )
            page = replace(page, blocks=(*page.blocks, ButtonRow(buttons)))
            return [], [views.public(page, who, is_navigation), *responses]
        earlier: list[Markup] = []
        recent: list[Markup] = []
        for message in self._stage.recorder.messages.values():
            if message.channel == private_channel or not message.channel.is_private:
                posted_at, voted = self._posted[message.ref], self._chosen.get((who, message.ref), "")
                html = views.message(
                    message, who, posted_at, now, is_navigation, voted, is_new=posted_at > self._moved
                )
                (earlier if posted_at < self.now else recent).append(html)
                if message.ref == self._answered and posted_at >= self.now:
                    recent, responses = recent + responses, []
        return earlier, recent + responses

    async def _person(self, name: str) -> views.Person:
        engine = self._app.engine
        request = self._stage.callers.says(name, "", where(name, MAIN))

        def load(tx: Any) -> views.Person:
            ctx = engine.make_context(tx, request, {})
            return views.Person(name, ctx.membership_or_none, len(engine.registry.waiting(ctx)))

        return await engine.store.read(load)

    async def _read(self, arrived: HttpRequest) -> HttpResponse:
        """Serve a public page. Redirect to the playground if it is missing or for members only."""
        response = await self._public.answer(arrived)
        return _to(self._names[0]) if response.status == 404 else response

    async def _front(self, arrived: HttpRequest) -> HttpResponse:
        return server.redirect(f"/{(await self._public.groups(arrived))[0].id}")

    # Server-sent events

    def _tell(self) -> None:
        self._changed.set()
        self._changed = asyncio.Event()

    async def _changes(self, arrived: HttpRequest) -> HttpResponse:
        return HttpResponse(200, kind="text/event-stream", headers=HEADERS, parts=self._events())

    async def _events(self) -> AsyncIterator[bytes]:
        """Yield an event on each change, and one at once so that a reconnecting browser refreshes."""
        while self._open:
            changed = self._changed
            yield b"data: changed\n\n"
            await changed.wait()


def read_story(text: str) -> Story:
    """Parse a scenario file: script lines, tour steps (`>`) and the outsider (`<`)."""

    def rows(prefix: str) -> list[list[str]]:
        return [
            [part.strip() for part in line[1:].split("|")] for line in text.split("\n") if line[:1] == prefix
        ]

    lines, errors = parse_script(
        "\n".join(line for line in text.split("\n") if not line.startswith((">", "<")))
    )
    assert not errors, errors
    return Story(lines, tuple(TourStep(*row) for row in rows(">")), *rows("<")[0])


def from_this_machine(answer: HttpHandler) -> HttpHandler:
    """Wrap a handler to reject DNS rebinding and cross-site form submissions."""

    async def wrapper(http_request: HttpRequest) -> HttpResponse:
        host = http_request.headers.get("host", "")
        if host.rpartition(":")[0] not in ("127.0.0.1", "localhost"):
            return HttpResponse(421, b"The playground answers only at http://127.0.0.1.")
        if http_request.method == "POST" and not from_here(http_request.headers):
            return HttpResponse(403, b"Only pages of the playground can do this.")
        return await answer(http_request)

    return wrapper


def _file(name: str, kind: str) -> HttpHandler:
    body = (STATIC / name).read_bytes()

    async def handler(http_request: HttpRequest) -> HttpResponse:
        return HttpResponse(200, body, f"{kind}; charset=utf-8", {"X-Content-Type-Options": "nosniff"})

    return handler


def _to(who: str, part: str = "") -> HttpResponse:
    return server.redirect(f"/?{urlencode({'who': who})}{part}")
