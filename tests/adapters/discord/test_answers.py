"""Tests of interaction responses: immediate, deferred, redelivered and failed."""

from __future__ import annotations
import asyncio
import sqlite3
from typing import Any
import pytest
from tests.adapters.discord import payloads
from tests.adapters.discord.fake_server import Fault
from tests.adapters.discord.harness import Town
from tests.adapters.discord.users import Heard
from tests.adapters.discord.users import Somebody
from tests.adapters.discord.users import buttons
from tests.adapters.discord.users import text_of

pytestmark = [pytest.mark.threads, pytest.mark.sqlite]

with_threads = pytest.mark.usefixtures("tmp_path")
"""Give the test a database file, so that the event loop runs during queries (see tests/conftest.py)."""


async def test_somebody_without_a_seat_is_found_by_name(discord_bot: Town, ana: Somebody) -> None:
    for name in ("hla", "kofi.mensah", "kofi.boateng"):
        discord_bot.person(name)
    assert "**Added:** Hla" in (await ana.uses("wg", line="member add hla")).text
    assert "I know nobody called “kofi” here." in (await ana.uses("wg", line="member add kofi")).text


async def test_who_is_mentioned_is_called_by_name(discord_bot: Town) -> None:
    ana, ben = discord_bot.person("ana", administrator=True), discord_bot.person("ben")
    await ana.uses("group create", name="Tea")
    added = await ana.uses("member add", who=f"<@{ben.number}>", stakeholder="government")
    assert "Ben" in added.text
    assert ben.number not in added.text
    unknown = await ana.uses("member add", who="<@700000000000009999>", stakeholder="government")
    cleo = discord_bot.person("cleo")
    entries = f"<@600000000000009998>, government | <@{cleo.number}>, civil society"
    discord_bot.discord.slow = f"/guilds/{payloads.GUILD}/members/{cleo.number}"
    await ana.uses("member import", list=entries)
    assert "Cleo" in (await ana.uses("member list")).text, "an unknown user earlier in the list is skipped"
    role = await ana.uses("member add", who="<@&700000000000000042>", stakeholder="government")
    assert "Name the people instead." in role.text
    assert unknown.text, "an unknown user is shown by id"
    robot = discord_bot.person("robot")
    discord_bot.discord.people[robot.number] = robot.user | {"bot": True}
    for bot in (robot.number, payloads.APP):
        refused = await ana.uses("member add", who=f"<@{bot}>", stakeholder="government")
        assert " is a bot." in refused.text
        listed = await ana.uses("member import", list=f"<@{bot}>, government")
        assert "is a bot" in listed.text


async def test_a_redelivered_press_is_done_once_and_answered_alike(discord_bot: Town) -> None:
    ana = discord_bot.person("ana", administrator=True)
    await ana.uses("group create", name="Tea")
    payload = payloads.interaction(2, ana._command("join", {"stakeholder": "government"}), ana.user)
    schema = "APIChatInputApplicationCommandInteraction"
    first = await discord_bot.discord.interact(payload, schema)
    again = await discord_bot.discord.interact(payload, schema, again=True)
    assert first == again
    await discord_bot.discord.until(
        lambda: sum(payload["id"] in request.path for request in discord_bot.discord.requests) == 2
    )


@with_threads
async def test_what_takes_long_is_deferred_and_answered_later(discord_bot: Town) -> None:
    await discord_bot.stops()
    await discord_bot.starts(patience=0)
    ana = discord_bot.person("ana", administrator=True)
    created = await ana.uses("group create", name="Tea")
    assert "Tea is ready." in created.text
    assert {"type": 5, "data": {"flags": 64}} in [request.body for request in discord_bot.discord.requests]
    deferred = await ana.uses("poll")
    assert "A little more is needed" in deferred.text, "a deferred response cannot be a modal"
    assert (await ana.presses("Open the form", deferred.data)).text, "the click is deferred too"


@pytest.mark.logs_errors("odd_event")
async def test_forged_and_foreign_things_get_a_private_answer(discord_bot: Town, caplog: Any) -> None:
    ana = discord_bot.person("ana", administrator=True)
    await ana.uses("group create", name="Tea")
    message = {"flags": 0, "components": []}
    for custom_id in ("nothing~of~ours", "1~poll.vote~group=999~poll=forged~choice=yes", "1~clock.thing"):
        response = await ana.presses_token(custom_id, message)
        assert response.kind == 4
        assert response.data["flags"] & 64
        assert response.text
    await discord_bot.discord.send_event("INTERACTION_CREATE", {"id": "1", "type": 2, "data": "?"})
    assert (await ana.uses("inbox")).text, "the connection survives"
    assert "Traceback" not in caplog.text


async def test_a_message_becomes_an_action_with_its_link(discord_bot: Town, ana: Somebody) -> None:
    form = await ana.chooses("Make action", "Somebody should draft the summary.")
    assert form.kind == 9
    added = await ana.fills(form)
    assert "Added:" in added.text
    shown = await ana.uses("action show", action="A-1")
    assert "Somebody should draft the summary" in shown.text
    assert "discord.com/channels" in shown.text


def asked_for(form: Heard) -> list[dict[str, Any]]:
    return [component for component in form.data["components"] if component["type"] == 18]


async def test_what_is_emptied_in_a_form_is_gone(discord_bot: Town, ana: Somebody) -> None:
    refused = await ana.uses("action", text="Draft the summary.", due="yesteryear")
    assert "yesteryear" in refused.text
    form = await ana.presses("Edit", refused.data)
    assert any(component["component"].get("value") == "yesteryear" for component in asked_for(form))
    assert "Ana, no date." in (await ana.fills(form, due="")).text


async def test_a_form_that_was_open_over_a_restart_is_taken(discord_bot: Town, ana: Somebody) -> None:
    form = await ana.uses("poll")
    await discord_bot.stops()
    await discord_bot.starts()
    assert "Posted:" in (await ana.fills(form, question="Shall we meet?")).text
    again = await ana.fills(form, question="Shall we meet again?")
    assert again.data["flags"] & 64
    form.data["custom_id"] = "form~nothing-of-ours"
    forged = await ana.fills(form, question="Shall we meet?")
    assert forged.data["flags"] & 64
    assert forged.text


async def test_a_redelivered_press_votes_once(discord_bot: Town, ana: Somebody) -> None:
    await ana.uses("poll", question="Shall we meet?")
    card = await discord_bot.shows("P-1")
    payload = payloads.interaction(
        3, {"component_type": 2, "custom_id": buttons(card)["Yes"], "id": 2}, ana.user
    )
    payload["message"] = card
    first = await discord_bot.discord.interact(payload, "APIMessageComponentInteraction")
    await ana.presses("No", card)
    callback = f"/interactions/{payload['id']}/"
    again = await discord_bot.discord.interact(payload, "APIMessageComponentInteraction", again=True)
    await discord_bot.discord.until(
        lambda: sum(request.path.startswith(callback) for request in discord_bot.discord.requests) == 2
    )
    assert first == again
    responses = [
        request.body for request in discord_bot.discord.requests if request.path.startswith(callback)
    ]
    assert responses[0] == responses[1], "the stored response is sent again"
    assert "You voted **no**." in (await ana.uses("poll show", poll="P-1")).text


async def test_a_button_of_another_group_does_what_it_says_or_nothing(discord_bot: Town) -> None:
    ana, ben = discord_bot.person("ana", administrator=True), discord_bot.person("ben")
    await ana.uses("group create", name="Tea")
    await ana.uses("join", stakeholder="government")
    await ana.uses("poll", question="Shall we meet?")
    card = await discord_bot.shows("P-1")
    stranger = await ben.presses("Yes", card)
    assert stranger.data["flags"] & 64
    assert "**You vote yes.** Whom do you represent?" in stranger.text
    other_group_id = buttons(card)["Yes"].replace("group=1", "group=2")
    assert other_group_id != buttons(card)["Yes"]
    response = await ana.presses_token(other_group_id, card)
    assert response.data["flags"] & 64
    assert "Yes" not in response.text
    assert "0 of 1 voted" in text_of(discord_bot.card("P-1"))


@pytest.mark.logs_errors("answer_refused")
async def test_an_answer_that_discord_refuses_is_said_otherwise(discord_bot: Town, caplog: Any) -> None:
    ana = discord_bot.person("ana", administrator=True)
    await ana.uses("group create", name="Tea")
    refused = {"message": "Invalid Form Body", "code": 50035}
    discord_bot.discord.faults.append(Fault("/interactions", 400, body=refused))
    response = await ana.uses("inbox")
    assert "Something went wrong" in response.text
    assert f"Discord refuses an answer: Invalid Form Body, reference {response.text[-6:]}" in caplog.text


@with_threads
async def test_an_answer_that_is_under_way_is_finished_when_we_stop(discord_bot: Town, ana: Somebody) -> None:
    await discord_bot.stops()
    await discord_bot.starts(patience=0)
    other = sqlite3.connect(discord_bot.url.removeprefix("sqlite:///"), isolation_level=None)
    other.execute("BEGIN IMMEDIATE")
    request_count = len(discord_bot.discord.requests)
    adding = asyncio.create_task(ana.uses("action", text="Wash the cups"))
    await discord_bot.discord.until(
        lambda: any("/callback" in request.path for request in discord_bot.discord.requests[request_count:])
    )
    stopping = asyncio.create_task(discord_bot.stops())
    await discord_bot.discord.until(lambda: not discord_bot.discord.lines)
    other.execute("ROLLBACK")
    other.close()
    assert "Added:" in (await adding).text
    await stopping


@with_threads
async def test_an_answer_whose_line_was_cut_is_given_again(discord_bot: Town, caplog: Any) -> None:
    ana = discord_bot.person("ana", administrator=True)
    for after in (False, True):
        discord_bot.discord.faults.append(Fault("/interactions", after=after))
        assert (await ana.uses("inbox")).text
    await discord_bot.stops()
    await discord_bot.starts(patience=0)
    discord_bot.discord.faults.append(Fault("/webhooks", method="PATCH"))
    assert (await ana.uses("inbox")).text
    assert "answer lost" not in caplog.text


@with_threads
async def test_a_database_that_is_held_by_somebody_else_is_waited_for(discord_bot: Town) -> None:
    """The timing of the deferral is tested in test_simcord.py."""
    ana = discord_bot.person("ana", administrator=True)
    await ana.uses("group create", name="Tea")
    await discord_bot.stops()
    await discord_bot.starts(patience=0.1)
    other = sqlite3.connect(discord_bot.url.removeprefix("sqlite:///"), isolation_level=None)
    other.execute("BEGIN IMMEDIATE")
    joined = asyncio.create_task(ana.uses("join", stakeholder="government"))
    deferral = {"type": 5, "data": {"flags": 64}}
    await discord_bot.discord.until(
        lambda: deferral in [request.body for request in discord_bot.discord.requests]
    )
    other.execute("ROLLBACK")
    other.close()
    assert "Welcome to Tea." in (await joined).text


@with_threads
@pytest.mark.logs_errors("answer_refused")
async def test_nor_does_a_refused_late_answer_leave_somebody_waiting(discord_bot: Town) -> None:
    await discord_bot.stops()
    await discord_bot.starts(patience=0)
    ana = discord_bot.person("ana", administrator=True)
    refused = {"message": "Invalid Form Body", "code": 50035}
    discord_bot.discord.faults.append(Fault("/webhooks", 400, body=refused, method="PATCH"))
    response = await ana.uses("inbox", private=True)
    assert "Something went wrong" in response.text
    assert response.data["flags"] & 64
