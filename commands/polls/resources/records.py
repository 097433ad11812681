"""What a record adds to the read model of its poll."""

from bot.framework.permissions import make_button_filter
from bot.framework.resources import make_action
from bot.rendering.phrases import join_sentences
from commands.common.context import Context
from commands.polls import schemas
from commands.polls.domain.details import PollDetails, RecordDetails
from commands.polls.permissions import is_offered_ballot
from commands.polls.permissions.records import can_deny_attendance
from commands.polls.selectors.attendees import find_caveat
from commands.polls.views import records
from storage.members.references import get_person_refs


def make_attendance(ctx: Context, details: PollDetails, record: RecordDetails) -> schemas.RecordedAttendance:
    """Convert who was present, and what an open record asks. The public gets only the number of those present."""
    poll = details.poll
    numbers = [attendee.number for attendee in record.attendees if not ctx.is_outsider]
    people = get_person_refs(ctx, numbers)
    buttons = records.make_response_buttons(poll, details.projection) if is_offered_ballot(ctx, poll) else ()
    if buttons and ctx.membership_or_none and ctx.membership.participant_number == poll.proposer_number:
        buttons = (*records.make_next_step_buttons(poll), *buttons)
    denial = records.make_denial_button(poll) if can_deny_attendance(ctx, poll) else None
    return schemas.RecordedAttendance(
        count=len(record.attendees),
        present=[people[number] for number in numbers],
        summary=ctx.localize(join_sentences(*records.format_attendance(poll, record, public=ctx.is_outsider))),
        caveat=ctx.localize_optional(find_caveat(ctx, poll)),
        denial=make_action(denial, ctx.localize) if denial else None,
        prospect=None if details.outcome else ctx.localize(records.format_prospect(details.get_standing())),
        note=ctx.localize(records.format_small_print(poll, record, public=ctx.is_outsider)),
        actions=[make_action(button, ctx.localize) for button in filter(make_button_filter(ctx), buttons)],
    )
