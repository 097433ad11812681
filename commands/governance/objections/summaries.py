"""Objections in digests, agendas, minutes and reports."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from itertools import groupby

from bot.framework.summaries import CountsByStakeholderGroup, MinutesLine, SummaryContext, SummaryItem
from bot.i18n import LazyText, Text
from bot.parse.tokenizer import parse_short_id_number
from commands.governance.objections.views import cards, public_comments
from storage.objections import comments, objections
from storage.objections.objections import Objection
from storage.polls.polls import POLL_CARD_KIND
from storage.session import UnitOfWork


def suggest_agenda_items(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield agenda suggestions for polls with unanswered objections or comments, except check-ins."""
    unanswered = (
        objection
        for objection in objections.list_unanswered(context.tx, context.group.id)
        if not objection.poll.is_check_in_or_question
    )
    for _, poll_objections in groupby(unanswered, key=lambda objection: objection.poll_id):
        first, *others = poll_objections
        text = Text("A dispute is open.") if first.is_dispute else cards.format_unanswered_count(1 + len(others))
        card = (POLL_CARD_KIND, first.poll.key)
        yield SummaryItem(
            first.poll.closes_at,
            text,
            title=first.poll.question,
            card_kind_and_key=card,
            agenda_short_ids=(first.poll.short_id,),
        )
    for poll in comments.list_polls_with_unanswered_comments(context.tx, context.group.id):
        text = public_comments.format_unanswered_count(poll.unanswered_count)
        card = (POLL_CARD_KIND, poll.poll_key)
        yield SummaryItem(
            poll.closes_at,
            text,
            title=poll.question,
            card_kind_and_key=card,
            agenda_short_ids=(f"P-{poll.poll_number}",),
        )


def make_objection_minutes_line_hook(
    format_line: Callable[[Objection], LazyText],
) -> Callable[[UnitOfWork, int, str, str], MinutesLine | None]:
    """Return a hook that records an objection in the minutes, under the agenda item of its poll.

    The hook returns None for an unknown objection and for one on a check-in.
    """

    def make_line(tx: UnitOfWork, group_id: int, short_id: str, name: str) -> MinutesLine | None:
        objection = objections.find_by_number(tx, group_id, parse_short_id_number(short_id, "o"))
        return (
            MinutesLine(format_line(objection), objection.poll.short_id)
            if objection and not objection.poll.is_check_in_or_question
            else None
        )

    return make_line


def list_objection_counts_by_stakeholder(
    context: SummaryContext[UnitOfWork],
) -> Iterable[CountsByStakeholderGroup]:
    """Yield the period's objections and comments, counted by stakeholder group."""
    yield CountsByStakeholderGroup(
        Text("Comments and objections"),
        dict(objections.count_by_stakeholder(context.tx, context.group.id, context.since, context.until)),
    )
