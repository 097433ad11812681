"""New."""

from __future__ import annotations

from collections.abc import Iterable
from itertools import groupby, islice

from bot.addresses import MessageRef
from bot.framework.context import CommandContext, MessageContext
from bot.framework.feature import passes_guard
from bot.framework.inbox import InboxItem
from bot.models.interactions import MessageContent
from bot.models.members import Role
from commands.governance.objections import lookup, permissions
from commands.governance.objections.commands import Resolution
from commands.governance.objections.views import cards, public_comments
from storage import audit
from storage.members import memberships, people
from storage.objections import comments, objections
from storage.objections.objections import Objection, ObjectionStatus
from storage.polls import polls
from storage.session import UnitOfWork

MOST_NEEDS, MOST_PARTS = 10, 200
"""Things that wait for somebody, and objections to parts that make one of them."""


ON_LIST = "answer on a mailing list"
"""A message there; its subject is the group and the objection."""


def needs(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """In all the person's groups: objections to answer, answers to their own, and what others did with these."""
    if ctx.person.id is None:
        return
    tx, person_id = ctx.tx, ctx.person.id
    for text in comments.to_answer(tx, person_id, MOST_NEEDS):
        yield public_comments.to_answer(text, comments.without_answer(tx, text.poll_id, 1)[0])
    by_card = groupby(
        objections.to_answer(tx, person_id, MOST_PARTS), lambda each: each.poll_key.partition(".")[0]
    )
    for key, against in islice(by_card, MOST_NEEDS):
        first, *others = against
        if others and first.poll_part:
            whole = polls.find_in_any_group(tx, key)
            assert whole is not None, "a poll is never deleted"
            yield cards.several_to_answer(whole, 1 + len(others))
            continue
        for each in (first, *others):
            yield (
                cards.from_list(each, treats=_treats(ctx, each)) if each.heard_at else cards.to_answer(each)
            )
    for each in objections.of_raiser(tx, person_id, ObjectionStatus.ANSWERED.value, MOST_NEEDS):
        yield public_comments.to_resolve(each) if each.was_asked_for else cards.to_resolve(each)
    for each in objections.without_name(tx, person_id, MOST_NEEDS):
        seat = memberships.find_latest(tx, each.group_id, person_id)
        if seat is not None and lookup.resolve_author(ctx, each) == seat.number:
            yield cards.to_resolve(each) if each.state == ObjectionStatus.ANSWERED else cards.overruled(each)
    yield from map(
        cards.overruled, objections.of_raiser(tx, person_id, ObjectionStatus.OVERRULED.value, MOST_NEEDS)
    )
    for each in objections.settled_by(tx, person_id, Resolution.CHANGES.value, MOST_NEEDS):
        edited = audit.latest_of_kind(tx, each.group_id, each.poll, "poll.amended")
        if edited is None or edited.seq < each.answer_seq:
            yield cards.to_change(each)
    yield from map(cards.without_support, objections.lost_support_of(tx, person_id, MOST_NEEDS))


def _treats(ctx: CommandContext[UnitOfWork], comment: Objection) -> bool:
    """Whether the person can treat it as an objection, in its group."""
    inside = ctx.within(ctx.tx.context(ctx.account, ctx.request.channel, comment.group_id))
    seat = inside.membership_or_none
    return (
        seat is not None
        and seat.acts_as.rank >= Role.FACILITATOR.rank
        and passes_guard(permissions.require_can_convert, inside, comment)
    )


def answer_on_list(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """In the same thread as the comment."""
    group_id, _, key = context.subject.partition("/")
    objection = objections.by_key(context.tx, int(group_id), key)
    if objection is None or not objection.answer:
        return None
    reader = people.get_group(context.tx, objection.group_id).reader
    return MessageContent(
        cards.answer_on_list(objection), reader, answers=MessageRef.parse(objection.heard_at)
    )
