"""What happens to decisions when a poll ends."""

from bot.framework.events import PollEnded, PollEndReason
from commands.common.context import Context
from commands.governance.decisions.services import determining
from commands.polls.selectors import determination
from commands.polls.selectors.outcome import get_outcome
from storage.polls import polls


def record_decision_or_request_determination(ctx: Context, event: PollEnded) -> None:
    """Record the decision of a closed poll, or ask for its outcome to be determined.

    If the rules leave the outcome to a person, those who are eligible are notified.
    Otherwise a binding poll that passed or was rejected becomes a decision.
    Cancelled polls are ignored.
    """
    poll = polls.get_by_key(ctx.tx, event.poll_key)
    if event.end_reason is PollEndReason.CANCELLED:
        return
    if poll.is_record:
        if determination.is_determined_by_person(poll) or get_outcome(ctx.tx, poll).is_adopted:
            determining.finalize_record(ctx, poll)
    elif determination.is_determined_by_person(poll):
        determining.request_determination(ctx, poll)
    elif poll.is_binding:
        has_passed = event.end_reason is PollEndReason.PASSED
        if has_passed or get_outcome(ctx.tx, poll).is_adopted is False:  # A tie or a missed quorum decides nothing.
            determining.record_vote_result(ctx, poll, has_passed=has_passed)
