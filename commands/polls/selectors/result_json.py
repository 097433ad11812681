"""Poll results as JSON, for storage with an ended poll and as facts in the audit log.

The result of a secret poll contains only what may be published.
"""

from __future__ import annotations

import json
from dataclasses import asdict
from functools import lru_cache
from typing import Any

from bot.models.audit_chain import AuditValue
from bot.models.polls.methods import VotingMethod
from bot.models.polls.results import PollResult, ResultRow, SlotAvailability
from bot.models.polls.verdict import ResultReason, Verdict


def dump_result(result: PollResult) -> str:
    """Serialise a result as compact JSON."""
    return json.dumps(asdict(result), ensure_ascii=False, separators=(",", ":"))


# A report reads each result of its period twice, and the dashboard those of six months.
@lru_cache(maxsize=1024)
def load_result(text: str) -> PollResult:
    """Parse the output of `dump_result`."""
    data = json.loads(text, object_hook=_convert_lists)
    verdict = data["verdict"]
    return PollResult(
        **{
            **data,
            "method": VotingMethod(data["method"]),
            "verdict": Verdict(**{**verdict, "reason": ResultReason(verdict["reason"])}),
            "overall_row": ResultRow(**data["overall_row"]),
            "stakeholder_rows": tuple(ResultRow(**row) for row in data["stakeholder_rows"]),
            "merged_small_groups_row": data["merged_small_groups_row"] and ResultRow(**data["merged_small_groups_row"]),
            "slot_availabilities": tuple(SlotAvailability(**slot) for slot in data["slot_availabilities"]),
        }
    )


def _convert_lists(values: dict[str, Any]) -> dict[str, Any]:
    """Turn the lists in a JSON object back into tuples."""
    return {name: _to_tuple(value) if isinstance(value, list) else value for name, value in values.items()}


def _to_tuple(values: list[Any]) -> tuple[Any, ...]:
    return tuple(_to_tuple(value) if isinstance(value, list) else value for value in values)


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
