"""The speaker queue: requests to speak, points of order and giving the floor."""

from __future__ import annotations

from bot.blocks import Paragraph
from bot.contracts.interactions import Reply, RequestSource
from bot.framework.params import PersonRef
from bot.framework.router import CommandRouter
from bot.i18n import Text
from bot.ids import ParticipantNumber
from commands.common.context import Context
from commands.optional.meetings.commands import (
    MAX_AGENDA_ITEM_LENGTH,
    GiveFloor,
    RaisePointOfOrder,
    RequestToSpeak,
)
from commands.optional.meetings.handlers.attendance import get_or_add_attendee, mark_present
from commands.optional.meetings.handlers.in_session import (
    get_meeting_in_progress,
    load_running_meeting_view,
    render_chair_controls,
)
from commands.optional.meetings.permissions import is_in_session, require_in_session
from commands.optional.meetings.views import in_session
from commands.optional.meetings.views.in_session import RunningMeetingView
from storage import audit
from storage.optional.audit_kinds import MeetingAudit
from storage.optional.meetings import meetings
from storage.optional.meetings.meetings import Meeting
from storage.optional.meetings.speakers import Speech

router = CommandRouter(Meeting)


ALREADY_DONE_TEXT = Text("This action has already been completed.")
"""The reply to the second of two people who click the same button at once."""


@router.command(guards={"meeting": require_in_session}, is_implied_target=is_in_session)
def request_to_speak(ctx: Context, command: RequestToSpeak) -> Reply:
    """Add the caller or a named person to the speaker queue. Clicking the button again leaves it."""
    return _join_queue(ctx, command.meeting, command.who, command.text, is_point_of_order=False)


@router.command(guards={"meeting": require_in_session}, is_implied_target=is_in_session)
def raise_point_of_order(ctx: Context, command: RaisePointOfOrder) -> Reply:
    """Raise a point of order, which goes to the front of the speaker queue."""
    return _join_queue(ctx, command.meeting, None, command.text, is_point_of_order=True)


def _join_queue(
    ctx: Context,
    named: Meeting | None,
    who: PersonRef | None,
    subject: str,
    *,
    is_point_of_order: bool,
) -> Reply:
    """Add a person to the queue and mark them as present.

    A second click withdraws the request. Typing the command again keeps their position.
    """
    tx = ctx.tx
    meeting = get_meeting_in_progress(ctx, named)
    subject = subject[:MAX_AGENDA_ITEM_LENGTH]
    participant, name = get_or_add_attendee(ctx, meeting, who)
    session = load_running_meeting_view(tx, ctx.group, meeting)
    queued = _find_queued(session, participant, is_point_of_order=is_point_of_order)
    clicked_again = queued is not None and not name and ctx.request.source is RequestSource.CLICK
    if ctx.is_undo or clicked_again:
        if queued is not None:
            tx.delete(queued)
            _lock_in_next_speaker(ctx, meeting)
        return Reply(in_session.render_queue_left(name))
    if queued is None:
        position = session.current_item.position
        tx.add(
            Speech(
                meeting_id=meeting.id,
                agenda_position=position,
                group_id=meeting.group_id,
                speaker_number=participant,
                is_point_of_order=is_point_of_order,
                subject=subject,
            )
        )
        mark_present(ctx, meeting, participant)
    elif subject:
        queued.subject = subject
    session = _lock_in_next_speaker(ctx, meeting)
    speech = _find_queued(session, participant, is_point_of_order=is_point_of_order)
    assert speech is not None, "the row was just saved"
    return Reply(
        in_session.render_queue_joined(
            meeting,
            speech,
            name,
            is_next=session.speaker_queue.waiting_speeches[0] is speech,
            is_public=ctx.group.public_from is not None,
            was_queued=queued is not None,
        )
    )


def _find_queued(
    session: RunningMeetingView, participant: ParticipantNumber, *, is_point_of_order: bool
) -> Speech | None:
    """Find a participant's queued request of one kind. They can have a point of order as well."""
    matches = (
        speech
        for speech in session.speaker_queue.waiting_speeches
        if (speech.speaker_number, speech.is_point_of_order) == (participant, is_point_of_order)
    )
    return next(matches, None)


def _lock_in_next_speaker(ctx: Context, meeting: Meeting) -> RunningMeetingView:
    """Mark the next speaker, refresh the meeting's card, and return the session view.

    From now on, only a point of order can overtake that speaker.
    """
    session = load_running_meeting_view(ctx.tx, ctx.group, meeting)
    first = next((speech for speech in session.speaker_queue.waiting_speeches if not speech.is_point_of_order), None)
    if first is not None and not first.is_next_speaker:
        first.is_next_speaker = True
    meetings.refresh_card(ctx.tx, meeting)
    return session


@router.command(guards={"meeting": require_in_session}, is_implied_target=is_in_session)
def give_floor(ctx: Context, command: GiveFloor) -> Reply:
    """Give the floor to the next speaker or a named person, and mark them and the caller as present.

    Everyone else keeps their position in the queue.
    """
    tx = ctx.tx
    meeting = get_meeting_in_progress(ctx, command.meeting)
    session = load_running_meeting_view(tx, ctx.group, meeting)
    floor = session.speaker_queue
    speaking_order = session.speaker_queue.speech_count + 1
    if command.after not in (-1, floor.speech_count):
        return Reply((Paragraph(ALREADY_DONE_TEXT), *render_chair_controls(ctx, meeting)))
    if not command.who and not floor.waiting_speeches:
        return Reply(render_chair_controls(ctx, meeting))  # The controls say that the queue is empty.
    participant = (
        get_or_add_attendee(ctx, meeting, command.who)[0] if command.who else floor.waiting_speeches[0].speaker_number
    )
    queued = next((speech for speech in floor.waiting_speeches if speech.speaker_number == participant), None)
    if queued is not None:
        queued.speaking_order = speaking_order
        queued.is_next_speaker = False
    elif floor.current_speech is not None and floor.current_speech.speaker_number == participant:
        return Reply(render_chair_controls(ctx, meeting))  # The controls say that they have the floor.
    else:
        tx.add(
            Speech(
                meeting_id=meeting.id,
                agenda_position=session.current_item.position,
                group_id=meeting.group_id,
                speaker_number=participant,
                speaking_order=speaking_order,
            )
        )
    mark_present(ctx, meeting, participant)
    mark_present(ctx, meeting, ctx.membership.participant_number)
    audit.log_event(ctx, MeetingAudit.SPEAKER_CALLED, meeting, member_facts={"participant": participant})
    _lock_in_next_speaker(ctx, meeting)
    return Reply(render_chair_controls(ctx, meeting))
