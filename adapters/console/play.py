"""`convenor play`: a conversation from a file, on a virtual clock."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterable
from typing import assert_never

from adapters.console.layout import transcript
from adapters.console.script import Changes, Line, Moves, Passes, Presses, Restarts, Says
from adapters.console.simulation import Build, Simulation, StepResult
from adapters.console.users import MAIN
from bot.system import VirtualClock


async def play(
    lines: Iterable[Line], build: Build, clock: VirtualClock, write: Callable[[str], None], *, as_json: bool
) -> None:
    """Plays the lines, and gives each result to `write` at once."""
    stage = Simulation(build, clock)
    first = True
    try:
        await stage.open()
        for line in lines:
            step = await perform(stage, line)
            channel = line.channel if isinstance(line, Says) else MAIN
            write(to_json(step) if as_json else transcript(step, channel, first=first))
            first = False
    finally:
        await stage.close()


async def perform(stage: Simulation, line: Line) -> StepResult:
    match line:
        case Says(name, text, channel):
            return await stage.says(name, text, channel)
        case Presses(name, text, label, on):
            return await stage.presses(name, label, on, text)
        case Passes(text, by):
            return await stage.passes(by, text)
        case Moves(name, text, here):
            return await stage.moves(name, text, here=here)
        case Changes(name, text, role, has):
            return await stage.changes(name, text, role, has=has)
        case Restarts():
            return await stage.restarts()
        case _:
            assert_never(line)


def to_json(step: StepResult) -> str:
    """One object on one line; the keys are **fixed**."""
    return json.dumps(step.to_json(), ensure_ascii=False) + "\n"
