"""The jobs that depend on a poll's deadline."""

from bot.domain.delivery_log import MAX_REMINDER_LEAD_TIME
from commands.common.context import Context
from commands.polls.domain.details import has_automatic_reminder
from commands.polls.domain.outbox_kinds import CLOSE_POLL_JOB, NOTIFY_OF_LATE_CARD_JOB, PLAN_REMINDERS_JOB
from storage.account import planner_jobs
from storage.engine import scheduled_jobs
from storage.polls.polls import Poll
from storage.session import UnitOfWork


def schedule_closing_jobs(ctx: Context, poll: Poll) -> None:
    """Schedule `jobs.close_due_poll` for a poll's deadline, and the jobs that plan its announcement and reminders."""
    jobs = [(CLOSE_POLL_JOB, poll.closes_at)]
    if not poll.is_open_call:  # A call to the public has no voters to notify.
        if has_automatic_reminder(poll):
            jobs.append((PLAN_REMINDERS_JOB, max(ctx.now, poll.closes_at - MAX_REMINDER_LEAD_TIME)))
        if poll.is_proposal or poll.collects_answers:
            jobs.append((PLAN_REMINDERS_JOB, ctx.now))
        else:  # Members who have a chat see the card.
            planner_jobs.schedule_email_only_notification_planning(ctx.tx, poll.group_id, ctx.now)
    scheduled_jobs.schedule_together(ctx.tx, poll, jobs)


def cancel_closing_jobs(tx: UnitOfWork, poll: Poll) -> None:
    """Cancel the jobs that depend on a poll's deadline."""
    CLOSE_POLL_JOB.cancel(tx, poll)
    PLAN_REMINDERS_JOB.cancel(tx, poll)
    NOTIFY_OF_LATE_CARD_JOB.cancel(tx, poll)
