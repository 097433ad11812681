"""Joining and leaving the speaker queue, and giving the floor."""

from functools import partial

from bot.blocks import Part
from bot.framework.params import PersonRef
from bot.framework.undo import undo_conflict_error
from bot.frozen import frozen
from bot.i18n import Text
from bot.ids import ParticipantNumber
from commands.common import undoing
from commands.common.context import Context
from commands.optional.meetings import permissions
from commands.optional.meetings.commands import MAX_AGENDA_ITEM_LENGTH
from commands.optional.meetings.selectors import in_session
from commands.optional.meetings.selectors.meetings import get_meeting
from commands.optional.meetings.services import attendance
from commands.optional.meetings.views.in_session import RunningMeetingView
from storage import audit
from storage.optional.audit_kinds import MeetingAudit
from storage.optional.meetings import meetings
from storage.optional.meetings.meetings import Meeting
from storage.optional.meetings.speakers import Speech


@frozen
class QueuedRequest:
    """A new request to speak, which Undo withdraws."""

    meeting_key: str
    participant: ParticipantNumber
    is_point_of_order: bool
    name: str
    """The speaker's name, or "" for the caller."""
    presence_key: str | None
    """The key of the saved rows, if the request has marked the speaker as present."""


def imply_presence(ctx: Context, meeting: Meeting, participant: ParticipantNumber) -> str | None:
    """Mark as present somebody who asks to speak. Return the key of the saved rows, or None if nothing changed."""
    key = ctx.generate_key()
    mark = partial(attendance.mark_present, ctx, meeting, participant, is_implied=True)
    _, is_saved = ctx.tx.save_changes(key, meeting.group_id, ctx.now, mark, bool)
    return key if is_saved else None


def withdraw_request(ctx: Context, saved: QueuedRequest) -> list[Part]:
    """Take back a request to speak and the presence that it implied, and return remarks for the reply.

    Raises:
        CommandError: The meeting is over, the request is no longer waiting, or somebody has built on the presence.
    """
    meeting = get_meeting(ctx, saved.meeting_key, is_key=True)
    permissions.require_in_session(ctx, meeting)
    session = in_session.load_running_meeting_view(ctx.tx, ctx.group, meeting)
    speech = in_session.find_queued_speech(session, saved.participant, is_point_of_order=saved.is_point_of_order)
    if speech is None:
        raise undo_conflict_error()
    other = in_session.find_queued_speech(session, saved.participant, is_point_of_order=not saved.is_point_of_order)
    leave_queue(ctx, meeting, speech)
    if saved.presence_key is None or other is not None:
        return []
    return [Text("The attendance list is as it was before."), *undoing.restore_change(ctx, saved.presence_key)]


def join_queue(
    ctx: Context, session: RunningMeetingView, participant: ParticipantNumber, subject: str, *, is_point_of_order: bool
) -> tuple[Speech, bool]:
    """Queue a participant. Return their request, and whether it is next."""
    speech = in_session.find_queued_speech(session, participant, is_point_of_order=is_point_of_order)
    if speech is None:
        speech = _add_speech(ctx, session, participant)
        speech.is_point_of_order = is_point_of_order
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
    attendance.mark_present(ctx, meeting, participant, is_implied=True)
    attendance.mark_chair(ctx, meeting)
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
