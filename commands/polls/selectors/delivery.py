"""Who will hear of a poll and when, and what became of the notifications that were sent."""

from collections.abc import Iterable
from dataclasses import replace

from bot.domain.delivery_log import Speed
from bot.domain.polls.methods import VotingMethod
from bot.framework.inbox import NotificationPolicy, Privacy
from bot.i18n import TextArg
from bot.ids import PersonId
from commands.common.context import Context
from commands.common.delivery import estimates, policies
from commands.polls.domain.changes import AffectedVoters, NotEmailed
from commands.polls.domain.details import has_automatic_reminder
from storage.groups import groups
from storage.members import reachability
from storage.polls import participation, voter_rolls
from storage.polls.polls import Poll
from storage.polls.states import PollStatus


def get_vote_policy(poll: Poll) -> NotificationPolicy:
    """Return the policy of a request to vote, before its occasion is considered."""
    policy = policies.PROPOSAL if poll.is_proposal else policies.POLL
    return replace(
        policies.TIME_POLL if poll.method is VotingMethod.AVAILABILITY else policy,
        ignores_holiday=poll.has_record_date,
        survives_deactivation=poll.keeps_removed_voters,
        depends_on_vote=not poll.rules.is_secret,
        needs_deadline_reminder=has_automatic_reminder(poll),
    )


def get_entered_vote_policy(poll: Poll) -> NotificationPolicy:
    """Return the policy of the request to check a vote that somebody else entered."""
    return replace(
        get_vote_policy(poll),
        speed=Speed.AT_ONCE,
        privacy=Privacy.PRIVATE,
        needs_deadline_reminder=False,
        is_alert=True,
    )


def get_opening_policy(poll: Poll) -> NotificationPolicy:
    """Return the policy of a new poll. Members without a chat see no card, so they hear sooner."""
    if poll.collects_answers:
        return replace(get_vote_policy(poll), is_mentioned=False, email_speed=Speed.AT_ONCE)
    return replace(
        get_vote_policy(poll), speed=Speed.DAILY if poll.is_proposal else Speed.SILENT, email_speed=Speed.AT_ONCE
    )


def get_roll_result_policy(poll: Poll) -> NotificationPolicy:
    """Return the policy of a proposal's result for a voter who also sees the channel's post."""
    return replace(policies.RESULT, is_mentioned=False, joins_next_message=True, ignores_holiday=poll.has_record_date)


def find_affected_voters(
    ctx: Context, poll: Poll, *, invalidated_count: int, valid_count: int
) -> AffectedVoters | None:
    """Work out when the voters hear of an edit, or return None if it affects nobody."""
    if not invalidated_count and not valid_count:
        return None
    speed = Speed.AT_ONCE if invalidated_count else Speed.DAILY
    return AffectedVoters(invalidated_count, valid_count, estimate_delivery_to_roll(ctx, poll, speed))


def estimate_delivery_to_roll(ctx: Context, poll: Poll, speed: Speed) -> estimates.DeliveryEstimate:
    """Work out when a reminder or an edit would reach each voter.

    It covers the whole roll, because a name or a person's hour would tell who has voted.
    """
    person_ids = participation.list_roll_person_ids(ctx.tx, poll.id)
    policy = get_vote_policy(poll).with_speed(speed)
    estimate = estimates.estimate_delivery(ctx, person_ids, policy, deadline=poll.closes_at, is_repeat=True)
    return replace(estimate, is_for_group=True)


def estimate_opening_audience(ctx: Context, poll: Poll) -> estimates.DeliveryEstimate | NotEmailed:
    """Work out who will hear of an open or scheduled poll, and when."""
    if poll.is_open_call:
        return NotEmailed(len(set(reachability.list_email_only_person_ids(ctx.tx, poll.group_id)) - {ctx.person_id}))
    if poll.state == PollStatus.SCHEDULED:
        voter_ids = voter_rolls.list_current_voter_person_ids(ctx.tx, poll.group_id)
    else:
        voter_ids = participation.list_roll_person_ids(ctx.tx, poll.id)
    if poll.is_draft:
        return estimates.address_to_group(ctx, estimates.estimate_delivery(ctx, voter_ids, policies.DRAFT))
    return estimates.address_to_group(ctx, estimate_opening_delivery(ctx, poll, voter_ids))


def estimate_opening_delivery(ctx: Context, poll: Poll, voter_ids: Iterable[PersonId]) -> estimates.DeliveryEstimate:
    """Work out when voters hear of a new poll, which need not be stored yet.

    A poll that cannot lead to a decision is sent only to those without a chat, unless it collects answers.
    """
    if not (poll.is_proposal or poll.collects_answers):
        voter_ids = set(voter_ids).intersection(reachability.list_email_only_person_ids(ctx.tx, poll.group_id))
    start = max(ctx.now, poll.opens_at)
    estimate = estimates.estimate_delivery(
        ctx, voter_ids, get_opening_policy(poll), deadline=poll.closes_at, start=start
    )
    return replace(estimate, is_for_group=True)


def list_chat_channels(ctx: Context) -> list[TextArg]:
    """List the group's chat channels for a sentence. Only those in the caller's workspace can be links."""
    workspace = ctx.request.channel.whole_workspace
    return [
        f"#{name.lstrip('#')}" if name and address.whole_workspace != workspace else address
        for address, name in groups.list_channels(ctx.tx, ctx.group.id)
        if not address.is_mailing_list
    ]
