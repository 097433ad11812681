"""The outage summary: one message that combines what became due in a channel during an outage."""

from __future__ import annotations

from dataclasses import replace

from bot.blocks import Block, ButtonRow, Divider, Paragraph
from bot.framework.context import MessageContext
from bot.i18n import Text
from bot.models.interactions import MessageContent
from bot.ports import T


def listed(context: MessageContext[T]) -> MessageContent | None:
    """Render the messages that a channel missed as one silent message, or return None if none is still needed.

    Replies to a card lose their buttons, because the card has them.
    """
    contents = (
        context.registry.messages[kind].view(replace(context, subject=subject))
        for kind, subject in context.tx.missed(context.address, context.subject)
    )
    messages = [message for message in contents if message is not None]
    blocks: list[Block] = [Paragraph(Text("While I could not post here:"))]
    for message in messages:
        blocks += (
            Divider(),
            *(block for block in message.blocks if not (message.answers and isinstance(block, ButtonRow))),
        )
    return MessageContent(tuple(blocks), messages[0].reader, is_silent=True) if messages else None
