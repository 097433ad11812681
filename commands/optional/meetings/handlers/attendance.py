"""The commands for RSVPs, apologies and presence."""

from __future__ import annotations

from bot.contracts.interactions import Reply
from bot.errors import CommandError
from bot.framework.params import PersonRef
from bot.framework.router import CommandRouter
from bot.i18n import Text
from commands.common.context import Context
from commands.optional.meetings import permissions
from commands.optional.meetings.commands import SendApologies, SendRsvp
from commands.optional.meetings.services import attendance
from commands.optional.meetings.views import cards, confirmations
from storage.optional.meetings.meetings import Meeting, MeetingStatus, RsvpResponse

router = CommandRouter(Meeting)


@router.command(guards={"meeting": permissions.require_minutes_editable}, is_implied_target=permissions.is_in_session)
def record_rsvp_or_attendance(ctx: Context, command: SendRsvp) -> Reply:
    """Record an RSVP before the meeting, or presence or absence once it has begun."""
    meeting = command.meeting
    response = command.answer
    if meeting.state == MeetingStatus.PLANNED and response is RsvpResponse.PRESENT:
        raise CommandError(Text("This meeting has not started yet."))
    attendance.validate_guest_names(command.who)
    replies = [_record_response(ctx, meeting, response, who) for who in command.who or (None,)]
    return Reply(tuple(block for reply in replies for block in reply.blocks))


@router.command(
    guards={"meeting": permissions.require_minutes_editable},
    is_implied_target=permissions.is_in_session,
    suggestion_filters={"meeting": lambda ctx, meeting: meeting.ended_at is None},
)
def send_apologies(ctx: Context, command: SendApologies) -> Reply:
    """Record the caller's apologies for a meeting."""
    return record_rsvp_or_attendance(ctx, SendRsvp(meeting=command.meeting, answer=RsvpResponse.APOLOGIES))


def _record_response(ctx: Context, meeting: Meeting, response: RsvpResponse, who: PersonRef | None) -> Reply:
    participant, name = attendance.get_or_add_attendee(ctx, meeting, who)
    if meeting.state == MeetingStatus.PLANNED:
        attendance.record_rsvp(ctx, meeting, participant, response)
        return Reply(confirmations.render_rsvp_saved(meeting, response, name))
    if response is RsvpResponse.ATTENDING:
        raise CommandError(
            Text("This meeting has already started. If you are attending or have attended, mark yourself as present."),
            buttons=cards.make_mark_present_buttons(meeting),
        )
    if response is RsvpResponse.APOLOGIES:
        is_excused = attendance.mark_absent(ctx, meeting, participant, name)
        return Reply(
            confirmations.render_apologies_saved(name) if is_excused else confirmations.render_marked_absent(name)
        )
    if not attendance.mark_present(ctx, meeting, participant):
        raise CommandError(
            Text(
                "{name} cannot be marked as present, because they have said that they did not attend.",
                name=name,
            )
        )
    return Reply(
        confirmations.render_marked_present(meeting, participant, name, public=ctx.group.public_from is not None)
    )
