"""The aims of the operations, in votes, and the table that compares their costs with them."""

import re
from collections.abc import Iterator, Sequence
from operator import attrgetter
from typing import Final

from benchmarks.measure import Measurement, compare_to_limit
from benchmarks.width.costs import Cost

MAX_VOTES: Final = 30
MAX_WRITE_VOTES: Final = 40
_EXCEPTIONS: Final = {
    "erasure": (r"/privacy erase", 60),
    "audit": (r"GET .*/audit\b.*", MAX_VOTES),
    "write_up": (r"/minutes write.*", 50),
    "action_import": (r"/action import", 60),
    "workbooks": (r"workbook for .*", 60),
    "group_files": (r"GET /\{group\}\.(json|csv|ics)\b.*", 60),
    "export": (r"convenor export", 2_000),  # 14 seconds, if a vote takes 7 ms.
    "whole_history": (r"GET .*/record\.json.*|/audit verify|/privacy export|convenor .*", None),
    "jobs": (r"jobs .*", None),
}
"""By name, a pattern of operations and their aim. What reads the whole history, or writes to every member, has none."""


def find_aim(cost: Cost) -> tuple[str, int | None]:
    """Return the name of an operation's aim, and its number of votes."""
    for name, (pattern, votes) in _EXCEPTIONS.items():
        if re.fullmatch(pattern, cost.operation):
            return name, votes
    return "other", MAX_VOTES


def format_table(costs: Sequence[Cost], vote_seconds: float) -> Iterator[str]:
    """Yield a line for each operation, slowest first. An exclamation mark follows a figure that misses its aim."""
    yield f"{'ms':>8} {'votes':>8}  {'aim':>5} {'first ms':>9} {'statements':>10} {'write, votes':>12}  operation"
    for cost in sorted(costs, key=attrgetter("seconds"), reverse=True):
        votes, write_votes, aim = cost.seconds / vote_seconds, cost.longest_write / vote_seconds, find_aim(cost)[1]
        yield (
            f"{cost.seconds * 1000:8,.0f} {votes:8,.1f}{'!' if aim and votes > aim else ' '} {aim or '':5}"
            f" {cost.first_seconds * 1000:9,.0f} {cost.statements:10,}"
            f" {write_votes:12,.1f}{'!' if write_votes > MAX_WRITE_VOTES else ' '} {cost.operation}  {cost.case[:70]}"
        ).rstrip()


def compare_to_aims(prefix: str, costs: Sequence[Cost], vote_seconds: float) -> Iterator[Measurement]:
    """Yield the slowest operation under each aim, and the longest write."""
    yield Measurement(f"{prefix}.vote", vote_seconds * 1000, "ms")
    for name, aim in dict.fromkeys(map(find_aim, costs)):
        if aim:
            seconds = max(cost.seconds for cost in costs if find_aim(cost)[0] == name)
            yield compare_to_limit(f"{prefix}.{name}", seconds / vote_seconds, "votes", aim)
    if longest := max(cost.longest_write for cost in costs):
        yield compare_to_limit(f"{prefix}.longest_write", longest / vote_seconds, "votes", MAX_WRITE_VOTES)
