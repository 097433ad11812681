"""RSVPs and attendance, for members and for guests whom others name.

Attendance is never inferred from a vote.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from bot.errors import invalid_argument_error, permission_denied_error
from bot.framework.params import PersonRef
from bot.framework.permissions import membership_required_error
from bot.framework.quotas import DailyQuota, require_remaining_quota
from bot.i18n import Text
from bot.ids import ParticipantNumber
from bot.parse.matchers import SELF_KEYWORDS
from commands.common.context import Context
from commands.optional.meetings import permissions
from commands.optional.meetings.commands import MAX_GUEST_NAME_LENGTH, RequestToSpeak
from commands.optional.meetings.views import cards
from storage import audit
from storage.account import delivery_log
from storage.db.normalize import normalize_name
from storage.members import memberships, people
from storage.optional.audit_kinds import MeetingAudit
from storage.optional.meetings import meetings
from storage.optional.meetings.meetings import Attendance, Meeting, MeetingStatus, RsvpResponse

DAILY_GUEST_ADDITION_QUOTA: Final = DailyQuota(
    member_limit=100,
    new_member_limit=10,
    facilitator_limit=500,
    format_limit_reached=lambda n: Text(
        "You have reached the daily limit of {n} attendees that you can record. Ask a coordinator to record the rest.",
        n=n,
    ),
    audit_kinds=(MeetingAudit.ATTENDED,),
)


def record_rsvp(ctx: Context, meeting: Meeting, participant: ParticipantNumber, response: RsvpResponse) -> None:
    """Record whether a participant will attend a planned meeting."""
    meetings.set_attendance(ctx.tx, meeting, participant, response, None)
    delivery_log.schedule_participant_notification_planning(ctx.tx, meeting.group_id, [participant], ctx.now)


def mark_present(ctx: Context, meeting: Meeting, participant: ParticipantNumber) -> bool:
    """Record the caller's statement that a participant is present.

    Returns:
        False if the participant has declared themselves absent, which nobody else can override.
    """
    before = ctx.tx.get(Attendance, (meeting.id, participant))
    caller = _resolve_caller(ctx)
    is_present = before is not None and before.arrived_at is not None
    marked_by = before.marked_by_number if before else None
    if (is_present and (caller != participant or marked_by == caller)) or (
        caller != participant and marked_by == participant
    ):
        return is_present
    meetings.set_attendance(ctx.tx, meeting, participant, before.rsvp if before else None, ctx.now, caller)
    audit.log_event(ctx, MeetingAudit.ATTENDED, meeting, member_facts={"participant": participant})
    return True


def mark_absent(ctx: Context, meeting: Meeting, participant: ParticipantNumber, name: str) -> bool:
    """Record apologies and return True, or else see that someone is not on the attendance list.

    People can be removed from it by themselves, by whoever named them, or by the chair.
    """
    before = ctx.tx.get(Attendance, (meeting.id, participant))
    caller = _resolve_caller(ctx)
    if before is None or before.arrived_at is None:
        if ctx.is_undo or (name and not permissions.can_chair_meeting(ctx, meeting)):
            return False
        marked_by = before.marked_by_number if before else None
        meetings.set_attendance(ctx.tx, meeting, participant, RsvpResponse.APOLOGIES, None, marked_by)
        return True
    needs_chair = caller not in (participant, before.marked_by_number)
    if needs_chair and not permissions.can_chair_meeting(ctx, meeting):
        raise permission_denied_error(Text("Only {name} or a facilitator can change their attendance.", name=name))
    meetings.set_attendance(ctx.tx, meeting, participant, before.rsvp, None, None if ctx.is_undo else caller)
    kind = MeetingAudit.ATTENDEE_REMOVED if needs_chair else MeetingAudit.MISSED
    audit.log_event(ctx, kind, meeting, member_facts={"participant": participant})
    return False


def get_or_add_attendee(ctx: Context, meeting: Meeting, who: PersonRef | None) -> tuple[ParticipantNumber, str]:
    """Return the participant number of the person named, and their name unless it is the caller.

    An unknown person is added as a guest, so that nobody needs an account to be heard.
    So is a caller who is in the channel but not a member. Only facilitators and those who are present may
    name others.
    """
    if who is None or _is_caller(who):
        return _resolve_caller(ctx), ""
    tx = ctx.tx
    mention = who.account
    name = who.name.removeprefix("@").strip()
    attendees = meetings.list_attendance(tx, meeting.id)
    _require_can_name_others(ctx, meeting, attendees)
    membership = memberships.find_member(tx, who.membership_id) if who.membership_id else None
    if membership:
        return membership.participant_number, membership.name
    matches = (
        attendee
        for attendee in attendees
        if name == f"#{attendee.participant_number}"
        or normalize_name(attendee.participant.name) == normalize_name(name)
    )
    if (match := next(matches, None)) is not None:
        return match.participant_number, match.participant.name
    validate_guest_names([who])
    if not normalize_name(name):
        raise invalid_argument_error("who", Text("The name must contain letters or numbers."))
    require_remaining_quota(ctx, DAILY_GUEST_ADDITION_QUOTA)
    if (participant := meetings.find_returning_guest_number(tx, ctx.group.id, normalize_name(name))) is None:
        person = (
            tx.get_or_create_person(mention, name, ctx.now)
            if mention
            else people.add_placeholder_person(tx, name, ctx.now)
        )
        participant = memberships.add_guest(tx, ctx.group.id, person, name, ctx.now)
    return participant, name


def _resolve_caller(ctx: Context) -> ParticipantNumber:
    """Return the caller's participant number, adding a non-member in the channel as a guest."""
    if ctx.membership_or_none is not None:
        return ctx.membership_or_none.participant_number
    if ctx.sees_only_public_content or ctx.person.is_awaiting_approval:
        raise membership_required_error(ctx, RequestToSpeak)
    name = ctx.request.platform_info.name or ctx.person.name or ctx.account.user
    person = ctx.tx.get_or_create_person(ctx.account, name, ctx.now)
    before = memberships.find_latest_for_person(ctx.tx, ctx.group.id, person)
    if before is not None and before.is_removed:
        raise membership_required_error(ctx, RequestToSpeak)
    return before.participant_number if before else memberships.add_guest(ctx.tx, ctx.group.id, person, name, ctx.now)


def _require_can_name_others(ctx: Context, meeting: Meeting, attendees: list[Attendance]) -> None:
    """Check that the caller is a facilitator, or is present at the meeting."""
    membership = ctx.membership_or_none
    if membership is not None and membership.can_facilitate:
        return
    if meeting.state == MeetingStatus.PLANNED:
        raise permission_denied_error(
            Text("Only facilitators can confirm attendance or send apologies on behalf of others.")
        )
    if membership is None or not any(
        attendee.participant_number == membership.participant_number and attendee.arrived_at for attendee in attendees
    ):
        raise permission_denied_error(
            Text("Mark yourself as present before recording attendance for others."),
            *cards.make_mark_present_buttons(meeting),
        )


def _is_caller(who: PersonRef) -> bool:
    return who.membership_id is None and who.account is None and who.name.casefold() in SELF_KEYWORDS


def validate_guest_names(persons: Sequence[PersonRef]) -> None:
    """Check the length of the names of those who are not members."""
    if any(len(who.name) > MAX_GUEST_NAME_LENGTH for who in persons if who.membership_id is None):
        raise invalid_argument_error(
            "who", Text("A name can have at most {maximum} characters.", maximum=MAX_GUEST_NAME_LENGTH)
        )
