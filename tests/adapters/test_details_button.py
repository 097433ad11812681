"""Tests of where each platform puts a card's **Details** button."""

from functools import partial

import pytest
from discord import ComponentType

from adapters.discord.rendering import render_card
from adapters.slack.pagination import render_post_pages
from bot.blocks import Block, Button, ButtonRow, Footnote, Heading, Paragraph
from bot.contracts.interactions import MessageContent, UserLocale
from bot.framework.calls import SELECTED, select_for
from bot.i18n import Text
from commands.polls.commands.voting import CastVote
from tests.adapters.discord.limit_checks import serialize_components

DETAILS = Button(Text("Details"), "poll show")
CONTROLS: dict[str, tuple[Block, ...]] = {
    "closed": (ButtonRow((DETAILS,)),),
    "menu": (
        select_for(Text("Vote"), partial(CastVote, choice=SELECTED), 1, [(Text("Yes"), "yes")]),
        ButtonRow((DETAILS,)),
    ),
    "buttons": (ButtonRow((Button(Text("Yes"), "poll vote"), DETAILS)),),
}


@pytest.fixture(params=CONTROLS)
def card(request: pytest.FixtureRequest) -> MessageContent:
    return MessageContent(
        (Heading(Text("Tea?")), Paragraph(Text("Passes")), *CONTROLS[request.param], Footnote(Text("Open"), "P-1")),
        UserLocale(),
    )


def test_discord_shows_details_last_in_a_row_of_buttons(card: MessageContent) -> None:
    (container,) = serialize_components(render_card(card, 1).make_view())
    *others, row, footer = container["components"]
    assert (row["type"], row["components"][-1]["label"]) == (ComponentType.action_row.value, "Details")
    assert footer["content"] == "-# Open P-1"
    assert "Details" not in str(others)


def test_slack_shows_details_in_a_menu_beside_the_sentence(card: MessageContent) -> None:
    (page,) = render_post_pages(card, 1)
    (block,) = (block for block in page.blocks if "Details" in str(block))
    assert (block["text"]["text"], block["accessory"]["type"]) == ("Passes", "overflow")
