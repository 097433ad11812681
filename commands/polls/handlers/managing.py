"""The commands `/poll remind`, `recuse`, `reassign` and `tiebreak`."""

from __future__ import annotations

from bot.contracts.interactions import Reply
from bot.domain.disclosures import DisclosureQuestion
from bot.errors import FormRequired
from bot.framework.router import CommandRouter
from bot.parse.values import uses_entity_keys
from commands.common.context import Context
from commands.governance.disclosures.commands import Disclose
from commands.polls.commands.managing import BreakTie, ReassignPoll, RecuseFromPoll, RemindVoters
from commands.polls.forms.managing import customize_draw_form, customize_reassign_form
from commands.polls.permissions import can_vote, require_can_reassign, require_can_recuse, require_can_remind
from commands.polls.permissions.closing import get_unbroken_tie
from commands.polls.services import notices
from commands.polls.services.closing import tie_breaking
from commands.polls.services.editing import reassigning
from commands.polls.services.voting import recusal
from commands.polls.views import closing, managing
from storage.polls.polls import Poll

router = CommandRouter(Poll)


@router.command(guards={"poll": require_can_remind})
def remind_voters(ctx: Context, command: RemindVoters) -> Reply:
    """Remind those who have not voted."""
    forecast = notices.remind_voters(ctx, command.poll)
    return managing.render_reminder_forecast(command.poll, forecast)


@router.command(suggestion_filters={"poll": can_vote})
def recuse_from_poll(ctx: Context, command: RecuseFromPoll) -> Reply:
    """Give up the caller's vote in a poll, once they have confirmed it."""
    poll = command.poll
    require_can_recuse(ctx, poll)
    if not command.confirmed:  # Recusal shares its form with declaring an interest.
        form_values = {
            "question": DisclosureQuestion.INTEREST.value,
            "answer": command.reason,
            "poll": poll.key if uses_entity_keys(ctx.request) else poll.short_id,
            "recuse": "yes",
        }
        raise FormRequired(Disclose.path, form_values)
    objection_notice, alternate = recusal.recuse_from_poll(ctx, poll, command.reason)
    return managing.render_recusal(objection_notice, alternate)


@router.command(guards={"poll": require_can_reassign}, customize_form=customize_reassign_form)
def reassign_poll(ctx: Context, command: ReassignPoll) -> Reply:
    """Hand a poll over to a neutral facilitator."""
    reassigned = reassigning.reassign_poll(ctx, command)
    return managing.render_poll_reassigned(reassigned)


@router.command(guards={"poll": get_unbroken_tie}, customize_form=customize_draw_form)
def break_tie(ctx: Context, command: BreakTie) -> Reply:
    """Announce the sources of a draw or, if the caller gives their numbers, break the tie."""
    draw = tie_breaking.submit_sources(ctx, command)
    return closing.render_outcome(draw)
