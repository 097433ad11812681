"""The conversations in docs/published-rules, from beginning to end: what the published rules forbid is refused, and
what the comments say is shown."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from adapters.console.play import perform
from adapters.console.script import parse_script
from adapters.console.simulation import StepResult
from bot.models.interactions import Reply
from tests.support.harness import World, text_of

PLAYS = {
    play.stem: play.read_text("utf-8").splitlines()
    for play in (Path(__file__).parents[2] / "docs" / "published-rules").glob("*.play")
}


@pytest.mark.parametrize("name", PLAYS)
async def test_it_goes_as_it_is_written(world: World, name: str) -> None:
    step: StepResult | None = None
    refused = ""
    for number, written in enumerate([*PLAYS[name], "# end"], 1):
        if found := re.fullmatch(r"# (refused|shown): (.+)", written):
            assert step is not None
            if found[1] == "refused":
                refused = found[2]
            else:
                assert found[2] in seen(world, step), f"line {number}: {step}"
            continue
        lines, faults = parse_script(written)
        assert not faults, f"line {number}: {faults}"
        if not lines and written != "# end":
            continue
        if step is not None:
            assert (step.code.value if step.code else "") == refused, f"before line {number}: {step}"
        refused = ""
        for line in lines:
            step = await perform(world.stage, line)


def seen(world: World, step: StepResult) -> str:
    """What the person was answered, and the newest card as it stands now."""
    polls = [message for message in world.stage.recorder.messages.values() if "[1]" in message.text]
    newest = max(polls, key=lambda message: message.order)
    cards = [text_of(Reply(message.view.blocks)) for message in polls]
    return "\n".join((step.text, newest.text, *cards))
