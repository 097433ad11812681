"""The structure of the minutes, from which their text, their page and their Markdown are all made."""

from collections import Counter
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import replace
from difflib import SequenceMatcher
from enum import StrEnum
from typing import Final

from bot.addresses import MessageRef
from bot.dates.series import format_day
from bot.dates.timezones import to_local_date
from bot.frozen import frozen
from bot.i18n import (
    Badge,
    Bold,
    Code,
    LazyText,
    Link,
    LongDate,
    Plural,
    Quoted,
    ShortDateTime,
    ShortDay,
    Text,
    TextArg,
    TextList,
    map_text_args,
    replace_text_args,
)
from bot.rendering.phrases import format_text_or_erased_placeholder, join_lines


class SectionKind(StrEnum):
    """What a section of the minutes is. Approved minutes store the values."""

    ATTENDANCE = "attendance"
    DECISIONS = "decisions"
    ACTION_ITEMS = "action items"
    NOTES = "notes"
    CORRECTIONS = "corrections"
    LATER_EVENTS = "later events"
    TOPIC = "topic"
    """A subsection of the notes, such as an agenda item."""


def format_heading(title: LazyText) -> LazyText:
    """Format a heading as a chat shows it."""
    return Text("{title}", title=Bold(title))


PART_HEADINGS: Final = {
    SectionKind.ATTENDANCE: format_heading(Text("Attendance")),
    SectionKind.DECISIONS: format_heading(Text("Decisions")),
    SectionKind.ACTION_ITEMS: format_heading(Text("Action items")),
    SectionKind.NOTES: format_heading(Text("Notes")),
}
"""The parts that a secretary fills in, in the order of the minutes."""


@frozen
class Section:
    """A heading and its lines. Only a topic can lack the heading."""

    kind: SectionKind
    heading: LazyText | None
    lines: tuple[LazyText, ...] = ()

    @property
    def text(self) -> LazyText:
        """All of it as one paragraph."""
        return join_lines(self.heading, *self.lines)

    def map_texts(self, transform: Callable[[LazyText], LazyText]) -> Section:
        """Return a copy in which the heading and each line are transformed."""
        return Section(self.kind, self.heading and transform(self.heading), tuple(map(transform, self.lines)))


@frozen
class MinutesDocument:
    """The minutes from their title to their last line."""

    title: LazyText
    sections: tuple[Section, ...]
    closing: LazyText
    """The times of the meeting or, if there are no sections, that nothing was recorded."""

    def list_paragraphs(self) -> list[LazyText]:
        """List the title, each section and the closing line."""
        return [self.title, *(section.text for section in self.sections), self.closing]

    def map_texts(self, transform: Callable[[LazyText], LazyText]) -> MinutesDocument:
        """Return a copy in which every text is transformed."""
        sections = tuple(section.map_texts(transform) for section in self.sections)
        return MinutesDocument(transform(self.title), sections, transform(self.closing))

    def map_args(self, transform: Callable[[TextArg], TextArg]) -> MinutesDocument:
        """Return a copy in which the arguments of every text are transformed, as by `map_text_args`."""
        return self.map_texts(lambda text: map_text_args(text, transform))

    def omit_entities(self, is_hidden: Callable[[str], bool], placeholder: LazyText) -> MinutesDocument:
        """Return a copy without the lines that quote a hidden entity. A heading that does so gets the `placeholder`."""

        def quotes_hidden(text: LazyText | None) -> bool:
            return text is not None and any(map(is_hidden, iter_quoted_ids(text)))

        sections = (
            replace(
                section,
                heading=placeholder if quotes_hidden(section.heading) else section.heading,
                lines=tuple(line for line in section.lines if not quotes_hidden(line)),
            )
            for section in self.sections
        )
        return replace(self, sections=tuple(sections))

    def omit_comments(
        self,
        texts: Collection[str],
        wordless_lines: Collection[LazyText],
        draft: MinutesDocument,
        logged: Sequence[LazyText],
    ) -> MinutesDocument:
        """Return a copy without the `wordless_lines`, and those that give a text as a comment or a response to one.

        A line such as "Response from Ana: Noted" does not say which comment it is about. It stays as often as today's
        `draft` has it, because a draft lacks hidden comments. Those that the draft has in the same place are kept
        first. Hiding the first comment on a poll can move later ones to another agenda item, so next come those with
        the same neighbours as in `logged`, the draft's lines in the order of the audit log, and then the last ones.
        """
        quoted = [*map(format_text_or_erased_placeholder, texts)]
        doubtful: list[tuple[bool, int, int, int]] = []
        approved = [[*map(_unwrap_erased_title, section.lines)] for section in self.sections]
        for number, (section, lines) in enumerate(zip(self.sections, approved, strict=True)):
            current = [line for each in draft.sections if each.heading == section.heading for line in each.lines]
            shared, runs = _measure_shared_runs(lines, current), _measure_shared_runs(lines, logged)
            doubtful += [
                (index in shared, runs.get(index, 0), number, index)
                for index, line in enumerate(lines)
                if line.args.get("title") in quoted or line in wordless_lines
            ]
        unmatched = Counter(line for section in draft.sections for line in section.lines)
        kept: list[list[LazyText | None]] = [[*section.lines] for section in self.sections]
        for *_, number, index in sorted(doubtful, reverse=True):
            line = approved[number][index]
            unmatched[line] -= 1
            if unmatched[line] < 0:
                kept[number][index] = None
        sections = (
            replace(section, lines=tuple(line for line in lines if line is not None))
            for section, lines in zip(self.sections, kept, strict=True)
        )
        return replace(self, sections=tuple(sections))


def _measure_shared_runs(lines: Sequence[LazyText], others: Sequence[LazyText]) -> dict[int, int]:
    """Map the index of each line that the `others` share to the length of the run of shared lines around it."""
    blocks = SequenceMatcher(None, lines, others, autojunk=False).get_matching_blocks()
    return {start + offset: size for start, _, size in blocks for offset in range(size)}


def _unwrap_erased_title(line: LazyText) -> LazyText:
    """Return a stored line as a draft has it, where "(text erased)" is not wrapped like the user text it replaces."""
    erased = format_text_or_erased_placeholder("")
    title = line.args.get("title")
    if isinstance(line, Text) and isinstance(title, Text) and [*title.args.values()] in ([erased], [Quoted(erased)]):
        return replace_text_args(line, {**line.args, "title": erased})
    return line


def iter_quoted_ids(arg: TextArg, *, is_in_badge: bool = False) -> Iterator[str]:
    """Yield the short ids of the entities that a text quotes: a line links to them, and a heading has their badge."""
    match arg:
        case Link(target=MessageRef() as page):
            yield page.message
        case Code(str() as short_id) if is_in_badge:
            yield short_id
        case Badge() | Bold():
            yield from iter_quoted_ids(arg.content, is_in_badge=isinstance(arg, Badge))
        case Text() | Plural() | TextList():
            for part in arg.items if isinstance(arg, TextList) else arg.args.values():
                yield from iter_quoted_ids(part, is_in_badge=is_in_badge)
        case _:
            pass


def join_paragraphs(paragraphs: Sequence[LazyText]) -> LazyText:
    """Join paragraphs with empty lines. The hashes of approved minutes cover this layout."""
    first, *others = paragraphs
    return join_lines(first, *(Text("\n{item}", item=part) for part in others))


def spell_out_dates(text: LazyText) -> LazyText:
    """Write every date in full, and every time with its zone, so that a text is clear anywhere and years later."""

    def spell_out(arg: TextArg) -> TextArg:
        match arg:
            case ShortDateTime():
                return arg.instant
            case ShortDay(timezone=""):
                return LongDate(arg.instant)
            case ShortDay():  # Its zone may be a member's own, which approved minutes must not keep.
                day = format_day(to_local_date(arg.instant, arg.timezone))
                return LongDate(day.instant, day.timezone)
            case _:
                return arg

    return map_text_args(text, spell_out)
