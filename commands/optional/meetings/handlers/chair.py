"""The chair's commands: proposing a decision, and confirming a meeting."""

from __future__ import annotations

from dataclasses import replace

from bot.blocks import StatusLine
from bot.contracts.interactions import Reply
from bot.errors import CommandError
from bot.framework.router import CommandRouter
from bot.i18n import Code, Text
from commands.common.context import Context
from commands.optional.meetings.commands import ConfirmMeetingWithEmptyAgenda, OpenConsensusCallFromMeeting
from commands.optional.meetings.handlers.attendance import mark_present
from commands.optional.meetings.handlers.in_session import (
    get_meeting_in_progress,
    load_running_meeting_view,
)
from commands.optional.meetings.permissions import is_in_session, require_can_change_planned_meeting, require_in_session
from commands.optional.meetings.views.cards import format_title_and_time
from commands.polls.services.opening.meeting_polls import open_call_on_meeting_agreement
from storage import audit
from storage.optional.audit_kinds import MeetingAudit
from storage.optional.meetings import meetings
from storage.optional.meetings.meetings import Meeting

router = CommandRouter(Meeting)


@router.command(guards={"meeting": require_in_session}, is_implied_target=is_in_session)
def open_consensus_call_from_meeting(ctx: Context, command: OpenConsensusCallFromMeeting) -> Reply:
    """Open a consensus call on what the current meeting agreed, and mark the caller as present.

    The call lets absent members have a say too.
    """
    try:
        meeting = get_meeting_in_progress(ctx, command.meeting)
    except CommandError as error:  # The meeting may have been adjourned while the caller was typing.
        hint = Text("To open a consensus call anyway, use {line}", line=Code(f"/call {command.text}"))
        raise CommandError(Text("{reason} {hint}", reason=error.text, hint=hint), buttons=error.buttons) from error
    reply = open_call_on_meeting_agreement(ctx, command.text, meeting.number, allow_duplicate=command.allow_duplicate)
    mark_present(ctx, meeting, ctx.membership.participant_number)
    # A browser goes to the new poll's page, so the reply needs the buttons there too.
    controls = load_running_meeting_view(ctx.tx, ctx.group, meeting).render_chair_controls(has_buttons=True)
    return replace(reply, blocks=(*reply.blocks, *controls))


@router.command(guards={"meeting": require_can_change_planned_meeting})
def confirm_meeting_with_empty_agenda(ctx: Context, command: ConfirmMeetingWithEmptyAgenda) -> Reply:
    """Confirm that a meeting with an empty agenda goes ahead."""
    meeting = command.meeting
    if not meeting.is_confirmed:
        meeting.is_confirmed = True
        meetings.mark_changed(ctx.tx, meeting, ctx.now)
        audit.log_event(ctx, MeetingAudit.CONFIRMED, meeting)
    return Reply((StatusLine(Text("Meeting confirmed:"), format_title_and_time(meeting, ctx.group.name)),))
