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
    """Yield the requests that need the caller's action or have changed lately, from all their groups."""
    tx, person_id = ctx.tx, ctx.person.id or 0
    requests = (
        *liaisons.for_person(tx, person_id, True),
        *liaisons.for_person(tx, person_id, False, ctx.now - _get_new_window(ctx)),
    )
    return islice(
        filter(None, (_need(ctx, request) for request in requests)),
        MAX_PLANNED if ctx.is_planning else MOST_NEEDS,
    )


def _get_new_window(ctx: CommandContext[UnitOfWork]) -> timedelta:
    return NEW_WINDOW if ctx.is_planning else NEAR


def _need(ctx: CommandContext[UnitOfWork], request: OwnRequest) -> InboxItem | None:
    tx, now, state, group_id = ctx.tx, ctx.now, request.state, request.group_id
    is_recent, is_sender = request.changed_at > now - _get_new_window(ctx), request.asker_id == group_id
    # Members without a chat do not see the offer's card.
    is_offered = state == RequestStatus.OFFERED and request.changed_at > now - NEW_WINDOW
    is_offered = is_offered and people.is_by_mail(tx, ctx.person.id or 0)
    is_urgent = state in (RequestStatus.WAITING, RequestStatus.DISPUTED) or request.due_at <= now + NEAR
    must_respond = (
        request.owes_answer
        and request.holder_id == group_id
        and state != RequestStatus.CONSIDERED
        and is_urgent
    )
    must_review, is_overdue = (
        is_sender and state == RequestStatus.ANSWERED,
        is_sender and request.is_late(now),
    )
    if request.left_at or not (
        is_offered or (request.is_theirs and (must_respond or must_review or is_overdue or is_recent))
    ):
        return None
    view = reading(tx, request, now, with_steps=True)
    last, due = view.steps[-1], None
    buttons: tuple[Button, ...] = (views.details(request),)
    is_ended_here = last.step.kind in (Kind.WITHDRAWN, Kind.ACCEPTED) and request.holder_id == group_id
    by_others = last.step.group_id != group_id or last.step.kind == Kind.LAPSED or is_ended_here
    is_bystander = request.is_unknown or (request.is_offer and not is_sender and request.holder_id == 0)
    if is_offered and not (is_sender and request.is_theirs):
        text, buttons = views.to_answer(view), (views.take(request),)
    elif must_respond or must_review:
        group_ctx = ctx.within(tx.context(ctx.account, ctx.request.channel, group_id))
        text = views.to_answer(view) if must_respond else views.news(view, last)
        buttons, due = (
            tuple(list_allowed_buttons(group_ctx, request)[: 4 if must_respond else 2]),
            request.due_at if must_respond else None,
        )
    elif is_recent and by_others and not is_bystander:
        text = views.news(view, last)
    elif is_overdue:
        text, due = views.is_late(view), request.due_at
    else:
        return None
    other_group = groups.get_other_group_name(tx, ctx.group_or_none, group_id)
    # The same person may facilitate in two of the request's groups.
    key = request.key if must_respond or must_review else f"{request.key} {group_id}"
    is_personal = must_respond and not request.is_unknown
    # A page shows the title above the item. Anyone who has to respond still needs the full text.
    page_text = (
        text if must_respond or is_offered else join_lines(views.step_line(view, last), views.status(view))
    )
    list_item = replace(views.entry(view), text=with_group_name(other_group, page_text))
    if request.is_unknown and ctx.is_planning:
        due = None  # The deadline of an unsolicited request must not make anything urgent.
    return InboxItem(
        with_group_name(other_group, text),
        buttons,
        due=due,
        names=is_personal,
        has_card=is_offered,
        key=key,
        page=list_item,
    )


def answers(context: SummaryContext[UnitOfWork]) -> Iterable[EmailUpdate]:
    """Yield an email update for each new response to the group's requests.

    These replace the channel's card for members without a chat. Facilitators get an inbox item instead.
    """
    tx, group_id = context.tx, context.group.id
    changed = liaisons.asked_since(tx, group_id, context.since)
    if not changed or any(
        member.person_id == context.person for member in memberships.list_facilitators(tx, group_id)
    ):
        return
    for request in changed:
        view = reading(tx, request, context.now, with_steps=True)
        for event_view in view.steps:
            if (
                event_view.step.kind == Kind.ANSWERED
                and event_view.step.at > context.since
                and event_view.step.group_id != group_id
            ):
                title, line = verbatim(view.brief), views.step_line(view, event_view)
                yield EmailUpdate(
                    key=f"{request.key}/{event_view.step.id}",
                    at=event_view.step.at,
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
    """Return the request as the channel's group sees it, with that group's locale."""
    group = groups.find_by_channel(context.tx, context.address)
    request = liaisons.by_key(context.tx, group.id, key) if group else None
    if group is None or request is None:
        return None
    return reading(context.tx, request, context.now, with_steps=True), group.reader


def offer_card(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render the channel card of an open offer, or None if the channel's group is not a party to it."""
    found = _in_channel(context, context.subject)
    return MessageContent(views.offer_card(found[0]), found[1]) if found else None


def answer_card(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render the line that announces a response in the sender's channel, or None if it was undone."""
    key, _, event_id = context.subject.partition("/")
    if (found := _in_channel(context, key)) is None:
        return None
    view, locale = found
    event_view = next((event for event in view.steps if event.step.id == int(event_id)), None)
    return (
        MessageContent((Paragraph(views.news(view, event_view)),), locale, is_silent=True)
        if event_view
        else None
    )
