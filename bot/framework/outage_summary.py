"""The outage summary: one message that combines what became due in a channel during an outage."""

from dataclasses import replace

from bot.blocks import Block, ButtonRow, Divider, Paragraph
from bot.contracts.interactions import MessageContent
from bot.framework.context import MessageContext
from bot.i18n import Text
from bot.ports.store import Transaction


def render_outage_summary[T: Transaction](context: MessageContext[T]) -> MessageContent | None:
    """Render the messages that a channel missed as one silent message, or return None if none is still needed.

    Replies to a card lose their buttons, because the card has them.
    """
    contents = (
        context.registry.messages[kind].render(replace(context, subject=subject))
        for kind, subject in context.tx.list_missed_messages(context.address, context.subject)
    )
    messages = [message for message in contents if message is not None]
    blocks: list[Block] = [Paragraph(Text("These messages could not be posted here earlier:"))]
    for message in messages:
        blocks += (
            Divider(),
            *(block for block in message.blocks if not (message.reply_to and isinstance(block, ButtonRow))),
        )
    return MessageContent(tuple(blocks), messages[0].locale, is_silent=True) if messages else None
