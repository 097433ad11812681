"""Splits long posts and long answers into pages."""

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
    """A post in pages. If there are several, the first one says so, and has the buttons."""
    made = join_sections(parts_of(view.blocks, view.reader, charts=charts))
    if most > 1 and not fits_in_message(made):
        pages = _paged(made, view)
        if len(pages) > most:
            rest = [block for page in pages[most - 1 :] for block in page]
            pages = [*pages[: most - 1], cut_to_fit(rest, view.reader)]
    else:
        pages = [cut_to_fit(made, view.reader)]
    texts = [notice(view), *map(_plainly, pages[1:])]
    return [Rendered(page, text) for page, text in zip(pages, texts, strict=True)]


def ringing(page: Rendered, user_groups: Iterable[str]) -> Rendered:
    """Notifies who is in these user groups. Slack looks for mentions in the blocks. The first edit takes them away."""
    mentions = " ".join(f"<!subteam^{each}>" for each in user_groups)
    line: Json = {"type": "context", "elements": [{"type": "mrkdwn", "text": mentions}]}
    return replace(page, blocks=[*page.blocks[: limits.BLOCKS - 1], line], text=f"{mentions} {page.text}")


def one_page(blocks: Sequence[Block], reader: UserLocale, draft: str, page: int) -> tuple[Block, ...]:
    """One page of a long answer, counted from 1, with buttons to the others. If there are fewer pages now, it
    is the last one."""
    pages: list[list[Block]] = [[]]
    room = blocks_left = 0
    for piece in (piece for block in blocks for piece in _divided(block)):
        parts = parts_of((piece,), reader)
        length = sum(map(length_of, parts))
        if pages[-1] and (length > room or len(parts) > blocks_left):
            pages.append([])
        if not pages[-1]:
            # Line ends are added when the parts are joined. They need room, too.
            room, blocks_left = limits.ALL_TEXT - limits.BLOCKS, limits.BLOCKS - 1
        pages[-1].append(piece)
        room, blocks_left = room - length, blocks_left - len(parts)
    page = min(page, len(pages))
    turned = page_buttons(draft, page, len(pages))
    return (*_rejoined(pages[page - 1]), *((ButtonRow(turned),) if turned else ()))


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
    before: Block | None = None
    for piece in pieces:
        match before, piece:
            case FieldList(), FieldList():
                before = FieldList(before.rows + piece.rows)
            case Breakdown(), Breakdown() if before.parts == piece.parts:
                before = Breakdown(before.parts, before.rows + piece.rows)
            case Table(), Table() if before.head == piece.head:
                before = Table(before.head, before.rows + piece.rows)
            case _:
                if before is not None:
                    yield before
                before = piece
    if before is not None:
        yield before


def _paged(made: Sequence[Json], view: MessageContent) -> list[list[Json]]:
    last = next((place for place in range(len(made), 0, -1) if made[place - 1]["type"] != "actions"), 0)
    below = [
        block
        for place, block in enumerate(made)
        if block["type"] == "actions" and (view.card or place >= last)
    ][: limits.BLOCKS // 2]
    foot = [section(words_in(FOLLOWS, view.reader)), *below]
    pages: list[list[Json]] = [[]]
    room, blocks = limits.ALL_TEXT - length_of(foot[0]), limits.BLOCKS - len(foot)
    for block in made:
        if any(block is each for each in below):
            continue
        if length_of(block) > room or not blocks:
            pages.append([])
            room, blocks = limits.ALL_TEXT, limits.BLOCKS
        pages[-1].append(block)
        room, blocks = room - length_of(block), blocks - 1
    pages[0] += foot
    return pages


def _plainly(made: Iterable[Json]) -> str:
    return shortened("\n".join(filter(None, map(text_of, made))), limits.FALLBACK) or "…"
