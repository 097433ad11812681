"""Keeping an organisation to its seats: a delegate's vote replaces a colleague's."""

from bot.errors import permission_denied_error
from bot.i18n import Text
from commands.common.context import Context
from commands.polls.selectors.counts import get_ballot_secret
from commands.polls.selectors.seats import find_delegation
from commands.polls.views.seats import format_former_delegate
from storage import audit
from storage.account import planner_jobs
from storage.audit_kinds import BallotAudit
from storage.polls import ballots, secret_ballots
from storage.polls.delegates import Delegate
from storage.polls.polls import Poll
from storage.polls.voter_rolls import RollEntry
from storage.polls.voters import Voter


def require_can_cast(ctx: Context, poll: Poll, voter: Voter, *, is_entered: bool = False) -> None:
    """Check that a voter's ballot may be their organisation's.

    Raises:
        CommandError: They no longer represent it, or an entered vote would replace one that was cast personally.
    """
    delegation = find_delegation(ctx.tx, poll, voter)
    if delegation is None:
        return
    organization = delegation.own.organization
    if not delegation.can_cast:
        if is_entered:
            text = Text(
                "{name} no longer represents {organisation}.", name=delegation.own.name, organisation=organization
            )
            raise permission_denied_error(text)
        raise permission_denied_error(format_former_delegate(organization))
    for holder in delegation.list_displaced(is_entered=True) if is_entered else ():
        if not holder.is_entered:
            text = Text(
                "{name} has already voted for {organisation}. Only its delegates can change that vote.",
                name=holder.name,
                organisation=organization,
            )
            raise permission_denied_error(text)


def make_room_for_ballot(ctx: Context, poll: Poll, voter: Voter, *, is_entered: bool = False) -> list[Delegate]:
    """Delete the colleagues' ballots that a voter's is about to replace, have them told, and return them.

    They are told whatever they voted, since silence would reveal that a hidden vote was the same. Their objections
    are their own, and stay.
    """
    tx = ctx.tx
    delegation = find_delegation(tx, poll, voter)
    if delegation is None:
        return []
    displaced = delegation.list_displaced(is_entered=is_entered)
    for holder in displaced:
        if poll.rules.is_secret:
            secret_ballots.delete_secret_ballot(tx, poll.id, get_ballot_secret(tx, poll.id), holder.membership_id)
        else:
            ballots.delete_ballot(tx, poll.id, holder.membership_id)
            kind = BallotAudit.REPLACED
            audit.append_entry(tx, poll.group_id, kind, ctx.now, actor=holder.number, subject=poll.short_id)
        tx.get_one(RollEntry, (poll.id, holder.membership_id)).replacement_key = ctx.generate_key()
        planner_jobs.schedule_notification_planning(tx, holder.person_id, ctx.now)
    if voter.replacement_key:
        tx.get_one(RollEntry, (poll.id, voter.membership_id)).replacement_key = None
    return displaced


def ask_colleagues_again(ctx: Context, poll: Poll, voter: Voter) -> None:
    """Plan the reminders of a voter's colleagues, because their seat is about to lose its named ballot."""
    if delegation := find_delegation(ctx.tx, poll, voter):
        person_ids = [colleague.person_id for colleague in delegation.colleagues]
        planner_jobs.schedule_bulk_notification_planning(ctx.tx, person_ids, ctx.now)
