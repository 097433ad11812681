"""Reminding voters on request, and reporting on the automatic, private notifications."""

from __future__ import annotations

from bot.blocks import Paragraph
from bot.framework.router import CommandRouter
from bot.i18n import ShortDateTime, Text
from bot.models.interactions import Reply
from commands.context import Context
from commands.polls.commands import RemindVoters
from commands.polls.permissions import require_can_remind
from commands.polls.selectors.forecasts import make_poll_forecast
from commands.polls.services.audit_log import log_poll_event
from storage.account import delivery_log
from storage.polls import participation, polls
from storage.polls.states import VoteVisibility

router = CommandRouter()


@router.command(guards={"poll": require_can_remind})
def remind_voters(ctx: Context, command: RemindVoters) -> Reply:
    """Put a poll into the next daily message of those who have not voted, or of everybody in a secret ballot."""
    poll = command.poll
    polls.get_poll_row(ctx.tx, poll.id).reminded_at = ctx.now
    person_ids = set(participation.list_person_ids_to_remind(ctx.tx, poll)) - {ctx.person_id}
    delivery_log.schedule_bulk_notification_planning(ctx.tx, sorted(person_ids), ctx.now, repeat=poll.key)
    log_poll_event(ctx, poll, "poll.reminder_sent", ctx.membership.participant_number)
    # The forecast covers the whole roll, because a name or a person's hour would tell who has not voted.
    planned = make_poll_forecast(ctx, poll, participation.list_roll_person_ids(ctx.tx, poll.id))
    if not planned.times:
        return Reply(planned.render() or (Paragraph(Text("There is no one else to remind.")),))
    time = ShortDateTime(max(planned.times.values()))
    text = Text("Those who have not voted will be reminded by {time}.", time=time)
    if poll.visibility == VoteVisibility.SECRET:
        text = Text("This is a secret ballot, so all voters will be reminded by {time}.", time=time)
    return Reply((Paragraph(text), *map(Paragraph, planned.format_warnings())))
