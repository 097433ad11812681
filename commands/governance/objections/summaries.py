"""New."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from itertools import groupby

from bot.framework.summaries import MinutesLine, StakeholderShare, SummaryContext, SummaryItem
from bot.i18n import LazyText, Text
from bot.parse.tokenizer import parse_id_number
from commands.governance.objections.views import cards, public_comments
from commands.polls.api.voting import author
from storage.objections import comments, objections
from storage.objections.objections import Objection
from storage.session import UnitOfWork


def coming(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """To coordinators: one line for each poll whose objections nobody has answered."""
    if not context.coordinates:
        return
    unanswered = objections.unanswered(context.tx, context.group.id)
    for _, against in groupby(unanswered, key=lambda each: each.poll_id):
        first, *others = against
        names = [author(each) for each in (first, *others)]
        yield SummaryItem(first.closes_at, cards.unanswered(first.question, names), urgent=True)


def topics(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """For a meeting: the proposals whose objections nobody has answered. A check-in is none."""
    unanswered = (
        each for each in objections.unanswered(context.tx, context.group.id) if not each.is_check_in
    )
    for _, against in groupby(unanswered, key=lambda each: each.poll_id):
        first, *others = against
        text = cards.how_many_wait(1 + len(others))
        card = ("poll card", first.poll_key)
        yield SummaryItem(first.closes_at, text, title=first.question, card=card, about=first.poll)
    for each in comments.of_group(context.tx, context.group.id):
        text, card = public_comments.how_many_wait(each.waiting), ("poll card", each.poll_key)
        yield SummaryItem(each.closes_at, text, title=each.question, card=card, about=f"P-{each.number}")


def in_minutes(
    say: Callable[[Objection], LazyText],
) -> Callable[[UnitOfWork, int, str, str], MinutesLine | None]:
    """Tells the minutes of a meeting of an objection, below the topic that has its poll."""

    def tell(tx: UnitOfWork, group_id: int, short: str, name: str) -> MinutesLine | None:
        objection = objections.by_number(tx, group_id, parse_id_number(short, "o"))
        return (
            MinutesLine(say(objection), objection.poll) if objection and not objection.is_check_in else None
        )

    return tell


def shares(context: SummaryContext[UnitOfWork]) -> Iterable[StakeholderShare]:
    """Who objected or commented."""
    yield StakeholderShare(
        Text("Commented"), dict(objections.counts(context.tx, context.group.id, context.since, context.until))
    )
