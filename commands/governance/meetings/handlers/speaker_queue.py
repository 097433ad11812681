"""People want to speak, and who leads the meeting lets one after the other begin."""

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
"""To the second of two who press the same at once."""


def speak(ctx: CommandContext[UnitOfWork], command: Speak) -> Reply:
    return _ask(ctx, command.meeting, command.who, "", is_order=False)


def point_of_order(ctx: CommandContext[UnitOfWork], command: PointOfOrder) -> Reply:
    return _ask(ctx, command.meeting, None, command.text, is_order=True)


def _ask(
    ctx: CommandContext[UnitOfWork],
    named: Meeting | None,
    who: PersonRef | None,
    about: str,
    *,
    is_order: bool,
) -> Reply:
    """Pressed again, it takes it back. Typed again, they keep their place. Who asks to speak is there."""
    tx, meeting, about = ctx.tx, get_current_meeting(ctx, named), about[:TOPIC]
    number, name = who_is_meant(ctx, meeting, who)
    running = read_running(tx, ctx.group, meeting)
    own = _waiting(running, number, is_order=is_order)
    pressed_again = own is not None and not name and ctx.request.source is RequestSource.PRESS
    if ctx.is_undo or pressed_again:
        if own is not None:
            tx.delete(tx.get_one(SpeechRow, own.id))
            _name_next(ctx, meeting)
        return Reply(views.takes_back(name))
    if own is None:
        topic = running.topic.place
        tx.add(
            SpeechRow(meeting_id=meeting.id, topic=topic, participant=number, is_order=is_order, about=about)
        )
        attend(ctx, meeting, number)
    elif about:
        tx.get_one(SpeechRow, own.id).about = about
    running = _name_next(ctx, meeting)
    speech = _waiting(running, number, is_order=is_order)
    assert speech is not None, "it was just written"
    return Reply(
        views.wants_to_speak(
            meeting,
            speech,
            name,
            is_next=running.floor.waiting[0] is speech,
            is_public=ctx.group.public_from is not None,
            waited=own is not None,
        )
    )


def _waiting(running: Running, number: int, *, is_order: bool) -> Speech | None:
    """Somebody who waits can raise a point of order, too."""
    own = (each for each in running.floor.waiting if (each.participant, each.is_order) == (number, is_order))
    return next(own, None)


def _name_next(ctx: CommandContext[UnitOfWork], meeting: Meeting) -> Running:
    """From now on nobody overtakes the next one, except for a point of order."""
    running = read_running(ctx.tx, ctx.group, meeting)
    first = next((each for each in running.floor.waiting if not each.is_order), None)
    if first is not None and not first.is_next:
        ctx.tx.get_one(SpeechRow, first.id).is_next = True
    meetings.refresh_card(ctx.tx, meeting)
    return running


def next_speaker(ctx: CommandContext[UnitOfWork], command: Next) -> Reply:
    """Whoever is called by name speaks at once, such as for a direct reply. The others keep their places."""
    tx, meeting = ctx.tx, get_current_meeting(ctx, command.meeting)
    running = read_running(tx, ctx.group, meeting)
    floor, turn = running.floor, running.floor.turns + 1
    if command.after not in (-1, floor.turns):
        return Reply((Paragraph(DONE), *render_chair_controls(ctx, meeting)))
    if not command.who and not floor.waiting:
        return Reply(render_chair_controls(ctx, meeting))  # It says so.
    number = who_is_meant(ctx, meeting, command.who)[0] if command.who else floor.waiting[0].participant
    asked = next((each for each in floor.waiting if each.participant == number), None)
    if asked is not None:
        row = tx.get_one(SpeechRow, asked.id)
        row.turn, row.is_next = turn, False
    elif floor.speaks is not None and floor.speaks.participant == number:
        return Reply(render_chair_controls(ctx, meeting))  # It says that they speak.
    else:
        tx.add(SpeechRow(meeting_id=meeting.id, topic=running.topic.place, participant=number, turn=turn))
    attend(ctx, meeting, number)
    attend(ctx, meeting, ctx.membership.number)
    audit.log_event(ctx, "meeting.spoke", meeting, members={"participant": number})
    _name_next(ctx, meeting)
    return Reply(render_chair_controls(ctx, meeting))
