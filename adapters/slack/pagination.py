"""Splitting long posts and replies into pages that fit Slack's limits."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace

from adapters.common.pagination import FOLLOWS
from adapters.slack import limits
from adapters.slack.rendering import (
    Json,
    Rendered,
    cut_to_fit,
    fits_in_message,
    join_sections,
    length_of,
    notice,
    parts_of,
    section,
    shortened,
    text_of,
    words_in,
)
from bot.blocks import Block, Breakdown, ButtonRow, FieldList, Table
from bot.framework.pagination import page_buttons
from bot.models.interactions import MessageContent, UserLocale


def posted(view: MessageContent, most: int, charts: int = limits.CHARTS) -> list[Rendered]:
    """Render a post as at most `max_pages` messages, truncating the last one if necessary.

    If there are several, the first one says so and carries the buttons.
    """
    slack_blocks = join_sections(parts_of(view.blocks, view.reader, charts=charts))
    if most > 1 and not fits_in_message(slack_blocks):
        pages = _paged(slack_blocks, view)
        if len(pages) > most:
            rest = [block for page in pages[most - 1 :] for block in page]
            pages = [*pages[: most - 1], cut_to_fit(rest, view.reader)]
    else:
        pages = [cut_to_fit(slack_blocks, view.reader)]
    texts = [notice(view), *map(_plainly, pages[1:])]
    return [Rendered(page, text) for page, text in zip(pages, texts, strict=True)]


def ringing(page: Rendered, user_groups: Iterable[str]) -> Rendered:
    """Return the page with mentions that notify the given user groups.

    Slack looks for mentions in the blocks, so they are added there too. The first edit removes them.
    """
    mentions = " ".join(f"<!subteam^{group_id}>" for group_id in user_groups)
    line: Json = {"type": "context", "elements": [{"type": "mrkdwn", "text": mentions}]}
    return replace(page, blocks=[*page.blocks[: limits.BLOCKS - 1], line], text=f"{mentions} {page.text}")


def one_page(blocks: Sequence[Block], reader: UserLocale, draft: str, page: int) -> tuple[Block, ...]:
    """Return one page of a long reply, with buttons that lead to the other pages.

    Pages are numbered from 1. A number beyond the end returns the last page.
    """
    pages: list[list[Block]] = [[]]
    chars_left = blocks_left = 0
    for piece in (piece for block in blocks for piece in _divided(block)):
        parts = parts_of((piece,), reader)
        length = sum(map(length_of, parts))
        if pages[-1] and (length > chars_left or len(parts) > blocks_left):
            pages.append([])
        if not pages[-1]:
            # Reserve space for the newlines that are added when the parts are joined.
            chars_left, blocks_left = limits.ALL_TEXT - limits.BLOCKS, limits.BLOCKS - 1
        pages[-1].append(piece)
        chars_left, blocks_left = chars_left - length, blocks_left - len(parts)
    page = min(page, len(pages))
    buttons = page_buttons(draft, page, len(pages))
    return (*_rejoined(pages[page - 1]), *((ButtonRow(buttons),) if buttons else ()))


def _divided(block: Block) -> Iterator[Block]:
    match block:
        case FieldList():
            yield from (FieldList((row,)) for row in block.rows)
        case Breakdown():
            yield from (Breakdown(block.parts, (row,)) for row in block.rows)
        case Table():
            yield from (Table(block.head, (row,)) for row in block.rows)
        case _:
            yield block


def _rejoined(pieces: Iterable[Block]) -> Iterator[Block]:
    previous: Block | None = None
    for piece in pieces:
        match previous, piece:
            case FieldList(), FieldList():
                previous = FieldList(previous.rows + piece.rows)
            case Breakdown(), Breakdown() if previous.parts == piece.parts:
                previous = Breakdown(previous.parts, previous.rows + piece.rows)
            case Table(), Table() if previous.head == piece.head:
                previous = Table(previous.head, previous.rows + piece.rows)
            case _:
                if previous is not None:
                    yield previous
                previous = piece
    if previous is not None:
        yield previous


def _paged(made: Sequence[Json], view: MessageContent) -> list[list[Json]]:
    content_end = next(
        (index for index in range(len(made), 0, -1) if made[index - 1]["type"] != "actions"), 0
    )
    button_rows = [
        block
        for index, block in enumerate(made)
        if block["type"] == "actions" and (view.card or index >= content_end)
    ][: limits.BLOCKS // 2]
    footer = [section(words_in(FOLLOWS, view.reader)), *button_rows]
    pages: list[list[Json]] = [[]]
    chars_left, blocks_left = limits.ALL_TEXT - length_of(footer[0]), limits.BLOCKS - len(footer)
    for block in made:
        if any(block is row for row in button_rows):
            continue
        if length_of(block) > chars_left or not blocks_left:
            pages.append([])
            chars_left, blocks_left = limits.ALL_TEXT, limits.BLOCKS
        pages[-1].append(block)
        chars_left, blocks_left = chars_left - length_of(block), blocks_left - 1
    pages[0] += footer
    return pages


def _plainly(made: Iterable[Json]) -> str:
    return shortened("\n".join(filter(None, map(text_of, made))), limits.FALLBACK) or "…"
