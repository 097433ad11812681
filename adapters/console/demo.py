"""`convenor demo`: a month of a small working group in about a minute. Everything really happens, but only
some answers are shown."""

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
"""The channel of private answers, in picks."""

READS = 110.0
"""Characters a second."""
LONGEST = 3.0
"""The most seconds for a paragraph."""
BREATH = 0.3
"""Seconds after each paragraph."""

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
    """Shows the paragraph with these words, from a channel."""

    channel: str
    words: str

    def found_in(self, step: StepResult) -> str | None:
        texts = [step.text] if self.channel == ME else []
        texts += [post.text for post in reversed(step.posts) if post.channel == self.channel]
        paragraphs = [paragraph for text in texts for paragraph in text.split("\n\n")]
        return next((paragraph for paragraph in paragraphs if self.words in paragraph), None)


@dataclass(slots=True)
class Scene:
    """A text of the story (`told`), or a `line` that is played. `picks`: what to show of the answers to the
    last line."""

    told: str = ""
    line: Line | None = None
    shown: bool = True
    picks: list[Pick] = field(default_factory=list)


def story(language: str) -> str:
    """In this language, or in English where nobody has written it."""
    own = SCRIPT.with_name(f"demo.{language}.txt")
    return (own if own.exists() else SCRIPT).read_text("utf-8")


def scenes(text: str) -> list[Scene]:
    """Reads the story. Raises ValueError."""
    story: list[Scene] = []
    paragraph: list[str] = []
    for written in text.split("\n"):
        if written.startswith(">"):
            paragraph.append(written[1:].strip())
            continue
        if paragraph:
            story.append(Scene(told=" ".join(paragraph)))
            paragraph = []
        if written.startswith("?"):
            channel, _, words = written[1:].partition("|")
            story[-1].picks.append(Pick(channel.strip(), words.strip()))
        elif written and not written.startswith("#"):
            lines, faults = parse_script(written.removeprefix("~"))
            if faults:
                raise faults[0][1]
            story.extend(Scene(line=line, shown=written[0] != "~") for line in lines)
    return story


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
    """Plays the story, with `pauses` for reading along. `bold`: show what people type in bold letters."""
    stage = Simulation(build, clock, callers=ConsoleUsers(locale=language))
    teller = _Teller(write, pauses, bold, UserLocale(language), sleep)
    last: StepResult | None = None
    try:
        await stage.open()
        for scene in scenes(story(language)):
            if scene.told:
                await teller.tells(scene.told)
            if scene.line is not None:
                if isinstance(scene.line, Says | Presses) and scene.shown:
                    await teller.says(scene.line)
                last = await perform(stage, scene.line)
                if isinstance(scene.line, Passes):
                    await teller.dates(last)
            if last is not None:
                await teller.picks(scene.picks, last)
        await teller.ends()
    finally:
        await stage.close()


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
        """What a person types."""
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
        """The picked answers."""
        place = ME
        for pick in picks:
            text = pick.found_in(step)
            if text is None:
                continue
            if pick.channel != place:
                place = pick.channel
                private, _, name = place.rpartition(":")
                to = Text("To {name} alone:", name=name) if private else Text("In {channel}:", channel=name)
                self.write(f"  {self._written(to)}\n")
            self.write(f"{indented(text, MARGIN)}\n")
            await self._read(text)
        if picks:
            self._gap()

    async def ends(self) -> None:
        self._gap()
        self.write(f"{self._written(Text('Three things to try now:'))}\n\n")
        lines = [
            (self._written(Text("{line}", line=line)), self._written(about))
            for line, about in _list_next_steps()
        ]
        widest = max(display_width(line) for line, _ in lines)
        for line, about in lines:
            self.write(f"  {padded(line, widest)}   {about}\n")

    def _written(self, words: LazyText) -> str:
        return format_text(words, self.reader, PlainMarkup())

    def write(self, text: str) -> None:
        self.out(text)
        self._blank = text == "\n"

    def _gap(self) -> None:
        """One empty line, never two."""
        if not self._blank:
            self.write("\n")

    async def _read(self, text: str) -> None:
        await self._rest(min(BREATH + len(text) / READS, LONGEST))

    async def _rest(self, seconds: float) -> None:
        if self.pauses:
            await self.sleep(seconds)
