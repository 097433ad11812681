"""`convenor console`, the interactive read-eval-print loop."""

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
    """Read and execute lines until the input ends or the user quits.

    Args:
        app: The running application.
        clock: The clock that `/time` advances.
        recorder: The gateway that receives the bot's posts.
        name: The initial user's name.
        locale: The locale of the console's own messages.
        is_first_run: Whether the database is new, in which case first steps are suggested.
        is_interactive: Whether to use line editing. Otherwise, output goes to `out`.
        out: Receives the output of a non-interactive session.

    Raises:
        KeyboardInterrupt: The user pressed Ctrl-C on an empty line.
    """
    session: Session

    async def complete(line: str) -> Sequence[Candidate]:
        return await session.complete(line)

    console: Terminal
    if terminal:
        from adapters.console.interactive import Screen

        console = Screen(complete)
    else:
        console = Pipe(sys.stdin.fileno(), out, prompts=sys.stdin.isatty())
    session = Session(console, app, clock, recorder, name, reader)
    session.note(Text("You are {name} here. To see what you can do: {help}", name=name, help=Code("/help")))
    if first:
        session.note(Text("Three things to try:"))
        for number, line in enumerate(TO_TRY, 1):
            session.note(line, f"{number}. ")
    else:
        session.note(Text("To see what waits for you: {me}", me=Code("/inbox")))
    while True:
        try:
            await session.enter(await console.read(session.prompt))
        except (EOFError, Quit):
            return
