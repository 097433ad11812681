"""A decision as other programs hear of it."""

from __future__ import annotations

from bot.feature import Call
from bot.parse.tokenizer import number_of
from bot.reports import DecisionSummary
from commands.decision import page
from commands.decision.progress import history_of
from commands.decision.work import WHOLE, Work
from commands.poll.api import results
from storage.polls import decisions, over
from storage.session import Session


def summary_of(call: Call[Session], short: str) -> DecisionSummary | None:
    """None while parts wait for their outcome."""
    tx = call.tx
    decision = decisions.by_number(tx, call.group.id, number_of(short, "d"))
    if decision is None:
        return None
    row = over.of(tx, decision.poll_id)
    outcome = results.outcome_of(tx, row, public=True)
    now = history_of(tx, decision).progress(call.at)
    return DecisionSummary(
        entry=page.entry(call, row, outcome),
        poll=decision.poll,
        asked_at=decision.asked_at,
        adopted=outcome.adopted,
        progress=now.state.value if now.parts else "",
        is_done=now.state is Work.DONE,
        parts={number: part.state.value for number, part in now.parts.items() if number != WHOLE},
    )
