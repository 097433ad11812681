"""Tests of the options of slash commands: their values, suggestions and errors."""

from typing import Any

import pytest

from tests.adapters.discord.simulation import Member, SimulatedResponse, Simulation
from tests.adapters.discord.users import get_buttons


def get_fields(modal: SimulatedResponse) -> dict[str, dict[str, Any]]:
    """Return a modal's labelled fields by name."""
    assert modal.callback_type == 9, modal.text
    labels = (label for label in modal.data["components"] if "component" in label)
    return {label["component"]["custom_id"]: label for label in labels}


async def test_threshold_is_an_option_and_not_part_of_the_question(ana: Member) -> None:
    await ana.run_command("poll open", question="Adopt it?", threshold="2/3")
    await ana.run_command("poll open", question="Pasted? threshold:2/3")
    details = (await ana.run_command("poll show", poll="P-1")).text
    assert "two thirds" in details
    assert "threshold:" not in details
    pasted = (await ana.run_command("poll show", poll="P-2")).text
    assert "Pasted? threshold:2/3" in pasted, "the text of a field is never parsed again"
    assert "Passes with a majority" in pasted


async def test_member_is_picked_or_named(simulation: Simulation, ana: Member) -> None:
    ben = simulation.add_user("ben")
    await ben.run_command("join", stakeholder="civil society")
    assert "Ben" in (await ana.run_command("action add", text="Buy tea", who=ben)).text
    assert "Ben" in (await ana.run_line('action add "Buy milk" who:Ben')).text


async def test_ballot_options_are_suggested(ana: Member) -> None:
    await ana.run_command("poll open", question="Tea?")
    assert [choice["name"] for choice in await ana.autocomplete("vote", "choice", "")] == [
        "Yes",
        "No",
        "Abstain",
    ]
    await ana.run_line('poll "Where?" Rome, Lima, Lomé method:ranked')
    assert await ana.autocomplete("vote", "choice", "") == [], "either poll may be meant"
    choices = await ana.autocomplete("vote", "choice", "lima, l", poll="P-2")
    assert [choice["name"] for choice in choices] == ["lima, Lomé"]
    voted = (await ana.run_command("vote", poll="P-2", choice=choices[0]["value"])).text
    assert voted.index("Lima") < voted.index("Lomé")


@pytest.mark.parametrize(
    ("name", "option", "text", "expected"),
    [
        ("poll open", "closes", "friday 15:00", "friday 15:00 ⟨Friday 4 December, 15:00⟩"),
        ("remind", "when", "every friday 15:00", "every friday 15:00 ⟨Friday 4 December, 15:00⟩"),
        ("agreed", "on", "monday", "monday ⟨Monday 30 November⟩"),
    ],
)
async def test_date_suggestion_shows_what_was_understood(
    ana: Member, name: str, option: str, text: str, expected: str
) -> None:
    assert await ana.autocomplete(name, option, text) == [{"name": expected, "value": text}]
    assert await ana.autocomplete(name, option, "teatime") == []


async def test_missing_value_opens_the_form(ana: Member) -> None:
    fields = get_fields(await ana.run_line('poll open options:"Rome, Lima"'))
    assert fields["question"]["component"]["required"]
    assert fields["options"]["component"]["value"] == "Rome\nLima"


async def test_invalid_value_comes_back_in_the_form(simulation: Simulation, ana: Member) -> None:
    form = await ana.run_command("poll open", question="Adopt it?", closes="teatime", threshold="2/3")
    fields = get_fields(form)
    assert {name: fields[name]["component"]["value"] for name in ("question", "closes", "threshold")} == {
        "question": "Adopt it?",
        "closes": "teatime",
        "threshold": "2/3",
    }
    assert "“teatime”" in fields["closes"]["description"]
    await ana.click("Post poll", (await ana.submit_modal(form, closes="friday")).data)
    assert simulation.has_message("Adopt it?")


async def test_value_that_the_handler_rejects_comes_back_in_the_form(ana: Member) -> None:
    form = await ana.run_command("remind", text="Send the agenda", when="teatime")
    fields = get_fields(form)
    assert fields["text"]["component"]["value"] == "Send the agenda"
    assert fields["when"]["component"]["value"] == "teatime"
    assert fields["when"]["description"] != get_fields(await ana.run_line("remind"))["when"].get("description")


async def test_invalid_value_opens_no_form_without_permission(simulation: Simulation, ana: Member) -> None:
    ben = simulation.add_user("ben")
    await ben.run_command("join", stakeholder="civil society")
    assert (await ben.run_command("rotation create", role="facilitator", every="teatime")).callback_type == 4


async def test_ambiguous_value_offers_buttons_instead_of_the_form(ana: Member) -> None:
    asked = await ana.run_command("action add", text="Send the report", due="01/02")
    assert {"1 February", "2 January"} <= get_buttons(asked.data).keys()


async def test_help_shows_clickable_native_commands(simulation: Simulation, ana: Member) -> None:
    command = simulation.env.backend.find_command("poll", None)
    assert command is not None
    poll_id = command["id"]
    assert f"</poll close:{poll_id}> `poll:P-1`" in (await ana.run_command("help", topic="poll close")).text


async def test_text_of_an_option_is_not_parsed_again(simulation: Simulation) -> None:
    ana = simulation.add_user("ana", can_manage_channels=True)
    await ana.run_command("setup", name="Tea")
    await ana.run_command("join", stakeholder="government")
    for question in ("Adopt the rule quorum:5 for next year?", "Question: tea?", '"Tea" for all?'):
        assert "poll posted" in (await ana.run_command("poll open", question=question)).text


async def test_command_without_its_target_offers_a_button(simulation: Simulation) -> None:
    ana = simulation.add_user("ana", can_manage_channels=True)
    await ana.run_command("setup", name="Tea")
    await ana.run_command("action add", text="Book the room. " * 12, due="friday")
    assert "Which action item do you mean?" in (await ana.run_line("action done")).text


async def test_field_cleared_in_modal_is_removed(simulation: Simulation, ana: Member) -> None:
    form = await ana.run_command("action add", text="Draft the summary.", due="yesteryear")
    assert form.fields["due"]["value"] == "yesteryear"
    assert "with no due date." in (await ana.submit_modal(form, due="")).text


async def test_free_text_options_have_suggestions(ana: Member) -> None:
    for name, option, text, expected in (
        ("setup", "zone", "nairo", "Africa/Nairobi"),
        ("poll open", "threshold", "2/", "2/3"),
        ("rotation create", "role", "", "facilitator"),
        ("help", "topic", "rota", "rotation"),
    ):
        assert (await ana.autocomplete(name, option, text))[0]["value"] == expected


async def test_control_characters_get_no_suggestions(ana: Member) -> None:
    for character in ("\ud83d", "\x00"):
        assert await ana.autocomplete("vote", "poll", character) == []
        assert await ana.autocomplete("convenor", "command", f"poll open {character}") == []
