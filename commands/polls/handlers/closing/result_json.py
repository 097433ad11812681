"""Poll results as JSON, for storage with an ended poll and as facts in the audit log.

The result of a secret poll contains only what may be published.
"""

from __future__ import annotations

import json
from dataclasses import asdict
from functools import lru_cache
from typing import Any

from bot.models.audit_chain import AuditValue
from commands.polls.rules.methods import VotingMethod
from commands.polls.rules.results import PollResult, ResultRow, Slot
from commands.polls.rules.verdict import ResultReason, Verdict


def dump_result(result: PollResult) -> str:
    """Serialise a result as compact JSON."""
    return json.dumps(asdict(result), ensure_ascii=False, separators=(",", ":"))


@lru_cache(maxsize=256)  # A digest reads each result several times.
def load_result(text: str) -> PollResult:
    """Parse the output of `dump_result`."""
    data = json.loads(text, object_hook=_with_tuples)
    verdict = data["verdict"]
    verdict.pop("parts", None)  # Older results have this key.
    return PollResult(
        **{
            **data,
            "method": VotingMethod(data["method"]),
            "verdict": Verdict(**{**verdict, "case": ResultReason(verdict["case"])}),
            "overall": ResultRow(**data["overall"]),
            "lines": tuple(ResultRow(**row) for row in data["lines"]),
            "merged": data["merged"] and ResultRow(**data["merged"]),
            "slots": tuple(Slot(**slot) for slot in data["slots"]),
        }
    )


def _with_tuples(values: dict[str, Any]) -> dict[str, Any]:
    """Turn the lists in a JSON object back into tuples."""
    return {name: _tuple(value) if isinstance(value, list) else value for name, value in values.items()}


def _tuple(values: list[Any]) -> tuple[Any, ...]:
    return tuple(_tuple(value) if isinstance(value, list) else value for value in values)


def outcome(result: PollResult) -> dict[str, AuditValue]:
    """Return the audit facts of a result that anyone may see, however few voted."""
    decides = result.method.traits.decides
    return {
        "passed": ("yes" if result.passed else "no") if decides else "undecided",
        "reason": result.verdict.case.value,
        "winners": list(result.winners),
        "seats": result.overall.seats,
        "voted": result.overall.voted,
    }


def to_audit_facts(result: PollResult) -> dict[str, AuditValue]:
    """Return the full result as audit facts. Stakeholder groups form a list, which keeps their order."""
    values: dict[str, AuditValue] = {
        **outcome(result),
        "overall": _line(result.overall),
        "lines": [_line(row) for row in result.lines],
    }
    if result.merged:
        values["merged"] = _line(result.merged)
    if result.slots and result.verdict.answers:
        values["suggested"] = result.verdict.answers[0][0]
    return values


def _line(line: ResultRow) -> dict[str, AuditValue]:
    values: dict[str, AuditValue] = {"seats": line.seats, "available": line.available, "voted": line.voted}
    if line.stakeholder:
        values["stakeholder"] = line.stakeholder
    if line.enough is not None:
        values["enough"] = "yes" if line.enough else "no"
    if line.uncounted:
        values["uncounted"] = line.uncounted
    if line.withheld:
        values["counts"] = "withheld"
    else:
        values["counts"] = [{"choice": choice, "ballots": count} for choice, count in line.counts if count]
    return values
