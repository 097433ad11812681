"""The grades of many parts: one table, and what each stakeholder group and region likes best."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence

from bot.blocks import Block, Heading, Paragraph, Table
from bot.i18n import Code, LazyText, Text, join_and, verbatim
from bot.rendering.role_labels import capitalize_first
from commands.polls.rules.grades import FEW, Grade, best
from storage.polls.polls import Poll

Grades = Mapping[str, Grade]
"""By the number of the part."""


def shown(
    parts: Sequence[Poll],
    overall: Grades,
    by_group: Mapping[str, Grades],
    by_region: Mapping[str, Grades],
    *,
    public: bool,
) -> tuple[Block, ...]:
    """The best first. The public reads no average of fewer than five people."""
    groups = {name: _told(grades, public=public) for name, grades in by_group.items() if name}
    ranked = sorted(parts, key=lambda part: -overall.get(part.part, Grade()).average)
    head = (
        Text("Part"),
        Text("Title"),
        Text("Average"),
        Text("Graded by"),
        *(verbatim(capitalize_first(name)) for name in groups),
    )
    rows = tuple(
        (
            Text("{part}", part=Code(part.short)),
            verbatim(part.question),
            *_cells(overall.get(part.part, Grade())),
            *(verbatim(str(grades.get(part.part, Grade()))) for grades in groups.values()),
        )
        for part in ranked
    )
    titles = {part.part: part.question for part in parts}
    regions = {name: _told(grades, public=public) for name, grades in by_region.items() if name}
    return (
        Heading(Text("All parts")),
        Table(head, rows),
        *_favourites(Text("Best by stakeholder group"), groups, titles),
        *_favourites(Text("Best by region"), regions, titles),
    )


def _told(grades: Grades, *, public: bool) -> Grades:
    return {part: grade for part, grade in grades.items() if not public or grade.people >= FEW}


def _cells(grade: Grade) -> tuple[LazyText, LazyText]:
    return verbatim(str(grade)), Text("{n}", n=grade.people)


def _favourites(title: LazyText, graded: Mapping[str, Grades], titles: Mapping[str, str]) -> Iterable[Block]:
    told = {name: best(grades) for name, grades in graded.items()}
    if not any(told.values()):
        return
    yield Heading(title)
    for name, numbers in told.items():
        if numbers:
            named = join_and(*(graded_part(titles[number], graded[name][number]) for number in numbers))
            yield Paragraph(Text("{group}: {parts}", group=capitalize_first(name), parts=named))


def graded_part(title: str, grade: Grade | str) -> LazyText:
    return Text("{title} {points}", title=title, points=str(grade))
