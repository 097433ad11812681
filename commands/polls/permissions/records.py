"""Who may say that a record is wrong to list them."""

from bot.errors import CommandError
from bot.framework.feature import passes_guard
from bot.i18n import Text
from commands.common.context import Context
from commands.polls.domain.events import meetings_hook
from commands.polls.selectors.attendees import get_standing_attendees
from commands.polls.selectors.records import find_meeting_of
from storage.polls import agreements
from storage.polls.polls import Poll
from storage.polls.states import PollStatus


def is_listed(ctx: Context, poll: Poll) -> bool:
    """Return whether a record lists the caller as present. A final one counts only while its meeting does too."""
    if not poll.is_record or ctx.membership_or_none is None or poll.state == PollStatus.CANCELLED:
        return False
    number = ctx.membership.participant_number
    is_on_list = bool(agreements.find_presence(ctx.tx, poll.id, number))
    return is_on_list and (poll.state == PollStatus.OPEN or number in get_standing_attendees(ctx, poll))


def require_can_deny_attendance(ctx: Context, poll: Poll) -> None:
    """Check that the caller is listed as present, and that a list is left which can still change.

    Raises:
        CommandError: They are not listed, or the record is final and has no draft minutes.
    """
    # Approved minutes come first, because a menu checks every recent record, and the rest reads its whole attendance.
    is_final = poll.state == PollStatus.CLOSED and _has_approved_minutes(ctx, poll)
    if not is_final and not is_listed(ctx, poll):
        raise CommandError(Text("{id} does not list you as present.", id=poll.short_id))
    if is_final or (poll.state != PollStatus.OPEN and find_meeting_of(ctx.registry, ctx.tx, poll) is None):
        raise CommandError(Text("This record is final, so its list stays. Ask a facilitator to edit the record."))


def _has_approved_minutes(ctx: Context, poll: Poll) -> bool:
    meetings = ctx.registry.find_hook(meetings_hook)
    number = poll.meeting_number
    return bool(meetings and number and meetings.has_approved_minutes(ctx.tx, poll.group_id, number))


def can_deny_attendance(ctx: Context, poll: Poll) -> bool:
    """Return whether the caller is offered **I did not attend**."""
    return passes_guard(require_can_deny_attendance, ctx, poll)
