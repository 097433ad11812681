"""Scoring of typed lines: `python -m scripts.score_lines [FILE] [--only WORD] [--all]`.

Runs each line of tests/bot/parse/lines.tsv in the state that it names, and lists those with the wrong
result. The header of that file describes its columns. A line's effect is read from the audit log and the
reply.
"""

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
from typing import override

from bot.errors import ErrorCode
from bot.frozen import frozen
from bot.ports.clock import Clock
from bot.ports.gateways import Gateway
from storage import audit_queries, audit_tables
from storage.db.database import Database
from tests.support.database.sqlite_pool import SqlitePool
from tests.support.harness import START, AppUnderTest, InteractionResult, World, make_app
from tests.support.snapshot import WorldSnapshot

CORPUS_PATH = Path(__file__).parents[1] / "tests" / "bot" / "parse" / "lines.tsv"
CHANNEL = "#here"
PEOPLE = dict(enumerate(("host", "ana", "ben", "cleo", "dan", "hal", "zoe"), 1))
"""Names by participant number."""
_PARTICIPANT_FACTS = ("participant", "participants", "assignees", "holders", "backup", "from", "to")
"""Audit facts whose values are participant numbers."""
_FOLLOW_UP_BUTTON = re.compile(r"\[1\] (?!Edit|Help)")
"""A first button that offers a way to continue."""


class Verdict(Enum):
    RIGHT = "right"
    """The line had its intended effect, or led to a question where one is required."""
    ASKED = "asked"
    """The bot asked a question although it could have run the command."""
    REFUSED = "refused"
    """The bot did nothing although the line is clear."""
    NOT_MEANT = "not meant"
    """The line had an unintended effect."""


@frozen
class CorpusLine:
    """One row of the corpus."""

    id: str
    state: str
    who: str
    text: str
    must: str
    ask: str
    never: str


@frozen
class LineResult:
    """The reply to a line, its effect and the verdict."""

    line: CorpusLine
    answer: str
    audit_entries: tuple[str, ...]
    """Summaries of the new audit entries, such as `poll.opened P-1 closes=2026-12-04T23:59`."""
    verdict: Verdict

    @override
    def __str__(self) -> str:
        reply_text = " / ".join(self.answer.splitlines())
        return (
            f"{self.verdict.value:9}  {self.line.id}  {self.line.who}: {self.line.text}\n"
            f"           did:  {'; '.join(self.audit_entries)[:200] or 'nothing'}\n           said: {reply_text[:200]}"
        )


@frozen
class LineCorpus:
    """The lines to score and the states in which they run."""

    lines: tuple[CorpusLine, ...]
    steps: Mapping[str, tuple[str, ...]]
    """The steps that set up each state.

    A step is a command (`ana: /poll "Adopt?"`), another state's steps (`=group`) or a delay (`+3d`, `+70min`).
    """

    def group_by_state(self) -> Mapping[str, Sequence[CorpusLine]]:
        """Return the lines, grouped by the state in which they run."""
        groups: defaultdict[str, list[CorpusLine]] = defaultdict(list)
        for line in self.lines:
            groups[line.state].append(line)
        return groups

    def iter_setup_steps(self, state: str) -> Iterator[tuple[str, str]]:
        """Yield the user and the text of each step that sets up a state."""
        for step in self.steps[state]:
            if step.startswith("="):
                yield from self.iter_setup_steps(step[1:])
            else:
                user, _, text = step.partition(": ")
                yield user, text


def read_corpus(path: Path = CORPUS_PATH) -> LineCorpus:
    """Parse a corpus file."""
    lines: list[CorpusLine] = []
    steps: dict[str, tuple[str, ...]] = {}
    for row in path.read_text(encoding="utf-8").splitlines():
        first, *cells = row.split("\t")
        if first.startswith("#state "):
            steps[first.removeprefix("#state ")] = tuple(cells)
        elif row and not row.startswith("#") and first != "id":
            lines.append(CorpusLine(first, *cells))
    return LineCorpus(tuple(lines), steps)


async def score_lines(table: LineCorpus, state: str, lines: Sequence[CorpusLine], kept: SqlitePool) -> list[LineResult]:
    """Run and judge each line in a state. `group@23:30` means the state `group` at that time of day."""
    name, _, hour = state.partition("@")
    start = datetime.combine(START, time.fromisoformat(hour or "09:00"), START.tzinfo)
    results: list[LineResult] = []
    with kept.activate() as url:
        async with _open_world(World(url), start) as world:
            for user, text in table.iter_setup_steps(name):
                if user.startswith("+"):
                    unit = "days" if user.endswith("d") else "minutes"
                    await world.advance(**{unit: int(user.strip("+dmin"))})
                    continue
                await world.get_actor(user).send(text, CHANNEL)
            before, seen = WorldSnapshot(world), len(await _list_entries(world, 0))
        async with _open_world(World(url, _build_without_gateways), start) as world:
            for line in lines:
                before.restore(world)
                reply = await world.get_actor(line.who).send(line.text.replace(r"\n", "\n"), CHANNEL, expect="any")
                entries = [_summarize_entry(entry) for entry in await _list_entries(world, seen)]
                verdict = _judge_line(line, reply, entries)
                results.append(LineResult(line, reply.text, tuple(map(" ".join, entries)), verdict))
    return results


def _build_without_gateways(url: str, gateways: Mapping[str, Gateway], clock: Clock) -> AppUnderTest:
    """Build an app that posts nothing, because no verdict depends on channel messages."""
    return make_app(url, {}, clock)


@asynccontextmanager
async def _open_world(world: World, start: datetime) -> AsyncIterator[World]:
    world.simulation.checks_limits = False  # The scenario tests check platform limits.
    world.simulation.clock.advance_to(start)
    await world.simulation.open()
    try:
        yield world
    finally:
        await world.simulation.close()


async def _list_entries(world: World, after: int) -> list[audit_tables.AuditEntry]:
    """List the only group's audit entries after sequence number `after`, oldest first."""
    return await world.read_db(lambda tx: list(audit_queries.iter_entries(tx, 1, after)))


def _summarize_entry(entry: audit_tables.AuditEntry) -> list[str]:
    number = re.fullmatch(r"(?:#|participant )(\d+)", entry.subject)
    words = [entry.kind, PEOPLE[int(number[1])] if number else entry.subject]
    for name, value in json.loads(entry.body).get("facts", {}).items():
        values = value if isinstance(value, list) else [value]
        if all(isinstance(item, str | int) for item in values):
            named = [str(PEOPLE.get(item, item)) if name in _PARTICIPANT_FACTS else str(item) for item in values]
            words.append(f"{name}={','.join(named).replace(' ', '_')}")
        elif isinstance(value, list):
            words.append(f"{name}={len(value)}")
    return words


def _judge_line(line: CorpusLine, reply: InteractionResult, entries: Sequence[Sequence[str]]) -> Verdict:
    def matches(item: str) -> bool:
        """Return whether a quoted item is in the reply, or an unquoted one matches an audit entry by prefixes."""
        if item.startswith('"'):
            return item.strip('"').casefold() in reply.text.casefold()
        kind, *words = item.split()
        return any(
            kind == entry[0] and all(any(own.startswith(word) for own in entry[1:]) for word in words)
            for entry in entries
        )

    acted = bool(entries) or "] Undo" in reply.text  # Personal actions are not in the audit log.
    if acted and line.never != "-" and any(map(matches, line.never.split(" | "))):
        return Verdict.NOT_MEANT
    if acted or reply.ok:
        if line.must == "-":
            return Verdict.NOT_MEANT if acted else Verdict.RIGHT
        if line.ask not in ("yes", "fitting") and any(
            all(map(matches, alternative.split(" & "))) for alternative in line.must.split(" | ")
        ):
            return Verdict.RIGHT
        return Verdict.NOT_MEANT if acted else Verdict.ASKED
    asks = reply.error_code is ErrorCode.INCOMPLETE or _FOLLOW_UP_BUTTON.search(reply.text) is not None
    if line.ask == "fitting":
        return Verdict.RIGHT if asks and all(map(matches, line.must.split(" & "))) else Verdict.REFUSED
    if line.must == "-" or (asks and line.ask != "no"):
        return Verdict.RIGHT
    return Verdict.ASKED if asks else Verdict.REFUSED


async def _print_scores(arguments: Sequence[str]) -> None:
    parser = argparse.ArgumentParser(prog="python -m scripts.score_lines", description=(__doc__ or "").split("\n")[0])
    parser.add_argument("--only", default="", metavar="WORD", help="lines that have this word")
    parser.add_argument("--all", action="store_true", help="lists the lines that are right, too")
    parser.add_argument("file", nargs="?", type=Path, default=CORPUS_PATH, help="another table")
    options = parser.parse_args(arguments)
    table = read_corpus(options.file)
    count: Counter[Verdict] = Counter()
    with TemporaryDirectory() as folder:
        empty = Path(folder) / "empty.db"
        database = Database(f"sqlite:///{empty}")
        database.create_or_check_schema()
        database.engine.dispose()
        with closing(SqlitePool(empty)) as kept:
            for state, lines in table.group_by_state().items():
                selected = [line for line in lines if options.only in f"{line.id} {line.who}: {line.text}"]
                for played in await score_lines(table, state, selected, kept) if selected else ():
                    count[played.verdict] += 1
                    if options.all or played.verdict is not Verdict.RIGHT:
                        print(played)
    print(", ".join(f"{verdict.value}: {count[verdict]}" for verdict in Verdict), "of", count.total())


if __name__ == "__main__":
    asyncio.run(_print_scores(sys.argv[1:]))
