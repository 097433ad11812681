"""Tests that direct messages need consent, and that unreachable members are mentioned in the channel."""

from __future__ import annotations

from datetime import UTC, datetime
from typing import Any

import pytest

from adapters.discord.gateway import DiscordGateway
from bot.addresses import AccountRef, ChannelRef
from storage.account import delivery_log
from storage.session import UnitOfWork
from tests.adapters.discord.simulation import Member, Simulation

PENDING_NOTICE = ": you have pending items in your Convenor inbox."


async def set_up_consent_prompt(simulation: Simulation) -> tuple[Member, dict[str, Any]]:
    """Assign Ben an action item and let him vote. Return him and the response that asks for his consent."""
    ana, ben = simulation.add_user("ana", can_manage_channels=True), simulation.add_user("ben")
    await ana.run_command("setup", name="Tea")
    await ben.run_command("join", stakeholder="government")
    await ana.run_command("poll open", question="Send it?")
    await ana.run_command("action add", text="Book the room", who=ben, due="tomorrow")
    voted = await ben.run_command("vote", poll="P-1", choice="yes")
    assert "Would you like a daily message at 9:00 (UTC time) when you have pending items?" in voted.text
    again = await ben.run_command("vote", poll="P-1", choice="no")
    assert "Would you like a daily" not in again.text
    return ben, voted.data


async def queue_urgent_notification(simulation: Simulation, ben: Member) -> None:
    """Give Ben an urgent notification and run the pending deliveries."""
    ana, _ = simulation.members.values()
    await ana.run_command("action add", text="Order the tea", who=ben, due="tomorrow")

    def schedule_notification(tx: UnitOfWork) -> None:
        person = tx.list_matching_people(1, "Ben", None)[0].person_id
        assert person is not None
        delivery_log.schedule_notification_planning(tx, person, simulation.clock.now())

    await simulation.app.store.write(schedule_notification)
    await simulation.advance()


def was_refusal_sent(simulation: Simulation) -> bool:
    return not any(fault["method"] == "POST" for fault in simulation.env.backend.faults)


def refuse_direct_message(member: Member, code: int) -> None:
    path = f"/channels/{member.actor.user.dm_channel.id}/messages"
    member.simulation.env.inject_error("POST", path, status=403, code=code, message="Cannot send messages to this user")


async def test_member_without_consent_is_mentioned_in_channel(simulation: Simulation) -> None:
    ben, _ = await set_up_consent_prompt(simulation)
    await queue_urgent_notification(simulation, ben)
    await simulation.advance(minutes=2)
    assert simulation.has_message(f"{ben.actor.mention}{PENDING_NOTICE}")
    assert ben.actor.id not in simulation.env.backend.dm_channels


@pytest.mark.slow
async def test_member_with_consent_gets_direct_message(simulation: Simulation) -> None:
    ben, asked = await set_up_consent_prompt(simulation)
    assert "once a day at 9:00" in (await ben.click("Yes, notify me", asked)).text
    await queue_urgent_notification(simulation, ben)
    assert simulation.has_message("Order the tea", ben.actor.user.dm_channel)
    restarted = DiscordGateway(simulation.clock)
    restarted.client = simulation.gateway.client
    restarted.store = simulation.app.store
    conversation = ChannelRef.for_private_conversation(AccountRef("discord", "", str(ben.actor.id)))
    assert await restarted.find(conversation, "a" * 24, datetime(2020, 1, 1, tzinfo=UTC)) is None
    assert str(ben.actor.user.dm_channel.id) in simulation.env.http_requests[-1].path
    opened = [request for request in simulation.env.http_requests if request.path == "/users/@me/channels"]
    assert len(opened) == 1, "the DM channel id is stored"


@pytest.mark.slow
async def test_member_with_closed_dms_is_mentioned_in_channel(simulation: Simulation) -> None:
    ben, asked = await set_up_consent_prompt(simulation)
    await ben.click("Yes, notify me", asked)
    refuse_direct_message(ben, 50007)
    await queue_urgent_notification(simulation, ben)
    assert was_refusal_sent(simulation)
    assert "Convenor cannot send you direct messages." in (await ben.run_command("inbox")).text
    await simulation.advance(minutes=2)
    assert simulation.has_message(PENDING_NOTICE)


@pytest.mark.slow
async def test_no_mutual_guild_error_does_not_affect_membership(simulation: Simulation) -> None:
    """The bot, rather than the member, may have been removed from the guild."""
    ben, asked = await set_up_consent_prompt(simulation)
    await ben.click("Yes, notify me", asked)
    ana, _ = simulation.members.values()
    await ana.run_command("poll open", question="Meet again?")
    assert simulation.has_message("0 of 2 voted")
    refuse_direct_message(ben, 50278)
    await queue_urgent_notification(simulation, ben)
    assert was_refusal_sent(simulation)
    assert "Meet again?" in (await ben.run_command("poll list", private=True)).text
    assert "Convenor cannot send you direct messages." not in (await ben.run_command("inbox", private=True)).text


@pytest.mark.slow
async def test_reminder_for_closed_dms_is_announced_by_a_mention(simulation: Simulation) -> None:
    ana = simulation.add_user("ana", can_manage_channels=True)
    await ana.run_command("setup", name="Tea")
    await ana.run_command("remind", text="Call the doctor", when="in 1 minute")
    refuse_direct_message(ana, 50007)
    await simulation.advance(minutes=2)
    assert was_refusal_sent(simulation)
    assert "Call the doctor" in (await ana.run_command("inbox")).text
    await simulation.advance(minutes=2)
    assert simulation.has_message(PENDING_NOTICE)
    assert not simulation.has_message("Call the doctor")
