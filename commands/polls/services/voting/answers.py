"""Deleting a written answer. An answer is posted as a vote, by `casting.submit_vote`."""

from bot.errors import not_found_error, permission_denied_error
from bot.i18n import Text
from bot.ids import ParticipantNumber
from commands.common.context import Context
from commands.polls.commands.answers import DeleteAnswer
from storage import audit
from storage.account import change_notices, notifications, planner_jobs
from storage.audit_kinds import BallotAudit
from storage.engine import outbox
from storage.members import memberships
from storage.polls import ballots, voters
from storage.polls.polls import POLL_CARD_KIND
from storage.polls.states import PollStatus


def delete_written_answer(ctx: Context, command: DeleteAnswer) -> None:
    """Delete a written answer, by default the caller's. A closed question keeps its count, and loses only the words.

    Raises:
        CommandError: There is no such answer, or the caller may not delete it.
    """
    tx = ctx.tx
    poll = command.poll
    number = ParticipantNumber(command.author) if command.author else ctx.membership.participant_number
    if command.who and command.who.membership_id:
        number = memberships.get_member(tx, command.who.membership_id).participant_number
    elif command.who:
        raise not_found_error(
            Text("{name} is not a member. Open the question, and delete the answer there.", name=command.who.name)
        )
    voter = voters.find_for_participant(tx, poll.id, number)
    if voter is None or not voter.reason:
        raise not_found_error(Text("There is no such answer. It may already have been deleted."))
    if not ctx.is_author_or_facilitator(voter.participant_number):
        raise permission_denied_error(Text("Only its author or a facilitator can delete an answer."))
    if poll.state == PollStatus.OPEN:
        ballots.delete_ballot(tx, poll.id, voter.membership_id)
        planner_jobs.schedule_participant_notification_planning(tx, poll.group_id, [voter.participant_number], ctx.now)
    else:
        ballots.erase_reason(tx, poll.id, voter.membership_id)
    seq = audit.append_entry(
        tx,
        poll.group_id,
        BallotAudit.ANSWER_DELETED,
        ctx.now,
        actor=ctx.membership.participant_number,
        subject=poll.short_id,
        facts={"participant": voter.participant_number},
    )
    change_notices.add_change_notice(
        ctx,
        seq,
        poll.question,
        notifications.list_person_ids_for_participants(tx, poll.group_id, [voter.participant_number]),
    )
    outbox.refresh_cards(tx, POLL_CARD_KIND, poll.key)
