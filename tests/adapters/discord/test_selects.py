"""Tests of select menus on cards and in modals."""

from __future__ import annotations

from typing import Any

from tests.adapters.discord import payloads
from tests.adapters.discord.harness import Town
from tests.adapters.discord.users import Somebody, select, text_of


async def test_one_of_many_is_picked_on_an_old_card_once(discord_bot: Town, ana: Somebody) -> None:
    await ana.uses("poll", question="Which?", options="A, B, C, D, E")
    card = await discord_bot.shows("Which?")
    menu = select(card)
    assert [option["label"] for option in menu["options"]] == [*"ABCDE"]
    await discord_bot.stops()
    await discord_bot.starts()
    data = {"component_type": 3, "custom_id": menu["custom_id"], "id": 2, "values": ["#4"]}
    payload = payloads.interaction(3, data, ana.user) | {"message": card}
    first = await discord_bot.discord.interact(payload, "APIMessageComponentInteraction")
    assert "You voted **D**." in str(first)
    assert "you now vote **B**" in (await ana.picks("B", on=card)).text
    again = await discord_bot.discord.interact(payload, "APIMessageComponentInteraction", again=True)
    assert first == again, "a redelivery gets the stored response"
    assert "already **B**" in (await ana.picks("B", on=card)).text


async def test_a_pick_from_the_second_part_of_a_long_menu(discord_bot: Town, ana: Somebody) -> None:
    shown = await ana.uses("wg", line="group charter preset:majority")
    menu = select(shown.data, "WIPO General Assembly")
    assert menu["placeholder"] == "Other rules (2/2)"
    picked = await ana.picks("WIPO General Assembly", on=shown.data)
    assert "WIPO General Assembly" in picked.text


async def test_several_are_ticked_in_a_window(discord_bot: Town, ana: Somebody) -> None:
    await ana.uses("wg", line='poll "When?" Monday, Tuesday, Friday method:approval')
    card = await discord_bot.shows("When?")
    form = await ana.presses("Choose answers", card)
    assert "**Monday and Friday**" in (await ana.fills(form, choice="#1 | #3")).text
    again = await ana.presses("Choose answers", card)
    (checkbox_group,) = (component["component"] for component in again.data["components"])
    assert [option["label"] for option in checkbox_group["options"] if option["default"]] == [
        "Monday",
        "Friday",
    ]


async def test_what_nobody_can_pick_is_answered_privately(
    discord_bot: Town, ana: Somebody, caplog: Any
) -> None:
    await ana.uses("wg", line='poll "How?" method:gradients')
    card = await discord_bot.shows("How?")
    custom_id = select(card)["custom_id"]
    stranger = await discord_bot.person("ben").picks("4, abstain", on=card)
    assert "Whom do you represent?" in text_of(stranger.data), stranger.data
    for forged_id, values in (
        (custom_id, ["step-9"]),
        (custom_id, []),
        (custom_id, ["step-1", "step-2"]),
        (custom_id.replace("group=1", "group=2"), ["step-4"]),
        ("1~poll.vote~group=1", ["step-4"]),
        ("1~clock.thing~poll", ["x"]),
        ("nothing~of~ours", ["x"]),
    ):
        response = await ana.picks_values(forged_id, values, card)
        assert response.kind == 9 or response.data["flags"] & 64
    await ana.presses_token(custom_id, card)  # Send the select menu's custom id as a button click.
    assert "Traceback" not in caplog.text
    assert "0 of 1 voted" in text_of(discord_bot.card("How?"))
