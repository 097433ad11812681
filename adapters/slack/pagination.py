"""Splitting long posts and replies into pages that fit Slack's limits."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace

from adapters.common.pagination import CONTINUATION_NOTICE
from adapters.slack import limits
from adapters.slack.rendering import (
    Json,
    RenderedMessage,
    count_block_chars,
    fits_in_message,
    format_mrkdwn,
    get_block_text,
    make_section_block,
    merge_sections_if_too_many,
    render_blocks,
    render_notification_text,
    render_overflow_menu,
    split_text,
    truncate_blocks,
    truncate_fallback_text,
)
from bot.blocks import (
    Block,
    Breakdown,
    ButtonRow,
    FieldList,
    Paragraph,
    Quote,
    Table,
    expand_menus,
    split_overflow_menu,
    to_blocks,
)
from bot.contracts.interactions import ChannelAlert, MessageContent, UserLocale
from bot.framework.pagination import make_pagination_buttons
from bot.i18n import verbatim_text
from bot.rendering.formatter import format_plain_text

_MAX_PIECE_LENGTH = limits.MAX_MESSAGE_LENGTH // 6
"""The characters of a long text that always fit on a page. Escaping turns one into as many as five."""


def render_post_pages(content: MessageContent, max_pages: int) -> list[RenderedMessage]:
    """Render a post as at most `max_pages` messages, truncating the last one if necessary.

    If there are several, the first one says so and carries the buttons.
    """
    slack_blocks = _render_post_blocks(expand_menus(content.blocks), content.locale)
    if not fits_in_message(slack_blocks):
        slack_blocks = merge_sections_if_too_many(_render_post_blocks(content.blocks, content.locale))
    if max_pages > 1 and not fits_in_message(slack_blocks):
        pages = _split_into_pages(slack_blocks, content)
        if len(pages) > max_pages:
            rest = [block for page in pages[max_pages - 1 :] for block in page]
            pages = [*pages[: max_pages - 1], truncate_blocks(rest, content.locale)]
    else:
        pages = [truncate_blocks(slack_blocks, content.locale)]
    texts = [render_notification_text(content), *map(_render_page_text, pages[1:])]
    return [RenderedMessage(page, text) for page, text in zip(pages, texts, strict=True)]


def _render_post_blocks(blocks: Sequence[Block], locale: UserLocale) -> list[Json]:
    """Render a post. On an entity's card, **Details** moves into an overflow menu beside the first sentence."""
    blocks, entries = split_overflow_menu(blocks)
    slack_blocks = render_blocks(blocks, locale)
    if entries:
        sections = (block for block in slack_blocks if block["type"] == "section")
        # Prefer a section that has no button of its own, and is not a quote.
        sentence = min(sections, key=lambda block: ("accessory" in block, get_block_text(block).startswith(">")))
        sentence["accessory"] = render_overflow_menu(entries, locale)
    return slack_blocks


def add_user_group_mentions(page: RenderedMessage, user_groups: Iterable[str]) -> RenderedMessage:
    """Return the page with mentions that notify the given user groups.

    Slack looks for mentions in the blocks, so they are added there too. The first edit removes them.
    """
    mentions = " ".join(f"<!subteam^{group_id}>" for group_id in user_groups)
    line: Json = {"type": "context", "elements": [{"type": "mrkdwn", "text": mentions}]}
    return replace(
        page,
        blocks=[*page.blocks[: limits.MAX_BLOCKS - 1], line],
        fallback_text=f"{mentions} {page.fallback_text}",
    )


def add_channel_alert(page: RenderedMessage, alert: ChannelAlert) -> RenderedMessage:
    """Return the page with @here or @channel. Slack looks for mentions in the blocks, so it is added there too."""
    mention = f"<!{alert.value}>"
    line: Json = {"type": "section", "text": {"type": "mrkdwn", "text": mention}}
    return replace(
        page, blocks=[line, *page.blocks[: limits.MAX_BLOCKS - 1]], fallback_text=f"{mention} {page.fallback_text}"
    )


def get_reply_page_with_buttons(
    blocks: Sequence[Block], locale: UserLocale, draft: str, page: int
) -> tuple[Block, ...]:
    """Return one page of a long reply, with buttons that lead to the other pages.

    Pages are numbered from 1. A number beyond the end returns the last page.
    """
    pages: list[list[Block]] = [[]]
    chars_left = 0
    blocks_left = 0
    for piece in (piece for block in blocks for piece in _split_block(block, locale)):
        parts = render_blocks((piece,), locale)
        length = sum(map(count_block_chars, parts))
        if pages[-1] and (length > chars_left or len(parts) > blocks_left):
            pages.append([])
        if not pages[-1]:
            # Reserve space for the newlines that are added when the parts are joined.
            chars_left = limits.MAX_MESSAGE_LENGTH - limits.MAX_BLOCKS
            blocks_left = limits.MAX_BLOCKS - 1
        pages[-1].append(piece)
        chars_left -= length
        blocks_left -= len(parts)
    page = min(page, len(pages))
    buttons = make_pagination_buttons(draft, page, len(pages))
    return to_blocks([*_merge_rows(pages[page - 1]), ButtonRow(buttons)])


def _split_block(block: Block, locale: UserLocale) -> Iterator[Block]:
    """Yield the pieces between which a page can end. A text that is longer than a page loses its formatting."""
    match block:
        case Paragraph() | Quote() if not fits_in_message(render_blocks((block,), locale)):
            for text in split_text(format_plain_text(block.text, locale), _MAX_PIECE_LENGTH):
                yield replace(block, text=verbatim_text(text))
        case FieldList():
            yield from (FieldList((row,)) for row in block.rows)
        case Breakdown():
            yield from (Breakdown(block.categories, (row,)) for row in block.rows)
        case Table():
            yield from (Table(block.header, (row,)) for row in block.rows)
        case _:
            yield block


def _merge_rows(pieces: Iterable[Block]) -> Iterator[Block]:
    previous: Block | None = None
    for piece in pieces:
        match previous, piece:
            case FieldList(), FieldList():
                previous = FieldList(previous.rows + piece.rows)
            case Breakdown(), Breakdown() if previous.categories == piece.categories:
                previous = Breakdown(previous.categories, previous.rows + piece.rows)
            case Table(), Table() if previous.header == piece.header:
                previous = Table(previous.header, previous.rows + piece.rows)
            case _:
                if previous is not None:
                    yield previous
                previous = piece
    if previous is not None:
        yield previous


def _split_into_pages(slack_blocks: Sequence[Json], content: MessageContent) -> list[list[Json]]:
    content_end = next(
        (index for index in range(len(slack_blocks), 0, -1) if slack_blocks[index - 1]["type"] != "actions"),
        0,
    )
    button_rows = [
        block
        for index, block in enumerate(slack_blocks)
        if block["type"] == "actions" and (content.is_card or index >= content_end)
    ][: limits.MAX_BLOCKS // 2]
    footer = [make_section_block(format_mrkdwn(CONTINUATION_NOTICE, content.locale)), *button_rows]
    pages: list[list[Json]] = [[]]
    chars_left = limits.MAX_MESSAGE_LENGTH - count_block_chars(footer[0])
    blocks_left = limits.MAX_BLOCKS - len(footer)
    for block in slack_blocks:
        if any(block is row for row in button_rows):
            continue
        if count_block_chars(block) > chars_left or not blocks_left:
            pages.append([])
            chars_left = limits.MAX_MESSAGE_LENGTH
            blocks_left = limits.MAX_BLOCKS
        pages[-1].append(block)
        chars_left -= count_block_chars(block)
        blocks_left -= 1
    pages[0] += footer
    return pages


def _render_page_text(slack_blocks: Iterable[Json]) -> str:
    return truncate_fallback_text("\n".join(filter(None, map(get_block_text, slack_blocks)))) or "…"
