"""Tests that direct messages need consent, and that unreachable members are mentioned in the channel."""

import re
from datetime import UTC, datetime
from typing import Any

import discord
from sqlmodel import select

from adapters.discord.gateway import DiscordGateway
from bot.addresses import AccountRef, ChannelRef
from commands.reminders.notifications import REMINDER_MESSAGE
from storage.engine.outbox import OutboxEntry
from tests.adapters.discord.simulation import Member, Simulation
from tests.adapters.discord.users import get_buttons, get_text


def list_alerts(member: Member) -> list[str]:
    """List the texts of the new, audible channel messages that mention a member."""
    simulation = member.simulation
    posts: list[Any] = [
        request.json
        for request in simulation.env.http_requests
        if (request.method, request.path) == ("POST", f"/channels/{simulation.channel.id}/messages")
    ]
    assert not any(post["allowed_mentions"]["parse"] for post in posts)
    return [
        post["content"]
        for post in posts
        if member.actor.mention in post["content"]
        and member.actor.id in map(int, post["allowed_mentions"]["users"])
        and not post.get("flags", 0) & discord.MessageFlags.suppress_notifications.flag
    ]


async def join_group(simulation: Simulation) -> tuple[Member, dict[str, Any]]:
    """Let Ben join Ana's group. Return him and the response that offers him direct messages."""
    ana, ben = simulation.add_user("ana", can_manage_channels=True), simulation.add_user("ben")
    created = await ana.run_command("setup", name="Tea")
    assert "Notify me privately" in get_buttons(created.data)
    return ben, (await ben.run_command("join", stakeholder="government")).data


async def assign_action_item(simulation: Simulation, ben: Member, text: str = "Order the tea") -> None:
    ana, _ = simulation.members.values()
    await ana.run_command("action add", text=text, who=ben, due="tomorrow")
    await simulation.advance(minutes=2)


def was_refusal_sent(simulation: Simulation) -> bool:
    return not any(fault["method"] == "POST" for fault in simulation.env.backend.faults)


def refuse_direct_message(member: Member, code: int) -> None:
    path = f"/channels/{member.actor.user.dm_channel.id}/messages"
    member.simulation.env.inject_error("POST", path, status=403, code=code, message="Cannot send messages to this user")


async def test_member_is_mentioned_until_they_consent(simulation: Simulation) -> None:
    ben, _ = await join_group(simulation)
    await assign_action_item(simulation, ben, "Invite @everyone")
    (alert,) = list_alerts(ben)
    assert "Assigned by Ana." in alert
    assert ben.actor.id not in simulation.env.backend.dm_channels
    await ben.click("Notify me privately", simulation.get_message("Assigned by Ana."))
    await assign_action_item(simulation, ben)
    assert simulation.has_message("Order the tea", ben.actor.user.dm_channel)
    assert list_alerts(ben) == [alert]


async def test_coordinator_without_consent_hears_of_the_digest(simulation: Simulation) -> None:
    ben, _ = await join_group(simulation)
    ana, _ = simulation.members.values()
    await assign_action_item(simulation, ben)
    for _day in range(7):
        await simulation.advance(days=1)
    assert list_alerts(ana)
    assert "Order the tea" in (await ana.click("Read my digest", simulation.get_message("Your week in"))).text


async def test_member_with_consent_gets_direct_message(simulation: Simulation) -> None:
    ben, asked = await join_group(simulation)
    assert "once a day at 9:00" in (await ben.click("Notify me privately", asked)).text
    await assign_action_item(simulation, ben)
    assert simulation.has_message("Order the tea", ben.actor.user.dm_channel)
    restarted = DiscordGateway(simulation.clock)
    restarted.client = simulation.gateway.client
    restarted.store = simulation.app.store
    conversation = ChannelRef.for_private_conversation(AccountRef("discord", "", str(ben.actor.id)))
    assert await restarted.find(conversation, "a" * 24, datetime(2020, 1, 1, tzinfo=UTC)) is None
    assert str(ben.actor.user.dm_channel.id) in simulation.env.http_requests[-1].path
    opened = [request for request in simulation.env.http_requests if request.path == "/users/@me/channels"]
    assert len(opened) == 1, "the DM channel id is stored"


async def test_member_with_closed_dms_is_mentioned_in_channel(simulation: Simulation) -> None:
    ben, asked = await join_group(simulation)
    await ben.click("Notify me privately", asked)
    refuse_direct_message(ben, 50007)
    await assign_action_item(simulation, ben)
    assert was_refusal_sent(simulation)
    assert "Convenor cannot send you direct messages." in (await ben.run_command("inbox")).text
    assert len(list_alerts(ben)) == 1


async def test_no_mutual_guild_error_does_not_affect_membership(simulation: Simulation) -> None:
    """The bot, rather than the member, may have been removed from the guild."""
    ben, asked = await join_group(simulation)
    await ben.click("Notify me privately", asked)
    ana, _ = simulation.members.values()
    await ana.run_command("poll open", question="Meet again?")
    assert simulation.has_message(": 0 of 2")
    refuse_direct_message(ben, 50278)
    await assign_action_item(simulation, ben)
    assert was_refusal_sent(simulation)
    assert "Meet again?" in (await ben.run_command("poll list", private=True)).text
    assert "Convenor cannot send you direct messages." in (await ben.run_command("inbox", private=True)).text
    assert list_alerts(ben)


async def test_reminder_for_closed_dms_is_announced_by_a_mention(simulation: Simulation) -> None:
    ana = simulation.add_user("ana", can_manage_channels=True)
    await ana.run_command("setup", name="Tea")
    await ana.run_command("remind", text="Call the doctor", when="in 1 minute")
    refuse_direct_message(ana, 50007)
    await simulation.advance(minutes=2)
    assert was_refusal_sent(simulation)
    assert "Call the doctor" in (await ana.run_command("inbox")).text
    assert list_alerts(ana) == [f"A reminder that you set is due {ana.actor.mention}"]
    assert not simulation.has_message("Call the doctor")


async def test_reminder_loses_its_buttons_when_it_is_done(simulation: Simulation, ana: Member) -> None:
    for text in ("Call Sam", "Buy tea"):
        await ana.run_command("remind", text=text, when="every day 15:00")
    await simulation.advance(hours=8)
    direct = ana.actor.user.dm_channel
    for expected in (["1 · Done", "2 · Done"], ["Done"]):
        (message,) = simulation.list_messages(direct)
        assert [label for label in get_buttons(message) if "Done" in label] == expected
        await ana.click(expected[0], message)
    (message,) = simulation.list_messages(direct)
    assert "Call Sam" in message["content"]
    assert list(get_buttons(message)) == ["My inbox"]
    await simulation.advance(days=1)
    assert ["1 · Done" in get_buttons(message) for message in simulation.list_messages(direct)] == [False, True]
    cards = select(OutboxEntry.id).where(OutboxEntry.kind == REMINDER_MESSAGE)
    assert len(await simulation.app.store.read(lambda tx: tx.exec(cards).all())) == 1, "only the newest is kept"


async def test_mention_is_brief_and_says_that_silence_agrees(simulation: Simulation) -> None:
    ben, _ = await join_group(simulation)
    ana, _ = simulation.members.values()
    await ana.run_line('consensus "Adopt the plan?"')
    await simulation.advance(days=1)
    post = simulation.get_message("**Adopt the plan?**")
    row = next(component for component in post["components"] if "accessory" in component)
    text = row["components"][0]["content"]
    assert re.findall(r"<t:\d+:(\w)>", text) == ["d", "R"]
    assert "object" in text
    assert row["accessory"]["label"] == "Respond"
    assert ben.actor.mention not in text, "names have the whole width"
    assert ben.actor.mention in get_text(post)
