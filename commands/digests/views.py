"""Rendering of a digest for chat and email."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from datetime import datetime
from functools import partial

from bot.blocks import Block, Breakdown, Button, ButtonRow, Heading, ListItem, Paragraph, StatusLine, Tone
from bot.contracts.interactions import Reply
from bot.dates.series import Series, list_remaining_breaks
from bot.domain.members import GroupProfile
from bot.domain.notifications import DAY
from bot.framework.calls import button_for, undo_buttons_for, unparsed
from bot.framework.email_updates import link_title_to_entity_page
from bot.framework.inbox import InboxItem
from bot.framework.params import CLEARED
from bot.framework.series import format_days_argument, format_removal_label
from bot.framework.summaries import SummaryItem
from bot.i18n import Bold, LazyText, Plural, ShortDateTime, ShortDay, Text, TimezoneCity, join_and, verbatim_text
from bot.rendering.delivery_log import MAX_LISTED_NAMES
from bot.rendering.phrases import join_lines, join_with_overflow_count
from commands.digests.commands import (
    DigestAudience,
    PauseDigest,
    ResumeDigest,
    ScheduleDigest,
    SubscribeToDigest,
    UnsubscribeFromDigest,
)
from commands.digests.domain import MAX_LINES_PER_SECTION, WEEK, DigestContent, DigestItem

_NO_ACTIVITY = Paragraph(Text("There was no activity in this period."))


def format_period(since: datetime, end: datetime) -> LazyText:
    """Format the first and last day of a period, or its hours if it is under a day. `since` is not part of it."""
    start = since + datetime.resolution
    if end - since < DAY:
        return Text("{text}", text=ShortDateTime(start, ends_at=end))
    return Text("{start} to {end}", start=ShortDay(start), end=ShortDay(end))


def format_title(content: DigestContent, *, is_weekly: bool) -> LazyText:
    """Format a title that names the period. A few hours, or much more than a week, are not called a week."""
    period = format_period(content.since, content.end)
    if is_weekly and DAY <= content.end - content.since <= WEEK + DAY:
        return Text("Your week in {group}, {period}", group=content.group.name, period=period)
    return Text("Digest for {group}, {period}", group=content.group.name, period=period)


def format_subject(content: DigestContent) -> LazyText:
    """Format the email subject and push notification, which state the one most important thing."""
    group = content.group.name
    if count := len(content.needs_you):
        return Plural(
            "Digest for {group}: {n} thing needs you", "Digest for {group}: {n} things need you", n=count, group=group
        )
    if count := len(content.decided):
        return Plural("Digest for {group}: {n} decision", "Digest for {group}: {n} decisions", n=count, group=group)
    return format_title(content, is_weekly=False)


def _list_sections(content: DigestContent, page: int) -> Iterator[tuple[LazyText, Sequence[DigestItem], int]]:
    """Yield each section that has lines on a page: its heading, these lines, and the number of later ones."""
    overdue_title = Plural("Overdue: {n} action item", "Overdue: {n} action items", n=len(content.overdue))
    sections: list[tuple[LazyText, Sequence[DigestItem], Sequence[DigestItem]]] = [
        (Text("Needs you"), (), content.needs_you),
        (Text("Decided"), (), content.decided),
        (Text("No decision"), (), content.undecided),
        (Text("Who is not being heard"), (), content.low_turnout),
        (Text("Notifications"), (), content.member_states),
        (Text("Finished"), (), content.finished),
        # Only the page has room for their buttons.
        (overdue_title, (), [replace(item, buttons=()) for item in content.overdue]),
        (Text("Due soon"), (), content.due_soon),
        (Text("Unconfirmed turns"), (), content.unconfirmed_turns),
        (Text("Updates"), (), content.updates),
        (Text("Coming up", context="week"), content.key_dates, content.upcoming),
    ]
    start = page * MAX_LINES_PER_SECTION
    stop = start + MAX_LINES_PER_SECTION
    for heading, always_shown, items in sections:
        due_today = [item for item in items[stop:] if item in content.daily_items]
        if shown := [*always_shown, *items[start:stop], *due_today]:
            yield heading, shown, len(items[stop:]) - len(due_today)


def get_shown_short_ids(*sections: Sequence[SummaryItem]) -> frozenset[str]:
    """Return the short ids of the entries that a message has room for."""
    return frozenset(item.short_id for items in sections for item in items[:MAX_LINES_PER_SECTION] if item.short_id)


def render_chat_sections(
    content: DigestContent, format_lines: Callable[[Sequence[SummaryItem]], list[LazyText]], page: int
) -> list[Block]:
    """Render the sections compactly: lines share a paragraph until one has buttons.

    Args:
        content: The digest.
        format_lines: Formats items with links to their cards.
        page: Which lines of each section to show, counted from 0.
    """
    blocks: list[Block] = []
    sections = list(_list_sections(content, page))
    lines = iter(format_lines([item for _, items, _ in sections for item in items if isinstance(item, SummaryItem)]))
    for heading, items, omitted_count in sections:
        texts: list[LazyText] = [Text("{label}", label=Bold(heading))]
        for item in items:
            line = next(lines) if isinstance(item, SummaryItem) else item.text
            texts.append(line)
            if isinstance(item, SummaryItem) and item.breakdown:
                texts += (
                    Text("• {label}: {votes}", label=label, votes=format_votes(item.breakdown, counts))
                    for label, counts in item.breakdown.rows
                )
            if item.buttons:
                buttons = (
                    replace(button, screen_reader_context=button.screen_reader_context or line)
                    for button in item.buttons
                )
                blocks.append(Paragraph(join_lines(*texts)))
                blocks.append(ButtonRow(tuple(buttons)))
                texts = []
        if omitted_count:
            texts.append(Text("and {count} more", count=omitted_count))
        if texts:
            blocks.append(Paragraph(join_lines(*texts)))
    return blocks or [_NO_ACTIVITY]


def render_email_sections(content: DigestContent) -> list[Block]:
    """Render the sections for a personal email. Only what needs the reader has buttons."""
    blocks: list[Block] = []
    for heading, items, omitted_count in _list_sections(content, 0):
        blocks.append(Heading(heading))
        for item in items:
            blocks.append(_render_email_row(content, item))
            if isinstance(item, SummaryItem) and item.breakdown:
                blocks.append(item.breakdown)
        if omitted_count:
            blocks.append(Paragraph(Text("and {count} more", count=omitted_count)))
    return blocks or [_NO_ACTIVITY]


def _render_email_row(content: DigestContent, item: DigestItem) -> Block:
    if isinstance(item, InboxItem):
        return item.to_email_row(content.end)
    entry = make_list_item(item, content.end)
    if item.buttons and (item in content.needs_you or item in content.member_states):
        return entry

    def link(label: LazyText) -> LazyText:
        return Text("{link}", link=link_title_to_entity_page(label, content.group.id, entry.short_id))

    if item in content.low_turnout:
        links = [link(button.label) for button in item.buttons]
        return StatusLine(Text("{event}:", event=entry.title), join_lines(entry.text, *links), Tone.WARNING)
    row = ListItem("", link(entry.title), entry.text, content.end)
    if item.outcome:
        return replace(row, text=item.outcome.text, aside=item.outcome.label, aside_tone=item.outcome.tone)
    if item.overdue_days is not None:
        late = (
            Plural("{n} day overdue", "{n} days overdue", n=item.overdue_days) if item.overdue_days else Text("Overdue")
        )
        return replace(row, aside=late, aside_tone=Tone.FAILURE)
    return row


def make_list_item(item: DigestItem, now: datetime) -> ListItem:
    """Split an item into a title and its details, which may be empty."""
    if isinstance(item, InboxItem):
        return item.to_list_item(now)
    title = verbatim_text(item.title) if item.title else item.label
    return ListItem(item.short_id, title or item.text, item.text if title else verbatim_text(""), now, item.buttons)


def format_votes(breakdown: Breakdown, counts: Sequence[int]) -> LazyText:
    """Format one row of a breakdown without its zeros: "2 yes and 1 no"."""
    pairs = zip(breakdown.categories, counts, strict=True)
    return Text(
        "{text}", text=join_and(*(Text("{n} {item}", n=n, item=choice) for choice, n in pairs if n or not any(counts)))
    )


def make_subscription_button(group_id: int, *, is_subscribed: bool) -> Button:
    """Build the button that starts or ends a subscription."""
    if is_subscribed:
        return button_for(Text("Unsubscribe"), UnsubscribeFromDigest, group_id)
    return button_for(Text("Subscribe"), SubscribeToDigest, group_id)


def format_schedule(recurrence: LazyText | None) -> LazyText:
    """Say when a digest is sent. None means that it is turned off."""
    if recurrence is None:
        return Text("This digest is sent only on request.")
    return Text("This digest is sent {recurrence}, if there is news.", recurrence=recurrence)


def describe_series(series: Series | None, group: GroupProfile, now: datetime) -> LazyText | None:
    """Describe a digest's schedule with its breaks, unless it is turned off."""
    return series.describe(series.get_day(now, group.timezone), group.timezone) if series else None


def make_break_buttons(group: GroupProfile, audience: DigestAudience, series: Series, now: datetime) -> list[Button]:
    """Make the buttons that add a break to a digest, and remove each of its breaks."""
    buttons = [button_for(Text("Pause digest"), partial(PauseDigest, to=audience), group.id)]
    for days in list_remaining_breaks(series.breaks, series.get_day(now, group.timezone)):
        remove = partial(ResumeDigest, days=format_days_argument(days), to=audience)
        buttons.append(button_for(format_removal_label(days), remove, group.id))
    return buttons


def format_channel_confirmation(recurrence: LazyText | None, due_at: datetime | None) -> LazyText:
    """Confirm the new schedule of the channel's digest."""
    if recurrence is None or due_at is None:
        return Text("The digest will no longer be posted in the channel.")
    return Text(
        "The digest will be posted in the channel {recurrence}, if there is news. The next one is due {time}.",
        recurrence=recurrence,
        time=ShortDateTime(due_at),
    )


def render_schedule_confirmation(
    recurrence: LazyText | None, timezone: str, due_at: datetime | None, unreached: Sequence[str]
) -> Reply:
    """Render the confirmation of a new schedule, naming the recipients whom the digest cannot reach."""
    changed = Bold(Text("Updated:"))
    if recurrence is None or due_at is None:
        return Reply.from_text(Text("{changed} the digest has been turned off.", changed=changed))
    texts = [
        Text("{changed} the digest will be sent {recurrence}.", changed=changed, recurrence=recurrence),
        Text(
            "The schedule follows the time in {zone}. The next digest is due {time}.",
            zone=TimezoneCity(timezone),
            time=ShortDateTime(due_at),
        ),
    ]
    if unreached:
        names = join_with_overflow_count(unreached, MAX_LISTED_NAMES)
        texts.append(
            Text(
                "{names} will not receive the digest, because Convenor cannot send them direct messages.",
                names=names,
            )
        )
    return Reply.from_text(join_lines(*texts))


def render_subscribed(group: GroupProfile, recurrence: LazyText | None, *, is_reachable: bool, is_new: bool) -> Reply:
    """Confirm a subscription, and say when the digest arrives or why it will not."""
    undo = undo_buttons_for(UnsubscribeFromDigest, group.id)
    delivery = format_schedule(recurrence)
    if not is_reachable:
        delivery = Text("It will not arrive while Convenor cannot send you direct messages. Check your settings.")
    return Reply.from_parts(
        Text("You are subscribed to the digest of {group}.", group=group.name),
        delivery,
        ButtonRow(undo if is_new else [make_subscription_button(group.id, is_subscribed=True)]),
    )


def render_unsubscribed(group: GroupProfile, *, was_subscribed: bool) -> Reply:
    """Confirm that the reader has no subscription now."""
    text = Text("You have no subscription to the digest of {group}.", group=group.name)
    if was_subscribed:
        text = Text("You have unsubscribed from the digest of {group}.", group=group.name)
        return Reply.from_text(text, *undo_buttons_for(SubscribeToDigest, group.id))
    return Reply.from_text(text, make_subscription_button(group.id, is_subscribed=False))


def render_coordinator_subscription(group_id: int, active: Sequence[DigestAudience] = ()) -> Reply:
    """Explain why a coordinator can neither subscribe nor unsubscribe, with a button to stop each `active` digest."""
    text = Text("Coordinators receive the digest without a subscription. You can change its schedule, or turn it off.")
    labels = {
        DigestAudience.CHANNEL: Text("Turn off in the channel"),
        DigestAudience.COORDINATORS: Text("Turn off private digests"),
    }
    buttons = [
        button_for(labels[to], partial(ScheduleDigest, every=unparsed(CLEARED.value), to=to), group_id) for to in active
    ]
    return Reply.from_text(text, *buttons, button_for(Text("Digest schedule"), ScheduleDigest, group_id))
