"""Charts drawn with characters, for chats.

The symbols come first, so that they start at the same edge in any font.
"""

from collections.abc import Callable, Iterator
from typing import Final

from bot.blocks import Chart
from bot.i18n import LazyText

BAR_CELLS: Final = 10
SMALL_BAR_CELLS: Final = 5
MAX_DOTS: Final = 8
"""The most dots in a row. If any row needs more, all rows get small bars."""


def render_chart_lines(
    chart: Chart, render_line: Callable[[LazyText], str], format_bar: Callable[[int, int], str]
) -> Iterator[str]:
    """Yield a chart's caption and rows.

    Args:
        render_line: Renders a text on a single line.
        format_bar: Draws the platform's bar, from the numbers of filled and empty cells.
    """
    if chart.caption is not None:
        yield render_line(chart.caption)
    for row, (filled, empty) in zip(chart.rows, list_cell_counts(chart), strict=True):
        if row.label is not None:
            yield render_line(row.label)
        # NVDA leaves these circles silent by default, whereas it speaks squares.
        symbols = "●" * filled + "○" * empty if has_dots(chart) else format_bar(filled, empty)
        yield f"{symbols} {render_line(row.text)}".lstrip()


def has_dots(chart: Chart) -> bool:
    """Return whether a chart is drawn with a dot for each person, instead of with bars."""
    return chart.is_head_count and all(row.whole <= MAX_DOTS for row in chart.rows)


def list_cell_counts(chart: Chart) -> list[tuple[int, int]]:
    """List the numbers of filled and of empty dots or cells in each row."""
    if has_dots(chart):
        return [(row.part, row.whole - row.part) for row in chart.rows]
    cells = SMALL_BAR_CELLS if chart.is_head_count else BAR_CELLS
    filled_counts = (count_filled_cells(row.part, row.whole, cells) for row in chart.rows)
    return [(filled, cells - filled) for filled in filled_counts]


def count_filled_cells(part: int, whole: int, cells: int) -> int:
    """Round a share to a number of cells, half up. Only zero is empty, and only everything is full."""
    if not part:
        return 0
    if part >= whole:
        return cells
    rounded = (2 * part * cells + whole) // (2 * whole)
    return min(max(rounded, 1), cells - 1)
