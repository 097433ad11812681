"""The jobs that depend on a poll's deadline."""

from __future__ import annotations

from datetime import datetime

from bot.domain.delivery_log import MAX_REMINDER_LEAD_TIME
from commands.common.context import Context
from commands.polls.domain.details import has_automatic_reminder
from commands.polls.domain.outbox_kinds import CLOSE_POLL_JOB, NOTIFY_OF_LATE_CARD_JOB, PLAN_REMINDERS_JOB
from storage.account import delivery_log
from storage.engine import outbox
from storage.polls.polls import Poll
from storage.session import UnitOfWork


def schedule_closing_jobs(ctx: Context, poll: Poll, closes_at: datetime) -> None:
    """Schedule `jobs.close_due_poll`, and the jobs that plan a poll's announcement and reminders."""
    jobs = [(CLOSE_POLL_JOB, closes_at)]
    if has_automatic_reminder(poll) and not poll.is_open_call:  # In a call to the public, no votes are missing.
        jobs.append((PLAN_REMINDERS_JOB, max(ctx.now, closes_at - MAX_REMINDER_LEAD_TIME)))
    if poll.collects_answers or (poll.is_proposal and not poll.is_open_call):
        jobs.append((PLAN_REMINDERS_JOB, ctx.now))
    elif not poll.is_open_call:  # The others see the card.
        delivery_log.schedule_email_only_notification_planning(ctx.tx, poll.group_id, ctx.now)
    outbox.schedule_together(ctx.tx, poll, jobs)


def cancel_closing_jobs(tx: UnitOfWork, poll: Poll) -> None:
    """Cancel the jobs that depend on a poll's deadline."""
    CLOSE_POLL_JOB.cancel(tx, poll)
    PLAN_REMINDERS_JOB.cancel(tx, poll)
    NOTIFY_OF_LATE_CARD_JOB.cancel(tx, poll)
