"""Generator of the documentation's terminal pictures, drawn from the console's real output.

Each `.play` script in this directory is run on a fresh database and saved as an `.svg` file beside it. Run
the generator with `.venv/bin/python -m docs.pictures.make`.
"""  # noqa: INP001 - docs is not a package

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

from adapters.console.layout import transcript
from adapters.console.play import perform
from adapters.console.script import Says, parse_script
from adapters.console.simulation import Simulation, StepResult
from adapters.console.users import MAIN
from bot.app.bootstrap import App, build
from bot.frozen import frozen
from bot.models.interactions import MessageContent
from bot.ports import Clock, Gateway
from bot.rendering.text_width import display_width
from bot.system import VirtualClock

FOLDER = Path(__file__).parent
START = datetime(2026, 12, 1, 9, 0, tzinfo=UTC)
FONT = "ui-monospace, SFMono-Regular, Menlo, Consolas, 'DejaVu Sans Mono', 'Liberation Mono', monospace"
SIZE, ADVANCE, LINE = 14, 8.4, 19
"""The font metrics, in pixels."""
EDGE, BAR = 22, 36
"""The space around the text and the height of the title bar, in pixels."""
LEFT_OUT = "  …"
"""The line that replaces output which is not drawn."""


class Draws(StrEnum):
    """How much of a script's step is drawn: nothing, its input, also the reply, or also the posts."""

    NOTHING = "nothing"
    WORDS = "words"
    ANSWERS = "answers"
    POSTS = "posts"


class Ink(StrEnum):
    """The colours of terminal text. Each has a contrast of at least 7:1, and none carries meaning alone."""

    TYPED = "#f2d08a"
    SAID = "#e6e9ee"
    PLACE = "#a9b7c9"


BACKGROUND, FRAME, LIGHT = "#14181f", "#262e3a", "#5c6878"


@frozen
class Drawn:
    """One line of terminal text and its colour."""

    text: str
    ink: Ink


def main() -> None:
    """Write the picture of every `.play` script."""
    for play in sorted(FOLDER.glob("*.play")):
        play.with_suffix(".svg").write_text(draw(play), encoding="utf-8")
        print(f"drawn: {play.with_suffix('.svg').name}")


def draw(play: Path) -> str:
    """Run a `.play` script and render its transcript as SVG."""
    command = f"$ convenor play docs/pictures/{play.name} --start {START:%Y-%m-%dT%H:%MZ}"
    script = play.read_text(encoding="utf-8")
    title = script.partition("\n")[0].removeprefix("# ")
    lines = asyncio.run(_played(script))
    return _svg(title, [Drawn(command, Ink.TYPED), *lines])


def text_of(picture: str) -> list[str]:
    """Extract the lines of text from a terminal picture."""
    return [unescape(line) for line in re.findall(r"<text [^>]*>(.*?)</text>", picture)]


@asynccontextmanager
async def staged() -> AsyncIterator[Simulation]:
    """Yield a simulation with an empty temporary database and a virtual clock."""
    with tempfile.TemporaryDirectory() as folder:

        def make_app(gateways: Mapping[str, Gateway], clock: Clock) -> App:
            return build(f"sqlite:///{folder}/picture.db", gateways, clock=clock, card_rest=timedelta(0))

        simulation = Simulation(make_app, VirtualClock(START))
        await simulation.open()
        try:
            yield simulation
        finally:
            await simulation.close()


async def with_a_card(stage: Simulation) -> MessageContent:
    """Create a group with a poll in which four members have voted, and return the poll's card."""
    for command in (
        '/group create "Internet Access WG" rules:balanced',
        "/member import @ana, technical community | @ben, government | @chloe, government | @diego, private sector",
        "/member import @esra, private sector | @femi, civil society | @gita, civil society",
        '/poll open "Send the draft report to the board?" closes:"in 7 days"',
    ):
        await stage.says("ana", command, MAIN)
    for name in ("ana", "ben", "chloe", "diego"):
        await stage.presses(name, "Yes", "P-1")
    return next(message.view for message in stage.recorder.messages.values() if "P-1" in message.text)


async def _played(script: str) -> list[Drawn]:
    async with staged() as simulation:
        return [line async for line in _lines(simulation, script)]


async def _lines(stage: Simulation, script: str) -> AsyncIterator[Drawn]:
    detail = last_detail = Draws.POSTS
    has_omitted = False
    for source_line in script.split("\n"):
        if directive := re.fullmatch(r"# picture: (\w+)", source_line):
            detail = Draws(directive[1])
        for line in parse_script(source_line)[0]:
            step = await perform(stage, line)
            visible = _shown(step, detail)
            if visible is not None:
                if has_omitted and detail is not last_detail:
                    yield Drawn(LEFT_OUT, Ink.PLACE)
                    has_omitted = False
                last_detail = detail
                channel = line.channel if isinstance(line, Says) else MAIN
                for text in transcript(visible, channel, first=False).removesuffix("\n").split("\n"):
                    yield Drawn(text, _ink(text))
            has_omitted = has_omitted or visible != step


def _shown(step: StepResult, draws: Draws) -> StepResult | None:
    """Return the part of a step's result that is drawn, or None if the step is hidden."""
    match draws:
        case Draws.NOTHING:
            return None
        case Draws.WORDS:
            return replace(step, text="", posts=())
        case Draws.ANSWERS:
            return replace(step, posts=())
        case Draws.POSTS:
            return replace(step, posts=tuple(post for post in step.posts if not post.edited))


def _ink(text: str) -> Ink:
    """Choose a line's colour from its indentation, which marks it as input, a location or output."""
    margin = len(text) - len(text.lstrip(" "))
    return Ink.TYPED if margin == 0 else Ink.PLACE if margin == 2 else Ink.SAID


def _svg(title: str, lines: Sequence[Drawn]) -> str:
    """Render a terminal window, with its title and full text available to screen readers."""
    width = round(max(display_width(line.text) for line in lines) * ADVANCE + 2 * EDGE)
    height = BAR + len(lines) * LINE + 2 * EDGE - (LINE - SIZE)
    description = "\n".join(line.text for line in lines)
    rows = [
        f'<text x="{EDGE + margin * ADVANCE:g}" y="{BAR + EDGE + SIZE - 2 + number * LINE}" fill="{line.ink}"'
        f' textLength="{display_width(text) * ADVANCE:g}">{escape(text, quote=False)}</text>'
        for number, line in enumerate(lines)
        if (text := line.text.strip(" "))
        for margin in [len(line.text) - len(line.text.lstrip(" "))]
    ]
    window_buttons = [
        f'<circle cx="{EDGE + index * 20}" cy="{BAR / 2:g}" r="6" fill="{LIGHT}"/>' for index in range(3)
    ]
    opening_tag = (
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}"'
        f' viewBox="0 0 {width} {height}" role="img" aria-labelledby="title desc"'
        f' font-family="{FONT}" font-size="{SIZE}" xml:space="preserve">'
    )
    accessible_text = (
        f'<title id="title">{escape(title, quote=False)}</title>',
        f'<desc id="desc">{escape(description, quote=False)}</desc>',
    )
    frame = (
        "<style>text {white-space: pre}</style>",  # Chromium does not inherit `xml:space`.
        f'<rect width="{width}" height="{height}" rx="10" fill="{BACKGROUND}"/>',
        f'<path d="M0 {BAR}V10a10 10 0 0 1 10-10H{width - 10}a10 10 0 0 1 10 10V{BAR}z" fill="{FRAME}"/>',
    )
    return "\n".join((opening_tag, *accessible_text, *frame, *window_buttons, *rows, "</svg>\n"))


if __name__ == "__main__":
    main()
