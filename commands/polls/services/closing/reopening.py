"""Reopening an informal poll that has closed. To reopen a cancelled poll, see `cancelling`."""

from datetime import timedelta
from typing import Final

from bot.domain.audit_chain import format_timestamp
from bot.domain.delivery_log import Speed
from bot.framework.quotas import require_remaining_quota
from commands.common.context import Context
from commands.polls.domain.outbox_kinds import RESULT_EMAIL_KEY_PREFIX
from commands.polls.selectors.working_days import make_group_calendar
from commands.polls.services.audit_log import log_poll_event
from commands.polls.services.closing_jobs import schedule_closing_jobs
from commands.polls.services.opening.quotas import REOPENING_QUOTA, require_open_poll_quota
from storage.account import change_notices, notifications, planner_jobs
from storage.audit_kinds import PollAudit
from storage.engine import outbox
from storage.groups import groups
from storage.polls.polls import POLL_CARD_KIND, Poll
from storage.polls.states import PollStatus

REOPENED_POLL_DURATION: Final = timedelta(days=1)
"""The working time for which a poll stays open if it is reopened after its deadline."""


def reopen_closed_poll(ctx: Context, poll: Poll) -> None:
    """Reopen a poll with its votes. If its deadline has passed, it gets a new one, which can be extended."""
    require_open_poll_quota(ctx)
    require_remaining_quota(ctx, REOPENING_QUOTA)
    if poll.closes_at <= ctx.now:
        calendar = make_group_calendar(ctx.group, ctx.now)
        poll.closes_at = calendar.add(ctx.now, REOPENED_POLL_DURATION)
        poll.is_extended = False
    withdraw_result(ctx, poll, PollAudit.RESULT_WITHDRAWN)
    planner_jobs.schedule_member_notification_planning(ctx.tx, poll.group_id, ctx.now)


def withdraw_result(ctx: Context, poll: Poll, kind: PollAudit) -> None:
    """Open a closed poll until its deadline, post its card again, and tell those who were notified of its result."""
    facts = {"closes": format_timestamp(poll.closes_at)}
    seq = log_poll_event(ctx, poll, kind, ctx.membership.participant_number, facts)
    poll.state = PollStatus.OPEN
    poll.ended_at = None
    poll.result = None
    poll.posting.result_message_subject = None
    schedule_closing_jobs(ctx, poll)
    for channel in groups.list_channel_addresses(ctx.tx, poll.group_id):
        # The result may have been announced, so the open poll must be the last word.
        outbox.repost_card(ctx.tx, POLL_CARD_KIND, poll.key, channel, ctx.now)
    result_key = RESULT_EMAIL_KEY_PREFIX + poll.key
    notified = notifications.list_notified_person_ids(ctx.tx, poll.group_id, result_key, poll.opens_at)
    change_notices.add_change_notice(ctx, seq, poll.question, notified, speed=Speed.AT_ONCE)
    # The next result must be sent even if it is the same.
    planner_jobs.schedule_bulk_notification_planning(ctx.tx, notified, ctx.now, repeat=result_key)
