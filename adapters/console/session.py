"""A console session, in which one terminal acts for several users.

The input consists of commands, button numbers and the console's own commands (`CONSOLE_COMMANDS`). The
bot's posts are shown as they arrive.
"""

from __future__ import annotations

import re
from collections.abc import Sequence

from adapters.console.completion import Completion
from adapters.console.forms import fill
from adapters.console.gateway import RecordingGateway
from adapters.console.layout import fold
from adapters.console.script import ScriptSyntaxError, read_span
from adapters.console.simulation import App, pass_time
from adapters.console.terminal import Candidate, LineStyle, Terminal
from adapters.console.transcript import Feed
from adapters.console.users import DM, MAIN, NAME, ConsoleUsers, account, named, where
from bot.addresses import ChannelRef
from bot.i18n import Code, LazyText, Text
from bot.models.interactions import Form, Reply, Request, UserLocale
from bot.rendering.formatter import PlainMarkup, format_text
from bot.rendering.plain_text import render_plain_reply
from bot.system import OffsetClock, VirtualClock

OWN = {
    "as": Text("be somebody else: {line}", line=Code("/as ben")),
    "in": Text("go to another channel: {line}", line=Code("/in #board")),
    "time": Text("let time pass: {line}", line=Code("/time +3d")),
    "quit": Text("leave"),
}
"""Descriptions of the commands that the console handles itself."""
_LED = rf"(?s)({NAME})\s*:\s*(\S.*)"
"""Matches `ben: /inbox`, which runs one line as another user."""
_CHANNEL = r"#[^\s:#]+"


class Quit(Exception):
    """The user has asked to leave the console."""


class Session:
    """The state and input handling of one console.

    It starts as the user called `name`. `locale` applies to the console's own messages.
    """

    def __init__(
        self,
        window: Terminal,
        app: App,
        clock: VirtualClock | OffsetClock,
        recorder: RecordingGateway,
        name: str,
        reader: UserLocale,
    ) -> None:
        self._window = window
        self._app = app
        self._clock = clock
        self._reader = reader
        self._callers = ConsoleUsers(reader.language)
        self._feed = Feed(window, reader, recorder)
        self._completion = Completion(app.engine, self._callers, reader)
        self._name = name
        self._channel = MAIN
        self._people = {name}
        self._channels = {MAIN, DM}

    @property
    def prompt(self) -> str:
        """The prompt, which shows the current user and channel."""
        return f"{self._name} {self._channel}> "

    # Input

    async def enter(self, typed: str) -> None:
        """Handle one line of input.

        Raises:
            QuitRequestedError: The line is `/quit` or `/exit`.
        """
        name, line = self._name, typed.strip()
        if not line.startswith("/") and (prefixed := re.fullmatch(_LED, line)):
            name, line = prefixed[1], prefixed[2].strip()
            self._people.add(name)
        verb, _, rest = line.partition(" ")
        match verb.casefold():
            case "":
                pass
            case "/quit" | "/exit":
                raise Quit
            case "/as":
                self._become(rest.strip().removeprefix("@"))
            case "/in":
                self._go(rest.strip())
            case "/time":
                await self._pass(rest.strip())
            case _ if line.isdecimal():
                await self._press(name, int(line))
            case _ if line.startswith("/"):
                self._people.update(named(line))
                await self._perform(name, self._callers.says(name, line, where(name, self._channel)))
                if line.casefold() == "/help":
                    for word, description in OWN.items():
                        self.note(Text("{word} {about}", word=Code(f"/{word}"), about=description))
            case _:
                self.note(
                    Text(
                        "Convenor reads commands only, and they begin with a slash. Try {help}, or {me}.",
                        help=Code("/help"),
                        me=Code("/inbox"),
                    )
                )

    async def complete(self, typed: str) -> Sequence[Candidate]:
        """List the completions of a partial line, including the console's own commands."""
        name, line = self._name, typed.lstrip()
        if not line.startswith("/") and (prefixed := re.fullmatch(_LED, line)):
            name, line = prefixed[1], prefixed[2]
        if not line.startswith("/"):
            return ()
        verb, space, rest = line.partition(" ")
        if space and verb in ("/as", "/in"):
            options = self._people if verb == "/as" else self._channels
            return [
                Candidate(option, len(rest)) for option in sorted(options) if option.startswith(rest.lstrip())
            ]
        matches = await self._completion.candidates(name, where(name, self._channel), line)
        console_commands = [] if space else [word for word in OWN if word.startswith(verb[1:].casefold())]
        return [
            *matches,
            *(Candidate(f"{word} ", len(verb) - 1, self._written(OWN[word])) for word in console_commands),
        ]

    # Execution

    async def _perform(self, name: str, request: Request) -> None:
        """Execute a request, prompting for any forms, and show the reply."""
        self._feed.hold()
        try:
            response = await self._app.engine.handle(request)
            while isinstance(response, Form):
                self._feed.release()
                values = await fill(self._window, response)
                self._feed.hold()
                submission = self._callers.fills(name, response, values, request.channel)
                response = await self._app.engine.handle(submission)
            self._show(name, response, request.channel)
            await self._app.scheduler.run_pending()
        except (KeyboardInterrupt, EOFError):
            self.note(Text("The form was left. Nothing was changed."))
        finally:
            self._feed.release()

    def _show(self, name: str, reply: Reply, place: ChannelRef) -> None:
        number = self._feed.number(reply.blocks, place, None, account(name).user)
        text = render_plain_reply(reply, reply.reader, number_from=number)
        if name != self._name:
            self._window.write(self._written(Text("To {name} alone:", name=name)), LineStyle.HEAD)
        style = LineStyle.PLAIN if reply.accepted else LineStyle.TROUBLE
        self._window.write(fold(text, self._window.width) + "\n", style)

    async def _press(self, name: str, number: int) -> None:
        target = self._feed.numbered(number)
        if target is None:
            self.note(Text("There is no button {wanted} in sight.", wanted=number))
        elif target.whom not in ("", account(name).user):
            line = Code(f"{target.whom}: {number}")
            self.note(
                Text(
                    "{owner} alone sees this button. To press it as {owner}, type {line}.",
                    owner=target.whom,
                    line=line,
                )
            )
        else:
            request = self._callers.presses(name, target.button, target.place, target.card)
            await self._perform(name, request)

    # Console commands

    def _become(self, name: str) -> None:
        if re.fullmatch(NAME, name):
            self._name = name
            self._people.add(name)
        else:
            self.note(Text("A name is one word, as in {example}.", example=Code("/as ben")))

    def _go(self, channel: str) -> None:
        if channel == DM or re.fullmatch(_CHANNEL, channel):
            self._channel = channel
            self._channels.add(channel)
        else:
            text = Text(
                "Go elsewhere with {example}, or talk to Convenor alone with {dm}.",
                example=Code("/in #board"),
                dm=Code("/in dm"),
            )
            self.note(text)

    async def _pass(self, span: str) -> None:
        """Advance this console's clock, running each job at its due time."""
        try:
            duration = read_span(span)
        except ScriptSyntaxError:
            self.note(Text("Say how much time should pass, as in {example}.", example=Code("/time +3d")))
            return
        await pass_time(self._clock, self._app.scheduler, duration)
        self.note(
            Text("It is now {now} in this terminal. You cannot go back in time.", now=self._clock.now())
        )

    def note(self, text: LazyText, before: str = "") -> None:
        """Write a message from the console itself, as opposed to one from the bot."""
        self._window.write(fold(before + self._written(text), self._window.width), LineStyle.NOTE)

    def _written(self, text: LazyText) -> str:
        return format_text(text, self._reader, PlainMarkup())
