"""Which rounds of a recurring poll a change reaches."""

from bot.framework.series import Occurrence, PartReach, Reach
from bot.i18n import ShortDay, Text
from commands.common.context import Context
from commands.polls import permissions
from commands.polls.commands.closing import CancelPoll
from commands.polls.commands.editing import AddPollOption, EditPoll, EditPollSeries, RemovePollOption
from storage.polls import poll_series
from storage.polls.polls import Poll
from storage.polls.states import PollStatus


def find_occurrence(ctx: Context, poll: Poll) -> Occurrence | None:
    """Return the date of an open or scheduled round, if another follows."""
    recurrence = poll_series.find_recurrence(ctx.tx, poll.id)
    if recurrence is None:
        return None
    if poll.state == PollStatus.SCHEDULED:
        has_later = recurrence.series.find_next(poll.opens_at, recurrence.timezone, ctx.group.holidays) is not None
    else:
        has_later = poll.state == PollStatus.OPEN and poll_series.find_scheduled_poll(ctx.tx, poll.id) is not None
    return Occurrence(ShortDay(poll.opens_at)) if has_later else None


def list_text_reach(ctx: Context, command: EditPoll | AddPollOption | RemovePollOption) -> list[PartReach]:
    """Say which rounds get a new wording. Each is a copy of the scheduled one, which a mere voter cannot change."""
    if isinstance(command, EditPoll) and (command.closes or command.on or command.present):  # The handler refuses.
        return []
    if command.poll.state == PollStatus.SCHEDULED:
        return [(Text("Text"), Reach.ALL_LATER)]
    return [(Text("Text"), Reach.EITHER if permissions.can_manage_poll(ctx, command.poll) else Reach.THIS_ONE)]


def list_schedule_reach(ctx: Context, command: EditPollSeries) -> list[PartReach]:
    """Say which rounds a new schedule moves. One that has opened stays, and the receipt names the next."""
    return [(Text("Date and time"), Reach.ALL_LATER)] if command.poll.state == PollStatus.SCHEDULED else []


def list_cancel_reach(ctx: Context, command: CancelPoll) -> list[PartReach]:
    """Say which rounds a cancellation ends. Asking again replaces one of them."""
    return [(Text("Date"), Reach.THIS_ONE if command.again else Reach.EITHER)]
