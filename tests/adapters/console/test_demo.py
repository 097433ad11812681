"""The `convenor demo` command: its script, duration and output."""

from datetime import timedelta
from pathlib import Path

import pytest

from adapters.console.demo import DEMO_START_TIME, load_demo_script, parse_demo_script, run_demo
from adapters.console.play import run_script_line
from adapters.console.simulation import Simulation, StepResult
from adapters.console.users import ConsoleUsers
from bot.app import arguments
from bot.rendering.text_width import display_width
from bot.system import VirtualClock
from tests.support.harness import World
from tests.support.processes.program import run_convenor


@pytest.mark.slow
@pytest.mark.parametrize("language", ["en", "fr"])
async def test_every_step_succeeds_and_produces_its_excerpts(pooled_database_url: str, language: str) -> None:
    world = World(pooled_database_url)
    simulation = Simulation(
        world.simulation.app_factory, VirtualClock(DEMO_START_TIME), users=ConsoleUsers(locale=language)
    )
    await simulation.open()
    last: StepResult | None = None
    for scene in parse_demo_script(load_demo_script(language)):
        if scene.script_line is not None:
            last = await run_script_line(simulation, scene.script_line)
            assert last.is_successful, last
        for pick in scene.output_excerpt_selectors:
            assert last is not None
            assert pick.find_paragraph(last) is not None, (pick, last)
    await simulation.close()
    assert simulation.clock.now() - DEMO_START_TIME >= timedelta(days=14)


async def test_demo_lasts_under_a_minute_and_fits_120_lines_of_78_columns(pooled_database_url: str) -> None:
    pauses: list[float] = []
    output: list[str] = []

    async def sleep(seconds: float) -> None:
        pauses.append(seconds)

    build = World(pooled_database_url).simulation.app_factory
    await run_demo(build, VirtualClock(DEMO_START_TIME), output.append, pauses=True, bold=False, sleep=sleep)
    assert 25 < sum(pauses) < 60
    lines = "".join(output).split("\n")
    assert "".join(output).count("Your week in") == 1
    digest = "".join(output).partition("Your week in")[2]
    assert digest.index("Overdue") < digest.index("Done"), "what is overdue must not seem to be done"
    assert len(lines) <= 120
    assert max(map(display_width, lines)) <= 78
    assert ["", ""] not in [lines[index : index + 2] for index in range(len(lines) - 1)]


@pytest.mark.slow
def test_suggested_commands_match_the_installation(tmp_path: Path) -> None:
    assert "  make run " in run_convenor("demo", folder=tmp_path, PATH=str(tmp_path)).stdout
    (tmp_path / "convenor").touch(0o755)
    assert "  convenor run " in run_convenor("demo", folder=tmp_path, PATH=str(tmp_path)).stdout


def test_demo_runs_without_a_terminal_and_leaves_no_files(tmp_path: Path) -> None:
    assert arguments.parse_arguments(["demo", "--fast"]).fast, "the same for those who watch"
    process = run_convenor("demo", folder=tmp_path)
    assert (process.returncode, process.stderr) == (0, "")
    assert "Passed" in process.stdout
    assert "intact" in process.stdout
    assert "What to try next" in process.stdout
    assert "\x1b" not in process.stdout
    assert list(tmp_path.iterdir()) == []
