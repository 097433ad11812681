"""Reactions to a member who leaves or is erased, and to a group that closes."""

from bot.framework.events import GroupClosing, MemberLeft, ParticipantErasing
from bot.i18n import Text
from bot.rendering.formatter import format_plain_text
from commands.common.context import Context
from commands.optional.liaisons.services import requests, transitions
from storage.engine import outbox
from storage.optional import liaisons

_NO_LIMIT = 100_000


def withdraw_departed_members_offers(ctx: Context, event: MemberLeft) -> None:
    """Withdraw the offers of help of a member who has left."""
    for side in liaisons.list_requests(ctx.tx, ctx.group.id, _NO_LIMIT, is_open=True):
        if (side.request.sender_group_id, side.request.helper_number) == (ctx.group.id, event.participant_number):
            requests.withdraw_request(ctx, side)


def refresh_erased_members_offers(ctx: Context, event: ParticipantErasing) -> None:
    """Queue an edit of the cards that show a participant's offers of help."""
    for key in liaisons.list_offer_keys(ctx.tx, event.group_id, event.participant_number):
        outbox.refresh_cards(ctx.tx, transitions.OPEN_REQUEST_OFFER_CARD_KIND, key)


def withdraw_or_decline_closing_groups_requests(ctx: Context, event: GroupClosing) -> None:
    """Withdraw a closing group's requests and decline those assigned to it. Its responses remain."""
    group_id = ctx.group.id
    reason = format_plain_text(Text("The group has been closed."), ctx.group.locale)
    for side in liaisons.list_requests(ctx.tx, group_id, _NO_LIMIT, is_open=True):
        if side.request.sender_group_id == group_id:
            requests.withdraw_request(ctx, side, reason)
        elif side.request.assigned_group_id == group_id and side.request.needs_response:
            requests.decline_request(ctx, side, reason)
