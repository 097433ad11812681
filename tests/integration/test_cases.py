"""Every conversation in `tests/data/cases` runs as its comments say.

A case is a script for `convenor play`. `# start:` sets the clock, and these comments check the step before them:

- `# ok` and `# refused` say how it ends.
- `# want:` is a regular expression that its reply and posts must match, and `# not:` one that they must not.

Each post is prefixed with its channel, as in `dm:ben: Reminder…`. Case is ignored, and a dot matches a line break.
"""

import re
from datetime import datetime
from pathlib import Path

import pytest

from adapters.console.play import run_script_line
from adapters.console.script import parse_script
from tests.support.harness import World

FOLDER = Path(__file__).parents[1] / "data" / "cases"
CASES = {path.stem: path.read_text(encoding="utf-8") for path in sorted(FOLDER.glob("*.play"))}
ON_POSTGRES = (
    "a-heading-is-not-a-member",
    "a-number-is-not-a-time",
    "options-that-are-sentences",
    "declining-one-week",
    "a-facilitator-after-the-holiday",
    "every-series-follows-the-zone",
    "the-reminder-outlives-its-author",
    "undo-of-a-decline-accepts-nothing",
)


@pytest.mark.parametrize(
    "name", [pytest.param(name, marks=[pytest.mark.postgres] if name in ON_POSTGRES else []) for name in CASES]
)
async def test_case_matches_its_annotations(world: World, name: str) -> None:
    assert re.search(r"^# (ok|refused|want|not)\b", CASES[name], re.MULTILINE), "the case checks nothing"
    is_successful = True
    output = ""
    for number, text in enumerate(CASES[name].splitlines(), 1):
        keyword, _, value = text.partition(": ")
        context = f"{name}.play:{number}: {text}\n{output}"
        if keyword == "# start":
            await world.advance_to(datetime.fromisoformat(value))
        elif keyword in ("# ok", "# refused"):
            assert is_successful == (keyword == "# ok"), context
        elif keyword in ("# want", "# not"):
            assert bool(re.search(value, output, re.IGNORECASE | re.DOTALL)) == (keyword == "# want"), context
        lines, errors = parse_script(text)
        assert not errors, context
        for line in lines:
            step = await run_script_line(world.simulation, line)
            is_successful = step.is_successful
            output = "\n".join([step.text, *(f"{post.channel_name}: {post.text}" for post in step.posts)]).strip()
