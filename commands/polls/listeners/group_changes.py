"""The effect on polls when a group gets a channel, changes its holiday or time zone, or is restored from a backup."""

from __future__ import annotations

from collections.abc import Iterator

from bot.domain.members import GroupProfile
from bot.framework.events import ChannelAdded, DatabaseRestored, GroupHolidayChanged, GroupTimezoneChanged
from bot.framework.series import format_ended_by_holiday
from bot.framework.summaries import GroupSeries
from bot.i18n import Text
from commands.common.context import Context
from commands.polls.domain.outbox_kinds import POLL_CARD_KIND
from commands.polls.selectors.finding import MAX_OPEN_POLLS
from commands.polls.services import series
from commands.polls.services.editing.lost_votes import resume_poll
from storage.engine import outbox
from storage.polls import poll_series, polls
from storage.polls.polls import Poll
from storage.polls.states import PollStatus
from storage.session import UnitOfWork


def post_cards_in_new_channel(ctx: Context, event: ChannelAdded) -> None:
    """Post the cards of the open polls in a channel that was added to the group."""
    for poll in polls.list_polls(ctx.tx, ctx.group.id, PollStatus.OPEN, MAX_OPEN_POLLS):
        outbox.enqueue_card(ctx.tx, POLL_CARD_KIND, poll.key, event.channel_address, ctx.now)


def reschedule_for_holiday(ctx: Context, event: GroupHolidayChanged) -> Text | None:
    """Move the scheduled rounds, and name those that had to be cancelled."""
    return format_ended_by_holiday(series.move_rounds_for_holiday(ctx))


def follow_timezone(ctx: Context, event: GroupTimezoneChanged) -> None:
    """Move the recurring polls to the group's new time zone. Open rounds keep their deadlines."""
    scheduled = poll_series.list_scheduled_recurrences(ctx.tx, ctx.group.id)
    for recurrence in scheduled + poll_series.list_interrupted_recurrences(ctx.tx, ctx.group.id):
        series.move_to_timezone(ctx, recurrence, event.timezone)


def list_group_series(tx: UnitOfWork, group: GroupProfile) -> Iterator[GroupSeries]:
    """Yield the recurring polls."""
    scheduled = poll_series.list_scheduled_recurrences(tx, group.id)
    for recurrence in scheduled + poll_series.list_interrupted_recurrences(tx, group.id):
        poll = tx.get_one(Poll, recurrence.poll_id)
        label = Text("Poll {id}", id=poll.short_id)
        yield GroupSeries(label=label, title=poll.question, series=recurrence.series, timezone=recurrence.timezone)


def resume_open_polls(ctx: Context, event: DatabaseRestored) -> None:
    """Resume every open poll, comment period, letter and call for nominations after a restore from a backup.

    That includes polls whose deadline has since passed, because their results were lost too.
    """
    for poll in polls.list_unfinished(ctx.tx, ctx.group.id):
        if poll.state == PollStatus.OPEN:
            resume_poll(ctx, poll, event.backup_made_at)
