"""The buttons that a message offers."""

from collections.abc import Iterable, Iterator

from bot.blocks import Block, Button, ButtonRow, Select
from bot.framework.buttons import COMMAND_MENU_PATH
from bot.framework.payloads import decode_payload


def list_clickable(blocks: Iterable[Block]) -> Iterator[Button]:
    """Yield every command button in the blocks, and each menu option as an equivalent button."""
    for block in blocks:
        match block:
            case ButtonRow():
                yield from (button for button in block.buttons if button.link_target is None)
            case Select(path=path):
                for option in block.options:
                    if path == COMMAND_MENU_PATH:
                        command_path, values = decode_payload(option.value)
                        yield Button(option.label, command_path, tuple(values.items()))
                    else:
                        yield block.make_option_button(option)
            case _:
                pass
