"""The scripts in tests/data/published-rules run as their `# refused:` and `# shown:` comments say."""

import re
from pathlib import Path

import pytest

from adapters.console.play import run_script_line
from adapters.console.script import parse_script
from adapters.console.simulation import StepResult
from bot.contracts.interactions import Reply
from tests.support.harness import World, format_response

pytestmark = pytest.mark.all_modules

SCRIPTS = {
    play.stem: play.read_text("utf-8").splitlines()
    for play in (Path(__file__).parents[4] / "tests" / "data" / "published-rules").glob("*.play")
}


@pytest.mark.slow
@pytest.mark.parametrize("name", SCRIPTS)
async def test_published_rules_script_matches_its_annotations(world: World, name: str) -> None:
    step: StepResult | None = None
    expected_code = ""
    for number, text in enumerate([*SCRIPTS[name], "# end"], 1):
        if match := re.fullmatch(r"# (refused|shown): (.+)", text):
            assert step is not None
            if match[1] == "refused":
                expected_code = match[2]
            else:
                assert match[2] in get_visible_text(world, step), f"line {number}: {step}"
            continue
        lines, errors = parse_script(text)
        assert not errors, f"line {number}: {errors}"
        if not lines and text != "# end":
            continue
        if step is not None:
            assert (step.error_code.value if step.error_code else "") == expected_code, f"before line {number}: {step}"
        expected_code = ""
        for line in lines:
            step = await run_script_line(world.simulation, line)


def get_visible_text(world: World, step: StepResult) -> str:
    """Return the step's reply and the current text of all messages with buttons."""
    polls = [message for message in world.simulation.recorder.messages.values() if "[1]" in message.text]
    newest = max(polls, key=lambda message: message.sequence_number)
    cards = [format_response(Reply(message.content.blocks)) for message in polls]
    return "\n".join((step.text, newest.text, *cards))
