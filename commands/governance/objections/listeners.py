"""Listeners that keep objections in step with votes, edits and memberships."""

from bot.framework.events import MemberDeactivated, MemberLeft, MembersRemoved
from bot.i18n import LazyText, Text
from bot.rendering.phrases import format_participant
from commands.common.context import Context
from commands.governance.objections.domain import Submission
from commands.governance.objections.services import raising, responding, settling
from commands.governance.objections.views import confirmations
from commands.polls.domain.events import PollReworded, VoteChanged
from storage.account import planner_jobs
from storage.objections import objections
from storage.objections.objections import UNRESOLVED_STATUSES, ObjectionKind, ObjectionStatus


def sync_objection_with_vote(ctx: Context, event: VoteChanged) -> LazyText | None:
    """Raise, reword or withdraw a voter's objection to match their changed vote.

    Returns:
        A notice for the voter, or None if there is nothing to tell them.
    """
    poll = event.poll
    participant = event.participant_number
    reason = event.new_objection_reason
    objection = objections.find_by_author(ctx.tx, poll.id, participant, ObjectionKind.OBJECTION)
    if reason is None:
        if event.old_objection_reason is None or objection is None or objection.state not in UNRESOLVED_STATUSES:
            return None
        settling.withdraw_objection(ctx, objection)
        return (
            Text("Your dispute has been withdrawn.")
            if objection.is_dispute
            else Text("Your objection has been withdrawn.")
        )
    if objection is not None and objection.state == ObjectionStatus.OVERRULED:
        return Text(
            "{name} has overruled your objection, so it does not block the proposal.",
            name=format_participant(objection.ruled_by),
        )
    if objection is not None and objection.is_open and objection.text == reason:
        return None
    submission = Submission(reason, objection.remedy if objection and objection.is_open else "")
    objection = objection or raising.make_objection(ctx, poll, participant, ObjectionKind.OBJECTION)
    raising.publish_objection(ctx, poll, objection, submission)
    return confirmations.format_objection_posted(
        objection, reason, raising.describe_response_request(ctx, poll, participant)
    )


def notify_objectors_of_edit(ctx: Context, event: PollReworded) -> None:
    """Tell the authors of objections that the text has changed, even if they have resolved or withdrawn them."""
    for objection in objections.list_for_poll(ctx.tx, event.poll.id):
        if objection.state in (*UNRESOLVED_STATUSES, ObjectionStatus.RESOLVED, ObjectionStatus.WITHDRAWN):
            responding.notify_author(ctx, objection)


def notify_facilitators_after_departure(ctx: Context, event: MemberDeactivated | MemberLeft | MembersRemoved) -> None:
    """Notify the facilitators, who respond to the objections to a former member's polls."""
    planner_jobs.schedule_facilitator_notification_planning(ctx.tx, ctx.group.id, ctx.now)
