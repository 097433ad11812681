"""The `convenor demo` command: its script, duration and output."""

from __future__ import annotations

from datetime import timedelta
from pathlib import Path

import pytest

from adapters.console.demo import START, scenes, show, story
from adapters.console.play import perform
from adapters.console.simulation import Simulation, StepResult
from adapters.console.users import ConsoleUsers
from bot.app import arguments
from bot.rendering.text_width import display_width
from bot.system import VirtualClock
from tests.support.harness import World
from tests.support.program import convenor


@pytest.mark.parametrize("language", ["en", "fr"])
async def test_every_step_is_accepted_and_everything_to_be_shown_is_there(
    story_url: str, language: str
) -> None:
    world = World(story_url)
    simulation = Simulation(world.stage.build, VirtualClock(START), callers=ConsoleUsers(locale=language))
    await simulation.open()
    last: StepResult | None = None
    for scene in scenes(story(language)):
        if scene.line is not None:
            last = await perform(simulation, scene.line)
            assert last.ok, last
        for pick in scene.picks:
            assert last is not None
            assert pick.found_in(last) is not None, (pick, last)
    await simulation.close()
    assert simulation.clock.now() - START >= timedelta(days=28)


async def test_it_takes_about_a_minute_and_fits_a_narrow_terminal(story_url: str) -> None:
    pauses: list[float] = []
    output: list[str] = []

    async def sleep(seconds: float) -> None:
        pauses.append(seconds)

    build = World(story_url).stage.build
    await show(build, VirtualClock(START), output.append, pauses=True, bold=False, sleep=sleep)
    assert 45 < sum(pauses) < 80
    lines = "".join(output).split("\n")
    assert max(map(display_width, lines)) <= 78
    assert ["", ""] not in [lines[index : index + 2] for index in range(len(lines) - 1)]


def test_it_suggests_commands_that_work_for_this_installation(tmp_path: Path) -> None:
    assert "  make run " in convenor("demo", folder=tmp_path, PATH=str(tmp_path)).stdout
    (tmp_path / "convenor").touch(0o755)
    assert "  convenor run " in convenor("demo", folder=tmp_path, PATH=str(tmp_path)).stdout


def test_where_nobody_watches_it_does_not_wait(tmp_path: Path) -> None:
    assert arguments.read(["demo", "--fast"]).fast, "the same for those who watch"
    process = convenor("demo", folder=tmp_path)
    assert (process.returncode, process.stderr) == (0, "")
    assert "Did not pass:" in process.stdout
    assert "fit together" in process.stdout
    assert "Three things to try now" in process.stdout
    assert "\x1b" not in process.stdout
    assert list(tmp_path.iterdir()) == []
