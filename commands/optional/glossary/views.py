"""Rendering of the glossary and the library."""

from collections.abc import Sequence
from functools import partial

from bot.blocks import Block, Button, ButtonRow, FieldList, Heading, Paragraph
from bot.contracts.interactions import Reply
from bot.framework.calls import button_for
from bot.i18n import Bold, LazyText, Text, verbatim_text
from bot.rendering.phrases import format_name_or_placeholder, format_overflow_count, join_lines
from commands.optional.glossary.commands import AddGlossaryEntry, ListGlossaryEntries, ListResources
from storage.optional.glossary import GlossaryEntry

PAGE_SIZE = 10


def render_page(
    command: ListGlossaryEntries | ListResources,
    group_id: int,
    listing: Sequence[Block],
    buttons: list[Button],
    total: int,
) -> Reply:
    """Render a page of the glossary or the library, with a way to the rest of its `total` matches."""
    remaining = max(total - command.page * PAGE_SIZE, 0)
    if remaining and command.search:  # The search text does not fit into the payload of a "Next" button.
        listing = [*listing, Paragraph(format_overflow_count(remaining))]
    elif remaining:
        next_page = partial(type(command), page=command.page + 1)
        buttons = [*buttons, button_for(Text("Next", context="page"), next_page, group_id)]
    return Reply.from_parts(*listing, ButtonRow(buttons))


def render_entries(shown: Sequence[GlossaryEntry], *, is_glossary_empty: bool) -> list[Block]:
    """Render terms with their meanings, or say why there are none."""
    heading = Heading(Text("Glossary"))
    if is_glossary_empty:
        return [heading, Paragraph(Text("The glossary has no entries yet."))]
    rows = tuple((verbatim_text(entry.term), verbatim_text(entry.definition_with_link)) for entry in shown)
    return [heading, FieldList(rows) if rows else Paragraph(Text("That term was not found in the glossary."))]


def render_resources(shown: Sequence[GlossaryEntry], group_id: int, *, is_search: bool) -> list[Block]:
    """Render resources with their contributors, or say why there are none."""
    blocks: list[Block] = [Heading(Text("Library"))]
    for resource in shown:
        title = Text("{title}", title=Bold(resource.term))
        text = verbatim_text(resource.definition_with_link)
        blocks.append(Paragraph(join_lines(title, text, format_contributor(resource, group_id))))
    if not shown:
        empty = Text("The library has no resources yet. To share one, add a glossary entry with a link.")
        blocks.append(Paragraph(Text("No matching resources were found.") if is_search else empty))
    return blocks


def format_contributor(resource: GlossaryEntry, group_id: int) -> LazyText:
    """Format who shared a resource, for readers in a group. Members of other groups are not named."""
    is_own = resource.group_id == group_id
    name = format_name_or_placeholder(resource.author.name) if is_own else resource.group.name
    if resource.author_affiliation:
        return Text("Shared by {organisation} ({name})", organisation=resource.author_affiliation, name=name)
    return Text("Shared by {name}", name=name)


def make_add_resource_button(group_id: int) -> Button:
    """Make the button that opens the form for a new resource."""
    return button_for(Text("Add resource"), partial(AddGlossaryEntry, resource=True), group_id)
