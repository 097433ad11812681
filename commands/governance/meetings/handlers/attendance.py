"""RSVPs and attendance, for members and for guests whom others name.

Attendance is never inferred from a vote.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from bot.errors import CommandError, invalid_argument, permission_denied
from bot.framework.context import CommandContext
from bot.framework.params import PersonRef
from bot.framework.permissions import membership_required_error
from bot.framework.quotas import DailyQuota, require_quota
from bot.i18n import Text
from bot.models.interactions import Reply
from bot.models.members import Role
from bot.parse.matchers import ME
from commands.governance.meetings.commands import NAME, Answer, Rsvp, Speak
from commands.governance.meetings.permissions import is_chair, may_come
from commands.governance.meetings.views import cards
from storage import audit
from storage.account import delivery_log
from storage.db.normalize import normalize_name
from storage.meetings import meetings
from storage.meetings.meetings import Attendance, Meeting, MeetingStatus
from storage.members import memberships, people
from storage.session import UnitOfWork

ATTENDED: Final = "meeting.attended"
NAMED: Final = DailyQuota(
    member=100,
    new=10,
    facilitator=500,
    text=lambda n: Text("You have named {n} people today. Ask a coordinator to name more.", n=n),
    kinds=(ATTENDED,),
)


def come(ctx: CommandContext[UnitOfWork], command: Rsvp) -> Reply:
    """Record an RSVP before the meeting, or presence or absence once it has begun."""
    meeting, response = command.meeting, command.answer
    may_come(ctx, meeting)
    if meeting.state == MeetingStatus.PLANNED and response is Answer.HERE:
        raise CommandError(Text("This meeting has not begun."))
    _validate_guest_names(command.who)
    replies = [_answer_for(ctx, meeting, response, who) for who in command.who or (None,)]
    return Reply(tuple(block for reply in replies for block in reply.blocks))


def _answer_for(
    ctx: CommandContext[UnitOfWork], meeting: Meeting, answer: Answer, who: PersonRef | None
) -> Reply:
    tx, (participant, name) = ctx.tx, who_is_meant(ctx, meeting, who)
    if meeting.state == MeetingStatus.PLANNED:
        meetings.answer(tx, meeting, participant, answer.value, None)
        delivery_log.wake_participants(tx, meeting.group_id, [participant], ctx.now)
        return Reply(cards.answered(meeting, answer, name))
    if answer is Answer.CAN:
        raise CommandError(Text("It has begun. Say that you are there."), buttons=cards.say_here(meeting))
    if answer is Answer.CANNOT:
        return _leave_out(ctx, meeting, participant, name)
    if not attend(ctx, meeting, participant):
        raise CommandError(Text("{name} says that they were not there.", name=name))
    return Reply(cards.is_here(meeting, participant, name, public=ctx.group.public_from is not None))


def _leave_out(ctx: CommandContext[UnitOfWork], meeting: Meeting, number: int, name: str) -> Reply:
    """Record apologies for someone who is not on the attendance list, or remove someone who is.

    People can be removed by themselves, by whoever named them, or by the chair.
    """
    before, caller = _answer_of(ctx, meeting, number), _own_number(ctx)
    if before is None or before.here_at is None:
        if ctx.is_undo or (name and not is_chair(ctx, meeting)):
            return Reply(cards.is_not_here(name))
        meetings.answer(ctx.tx, meeting, number, Answer.CANNOT, None, before.said_by if before else 0)
        return Reply(cards.is_excused(name))
    if caller not in (number, before.said_by) and not is_chair(ctx, meeting):
        raise permission_denied(Text("Only {name} or a facilitator can change this.", name=name))
    meetings.answer(ctx.tx, meeting, number, before.answer, None, 0 if ctx.is_undo else caller)
    audit.log_event(ctx, "meeting.missed", meeting, members={"participant": number})
    return Reply(cards.is_not_here(name))


def attend(ctx: CommandContext[UnitOfWork], meeting: Meeting, number: int) -> bool:
    """Record the caller's statement that a participant is present.

    Returns:
        False if the participant has declared themselves absent, which nobody else can override.
    """
    before, caller = _answer_of(ctx, meeting, number), _own_number(ctx)
    is_present, marked_by = (before.here_at is not None, before.said_by) if before else (False, 0)
    if (is_present and (caller != number or marked_by == caller)) or (
        caller != number and marked_by == number
    ):
        return is_present
    meetings.answer(ctx.tx, meeting, number, before.answer if before else "", ctx.now, caller)
    audit.log_event(ctx, ATTENDED, meeting, members={"participant": number})
    return True


def _answer_of(ctx: CommandContext[UnitOfWork], meeting: Meeting, number: int) -> Attendance | None:
    return next(
        (
            attendee
            for attendee in meetings.list_attendance(ctx.tx, meeting.id)
            if attendee.participant == number
        ),
        None,
    )


def who_is_meant(ctx: CommandContext[UnitOfWork], meeting: Meeting, who: PersonRef | None) -> tuple[int, str]:
    """Return the participant number of the person named, and their name unless it is the caller.

    An unknown person is added as a guest, so that nobody needs an account to be heard.
    """
    if who is None or _is_caller(who):
        return _own_number(ctx), ""
    tx, mention, name = ctx.tx, who.account, who.name.removeprefix("@").strip()
    attendees = meetings.list_attendance(tx, meeting.id)
    _must_speak_for_others(ctx, meeting, attendees)
    if membership := memberships.find_member(tx, who.seat_id) if who.seat_id else None:
        return membership.number, membership.name
    matches = (
        attendee
        for attendee in attendees
        if name == f"#{attendee.participant}" or normalize_name(attendee.name) == normalize_name(name)
    )
    if (match := next(matches, None)) is not None:
        return match.participant, match.name
    _validate_guest_names([who])
    if not normalize_name(name):
        raise invalid_argument("who", Text("A name needs letters or numbers."))
    require_quota(ctx, NAMED)
    if (participant := meetings.visitor(tx, ctx.group.id, normalize_name(name))) is None:
        person = tx.person_of(mention, name, ctx.now) if mention else people.add_expected(tx, name, ctx.now)
        participant = memberships.add_guest(tx, ctx.group.id, person, name, ctx.now)
    return participant, name


def _own_number(ctx: CommandContext[UnitOfWork]) -> int:
    """Return the caller's participant number, adding a non-member in the channel as a guest."""
    if ctx.membership_or_none is not None:
        return ctx.membership_or_none.number
    if ctx.is_outside or ctx.person.waits:
        raise membership_required_error(ctx, Speak)
    name = ctx.request.known.name or ctx.person.name or ctx.account.user
    person = ctx.tx.person_of(ctx.account, name, ctx.now)
    before = memberships.find_latest(ctx.tx, ctx.group.id, person)
    if before is not None and before.removed:
        raise membership_required_error(ctx, Speak)
    return before.number if before else memberships.add_guest(ctx.tx, ctx.group.id, person, name, ctx.now)


def _must_speak_for_others(
    ctx: CommandContext[UnitOfWork], meeting: Meeting, answers: list[Attendance]
) -> None:
    """Check that the caller is a facilitator, or is present at the meeting."""
    membership = ctx.membership_or_none
    if membership is not None and membership.acts_as.rank >= Role.FACILITATOR.rank:
        return
    if meeting.state == MeetingStatus.PLANNED:
        raise permission_denied(Text("Only facilitators can answer for others."))
    if membership is None or not any(
        attendee.participant == membership.number and attendee.here_at for attendee in answers
    ):
        raise permission_denied(Text("Say first that you are there."), *cards.say_here(meeting))


def _is_caller(who: PersonRef | None) -> bool:
    return who is None or (who.seat_id is None and who.account is None and who.name.casefold() in ME)


def _validate_guest_names(persons: Sequence[PersonRef]) -> None:
    if any(len(who.name) > NAME for who in persons if who.seat_id is None):
        raise invalid_argument("who", Text("A name has {most} characters at most.", most=NAME))
