"""`convenor demo`, which tells the story of the demo's tour in the terminal.

Every command is really executed, but only selected output is shown.
"""

import asyncio
import shutil
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass, field
from datetime import UTC, datetime
from pathlib import Path

from adapters.console.layout import REPLY_INDENT_COLUMNS, indent_text, wrap_text
from adapters.console.play import run_script_line
from adapters.console.script import ClickLine, CommandLine, ScriptLine, WaitLine, parse_script
from adapters.console.simulation import AppFactory, Simulation, StepResult
from adapters.console.users import ConsoleUsers
from bot.contracts.interactions import UserLocale
from bot.frozen import frozen
from bot.i18n import LazyText, ShortDateTime, Text
from bot.rendering.formatter import format_plain_text, format_short_date
from bot.rendering.text_width import PAGE_WIDTH
from bot.system import VirtualClock

DEMO_SCRIPT_PATH = Path(__file__).with_name("demo.txt")
DEMO_START_TIME = datetime(2027, 1, 4, 9, 0, tzinfo=UTC)
PRIVATE_REPLY_CHANNEL_NAME = "me"
"""The channel name with which an excerpt selects the private reply to a command."""

READING_CHARACTERS_PER_SECOND = 110.0
"""The assumed reading speed."""
MAX_READING_PAUSE_SECONDS = 3.0
MIN_READING_PAUSE_SECONDS = 0.3

ANSI_BOLD = "\x1b[1m"
ANSI_RESET = "\x1b[0m"


@frozen
class ExcerptSelector:
    """A selector for the paragraph of a channel's output that contains a phrase."""

    channel_name: str
    search_phrase: str

    def find_paragraph(self, step: StepResult) -> str | None:
        """Return the first matching paragraph of the step's reply or newest posts, or None."""
        texts = [step.text] if self.channel_name == PRIVATE_REPLY_CHANNEL_NAME else []
        texts += [post.text for post in reversed(step.posts) if post.channel_name == self.channel_name]
        paragraphs = [paragraph for text in texts for paragraph in text.split("\n\n")]
        return next((paragraph for paragraph in paragraphs if self.search_phrase in paragraph), None)


@dataclass(slots=True)
class DemoScene:
    """One unit of the demo script: either narration, or a line to run."""

    narration: str = ""
    script_line: ScriptLine | None = None
    is_input_shown: bool = True
    output_excerpt_selectors: list[ExcerptSelector] = field(default_factory=list)
    """The parts of the latest line's output to show."""


def load_demo_script(language: str) -> str:
    """Read the demo script in a language, falling back to English."""
    translation = DEMO_SCRIPT_PATH.with_name(f"demo.{language}.txt")
    return (translation if translation.exists() else DEMO_SCRIPT_PATH).read_text("utf-8")


def parse_demo_script(text: str) -> list[DemoScene]:
    """Parse a demo script into scenes.

    Raises:
        ScriptSyntaxError: A line is invalid.
    """
    parsed: list[DemoScene] = []
    paragraph: list[str] = []
    for raw in text.split("\n"):
        if raw.startswith(">"):
            paragraph.append(raw[1:].strip())
            continue
        if paragraph:
            parsed.append(DemoScene(narration=" ".join(paragraph)))
            paragraph = []
        if raw.startswith("?"):
            channel, _, phrase = raw[1:].partition("|")
            parsed[-1].output_excerpt_selectors.append(ExcerptSelector(channel.strip(), phrase.strip()))
        elif raw and not raw.startswith("#"):
            lines, errors = parse_script(raw.removeprefix("~"))
            if errors:
                raise errors[0][1]
            parsed.extend(DemoScene(script_line=line, is_input_shown=raw[0] != "~") for line in lines)
    return parsed


async def run_demo(
    build: AppFactory,
    clock: VirtualClock,
    write: Callable[[str], None],
    *,
    pauses: bool,
    bold: bool,
    language: str = "en",
    sleep: Callable[[float], Awaitable[None]] = asyncio.sleep,
) -> None:
    """Run the demo and write its output.

    Args:
        build: Builds the application.
        clock: The virtual clock to run on.
        write: Receives the output.
        pauses: Whether to pause so that the user can read along.
        bold: Whether to show the characters' input in bold.
        language: The language of the script and the output.
        sleep: Waits for a number of seconds.
    """
    simulation = Simulation(build, clock, users=ConsoleUsers(locale=language))
    narrator = _Narrator(write, pauses, bold, UserLocale(language), sleep)
    last_step: StepResult | None = None
    try:
        await simulation.open()
        for scene in parse_demo_script(load_demo_script(language)):
            if scene.narration:
                await narrator.show_narration(scene.narration)
            if scene.script_line is not None:
                if isinstance(scene.script_line, CommandLine | ClickLine) and scene.is_input_shown:
                    await narrator.show_input(scene.script_line)
                last_step = await run_script_line(simulation, scene.script_line)
                if isinstance(scene.script_line, WaitLine):
                    await narrator.show_date(last_step)
            if last_step is not None:
                await narrator.show_excerpts(scene.output_excerpt_selectors, last_step)
        narrator.show_next_step()
    finally:
        await simulation.close()


@dataclass(slots=True)
class _Narrator:
    out: Callable[[str], None]
    pauses: bool
    bold: bool
    locale: UserLocale
    sleep: Callable[[float], Awaitable[None]]
    _is_after_blank_line: bool = True

    async def show_narration(self, text: str) -> None:
        self._ensure_blank_line()
        self.write(f"{wrap_text(text)}\n")
        self._ensure_blank_line()
        await self._pause_for_reading(text)

    async def show_input(self, line: CommandLine | ClickLine) -> None:
        text = wrap_text(f"{line.user_name}: {line.text}")
        self.write(f"{ANSI_BOLD}{text}{ANSI_RESET}\n" if self.bold else f"{text}\n")
        await self._pause_for_reading(line.text)

    async def show_date(self, step: StepResult) -> None:
        self._ensure_blank_line()
        self.write(
            f"{f'- {format_short_date(ShortDateTime(step.finished_at), self.locale)} -':^{PAGE_WIDTH}}".rstrip() + "\n"
        )
        self._ensure_blank_line()
        await self._pause(2 * MIN_READING_PAUSE_SECONDS)

    async def show_excerpts(self, excerpts: Sequence[ExcerptSelector], step: StepResult) -> None:
        channel = PRIVATE_REPLY_CHANNEL_NAME
        for excerpt in excerpts:
            text = excerpt.find_paragraph(step)
            if text is None:
                continue
            if excerpt.channel_name != channel:
                channel = excerpt.channel_name
                private, _, name = channel.rpartition(":")
                heading = (
                    Text("Direct message to {name}:", name=name) if private else Text("In {channel}:", channel=name)
                )
                self.write(f"  {self._format(heading)}\n")
            self.write(f"{indent_text(text, REPLY_INDENT_COLUMNS)}\n")
            await self._pause_for_reading(text)
        if excerpts:
            self._ensure_blank_line()

    def show_next_step(self) -> None:
        # A checkout has no `convenor` on the path, and an installed program has no Makefile.
        command = "convenor run" if shutil.which("convenor") else "make run"
        self._ensure_blank_line()
        self.write(f"{self._format(Text('What to try next:'))}\n\n")
        self.write(f"  {command}   {self._format(Text('opens a demo group in your browser'))}\n")

    def _format(self, text: LazyText) -> str:
        return format_plain_text(text, self.locale)

    def write(self, text: str) -> None:
        self.out(text)
        self._is_after_blank_line = text == "\n"

    def _ensure_blank_line(self) -> None:
        if not self._is_after_blank_line:
            self.write("\n")

    async def _pause_for_reading(self, text: str) -> None:
        await self._pause(
            min(
                MIN_READING_PAUSE_SECONDS + len(text) / READING_CHARACTERS_PER_SECOND,
                MAX_READING_PAUSE_SECONDS,
            )
        )

    async def _pause(self, seconds: float) -> None:
        if self.pauses:
            await self.sleep(seconds)
