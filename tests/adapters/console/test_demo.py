"""`convenor demo`: what it shows really happens, and it takes about a minute."""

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
    stage = Simulation(world.stage.build, VirtualClock(START), callers=ConsoleUsers(locale=language))
    await stage.open()
    last: StepResult | None = None
    for scene in scenes(story(language)):
        if scene.line is not None:
            last = await perform(stage, scene.line)
            assert last.ok, last
        for pick in scene.picks:
            assert last is not None
            assert pick.found_in(last) is not None, (pick, last)
    await stage.close()
    assert stage.clock.now() - START >= timedelta(days=28)


async def test_it_takes_about_a_minute_and_fits_a_narrow_terminal(story_url: str) -> None:
    slept: list[float] = []
    shown: list[str] = []

    async def sleep(seconds: float) -> None:
        slept.append(seconds)

    build = World(story_url).stage.build
    await show(build, VirtualClock(START), shown.append, pauses=True, bold=False, sleep=sleep)
    assert 45 < sum(slept) < 80
    lines = "".join(shown).split("\n")
    assert max(map(display_width, lines)) <= 78
    assert ["", ""] not in [lines[place : place + 2] for place in range(len(lines) - 1)]


def test_it_suggests_commands_that_work_for_this_installation(tmp_path: Path) -> None:
    assert "  make run " in convenor("demo", folder=tmp_path, PATH=str(tmp_path)).stdout
    (tmp_path / "convenor").touch(0o755)
    assert "  convenor run " in convenor("demo", folder=tmp_path, PATH=str(tmp_path)).stdout


def test_where_nobody_watches_it_does_not_wait(tmp_path: Path) -> None:
    assert arguments.read(["demo", "--fast"]).fast, "the same for those who watch"
    done = convenor("demo", folder=tmp_path)
    assert (done.returncode, done.stderr) == (0, "")
    assert "Did not pass:" in done.stdout
    assert "fit together" in done.stdout
    assert "Three things to try now" in done.stdout
    assert "\x1b" not in done.stdout
    assert list(tmp_path.iterdir()) == []
