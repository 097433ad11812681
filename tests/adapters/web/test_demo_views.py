"""The layout of the bot's messages in the demo's chat."""

from adapters.web.demo.views import ChatRow, arrange_chat_rows
from bot.blocks import Button, ButtonRow, Paragraph
from bot.i18n import Text

TEXT = Paragraph(Text("Polls"))
BUTTONS = ButtonRow([Button(Text("View"), "poll list", ())])
ACCESSORY = ButtonRow(BUTTONS.buttons, is_beside_text=True)


def test_overflow_menu_follows_the_first_run_of_buttons() -> None:
    before, after = arrange_chat_rows([TEXT, BUTTONS, BUTTONS, TEXT, BUTTONS])
    assert [row.block for row in before] == [TEXT, BUTTONS, BUTTONS]
    assert [row.block for row in after] == [TEXT, BUTTONS]


def test_button_beside_a_text_shares_its_row_and_leaves_the_menu_last() -> None:
    assert arrange_chat_rows([TEXT, ACCESSORY, TEXT]) == ([ChatRow(TEXT, 1, ACCESSORY), ChatRow(TEXT, 3)], [])
