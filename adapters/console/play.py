"""`convenor play`, which runs a scripted conversation on a virtual clock."""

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
    """Run the lines of a script, and write each result as soon as it is available."""
    simulation = Simulation(build, clock)
    is_first = True
    try:
        await simulation.open()
        for line in lines:
            step = await perform(simulation, line)
            channel = line.channel if isinstance(line, Says) else MAIN
            write(to_json(step) if as_json else transcript(step, channel, first=is_first))
            is_first = False
    finally:
        await simulation.close()


async def perform(stage: Simulation, line: Line) -> StepResult:
    """Run one script line in a simulation, and return its result."""
    match line:
        case Says(name, text, channel):
            return await stage.says(name, text, channel)
        case Presses(name, text, label, short_id):
            return await stage.presses(name, label, short_id, text)
        case Passes(text, duration):
            return await stage.passes(duration, text)
        case Moves(name, text, is_present):
            return await stage.moves(name, text, here=is_present)
        case Changes(name, text, role, has_role):
            return await stage.changes(name, text, role, has=has_role)
        case Restarts():
            return await stage.restarts()
        case _:
            assert_never(line)


def to_json(step: StepResult) -> str:
    """Format a step as one line of JSON. The keys are a stable interface."""
    return json.dumps(step.to_json(), ensure_ascii=False) + "\n"
