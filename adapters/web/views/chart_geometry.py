"""The coordinates of the SVG charts that `macros/charts.html` draws.

Horizontal values are percentages of the width, so that a chart stretches and its text does not. Vertical values are
pixels from the top.
"""

from collections.abc import Iterator, Sequence
from itertools import pairwise
from typing import Final, override

from bot.frozen import frozen
from bot.i18n import TextArg
from bot.rendering.phrases import round_percent

Series = Sequence[tuple[TextArg, float | None]]
"""Pairs of an axis label and a percentage, which is None if it is unknown."""

_TOP_MARGIN: Final = 18
_AXIS_HEIGHT: Final = 22
_TREND_MARGIN_PERCENT: Final = 3
_MIN_LABELED_HEIGHT: Final = 16


def scale_to_width(value: float, total: float) -> float:
    """Return a part of a positive total as a percentage of the chart's width."""
    return round(100 * value / total, 2)


@frozen
class Point:
    """A point of a line chart. `percent` and `y` are None if its value is unknown."""

    label: TextArg
    percent: float | None
    x: float
    y: float | None


@frozen
class _Chart:
    height: int

    @property
    def baseline(self) -> int:
        """The bottom of the plot, above the axis labels."""
        return self.height - _AXIS_HEIGHT

    @property
    def axis_label_y(self) -> int:
        """The baseline of the axis labels."""
        return self.height - 4


@frozen
class LineChart(_Chart):
    """A series of percentages, each in the middle of an equal part of the width."""

    series: Series

    @property
    def points(self) -> list[Point]:
        """A point for each item of the series."""
        return [
            Point(label, percent, self._get_x(index), None if percent is None else self.get_y(percent))
            for index, (label, percent) in enumerate(self.series)
        ]

    @property
    def area_path(self) -> str:
        """The SVG path below the line, which breaks at unknown values. Each point is one unit wide."""
        return "".join(
            f"M{index + 0.5} {self.baseline}V{start.y}l1 {end.y - start.y:.1f}V{self.baseline}Z"
            for index, (start, end) in enumerate(pairwise(self.points))
            if start.y is not None and end.y is not None
        )

    def get_y(self, percent: float) -> float:
        """Return the vertical position of a percentage."""
        return round(self.baseline - percent * (self.baseline - _TOP_MARGIN) / 100, 1)

    def _get_x(self, index: int) -> float:
        return scale_to_width(index + 0.5, len(self.series))


@frozen
class TrendChart(LineChart):
    """A small line chart that runs from edge to edge, and bridges unknown values."""

    @property
    def known_points(self) -> list[Point]:
        """The points that have a value."""
        return [point for point in self.points if point.y is not None]

    @property
    def area_polygon(self) -> str:
        """The corners of the SVG polygon below the line. Empty if no value is known."""
        if not (points := self.known_points):
            return ""
        line = " ".join(f"{point.x},{point.y}" for point in points)
        return f"{points[0].x},{self.baseline} {line} {points[-1].x},{self.baseline}"

    @override
    def _get_x(self, index: int) -> float:
        if len(self.series) == 1:
            return 50
        step = (100 - 2 * _TREND_MARGIN_PERCENT) / (len(self.series) - 1)
        return round(_TREND_MARGIN_PERCENT + step * index, 1)


@frozen
class Segment:
    """The part of a column that stands for one count."""

    index: int
    """The position of that count in the column's counts."""
    percent: int
    y: float
    height: float
    label_y: float | None
    """None if a label does not fit."""


@frozen
class Column:
    """A column of a stacked chart."""

    label: TextArg
    x: float
    center: float
    width: float
    segments: tuple[Segment, ...]


@frozen
class StackedChart(_Chart):
    """Columns of equal height, each divided in proportion to its counts."""

    series: Sequence[tuple[TextArg, Sequence[int]]]
    """Pairs of an axis label and the counts, from the top down."""

    @property
    def columns(self) -> list[Column]:
        """A column for each item of the series. It leaves a tenth of its space free on each side."""
        return [
            Column(
                label=label,
                x=scale_to_width(index + 0.1, len(self.series)),
                center=scale_to_width(index + 0.5, len(self.series)),
                width=scale_to_width(0.8, len(self.series)),
                segments=tuple(self._stack_counts(counts)),
            )
            for index, (label, counts) in enumerate(self.series)
        ]

    def _stack_counts(self, counts: Sequence[int]) -> Iterator[Segment]:
        total = sum(counts)
        for index, count in enumerate(counts):
            if not count:
                continue
            top = self.baseline * sum(counts[:index]) / total
            height = self.baseline * count / total
            label_y = round(top + height / 2 + 4, 1) if height >= _MIN_LABELED_HEIGHT else None
            yield Segment(index, round_percent(count, total), round(top, 1), round(height, 1), label_y)
