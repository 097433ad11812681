"""Tests of confirmations, undo and command menus on Discord."""

import json

import pytest

from tests.adapters.discord.simulation import Member, SimulatedResponse, Simulation
from tests.adapters.discord.users import get_buttons


async def test_menu_command_asks_for_confirmation(ana: Member) -> None:
    async def choose(label: str) -> SimulatedResponse:
        return await ana.select_options(label, on=(await ana.run_command("manage")).data)

    assert "1 member" in (await choose("People")).text
    asked = await choose("Close group")
    assert "This cannot be undone." in asked.text
    assert (await ana.click("Keep it", asked.data)).text == "Nothing was changed."
    asked = await choose("Close group")
    assert "**Tea has been closed.**" in (await ana.click("Close group", asked.data)).text


async def test_undo_works_as_button_and_command(ana: Member) -> None:
    await ana.run_command("action add", text="Buy tea")
    done = await ana.run_command("action done", action="A-1")
    assert "**Undone.** **Buy tea** is as it was before." in (await ana.click("Undo", done.data)).text
    await ana.run_command("action done", action="A-1")
    asked = await ana.run_command("undo")
    assert "Buy tea" in asked.text
    assert (await ana.click("Undo", asked.data)).text.startswith("**Undone.** **Buy tea** is as it was before.")


async def test_list_is_split_and_ambiguous_date_offers_buttons(ana: Member) -> None:
    await ana.run_line('poll "Lunch?" Pizza, Sushi, Soupe')
    assert {"Pizza", "Sushi", "Soupe"} <= {*get_buttons(ana.simulation.get_message("# Lunch?"))}
    asked = await ana.run_line('action "Envoyer le rapport" 01/02')
    assert "Do you mean 1 February or 2 January?" in asked.text
    assert "Envoyer le rapport" in (await ana.click("2 January", asked.data)).text


async def test_context_menu_creates_action_item_with_message_link(simulation: Simulation, ana: Member) -> None:
    form = await ana.run_context_menu("Create action item", "Somebody should draft the summary.")
    assert form.callback_type == 9
    added = await ana.submit_modal(form)
    assert "Undo" in get_buttons(added.data)
    shown = await ana.run_command("action show", action="A-1")
    assert "Somebody should draft the summary" in shown.text
    assert "discord.com/channels" in shown.text


@pytest.mark.parametrize(
    "message", ["Publish the draft?", "Hello.\n" * 45 + "Publish the draft?"], ids=["short", "long"]
)
async def test_context_menu_fills_the_poll_form(simulation: Simulation, ana: Member, message: str) -> None:
    form = await ana.run_context_menu("Put this to a vote", message)
    assert "Publish the draft?" not in (await ana.run_command("poll list")).text
    preview = await ana.submit_modal(form)
    await ana.click("Post poll", preview.data)
    assert "Publish the draft?" in (await ana.run_command("poll show", poll="P-1")).text


async def test_data_export_is_sent_as_attachment(simulation: Simulation, ana: Member) -> None:
    for number in range(15):
        await ana.run_command("action add", text=f"Wash cup {number}")
    asked = await ana.run_line("privacy show")
    response = await ana.click("Export my data", asked.data)
    assert "Your votes in secret ballots are not stored under your name." in response.text
    assert "Wash cup" not in response.text
    assert not get_buttons(response.data), "there are no pages"
    (attachment,) = response.data["handle"].attachments
    assert attachment.filename == "my-data.json"
    stored = json.loads(await attachment.read())
    assert "Ana" in json.dumps(stored)
    assert all(f"Wash cup {number}" in json.dumps(stored) for number in range(15))


async def test_question_is_asked_from_the_picker_and_answered_in_a_modal(simulation: Simulation, ana: Member) -> None:
    await ana.run_command("ask", question="Any news?", every="every monday")
    form = await ana.click("Answer", simulation.get_message("# Any news?"))
    assert "Answer posted." in (await ana.submit_modal(form, text="New maps, @everyone")).text
