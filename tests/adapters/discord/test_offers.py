"""Tests of confirmations, undo, command menus and `/wg` on Discord."""

from __future__ import annotations

from tests.adapters.discord.harness import Town
from tests.adapters.discord.users import Somebody, buttons


async def test_a_command_of_a_menu_asks_and_is_done(ana: Somebody) -> None:
    shown = (await ana.uses("manage")).data
    assert "1 member" in (await ana.picks("People", on=shown)).text
    asked = await ana.picks("Close group", on=shown)
    assert "This cannot be undone." in asked.text
    assert (await ana.presses("Keep it", asked.data)).text == "Nothing was changed."
    assert "**Tea is closed.**" in (await ana.presses("Close group", asked.data)).text


async def test_undo_is_a_button_and_a_word(ana: Somebody) -> None:
    await ana.uses("action", text="Buy tea")
    done = await ana.uses("action done", action="A-1")
    assert "**Undone:** Buy tea." in (await ana.presses("Undo", done.data)).text
    await ana.uses("action done", action="A-1")
    assert (await ana.uses("undo")).text.startswith("**Undone:** Buy tea.")


async def test_any_line_can_be_typed_after_the_root(discord_bot: Town, ana: Somebody) -> None:
    assert "Posted:" in (await ana.uses("wg", line='/poll "Tea?"')).text
    assert "You voted **yes**." in (await ana.uses("wg", line="vote P-1 yes")).text
    assert "Tea?" in (await ana.uses("wg", line="p1")).text
    assert "waits for you" in (await ana.uses("wg")).text
    ben = discord_bot.person("ben")
    assert "Ben" in (await ana.uses("wg", line=f"member add <@{ben.number}> government")).text


async def test_a_refusal_or_a_window_is_answered_as_for_any_other(ana: Somebody) -> None:
    form = await ana.uses("wg", line="poll Shall we meet?")
    assert "Posted:" in (await ana.fills(form)).text
    refused = await ana.uses("wg", line="action done A-9")
    assert "I cannot find “A" in refused.text
    assert "Edit" in buttons(refused.data)
    assert "action show A-1" in (await ana.uses("wg", line="action shwo A-1")).text


async def test_words_go_where_they_fit_and_a_doubtful_date_has_buttons(ana: Somebody) -> None:
    posted = await ana.uses("wg", line='poll "Lunch?" Pizza, Sushi, Soupe')
    assert "Pizza, Sushi and Soupe." in posted.text
    asked = await ana.uses("wg", line='action "Envoyer le rapport" 01/02')
    assert "Do you mean 1 February or 2 January?" in asked.text
    assert "Envoyer le rapport" in (await ana.presses("2 January", asked.data)).text
