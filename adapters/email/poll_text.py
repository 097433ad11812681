"""Poll texts in emails, which let people vote by reply without opening a page."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from bot.addresses import AccountRef, ChannelRef
from bot.blocks import Block, Footnote, Paragraph
from bot.engine.dispatcher import Engine
from bot.framework.buttons import LETTER_TEXT, VOTE
from bot.framework.signature import GROUP
from bot.frozen import frozen
from bot.models.interactions import MessageContent, Reply, Request, RequestSource
from bot.ports import T
from bot.rendering.plain_text import list_buttons

WORDS: Final = 300
"""The limit for the background, options and items of all polls in one email."""


@frozen
class Asked:
    """The content of an email, including the texts of the polls that it asks about."""

    blocks: Sequence[Block]
    polls: tuple[str, ...]
    digest: str = ""
    """The digest of the poll's text, as in `SentEmail.digest`."""
    hint: Sequence[Block] = ()
    """Instructions for voting by reply."""


async def with_texts(engine: Engine[T], account: AccountRef, view: MessageContent) -> Asked:
    """Insert each poll's text before its vote buttons, and return the email's content."""
    positions: dict[str, tuple[int, dict[str, str]]] = {}
    for index, block in enumerate(view.blocks):
        for button in list_buttons((block,)):
            if button.path == VOTE and "poll" in (arguments := dict(button.values)):
                positions.setdefault(arguments["poll"], (index, arguments))
    blocks, digest, hint = [*view.blocks], "", list[Block]()
    for index, arguments in reversed(positions.values()):
        text_arguments = {name: arguments.get(name, "") for name in (GROUP, "poll", "read")} | {
            "words": str(WORDS // len(positions))
        }
        channel = ChannelRef.private(account)
        reply = await engine.handle(
            Request("", account, channel, RequestSource.PRESS, path=LETTER_TEXT, given=text_arguments)
        )
        if not isinstance(reply, Reply) or not reply.accepted:
            continue
        blocks[index:index] = (block for block in reply.blocks if not isinstance(block, Footnote))
        if len(positions) == 1 and not view.asks_several:
            hint = [Paragraph(block.text) for block in reply.blocks if isinstance(block, Footnote)]
            digest = text_arguments["read"] if hint else ""
    return Asked(blocks, tuple(positions), digest, hint)
