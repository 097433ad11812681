"""Who was notified of a poll, and what it means if nobody in a stakeholder group votes or abstains."""

from collections.abc import Iterable, Sequence
from dataclasses import replace
from datetime import timedelta
from typing import Final, NamedTuple

from bot.domain.polls.results import PollResult, Reach, ResultRow
from bot.domain.polls.verdict import ResultReason

LAST_CALL_PERIOD: Final = timedelta(days=3)
"""The working time by which a poll is extended for stakeholder groups in which nobody has voted."""


def list_rows_without_votes(rows: Iterable[ResultRow]) -> list[ResultRow]:
    """List the rows of the stakeholder groups that have voters, but no counted vote."""
    return [row for row in rows if any(row.stakeholder_names) and row.eligible_count and not row.voted_count]


def list_silent_rows(rows: Iterable[ResultRow]) -> list[ResultRow]:
    """List the rows of the stakeholder groups that have voters, none of whom voted or was otherwise heard."""
    return [row for row in list_rows_without_votes(rows) if not row.heard_count]


def list_silent_groups(rows: Iterable[ResultRow]) -> tuple[str, ...]:
    """List the stakeholder groups in which nobody voted, except any that are merged into a row that has votes."""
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


class UnnotifiedVoter(NamedTuple):
    """Somebody on a roll whom no message about the poll has reached."""

    stakeholder_name: str
    has_voted: bool
    is_pending: bool
    """Whether a message can still reach them."""
    is_removed: bool = False
    """Whether they were removed or shut out during the vote, and so count as not notified."""


def add_reach(row: ResultRow, unnotified: Sequence[UnnotifiedVoter], *, is_secret: bool) -> ResultRow:
    """Return a row with the reach of those who have not voted.

    In a secret ballot it covers the whole roll. Coordinators know who is unreachable, and could otherwise tell from the
    count whether that person has voted.
    """
    total = row.eligible_count if is_secret else row.eligible_count - row.voted_count
    voters = [
        voter
        for voter in unnotified
        if row.stakeholder_name in (None, voter.stakeholder_name) and (is_secret or not voter.has_voted)
    ]
    pending = sum(voter.is_pending for voter in voters)
    removed = sum(voter.is_removed for voter in voters)
    reach = Reach(total - len(voters), pending, len(voters) - pending - removed, removed_count=removed)
    return replace(row, reach=reach)
