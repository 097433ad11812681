"""Inbox items, email updates and channel cards about liaison requests."""

from collections.abc import Callable, Iterable
from dataclasses import replace
from datetime import datetime, timedelta
from functools import cache
from itertools import islice

from bot.blocks import Button, Footnote, Paragraph
from bot.contracts.interactions import MessageContent, UserLocale
from bot.domain.delivery_log import MAX_ITEMS_FOR_NOTIFICATION_PLANNING, NEW_ITEM_NOTIFICATION_WINDOW, NEWS_PERIOD
from bot.framework.context import MessageContext
from bot.framework.inbox import ONLY_VERSION, InboxItem
from bot.i18n import Text, verbatim_text
from commands.common.context import Context
from commands.common.delivery import policies
from commands.common.delivery.pending import get_channel_news_starts
from commands.optional.liaisons import domain, permissions, selectors, views
from commands.optional.liaisons.views import LiaisonRequestView
from storage.groups import groups
from storage.members import memberships, reachability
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

    items = (_find_item(ctx, side, make_view, is_responsible=is_responsible) for side, is_responsible in requests)
    limit = MAX_ITEMS_FOR_NOTIFICATION_PLANNING if ctx.is_planning_notifications else ctx.inbox_limit
    return islice(filter(None, items), limit)


def _get_new_window(ctx: Context) -> timedelta:
    return NEW_ITEM_NOTIFICATION_WINDOW if ctx.is_planning_notifications else domain.DUE_SOON_OR_RECENT_CHANGE_PERIOD


def _find_item(
    ctx: Context, side: LiaisonSide, make_view: Callable[[LiaisonSide], LiaisonRequestView], *, is_responsible: bool
) -> InboxItem | None:
    """Return what a request asks of the caller or tells them, if anything. `make_view` reads its events."""
    request = side.request
    is_sender = request.sender_group_id == side.group_id
    if side.last_visible_event_id:
        return None
    if _has_missed_offer(ctx, side) and not (is_sender and is_responsible and not request.helper_number):
        return views.make_request_item(make_view(side), (views.make_claim_button(side),))
    if not is_responsible:
        return None
    if _needs_response_soon(side, ctx.now):
        item = views.make_request_item(make_view(side), _list_buttons(ctx, side)[:4])
        # The deadline of an unsolicited request must not make anything urgent.
        is_undated = side.is_unsolicited and ctx.is_planning_notifications
        return replace(item, key=side.key, due_at=None if is_undated else request.due_at)
    if is_sender and request.state == LiaisonStatus.ANSWERED:
        return views.make_review_item(make_view(side), _list_buttons(ctx, side)[:2])
    if side.changed_at > ctx.now - _get_new_window(ctx) and _is_latest_event_news(view := make_view(side)):
        return views.make_event_item(view)
    return views.make_overdue_item(make_view(side)) if is_sender and side.is_overdue(ctx.now) else None


def _has_missed_offer(ctx: Context, side: LiaisonSide) -> bool:
    """Return whether this is a new offer, whose card the caller cannot see because they have no chat."""
    is_new = side.request.state == LiaisonStatus.OFFERED and side.changed_at > ctx.now - NEWS_PERIOD
    return is_new and reachability.is_email_only(ctx.tx, ctx.person_id)


def _needs_response_soon(side: LiaisonSide, now: datetime) -> bool:
    request = side.request
    is_urgent = (
        request.state in (LiaisonStatus.WAITING, LiaisonStatus.DISPUTED)
        or request.due_at <= now + domain.DUE_SOON_OR_RECENT_CHANGE_PERIOD
    )
    return request.needs_response and request.assigned_group_id == side.group_id and is_urgent


def _is_latest_event_news(view: LiaisonRequestView) -> bool:
    side = view.side
    request = side.request
    event = view.events[-1].event
    is_bystander = request.is_offer and request.sender_group_id != side.group_id and request.assigned_group_id is None
    if side.is_unsolicited or is_bystander:
        return False
    if (
        event.kind in (LiaisonEventKind.WITHDRAWN, LiaisonEventKind.ACCEPTED)
        and request.assigned_group_id == side.group_id
    ):
        return True
    return event.group_id != side.group_id or event.kind == LiaisonEventKind.LAPSED


def _list_buttons(ctx: Context, side: LiaisonSide) -> tuple[Button, ...]:
    caller = ctx.tx.read_once(
        (_list_buttons, ctx.account, side.group_id),
        lambda: ctx.tx.load_caller_info(ctx.account, ctx.request.channel, side.group_id),
    )
    return tuple(permissions.list_allowed_buttons(ctx.for_group(caller), side))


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
