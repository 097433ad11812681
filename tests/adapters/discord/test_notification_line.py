"""The plain message that alerts people, before it is edited into a card."""

import re

import pytest

from adapters.discord.rendering import PushNotificationMessage, render_card, render_notification_message
from bot.addresses import AccountRef
from bot.blocks import Button, ButtonRow, Paragraph, Quote
from bot.contracts.interactions import MessageContent, UserLocale
from bot.i18n import Text, join_and
from bot.rendering.phrases import join_lines


def render(content: MessageContent) -> PushNotificationMessage:
    return render_notification_message(content, render_card(content, 1), 1)


@pytest.mark.parametrize(("voter_count", "assignee_count"), [(3, 1), (40, 1), (60, 59), (70, 1)])
def test_many_names_crowd_out_no_item(voter_count: int, assignee_count: int) -> None:
    accounts = [AccountRef("discord", "", str(10**18 + number)) for number in range(voter_count)]
    text = join_lines("Adopt the plan?", join_and(*accounts), "Book the room", join_and(*accounts[:assignee_count]))
    line = render(MessageContent((Paragraph(text),), UserLocale(), notification_text=text)).text
    assert "Book the room" in line
    assert set(re.findall(r"<@([^>]*)", line)) == {account.user for account in accounts}
    assert len(line) <= 2000


def test_vote_buttons_wait_for_the_text() -> None:
    blocks = Paragraph(Text("Adopt?")), Quote("Dues double."), ButtonRow([Button(Text("Yes"), "poll vote")])
    (row,) = render(MessageContent(blocks, UserLocale())).button_view.to_components()
    assert [button["disabled"] for button in row["components"]] == [True]
