"""The commands that send, answer and show liaison requests."""

from functools import partial

from bot.blocks import Button, ButtonRow, ListItem, StatusLine, Tone
from bot.contracts.interactions import Reply
from bot.framework.calls import button_for
from bot.framework.feature import passes_guard
from bot.framework.pagination import require_page_exists
from bot.framework.permissions import can_use_command
from bot.framework.router import CommandRouter
from bot.framework.signature import get_signature
from bot.framework.undo import make_undo_buttons
from bot.i18n import Bold, LazyText, ShortDay, Text, verbatim_text
from commands.common.context import Context
from commands.optional.liaisons import commands, forms, permissions, selectors, views
from commands.optional.liaisons.services import requests, transitions
from commands.optional.liaisons.services.transitions import RequestSnapshot, UndoableEvent
from storage.optional import liaisons
from storage.optional.liaisons import LiaisonEventKind, LiaisonSide, LiaisonStatus
from storage.polls.states import PollStatus

router = CommandRouter(LiaisonSide)

CHAT_PAGE_SIZE = 10


@router.command(customize_form=forms.customize_send_form)
def send_request(ctx: Context, command: commands.SendLiaisonRequest) -> Reply:
    """Send a request to another group, or offer it to all related groups."""
    side = requests.add_request(ctx, command.text, command.who.target_group, command.due)
    return _confirm_sent(ctx, side)


@router.command()
def offer_help(ctx: Context, command: commands.OfferHelp) -> Reply:
    """Post the caller's offer of help to their group and its related groups."""
    side = requests.add_request(ctx, command.text, None, command.due, helper_number=ctx.membership.participant_number)
    return _confirm_sent(ctx, side)


def undo_last_event(ctx: Context, saved: UndoableEvent) -> Reply:
    """Undo the latest event of a request, and show its restored status."""
    view = selectors.make_liaison_view_for_caller(ctx, transitions.restore_undo_snapshot(ctx, saved))
    status, _ = views.get_status_label(view.side)
    return Reply.from_text(Text("{title}: {state}", title=Bold(view.excerpt), state=status))


@router.command(guards={"request": permissions.require_can_accept_response}, undo=undo_last_event)
def accept_response(ctx: Context, command: commands.AcceptResponse) -> Reply:
    """Accept the response, which completes the request."""
    before = transitions.make_undo_snapshot(ctx.tx, command.request)
    transitions.apply_request_event(ctx, command.request, LiaisonEventKind.ACCEPTED, state=LiaisonStatus.DONE)
    return _confirm_event(ctx, command, before, Text("Completed:"))


@router.command(guards={"request": permissions.require_can_dispute_response}, undo=undo_last_event)
def dispute_response(ctx: Context, command: commands.DisputeResponse) -> Reply:
    """Dispute a response."""
    before = transitions.make_undo_snapshot(ctx.tx, command.request)
    requests.dispute_response(ctx, command.request, command.reason)
    return _confirm_event(ctx, command, before, Text("Response disputed:"))


@router.command(guards={"request": permissions.require_can_withdraw}, undo=undo_last_event)
def withdraw_request(ctx: Context, command: commands.WithdrawLiaisonRequest) -> Reply:
    """Withdraw a request that the caller's group has sent."""
    before = transitions.make_undo_snapshot(ctx.tx, command.request)
    requests.withdraw_request(ctx, command.request, command.reason)
    return _confirm_event(ctx, command, before, Text("Withdrawn:", context="request"))


@router.command(guards={"request": permissions.require_can_claim}, undo=undo_last_event)
def claim_request(ctx: Context, command: commands.ClaimLiaisonRequest) -> Reply:
    """Claim an open offer, or request help that is on offer."""
    offer = command.request.request
    if offer.helper_number and offer.sender_group_id == ctx.group.id:
        return requests.assign_action_item_to_helper(ctx, offer, command.text)
    if offer.helper_number:
        return _confirm_sent(ctx, requests.request_help_from_group(ctx, offer, command.text))
    before = transitions.make_undo_snapshot(ctx.tx, command.request)
    requests.claim_request(ctx, command.request, command.text)
    return _confirm_event(ctx, command, before, Text("Request claimed:"), views.make_respond_button(command.request))


@router.command(
    guards={"request": permissions.require_can_respond},
    suggestion_filters={"poll": lambda ctx, poll: poll.state == PollStatus.CLOSED},
    undo=undo_last_event,
)
def respond_to_request(ctx: Context, command: commands.RespondToLiaisonRequest) -> Reply:
    """Respond to a request, and offer Undo."""
    before = transitions.make_undo_snapshot(ctx.tx, command.request)
    requests.respond_to_request(ctx, command)
    return _confirm_event(ctx, command, before, Text("Response sent:"))


@router.command(guards={"request": permissions.require_assigned_to_callers_group}, undo=undo_last_event)
def refer_request(ctx: Context, command: commands.ReferLiaisonRequest) -> Reply:
    """Refer a request to another group, and offer Undo."""
    before = transitions.make_undo_snapshot(ctx.tx, command.request)
    requests.refer_request(ctx, command)
    return _confirm_event(ctx, command, before, Text("Request referred:", context="request"))


@router.command(guards={"request": permissions.require_can_decline}, undo=undo_last_event)
def decline_request(ctx: Context, command: commands.DeclineLiaisonRequest) -> Reply:
    """Decline a request, and offer Undo."""
    before = transitions.make_undo_snapshot(ctx.tx, command.request)
    requests.decline_request(ctx, command.request, command.reason)
    return _confirm_event(ctx, command, before, Text("Request declined:"))


@router.command()
def show_request(ctx: Context, command: commands.ShowLiaisonRequest) -> Reply:
    """Show a request with its history and the buttons that the caller can use."""
    side = command.request
    view = selectors.make_liaison_view_for_caller(ctx, side, with_events=True)
    blocks = views.render_request(view, permissions.list_allowed_buttons(ctx, side))
    return Reply(blocks, list_item=views.render_list_item(view))


@router.command()
def show_request_list(ctx: Context, command: commands.ListLiaisonRequests) -> Reply:
    """Show a page of the requests that the group has sent or received, overdue ones first.

    It shows open requests, or finished ones if `closed` is set, and only those that the caller may see.
    """
    group_id = ctx.group.id
    closed = command.closed
    offset = (command.page - 1) * CHAT_PAGE_SIZE
    sides = selectors.list_visible_requests(ctx, is_open=not closed, limit=CHAT_PAGE_SIZE + 1, offset=offset)
    require_page_exists(command.page, sides)
    open_sides = (
        []
        if closed
        else selectors.list_visible_requests(ctx, is_open=True, limit=selectors.MAX_REQUESTS_COUNTED_IN_TOTALS)
    )
    buttons = [*views.make_list_navigation_buttons(command, group_id, has_more=len(sides) > CHAT_PAGE_SIZE)]
    if can_use_command(ctx, get_signature(commands.SendLiaisonRequest)):
        buttons.append(button_for(Text("New liaison request"), commands.SendLiaisonRequest, group_id))
    if can_use_command(ctx, get_signature(commands.OfferHelp)):
        buttons.append(views.make_offer_help_button(group_id))
    request_views = [selectors.make_liaison_view_for_caller(ctx, side) for side in sides[:CHAT_PAGE_SIZE]]
    return Reply(tuple(views.render_request_list(request_views, open_sides, ctx.now, buttons, closed=closed)))


def _confirm_sent(ctx: Context, side: LiaisonSide) -> Reply:
    request = side.request
    withdraw = button_for(Text("Withdraw"), partial(commands.WithdrawLiaisonRequest, request=side), side.group_id)
    buttons = (withdraw,) if passes_guard(permissions.require_can_withdraw, ctx, side) else ()
    view = selectors.make_liaison_view_for_caller(ctx, side)
    due = ShortDay(request.due_at)
    recipient = ctx.tx.get_group(request.assigned_group_id) if request.assigned_group_id else None
    if recipient:
        text = Text("Request sent to {group}. Response due by {day}.", group=view.get_group_name(recipient.id), day=due)
    elif request.helper_number:
        text = Text("Offer posted. It is open until {day}.", day=due)
    else:
        text = Text("Request sent to all related groups. Response due by {day}.", day=due)
    stays_private = recipient and recipient.public_from and ctx.group.public_from is None
    return Reply.from_parts(
        text,
        selectors.find_reach_warning(ctx, side),
        StatusLine(None, views.NOT_PUBLIC_NOTE, Tone.WARNING) if stays_private else None,
        ButtonRow(buttons),
        list_item=ListItem(side.short_id, verbatim_text(request.text), text, ctx.now),
    )


def _confirm_event(
    ctx: Context,
    command: commands.LiaisonRequestCommand,
    before: RequestSnapshot,
    label: LazyText,
    *buttons: Button,
) -> Reply:
    """Confirm the event that was just recorded, with a button that undoes it."""
    side = command.request
    event = liaisons.list_events(ctx.tx, side.request_id)[-1]
    undo = make_undo_buttons(ctx, type(command), UndoableEvent(event.id, before))
    view = selectors.make_liaison_view_for_caller(ctx, side)
    return Reply.from_parts(
        StatusLine(label, view.excerpt), selectors.find_reach_warning(ctx, side), ButtonRow((*buttons, *undo))
    )
