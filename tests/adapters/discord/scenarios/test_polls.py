"""Tests of opening polls and voting, in channels and threads."""

import re
from typing import Any

import discord
import pytest
import simcord

from bot.framework.form_limits import MAX_MENU_OPTIONS
from tests.adapters.discord.simulation import Member, Simulation
from tests.adapters.discord.users import get_buttons, get_select, get_text
from tests.support.chat.cards import read_turnout


async def test_group_can_be_created_joined_and_polled(simulation: Simulation) -> None:
    ana, ben, cleo = (
        simulation.add_user("ana", can_manage_channels=True),
        simulation.add_user("ben"),
        simulation.add_user("cleo"),
    )
    created = await ana.run_command("setup", name="Tea")
    assert "is ready" in created.text
    assert created.data["flags"] & 64
    for person, stakeholder in ((ana, "government"), (ben, "civil society"), (cleo, "private sector")):
        joined = await person.run_command("join", stakeholder=stakeholder)
        assert "Welcome to Tea." in joined.text
    choices = await ben.autocomplete("join", "stakeholder", "tech")
    assert [choice["value"] for choice in choices] == ["technical community"]
    form = await ana.run_line("poll open")
    assert form.callback_type == 9
    preview = await ana.submit_modal(form, question="Shall we meet on Tuesdays? *not* <@everyone>")
    opened = await ana.click("Post poll", preview.data)
    assert "poll posted" in opened.text
    card = simulation.get_message("P-1")
    posted: list[Any] = [
        request.json
        for request in simulation.env.http_requests
        if request.method == "POST" and request.path.endswith("/messages")
    ]
    assert all(body["allowed_mentions"] == {"parse": [], "users": [], "roles": []} for body in posted)
    votes = [await member.click("Yes", card) for member in (ben, cleo)]
    assert all(vote.data["flags"] & 64 for vote in votes)
    assert read_turnout(get_text(simulation.get_message("Proposed by"))) == (2, 3)
    assert r"\*not\* \<\@everyone\>" in get_text(simulation.get_message("P-1")), "user input is escaped"
    objected = await ana.run_line("object poll:P-1")
    assert "Objection posted:" in (await ana.submit_modal(objected, text="Tuesdays are for coffee.")).text
    assert simulation.has_message("Ana has objected.")


async def test_multiple_options_can_be_checked_in_modal(simulation: Simulation, ana: Member) -> None:
    await ana.run_line('poll "When?" Monday, Tuesday, Friday method:approval')
    card = simulation.get_message("When?")
    form = await ana.click("Choose options", card)
    assert "**Monday and Friday**" in (await ana.submit_modal(form, choice="#1 | #3")).text
    again = await ana.click("Choose options", card)
    (checkbox_group,) = (component["component"] for component in again.data["components"])
    assert [option["label"] for option in checkbox_group["options"] if option["default"]] == [
        "Monday",
        "Friday",
    ]


async def test_option_in_overflow_select_can_be_chosen(simulation: Simulation, ana: Member) -> None:
    await ana.run_line('consensus "Adopt the menu?"')
    for number in range(MAX_MENU_OPTIONS + 1):
        objector = simulation.add_user(f"p{number}")
        await objector.run_command("join", stakeholder="government")
        await objector.run_line(f'object P-1 "Reason {number}"')
    shown = await ana.run_line("poll show P-1")
    assert get_select(shown.data, "P0: Reason 0")["placeholder"] == "All objections (2/2)"
    assert "Reason 0" in (await ana.select_options("P0: Reason 0", on=shown.data)).text


async def test_poll_question_is_posted_with_resolved_names(simulation: Simulation) -> None:
    ana, ben = simulation.add_user("ana", can_manage_channels=True), simulation.add_user("ben")
    kitchen = simulation.env.guild.create_text_channel("kitchen")
    await ana.run_command("setup", name="Tea")
    await ana.run_command("join", stakeholder="government")
    await ana.run_command("poll open", question=f'"Shall {ben.actor.mention} make <:matcha:77> in {kitchen.mention}?"')
    shown = await ana.run_command("poll show", poll="P-1")
    assert r"Shall \@Ben make :matcha: in \#kitchen?" in shown.text
    assert simulation.has_message("matcha")
    posted: list[Any] = [
        request.json
        for request in simulation.env.http_requests
        if request.method == "POST" and request.path.endswith(f"{simulation.channel.id}/messages")
    ]
    assert not any(body["allowed_mentions"]["users"] for body in posted)


async def test_closed_poll_has_no_vote_buttons(simulation: Simulation, ana: Member) -> None:
    await ana.run_command("poll open", question="Shall we meet?", closes="in 3 days")
    card = simulation.get_message("P-1")
    await ana.click("Yes", card)
    await simulation.advance(days=4)
    assert simulation.has_message("Passed")
    with pytest.raises(simcord.SetupError):
        await ana.click("Yes", card)


async def test_poll_and_result_stay_in_thread_unless_it_is_deleted_or_private(
    simulation: Simulation, ana: Member
) -> None:
    async def open_poll_in_thread(question: str, kind: discord.ChannelType) -> simcord.ChannelHandle:
        simulation.env.backend.create_thread(simulation.channel.id, "A thread", ana.actor.id, type=kind.value)
        ana.channel = simulation.channel.threads[-1]
        reply = await ana.run_command("poll open", question=question, closes="friday")
        if kind is discord.ChannelType.private_thread:
            assert "This goes to Tea in" in reply.text
            assert not simulation.has_message("P-4")
            await ana.click("Confirm", reply.data)
        assert question in str(await ana.autocomplete("vote", "poll", ""))
        return ana.channel

    await ana.run_line("settings messages:daily")  # Otherwise she is mentioned in the channel about each result.
    threads = {
        name: await open_poll_in_thread(name, discord.ChannelType.public_thread)
        for name in ("Green?", "Black?", "White?")
    }
    simulation.env.backend.delete_channel(threads.pop("White?").id)
    await simulation.advance(days=4)
    _pinned_card, *posts = simulation.list_messages()
    for question, thread in threads.items():
        card, result = map(get_text, simulation.list_messages(thread))
        assert question in card
        assert "No result" in result
        assert [text for text in map(get_text, posts) if question in text] == []
    assert "No result" in get_text(simulation.get_message("White?"))
    await open_poll_in_thread("Milk?", discord.ChannelType.private_thread)
    assert simulation.has_message("P-4")


async def test_form_offers_the_five_types(simulation: Simulation, ana: Member) -> None:
    form = await ana.run_command("poll open", question="Tea?", closes="teatime")
    types = [option["label"] for option in form.fields["method"]["options"]]
    assert types == ["Vote", "Consensus", "Quick poll", "Find a time", "Written answers"]
    await ana.click("Post poll", (await ana.submit_modal(form, closes="friday")).data)
    assert "Vote by" in get_text(simulation.get_message("Tea?")), "without a type, the group's default applies"


async def test_card_has_a_title_and_only_a_binding_deadline_in_full(simulation: Simulation, ana: Member) -> None:
    await ana.run_line('poll "Where?" Rome, Lima')
    await ana.run_line('poll "Adopt it?"')
    for question, style in (("Where?", "R"), ("Adopt it?", "F")):
        card = simulation.get_message(f"## {question}")
        assert get_text(card).startswith("## ")
        assert re.findall(r"<t:\d+:(\w)>", get_text(card)) == [style]
        assert "Details" in get_buttons(card)
        assert "accessory" not in str(card["components"])


async def test_times_are_numbered_alike_on_the_card_and_in_the_form(simulation: Simulation, ana: Member) -> None:
    await ana.run_line("settings zone:Africa/Nairobi")
    await ana.run_command("poll open", question="When?", options="14 Dec 10:00|15 Dec 10:00", method="availability")
    card = simulation.get_message("## When?")
    assert r"2\. <t:" in get_text(card), "Discord would renumber a Markdown list"
    form = await ana.click(next(iter(get_buttons(card))), card)
    assert form.fields["choice yes"]["options"][1]["label"] == "2. Tue 15 Dec, 10:00"
    assert "Nairobi time" in str(form.data)
