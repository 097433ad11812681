"""Mistakes that mypy must reject, each below its correct form. Nothing here is executed.

`test_wrong_wiring.py` fails with an unused `type: ignore` as soon as one of them is accepted.
"""

from bot.addresses import ChannelRef
from bot.domain.polls.methods import VotingMethod
from bot.framework.events import GroupTimezoneChanged, MemberLeft
from bot.framework.feature import handle_job, listen_for
from bot.framework.router import guard_for
from commands.common.context import Context
from commands.polls.jobs import close_due_poll
from commands.polls.permissions.closing import require_can_close
from commands.reminders.handlers import router as reminder_router
from commands.reminders.jobs import fire_reminder
from commands.reminders.listeners import follow_group_timezone
from commands.reminders.permissions import require_can_edit
from commands.reminders.services import FIRE_REMINDER_JOB
from storage import audit
from storage.audit_kinds import PollAudit
from storage.engine import outbox
from storage.members import memberships
from storage.polls.polls import POLL_CARD_KIND, Poll
from storage.reminders import Reminder


def implement_job_for_wrong_entity() -> None:
    handle_job(FIRE_REMINDER_JOB, fire_reminder)
    handle_job(FIRE_REMINDER_JOB, close_due_poll)  # type: ignore[arg-type]


def schedule_job_for_wrong_entity(ctx: Context, reminder: Reminder, poll: Poll) -> None:
    FIRE_REMINDER_JOB.schedule(ctx.tx, reminder, ctx.now)
    FIRE_REMINDER_JOB.schedule(ctx.tx, poll, ctx.now)  # type: ignore[arg-type]


def listen_for_wrong_event() -> None:
    listen_for(GroupTimezoneChanged, follow_group_timezone)
    listen_for(MemberLeft, follow_group_timezone)  # type: ignore[arg-type]


def guard_reminder_as_poll() -> None:
    reminder_router.command(guards={"reminder": require_can_edit})
    reminder_router.command(guards={"reminder": require_can_close})  # type: ignore[dict-item]
    guard_for(Reminder, require_can_edit)
    guard_for(Reminder, require_can_close)  # type: ignore[arg-type]


def misspell_audit_kind(ctx: Context, poll: Poll) -> None:
    audit.log_event(ctx, PollAudit.OPENED, poll)
    audit.log_event(ctx, "poll.opend", poll)  # type: ignore[arg-type]


def misspell_voting_method(poll: Poll) -> None:
    poll.method = VotingMethod.APPROVAL
    poll.method = "aproval"  # type: ignore[assignment]


def pass_participant_number_as_membership_id(ctx: Context) -> None:
    memberships.find_member(ctx.tx, ctx.membership.id)
    memberships.find_member(ctx.tx, ctx.membership.participant_number)  # type: ignore[arg-type]


def confuse_person_id_and_participant_number(ctx: Context) -> None:
    memberships.find_by_number(ctx.tx, ctx.group.id, ctx.membership.participant_number)
    memberships.find_by_number(ctx.tx, ctx.group.id, ctx.person_id)  # type: ignore[arg-type]
    memberships.find_latest_for_person(ctx.tx, ctx.group.id, ctx.membership.participant_number)  # type: ignore[arg-type]


def swap_subject_and_address(ctx: Context, poll: Poll, channel: ChannelRef) -> None:
    outbox.enqueue_card(ctx.tx, POLL_CARD_KIND, poll.key, channel, ctx.now)
    outbox.enqueue_card(ctx.tx, POLL_CARD_KIND, channel, poll.key, ctx.now)  # type: ignore[arg-type]
