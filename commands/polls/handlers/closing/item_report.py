"""The report on a poll in parts is its page: complete at every moment, so nobody compiles it."""

from __future__ import annotations

from bot.blocks import Block
from bot.framework.context import CommandContext
from commands.polls.handlers.closing.outcome import outcomes_of_parts
from commands.polls.models import PollDetails
from commands.polls.rules.grades import Grade, grade
from commands.polls.views import grades, report
from commands.polls.views import items as views
from commands.polls.views.report import PartReport
from storage.decisions import appeals
from storage.objections import objections
from storage.polls import ballots, parts, polls
from storage.polls.polls import Poll
from storage.polls.states import PollStatus
from storage.session import UnitOfWork


def on_parts(ctx: CommandContext[UnitOfWork], details: PollDetails) -> tuple[Block, ...]:
    """Each part with its outcome, and what people said of it. Once it is over, one table comes first."""
    tx, whole = ctx.tx, details.poll
    outcomes = outcomes_of_parts(tx, whole, public=ctx.is_outside)
    discussed = {each.poll_id for each in objections.list_for_poll(tx, whole.id)} | {
        *appeals.parts(tx, whole.id)
    }
    reports = [
        PartReport(
            part,
            outcomes.get(part.part),
            details.raised.of(part.id),
            ctx.registry.within(ctx, "poll", part).blocks if part.id in discussed else (),
        )
        for part in polls.list_items(tx, whole.id, ctx.person.id)
    ]
    if not details.is_over:  # Everybody has to read them.
        return report.each_part(reports, None)
    is_graded = whole.is_graded and whole.state == PollStatus.CLOSED
    table = _grades(ctx, whole) if is_graded else report.table(reports)
    return *table, *report.each_part(reports, details.outcome)


def _grades(ctx: CommandContext[UnitOfWork], whole: Poll) -> tuple[Block, ...]:
    """A part that was cancelled has no grade."""
    every = [part for part in polls.list_items(ctx.tx, whole.id) if part.state != PollStatus.WITHDRAWN]
    overall: dict[str, Grade] = {}
    by_group: dict[str, dict[str, Grade]] = {}
    by_region: dict[str, dict[str, Grade]] = {}
    for part in every:
        for vote in ballots.counts(ctx.tx, part.id):
            given, group = grade(vote.choice, vote.ballots), by_group.setdefault(vote.stakeholder, {})
            overall[part.part] = overall.get(part.part, Grade()) + given
            group[part.part] = group.get(part.part, Grade()) + given
    for number, region, choice, people in parts.votes_by_region(ctx.tx, whole.id):
        if number in overall:
            there = by_region.setdefault(region, {})
            there[number] = there.get(number, Grade()) + grade(choice, people)
    return grades.shown(every, overall, by_group, by_region, public=ctx.is_outside)


def listed(ctx: CommandContext[UnitOfWork], whole: Poll, page: int) -> tuple[Block, ...]:
    """The parts in a chat, some at a time."""
    tx, start = ctx.tx, (page - 1) * views.ON_PAGE
    every = polls.list_items(tx, whole.id, ctx.person.id)
    states = {number: outcome.word for number, outcome in outcomes_of_parts(tx, whole).items()}
    shown = [(part, states.get(part.part)) for part in every[start : start + views.ON_PAGE]]
    return views.listed(whole, shown, page, len(every) > start + views.ON_PAGE) if shown else ()
