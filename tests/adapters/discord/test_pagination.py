"""Tests of long replies, which are paginated and recomputed for each page."""

import pytest

from adapters.discord.command_mentions import NO_COMMAND_MENTIONS
from adapters.discord.responses import render_reply_page
from bot.blocks import Paragraph
from bot.contracts.interactions import Reply
from bot.framework.pagination import SHOW_MORE_PATH
from bot.framework.payloads import decode_payload, encode_payload
from bot.i18n import verbatim_text
from tests.adapters.discord.harness import DiscordHarness
from tests.adapters.discord.limit_checks import make_message_body
from tests.adapters.discord.users import DiscordUser, get_buttons, get_text

NEXT_PAGE_LABEL = "Show more (2 of 2)"


async def test_pagination_works_after_restart_and_only_for_its_user(
    discord_bot: DiscordHarness, ana: DiscordUser
) -> None:
    background = "Tea is to be had. " * 218
    await ana.run_line(f'poll open "Shall we adopt it?" text:"{background}"')
    await discord_bot.run_pending()  # The notification that precedes the card has no such button.
    first = await ana.click("Details", discord_bot.get_message("Shall we adopt it?"))
    second = await ana.click(NEXT_PAGE_LABEL, first.data)
    assert "Proposed by Ana." in second.text
    assert second.data["flags"] & 64
    await discord_bot.stop()
    await discord_bot.start()
    again = await ana.click(NEXT_PAGE_LABEL, first.data)
    assert again.text == second.text
    assert again.callback_type == 7, "the message is updated in place"
    assert (await ana.click("Back", again.data)).text == first.text
    assert not [request for request in discord_bot.server.requests if request.path.startswith("/webhooks")]

    stolen = await discord_bot.add_user("ben").click(NEXT_PAGE_LABEL, first.data)
    assert "reply has expired or belongs to someone else" in stolen.text
    draft = decode_payload(get_buttons(first.data)[NEXT_PAGE_LABEL])[1]["draft"]
    for page in ("0", "-1", "x", "999", "9" * 40):
        response = await ana.click_custom_id(
            encode_payload(SHOW_MORE_PATH, (("draft", draft), ("page", page))), first.data
        )
        assert response.text in (first.text, second.text), page
    form = await ana.run_line("away")
    added = await ana.click_custom_id(
        encode_payload(SHOW_MORE_PATH, (("draft", form.data["custom_id"].removeprefix("form~")),)),
        {"flags": 64, "components": []},
    )
    assert "reply has expired or belongs to someone else" in added.text, "pagination cannot run another kind of draft"


@pytest.mark.parametrize("page", [1, 2, 3, 9])
def test_page_has_buttons_for_adjacent_pages(page: int) -> None:
    reply = Reply(tuple(Paragraph(verbatim_text(letter * 3900)) for letter in "xyz"))
    body = make_message_body(render_reply_page(reply, "draft", page, NO_COMMAND_MENTIONS))
    expected_labels = {1: ["Show more (2 of 3)"], 2: ["Back", "Show more (3 of 3)"]}.get(page, ["Back"])
    assert list(get_buttons(body)) == expected_labels
    assert get_text(body)[0] == "xyz"[min(page, 3) - 1]
