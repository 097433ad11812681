"""The **New** menu in a chat."""

from collections.abc import Sequence
from itertools import groupby

from bot.blocks import Button
from bot.domain.members import GroupProfile
from bot.framework.commands import NewMenuItem
from bot.framework.signature import OPEN_FORM_FLAG
from bot.i18n import Bold, LazyText, Text
from bot.rendering.phrases import join_lines


def make_buttons(group: GroupProfile, entries: Sequence[tuple[str, NewMenuItem]]) -> list[Button]:
    """Make a button that opens the form of each entry, given with its command's path."""
    return [
        Button(item.title, path, (*group.button_values, *item.values, (OPEN_FORM_FLAG, "yes")))
        for path, item in entries
    ]


def format_sections(entries: Sequence[tuple[str, NewMenuItem]]) -> list[LazyText]:
    """Describe the entries that belong to a section, in one paragraph for each section."""
    return [
        join_lines(
            Bold(section), *(Text("{label}: {title}", label=item.title, title=item.description) for item in items)
        )
        for section, items in groupby((item for _, item in entries), lambda item: item.section)
        if section
    ]
