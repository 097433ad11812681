"""The list of action items in chat, with a button beside each."""

from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime
from functools import partial

from bot.blocks import Block, Button, ButtonRow, Footnote, Heading, Part, StatusLine, Tone, to_blocks
from bot.contracts.interactions import Reply
from bot.framework.calls import SELECTED, button_for, page_button_for, select_for, unparsed
from bot.framework.payloads import PayloadTooLongError, encode_payload
from bot.framework.undo import UNDO_BUTTON
from bot.i18n import Bold, Code, LazyText, Plural, ShortDay, Symbol, Text, TextArg
from bot.rendering.phrases import join_with_overflow_count
from commands.action_items.commands import (
    AddActionItem,
    CompleteActionItem,
    ListActionItems,
    ListFilter,
    ShowActionItem,
)
from commands.action_items.domain import Access, ListQuery, format_assignee_numbers
from commands.action_items.views import cards
from commands.action_items.views.standing import format_standing
from storage.action_items.action_counts import OpenCounts
from storage.action_items.tables import ActionItem

_MAX_NAMES_IN_ROW = 3
_ROW_BREAK = Symbol(" · ", "\n")
"""Plain text has no bold title to show where a row begins, so it keeps each row on one line."""
_TITLES = {
    ListFilter.OVERDUE: Text("Overdue action items"),
    ListFilter.DONE: Text("Completed action items"),
    ListFilter.CANCELLED: Text("Cancelled action items"),
}


def render_list(
    rows: Sequence[tuple[ActionItem, Access]],
    query: ListQuery,
    group_id: int,
    now: datetime,
    *,
    counts: OpenCounts,
    has_more: bool,
) -> tuple[Block, ...]:
    """Render a page of action items, with a menu to open one and a button to add one.

    Args:
        rows: Each item, with the reader's relation to it.
        query: What was asked for.
        counts: The numbers of open items on all pages.
        has_more: Whether another page follows.
    """
    buttons = [button_for(Text("Add action item"), AddActionItem, group_id), cards.make_paste_button(group_id)]
    if not rows:
        if query == ListQuery():
            return to_blocks((Text("There are no open action items."), ButtonRow(buttons)))
        return to_blocks((Text("No matching action items were found."), ButtonRow(buttons)))
    who = None if query.assignees is None else format_assignee_numbers(query.assignees)
    title = _TITLES.get(query.state) or Plural("{n} open action item", "{n} open action items", n=counts.open)
    parts: list[Part] = [Heading(title)]
    if counts.occurrences > counts.open and query.state in (ListFilter.OPEN, ListFilter.OVERDUE):
        note = Text(
            "{counts}. A repeating item counts once, but each date is listed.", counts=format_open_counts(counts)
        )
        parts.append(Footnote(note))
    for item, access in rows:
        button = replace(
            _make_row_button(item, access, query, who), screen_reader_context=cards.format_menu_label(item)
        )
        parts += [_format_row(item, access, now), ButtonRow([button], is_beside_text=True)]
    if has_more:
        call = partial(
            ListActionItems, state=query.state, who=unparsed(who), workstream=query.label, page=query.page + 1
        )
        next_page = page_button_for(Text("Next", context="page"), call, group_id)
        try:
            encode_payload(next_page.path, next_page.values)
            buttons.insert(0, next_page)
        except PayloadTooLongError:  # The label is long.
            parts.append(Footnote(Text("To see more, add {page} to the command.", page=Code(f"page:{query.page + 1}"))))
    options = ((cards.format_menu_label(item), item.key) for item, _ in rows)
    menu = select_for(Text("Open…"), partial(ShowActionItem, action=SELECTED), group_id, options)
    return to_blocks((parts, menu, ButtonRow(buttons)))


def format_open_counts(counts: OpenCounts) -> Text:
    """Say how many action items are open, and how many of them are overdue."""
    if counts.overdue:
        return Text("{n} open, {overdue} overdue", n=counts.open, overdue=counts.overdue)
    return Text("{n} open", n=counts.open)


def _format_row(item: ActionItem, access: Access, now: datetime) -> LazyText:
    title: TextArg = Bold(cards.shorten_item_text(item))
    facts: TextArg = Text("Unassigned")
    if access.is_assignee and len(item.assignees) == 1:
        facts = Text("You")
    elif item.assignees:
        facts = join_with_overflow_count([person.name for person in item.assignees], _MAX_NAMES_IN_ROW)
    if item.is_overdue(now):
        title = cards.mark_overdue(title)
        facts = Text("{assignees} · was due {due}", assignees=facts, due=item.due)
    elif item.ended_at or item.due_at:
        facts = Text("{label} · {text}", label=facts, text=ShortDay(item.ended_at) if item.ended_at else item.due)
    if standing := format_standing(item.decision_state):
        facts = Text("{label} · {text}", label=facts, text=standing)
    return Text("{title}{separator}{facts} · {id}", title=title, separator=_ROW_BREAK, facts=facts, id=item.short_id)


def _make_row_button(item: ActionItem, access: Access, query: ListQuery, who: str | None) -> Button:
    """Build **Mark as done** if the item's details offer that to the reader, and otherwise **View**."""
    done = cards.make_done_button(item)
    if done not in cards.make_item_buttons(item, access):
        return button_for(Text("View"), partial(ShowActionItem, action=item), item.group_id)
    call = partial(
        CompleteActionItem,
        action=item,
        page=query.page,
        of=unparsed(who),
        late=True if query.state is ListFilter.OVERDUE else None,
        labeled=True if query.label else None,
    )
    return button_for(done.label, call, item.group_id)


def render_done(item: ActionItem, warnings: Part) -> Reply:
    """Render the confirmation that precedes the redrawn list."""
    line = StatusLine(None, Text("{title} is done.", title=Bold(cards.shorten_item_text(item))), Tone.SUCCESS)
    return Reply.from_parts(line, ButtonRow([UNDO_BUTTON], is_beside_text=True), warnings)
