"""Tests of long replies, which are paginated and recomputed for each page."""

from __future__ import annotations

import json

import pytest

from adapters.discord.command_mentions import UNTOLD
from adapters.discord.responses import one_page
from bot.blocks import Paragraph
from bot.framework.pagination import MORE
from bot.framework.payloads import decode_payload, encode_payload
from bot.i18n import verbatim
from bot.models.interactions import Reply
from tests.adapters.discord.harness import Town
from tests.adapters.discord.limit_checks import body_of
from tests.adapters.discord.users import Somebody, buttons, text_of

MORE_OF_IT = "Show more (2 of 2)"


async def test_the_next_page_is_a_press_away_also_after_a_restart(discord_bot: Town, ana: Somebody) -> None:
    await ana.uses("poll", question="Shall we adopt it?", text="Tea is to be had. " * 218)
    first = await ana.presses("Details", await discord_bot.shows("Shall we adopt it?"))
    second = await ana.presses(MORE_OF_IT, first.data)
    assert "Opened by Ana." in second.text
    assert second.data["flags"] & 64
    await discord_bot.stops()
    await discord_bot.starts()
    again = await ana.presses(MORE_OF_IT, first.data)
    assert again.text == second.text
    assert again.kind == 7, "the message is updated in place"
    assert (await ana.presses("Back", again.data)).text == first.text
    assert not [request for request in discord_bot.discord.requests if request.path.startswith("/webhooks")]

    stolen = await discord_bot.person("ben").presses(MORE_OF_IT, first.data)
    assert "too old, or somebody else's" in stolen.text
    draft = decode_payload(buttons(first.data)[MORE_OF_IT])[1]["draft"]
    for page in ("0", "-1", "x", "999", "9" * 40):
        response = await ana.presses_token(
            encode_payload(MORE, (("draft", draft), ("page", page))), first.data
        )
        assert response.text in (first.text, second.text), page
    form = await ana.uses("away")
    added = await ana.presses_token(
        encode_payload(MORE, (("draft", form.data["custom_id"].removeprefix("form~")),)),
        {"flags": 64, "components": []},
    )
    assert "too old, or somebody else's" in added.text, "pagination cannot run another kind of draft"


async def test_a_copy_of_ones_data_is_a_file(discord_bot: Town, ana: Somebody) -> None:
    await ana.uses("group create", name="Tea")
    for number in range(15):
        await ana.uses("action", text=f"Wash cup {number}")
    asked = await ana.uses("privacy")
    response = await ana.presses("Copy of my data", asked.data)
    assert "Your secret votes are not kept under your name." in response.text
    assert "Wash cup" not in response.text
    assert not buttons(response.data), "there are no pages"
    stored = json.loads(discord_bot.discord.files["my-data.json"])
    assert "Ana" in json.dumps(stored)
    assert all(f"Wash cup {number}" in json.dumps(stored) for number in range(15))


@pytest.mark.parametrize("page", [1, 2, 3, 9])
def test_a_leaf_has_its_number_and_its_neighbours(page: int) -> None:
    reply = Reply(tuple(Paragraph(verbatim(letter * 3900)) for letter in "xyz"))
    body = body_of(one_page(reply, "draft", page, UNTOLD))
    expected_labels = {1: ["Show more (2 of 3)"], 2: ["Back", "Show more (3 of 3)"]}.get(page, ["Back"])
    assert list(buttons(body)) == expected_labels
    assert text_of(body)[0] == "xyz"[min(page, 3) - 1]
