"""Rendering of the inbox and the daily message."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import datetime

from bot.blocks import Block, Button, ButtonRow, Divider, Footnote, Heading, Paragraph, make_button
from bot.framework.buttons import make_command_menu, page_link
from bot.framework.email_updates import GROUP_MARK
from bot.framework.inbox import InboxItem
from bot.i18n import Bold, Code, LazyText, Plural, Text, verbatim
from bot.models.interactions import Reply
from bot.rendering.phrases import (
    activity,
    and_more,
    and_who_facilitates,
    join_lines,
    name_or_erased,
    text_or_erased,
    what_waits,
    with_group_name,
    with_label,
)
from bot.rendering.plain_text import list_buttons
from bot.rendering.reply_json import deserialize_reply
from bot.rendering.role_labels import gone_words
from storage.account.change_notices import ChangeNotice
from storage.groups.activity import OwnGroup

ME = "me"
_ABOUT = Text("Convenor helps working groups decide: ask a question, vote with one tap, and keep a record.")
THINGS = 5
"""The number of pending items, and of groups, that are shown in full."""


def inbox(
    needs: Sequence[InboxItem],
    page: int,
    groups: Sequence[OwnGroup],
    here: Button | None,
    start: Sequence[Button],
    page_at: datetime | None = None,
) -> Reply:
    """Render one page of a person's pending items, followed by their groups.

    Args:
        items: All pending items, most urgent first.
        page: The page number, from 1.
        groups: The person's groups.
        join_button: A button to join or create a group here, if that is possible.
        footer_buttons: The buttons at the bottom.
        page_time: The current time for a web page, or None for a chat.
    """
    offset = (page - 1) * THINGS
    blocks: list[Block] = [Heading(what_waits(len(needs)))]
    if not needs and not groups:  # Introduce the bot to a newcomer, for example on Slack's Home tab.
        blocks = [Heading(Text("Convenor")), Paragraph(_ABOUT)]
    addresses: dict[int | None, str] = {
        group.id: group.address or f"{GROUP_MARK}{group.id}" for group in groups
    }
    for item in needs[offset : offset + THINGS]:
        blocks += (item.on_page(page_at, addresses.get(item.group, "")),) if page_at else _thing(item)
    remaining = len(needs) - offset - THINGS
    if remaining > 0:
        blocks += [
            Paragraph(and_more(remaining)),
            ButtonRow((Button(Text("Next", context="page"), ME, (("page", str(page + 1)),)),)),
        ]
    blocks.append(Divider())
    if not groups:
        text = Text("You are in no group yet.")
        if here is None and page_at is None:
            text = Text(
                "You are in no group yet. To start one, type {line} in its channel.", line=Code("/manage")
            )
        blocks.append(Paragraph(text))
    for group in groups[:THINGS]:
        blocks += _group(group, is_page=page_at is not None)
    if len(groups) > THINGS:
        others = [make_button(verbatim(group.name), "group show", group.id) for group in groups[THINGS:]]
        blocks.append(make_command_menu(Text("Other groups"), others))
    if here is not None:
        blocks.append(ButtonRow((here,)))
    return Reply((*blocks, Divider(), ButtonRow(tuple(start))))


def _thing(need: InboxItem) -> tuple[Block, ...]:
    """Render a pending item. Each button carries the item's text as context for screen readers."""
    buttons = tuple(replace(button, about=button.about or need.text) for button in need.buttons)
    return (Paragraph(need.text), *((ButtonRow(buttons),) if buttons else ()))


def _group(group: OwnGroup, *, is_page: bool) -> Iterator[Block]:
    facilitators = [group.facilitator] if group.facilitator else []
    name = Bold(group.name)
    if not group.is_present:
        pending_notice = Text("You wait to be let in to {group}.", group=name)
        yield Paragraph(gone_words(name, lost_role=group.lost_role) if group.gone else pending_notice)
        return
    address = group.address if is_page else ""
    yield Paragraph(
        join_lines(
            page_link(name, address),
            and_who_facilitates(activity(group.polls, group.actions, group.requests), facilitators),
        )
    )
    if not address:  # Otherwise the group's page has these links.
        yield ButtonRow(
            (
                make_button(Text("Polls"), "poll list", group.id),
                make_button(Text("Actions"), "action list", group.id),
                make_button(Text("Group"), "group show", group.id),
            )
        )
    if group.missed:
        missed = Plural(
            "{n} poll opened before you joined.", "{n} polls opened before you joined.", n=group.missed
        )
        yield Paragraph(missed)
        yield ButtonRow((make_button(Text("Show them"), "poll list", group.id),))


def daily(things: Sequence[InboxItem | Paragraph], group: str, *, has_foot: bool) -> tuple[Block, ...]:
    """Render the blocks of the daily message. Every pending item is listed, and the first ones have buttons.

    A paragraph stands for an item that has been dealt with. The footer has a Settings button, and
    `group_name` if the recipient has only one group.
    """
    pending_count = sum(isinstance(item, InboxItem) for item in things)
    blocks: list[Block] = [Heading(what_waits(pending_count))] if len(things) != 1 else []
    for item in things[:THINGS]:
        blocks += _thing(item) if isinstance(item, InboxItem) else (item,)
    if others := [item.text for item in things[THINGS:] if isinstance(item, InboxItem)]:
        blocks += [*map(Paragraph, others), ButtonRow((Button(Text("Open inbox"), ME),))]
    if not has_foot:
        return tuple(blocks)
    if group:
        blocks.append(Footnote(verbatim(group)))
    return (*blocks, ButtonRow((Button(Text("Settings"), "settings"),)))


def push(things: Sequence[InboxItem | Paragraph]) -> LazyText | None:
    """Return the text of the daily message's push notification, or None to use the message's own text."""
    pending = [item for item in things if isinstance(item, InboxItem)]
    if len(pending) < 2:
        return pending[0].push if pending else None
    return Text("{title}. First: {first}", title=what_waits(len(pending)), first=pending[0].text)


def unreached() -> InboxItem:
    """Return the inbox item for a person who wants direct messages but whose platform rejects them."""
    help_button = Button(Text("How to allow it"), "help", (("topic", "messages"),))
    return InboxItem(
        Text("I cannot message you."), (help_button,), trouble=True, at_once=False, page=help_button
    )


def how_to_allow(advice: LazyText | None) -> Reply:
    """Explain how to allow direct messages, with the platform's own `advice` if it has any."""
    instructions = advice or Text(
        "Your workspace may have switched my messages off. An administrator can allow them."
    )
    retry_button = Button(Text("Yes, message me"), "settings", (("messages", "daily"),))
    return Reply(
        (Paragraph(instructions), Paragraph(Text("Then press this button.")), ButtonRow((retry_button,)))
    )


def change(notice: ChangeNotice, happened: Text, elsewhere: str, page: str | Button) -> InboxItem:
    """Return the inbox item for a change notice.

    `event_label` is the audit log's wording of the change. `group_name` is empty for the current group.
    """
    text: LazyText = with_label(Text("{happened}:", happened=happened), text_or_erased(notice.title))
    if notice.is_undone:
        text = Text("{name} took this back. {change}", name=name_or_erased(notice.name), change=text)
    elif notice.reason:
        text = join_lines(
            text, Text("{name}: {text}", name=name_or_erased(notice.name), text=text_or_erased(notice.reason))
        )
    elif notice.name:
        text = join_lines(text, Text("By {name}.", name=name_or_erased(notice.name)))
    buttons = tuple(list_buttons(deserialize_reply(notice.offers).blocks)) if notice.offers else ()
    return InboxItem(with_group_name(elsewhere, text), buttons, key=notice.thing, page=page)
