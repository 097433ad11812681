"""What the silence of a whole stakeholder group means. A group is heard when one of its members votes or abstains."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace
from datetime import timedelta
from typing import Final

from bot.domain.polls.results import PollResult, ResultRow
from bot.domain.polls.verdict import ResultReason

LAST_CALL_PERIOD: Final = timedelta(days=3)
"""In working time."""


def list_silent_rows(rows: Iterable[ResultRow]) -> list[ResultRow]:
    """List the rows of the stakeholder groups that have voters, but no vote."""
    return [row for row in rows if any(row.stakeholder_names) and row.eligible_count and not row.voted_count]


def list_silent_groups(rows: Iterable[ResultRow]) -> tuple[str, ...]:
    """List the names of the silent stakeholder groups. One that shares its row with a vote stays unknown."""
    return tuple(name for row in list_silent_rows(rows) for name in row.stakeholder_names if name)


def withhold_decision(result: PollResult, unreached_groups: Sequence[str]) -> PollResult:
    """Turn a pass into no decision if some stakeholder groups never got the question. A rejection stands."""
    if not (result.has_passed and unreached_groups):
        return result
    verdict = replace(
        result.verdict,
        reason=ResultReason.GROUPS_NOT_REACHED,
        failing_group_names=tuple(unreached_groups),
        failing_group_count=len(unreached_groups),
        option_totals=(),
        winner_count=0,
    )
    return replace(result, has_passed=False, winner_keys=(), verdict=verdict)
