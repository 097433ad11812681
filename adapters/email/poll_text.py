"""An e-mail carries the text of what it asks: people answer it without opening any page."""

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
"""Of background, answers and parts, for all polls in one e-mail."""


@frozen
class Asked:
    """What an e-mail asks. `blocks`: all that it says, with the texts of the `polls`."""

    blocks: Sequence[Block]
    polls: tuple[str, ...]
    digest: str = ""
    """As `SentEmail.digest`."""
    hint: Sequence[Block] = ()
    """How to vote by answering it."""


async def with_texts(engine: Engine[T], account: AccountRef, view: MessageContent) -> Asked:
    """Each text stands where a chat has the buttons to vote with."""
    places: dict[str, tuple[int, dict[str, str]]] = {}
    for place, block in enumerate(view.blocks):
        for button in list_buttons((block,)):
            if button.path == VOTE and "poll" in (given := dict(button.values)):
                places.setdefault(given["poll"], (place, given))
    blocks, digest, hint = [*view.blocks], "", list[Block]()
    for place, given in reversed(places.values()):
        asks = {name: given.get(name, "") for name in (GROUP, "poll", "read")} | {
            "words": str(WORDS // len(places))
        }
        where = ChannelRef.private(account)
        reply = await engine.handle(
            Request("", account, where, RequestSource.PRESS, path=LETTER_TEXT, given=asks)
        )
        if not isinstance(reply, Reply) or not reply.accepted:
            continue
        blocks[place:place] = (block for block in reply.blocks if not isinstance(block, Footnote))
        if len(places) == 1 and not view.asks_several:
            hint = [Paragraph(block.text) for block in reply.blocks if isinstance(block, Footnote)]
            digest = asks["read"] if hint else ""
    return Asked(blocks, tuple(places), digest, hint)
