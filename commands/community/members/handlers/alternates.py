"""Asking for an alternate or proxy, answering the request, and ending the arrangement."""

from __future__ import annotations

from bot.contracts.interactions import Reply
from bot.errors import invalid_argument_error
from bot.framework.router import CommandRouter
from bot.i18n import Text
from commands.common.context import Context
from commands.common.delivery import forecast, policies
from commands.community.members import selectors
from commands.community.members.commands import AlternateActionChoice, ManageAlternate
from commands.community.members.services import alternates
from commands.community.members.views import alternates as views

router = CommandRouter()


@router.command()
def manage_alternate(ctx: Context, command: ManageAlternate) -> Reply:
    """Ask somebody to be the caller's alternate or proxy, answer such a request, or end the arrangement."""
    other = selectors.get_member(ctx, command.who)
    caller = selectors.get_member(ctx, None)
    if other.id == caller.id:
        raise invalid_argument_error("who", Text("You cannot be your own alternate. Choose someone else."))
    if command.change is AlternateActionChoice.ASK:
        until = alternates.request_alternate(ctx, caller, other, command.until)
        delivery = forecast.make_forecast(ctx, [other.person_id], policies.URGENT_REQUEST)
        return Reply(delivery.confirm(views.format_request_sent(other, until)))
    if command.change is AlternateActionChoice.END:
        text = views.format_arrangement_ended(alternates.end_arrangement(ctx, caller, other), caller, other)
    else:
        request = alternates.answer_request(ctx, caller, other, accepted=command.change is AlternateActionChoice.ACCEPT)
        text = views.format_request_answered(request, other)
    return Reply.from_text(text).followed_by(*forecast.render_warnings(ctx, [other.person_id]))
