"""Inbox items and mailing list messages about objections."""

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
"""Limits on inbox items of one kind, and on the objections that are read in order to group them by poll."""


ON_LIST = "answer on a mailing list"
"""The message kind of a response on a mailing list. Its subject is "group id/objection key"."""


def needs(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """Yield the caller's pending items about objections, across all of their groups.

    These are objections to respond to, responses and rulings on their own objections, edits that they
    promised, and the end of objections that they supported.
    """
    if ctx.person.id is None:
        return
    tx, person_id = ctx.tx, ctx.person.id
    for unanswered_poll in comments.to_answer(tx, person_id, MOST_NEEDS):
        yield public_comments.to_answer(
            unanswered_poll, comments.without_answer(tx, unanswered_poll.poll_id, 1)[0]
        )
    by_poll = groupby(
        objections.to_answer(tx, person_id, MOST_PARTS),
        lambda objection: objection.poll_key.partition(".")[0],
    )
    for key, poll_objections in islice(by_poll, MOST_NEEDS):
        first, *others = poll_objections
        if others and first.poll_part:
            parent = polls.find_in_any_group(tx, key)
            assert parent is not None, "a poll is never deleted"
            yield cards.several_to_answer(parent, 1 + len(others))
            continue
        for objection in (first, *others):
            yield (
                cards.from_list(objection, treats=_treats(ctx, objection))
                if objection.heard_at
                else cards.to_answer(objection)
            )
    for objection in objections.of_raiser(tx, person_id, ObjectionStatus.ANSWERED.value, MOST_NEEDS):
        yield (
            public_comments.to_resolve(objection) if objection.was_asked_for else cards.to_resolve(objection)
        )
    for objection in objections.without_name(tx, person_id, MOST_NEEDS):
        membership = memberships.find_latest(tx, objection.group_id, person_id)
        if membership is not None and lookup.resolve_author(ctx, objection) == membership.number:
            yield (
                cards.to_resolve(objection)
                if objection.state == ObjectionStatus.ANSWERED
                else cards.overruled(objection)
            )
    yield from map(
        cards.overruled, objections.of_raiser(tx, person_id, ObjectionStatus.OVERRULED.value, MOST_NEEDS)
    )
    for objection in objections.settled_by(tx, person_id, Resolution.CHANGES.value, MOST_NEEDS):
        edited = audit.latest_of_kind(tx, objection.group_id, objection.poll, "poll.amended")
        if edited is None or edited.seq < objection.answer_seq:
            yield cards.to_change(objection)
    yield from map(cards.without_support, objections.lost_support_of(tx, person_id, MOST_NEEDS))


def _treats(ctx: CommandContext[UnitOfWork], comment: Objection) -> bool:
    """Return whether the caller can escalate a comment, judged by their role in the comment's group."""
    group_ctx = ctx.within(ctx.tx.context(ctx.account, ctx.request.channel, comment.group_id))
    membership = group_ctx.membership_or_none
    return (
        membership is not None
        and membership.acts_as.rank >= Role.FACILITATOR.rank
        and passes_guard(permissions.require_can_convert, group_ctx, comment)
    )


def answer_on_list(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render the response to an emailed comment as a reply in its thread, or None if there is none."""
    group_id, _, key = context.subject.partition("/")
    objection = objections.by_key(context.tx, int(group_id), key)
    if objection is None or not objection.answer:
        return None
    locale = people.get_group(context.tx, objection.group_id).reader
    return MessageContent(
        cards.answer_on_list(objection), locale, answers=MessageRef.parse(objection.heard_at)
    )
