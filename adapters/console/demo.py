"""`convenor demo`, which replays a month of a small working group in about a minute.

Every command is really executed, but only selected output is shown.
"""

from __future__ import annotations

import asyncio
import shutil
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass, field
from datetime import UTC, datetime
from pathlib import Path

from adapters.console.layout import MARGIN, fold, indented
from adapters.console.play import perform
from adapters.console.script import Line, Passes, Presses, Says, parse_script
from adapters.console.simulation import Build, Simulation, StepResult
from adapters.console.users import ConsoleUsers
from bot.frozen import frozen
from bot.i18n import Code, LazyText, ShortDateTime, Text
from bot.models.interactions import UserLocale
from bot.rendering.formatter import PlainMarkup, format_short_date, format_text
from bot.rendering.text_width import WIDTH, display_width, padded
from bot.system import VirtualClock

SCRIPT = Path(__file__).with_name("demo.txt")
START = datetime(2027, 3, 1, 9, 0, tzinfo=UTC)
ME = "me"
"""The channel name with which an excerpt selects the private reply to a command."""

READS = 110.0
"""The assumed reading speed."""
LONGEST = 3.0
BREATH = 0.3

BOLD, PLAIN = "\x1b[1m", "\x1b[0m"


def _list_next_steps() -> list[tuple[Code, Text]]:
    """List commands to try. A checkout has no `convenor` on the path, and an installed program has no Makefile."""
    is_installed = shutil.which("convenor") is not None
    run, program = ("convenor run", "convenor") if is_installed else ("make run", ".venv/bin/convenor")
    return [
        (Code(run), Text("opens such a group in your browser")),
        (Code(f"{program} console"), Text("opens Convenor in this terminal")),
        (Code(Text('/group create "Tea Club"')), Text("there, starts a group of your own")),
    ]


@frozen
class Pick:
    """A selector for the paragraph of a channel's output that contains a phrase."""

    channel: str
    words: str

    def found_in(self, step: StepResult) -> str | None:
        """Return the first matching paragraph of the step's reply or newest posts, or None."""
        texts = [step.text] if self.channel == ME else []
        texts += [post.text for post in reversed(step.posts) if post.channel == self.channel]
        paragraphs = [paragraph for text in texts for paragraph in text.split("\n\n")]
        return next((paragraph for paragraph in paragraphs if self.words in paragraph), None)


@dataclass(slots=True)
class Scene:
    """One unit of the demo script: either narration, or a line to run."""

    told: str = ""
    line: Line | None = None
    shown: bool = True
    picks: list[Pick] = field(default_factory=list)
    """The parts of the latest line's output to show."""


def story(language: str) -> str:
    """Read the demo script in a language, falling back to English."""
    translation = SCRIPT.with_name(f"demo.{language}.txt")
    return (translation if translation.exists() else SCRIPT).read_text("utf-8")


def scenes(text: str) -> list[Scene]:
    """Parse a demo script into scenes.

    Raises:
        ScriptSyntaxError: A line is invalid.
    """
    parsed: list[Scene] = []
    paragraph: list[str] = []
    for raw in text.split("\n"):
        if raw.startswith(">"):
            paragraph.append(raw[1:].strip())
            continue
        if paragraph:
            parsed.append(Scene(told=" ".join(paragraph)))
            paragraph = []
        if raw.startswith("?"):
            channel, _, phrase = raw[1:].partition("|")
            parsed[-1].picks.append(Pick(channel.strip(), phrase.strip()))
        elif raw and not raw.startswith("#"):
            lines, errors = parse_script(raw.removeprefix("~"))
            if errors:
                raise errors[0][1]
            parsed.extend(Scene(line=line, shown=raw[0] != "~") for line in lines)
    return parsed


async def show(
    build: Build,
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
    simulation = Simulation(build, clock, callers=ConsoleUsers(locale=language))
    narrator = _Teller(write, pauses, bold, UserLocale(language), sleep)
    last_step: StepResult | None = None
    try:
        await simulation.open()
        for scene in scenes(story(language)):
            if scene.told:
                await narrator.tells(scene.told)
            if scene.line is not None:
                if isinstance(scene.line, Says | Presses) and scene.shown:
                    await narrator.says(scene.line)
                last_step = await perform(simulation, scene.line)
                if isinstance(scene.line, Passes):
                    await narrator.dates(last_step)
            if last_step is not None:
                await narrator.picks(scene.picks, last_step)
        await narrator.ends()
    finally:
        await simulation.close()


@dataclass(slots=True)
class _Teller:
    out: Callable[[str], None]
    pauses: bool
    bold: bool
    reader: UserLocale
    sleep: Callable[[float], Awaitable[None]]
    _blank: bool = True

    async def tells(self, text: str) -> None:
        self._gap()
        self.write(f"{fold(text)}\n")
        self._gap()
        await self._read(text)

    async def says(self, line: Says | Presses) -> None:
        text = fold(f"{line.name}: {line.said}")
        self.write(f"{BOLD}{text}{PLAIN}\n" if self.bold else f"{text}\n")
        await self._read(line.said)

    async def dates(self, step: StepResult) -> None:
        self._gap()
        self.write(
            f"{f'- {format_short_date(ShortDateTime(step.at), self.reader)} -':^{WIDTH}}".rstrip() + "\n"
        )
        self._gap()
        await self._rest(2 * BREATH)

    async def picks(self, picks: Sequence[Pick], step: StepResult) -> None:
        channel = ME
        for excerpt in picks:
            text = excerpt.found_in(step)
            if text is None:
                continue
            if excerpt.channel != channel:
                channel = excerpt.channel
                private, _, name = channel.rpartition(":")
                heading = (
                    Text("To {name} alone:", name=name) if private else Text("In {channel}:", channel=name)
                )
                self.write(f"  {self._written(heading)}\n")
            self.write(f"{indented(text, MARGIN)}\n")
            await self._read(text)
        if picks:
            self._gap()

    async def ends(self) -> None:
        self._gap()
        self.write(f"{self._written(Text('Three things to try now:'))}\n\n")
        lines = [
            (self._written(Text("{line}", line=line)), self._written(description))
            for line, description in _list_next_steps()
        ]
        widest = max(display_width(line) for line, _ in lines)
        for line, description in lines:
            self.write(f"  {padded(line, widest)}   {description}\n")

    def _written(self, words: LazyText) -> str:
        return format_text(words, self.reader, PlainMarkup())

    def write(self, text: str) -> None:
        self.out(text)
        self._blank = text == "\n"

    def _gap(self) -> None:
        if not self._blank:
            self.write("\n")

    async def _read(self, text: str) -> None:
        await self._rest(min(BREATH + len(text) / READS, LONGEST))

    async def _rest(self, seconds: float) -> None:
        if self.pauses:
            await self.sleep(seconds)
