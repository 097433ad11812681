"""The command that gives a later date of a series its own meeting."""

from bot.blocks import ButtonRow
from bot.contracts.interactions import Reply
from bot.dates.timezones import end_of_day, is_end_of_day, start_of_day
from bot.errors import CommandError, invalid_argument_error
from bot.framework.drafts import find_next_draft_key
from bot.framework.router import CommandRouter
from bot.framework.undo import UNDO_BUTTON
from bot.i18n import Bold, ShortDateTime, ShortDay, Text
from commands.common.context import Context
from commands.optional.meetings import permissions
from commands.optional.meetings.commands import PlanMeetingDate
from commands.optional.meetings.domain import series_dates, timing
from commands.optional.meetings.domain.series_dates import LaterDate
from commands.optional.meetings.selectors.meetings import get_meeting
from commands.optional.meetings.selectors.series import list_later_dates
from commands.optional.meetings.services import scheduling, series
from commands.optional.meetings.views import cards, later_dates
from storage.optional.meetings import meetings
from storage.optional.meetings.meetings import Meeting, MeetingStatus

router = CommandRouter(Meeting)


@router.command(restores_rows=True)
def plan_meeting_date(ctx: Context, command: PlanMeetingDate) -> Reply:
    """Give a later date its meeting. If somebody else has just done so, answer with theirs.

    Raises:
        CommandError: No series meets then, several do, or the date is too far ahead.
    """
    at = command.when
    timezone = ctx.locale.timezone
    is_day = is_end_of_day(at, timezone)
    first, last = (start_of_day(at, timezone), end_of_day(at, timezone)) if is_day else (at, at)
    wanted = get_meeting(ctx, command.meeting, is_key=False) if command.meeting else None

    def is_wanted(meeting: Meeting) -> bool:
        return meeting.template_id is not None and (wanted is None or meeting.template_id == wanted.template_id)

    dates = list_later_dates(ctx.tx, ctx.group, series_dates.CALENDAR_DATES)
    dates = [date for date in dates if first <= date.starts_at <= last and is_wanted(date.next_meeting)]
    if len(dates) > 1:
        raise CommandError(Text("Which meeting do you mean?"), buttons=later_dates.make_plan_buttons(dates))
    if dates:
        return _confirm(ctx, plan_later_date(ctx, dates[0]))
    for meeting in filter(is_wanted, meetings.list_starting_between(ctx.tx, ctx.group.id, first, last)):
        if meeting.state == MeetingStatus.PLANNED:
            return _confirm(ctx, meeting)
    text = Text(
        "{day} is not among the next {n} dates of a series.",
        day=ShortDay(at) if is_day else ShortDateTime(at),
        n=series_dates.CALENDAR_DATES,
    )
    raise invalid_argument_error("when", text)


def plan_later_date(ctx: Context, date: LaterDate) -> Meeting:
    """Give a later date its meeting, or raise `CommandError` if the caller may plan no more."""
    _require_room(ctx, date)
    return series.plan_date(ctx, ctx.group, date.template, date.starts_at)


def _require_room(ctx: Context, date: LaterDate) -> None:
    """Check the group's limit. One member must not be able to use it up, and so keep others from scheduling."""
    if not permissions.can_manage_meeting(ctx, date.next_meeting):
        listed = list_later_dates(ctx.tx, ctx.group, series_dates.LISTED_DATES)
        if not any(other.starts_at == date.starts_at and other.template is date.template for other in listed):
            text = Text(
                "Only the organiser or a facilitator can plan more than {n} dates ahead.", n=series_dates.LISTED_DATES
            )
            raise CommandError(text)
    scheduling.require_room(meetings.list_upcoming(ctx.tx, ctx.group.id, timing.MAX_PLANNED_MEETINGS))


def _confirm(ctx: Context, meeting: Meeting) -> Reply:
    title = Bold(cards.format_meeting_title(meeting, ctx.group.name))
    text = Text(
        "{title} on {starts} is now {id}.", title=title, starts=ShortDateTime(meeting.starts_at), id=meeting.short_id
    )
    if find_next_draft_key(ctx.request):  # The command that has waited for it brings its own buttons.
        return Reply.from_text(text)
    buttons = [UNDO_BUTTON, cards.make_add_item_button(meeting), cards.make_details_button(meeting)]
    if permissions.can_manage_meeting(ctx, meeting):
        buttons += cards.make_edit_button(meeting), cards.make_cancel_button(meeting)
    return Reply.from_parts(text, ButtonRow(buttons), list_item=cards.render_list_item(meeting, ctx.group.name))
