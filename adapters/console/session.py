"""A console session, in which one terminal acts for several users.

The input consists of commands, button numbers and the console's own commands (such as `/as`). The
bot's posts are shown as they arrive.
"""

from __future__ import annotations

import re
from collections.abc import Sequence

from adapters.console.completion import CommandCompleter
from adapters.console.forms import prompt_form
from adapters.console.gateway import RecordingGateway
from adapters.console.layout import wrap_text
from adapters.console.message_feed import MessageFeed
from adapters.console.script import ScriptSyntaxError, parse_wait_duration
from adapters.console.simulation import SimulatedApp, advance_clock
from adapters.console.terminal import CompletionCandidate, LineStyle, Terminal
from adapters.console.users import (
    DM_CHANNEL,
    MAIN_CHANNEL,
    USER_NAME_PATTERN,
    ConsoleUsers,
    list_mentioned_names,
    make_console_account,
    make_console_channel,
)
from bot.addresses import ChannelRef
from bot.contracts.interactions import Form, Reply, Request, UserLocale
from bot.i18n import Code, LazyText, Text
from bot.rendering.formatter import format_plain_text
from bot.rendering.plain_text import render_plain_reply
from bot.system import OffsetClock, VirtualClock

CONSOLE_COMMAND_DESCRIPTIONS = {
    "as": Text("switch to another user: {line}", line=Code("/as ben")),
    "in": Text("switch to another channel: {line}", line=Code("/in #board")),
    "time": Text("move the clock forward: {line}", line=Code("/time +3d")),
    "quit": Text("exit the console"),
}
"""Descriptions of the commands that the console handles itself."""
_USER_PREFIX = rf"(?s)({USER_NAME_PATTERN})\s*:\s*(\S.*)"
"""Matches `ben: /inbox`, which runs one line as another user."""
_CHANNEL = r"#[^\s:#]+"


class QuitRequestedError(Exception):
    """The user has asked to leave the console."""


class ConsoleSession:
    """The state and input handling of one console.

    It starts as the user called `name`. `locale` applies to the console's own messages.
    """

    def __init__(
        self,
        terminal: Terminal,
        app: SimulatedApp,
        clock: VirtualClock | OffsetClock,
        recorder: RecordingGateway,
        name: str,
        locale: UserLocale,
    ) -> None:
        self._terminal = terminal
        self._app = app
        self._clock = clock
        self._locale = locale
        self._users = ConsoleUsers(locale.language)
        self._feed = MessageFeed(terminal, locale, recorder)
        self._completer = CommandCompleter(app.engine, self._users, locale)
        self._name = name
        self._channel = MAIN_CHANNEL
        self._user_names = {name}
        self._channels = {MAIN_CHANNEL, DM_CHANNEL}

    @property
    def prompt(self) -> str:
        """The prompt, which shows the current user and channel."""
        return f"{self._name} {self._channel}> "

    # Input

    async def handle_line(self, raw: str) -> None:
        """Handle one line of input.

        It is one of the console's own commands, a button number, or a slash command for the bot. A `name:`
        prefix runs it as another user. Other text gets a hint, and an empty line is ignored.

        Raises:
            QuitRequestedError: The line is `/quit` or `/exit`.
        """
        name = self._name
        line = raw.strip()
        if not line.startswith("/") and (prefixed := re.fullmatch(_USER_PREFIX, line)):
            name = prefixed[1]
            line = prefixed[2].strip()
            self._user_names.add(name)
        verb, _, rest = line.partition(" ")
        match verb.casefold():
            case "":
                pass
            case "/quit" | "/exit":
                raise QuitRequestedError
            case "/as":
                self._switch_user(rest.strip().removeprefix("@"))
            case "/in":
                self._switch_channel(rest.strip())
            case "/time":
                await self._advance_time(rest.strip())
            case _ if line.isdecimal():
                await self._click_button(name, int(line))
            case _ if line.startswith("/"):
                self._user_names.update(list_mentioned_names(line))
                await self._execute(
                    name,
                    self._users.make_command_request(name, line, make_console_channel(name, self._channel)),
                )
                if line.casefold() == "/help":
                    for word, description in CONSOLE_COMMAND_DESCRIPTIONS.items():
                        self.write_console_notice(Text("{word} {title}", word=Code(f"/{word}"), title=description))
            case _:
                self.write_console_notice(
                    Text(
                        "Convenor only accepts commands, which begin with a slash. Try {help} or {inbox}.",
                        help=Code("/help"),
                        inbox=Code("/inbox"),
                    )
                )

    async def list_completions(self, raw: str) -> Sequence[CompletionCandidate]:
        """List the completions of a partial line, including the console's own commands."""
        name = self._name
        line = raw.lstrip()
        if not line.startswith("/") and (prefixed := re.fullmatch(_USER_PREFIX, line)):
            name = prefixed[1]
            line = prefixed[2]
        if not line.startswith("/"):
            return ()
        verb, space, rest = line.partition(" ")
        if space and verb in ("/as", "/in"):
            options = self._user_names if verb == "/as" else self._channels
            return [
                CompletionCandidate(option, len(rest)) for option in sorted(options) if option.startswith(rest.lstrip())
            ]
        matches = await self._completer.list_completion_candidates(
            name, make_console_channel(name, self._channel), line
        )
        console_commands = (
            [] if space else [word for word in CONSOLE_COMMAND_DESCRIPTIONS if word.startswith(verb[1:].casefold())]
        )
        return [
            *matches,
            *(
                CompletionCandidate(f"{word} ", len(verb) - 1, self._format(CONSOLE_COMMAND_DESCRIPTIONS[word]))
                for word in console_commands
            ),
        ]

    # Execution

    async def _execute(self, name: str, request: Request) -> None:
        """Execute a request, prompting for any forms, and show the reply."""
        self._feed.pause()
        try:
            response = await self._app.engine.handle(request)
            while isinstance(response, Form):
                self._feed.resume()
                values = await prompt_form(self._terminal, response)
                self._feed.pause()
                submission = self._users.make_form_request(name, response, values, request.channel)
                response = await self._app.engine.handle(submission)
            self._show_reply(name, response, request.channel)
            await self._app.scheduler.run_until_idle()
        except (KeyboardInterrupt, EOFError):
            self.write_console_notice(Text("The form was cancelled. Nothing was changed."))
        finally:
            self._feed.resume()

    def _show_reply(self, name: str, reply: Reply, channel: ChannelRef) -> None:
        number = self._feed.assign_button_numbers(reply.blocks, channel, make_console_account(name).user)
        text = render_plain_reply(reply, reply.locale, first_number=number)
        if name != self._name:
            self._terminal.write(self._format(Text("Direct message to {name}:", name=name)), LineStyle.HEADING)
        style = LineStyle.PLAIN if reply.is_successful else LineStyle.ERROR
        self._terminal.write(wrap_text(text, self._terminal.width) + "\n", style)

    async def _click_button(self, name: str, number: int) -> None:
        target = self._feed.find_button_by_number(number)
        if target is None:
            self.write_console_notice(Text("There is no button numbered {requested}.", requested=number))
        elif target.visible_only_to_user not in ("", make_console_account(name).user):
            line = Code(f"{target.visible_only_to_user}: {number}")
            self.write_console_notice(
                Text(
                    "Only {owner} can see this button. To select it as {owner}, enter {line}.",
                    owner=target.visible_only_to_user,
                    line=line,
                )
            )
        else:
            request = self._users.make_click_request(name, target.button, target.channel)
            await self._execute(name, request)

    # Console commands

    def _switch_user(self, name: str) -> None:
        if re.fullmatch(USER_NAME_PATTERN, name):
            self._name = name
            self._user_names.add(name)
        else:
            self.write_console_notice(
                Text("The name must be a single word, for example {example}.", example=Code("/as ben"))
            )

    def _switch_channel(self, channel: str) -> None:
        if channel == DM_CHANNEL or re.fullmatch(_CHANNEL, channel):
            self._channel = channel
            self._channels.add(channel)
        else:
            text = Text(
                "Use {example} to switch channels, or {dm} to send direct messages to Convenor.",
                example=Code("/in #board"),
                dm=Code("/in dm"),
            )
            self.write_console_notice(text)

    async def _advance_time(self, raw: str) -> None:
        """Advance this console's clock, running each job at its due time."""
        try:
            duration = parse_wait_duration(raw)
        except ScriptSyntaxError:
            self.write_console_notice(
                Text(
                    "Enter how far to move the simulated clock forward, for example {example}.",
                    example=Code("/time +3d"),
                )
            )
            return
        await advance_clock(self._clock, self._app.scheduler, duration)
        self.write_console_notice(
            Text("The simulated time is now {now}. The clock cannot be moved back.", now=self._clock.now())
        )

    def write_console_notice(self, text: LazyText, prefix: str = "") -> None:
        """Write a message from the console itself, as opposed to one from the bot."""
        self._terminal.write(wrap_text(prefix + self._format(text), self._terminal.width), LineStyle.NOTE)

    def _format(self, text: LazyText) -> str:
        return format_plain_text(text, self._locale)
