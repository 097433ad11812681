"""Rendering of the inbox."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import asdict, replace
from datetime import datetime
from functools import partial

from bot.blocks import Block, Button, ButtonRow, ButtonStyle, Divider, Heading, Paragraph, Quote
from bot.contracts.calendar_event import CalendarEvent
from bot.contracts.interactions import Reply
from bot.domain.delivery_log import Speed
from bot.domain.notifications import NotificationFrequency
from bot.framework.buttons import make_command_menu
from bot.framework.calls import button_for
from bot.framework.inbox import ONLY_VERSION, InboxItem, Privacy, make_version
from bot.i18n import Bold, Code, LazyText, Plural, Text, verbatim_text
from bot.rendering.phrases import (
    append_facilitators,
    format_inbox_title,
    format_name_or_placeholder,
    format_open_item_counts,
    format_overflow_count,
    format_text_or_erased_placeholder,
    join_lines,
    join_sentences,
)
from bot.rendering.plain_text import list_numbered_buttons
from bot.rendering.reply_json import deserialize_reply
from bot.rendering.role_labels import format_deactivation_notice
from commands.action_items.commands import AddActionItem, ListActionItems
from commands.common.delivery import policies
from commands.community.account.commands import ShowHelp, ShowInbox, UpdatePersonalSettings
from commands.community.groups.commands import ShowGroup, ShowManageMenu
from commands.community.members.commands import ListMembers
from commands.community.privacy.commands import ShowPrivacySummary
from commands.polls.commands.opening import OpenPoll
from commands.polls.commands.viewing import ListPolls
from commands.reminders.commands import AddReminder
from storage.account.change_notices import ChangeNotice
from storage.audit_kinds import GroupAudit, LogAudit, MemberAudit, PollAudit
from storage.services.activity import GroupActivity

_INTRODUCTION = Text("Convenor helps working groups run polls, reach consensus and keep a record of their decisions.")
PAGE_SIZE = 5
"""The number of pending items, and of groups, that are shown in full."""


def render_inbox(
    items: Sequence[InboxItem],
    page: int,
    groups: Sequence[GroupActivity],
    join_button: Button | None,
    footer_buttons: Sequence[Button],
    now: datetime,
    *,
    is_page: bool = False,
) -> Reply:
    """Render one page of a person's pending items, followed by their groups.

    Args:
        items: All rows, from `merge_by_topic`.
        page: The page number, from 1.
        groups: The person's groups.
        join_button: A button to join or create a group here, if that is possible.
        footer_buttons: The buttons at the bottom.
        is_page: Whether it is for a web page.
    """
    offset = (page - 1) * PAGE_SIZE
    blocks: list[Block] = [_make_heading(items)]
    if not items and not groups:  # Introduce the bot to a newcomer.
        blocks = [Heading(Text("Convenor")), Paragraph(_INTRODUCTION)]
    addresses: dict[int | None, str] = {group.group_id: group.address for group in groups}
    rows = items[offset : offset + PAGE_SIZE]
    if is_page:
        blocks += (item.to_list_item(now, addresses.get(item.group_id, "")) for item in rows)
    else:
        blocks += _render_rows(rows, now)
    blocks += _render_next_page(len(items), page)
    blocks.append(Divider())
    if not groups:
        text = Text("You are not a member of any group yet.")
        if join_button is None and not is_page:
            text = Text(
                "You are not a member of any group yet. To create one, enter {line} in the channel you want to use.",
                line=Code("/manage"),
            )
        blocks.append(Paragraph(text))
    for group in groups[:PAGE_SIZE]:
        blocks += _render_group(group)
    if len(groups) > PAGE_SIZE:
        blocks.append(_make_group_menu(groups[PAGE_SIZE:]))
    if join_button is not None:
        blocks.append(ButtonRow((join_button,)))
    return Reply((*blocks, Divider(), ButtonRow(tuple(footer_buttons))))


def render_home(
    items: Sequence[InboxItem],
    groups: Sequence[GroupActivity],
    overviews: Mapping[int, Sequence[Block]],
    join_button: Button | None,
    buttons: Sequence[Button],
    now: datetime,
) -> Reply:
    """Render a Home tab: buttons, the first page of the inbox, and the person's groups.

    `overviews` has the blocks of the groups that are expanded, by id. Every other group gets one line.
    """
    if not items and not groups:
        return Reply.from_text(_INTRODUCTION, *filter(None, (join_button,)))
    blocks: list[Block] = [
        ButtonRow([*(replace(first, style=ButtonStyle.PRIMARY) for first in buttons[:1]), *buttons[1:]]),
        _make_heading(items),
        *_render_rows(items[:PAGE_SIZE], now),
        *_render_next_page(len(items), 1),
    ]
    for group in groups:
        if group.group_id in overviews:
            blocks += Divider(), Heading(verbatim_text(group.group_name)), *overviews[group.group_id]
    if others := [group for group in groups if group.group_id not in overviews]:
        blocks += Divider(), Paragraph(join_lines(*map(_format_group_line, others))), _make_group_menu(others)
    manage = button_for(Text("Manage group"), ShowManageMenu) if any(group.is_coordinator for group in groups) else None
    footer = button_for(Text("Settings"), UpdatePersonalSettings), button_for(Text("Help"), ShowHelp), manage
    return Reply.from_parts(blocks, ButtonRow(footer))


def _make_heading(items: Sequence[InboxItem]) -> Heading:
    count = sum(not item.is_informational for item in items)
    return Heading(Text("For your information") if items and not count else format_inbox_title(count))


def _render_rows(items: Sequence[InboxItem], now: datetime) -> Iterator[Block]:
    """Render rows for a chat. As in the daily message, a line sets mere news apart from the requests."""
    for position, item in enumerate(items):
        if position and item.is_informational and not items[position - 1].is_informational:
            yield Divider()
        yield from item.render_row(now)


def _render_next_page(item_count: int, page: int) -> Iterator[Block]:
    if (remaining := item_count - page * PAGE_SIZE) > 0:
        yield Paragraph(format_overflow_count(remaining))
        yield ButtonRow((button_for(Text("Next", context="page"), partial(ShowInbox, page=page + 1)),))


def _make_group_menu(groups: Sequence[GroupActivity]) -> Block:
    buttons = [button_for(verbatim_text(group.group_name), ShowGroup, group.group_id) for group in groups]
    return make_command_menu(Text("Other groups"), buttons)


def _format_group_line(group: GroupActivity) -> LazyText:
    name = Bold(group.group_name)
    if group.is_deactivated:
        return format_deactivation_notice(name, lost_role=group.has_lost_platform_role)
    if not group.is_active:
        return Text("Your request to join {group} is awaiting approval.", group=name)
    counts = format_open_item_counts(group.open_poll_count, group.open_action_item_count)
    return Text("{name} – {text}", name=name, text=counts)


def _render_group(group: GroupActivity) -> Iterator[Block]:
    facilitators = [group.facilitator_name] if group.facilitator_name else []
    name = Bold(group.group_name)
    if not group.is_active:
        yield Paragraph(_format_group_line(group))
        return
    yield Paragraph(
        join_lines(
            Text("{name}", name=name),
            append_facilitators(
                format_open_item_counts(group.open_poll_count, group.open_action_item_count),
                facilitators,
            ),
        )
    )
    yield ButtonRow(
        (
            button_for(Text("Polls"), ListPolls, group.group_id),
            button_for(Text("Action items"), ListActionItems, group.group_id),
            button_for(Text("View group"), ShowGroup, group.group_id),
        )
    )
    if group.missed_poll_count:
        missed = Plural(
            "{n} poll was opened before you joined.",
            "{n} polls were opened before you joined.",
            n=group.missed_poll_count,
        )
        yield Paragraph(missed)
        yield ButtonRow((button_for(Text("View list"), ListPolls, group.group_id),))


def make_unreachable_warning_item() -> InboxItem:
    """Return the inbox item for a person who wants direct messages but whose platform rejects them."""
    help_button = button_for(Text("How to fix this"), partial(ShowHelp, topic="messages"))
    return InboxItem(
        Text("Convenor cannot send you direct messages."),
        (help_button,),
        key="messages",
        group_id=None,
        version=ONLY_VERSION,
        policy=policies.INBOX_ONLY_PROBLEM,
        open_button=help_button,
    )


def render_how_to_allow_direct_messages(advice: LazyText | None) -> Reply:
    """Explain how to allow direct messages, with the platform's own `advice` if it has any."""
    instructions = advice or Text(
        "Direct messages from Convenor may be turned off in your workspace. Ask an administrator to allow them."
    )
    retry_button = button_for(
        Text("Notify me privately"), partial(UpdatePersonalSettings, messages=NotificationFrequency.DAILY)
    )
    return Reply(
        (
            Paragraph(instructions),
            Paragraph(Text("Then select the button below.")),
            ButtonRow((retry_button,)),
        )
    )


def make_change_notice_item(notice: ChangeNotice, event_label: Text, *, has_page: bool) -> InboxItem:
    """Return the inbox item for a change notice. `event_label` is the audit log's wording of the change."""
    kind = notice.entry.kind
    has_page = bool(notice.event.short_id) if notice.event else has_page
    actor = format_name_or_placeholder(notice.actor_name)
    lines: list[LazyText] = [Text("By {name}.", name=actor)] if notice.actor_name else []
    if kind == GroupAudit.SETTING_CHANGED:  # No other setting has a notice.
        event_label = Text("Holidays changed")
        lines = []
    if notice.headline and (not notice.is_undone or kind.startswith("turn.")):  # A turn's only says which it is.
        (paragraph,) = deserialize_reply(notice.headline).blocks
        assert isinstance(paragraph, Paragraph)
        lines.append(paragraph.text)
    # The channel has seen these changes. Of those to a meeting, only the undone ones have a headline.
    is_restored_meeting = (kind.startswith("meeting.") or kind == LogAudit.UNDONE) and bool(notice.headline)
    is_public = kind.startswith("action.") or kind in (PollAudit.CANCELLED, PollAudit.EXTENDED) or is_restored_meeting
    policy = replace(
        policies.URGENT_CHANGE if notice.speed is Speed.AT_ONCE else policies.NOTICE.with_speed(notice.speed),
        privacy=Privacy.PUBLIC if is_public else Privacy.PRIVATE,
        is_mentioned=kind != MemberAudit.MOVE_ANNOUNCED,
        depends_on_vote=kind == PollAudit.CANCELLED,
    )
    return InboxItem(
        format_text_or_erased_placeholder(notice.title),
        list_numbered_buttons(deserialize_reply(notice.buttons).blocks) if notice.buttons else (),
        lead=Text("{event} (undone)", event=event_label) if notice.is_undone else event_label,
        news=join_sentences(*lines) if lines else None,
        note=Quote(notice.reason) if notice.reason and not notice.is_undone else None,
        short_id=notice.event.short_id if notice.event else notice.entry.subject if has_page else "",
        open_button=None if has_page else button_for(Text("View group"), ShowGroup, notice.group_id),
        key=notice.entity_key,
        group_id=notice.group_id,
        version=make_version(notice.is_undone),
        policy=policy,
        expires_at=notice.deadline,
        restored_at=notice.created_at if kind == PollAudit.RESUMED else None,
        sender_number=notice.entry.actor_number,
        calendar_event=_make_calendar_event(notice),
    )


def _make_calendar_event(notice: ChangeNotice) -> CalendarEvent | None:
    if notice.event is None:
        return None
    return CalendarEvent(
        **asdict(notice.event),
        group_id=notice.group_id,
        title=format_text_or_erased_placeholder(notice.title),
        updated_at=notice.created_at,
        created_at=notice.created_at,
        is_busy=True,
    )


def make_announcement_item(notice: ChangeNotice, lines: Sequence[LazyText]) -> InboxItem:
    """Return the item that repeats an announcement for a member without a channel.

    A holiday does not hold it back, because the time for a recall with the earlier voters is running.
    """
    return InboxItem(
        Text("Membership changes in {group}", group=notice.title),
        news=join_lines(*lines),
        open_button=button_for(Text("Members"), ListMembers, notice.group_id),
        key=notice.entity_key,
        group_id=notice.group_id,
        version=ONLY_VERSION,
        policy=replace(policies.REPORT, is_mentioned=False),
    )


def make_footer_buttons(groups: Sequence[GroupActivity], group_id: int | None, *, has_commands: bool) -> list[Button]:
    """Make the buttons for common actions. `group_id` is the group of the current channel."""
    buttons = make_create_buttons(group_id) if any(group.is_active for group in groups) else []
    buttons.append(button_for(Text("Settings"), UpdatePersonalSettings))
    if not has_commands:
        buttons.append(button_for(Text("My data"), ShowPrivacySummary))
    if any(group.is_coordinator for group in groups):
        buttons.append(button_for(Text("Manage group"), ShowManageMenu, group_id))
    return buttons


def make_create_buttons(group_id: int | None) -> list[Button]:
    """Make the inbox's buttons for new work, whether or not the caller may use them."""
    return [
        button_for(Text("New poll"), OpenPoll, group_id),
        button_for(Text("Add action item"), AddActionItem, group_id),
        button_for(Text("Remind me"), AddReminder, group_id),
    ]
