"""The minutes as a Markdown file, for a group that keeps them in a repository or a wiki."""

from collections.abc import Callable, Collection, Iterator
from textwrap import indent

from bot.contracts.interactions import UserLocale
from bot.framework.summaries import MeetingOutcomeKind
from bot.i18n import LazyText
from bot.rendering.formatter import format_text
from bot.rendering.markdown import MarkdownMarkup
from commands.optional.meetings.domain.minutes_document import Section, SectionKind, iter_quoted_ids, spell_out_dates
from commands.optional.meetings.views.minutes_text import MinutesView


def render_markdown(minutes: MinutesView, locale: UserLocale, group_url: str) -> str:
    """Render the minutes with their corrections and their status. An action item that is done by now is ticked."""
    markup = MarkdownMarkup(group_url)

    def render(text: LazyText) -> str:
        return format_text(spell_out_dates(text), locale, markup).strip()

    document = minutes.make_document()
    tasks = (entry for entry in minutes.entries if entry.output_type is MeetingOutcomeKind.ACTION_ITEM)
    done_ids = {entry.short_id for entry in tasks if entry.is_done}
    additions = filter(None, (minutes.correction_section, minutes.later_section))
    blocks = [
        _make_heading(1, render(document.title)),
        *(block for section in document.sections for block in _render_section(section, render, done_ids)),
        render(document.closing),
        *(block for section in additions for block in _render_section(section, render, done_ids)),
        "---",
        render(minutes.format_footer()),
    ]
    return "\n\n".join(blocks) + "\n"


def _render_section(section: Section, render: Callable[[LazyText], str], done_ids: Collection[str]) -> Iterator[str]:
    if section.heading:
        yield _make_heading(3 if section.kind is SectionKind.TOPIC else 2, render(section.heading))
    if section.kind not in (SectionKind.DECISIONS, SectionKind.ACTION_ITEMS, SectionKind.LATER_EVENTS):
        yield from map(render, section.lines)
        return
    items = []
    for line in section.lines:
        box = "[x] " if any(short_id in done_ids for short_id in iter_quoted_ids(line)) else "[ ] "
        text = (box if section.kind is SectionKind.ACTION_ITEMS else "") + render(line)
        items.append("- " + indent(text, "  ").lstrip())
    if items:
        yield "\n".join(items)


def _make_heading(level: int, rendered: str) -> str:
    return f"{'#' * level} {' '.join(rendered.split())}"
