"""Inbox items, email updates and channel cards about liaison requests."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from datetime import timedelta
from itertools import islice

from bot.blocks import Button, Paragraph
from bot.framework.context import CommandContext, MessageContext
from bot.framework.email_updates import EmailUpdate
from bot.framework.inbox import InboxItem
from bot.framework.summaries import SummaryContext, SummarySection
from bot.i18n import verbatim
from bot.models.delivery_log import MAX_PLANNED, NEW_WINDOW
from bot.models.interactions import MessageContent, UserLocale
from bot.rendering.phrases import join_lines, with_group_name
from commands.governance.liaisons import views
from commands.governance.liaisons.lookup import reading
from commands.governance.liaisons.permissions import list_allowed_buttons
from commands.governance.liaisons.rules import NEAR, Kind
from storage import liaisons
from storage.groups import groups
from storage.liaisons import OwnRequest, RequestStatus
from storage.members import memberships, people
from storage.session import UnitOfWork

MOST_NEEDS = 10


def needs(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """In all the person's groups: what their group has to do, and what other groups did lately."""
    tx, person_id = ctx.tx, ctx.person.id or 0
    every = (
        *liaisons.for_person(tx, person_id, True),
        *liaisons.for_person(tx, person_id, False, ctx.now - _get_new_window(ctx)),
    )
    return islice(
        filter(None, (_need(ctx, request) for request in every)),
        MAX_PLANNED if ctx.is_planning else MOST_NEEDS,
    )


def _get_new_window(ctx: CommandContext[UnitOfWork]) -> timedelta:
    return NEW_WINDOW if ctx.is_planning else NEAR


def _need(ctx: CommandContext[UnitOfWork], request: OwnRequest) -> InboxItem | None:
    tx, at, state, group_id = ctx.tx, ctx.now, request.state, request.group_id
    is_recent, asks = request.changed_at > at - _get_new_window(ctx), request.asker_id == group_id
    # Who has no chat sees no card.
    is_offered = state == RequestStatus.OFFERED and request.changed_at > at - NEW_WINDOW
    is_offered = is_offered and people.is_by_mail(tx, ctx.person.id or 0)
    presses = state in (RequestStatus.WAITING, RequestStatus.DISPUTED) or request.due_at <= at + NEAR
    owes = (
        request.owes_answer
        and request.holder_id == group_id
        and state != RequestStatus.CONSIDERED
        and presses
    )
    judges, waits = asks and state == RequestStatus.ANSWERED, asks and request.is_late(at)
    if request.left_at or not (is_offered or (request.is_theirs and (owes or judges or waits or is_recent))):
        return None
    seen = reading(tx, request, at, with_steps=True)
    last, due = seen.steps[-1], None
    shown: tuple[Button, ...] = (views.details(request),)
    is_ended_here = last.step.kind in (Kind.WITHDRAWN, Kind.ACCEPTED) and request.holder_id == group_id
    by_others = last.step.group_id != group_id or last.step.kind == Kind.LAPSED or is_ended_here
    only_looks = request.is_unknown or (request.is_offer and not asks and request.holder_id == 0)
    if is_offered and not (asks and request.is_theirs):
        text, shown = views.to_answer(seen), (views.take(request),)
    elif owes or judges:
        inside = ctx.within(tx.context(ctx.account, ctx.request.channel, group_id))
        text = views.to_answer(seen) if owes else views.news(seen, last)
        shown, due = (
            tuple(list_allowed_buttons(inside, request)[: 4 if owes else 2]),
            request.due_at if owes else None,
        )
    elif is_recent and by_others and not only_looks:
        text = views.news(seen, last)
    elif waits:
        text, due = views.is_late(seen), request.due_at
    else:
        return None
    elsewhere = groups.get_other_group_name(tx, ctx.group_or_none, group_id)
    # Somebody may facilitate in two of its groups.
    key = request.key if owes or judges else f"{request.key} {group_id}"
    names = owes and not request.is_unknown
    # On a page its title stands above. Who has to answer reads the whole text all the same.
    below = text if owes or is_offered else join_lines(views.step_line(seen, last), views.status(seen))
    listed = replace(views.entry(seen), text=with_group_name(elsewhere, below))
    if request.is_unknown and ctx.is_planning:
        due = None  # A stranger's deadline must not hurry anybody.
    return InboxItem(
        with_group_name(elsewhere, text),
        shown,
        due=due,
        names=names,
        has_card=is_offered,
        key=key,
        page=listed,
    )


def answers(context: SummaryContext[UnitOfWork]) -> Iterable[EmailUpdate]:
    """What the channel is told, for members without a chat. For facilitators it waits in the inbox instead."""
    tx, group_id = context.tx, context.group.id
    changed = liaisons.asked_since(tx, group_id, context.since)
    if not changed or any(
        seat.person_id == context.person for seat in memberships.list_facilitators(tx, group_id)
    ):
        return
    for request in changed:
        seen = reading(tx, request, context.now, with_steps=True)
        for told in seen.steps:
            if (
                told.step.kind == Kind.ANSWERED
                and told.step.at > context.since
                and told.step.group_id != group_id
            ):
                title, line = verbatim(seen.brief), views.step_line(seen, told)
                yield EmailUpdate(
                    key=f"{request.key}/{told.step.id}",
                    at=told.step.at,
                    title=title,
                    subject=title,
                    gist=line,
                    blocks=(Paragraph(line),),
                    button=views.details(request),
                    group=group_id,
                    short=request.short,
                    brief=line,
                    section=SummarySection.WORK,
                )


def _in_channel(context: MessageContext[UnitOfWork], key: str) -> tuple[views.Reading, UserLocale] | None:
    """The request as the group of this channel has it."""
    group = groups.find_by_channel(context.tx, context.address)
    request = liaisons.by_key(context.tx, group.id, key) if group else None
    if group is None or request is None:
        return None
    return reading(context.tx, request, context.now, with_steps=True), group.reader


def offer_card(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    found = _in_channel(context, context.subject)
    return MessageContent(views.offer_card(found[0]), found[1]) if found else None


def answer_card(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """One line for the members of the group that asked. It goes if the answer is undone."""
    key, _, step = context.subject.partition("/")
    if (found := _in_channel(context, key)) is None:
        return None
    seen, reader = found
    told = next((each for each in seen.steps if each.step.id == int(step)), None)
    return MessageContent((Paragraph(views.news(seen, told)),), reader, is_silent=True) if told else None
