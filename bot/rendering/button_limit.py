"""The limit on the buttons of a message that lists inbox items."""

from collections.abc import Sequence

from bot.blocks import Block, Button, ButtonRow
from bot.i18n import Text
from bot.rendering.plain_text import list_numbered_buttons

MAX_BUTTONS = 25
"""The buttons of one message. Discord allows five rows of five."""


def fit_buttons(body: Sequence[Block], footer: Sequence[Block]) -> tuple[Block, ...]:
    """Join the parts of a chat message. **My inbox** replaces the body's last buttons if there are too many."""
    inbox_button = Button(Text("My inbox"), "inbox")
    footer_buttons = list_numbered_buttons(footer)
    room = MAX_BUTTONS - len(footer_buttons) - 1
    blocks: list[Block] = []
    for block in body:
        if isinstance(block, ButtonRow):
            room -= len(block.buttons)
            if room < 0:
                continue
        blocks.append(block)
    if room < 0 and inbox_button not in footer_buttons:
        blocks.append(ButtonRow((inbox_button,)))
    return *blocks, *footer
