"""A conversation on a virtual clock: people say things, press buttons, and time passes.

`convenor play`, `convenor demo`, the playground and the tests use it. Everything is really done.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta
from typing import Any, Protocol

from adapters.console.gateway import PLATFORM, Message, RecordingGateway
from adapters.console.users import DM, MAIN, ConsoleUsers, account, mentions, named, where
from bot.addresses import ChannelRef
from bot.blocks import Block, Button
from bot.engine.adapter_support import list_user_groups
from bot.engine.dispatcher import Engine
from bot.errors import ErrorCode
from bot.frozen import frozen
from bot.jobs.scheduler import Scheduler
from bot.models.interactions import Form, Reply, Request, Response, UserLocale
from bot.ports import Clock, Gateway
from bot.rendering.formatter import PlainMarkup, format_text, sanitize
from bot.rendering.plain_text import list_buttons, plain_form, render_plain_reply, render_plain_text
from bot.system import OffsetClock, VirtualClock

__all__ = ["DM", "MAIN", "App", "Build", "Post", "Simulation", "StepResult", "account", "mentions", "where"]


class App(Protocol):
    """The program, such as `bot.app.bootstrap.App`."""

    @property
    def engine(self) -> Engine[Any]: ...

    @property
    def scheduler(self) -> Scheduler[Any]: ...

    async def start(self) -> None:
        """Continues what an earlier run left undone."""
        ...

    async def close(self) -> None: ...


async def pass_time(clock: VirtualClock | OffsetClock, scheduler: Scheduler[Any], by: timedelta) -> None:
    """Moves the clock. What is due happens at its time, in order."""
    target = clock.now() + by
    while (due := await scheduler.find_next_due()) is not None and due <= target:
        clock.move_to(due)
        await scheduler.run_pending()
    clock.move_to(target)
    await scheduler.run_pending()
    scheduler.wake()  # The remaining timers are now due sooner than APScheduler has planned.


Build = Callable[[Mapping[str, Gateway], Clock], App]


@frozen
class Post:
    """What the bot said during a step. `channel` is `#main` or `dm:NAME`. `before`: the text before an edit.
    `answered`: the first line of the message that it answers."""

    channel: str
    text: str
    edited: bool
    before: str = ""
    answered: str = ""


@frozen
class StepResult:
    """The result of one line. Its JSON is **fixed**: other programs read it from `convenor play --json`."""

    at: datetime
    by: str | None
    said: str
    ok: bool
    code: ErrorCode | None
    text: str
    posts: tuple[Post, ...]

    def to_json(self) -> dict[str, Any]:
        return {
            "at": self.at.isoformat().replace("+00:00", "Z"),
            "by": self.by,
            "said": self.said,
            "ok": self.ok,
            "code": self.code.value if self.code else None,
            "text": self.text,
            "posts": [
                {"channel": post.channel, "text": post.text, "edited": post.edited} for post in self.posts
            ],
        }


@frozen
class _SeenView:
    """A message or a private answer that a person sees, with its buttons."""

    order: int
    blocks: tuple[Block, ...]
    reader: UserLocale
    place: ChannelRef
    message: Message | None = None

    def names(self, short_id: str) -> bool:
        """Whether the short id stands in the text, as a word of its own."""
        pattern = rf"(?<![\w-]){re.escape(short_id)}(?![\w-]|\.\d)"
        return re.search(pattern, render_plain_text(self.blocks, self.reader), re.IGNORECASE) is not None


@dataclass(slots=True)
class Simulation:
    build: Build
    clock: VirtualClock
    recorder: RecordingGateway = field(default_factory=RecordingGateway)
    callers: ConsoleUsers = field(default_factory=ConsoleUsers)
    _app: App | None = None
    _private_answers: dict[str, list[_SeenView]] = field(default_factory=dict)
    _spelt: dict[str, str] = field(default_factory=dict)
    """The first spelling of each name, by account."""

    @property
    def app(self) -> App:
        assert self._app is not None, "the stage is not open"
        return self._app

    async def open(self) -> None:
        self._app = self.build({PLATFORM: self.recorder}, self.clock)
        await self._app.start()

    async def close(self) -> None:
        if self._app is not None:
            app, self._app = self._app, None
            await app.close()

    # What can happen

    async def says(self, name: str, line: str, channel: str = MAIN) -> StepResult:
        """`channel` is `#name`, or `dm` for a private conversation with the bot."""
        self._spell(name, *named(line))
        return await self._does(name, line, self.callers.says(name, line, where(name, channel)))

    async def presses(self, name: str, wanted: str, on: str = "", line: str = "") -> StepResult:
        """Presses the newest button with this label that the person can see. `on`: only in messages with this
        short id. `line`: the line that asked for it."""
        self._spell(name)
        line = line or f'press "{wanted}"' + (f" on {on}" if on else "")
        request = self.pressed(name, wanted, on)
        if request is None:
            missing = f"There is no button “{wanted}” in sight" + (f" on {on}." if on else ".")
            return StepResult(self.clock.now(), name, line, False, ErrorCode.NOT_FOUND, missing, ())
        return await self._does(name, line, request)

    def pressed(self, name: str, wanted: str, on: str = "") -> Request | None:
        """The request of that button. None: the person does not see it."""
        match = self._button(name, wanted, on)
        if match is None:
            return None
        button, view = match
        return self.callers.presses(name, button, view.place, view.message.ref if view.message else None)

    async def fills(self, name: str, form: Form, given: Mapping[str, str], place: ChannelRef) -> StepResult:
        """Sends a form back."""
        return await self._does(name, f"form {form.path}", self.callers.fills(name, form, given, place))

    async def passes(self, by: timedelta, line: str = "") -> StepResult:
        """Lets time pass."""
        await pass_time(self.clock, self.app.scheduler, by)
        return self._step(None, line or f"+{by}", None)

    async def moves(self, name: str, line: str, *, here: bool) -> StepResult:
        """Somebody leaves, or is back, and the platform tells it."""
        self._spell(name)
        (self.callers.gone.discard if here else self.callers.gone.add)(account(name))
        answer = await self.app.engine.handle(self.callers.tells(name))
        await self.app.scheduler.run_pending()
        failed = isinstance(answer, Reply) and not answer.accepted
        return self._step(None, line, answer if failed else None)

    async def changes(self, name: str, line: str, role: str, *, has: bool) -> StepResult:
        """Somebody gets a role, or loses it. As on Discord, the first press tells who has one."""
        self._spell(name)
        people = self.callers.roles.setdefault(role, set())
        await self.app.engine.handle(self.callers.counts())
        (people.add if has else people.discard)(account(name))
        await self.app.engine.handle(self.callers.counts())
        return (
            await self.moves(name, line, here=account(name) not in self.callers.gone)
            if not has
            else self._step(None, line, None)
        )

    async def restarts(self) -> StepResult:
        """The bot ends and starts again on the same database."""
        await self.close()
        await self.open()
        await self.app.scheduler.run_pending()
        return self._step(None, "restart", None)

    def shown(self, channel: ChannelRef) -> str:
        """`#main`, or `dm:NAME`."""
        if not channel.is_private:
            return f"#{channel.channel}"
        user = channel.channel[1:]
        return f"dm:{self._spelt.get(user, user)}"

    # How

    def _spell(self, *names: str) -> None:
        for name in names:
            self._spelt.setdefault(account(name).user, name)

    async def _does(self, name: str, line: str, request: Request) -> StepResult:
        request = replace(request, known=replace(request.known, has_forms=False))
        if typed := await list_user_groups(self.app.engine, request):
            request = self.callers.with_roles(request, typed)
        answer = await self.app.engine.handle(request)
        if isinstance(answer, Reply):
            view = _SeenView(self.recorder.next_order(), answer.blocks, answer.reader, request.channel)
            self._private_answers.setdefault(account(name).user, []).append(view)
        await self.app.scheduler.run_pending()
        return self._step(name, line, answer)

    def _step(self, by: str | None, line: str, answer: Response | None) -> StepResult:
        posts = tuple(
            Post(
                self.shown(message.channel),
                message.text,
                message.edited,
                message.before,
                self.recorder.answered(message),
            )
            for message in self.recorder.take()
        )
        at = self.clock.now()
        match answer:
            case None:
                return StepResult(at, by, line, True, None, "", posts)
            case Form():
                return StepResult(
                    at, by, line, False, ErrorCode.INCOMPLETE, plain_form(answer, answer.reader), posts
                )
            case Reply():
                text = render_plain_reply(answer, answer.reader)
                return StepResult(at, by, line, answer.accepted, answer.why, text, posts)

    def _button(self, name: str, wanted: str, on: str) -> tuple[Button, _SeenView] | None:
        for view in sorted(self._seen_by(name), key=lambda view: -view.order):
            if on and not view.names(on):
                continue
            for button in list_buttons(view.blocks):
                if _as_typed(format_text(button.label, view.reader, PlainMarkup())) == _as_typed(wanted):
                    return button, view
        return None

    def _seen_by(self, name: str) -> Iterator[_SeenView]:
        """All that a person sees."""
        yield from self._private_answers.get(account(name).user, ())
        private = ChannelRef.private(account(name))
        for message in self.recorder.messages.values():
            if not message.channel.is_private or message.channel == private:
                view = message.view
                yield _SeenView(message.order, view.blocks, view.reader, message.channel, message)


def _as_typed(label: str) -> str:
    """Without the marks that set a Latin name off from Arabic text: nobody sees or types them."""
    return sanitize(label).casefold()
