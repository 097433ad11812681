"""The moment at which a poll opens: its roll and rules are frozen, and its card is posted."""

from __future__ import annotations

from typing import Any

from bot.frozen import frozen
from bot.models.audit_chain import AuditValue
from bot.models.charters import PollPolicy
from bot.models.members import GroupProfile
from bot.models.polls.poll_rules import PollRules, RollSize, sum_roll_sizes
from commands.context import Context
from commands.polls.models import POLL_CARD_KIND
from commands.polls.selectors.quorum import compute_rules_with_quorum
from commands.polls.services import vote_invalidation
from commands.polls.services.audit_log import log_poll_event
from commands.polls.services.closing_jobs import schedule_closing_jobs
from commands.polls.services.opening.audit_facts import make_poll_audit_facts, make_roll_facts
from commands.polls.services.opening.recurring import schedule_next_round
from commands.polls.services.opening.validation import PollDraft
from commands.polls.services.roll.eligibility import add_alternates
from storage.account import delivery_log
from storage.charters.charters import PollCharter
from storage.engine import outbox
from storage.groups import groups
from storage.members import sync_requests
from storage.polls import office_votes, poll_items, poll_series, polls, secret_ballots, voter_rolls
from storage.polls.office_votes import OfficeRoll
from storage.polls.poll_series import PollRecurrence
from storage.polls.polls import Poll
from storage.polls.states import PollStatus, VoteVisibility


@frozen(kw_only=True)
class OpeningPlan:
    """Everything that is read before a poll opens."""

    group: GroupProfile
    channel_addresses: list[str]
    charter: PollCharter
    policy: PollPolicy
    """What the charter says about polls of this kind."""
    rules: PollRules
    """The poll's rules, with the quorum of the group as it is now."""
    roll_sizes: tuple[RollSize, ...]
    office_roll: OfficeRoll | None
    """The voters, if it is a vote about an office."""


def start_voting(
    ctx: Context,
    poll: Poll,
    plan: OpeningPlan,
    actor: int | None,
    recurrence: PollRecurrence | None = None,
) -> Poll:
    """Open a stored poll: freeze its roll and rules, schedule its jobs, and post its card.

    Args:
        ctx: The context of the command or job.
        poll: The stored poll.
        plan: The result of `plan_opening`.
        actor: The participant who opens it, or None if it was scheduled.
        recurrence: The poll's recurrence, if it is part of a series.

    Returns:
        The poll in its open state.
    """
    tx = ctx.tx
    opened_at = ctx.now
    group_id = poll.group_id
    closes_at = poll.closes_at
    roll = plan.roll_sizes
    office_roll = plan.office_roll
    versions = vote_invalidation.compute_text_versions(tx, poll, keeps_votes=False)
    opened = polls.update_poll(
        tx,
        poll.id,
        opens_at=opened_at,
        closes_at=closes_at,
        text_versions=versions.pop(poll.id),
        **get_opening_values(poll, plan),
    )
    if office_roll:
        office_votes.freeze_office_vote_roll(tx, poll, office_roll, opened_at, actor)
    elif roll:
        voter_rolls.freeze_roll(tx, poll.id, group_id, opened_at, closes_at, actor)
    if alternates := add_alternates(ctx, poll, roll):
        opened = polls.find_by_id(tx, poll.id) or opened  # They have changed the roll sizes.
    if poll.visibility == VoteVisibility.SECRET:
        secret_ballots.add_secret(tx, poll.id, ctx.generate_key())
    schedule_closing_jobs(ctx, opened, closes_at)
    if recurrence is not None:
        # Scheduled second, so that this poll closes first if both jobs are due together.
        schedule_next_round(ctx, poll, recurrence)
    if poll.is_check_in:
        for previous in poll_series.list_earlier_polls(tx, poll.id, 1):
            outbox.refresh_cards(tx, POLL_CARD_KIND, previous.key)  # The previous round's card is deleted.
    sync_requests.request_group_sync(tx, group_id, opened_at)
    for channel in plan.channel_addresses:
        outbox.enqueue_card(tx, POLL_CARD_KIND, poll.key, channel, opened_at)
    if roll and not poll.is_binding:
        delivery_log.schedule_email_only_notification_planning(tx, group_id, opened_at)
    if poll.item_count:
        poll_items.copy_parent_state_to_items(tx, poll.id)
        polls.set_text_versions(tx, versions)
    member_facts: dict[str, AuditValue] = {"roll": make_roll_facts(tx, opened)}
    if alternates:
        member_facts["substitutes"] = [
            {"participant": alternate.participant_number, "for": alternate.represented_participant_number}
            for alternate in sorted(alternates, key=lambda alternate: alternate.participant_number)
        ]
    log_poll_event(
        ctx,
        opened,
        "poll.opened",
        actor,
        make_poll_audit_facts(tx, opened, plan.charter),
        member_facts=member_facts,
    )
    return opened


def plan_opening(
    ctx: Context,
    group: GroupProfile,
    poll: Poll,
    charter: PollCharter,
    roll_sizes: tuple[RollSize, ...],
    office_roll: OfficeRoll | None = None,
) -> OpeningPlan:
    """Read what `start_voting` needs to open a poll now. The poll need not be stored yet."""
    tx = ctx.tx
    policy = charter.policy
    return OpeningPlan(
        group=group,
        channel_addresses=groups.list_channel_addresses(tx, group.id),
        charter=charter,
        policy=policy,
        rules=compute_rules_with_quorum(tx, group, poll, policy, ctx.now, poll.closes_at, office_roll=office_roll),
        roll_sizes=() if poll.is_open_call else roll_sizes,
        office_roll=office_roll,
    )


def plan_opening_of_draft(ctx: Context, draft: PollDraft) -> OpeningPlan:
    """Read what is needed to open a draft now, under the charter that validated it."""
    stored = draft.charter_limits.stored_charter
    assert stored.version is not None, "a poll is held under an adopted charter"
    charter = PollCharter(
        charter=stored, poll_kind=draft.charter_limits.poll_kind, is_binding_on_poll=draft.is_under_charter
    )
    return plan_opening(ctx, ctx.group, draft.poll, charter, draft.roll_sizes, draft.election_or_recall_roll)


def get_opening_values(poll: Poll, plan: OpeningPlan) -> dict[str, Any]:
    """Return the state, rules and roll with which a poll opens, by column."""
    roll = plan.roll_sizes
    return {
        "state": PollStatus.OPEN,
        # A poll cannot be made binding by removing the other voters.
        "is_binding": poll.is_binding and plan.rules.decision_quorum <= sum_roll_sizes(roll).eligible_count,
        "rules": plan.rules,
        "roll_sizes": roll,
    }
