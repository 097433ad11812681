"""The speaker queue: requests to speak, points of order and giving the floor."""

from __future__ import annotations

from bot.blocks import Paragraph
from bot.framework.context import CommandContext
from bot.framework.params import PersonRef
from bot.i18n import Text
from bot.models.interactions import Reply, RequestSource
from commands.governance.meetings.commands import TOPIC, Next, PointOfOrder, Speak
from commands.governance.meetings.handlers.attendance import attend, who_is_meant
from commands.governance.meetings.handlers.in_session import (
    get_current_meeting,
    read_running,
    render_chair_controls,
)
from commands.governance.meetings.views import in_session as views
from commands.governance.meetings.views.in_session import Running
from storage import audit
from storage.meetings import meetings
from storage.meetings.meetings import Meeting
from storage.meetings.speakers import Speech, SpeechRow
from storage.session import UnitOfWork

DONE = Text("This was done already.")
"""The reply to the second of two people who click the same button at once."""


def speak(ctx: CommandContext[UnitOfWork], command: Speak) -> Reply:
    """Add the caller or a named person to the speaker queue. Clicking the button again leaves it."""
    return _ask(ctx, command.meeting, command.who, "", is_order=False)


def point_of_order(ctx: CommandContext[UnitOfWork], command: PointOfOrder) -> Reply:
    """Raise a point of order, which goes to the front of the speaker queue."""
    return _ask(ctx, command.meeting, None, command.text, is_order=True)


def _ask(
    ctx: CommandContext[UnitOfWork],
    named: Meeting | None,
    who: PersonRef | None,
    about: str,
    *,
    is_order: bool,
) -> Reply:
    """Add a person to the queue and mark them as present.

    A second click withdraws the request. Typing the command again keeps their position.
    """
    tx, meeting, about = ctx.tx, get_current_meeting(ctx, named), about[:TOPIC]
    participant, name = who_is_meant(ctx, meeting, who)
    session = read_running(tx, ctx.group, meeting)
    queued = _waiting(session, participant, is_order=is_order)
    clicked_again = queued is not None and not name and ctx.request.source is RequestSource.PRESS
    if ctx.is_undo or clicked_again:
        if queued is not None:
            tx.delete(tx.get_one(SpeechRow, queued.id))
            _name_next(ctx, meeting)
        return Reply(views.takes_back(name))
    if queued is None:
        position = session.topic.place
        tx.add(
            SpeechRow(
                meeting_id=meeting.id, topic=position, participant=participant, is_order=is_order, about=about
            )
        )
        attend(ctx, meeting, participant)
    elif about:
        tx.get_one(SpeechRow, queued.id).about = about
    session = _name_next(ctx, meeting)
    speech = _waiting(session, participant, is_order=is_order)
    assert speech is not None, "it was just written"
    return Reply(
        views.wants_to_speak(
            meeting,
            speech,
            name,
            is_next=session.floor.waiting[0] is speech,
            is_public=ctx.group.public_from is not None,
            waited=queued is not None,
        )
    )


def _waiting(running: Running, number: int, *, is_order: bool) -> Speech | None:
    """Find a participant's queued request of one kind. They can have a point of order as well."""
    matches = (
        speech
        for speech in running.floor.waiting
        if (speech.participant, speech.is_order) == (number, is_order)
    )
    return next(matches, None)


def _name_next(ctx: CommandContext[UnitOfWork], meeting: Meeting) -> Running:
    """Mark the next speaker, whom only a point of order can overtake from now on."""
    session = read_running(ctx.tx, ctx.group, meeting)
    first = next((speech for speech in session.floor.waiting if not speech.is_order), None)
    if first is not None and not first.is_next:
        ctx.tx.get_one(SpeechRow, first.id).is_next = True
    meetings.refresh_card(ctx.tx, meeting)
    return session


def next_speaker(ctx: CommandContext[UnitOfWork], command: Next) -> Reply:
    """Give the floor to the next speaker, or to a named person, such as for a direct reply.

    Everyone else keeps their position in the queue.
    """
    tx, meeting = ctx.tx, get_current_meeting(ctx, command.meeting)
    session = read_running(tx, ctx.group, meeting)
    floor, speaking_order = session.floor, session.floor.turns + 1
    if command.after not in (-1, floor.turns):
        return Reply((Paragraph(DONE), *render_chair_controls(ctx, meeting)))
    if not command.who and not floor.waiting:
        return Reply(render_chair_controls(ctx, meeting))  # The controls say that the queue is empty.
    participant = who_is_meant(ctx, meeting, command.who)[0] if command.who else floor.waiting[0].participant
    queued = next((speech for speech in floor.waiting if speech.participant == participant), None)
    if queued is not None:
        row = tx.get_one(SpeechRow, queued.id)
        row.turn, row.is_next = speaking_order, False
    elif floor.speaks is not None and floor.speaks.participant == participant:
        return Reply(render_chair_controls(ctx, meeting))  # The controls say that they have the floor.
    else:
        tx.add(
            SpeechRow(
                meeting_id=meeting.id, topic=session.topic.place, participant=participant, turn=speaking_order
            )
        )
    attend(ctx, meeting, participant)
    attend(ctx, meeting, ctx.membership.number)
    audit.log_event(ctx, "meeting.spoke", meeting, members={"participant": participant})
    _name_next(ctx, meeting)
    return Reply(render_chair_controls(ctx, meeting))
