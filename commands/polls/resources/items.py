"""The items of a multipart poll, with their outcomes and scores."""

from __future__ import annotations

from collections import Counter

from bot.domain.polls.methods import NO
from bot.i18n import verbatim_text
from commands.common.context import Context
from commands.polls import schemas
from commands.polls.domain.counting.item_results import ScoreTotal, list_top_items, make_score_total
from commands.polls.domain.details import PollDetails
from commands.polls.domain.disclosure import list_small_groups
from commands.polls.domain.outcome import PollOutcome
from commands.polls.selectors.outcome import get_item_outcomes
from commands.polls.selectors.read_models import make_outcome
from storage.members.references import StakeholderGroupIndex
from storage.polls import ballots, poll_items, polls
from storage.polls.polls import Poll
from storage.polls.states import PollStatus


def list_items(ctx: Context, groups: StakeholderGroupIndex, details: PollDetails) -> list[schemas.PollItem]:
    """List a poll's items with their outcomes."""
    if not details.poll.item_count:
        return []
    outcomes = get_item_outcomes(ctx.tx, details.poll, public=ctx.is_outsider)

    def convert(item: Poll) -> schemas.PollItem:
        outcome = outcomes.get(item.item_number)
        return schemas.PollItem(
            id=item.short_id,
            number=item.item_number,
            title=ctx.localize(verbatim_text(item.question)),
            background=ctx.localize_optional(item.text),
            outcome=make_outcome(ctx, outcome) if outcome else None,
            open_objections=len(details.objection_summary.filter_by_item(item.id).open_short_ids),
            against=[
                schemas.Opposition(stakeholder_group=groups.find(name), count=count)
                for name, count in _count_opposition(details, item, outcome).items()
            ],
        )

    return [*map(convert, polls.list_poll_items(ctx.tx, details.poll.id))]


def _count_opposition(details: PollDetails, item: Poll, outcome: PollOutcome | None) -> Counter[str]:
    """Count the visible no votes by stakeholder group, or the open objections if there is no such count."""
    if outcome is None or item.state == PollStatus.CANCELLED:
        return Counter()
    if (result := outcome.result) and NO in result.method.traits.fixed_choices:
        rows = result.breakdown or (result.overall_row,)
        return sum((Counter({row.stakeholder_name or "": row.count(NO)}) for row in rows), Counter[str]())
    objections = details.objection_summary.filter_by_item(item.id).objections
    return Counter(objection.stakeholder for objection in objections if objection.is_open)


def find_scores(ctx: Context, groups: StakeholderGroupIndex, parent: Poll) -> schemas.ItemScores | None:
    """Return the average scores of a closed poll's items, or None if they were not scored."""
    if not (parent.item_count and parent.is_scored and parent.state == PollStatus.CLOSED):
        return None
    items = [item for item in polls.list_poll_items(ctx.tx, parent.id) if item.state != PollStatus.CANCELLED]
    overall = {item.item_number: ScoreTotal() for item in items}
    by_group = _ScoreTable()
    by_region = _ScoreTable()
    for item in items:
        for vote in ballots.count_votes(ctx.tx, item.id):
            score = make_score_total(vote.choice, vote.ballot_count)
            overall[item.item_number] += score
            group = groups.find(vote.stakeholder)
            by_group.add(group.name if group else "", item.item_number, score)
    for number, region, choice, voter_count in poll_items.count_votes_by_region(ctx.tx, parent.id):
        if number in overall:
            by_region.add(ctx.localize(verbatim_text(region)), number, make_score_total(choice, voter_count))
    if ctx.is_outsider:
        for number in overall:
            by_group.withhold_small_groups(number)
            by_region.withhold_small_groups(number)

    return schemas.ItemScores(
        items=[
            schemas.ItemScore(
                id=item.short_id,
                number=item.item_number,
                title=ctx.localize(verbatim_text(item.question)),
                average=total.rounded_average if (total := overall[item.item_number]).scorer_count else None,
                count=total.scorer_count,
            )
            for item in sorted(items, key=lambda item: -overall[item.item_number].average)
        ],
        by_stakeholder_group=by_group.summarize(only_top=False),
        by_region=by_region.summarize(only_top=True),
    )


class _ScoreTable:
    """The total of each item by stakeholder group or by region. Voters who have none are under an empty name."""

    def __init__(self) -> None:
        self._rows: dict[str, dict[str, ScoreTotal]] = {}

    def add(self, name: str, item_number: str, score: ScoreTotal) -> None:
        row = self._rows.setdefault(name, {})
        if score.scorer_count:
            row[item_number] = row.get(item_number, ScoreTotal()) + score

    def withhold_small_groups(self, item_number: str) -> None:
        sizes = {name: row[item_number].scorer_count for name, row in self._rows.items() if item_number in row}
        for name in list_small_groups(sizes):
            del self._rows[name][item_number]

    def summarize(self, *, only_top: bool) -> list[schemas.GroupScores]:
        summaries = []
        for name, row in self._rows.items():
            if name:
                top = list_top_items(row)
                shown = top if only_top else row
                averages = {number: row[number].rounded_average for number in shown}
                summaries.append(schemas.GroupScores(name=name, averages=averages, top_items=top))
        return summaries
