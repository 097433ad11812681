"""What becomes of typed lines: `python -m tests.tools.score_lines [FILE] [--only WORD] [--all]`.

Plays each line of tests/bot/parse/lines.tsv in the state that it names, and lists those that are not right. The
head of that file describes its columns. What was done is read from the record, and from the answer.
"""

from __future__ import annotations

import argparse
import asyncio
import json
import re
import sys
from collections import Counter, defaultdict
from collections.abc import AsyncIterator, Iterator, Mapping, Sequence
from contextlib import asynccontextmanager, closing
from datetime import datetime, time
from enum import Enum
from pathlib import Path
from tempfile import TemporaryDirectory

from bot.errors import ErrorCode
from bot.frozen import frozen
from bot.ports import Clock, Gateway
from storage import audit
from storage.db.database import Database
from tests.support.harness import START, App, Heard, World, everything
from tests.support.snapshot import Snapshot
from tests.support.sqlite_pool import KeptFile

TABLE = Path(__file__).parents[1] / "bot" / "parse" / "lines.tsv"
CHANNEL = "#here"
PEOPLE = dict(enumerate(("host", "ana", "ben", "cleo", "dan", "hal", "zoe"), 1))
"""By their numbers in the record."""
_WITH_PEOPLE = ("participant", "participants", "owners", "holders", "deputy", "from", "to")
"""Facts of the record that are numbers of people."""
_OFFER = re.compile(r"\[1\] (?!Edit|Open help)")
"""A first button that leads on."""


class Verdict(Enum):
    RIGHT = "right"
    """It did what was meant, or asked where it has to ask."""
    ASKED = "asked"
    """It asked, though it could have done it."""
    REFUSED = "refused"
    """It did nothing, though the line is clear."""
    NOT_MEANT = "not meant"
    """It did something else."""


@frozen
class Line:
    """One row of the table."""

    id: str
    state: str
    who: str
    text: str
    must: str
    ask: str
    never: str


@frozen
class Played:
    line: Line
    answer: str
    done: tuple[str, ...]
    """The new entries of the record, in words: `poll.opened P-1 closes=2026-12-04T23:59`."""
    verdict: Verdict

    def __str__(self) -> str:
        said = " / ".join(self.answer.splitlines())
        return (
            f"{self.verdict.value:9}  {self.line.id}  {self.line.who}: {self.line.text}\n"
            f"           did:  {'; '.join(self.done)[:200] or 'nothing'}\n           said: {said[:200]}"
        )


@frozen
class Table:
    lines: tuple[Line, ...]
    steps: Mapping[str, tuple[str, ...]]
    """What makes each state: `ana: /poll "Adopt?"`, `=group` for all steps of another one, `+3d` or `+70min` for time
    that passes."""

    def by_state(self) -> Mapping[str, Sequence[Line]]:
        found: defaultdict[str, list[Line]] = defaultdict(list)
        for line in self.lines:
            found[line.state].append(line)
        return found

    def steps_to(self, state: str) -> Iterator[tuple[str, str]]:
        """Who says what."""
        for step in self.steps[state]:
            if step.startswith("="):
                yield from self.steps_to(step[1:])
            else:
                who, _, text = step.partition(": ")
                yield who, text


def read(path: Path = TABLE) -> Table:
    lines: list[Line] = []
    steps: dict[str, tuple[str, ...]] = {}
    for row in path.read_text(encoding="utf-8").splitlines():
        first, *cells = row.split("\t")
        if first.startswith("#state "):
            steps[first.removeprefix("#state ")] = tuple(cells)
        elif row and not row.startswith("#") and first != "id":
            lines.append(Line(first, *cells))
    return Table(tuple(lines), steps)


async def play(table: Table, state: str, lines: Sequence[Line], kept: KeptFile) -> list[Played]:
    """Plays lines that begin in this state. `group@23:30` is the state `group` at that time of day."""
    name, _, hour = state.partition("@")
    start = datetime.combine(START, time.fromisoformat(hour or "09:00"), START.tzinfo)
    played: list[Played] = []
    with kept.story() as url:
        async with _opened(World(url), start) as world:
            for who, text in table.steps_to(name):
                if who.startswith("+"):
                    unit = "days" if who.endswith("d") else "minutes"
                    await world.passes(**{unit: int(who.strip("+dmin"))})
                    continue
                heard = await world.person(who).says(text, CHANNEL)
                assert heard.ok, f"The state {name} cannot be made: {who}: {text}\n{heard.text}"
            before, seen = Snapshot(world), len(await _entries(world, 0))
        async with _opened(World(url, _without_posts), start) as world:
            for line in lines:
                before.restore(world)
                heard = await world.person(line.who).says(line.text, CHANNEL)
                done = [_in_words(entry) for entry in await _entries(world, seen)]
                verdict = _judged(line, heard, done)
                played.append(Played(line, heard.text, tuple(map(" ".join, done)), verdict))
    return played


def _without_posts(url: str, gateways: Mapping[str, Gateway], clock: Clock) -> App:
    """No line is judged by what the channel sees, so nothing is sent there."""
    return everything(url, {}, clock)


@asynccontextmanager
async def _opened(world: World, start: datetime) -> AsyncIterator[World]:
    world.stage.looks = False  # What fits the platforms is for the stories.
    world.stage.clock.move_to(start)
    await world.stage.open()
    try:
        yield world
    finally:
        await world.stage.close()


async def _entries(world: World, after: int) -> list[audit.AuditEntry]:
    """The record of the only group without so many of its first entries, oldest first."""
    return await world.reads(lambda tx: list(audit.entries(tx, 1, after)))


def _in_words(entry: audit.AuditEntry) -> list[str]:
    number = re.fullmatch(r"(?:#|participant )(\d+)", entry.subject)
    words = [entry.kind, PEOPLE[int(number[1])] if number else entry.subject]
    for name, value in json.loads(entry.body).get("facts", {}).items():
        values = value if isinstance(value, list) else [value]
        if all(isinstance(each, str | int) for each in values):
            named = [str(PEOPLE.get(each, each)) if name in _WITH_PEOPLE else str(each) for each in values]
            words.append(f"{name}={','.join(named).replace(' ', '_')}")
        elif isinstance(value, list):
            words.append(f"{name}={len(value)}")
    return words


def _judged(line: Line, heard: Heard, done: Sequence[Sequence[str]]) -> Verdict:
    def holds(item: str) -> bool:
        """`"words"` stand in the answer. Else an entry of the record has these words, or begins so."""
        if item.startswith('"'):
            return item.strip('"').casefold() in heard.text.casefold()
        kind, *words = item.split()
        return any(
            kind == entry[0] and all(any(own.startswith(word) for own in entry[1:]) for word in words)
            for entry in done
        )

    acted = bool(done) or "] Undo" in heard.text  # What is only for oneself is not in the record.
    if acted and line.never != "-" and any(map(holds, line.never.split(" | "))):
        return Verdict.NOT_MEANT
    if acted or heard.ok:
        if line.must == "-":
            return Verdict.NOT_MEANT if acted else Verdict.RIGHT
        if line.ask != "yes" and any(all(map(holds, way.split(" & "))) for way in line.must.split(" | ")):
            return Verdict.RIGHT
        return Verdict.NOT_MEANT if acted else Verdict.ASKED
    asks = heard.why is ErrorCode.INCOMPLETE or _OFFER.search(heard.text) is not None
    if line.must == "-" or (asks and line.ask != "no"):
        return Verdict.RIGHT
    return Verdict.ASKED if asks else Verdict.REFUSED


async def _main(arguments: Sequence[str]) -> None:
    parser = argparse.ArgumentParser(
        prog="python -m tests.tools.score_lines", description=(__doc__ or "").split("\n")[0]
    )
    parser.add_argument("--only", default="", metavar="WORD", help="lines that have this word")
    parser.add_argument("--all", action="store_true", help="lists the lines that are right, too")
    parser.add_argument("file", nargs="?", type=Path, default=TABLE, help="another table")
    given = parser.parse_args(arguments)
    table = read(given.file)
    count: Counter[Verdict] = Counter()
    with TemporaryDirectory() as folder:
        empty = Path(folder) / "empty.db"
        database = Database(f"sqlite:///{empty}")
        database.prepare()
        database.engine.dispose()
        with closing(KeptFile(empty)) as kept:
            for state, lines in table.by_state().items():
                wanted = [line for line in lines if given.only in f"{line.id} {line.who}: {line.text}"]
                for played in await play(table, state, wanted, kept) if wanted else ():
                    count[played.verdict] += 1
                    if given.all or played.verdict is not Verdict.RIGHT:
                        print(played)
    print(", ".join(f"{verdict.value}: {count[verdict]}" for verdict in Verdict), "of", count.total())


if __name__ == "__main__":
    asyncio.run(_main(sys.argv[1:]))
