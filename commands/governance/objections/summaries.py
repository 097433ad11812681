"""Objections in digests, agendas, minutes and reports."""

from collections.abc import Iterable
from itertools import groupby

from bot.framework.summaries import CountsByStakeholderGroup, MinutesLine, SummaryContext, SummaryItem
from bot.i18n import Text
from bot.parse.tokenizer import parse_short_id_number
from commands.governance.objections.views import cards, history, public_comments
from storage.members import people
from storage.objections import comments, objections
from storage.objections.history import ObjectionEventKind, get_histories, omit_replaced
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


def make_minutes_line(tx: UnitOfWork, group_id: int, short_id: str, name: str, seq: int) -> MinutesLine | None:
    """Record one event of an objection in the minutes, under the agenda item of its poll.

    Return None for what its history omits, and for an objection to a check-in. In a public group, members read the
    same minutes as the public, so an objection whose first wording is private is recorded without it.
    """
    objection = objections.find_by_number(tx, group_id, parse_short_id_number(short_id, "o"))
    if objection is None or objection.poll.is_check_in_or_question:
        return None
    events = tx.read_once(
        (make_minutes_line, objection.id), lambda: get_histories(tx, [objection], public=False)[objection.id]
    )
    shown = events if people.get_group(tx, group_id).public_from is None else omit_replaced(events)
    if event := next((event for event in shown if event.seq == seq), None):
        return MinutesLine(history.format_minutes_line(objection, event), objection.poll.short_id)
    if event := next((event for event in events if event.seq == seq and event.kind is ObjectionEventKind.RAISED), None):
        return MinutesLine(history.format_wordless_minutes_line(objection, event.kind), objection.poll.short_id)
    return None


def list_objection_counts_by_stakeholder(
    context: SummaryContext[UnitOfWork],
) -> Iterable[CountsByStakeholderGroup]:
    """Yield the period's objections and comments, counted by stakeholder group."""
    yield CountsByStakeholderGroup(
        Text("Comments and objections"),
        dict(objections.count_by_stakeholder(context.tx, context.group.id, context.since, context.until)),
    )
