"""A decision as other programs hear of it."""

from __future__ import annotations

from bot.framework.context import CommandContext
from bot.framework.summaries import DecisionSummary
from bot.parse.tokenizer import parse_id_number
from commands.governance.decisions.handlers import web_pages
from commands.governance.decisions.handlers.implementation import history_of
from commands.governance.decisions.models import WHOLE, ImplementationStatus
from commands.polls.api import results
from storage.decisions import decisions
from storage.polls import closed
from storage.session import UnitOfWork


def summary_of(ctx: CommandContext[UnitOfWork], short: str) -> DecisionSummary | None:
    """None while parts wait for their outcome."""
    tx = ctx.tx
    decision = decisions.find_by_number(tx, ctx.group.id, parse_id_number(short, "d"))
    if decision is None:
        return None
    row = closed.of(tx, decision.poll_id)
    outcome = results.get_outcome(tx, row, public=True)
    now = history_of(tx, decision).progress(ctx.now)
    return DecisionSummary(
        entry=web_pages.entry(ctx, row, outcome),
        poll=decision.poll,
        asked_at=decision.asked_at,
        adopted=outcome.adopted,
        progress=now.state.value if now.parts else "",
        is_done=now.state is ImplementationStatus.DONE,
        parts={number: part.state.value for number, part in now.parts.items() if number != WHOLE},
    )
