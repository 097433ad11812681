"""The read models of the times that scheduling polls have chosen."""

from collections.abc import Iterator
from typing import Final

from bot.contracts.form_previews import NoticeKind
from bot.domain.delivery_log import NotificationKind
from bot.domain.polls.choices import Ratings
from bot.domain.polls.poll_rules import sum_roll_sizes
from bot.domain.schemas import SinglePage
from bot.i18n import LazyText, Plural, ShortDateTime, ShortDay, Text, join_and, to_text
from bot.rendering.phrases import format_name_or_placeholder
from commands.common.context import Context
from commands.polls import schemas
from commands.polls.commands.viewing import ListPolls
from commands.polls.domain.outbox_kinds import RESULT_EMAIL_KEY_PREFIX
from commands.polls.selectors.agreed_times import find_calendar_url, find_time_chooser
from commands.polls.selectors.voter_lists import can_see_votes
from commands.polls.views.chosen_time import format_chosen_time, get_chosen_slot, make_calendar_event
from storage.account import delivery_log
from storage.groups import groups
from storage.members.references import StakeholderGroupIndex, get_person_refs
from storage.polls import ballots, chosen_times
from storage.polls.polls import Poll

MAX_NAMED_ATTENDEES: Final = 500


def list_chosen_times(ctx: Context, command: ListPolls) -> SinglePage[schemas.ChosenTime]:
    """List the upcoming times that scheduling polls have chosen, earliest first."""
    found = chosen_times.list_starting_after(ctx.tx, ctx.group.id, ctx.now)
    visible = [poll for poll in found if poll.has_event and poll.began_at >= ctx.visible_since]
    return SinglePage[schemas.ChosenTime](items=[_make_chosen_time(ctx, poll) for poll in visible])


def make_chosen_time_details(ctx: Context, poll: Poll) -> schemas.ChosenTimeDetails:
    """Describe a poll's event, as far as the viewer may see it."""
    chooser = find_time_chooser(ctx.tx, poll)
    is_member = can_see_votes(ctx, poll)
    steps = _list_next_steps(ctx, poll) if is_member else ()
    return schemas.ChosenTimeDetails(
        **dict(_make_chosen_time(ctx, poll)),
        chosen_by=get_person_refs(ctx, [chooser.number])[chooser.number] if chooser else None,
        chosen_at=make_calendar_event(poll).updated_at,
        link=ctx.localize_optional(poll.link) if is_member else None,
        calendar_url=find_calendar_url(ctx, poll),
        attendance=list(_list_attendance(ctx, poll)) if is_member else [],
        next_steps=[
            schemas.NextStep(kind=kind, title=ctx.localize(title), when=ctx.localize(when))
            for kind, title, when in steps
        ],
    )


def _make_chosen_time(ctx: Context, poll: Poll) -> schemas.ChosenTime:
    event = make_calendar_event(poll)
    return schemas.ChosenTime(
        poll_id=poll.short_id,
        title=ctx.localize(event.title),
        label=ctx.localize(format_chosen_time(poll)),
        starts_at=event.starts_at,
        ends_at=event.ends_at,
        is_all_day=event.is_all_day,
    )


def _list_attendance(ctx: Context, poll: Poll) -> Iterator[schemas.AttendanceRow]:
    if sum_roll_sizes(poll.roll_sizes).eligible_count > MAX_NAMED_ATTENDEES:
        return
    index = poll.options.index(get_chosen_slot(poll))
    votes = ballots.list_named_votes(ctx.tx, poll.id, 0, MAX_NAMED_ATTENDEES)
    stakeholders = StakeholderGroupIndex(ctx)
    for size in poll.roll_sizes:
        answers = [
            (ctx.localize(format_name_or_placeholder(vote.name)), Ratings.parse(vote.choice).by_index.get(index))
            for vote in votes
            if vote.stakeholder == size.stakeholder_name and index not in Ratings.parse(vote.choice).unanswered_indexes
        ]
        if size.eligible_count:
            yield schemas.AttendanceRow(
                stakeholder_group=stakeholders.find(size.stakeholder_name),
                available_names=[name for name, rating in answers if rating == "yes"],
                if_needed_names=[name for name, rating in answers if rating == "maybe"],
                no_response=size.eligible_count - len(answers),
            )


def _list_next_steps(ctx: Context, poll: Poll) -> Iterator[tuple[NoticeKind, LazyText, LazyText]]:
    """Yield the kind, title and time of each message. The times of notifications are those that the planner holds."""
    event = make_calendar_event(poll)
    if event.starts_at <= ctx.now:
        return
    if channels := [f"#{name.lstrip('#')}" for _, name in groups.list_channels(ctx.tx, poll.group_id) if name]:
        posted = Text("Posted in {channels}", channels=join_and(*channels))
        yield NoticeKind.CHAT, posted, to_text(ShortDay(event.updated_at))
    key = RESULT_EMAIL_KEY_PREFIX + poll.key
    if times := delivery_log.list_held_times(ctx.tx, key, NotificationKind.NEW):
        notified = Plural("{n} person will be notified", "{n} people will be notified", n=len(times))
        yield NoticeKind.EMAIL, notified, Text("By {time}", time=ShortDateTime(max(times)))
    if times := delivery_log.list_held_times(ctx.tx, key, NotificationKind.REMINDER):
        yield NoticeKind.REMINDER, Text("Reminder to the group"), to_text(ShortDay(max(times)))
