"""The report on the items of a multipart poll. It is always current, so nobody has to compile it."""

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
    """Render each item with its outcome and discussion. Once the poll has ended, a summary table comes first."""
    tx, parent = ctx.tx, details.poll
    outcomes = outcomes_of_parts(tx, parent, public=ctx.is_outside)
    discussed_ids = {objection.poll_id for objection in objections.list_for_poll(tx, parent.id)} | {
        *appeals.parts(tx, parent.id)
    }
    reports = [
        PartReport(
            item,
            outcomes.get(item.part),
            details.raised.of(item.id),
            ctx.registry.within(ctx, "poll", item).blocks if item.id in discussed_ids else (),
        )
        for item in polls.list_items(tx, parent.id, ctx.person.id)
    ]
    if not details.is_over:  # While the poll is open, voters need to read every item.
        return report.each_part(reports, None)
    is_scored = parent.is_graded and parent.state == PollStatus.CLOSED
    table = _grades(ctx, parent) if is_scored else report.table(reports)
    return *table, *report.each_part(reports, details.outcome)


def _grades(ctx: CommandContext[UnitOfWork], whole: Poll) -> tuple[Block, ...]:
    """Render the score totals of the items that were not cancelled."""
    items = [item for item in polls.list_items(ctx.tx, whole.id) if item.state != PollStatus.WITHDRAWN]
    overall: dict[str, Grade] = {}
    by_group: dict[str, dict[str, Grade]] = {}
    by_region: dict[str, dict[str, Grade]] = {}
    for item in items:
        for vote in ballots.counts(ctx.tx, item.id):
            score, group_scores = grade(vote.choice, vote.ballots), by_group.setdefault(vote.stakeholder, {})
            overall[item.part] = overall.get(item.part, Grade()) + score
            group_scores[item.part] = group_scores.get(item.part, Grade()) + score
    for number, region, choice, voter_count in parts.votes_by_region(ctx.tx, whole.id):
        if number in overall:
            region_scores = by_region.setdefault(region, {})
            region_scores[number] = region_scores.get(number, Grade()) + grade(choice, voter_count)
    return grades.shown(items, overall, by_group, by_region, public=ctx.is_outside)


def listed(ctx: CommandContext[UnitOfWork], whole: Poll, page: int) -> tuple[Block, ...]:
    """Render one page of a poll's items for a chat. The result is empty beyond the last page."""
    tx, start = ctx.tx, (page - 1) * views.ON_PAGE
    items = polls.list_items(tx, whole.id, ctx.person.id)
    labels = {number: outcome.word for number, outcome in outcomes_of_parts(tx, whole).items()}
    page_items = [(item, labels.get(item.part)) for item in items[start : start + views.ON_PAGE]]
    return views.listed(whole, page_items, page, len(items) > start + views.ON_PAGE) if page_items else ()
