"""What an operation costs: its processor time, its statements and its longest write."""

import time
from collections.abc import Awaitable, Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, replace
from operator import attrgetter
from typing import Final

from benchmarks.writer import time_write_transactions
from bot.frozen import frozen
from tests.support.database.statements import record_statements

REPEATS: Final = 3
MAX_REPEATED_SECONDS: Final = 2
"""A slower read is timed only once after its first run, because noise hardly matters to it."""


class RefusedError(Exception):
    """An operation was refused, so its time says nothing."""


@dataclass(slots=True)
class Cost:
    """The cost of one run of an operation. Times are seconds of processor time, in all threads."""

    operation: str
    case: str = ""
    """Which of the operation's cases it is, such as a page's address."""
    seconds: float = 0
    first_seconds: float = 0
    """The time of the first run, which compiles statements and templates, and fills caches."""
    statements: int = 0
    longest_write: float = 0


@frozen
class Read:
    """An operation that changes nothing, and can therefore be repeated."""

    operation: str
    cases: Mapping[str, Callable[[], Awaitable[object]]]
    """By name, such as the address of each sort of poll. One that does not apply raises `RefusedError`."""
    is_required: bool = True
    """Whether a case must apply. What a visitor may not read is not required."""


@contextmanager
def measure(operation: str, case: str = "") -> Iterator[Cost]:
    """Yield a cost that is filled in when the block ends."""
    cost = Cost(operation, case)
    with time_write_transactions() as holds, record_statements() as statements:
        start = time.process_time()
        yield cost
        cost.seconds = cost.first_seconds = time.process_time() - start
    cost.statements = len(statements)
    cost.longest_write = max((hold.seconds for hold in holds), default=0)


async def measure_read(read: Read) -> Cost | None:
    """Return the median cost of the slowest case, or None if none applies and none is required.

    Raises:
        RefusedError: Every case of a required read was refused.
    """

    async def run(case: str) -> Cost:
        with measure(read.operation, case) as cost:
            await read.cases[case]()
        return cost

    async def repeat(cost: Cost) -> Cost:
        return cost if cost.seconds > MAX_REPEATED_SECONDS else await run(cost.case)

    by_seconds = attrgetter("seconds")
    firsts, refusals = [], []
    for case in read.cases:
        try:
            firsts.append(await run(case))
        except RefusedError as error:
            refusals.append(f"{case}: {error}")
    if not firsts:
        if read.is_required:
            raise RefusedError("; ".join(refusals[:3]) or "it has no case")
        return None
    slowest = max([await run(cost.case) for cost in firsts], key=by_seconds)
    costs = sorted([slowest, *[await repeat(slowest) for _ in range(REPEATS - 1)]], key=by_seconds)
    return replace(costs[REPEATS // 2], first_seconds=max(map(by_seconds, firsts)))
