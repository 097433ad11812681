"""A simulated conversation on a virtual clock, in which users send commands and click buttons.

`convenor play`, `convenor demo`, the demo in the browser and the tests use it. It runs the real application.
"""

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta
from typing import Any, Protocol

from adapters.console.gateway import CONSOLE_PLATFORM, RecordingGateway
from adapters.console.users import (
    DM_CHANNEL,
    MAIN_CHANNEL,
    ConsoleUsers,
    list_mentioned_names,
    make_console_account,
    make_console_channel,
    parse_console_mentions,
)
from bot.addresses import ChannelRef
from bot.blocks import Block, Button
from bot.contracts.interactions import Form, Reply, Request, Response, UserLocale
from bot.engine.adapter_support import list_mentioned_user_groups
from bot.engine.dispatcher import Engine
from bot.errors import ErrorCode
from bot.frozen import frozen
from bot.jobs.scheduler import Scheduler
from bot.ports.clock import Clock
from bot.ports.gateways import Gateway
from bot.rendering.formatter import format_plain_text
from bot.rendering.plain_text import (
    list_numbered_buttons,
    render_plain_form,
    render_plain_reply,
    render_plain_text,
)
from bot.rendering.user_input import sanitize_text
from bot.system import OffsetClock, VirtualClock

__all__ = [
    "DM_CHANNEL",
    "MAIN_CHANNEL",
    "AppFactory",
    "SimulatedApp",
    "Simulation",
    "StepPost",
    "StepResult",
    "make_console_account",
    "make_console_channel",
    "parse_console_mentions",
]


class SimulatedApp(Protocol):
    """The parts of the application that a simulation needs. `bot.app.bootstrap.App` implements them."""

    @property
    def engine(self) -> Engine[Any]:
        """The command engine."""

    @property
    def scheduler(self) -> Scheduler[Any]:
        """The job scheduler."""

    async def recover_unfinished_work(self) -> None:
        """Resume any work that an earlier run left unfinished."""
        ...

    async def close(self) -> None:
        """Shut down the application and release its resources."""


async def advance_clock(clock: VirtualClock | OffsetClock, scheduler: Scheduler[Any], duration: timedelta) -> None:
    """Advance the clock, running each job at its due time and in order."""
    target = clock.now() + duration
    while (due_at := await scheduler.find_next_due_time()) is not None and due_at <= target:
        clock.advance_to(due_at)
        await scheduler.run_until_idle()
    clock.advance_to(target)
    await scheduler.run_until_idle()
    scheduler.reschedule_for_new_work()  # The remaining jobs are now due sooner than APScheduler has planned.


AppFactory = Callable[[Mapping[str, Gateway], Clock], SimulatedApp]


@frozen
class StepPost:
    """A message that the bot posted or edited during a step."""

    channel_name: str
    """The channel, as `#main` or `dm:NAME`."""
    text: str
    is_edited: bool
    previous_text: str = ""
    """The text before the edit."""
    parent_message_first_line: str = ""
    """The first line of the message that this one replies to."""


@frozen
class StepResult:
    """The result of one script line.

    Its JSON is a stable interface, which other programs read from `convenor play --json`.
    """

    finished_at: datetime
    actor_name: str | None
    """The user's name, or None for a step that no user performs."""
    input_line: str
    is_successful: bool
    error_code: ErrorCode | None
    text: str
    posts: tuple[StepPost, ...]

    def to_json(self) -> dict[str, Any]:
        """Return the step as a JSON-serialisable dictionary."""
        return {
            "at": self.finished_at.isoformat().replace("+00:00", "Z"),
            "by": self.actor_name,
            "said": self.input_line,
            "ok": self.is_successful,
            "code": self.error_code.value if self.error_code else None,
            "text": self.text,
            "posts": [
                {"channel": post.channel_name, "text": post.text, "edited": post.is_edited} for post in self.posts
            ],
        }


@frozen
class _VisibleMessage:
    """A message or private reply that a user can see."""

    sequence: int
    blocks: tuple[Block, ...]
    locale: UserLocale
    channel: ChannelRef

    def has_short_id(self, short_id: str) -> bool:
        """Return whether the text contains the short id as a whole word."""
        pattern = rf"(?<![\w-]){re.escape(short_id)}(?![\w-])"
        return re.search(pattern, render_plain_text(self.blocks, self.locale), re.IGNORECASE) is not None

    def list_buttons(self, short_id: str) -> Sequence[Button]:
        """List the buttons in the row of an entity, or all buttons if it has no row of its own."""
        buttons = list_numbered_buttons(self.blocks)
        in_row = [
            button
            for button in buttons
            if button.screen_reader_context
            and _normalize_label(format_plain_text(button.screen_reader_context, self.locale)).startswith(
                f"{short_id.casefold()} "
            )
        ]
        return in_row or buttons


@dataclass(slots=True)
class Simulation:
    """A driver that runs the application on the console platform with a virtual clock."""

    app_factory: AppFactory
    clock: VirtualClock
    recorder: RecordingGateway = field(default_factory=RecordingGateway)
    users: ConsoleUsers = field(default_factory=ConsoleUsers)
    _app: SimulatedApp | None = None
    _private_replies: dict[str, list[_VisibleMessage]] = field(default_factory=dict)
    _display_names: dict[str, str] = field(default_factory=dict)
    """The first spelling of each user's name, by account."""

    @property
    def app(self) -> SimulatedApp:
        """The running application, which is available only while the simulation is open."""
        assert self._app is not None, "the simulation is not open"
        return self._app

    async def open(self) -> None:
        """Build and start the application."""
        self._app = self.app_factory({CONSOLE_PLATFORM: self.recorder}, self.clock)
        await self._app.recover_unfinished_work()

    async def close(self) -> None:
        """Close the application, if it is running."""
        if self._app is not None:
            app = self._app
            self._app = None
            await app.close()

    # Steps

    async def send_command(self, name: str, line: str, channel: str = MAIN_CHANNEL) -> StepResult:
        """Send a command as a user, in `#name` or in `dm`, the private conversation with the bot."""
        self._remember_names(name, *list_mentioned_names(line))
        return await self._execute(
            name, line, self.users.make_command_request(name, line, make_console_channel(name, channel))
        )

    async def click_button(self, name: str, label: str, short_id: str = "", line: str = "") -> StepResult:
        """Click the newest button with this label that the user can see.

        Args:
            name: The user's name.
            label: The button's label, in any letter case. A count at its end can be left out.
            short_id: If set, only messages that contain it are searched.
            line: The script line to report in the result.

        Returns:
            The step's result, with the code `NOT_FOUND` if no such button is visible.
        """
        self._remember_names(name)
        line = line or f'press "{label}"' + (f" on {short_id}" if short_id else "")
        request = self.find_click_request(name, label, short_id)
        if request is None:
            missing = f"There is no button “{label}” in sight" + (f" on {short_id}." if short_id else ".")
            return StepResult(
                self.clock.now(),
                name,
                line,
                is_successful=False,
                error_code=ErrorCode.NOT_FOUND,
                text=missing,
                posts=(),
            )
        return await self._execute(name, line, request)

    def find_click_request(self, name: str, label: str, short_id: str = "") -> Request | None:
        """Return the request that clicking a button would send, or None if the user cannot see it."""
        match = self._find_button(name, label, short_id)
        if match is None:
            return None
        button, visible = match
        return self.users.make_click_request(name, button, visible.channel)

    async def submit_form(self, name: str, form: Form, values: Mapping[str, str], channel: ChannelRef) -> StepResult:
        """Submit a form as a user."""
        return await self._execute(name, f"form {form.path}", self.users.make_form_request(name, form, values, channel))

    async def advance_time(self, duration: timedelta, line: str = "") -> StepResult:
        """Advance the clock, and return what the bot posted in that time."""
        await advance_clock(self.clock, self.app.scheduler, duration)
        return self._make_result(None, line or f"+{duration}", None)

    async def set_workspace_presence(self, name: str, line: str, *, is_present: bool) -> StepResult:
        """Make a user leave the workspace or return to it, and report that to the engine."""
        self._remember_names(name)
        (self.users.deactivated_accounts.discard if is_present else self.users.deactivated_accounts.add)(
            make_console_account(name)
        )
        response = await self.app.engine.handle(self.users.make_member_status_request(name))
        await self.app.scheduler.run_until_idle()
        failed = isinstance(response, Reply) and not response.is_successful
        return self._make_result(None, line, response if failed else None)

    async def grant_or_revoke_role(self, name: str, line: str, role: str, *, has_role: bool) -> StepResult:
        """Grant or remove a workspace role, and report it to the engine."""
        self._remember_names(name)
        holders = self.users.accounts_by_role.setdefault(role, set())
        (holders.add if has_role else holders.discard)(make_console_account(name))
        return await self.set_workspace_presence(
            name, line, is_present=make_console_account(name) not in self.users.deactivated_accounts
        )

    async def restart(self) -> StepResult:
        """Stop the application, and start it again on the same database."""
        await self.close()
        await self.open()
        await self.app.scheduler.run_until_idle()
        return self._make_result(None, "restart", None)

    def format_channel(self, channel: ChannelRef) -> str:
        """Format a channel as `#main` or `dm:NAME`."""
        if not channel.is_private:
            return f"#{channel.channel}"
        user = channel.channel[1:]
        return f"dm:{self._display_names.get(user, user)}"

    # Helpers

    def _remember_names(self, *names: str) -> None:
        for name in names:
            self._display_names.setdefault(make_console_account(name).user, name)

    async def _execute(self, name: str, line: str, request: Request) -> StepResult:
        request = replace(
            request,
            platform_info=replace(
                request.platform_info, display=replace(request.platform_info.display, has_forms=False)
            ),
        )
        if group_names := await list_mentioned_user_groups(self.app.engine, request):
            request = self.users.resolve_roles(request, group_names)
        response = await self.app.engine.handle(request)
        if isinstance(response, Reply):
            visible = _VisibleMessage(
                self.recorder.allocate_sequence_number(), response.blocks, response.locale, request.channel
            )
            self._private_replies.setdefault(make_console_account(name).user, []).append(visible)
        await self.app.scheduler.run_until_idle()
        return self._make_result(name, line, response)

    def _make_result(self, actor: str | None, line: str, response: Response | None) -> StepResult:
        posts = tuple(
            StepPost(
                self.format_channel(message.channel),
                message.text,
                message.is_edited,
                message.previous_text,
                self.recorder.get_parent_message_first_line(message),
            )
            for message in self.recorder.pop_changed_messages()
        )
        now = self.clock.now()
        match response:
            case None:
                return StepResult(now, actor, line, is_successful=True, error_code=None, text="", posts=posts)
            case Form():
                return StepResult(
                    now,
                    actor,
                    line,
                    is_successful=False,
                    error_code=ErrorCode.INCOMPLETE,
                    text=render_plain_form(response, response.locale),
                    posts=posts,
                )
            case Reply():
                text = render_plain_reply(response, response.locale)
                return StepResult(now, actor, line, response.is_successful, response.error_code, text, posts)

    def _find_button(self, name: str, label: str, short_id: str) -> tuple[Button, _VisibleMessage] | None:
        for visible in sorted(self._iter_visible(name), key=lambda visible: -visible.sequence):
            if short_id and not visible.has_short_id(short_id):
                continue
            for button in visible.list_buttons(short_id):
                shown = _normalize_label(format_plain_text(button.label, visible.locale))
                if _normalize_label(label) in (shown, re.sub(r" \d+$", "", shown)):
                    return button, visible
        return None

    def _iter_visible(self, name: str) -> Iterator[_VisibleMessage]:
        yield from self._private_replies.get(make_console_account(name).user, ())
        private = ChannelRef.for_private_conversation(make_console_account(name))
        for message in self.recorder.messages.values():
            if not message.channel.is_private or message.channel == private:
                content = message.content
                yield _VisibleMessage(message.sequence_number, content.blocks, content.locale, message.channel)


def _normalize_label(label: str) -> str:
    """Ignore letter case, and the invisible marks that isolate a Latin name in Arabic text."""
    return sanitize_text(label).casefold()
