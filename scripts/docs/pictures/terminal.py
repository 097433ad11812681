"""Generator of the documentation's terminal pictures, drawn from the console's real output.

Each `.play` script in this directory is run on a fresh database and saved as an `.svg` file. Run
the generator with `.venv/bin/python -m scripts.docs.pictures.terminal`.
"""

from __future__ import annotations

import asyncio
import re
import tempfile
from collections.abc import AsyncIterator, Mapping, Sequence
from contextlib import asynccontextmanager
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from enum import StrEnum
from html import escape, unescape
from pathlib import Path

from adapters.console.layout import format_transcript_step
from adapters.console.play import run_script_line
from adapters.console.script import CommandLine, parse_script
from adapters.console.simulation import Simulation, StepResult
from adapters.console.users import MAIN_CHANNEL
from bot.app.bootstrap import App, build_app
from bot.contracts.interactions import MessageContent
from bot.frozen import frozen
from bot.ports.clock import Clock
from bot.ports.gateways import Gateway
from bot.rendering.text_width import display_width
from bot.system import VirtualClock
from tests.support.docs.documents import ROOT

SCRIPTS_DIR = Path(__file__).parent
PICTURES_DIR = ROOT / "docs" / "pictures"
START_TIME = datetime(2026, 12, 1, 9, 0, tzinfo=UTC)
FONT = "ui-monospace, SFMono-Regular, Menlo, Consolas, 'DejaVu Sans Mono', 'Liberation Mono', monospace"
FONT_SIZE, CHAR_WIDTH, LINE_HEIGHT = 14, 8.4, 19
"""The font metrics, in pixels."""
PADDING, TITLE_BAR_HEIGHT = 22, 36
"""The space around the text and the height of the title bar, in pixels."""
OMISSION_MARKER = "  …"
"""The line that replaces output which is not drawn."""


class DetailLevel(StrEnum):
    """How much of a script's step is drawn: nothing, its input, also the reply, or also the posts."""

    NOTHING = "nothing"
    INPUT = "words"
    REPLIES = "answers"
    POSTS = "posts"


class TextColor(StrEnum):
    """The colours of terminal text. Each has a contrast of at least 7:1, and none carries meaning alone."""

    INPUT = "#f2d08a"
    OUTPUT = "#e6e9ee"
    LOCATION = "#a9b7c9"


BACKGROUND_COLOR, TITLE_BAR_COLOR, WINDOW_BUTTON_COLOR = "#14181f", "#262e3a", "#5c6878"


@frozen
class TerminalLine:
    """One line of terminal text and its colour."""

    text: str
    color: TextColor


def main() -> None:
    """Write the picture of every `.play` script."""
    for play in sorted(SCRIPTS_DIR.glob("*.play")):
        get_picture_path(play).write_text(render_terminal_picture(play), encoding="utf-8")
        print(f"drawn: {get_picture_path(play).name}")


def get_picture_path(script_path: Path) -> Path:
    """Return the file in which the picture of a script is saved."""
    return PICTURES_DIR / f"{script_path.stem}.svg"


def render_terminal_picture(script_path: Path) -> str:
    """Run a `.play` script and render its transcript as SVG."""
    command = f"$ convenor play {script_path.name} --start {START_TIME:%Y-%m-%dT%H:%MZ}"
    script = script_path.read_text(encoding="utf-8")
    title = script.partition("\n")[0].removeprefix("# ")
    lines = asyncio.run(_run_script(script))
    return _render_svg(title, [TerminalLine(command, TextColor.INPUT), *lines])


def extract_terminal_lines(svg: str) -> list[str]:
    """Extract the lines of text from a terminal picture."""
    return [unescape(line) for line in re.findall(r"<text [^>]*>(.*?)</text>", svg)]


@asynccontextmanager
async def open_simulation() -> AsyncIterator[Simulation]:
    """Yield a simulation with an empty temporary database and a virtual clock."""
    with tempfile.TemporaryDirectory() as folder:

        def make_app(gateways: Mapping[str, Gateway], clock: Clock) -> App:
            return build_app(
                f"sqlite:///{folder}/picture.db",
                gateways,
                clock=clock,
                card_edit_interval=timedelta(0),
                all_modules=True,
            )

        simulation = Simulation(make_app, VirtualClock(START_TIME))
        await simulation.open()
        try:
            yield simulation
        finally:
            await simulation.close()


async def create_sample_poll(simulation: Simulation) -> MessageContent:
    """Create the demo's group with the README's poll, in which nine members have voted, and return its card."""
    for command in (
        '/group create "Rural Access WG" rules:balanced',
        '/charter propose balanced overrides:"visibility=open" confirmed:yes',
        '/member join "civil society"',
        '/member add @Luz @Priya @Eva @Zawadi "civil society"',
        "/member add @Farid @Ivo @Nia @Omar government",
        '/member add @Ada @Tomas @Rui "private sector"',
        '/member add @Kwabena @Sam @Hana @Lin "technical community"',
        '/poll "Publish the pilot report?" friday',
    ):
        result = await simulation.send_command("Amina", command, MAIN_CHANNEL)
        assert result.is_successful, f"{command}\n{result.text}"
    for name in ("Amina", "Luz", "Priya", "Ivo", "Nia", "Ada", "Sam", "Hana"):
        await simulation.send_command(name, "/vote P-1 yes", MAIN_CHANNEL)
    await simulation.send_command("Lin", "/vote P-1 no", MAIN_CHANNEL)
    return next(message.content for message in simulation.recorder.messages.values() if "P-1" in message.text)


async def _run_script(script: str) -> list[TerminalLine]:
    async with open_simulation() as simulation:
        return [line async for line in _iter_terminal_lines(simulation, script)]


async def _iter_terminal_lines(simulation: Simulation, script: str) -> AsyncIterator[TerminalLine]:
    detail = last_detail = DetailLevel.POSTS
    has_omitted = False
    for source_line in script.split("\n"):
        if directive := re.fullmatch(r"# picture: (\w+)", source_line):
            detail = DetailLevel(directive[1])
        for line in parse_script(source_line)[0]:
            step = await run_script_line(simulation, line)
            visible = _filter_step(step, detail)
            if visible is not None:
                if has_omitted and detail is not last_detail:
                    yield TerminalLine(OMISSION_MARKER, TextColor.LOCATION)
                    has_omitted = False
                last_detail = detail
                channel = line.channel_name if isinstance(line, CommandLine) else MAIN_CHANNEL
                for text in format_transcript_step(visible, channel, is_first=False).removesuffix("\n").split("\n"):
                    yield TerminalLine(text, _choose_color(text))
            has_omitted = has_omitted or visible != step


def _filter_step(step: StepResult, detail: DetailLevel) -> StepResult | None:
    """Return the part of a step's result that is drawn, or None if the step is hidden."""
    match detail:
        case DetailLevel.NOTHING:
            return None
        case DetailLevel.INPUT:
            return replace(step, text="", posts=())
        case DetailLevel.REPLIES:
            return replace(step, posts=())
        case DetailLevel.POSTS:
            return replace(step, posts=tuple(post for post in step.posts if not post.is_edited))


def _choose_color(text: str) -> TextColor:
    """Choose a line's colour from its indentation, which marks it as input, a location or output."""
    margin = len(text) - len(text.lstrip(" "))
    return TextColor.INPUT if margin == 0 else TextColor.LOCATION if margin == 2 else TextColor.OUTPUT


def _render_svg(title: str, lines: Sequence[TerminalLine]) -> str:
    """Render a terminal window, with its title and full text available to screen readers."""
    width = round(max(display_width(line.text) for line in lines) * CHAR_WIDTH + 2 * PADDING)
    height = TITLE_BAR_HEIGHT + len(lines) * LINE_HEIGHT + 2 * PADDING - (LINE_HEIGHT - FONT_SIZE)
    description = "\n".join(line.text for line in lines)
    rows = [
        f'<text x="{PADDING + margin * CHAR_WIDTH:g}"'
        f' y="{TITLE_BAR_HEIGHT + PADDING + FONT_SIZE - 2 + number * LINE_HEIGHT}" fill="{line.color}"'
        f' textLength="{display_width(text) * CHAR_WIDTH:g}">{escape(text, quote=False)}</text>'
        for number, line in enumerate(lines)
        if (text := line.text.strip(" "))
        for margin in [len(line.text) - len(line.text.lstrip(" "))]
    ]
    window_buttons = [
        f'<circle cx="{PADDING + index * 20}" cy="{TITLE_BAR_HEIGHT / 2:g}" r="6" fill="{WINDOW_BUTTON_COLOR}"/>'
        for index in range(3)
    ]
    opening_tag = (
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}"'
        f' viewBox="0 0 {width} {height}" role="img" aria-labelledby="title desc"'
        f' font-family="{FONT}" font-size="{FONT_SIZE}" xml:space="preserve">'
    )
    accessible_text = (
        f'<title id="title">{escape(title, quote=False)}</title>',
        f'<desc id="desc">{escape(description, quote=False)}</desc>',
    )
    frame = (
        "<style>text {white-space: pre}</style>",  # Chromium does not inherit `xml:space`.
        f'<rect width="{width}" height="{height}" rx="10" fill="{BACKGROUND_COLOR}"/>',
        (
            f'<path d="M0 {TITLE_BAR_HEIGHT}V10a10 10 0 0 1 10-10H{width - 10}a10 10 0 0 1 10 10V{TITLE_BAR_HEIGHT}z"'
            f' fill="{TITLE_BAR_COLOR}"/>'
        ),
    )
    return "\n".join((opening_tag, *accessible_text, *frame, *window_buttons, *rows, "</svg>\n"))


if __name__ == "__main__":
    main()
