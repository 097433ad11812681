"""Joining and leaving the speaker queue, and giving the floor."""

from __future__ import annotations

from bot.framework.params import PersonRef
from bot.ids import ParticipantNumber
from commands.common.context import Context
from commands.optional.meetings.commands import MAX_AGENDA_ITEM_LENGTH
from commands.optional.meetings.selectors import in_session
from commands.optional.meetings.services import attendance
from commands.optional.meetings.views.in_session import RunningMeetingView
from storage import audit
from storage.optional.audit_kinds import MeetingAudit
from storage.optional.meetings import meetings
from storage.optional.meetings.meetings import Meeting
from storage.optional.meetings.speakers import Speech


def join_queue(
    ctx: Context, session: RunningMeetingView, participant: ParticipantNumber, subject: str, *, is_point_of_order: bool
) -> tuple[Speech, bool]:
    """Queue a participant and mark them as present. Return their request, and whether it is next."""
    speech = in_session.find_queued_speech(session, participant, is_point_of_order=is_point_of_order)
    if speech is None:
        speech = _add_speech(ctx, session, participant)
        speech.is_point_of_order = is_point_of_order
        attendance.mark_present(ctx, session.meeting, participant, is_implied=True)
    if subject:
        speech.subject = subject[:MAX_AGENDA_ITEM_LENGTH]
    return speech, _lock_in_next_speaker(ctx, session.meeting).speaker_queue.waiting_speeches[0] is speech


def leave_queue(ctx: Context, meeting: Meeting, speech: Speech) -> None:
    """Withdraw a request to speak."""
    ctx.tx.delete(speech)
    _lock_in_next_speaker(ctx, meeting)


def give_floor(ctx: Context, session: RunningMeetingView, who: PersonRef | None) -> None:
    """Give the floor to the next speaker or a named person, and mark them and the caller as present.

    Everyone else keeps their position in the queue.
    """
    meeting = session.meeting
    queue = session.speaker_queue
    if not who and not queue.waiting_speeches:
        return
    participant = (
        attendance.get_or_add_attendee(ctx, meeting, who)[0] if who else queue.waiting_speeches[0].speaker_number
    )
    speech = next((queued for queued in queue.waiting_speeches if queued.speaker_number == participant), None)
    if speech is None and queue.current_speech is not None and queue.current_speech.speaker_number == participant:
        return
    speech = speech or _add_speech(ctx, session, participant)
    speech.speaking_order = queue.speech_count + 1
    speech.is_next_speaker = False
    attendance.mark_present(ctx, meeting, participant)
    attendance.mark_present(ctx, meeting, ctx.membership.participant_number)
    audit.log_event(ctx, MeetingAudit.SPEAKER_CALLED, meeting, member_facts={"participant": participant})
    _lock_in_next_speaker(ctx, meeting)


def _add_speech(ctx: Context, session: RunningMeetingView, participant: ParticipantNumber) -> Speech:
    speech = Speech(
        meeting_id=session.meeting.id,
        agenda_position=session.current_item.position,
        group_id=session.meeting.group_id,
        speaker_number=participant,
    )
    ctx.tx.add(speech)
    return speech


def _lock_in_next_speaker(ctx: Context, meeting: Meeting) -> RunningMeetingView:
    """Mark the next speaker, refresh the meeting's card, and return the session view.

    From now on, only a point of order can overtake that speaker.
    """
    session = in_session.load_running_meeting_view(ctx.tx, ctx.group, meeting)
    first = next((speech for speech in session.speaker_queue.waiting_speeches if not speech.is_point_of_order), None)
    if first is not None and not first.is_next_speaker:
        first.is_next_speaker = True
    meetings.refresh_card(ctx.tx, meeting)
    return session
