"""`convenor console`, the interactive read-eval-print loop."""

from __future__ import annotations

import sys
from collections.abc import Callable, Sequence

from adapters.console.gateway import RecordingGateway
from adapters.console.pipe import PipeTerminal
from adapters.console.session import ConsoleSession, QuitRequestedError
from adapters.console.simulation import SimulatedApp
from adapters.console.terminal import CompletionCandidate, Terminal
from bot.contracts.interactions import UserLocale
from bot.i18n import Code, Text
from bot.system import OffsetClock

FIRST_RUN_HINTS = (
    Text("Create a group: {line}", line=Code(Text('/group create "Policy Working Group"'))),
    Text(
        "Open a poll: {line}",
        line=Code(Text('/poll "Which day should we meet?" Tuesday, Thursday closes:friday')),
    ),
    Text("Enter a button’s number to select it. To skip ahead in time: {line}", line=Code("/time +2d")),
)


async def run_repl(
    app: SimulatedApp,
    clock: OffsetClock,
    recorder: RecordingGateway,
    name: str,
    locale: UserLocale,
    *,
    is_first_run: bool,
    is_interactive: bool,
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
    session: ConsoleSession

    async def complete(line: str) -> Sequence[CompletionCandidate]:
        return await session.list_completions(line)

    console: Terminal
    if is_interactive:
        from adapters.console.interactive import InteractiveTerminal

        console = InteractiveTerminal(complete)
    else:
        console = PipeTerminal(sys.stdin.fileno(), out, show_prompts=sys.stdin.isatty())
    session = ConsoleSession(console, app, clock, recorder, name, locale)
    session.write_console_notice(
        Text("You are signed in as {name}. For a list of commands, enter {help}", name=name, help=Code("/help"))
    )
    if is_first_run:
        session.write_console_notice(Text("To get started:"))
        for number, line in enumerate(FIRST_RUN_HINTS, 1):
            session.write_console_notice(line, f"{number}. ")
    else:
        session.write_console_notice(Text("To view your pending items, enter {inbox}", inbox=Code("/inbox")))
    while True:
        try:
            await session.handle_line(await console.read_line(session.prompt))
        except (EOFError, QuitRequestedError):
            return
