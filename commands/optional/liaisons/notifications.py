"""Inbox items, email updates and channel cards about liaison requests."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import replace
from datetime import timedelta
from functools import cache
from itertools import islice

from bot.blocks import Button, Footnote, Paragraph
from bot.contracts.interactions import MessageContent, UserLocale
from bot.domain.delivery_log import MAX_ITEMS_FOR_NOTIFICATION_PLANNING, NEW_ITEM_NOTIFICATION_WINDOW, NEWS_PERIOD
from bot.framework.context import MessageContext
from bot.framework.inbox import ONLY_VERSION, UNNAMED_ITEM_LINE, InboxItem, make_version
from bot.i18n import Text, verbatim_text
from bot.rendering.phrases import join_lines, with_group_name
from commands.common.context import Context
from commands.common.delivery import policies
from commands.common.delivery.pending import get_channel_news_starts
from commands.optional.liaisons import domain, permissions, selectors, views
from commands.optional.liaisons.views import LiaisonRequestView
from storage.groups import groups
from storage.members import memberships, people
from storage.optional import liaisons
from storage.optional.liaisons import LiaisonEventKind, LiaisonSide, LiaisonStatus
from storage.session import UnitOfWork


def list_liaison_inbox_items(ctx: Context) -> Iterable[InboxItem]:
    """Yield the requests that need the caller's action or have changed lately, from all their groups."""
    tx = ctx.tx
    person_id = ctx.person_id
    requests = (
        *liaisons.list_for_person(tx, person_id, is_open=True),
        *liaisons.list_for_person(tx, person_id, ctx.now - _get_new_window(ctx), is_open=False),
    )

    @cache
    def load_details() -> tuple[list[liaisons.LiaisonSide], list[liaisons.LiaisonEvent]]:
        ids = {side.request_id for side, _ in requests}
        return liaisons.list_request_sides(tx, *ids), liaisons.list_events(tx, *ids)

    def make_view(side: LiaisonSide) -> LiaisonRequestView:
        parties, events = load_details()
        return selectors.make_liaison_view(tx, side, ctx.now, loaded_sides=parties, loaded_events=events)

    return islice(
        filter(
            None,
            (
                _make_inbox_item(ctx, side, make_view, is_responsible=is_responsible)
                for side, is_responsible in requests
            ),
        ),
        MAX_ITEMS_FOR_NOTIFICATION_PLANNING if ctx.is_planning_notifications else ctx.inbox_limit,
    )


def _get_new_window(ctx: Context) -> timedelta:
    return NEW_ITEM_NOTIFICATION_WINDOW if ctx.is_planning_notifications else domain.DUE_SOON_OR_RECENT_CHANGE_PERIOD


def _make_inbox_item(
    ctx: Context,
    side: LiaisonSide,
    make_view: Callable[[LiaisonSide], LiaisonRequestView],
    *,
    is_responsible: bool,
) -> InboxItem | None:
    request = side.request
    tx = ctx.tx
    now = ctx.now
    state = request.state
    group_id = side.group_id
    is_recent = side.changed_at > now - _get_new_window(ctx)
    is_sender = request.sender_group_id == group_id
    # Members without a chat do not see the offer's card.
    is_offered = state == LiaisonStatus.OFFERED and side.changed_at > now - NEWS_PERIOD
    is_offered = is_offered and people.is_email_only(tx, ctx.person_id)
    is_urgent = (
        state in (LiaisonStatus.WAITING, LiaisonStatus.DISPUTED)
        or request.due_at <= now + domain.DUE_SOON_OR_RECENT_CHANGE_PERIOD
    )
    must_respond = request.needs_response and request.assigned_group_id == group_id and is_urgent
    must_review = is_sender and state == LiaisonStatus.ANSWERED
    is_overdue = is_sender and side.is_overdue(now)
    if side.last_visible_event_id or not (
        is_offered or (is_responsible and (must_respond or must_review or is_overdue or is_recent))
    ):
        return None
    view = make_view(side)
    last = view.events[-1]
    due = None
    buttons: tuple[Button, ...] = (views.make_details_button(side),)
    is_ended_here = (
        last.event.kind in (LiaisonEventKind.WITHDRAWN, LiaisonEventKind.ACCEPTED)
        and request.assigned_group_id == group_id
    )
    by_others = last.event.group_id != group_id or last.event.kind == LiaisonEventKind.LAPSED or is_ended_here
    is_bystander = side.is_unsolicited or (request.is_offer and not is_sender and request.assigned_group_id is None)
    if is_offered and not (is_sender and is_responsible and not request.helper_number):
        text = views.format_response_needed_notice(view)
        buttons = (views.make_claim_button(side),)
        version = _make_request_version(view)
    elif must_respond or must_review:
        group_ctx = ctx.for_group(
            tx.read_once(
                (_make_inbox_item, ctx.account, group_id),
                lambda: tx.load_caller_info(ctx.account, ctx.request.channel, group_id),
            )
        )
        text = views.format_response_needed_notice(view) if must_respond else views.format_event_notice(view, last)
        buttons = tuple(permissions.list_allowed_buttons(group_ctx, side)[: 4 if must_respond else 2])
        due = request.due_at if must_respond else None
        version = _make_request_version(view) if must_respond else make_version(last.event.id)
    elif is_recent and by_others and not is_bystander:
        text = views.format_event_notice(view, last)
        version = make_version(last.event.id)
    elif is_overdue:
        text = views.format_overdue_notice(view)
        version = make_version("overdue", state, request.due_at)
        due = request.due_at
    else:
        return None
    other_group = groups.get_name_unless_current_group(tx, ctx.group_or_none, group_id)
    # The same person may facilitate in two of the request's groups.
    key = side.key if must_respond or must_review else f"{side.key} {group_id}"
    # A page shows the title above the item. Anyone who has to respond still needs the full text.
    page_text = (
        text if must_respond or is_offered else join_lines(views.format_event(view, last), views.format_status(view))
    )
    list_item = replace(views.render_list_item(view), text=with_group_name(other_group, page_text))
    if side.is_unsolicited and ctx.is_planning_notifications:
        due = None  # The deadline of an unsolicited request must not make anything urgent.
    return InboxItem(
        with_group_name(other_group, text),
        buttons,
        key=key,
        group_id=group_id,
        version=version,
        due_at=due,
        # Strangers must not get their words into the channel.
        public_line=UNNAMED_ITEM_LINE if side.is_unsolicited else None,
        web_link_target=list_item,
    )


def _make_request_version(view: LiaisonRequestView) -> str:
    """Return the version of a request that awaits a response. What the reader's own group does is no news."""
    side = view.side
    event_ids = (entry.event.id for entry in view.events if entry.event.group_id != side.group_id)
    return make_version(side.request.due_at, side.is_overdue(view.now), *event_ids)


def list_response_items(ctx: Context) -> Iterable[InboxItem]:
    """Yield each new response to a group's requests, to notify a member without a chat.

    Facilitators get the request's own item instead.
    """
    tx = ctx.tx
    for group_id, since in get_channel_news_starts(ctx).items():
        changed = liaisons.list_sent_since(tx, group_id, since)
        if not changed or any(
            member.person_id == ctx.person_id for member in memberships.list_facilitators(tx, group_id)
        ):
            continue
        for side in changed:
            view = selectors.make_liaison_view(tx, side, ctx.now, with_events=True)
            for event_view in view.events:
                event = event_view.event
                if event.kind == LiaisonEventKind.RESPONDED and event.created_at > since and event.group_id != group_id:
                    yield InboxItem(
                        verbatim_text(view.excerpt),
                        (views.make_details_button(side),),
                        lead=Text("New response"),
                        note=Footnote(views.format_event(view, event_view)),
                        short_id=side.short_id,
                        key=f"{side.key}/{event.id}",
                        group_id=group_id,
                        version=ONLY_VERSION,
                        policy=policies.RESULT,
                    )


def _find_channel_view(context: MessageContext[UnitOfWork], key: str) -> tuple[LiaisonRequestView, UserLocale] | None:
    """Return the request as the channel's group sees it, with that group's locale."""
    group = groups.find_by_channel(context.tx, context.address)
    side = liaisons.find_by_key(context.tx, group.id, key) if group else None
    if group is None or side is None:
        return None
    return selectors.make_liaison_view(context.tx, side, context.now, with_events=True), group.locale


def render_offer_message(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render the channel card of an open offer, or None if the channel's group is not a party to it."""
    found = _find_channel_view(context, context.subject)
    return MessageContent(views.render_offer_card(found[0]), found[1]) if found else None


def render_response_message(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render the line that announces a response in the sender's channel, or None if it was undone."""
    key, _, event_id = context.subject.partition("/")
    if (found := _find_channel_view(context, key)) is None:
        return None
    view, locale = found
    event_view = next((event for event in view.events if event.event.id == int(event_id)), None)
    return (
        MessageContent((Paragraph(views.format_event_notice(view, event_view)),), locale, is_silent=True)
        if event_view
        else None
    )
