"""Views of a scored multipart poll: a table of averages, and the top items by group and region."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence

from bot.blocks import Block, Heading, Paragraph, Table
from bot.i18n import Code, LazyText, Text, join_and, verbatim
from bot.rendering.role_labels import capitalize_first
from commands.polls.rules.grades import FEW, Grade, best
from storage.polls.polls import Poll

Grades = Mapping[str, Grade]
"""Score totals by item number."""


def shown(
    parts: Sequence[Poll],
    overall: Grades,
    by_group: Mapping[str, Grades],
    by_region: Mapping[str, Grades],
    *,
    public: bool,
) -> tuple[Block, ...]:
    """Render the items by descending average, then the top items of each stakeholder group and region.

    In a `public` report, a group's or region's average is hidden if fewer than five people gave scores.
    """
    groups = {name: _told(scores, public=public) for name, scores in by_group.items() if name}
    ranked = sorted(parts, key=lambda item: -overall.get(item.part, Grade()).average)
    header = (
        Text("Part"),
        Text("Title"),
        Text("Average"),
        Text("Graded by"),
        *(verbatim(capitalize_first(name)) for name in groups),
    )
    rows = tuple(
        (
            Text("{part}", part=Code(item.short)),
            verbatim(item.question),
            *_cells(overall.get(item.part, Grade())),
            *(verbatim(str(scores.get(item.part, Grade()))) for scores in groups.values()),
        )
        for item in ranked
    )
    titles = {item.part: item.question for item in parts}
    regions = {name: _told(scores, public=public) for name, scores in by_region.items() if name}
    return (
        Heading(Text("All parts")),
        Table(header, rows),
        *_favourites(Text("Best by stakeholder group"), groups, titles),
        *_favourites(Text("Best by region"), regions, titles),
    )


def _told(grades: Grades, *, public: bool) -> Grades:
    return {number: score for number, score in grades.items() if not public or score.people >= FEW}


def _cells(grade: Grade) -> tuple[LazyText, LazyText]:
    return verbatim(str(grade)), Text("{n}", n=grade.people)


def _favourites(title: LazyText, graded: Mapping[str, Grades], titles: Mapping[str, str]) -> Iterable[Block]:
    top_items = {name: best(scores) for name, scores in graded.items()}
    if not any(top_items.values()):
        return
    yield Heading(title)
    for name, numbers in top_items.items():
        if numbers:
            scored_items = join_and(
                *(graded_part(titles[number], graded[name][number]) for number in numbers)
            )
            yield Paragraph(Text("{group}: {parts}", group=capitalize_first(name), parts=scored_items))


def graded_part(title: str, grade: Grade | str) -> LazyText:
    """Format an item's title followed by its average score."""
    return Text("{title} {points}", title=title, points=str(grade))
