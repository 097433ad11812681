"""A simulated conversation on a virtual clock, in which users send commands and click buttons.

`convenor play`, `convenor demo`, the playground and the tests use it. It runs the real application.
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
    """The parts of the application that a simulation needs. `bot.app.bootstrap.App` implements them."""

    @property
    def engine(self) -> Engine[Any]:
        """The command engine."""

    @property
    def scheduler(self) -> Scheduler[Any]:
        """The job scheduler."""

    async def start(self) -> None:
        """Resume any work that an earlier run left unfinished."""
        ...

    async def close(self) -> None:
        """Shut down the application and release its resources."""


async def pass_time(clock: VirtualClock | OffsetClock, scheduler: Scheduler[Any], by: timedelta) -> None:
    """Advance the clock, running each job at its due time and in order."""
    target = clock.now() + by
    while (due_at := await scheduler.find_next_due()) is not None and due_at <= target:
        clock.move_to(due_at)
        await scheduler.run_pending()
    clock.move_to(target)
    await scheduler.run_pending()
    scheduler.wake()  # The remaining jobs are now due sooner than APScheduler has planned.


Build = Callable[[Mapping[str, Gateway], Clock], App]


@frozen
class Post:
    """A message that the bot posted or edited during a step."""

    channel: str
    """The channel, as `#main` or `dm:NAME`."""
    text: str
    edited: bool
    before: str = ""
    """The text before the edit."""
    answered: str = ""
    """The first line of the message that this one replies to."""


@frozen
class StepResult:
    """The result of one script line.

    Its JSON is a stable interface, which other programs read from `convenor play --json`.
    """

    at: datetime
    by: str | None
    """The user's name, or None for a step that no user performs."""
    said: str
    ok: bool
    code: ErrorCode | None
    text: str
    posts: tuple[Post, ...]

    def to_json(self) -> dict[str, Any]:
        """Return the step as a JSON-serialisable dictionary."""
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
    """A message or private reply that a user can see."""

    order: int
    blocks: tuple[Block, ...]
    reader: UserLocale
    place: ChannelRef
    message: Message | None = None

    def names(self, short_id: str) -> bool:
        """Return whether the text contains the short id as a whole word."""
        pattern = rf"(?<![\w-]){re.escape(short_id)}(?![\w-]|\.\d)"
        return re.search(pattern, render_plain_text(self.blocks, self.reader), re.IGNORECASE) is not None


@dataclass(slots=True)
class Simulation:
    """A driver that runs the application on the console platform with a virtual clock."""

    build: Build
    clock: VirtualClock
    recorder: RecordingGateway = field(default_factory=RecordingGateway)
    callers: ConsoleUsers = field(default_factory=ConsoleUsers)
    _app: App | None = None
    _private_answers: dict[str, list[_SeenView]] = field(default_factory=dict)
    _spelt: dict[str, str] = field(default_factory=dict)
    """The first spelling of each user's name, by account."""

    @property
    def app(self) -> App:
        """The running application, which is available only while the simulation is open."""
        assert self._app is not None, "the simulation is not open"
        return self._app

    async def open(self) -> None:
        """Build and start the application."""
        self._app = self.build({PLATFORM: self.recorder}, self.clock)
        await self._app.start()

    async def close(self) -> None:
        """Close the application, if it is running."""
        if self._app is not None:
            app, self._app = self._app, None
            await app.close()

    # Steps

    async def says(self, name: str, line: str, channel: str = MAIN) -> StepResult:
        """Send a command as a user, in `#name` or in `dm`, the private conversation with the bot."""
        self._spell(name, *named(line))
        return await self._does(name, line, self.callers.says(name, line, where(name, channel)))

    async def presses(self, name: str, wanted: str, on: str = "", line: str = "") -> StepResult:
        """Click the newest button with this label that the user can see.

        Args:
            name: The user's name.
            label: The button's label, in any letter case.
            short_id: If set, only messages that contain it are searched.
            line: The script line to report in the result.

        Returns:
            The step's result, with the code `NOT_FOUND` if no such button is visible.
        """
        self._spell(name)
        line = line or f'press "{wanted}"' + (f" on {on}" if on else "")
        request = self.pressed(name, wanted, on)
        if request is None:
            missing = f"There is no button “{wanted}” in sight" + (f" on {on}." if on else ".")
            return StepResult(self.clock.now(), name, line, False, ErrorCode.NOT_FOUND, missing, ())
        return await self._does(name, line, request)

    def pressed(self, name: str, wanted: str, on: str = "") -> Request | None:
        """Return the request that clicking a button would send, or None if the user cannot see it."""
        match = self._button(name, wanted, on)
        if match is None:
            return None
        button, visible = match
        return self.callers.presses(
            name, button, visible.place, visible.message.ref if visible.message else None
        )

    async def fills(self, name: str, form: Form, given: Mapping[str, str], place: ChannelRef) -> StepResult:
        """Submit a form as a user."""
        return await self._does(name, f"form {form.path}", self.callers.fills(name, form, given, place))

    async def passes(self, by: timedelta, line: str = "") -> StepResult:
        """Advance the clock, and return what the bot posted in that time."""
        await pass_time(self.clock, self.app.scheduler, by)
        return self._step(None, line or f"+{by}", None)

    async def moves(self, name: str, line: str, *, here: bool) -> StepResult:
        """Make a user leave the workspace or return to it, and report that to the engine."""
        self._spell(name)
        (self.callers.gone.discard if here else self.callers.gone.add)(account(name))
        response = await self.app.engine.handle(self.callers.tells(name))
        await self.app.scheduler.run_pending()
        failed = isinstance(response, Reply) and not response.accepted
        return self._step(None, line, response if failed else None)

    async def changes(self, name: str, line: str, role: str, *, has: bool) -> StepResult:
        """Grant or remove a workspace role.

        As on Discord, the engine learns that a user has gained a role only at their next interaction.
        """
        self._spell(name)
        holders = self.callers.roles.setdefault(role, set())
        await self.app.engine.handle(self.callers.counts())
        (holders.add if has else holders.discard)(account(name))
        await self.app.engine.handle(self.callers.counts())
        if has:
            return self._step(None, line, None)
        return await self.moves(name, line, here=account(name) not in self.callers.gone)

    async def restarts(self) -> StepResult:
        """Stop the application, and start it again on the same database."""
        await self.close()
        await self.open()
        await self.app.scheduler.run_pending()
        return self._step(None, "restart", None)

    def shown(self, channel: ChannelRef) -> str:
        """Format a channel as `#main` or `dm:NAME`."""
        if not channel.is_private:
            return f"#{channel.channel}"
        user = channel.channel[1:]
        return f"dm:{self._spelt.get(user, user)}"

    # Helpers

    def _spell(self, *names: str) -> None:
        for name in names:
            self._spelt.setdefault(account(name).user, name)

    async def _does(self, name: str, line: str, request: Request) -> StepResult:
        request = replace(request, known=replace(request.known, has_forms=False))
        if group_names := await list_user_groups(self.app.engine, request):
            request = self.callers.with_roles(request, group_names)
        response = await self.app.engine.handle(request)
        if isinstance(response, Reply):
            visible = _SeenView(self.recorder.next_order(), response.blocks, response.reader, request.channel)
            self._private_answers.setdefault(account(name).user, []).append(visible)
        await self.app.scheduler.run_pending()
        return self._step(name, line, response)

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
        now = self.clock.now()
        match answer:
            case None:
                return StepResult(now, by, line, True, None, "", posts)
            case Form():
                return StepResult(
                    now, by, line, False, ErrorCode.INCOMPLETE, plain_form(answer, answer.reader), posts
                )
            case Reply():
                text = render_plain_reply(answer, answer.reader)
                return StepResult(now, by, line, answer.accepted, answer.why, text, posts)

    def _button(self, name: str, wanted: str, on: str) -> tuple[Button, _SeenView] | None:
        for visible in sorted(self._seen_by(name), key=lambda visible: -visible.order):
            if on and not visible.names(on):
                continue
            for button in list_buttons(visible.blocks):
                if _as_typed(format_text(button.label, visible.reader, PlainMarkup())) == _as_typed(wanted):
                    return button, visible
        return None

    def _seen_by(self, name: str) -> Iterator[_SeenView]:
        yield from self._private_answers.get(account(name).user, ())
        private = ChannelRef.private(account(name))
        for message in self.recorder.messages.values():
            if not message.channel.is_private or message.channel == private:
                content = message.view
                yield _SeenView(message.order, content.blocks, content.reader, message.channel, message)


def _as_typed(label: str) -> str:
    """Ignore letter case, and the invisible marks that isolate a Latin name in Arabic text."""
    return sanitize(label).casefold()
