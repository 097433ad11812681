"""The console as a platform: one terminal for several people.

People type commands, numbers of buttons, and a few words for the terminal itself (`OWN`). The bot's posts
appear as they come.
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
"""The words that only a terminal knows."""
_LED = rf"(?s)({NAME})\s*:\s*(\S.*)"
"""`ben: /me`: one line as somebody else."""
_CHANNEL = r"#[^\s:#]+"


class Quit(Exception):
    """Somebody wants to leave."""


class Session:
    """`name` is the first person. `reader`: the language of the terminal itself."""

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
        return f"{self._name} {self._channel}> "

    # Typing

    async def enter(self, typed: str) -> None:
        """One line. Raises Quit."""
        name, line = self._name, typed.strip()
        if not line.startswith("/") and (led := re.fullmatch(_LED, line)):
            name, line = led[1], led[2].strip()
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
                    for word, about in OWN.items():
                        self.note(Text("{word} {about}", word=Code(f"/{word}"), about=about))
            case _:
                self.note(
                    Text(
                        "Convenor reads commands only, and they begin with a slash. Try {help}, or {me}.",
                        help=Code("/help"),
                        me=Code("/inbox"),
                    )
                )

    async def complete(self, typed: str) -> Sequence[Candidate]:
        name, line = self._name, typed.lstrip()
        if not line.startswith("/") and (led := re.fullmatch(_LED, line)):
            name, line = led[1], led[2]
        if not line.startswith("/"):
            return ()
        verb, blank, rest = line.partition(" ")
        if blank and verb in ("/as", "/in"):
            known = self._people if verb == "/as" else self._channels
            return [Candidate(one, len(rest)) for one in sorted(known) if one.startswith(rest.lstrip())]
        matches = await self._completion.candidates(name, where(name, self._channel), line)
        own = [] if blank else [word for word in OWN if word.startswith(verb[1:].casefold())]
        return [
            *matches,
            *(Candidate(f"{word} ", len(verb) - 1, self._written(OWN[word])) for word in own),
        ]

    # Doing

    async def _perform(self, name: str, request: Request) -> None:
        """Asks for missing values, and shows the answer."""
        self._feed.hold()
        try:
            answer = await self._app.engine.handle(request)
            while isinstance(answer, Form):
                self._feed.release()
                given = await fill(self._window, answer)
                self._feed.hold()
                sent = self._callers.fills(name, answer, given, request.channel)
                answer = await self._app.engine.handle(sent)
            self._show(name, answer, request.channel)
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
        shown = self._feed.numbered(number)
        if shown is None:
            self.note(Text("There is no button {wanted} in sight.", wanted=number))
        elif shown.whom not in ("", account(name).user):
            line = Code(f"{shown.whom}: {number}")
            self.note(
                Text(
                    "{owner} alone sees this button. To press it as {owner}, type {line}.",
                    owner=shown.whom,
                    line=line,
                )
            )
        else:
            pressed = self._callers.presses(name, shown.button, shown.place, shown.card)
            await self._perform(name, pressed)

    # What only a terminal knows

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
        """Moves the clock of this terminal. What is due happens at its time."""
        try:
            by = read_span(span)
        except ScriptSyntaxError:
            self.note(Text("Say how much time should pass, as in {example}.", example=Code("/time +3d")))
            return
        await pass_time(self._clock, self._app.scheduler, by)
        self.note(
            Text("It is now {now} in this terminal. You cannot go back in time.", now=self._clock.now())
        )

    def note(self, text: LazyText, before: str = "") -> None:
        """Writes something that the terminal itself says."""
        self._window.write(fold(before + self._written(text), self._window.width), LineStyle.NOTE)

    def _written(self, text: LazyText) -> str:
        return format_text(text, self._reader, PlainMarkup())
