"""The playground: a played group in the browser, several people to be, and a clock to move.

It is the console platform with pages in place of a terminal: everything is really done, on a virtual clock. Nothing
here knows a feature; the story and the tour are lines of `playground.txt`.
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
"""The same story in each language."""
TOLD = timedelta(days=7, hours=1)
"""How long the story takes until somebody opens the page."""
HEADERS = {
    "Content-Security-Policy": server.HEADERS["Content-Security-Policy"]
    + "; script-src 'self'; connect-src 'self'",
    "Cache-Control": "no-store",
}
_A_DAY = "+1d"
"""Stands in the tour for time that passes."""
_NAMED = 2
"""New messages that are named below the others."""
_LONGEST = timedelta(days=31)
"""How far ahead to look for the next thing that happens."""


@frozen
class Step:
    """A step of the tour: what it says, who can do it best, and the command that does it. Any member's
    counts alike. It is not asked for once its `poll` is over."""

    text: str
    name: str
    path: str
    poll: str


@frozen
class Story:
    """`lines` happen before somebody opens the playground. The `outsider` reads the public page of the poll `shown`."""

    lines: list[Line]
    tour: tuple[Step, ...]
    outsider: str
    shown: str


@dataclass(slots=True)
class Playground:
    build: Build
    now: datetime
    """When somebody opens it. The story happens before that."""
    url: str
    _app: App = field(init=False)
    _stage: Simulation = field(init=False)
    _public: Pages[Any] = field(init=False)
    _names: tuple[str, ...] = ()
    _story: Story = field(init=False)
    _page_of_group: ChannelRef = field(init=False)
    _done: set[Step] = field(default_factory=set)
    _posted: dict[MessageRef, datetime] = field(default_factory=dict)
    _answer: tuple[str, Response] | None = None
    """What the last person who did something was told."""
    _answered: MessageRef | None = None
    """The card below which that stands."""
    _chosen: dict[tuple[str, MessageRef], str] = field(default_factory=dict)
    """The button with which somebody voted on a card."""
    _news: Sequence[LazyText] = ()
    _moved: datetime = field(init=False)
    """From when somebody moved the clock."""
    _language: str = "en"
    _seen: bool = False
    """Somebody has opened it."""
    _open: bool = True
    _busy: asyncio.Lock = field(default_factory=asyncio.Lock)
    _changed: asyncio.Event = field(default_factory=asyncio.Event)

    async def open(self, language: str = "en") -> None:
        """Plays the story on a fresh database."""
        self._language = language if language in STORIES else "en"
        self._story = read_story(STORIES[self._language].read_text("utf-8"))
        lines = self._story.lines
        clock = VirtualClock(self.now - TOLD)
        self._moved = self.now
        self._done, self._posted, self._chosen, self._answer, self._news = set(), {}, {}, None, ()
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
        asked = self._stage.callers.says(self._names[0], "", where(self._names[0], MAIN))
        group = await self._app.engine.store.read(
            lambda tx: self._app.engine.make_context(tx, asked, {}).group
        )
        self._page_of_group = ChannelRef(WEB_PLATFORM, "", group.address)

    async def close(self) -> None:
        self._open = False
        self._tell()
        await self._stage.close()

    def serve(self, serve: Callable[[str, str, HttpHandler], None]) -> None:
        for method, path, answer in (
            ("GET", "/", self._page),
            ("POST", "/do", self._do),
            ("POST", "/play", self._play),
            ("GET", "/play/changes", self._changes),
            ("GET", "/play.css", _file("play.css", "text/css")),
            ("GET", "/play.js", _file("play.js", "text/javascript")),
            ("GET", "/play/public", self._front),
            ("GET", "/*", self._read),
        ):
            serve(method, path, from_this_machine(answer))
        Guides(PageLayout()).serve(
            lambda method, path, answer: serve(method, path, from_this_machine(answer))
        )

    def _note(self, message: Message) -> None:
        self._posted.setdefault(message.ref, self._stage.clock.now())

    # What people do

    async def _do(self, arrived: HttpRequest) -> HttpResponse:
        """A button, a form or a typed line."""
        sent = parse_qsl(arrived.body.decode(errors="replace"), keep_blank_values=True)
        async with self._busy:
            who = self._who(dict(sent))
            try:
                request = self._request(who, sent)
            except ValueError:
                return HttpResponse(400, b"No page of the playground sends this.")
            answer = await self._app.engine.handle(request)
            is_done = isinstance(answer, Reply) and answer.accepted
            if is_done:
                self._did(self._path(request), who)
            self._note_choice(who, request, dict(sent).get("press", "") if is_done else "")
            self._answer = who, await self._mended(answer, request)
            if request.card or request.line:
                self._answered = request.card
            await self._app.scheduler.run_pending()
            self._note_messages(who)
            self._tell()
        return _to(who, "#answer")

    def _request(self, who: str, sent: Sequence[tuple[str, str]]) -> Request:
        """Raises ValueError for what no page sends."""
        fields, callers = dict(sent), self._stage.callers
        if who == self._story.outsider:
            blank = self._from_outside(RequestSource.LINE if "line" in fields else RequestSource.PRESS)
            return replace(blank, line=fields["line"]) if "line" in fields else parse_submission(sent, blank)
        if "line" in fields:
            return callers.says(who, fields["line"], where(who, MAIN))
        card = MessageRef.parse(fields["card"]) if fields.get("card") else None
        place = card.channel if card else where(who, MAIN)
        blank = Request(
            id=callers.next_id(), actor=account(who), channel=place, source=RequestSource.PRESS, card=card
        )
        request = parse_submission(sent, blank)
        return replace(request, known=callers.known(who, place, " ".join(request.given.values())))

    def _from_outside(self, door: RequestSource) -> Request:
        """As if they had proved their e-mail address already."""
        name = self._story.outsider
        known = PlatformInfo(name=name, mail=f"{name.lower()}@example.org", locale=self._language)
        who = AccountRef(WEB_PLATFORM, "", name.lower())
        return Request(self._stage.callers.next_id(), who, self._page_of_group, door, known=known)

    def _note_choice(self, who: str, request: Request, pressed: str) -> None:
        """A button stays marked only while nothing can have changed the vote. `pressed`: its token, if it was taken."""
        spec = self._app.engine.specs.get(self._path(request))
        if spec is not None and spec.command.read_only:
            return
        if request.card is None:
            if not request.draft:  # The press that opened its window has come here before.
                self._chosen = {key: token for key, token in self._chosen.items() if key[0] != who}
        elif request.path == VOTE and pressed:
            self._chosen[who, request.card] = pressed
        else:
            self._chosen.pop((who, request.card), None)

    async def _mended(self, answer: Response, request: Request) -> Response:
        """A form with a wrong value in it comes again; what was given is kept."""
        if isinstance(answer, Reply) and answer.faults:
            for button in list_buttons(answer.blocks):
                if button.path == EDIT:
                    pressed = Request(
                        self._stage.callers.next_id(),
                        request.actor,
                        request.channel,
                        RequestSource.PRESS,
                        path=EDIT,
                        given=dict(button.values),
                        known=request.known,
                    )
                    form = await self._app.engine.handle(pressed)
                    return with_errors(form, answer.faults) if isinstance(form, Form) else answer
        return answer

    async def _play(self, arrived: HttpRequest) -> HttpResponse:
        """Time passes, or all begins again."""
        fields = dict(parse_qsl(arrived.body.decode(errors="replace")))
        async with self._busy:
            who, self._answer = self._who(fields), None
            match fields.get("pass"):
                case "1h":
                    await self._pass(who, timedelta(hours=1))
                case "1d":
                    await self._pass(who, timedelta(days=1))
                case "next":
                    await self._pass_to_next(who)
                case _:
                    await self._again(arrived)
            self._tell()
        return _to(who)

    async def _again(self, arrived: HttpRequest) -> None:
        """In the language of the browser."""
        await self._stage.close()
        await self.open(negotiate_locale(arrived.headers).language)

    async def _pass(self, who: str, by: timedelta) -> None:
        self._moved = self._stage.clock.now()
        await pass_time(self._stage.clock, self._app.scheduler, by)
        self._note_messages(who)

    async def _pass_to_next(self, who: str) -> None:
        """To the next moment at which Convenor says something."""
        clock, scheduler = self._stage.clock, self._app.scheduler
        self._moved = clock.now()
        last = self._moved + _LONGEST
        while (due := await scheduler.find_next_due()) is not None and due <= last:
            await pass_time(clock, scheduler, due - clock.now())
            if self._note_messages(who):
                return
        self._news = (Text("Nothing will happen in the next month."),)

    def _note_messages(self, who: str) -> bool:
        """Notes to whom else Convenor wrote. Returns whether it said anything."""
        messages = self._stage.recorder.take()
        alone = {account(name).user: name for name in self._names if name != who}
        names = dict.fromkeys(
            alone[user]
            for message in messages
            if message.channel.is_private and (user := message.channel.channel[1:]) in alone
        )
        happened = [render_notification(each.view, PlainMarkup()) for each in messages if self._is_news(each)]
        news: list[LazyText] = [Text("New: {what}", what=what) for what in happened[:_NAMED]]
        if names:
            news.append(
                Text("Convenor wrote to {names}. Become one of them to read it.", names=join_and(*names))
            )
        self._news = news
        if self._stage.clock.now() >= self.now + timedelta(days=1):
            self._did(_A_DAY)
        return bool(messages)

    def _is_news(self, message: Message) -> bool:
        """Whether it was posted in the channel since the clock was moved."""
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
        """Those in the channel, by their short ids."""
        views = (each.view for each in self._stage.recorder.messages.values() if not each.channel.is_private)
        return {
            block.id: view.blocks
            for view in views
            for block in view.blocks
            if view.card and isinstance(block, Footnote)
        }

    def _steps(self, who: str) -> list[tuple[LazyText, bool]]:
        """What each says to this person, and whether it is behind them."""
        over = {
            short
            for short, card in self._cards().items()
            if tone_of(card) in (Tone.DONE, Tone.NOT, Tone.OVER)
        }
        steps: list[tuple[LazyText, bool]] = []
        for step in self._story.tour:
            is_done, text = step in self._done or (bool(step.poll) and step.poll in over), verbatim(step.text)
            if step.name not in ("", who) and not is_done:
                text = Text("Become {name}. {step}", name=step.name, step=text)
            steps.append((text, is_done))
        return steps

    def _who(self, fields: Mapping[str, str]) -> str:
        return fields["who"] if fields.get("who") in self._names else self._names[0]

    # What they see

    async def _page(self, arrived: HttpRequest) -> HttpResponse:
        async with self._busy:
            if not self._seen and negotiate_locale(arrived.headers).language != self._language:
                await self._again(arrived)
            self._seen = True
            who, now = self._who(arrived.query), self._stage.clock.now()
            people = [await self._person(name) for name in self._names]
            earlier, seen = await self._messages(who, now)
            specs = self._app.engine.specs.values()
            reader, is_outside = UserLocale(self._language, now=now), who == self._story.outsider
            page = views.page(
                who, reader, people, self._steps(who), earlier, seen, self._news, specs, is_outside=is_outside
            )
        return HttpResponse(200, page, HTML, HEADERS)

    async def _messages(self, who: str, now: datetime) -> tuple[list[Markup], list[Markup]]:
        """Those from before the visit, and the others. An answer stands below the card that was pressed."""
        opens, own = LinkButtons(self._app.engine).opens, ChannelRef.private(account(who))
        answers = (
            [views.answer(self._answer[1], who, opens)] if self._answer and self._answer[0] == who else []
        )
        if who == self._story.outsider:
            asked = replace(
                self._from_outside(RequestSource.PAGE), path="poll show", given={"poll": self._story.shown}
            )
            page, paths = await self._app.engine.handle(asked), {step.path for step in self._story.tour}
            assert isinstance(page, Reply), "it only reads"
            # Its form is for servers that send e-mail. Here the button of its card stands in.
            ways = tuple(
                each for each in list_buttons(self._cards()[self._story.shown]) if each.path in paths
            )
            page = replace(page, blocks=(*page.blocks, ButtonRow(ways)))
            return [], [views.public(page, who, opens), *answers]
        earlier: list[Markup] = []
        seen: list[Markup] = []
        for message in self._stage.recorder.messages.values():
            if message.channel == own or not message.channel.is_private:
                at, chosen = self._posted[message.ref], self._chosen.get((who, message.ref), "")
                drawn = views.message(message, who, at, now, opens, chosen, is_new=at > self._moved)
                (earlier if at < self.now else seen).append(drawn)
                if message.ref == self._answered and at >= self.now:
                    seen, answers = seen + answers, []
        return earlier, seen + answers

    async def _person(self, name: str) -> views.Person:
        engine, request = self._app.engine, self._stage.callers.says(name, "", where(name, MAIN))

        def look(tx: Any) -> views.Person:
            call = engine.make_context(tx, request, {})
            return views.Person(name, call.membership_or_none, len(engine.registry.waiting(call)))

        return await engine.store.read(look)

    async def _read(self, arrived: HttpRequest) -> HttpResponse:
        """Pages that everybody can read. What is only for members, who are here, leads back."""
        sent = await self._public.answer(arrived)
        return _to(self._names[0]) if sent.status == 404 else sent

    async def _front(self, arrived: HttpRequest) -> HttpResponse:
        return server.redirect(f"/{(await self._public.groups(arrived))[0].id}")

    # To other windows

    def _tell(self) -> None:
        self._changed.set()
        self._changed = asyncio.Event()

    async def _changes(self, arrived: HttpRequest) -> HttpResponse:
        return HttpResponse(200, kind="text/event-stream", headers=HEADERS, parts=self._events())

    async def _events(self) -> AsyncIterator[bytes]:
        """A browser that connects, also again after a restart, looks at once."""
        while self._open:
            changed = self._changed
            yield b"data: changed\n\n"
            await changed.wait()


def read_story(text: str) -> Story:
    def rows(mark: str) -> list[list[str]]:
        return [
            [part.strip() for part in line[1:].split("|")] for line in text.split("\n") if line[:1] == mark
        ]

    lines, faults = parse_script(
        "\n".join(line for line in text.split("\n") if not line.startswith((">", "<")))
    )
    assert not faults, faults
    return Story(lines, tuple(Step(*row) for row in rows(">")), *rows("<")[0])


def from_this_machine(answer: HttpHandler) -> HttpHandler:
    """Refuses what another web page asks by way of the browser: names that lead here, and forms that post here."""

    async def guarded(arrived: HttpRequest) -> HttpResponse:
        host = arrived.headers.get("host", "")
        if host.rpartition(":")[0] not in ("127.0.0.1", "localhost"):
            return HttpResponse(421, b"The playground answers only at http://127.0.0.1.")
        if arrived.method == "POST" and not from_here(arrived.headers):
            return HttpResponse(403, b"Only pages of the playground can do this.")
        return await answer(arrived)

    return guarded


def _file(name: str, kind: str) -> HttpHandler:
    body = (STATIC / name).read_bytes()

    async def answer(arrived: HttpRequest) -> HttpResponse:
        return HttpResponse(200, body, f"{kind}; charset=utf-8", {"X-Content-Type-Options": "nosniff"})

    return answer


def _to(who: str, part: str = "") -> HttpResponse:
    return server.redirect(f"/?{urlencode({'who': who})}{part}")
