"""Telling members without a channel of a scheduled vote. The others see its card."""

from bot.i18n import ShortDateTime, Text
from bot.ids import PersonId
from bot.rendering.reply_json import serialize_text
from commands.common.context import Context
from storage.account import change_notices, notifications, reach
from storage.audit_kinds import PollAudit
from storage.polls.polls import Poll
from storage.polls.states import PollStatus


def _is_scheduled_vote(poll: Poll) -> bool:
    return poll.state == PollStatus.SCHEDULED and poll.is_proposal and not poll.is_draft


def announce_schedule(ctx: Context, poll: Poll, seq: int) -> None:
    """Say when a scheduled vote opens and closes, in a notice of the audit entry `seq`."""
    if not _is_scheduled_vote(poll):
        return
    headline = Text(
        "Voting opens {opens}, and closes {closes}.",
        opens=ShortDateTime(poll.opens_at),
        closes=ShortDateTime(poll.closes_at),
    )
    readers = reach.list_person_ids_without_channel(ctx.tx, poll.group_id)
    change_notices.add_change_notice(
        ctx, seq, poll.question, readers, headline=serialize_text(headline), deadline=poll.opens_at
    )


def withdraw_schedule(ctx: Context, poll: Poll) -> list[PersonId]:
    """Delete the notices of a vote's dates, which no longer hold, and return those who have been sent one."""
    tx = ctx.tx
    informed: list[PersonId] = []
    kinds = (PollAudit.SCHEDULED, PollAudit.RESCHEDULED)
    for person_id in reach.list_person_ids_without_channel(tx, poll.group_id) if _is_scheduled_vote(poll) else ():
        keys = change_notices.delete_change_notices(tx, person_id, poll.group_id, poll.short_id, kinds)
        if any(notifications.get_informed_person_ids(tx, [person_id], key) for key in keys):
            informed.append(person_id)
    return informed
