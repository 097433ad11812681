"""The layout that `blocks.html` draws: which blocks share an element, and how long bars are."""

from collections.abc import Iterable, Sequence
from typing import Literal

from bot.blocks import Block, Breakdown, Button, ButtonRow, ListItem, Select
from bot.frozen import frozen

SegmentStyle = Literal["for", "against", "apart"]


@frozen
class ItemList:
    """Consecutive list items."""

    items: tuple[ListItem, ...]


@frozen
class SelectForm:
    """A select menu, with the buttons that act on its selection."""

    select: Select
    buttons: tuple[Button, ...] = ()


@frozen
class BarSegment:
    """One category's part of a bar, measured in votes."""

    style: SegmentStyle
    start: int
    length: int


@frozen
class StackedBar:
    """A bar of a `Breakdown`, measured in votes."""

    segments: tuple[BarSegment, ...]
    length: int
    scale: int
    """The length that fills the available width."""


def group_blocks(blocks: Iterable[Block], *, can_submit: bool) -> list[Block | ItemList | SelectForm]:
    """Join consecutive list items, and join a menu that has a selection with the row of buttons below it.

    Without `can_submit`, menus are left out.
    """
    groups: list[Block | ItemList | SelectForm] = []
    for block in blocks:
        match (groups[-1] if groups else None), block:
            case ItemList(items=items), ListItem() as item:
                groups[-1] = ItemList((*items, item))
            case _, ListItem() as item:
                groups.append(ItemList((item,)))
            case SelectForm(select=select, buttons=()), ButtonRow() as row if select.selected_value and can_submit:
                groups[-1] = SelectForm(select, row.buttons)
            case _, Select() as select:
                groups.append(SelectForm(select))
            case _:
                groups.append(block)
    return [group for group in groups if can_submit or not isinstance(group, SelectForm)]


def make_row_bars(breakdown: Breakdown) -> list[StackedBar]:
    """Make a bar for each row, all on one scale. Each is as long as the number of its row's eligible voters."""
    rows = [counts for _, counts in breakdown.rows]
    totals = breakdown.max_row_totals or (0,) * len(rows)
    scale = max([1, *totals, *map(sum, rows)])
    return [
        StackedBar(_make_segments(breakdown, counts), max(sum(counts), totals[index]), scale)
        for index, counts in enumerate(rows)
    ]


def make_key_bar(breakdown: Breakdown, category_index: int | None) -> StackedBar:
    """Make the sample of a category for the key. None stands for those who have not voted."""
    counts = [int(index == category_index) for index in range(len(breakdown.categories))]
    return StackedBar(_make_segments(breakdown, counts), length=1, scale=1)


def _make_segments(breakdown: Breakdown, counts: Sequence[int]) -> tuple[BarSegment, ...]:
    return tuple(
        BarSegment(_get_segment_style(breakdown, index), start=sum(counts[:index]), length=count)
        for index, count in enumerate(counts)
        if count
    )


def _get_segment_style(breakdown: Breakdown, category_index: int) -> SegmentStyle:
    """Return "for" for the first category, and "against" for the last that is not neutral."""
    if category_index == 0:
        return "for"
    return "against" if category_index == len(breakdown.categories) - breakdown.neutral_category_count - 1 else "apart"
