"""How a command ends in the browser: with a toast on a page, or else in a sheet."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import field
from itertools import dropwhile

from adapters.common.html.renderer import Html, HtmlRenderer
from adapters.common.templating import get_macro, use_locale
from adapters.web.pages import GROUP, Page, find_entity_page, list_pages
from adapters.web.pages.account import INBOX_PAGE
from adapters.web.views.layout import TEMPLATES
from bot.addresses import GROUP_ID_LINK_PREFIX
from bot.blocks import Block, ButtonRow, ButtonStyle, FieldList, Heading, Paragraph, Select, StatusLine
from bot.contracts.interactions import Reply
from bot.engine.dispatcher import DRAFT_BUTTON_PATHS
from bot.engine.queries import Subject
from bot.framework.buttons import remove_buttons
from bot.framework.drafts import find_undo_button
from bot.frozen import frozen
from bot.i18n import LazyText, Text
from bot.rendering.phrases import is_essential, split_lines
from bot.rendering.plain_text import list_numbered_buttons


@frozen
class Destination:
    """A page of the page table, with the values of its path parameters."""

    page: Page
    path: str
    group_address: str = ""
    arguments: Mapping[str, str] = field(default_factory=dict)


def find_entity_destination(group_address: str, short_id: str) -> Destination | None:
    """Return an entity's own page, or the list in which it is a row, or None if it has neither."""
    if not (group_address and short_id):
        return None
    if found := find_entity_page(short_id):
        page, arguments = found
        return Destination(page, f"/{group_address}/{short_id}", group_address, arguments)
    for page in list_pages():
        if short_id.startswith(f"{page.row_prefix}-"):
            return Destination(page, page.path.replace(GROUP, f"/{group_address}"), group_address)
    return None


def get_subject_destination(subject: Subject) -> Destination:
    """Return the page of the entity that a command acts on, or else the group's overview, or else the inbox."""
    address = subject.group_address
    if not address:
        return Destination(INBOX_PAGE, INBOX_PAGE.path)
    overview = next(page for page in list_pages() if page.path == GROUP)
    return find_entity_destination(address, subject.short_id) or Destination(overview, f"/{address}", address)


def find_created_destination(reply: Reply, subject: Subject) -> Destination | None:
    """Return the page that shows what a command has created, or None if there is none."""
    if reply.list_item is None:
        return None
    short_id = reply.list_item.short_id
    if short_id.startswith(GROUP_ID_LINK_PREFIX):
        return get_subject_destination(Subject(short_id))
    parent = get_subject_destination(subject)
    if short_id.startswith(f"{parent.page.row_prefix}-"):
        return parent
    if short_id[:2] == subject.short_id[:2] and any(page.row_prefix == short_id[:1] for page in list_pages()):
        return None  # A reply is shown wherever the comment that it answers is.
    return find_entity_destination(subject.group_address, short_id)


def needs_sheet(reply: Reply) -> bool:
    """Return whether the reply to a change asks a question, holds a secret or is the last that its user sees.

    A secret ballot is not stored either, but it has a summary and its poll's page shows it.
    """
    has_secret = bool(reply.blocks_for_repeated_request) and reply.summary_line is None
    is_question = any(button.path in DRAFT_BUTTON_PATHS for button in list_numbered_buttons(reply.blocks))
    return has_secret or is_question or reply.is_user_erased


def render_toast(reply: Reply, renderer: HtmlRenderer, row_id: str) -> Html:
    """Render a reply as a title, one line and at most one button. Further text is folded away unless essential.

    Args:
        reply: The reply to a change.
        renderer: The renderer of the page that shows the toast.
        row_id: The id of the element that has changed, or "".
    """
    rest = [part for block in reply.blocks for part in _split_block(block)]
    lines: list[LazyText] = []
    while rest and len(lines) < 2 and isinstance(rest[0], Paragraph):
        lines.append(rest[0].text)
        del rest[0]
    essential = [block for block in rest if isinstance(block, Paragraph) and is_essential(block.text)]
    lines += (block.text for block in essential)
    rest = [block for block in rest if block not in essential]
    # The page itself offers the other buttons and menus, unless they answer a question or follow a folded text.
    is_question = any(isinstance(line, Text) and line.source.endswith("?") for line in lines)
    if not is_question:
        rest = list(dropwhile(lambda block: isinstance(block, ButtonRow | Select), rest))
    buttons = list_numbered_buttons(reply.blocks)
    prominent = (button for button in buttons if button.style is ButtonStyle.PRIMARY or len(buttons) == 1)
    button = find_undo_button(reply.blocks) or next(prominent, None)
    details = remove_buttons(tuple(rest), lambda other: other == button)
    with use_locale(renderer.locale, renderer.markup):
        render = get_macro(TEMPLATES, "macros/toast.html", "toast")
        return Html(render(renderer, lines or [Text("Done")], button, details, row_id, is_open=is_question))


def _split_block(block: Block) -> list[Block]:
    """Turn a block of text into a paragraph for each of its lines."""
    match block:
        case StatusLine(label=Text() as label) if label.source.endswith(":"):  # Such a label means nothing alone.
            first, *others = split_lines(block.text)
            return [Paragraph(text) for text in (Text("{word} {text}", word=label, text=first), *others)]
        case StatusLine():
            return [Paragraph(text) for text in (block.label, *split_lines(block.text)) if text]
        case Heading() | Paragraph():
            return [Paragraph(line) for line in split_lines(block.text)]
        case FieldList():
            return [Paragraph(Text("{label}: {value}", label=label, value=value)) for label, value in block.rows]
        case _:
            return [block]
