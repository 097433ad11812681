"""Poll results as facts in the audit log.

The result of a secret poll contains only what may be published.
"""

from __future__ import annotations

from bot.domain.audit_chain import AuditValue
from bot.domain.polls.results import PollResult, ResultRow


def make_public_result_facts(result: PollResult) -> dict[str, AuditValue]:
    """Return the audit facts of a result that anyone may see, however few voted."""
    decides = result.method.traits.is_decided_by_count
    passed = "yes" if result.has_passed else "no"
    return {
        "passed": passed if decides else "undecided",
        "reason": result.verdict.reason.value,
        "winners": list(result.winner_keys),
        "eligible": result.overall_row.eligible_count,
        "voted": result.overall_row.voted_count,
    }


def make_full_result_facts(result: PollResult) -> dict[str, AuditValue]:
    """Return the full result as audit facts. Stakeholder groups form a list, which keeps their order."""
    values: dict[str, AuditValue] = {
        **make_public_result_facts(result),
        "overall": _row_to_facts(result.overall_row),
        "stakeholder_groups": [_row_to_facts(row) for row in result.stakeholder_rows],
    }
    if result.slot_availabilities and result.verdict.option_totals:
        values["suggested"] = result.verdict.option_totals[0][0]
    return values


def _row_to_facts(row: ResultRow) -> dict[str, AuditValue]:
    values: dict[str, AuditValue] = {
        "eligible": row.eligible_count,
        "available": row.available_count,
        "voted": row.voted_count,
    }
    if row.stakeholder_name:
        values["stakeholder"] = row.stakeholder_name
    if row.meets_threshold is not None:
        values["meets_threshold"] = "yes" if row.meets_threshold else "no"
    if row.votes_over_affiliation_cap:
        values["uncounted"] = row.votes_over_affiliation_cap
    if row.proxy_count:
        values["by_proxy"] = row.proxy_count
    if row.is_withheld:
        values["counts"] = "withheld"
    else:
        values["counts"] = [{"choice": choice, "ballots": count} for choice, count in row.totals_by_choice if count]
    return values
