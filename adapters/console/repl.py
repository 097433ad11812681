"""`convenor console`: a conversation in the terminal."""

from __future__ import annotations

import sys
from collections.abc import Callable, Sequence

from adapters.console.gateway import RecordingGateway
from adapters.console.pipe import Pipe
from adapters.console.session import Quit, Session
from adapters.console.simulation import App
from adapters.console.terminal import Candidate, Terminal
from bot.i18n import Code, Text
from bot.models.interactions import UserLocale
from bot.system import OffsetClock

TO_TRY = (
    Text("Start a group here: {line}", line=Code(Text('/group create "Tea Club"'))),
    Text("Ask it something: {line}", line=Code(Text('/poll "Green or black?" Green, Black closes:friday'))),
    Text("Press a button by its number, then let time pass: {line}", line=Code("/time +2d")),
)


async def converse(
    app: App,
    clock: OffsetClock,
    recorder: RecordingGateway,
    name: str,
    reader: UserLocale,
    *,
    first: bool,
    terminal: bool,
    out: Callable[[str], None],
) -> None:
    """Reads and answers lines until the end. `first`: the database is new. `terminal`: somebody types; else
    `out` writes the answers. Raises KeyboardInterrupt."""
    session: Session

    async def complete(line: str) -> Sequence[Candidate]:
        return await session.complete(line)

    window: Terminal
    if terminal:
        from adapters.console.interactive import Screen

        window = Screen(complete)
    else:
        window = Pipe(sys.stdin.fileno(), out, prompts=sys.stdin.isatty())
    session = Session(window, app, clock, recorder, name, reader)
    session.note(Text("You are {name} here. To see what you can do: {help}", name=name, help=Code("/help")))
    if first:
        session.note(Text("Three things to try:"))
        for number, line in enumerate(TO_TRY, 1):
            session.note(line, f"{number}. ")
    else:
        session.note(Text("To see what waits for you: {me}", me=Code("/inbox")))
    while True:
        try:
            await session.enter(await window.read(session.prompt))
        except (EOFError, Quit):
            return
