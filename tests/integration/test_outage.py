"""During a platform outage, replies report the delay, and afterwards every message is delivered exactly once."""

from dataclasses import dataclass
from typing import override

import pytest

from adapters.console.gateway import RecordingGateway
from bot.addresses import ChannelRef, MessageRef
from bot.contracts.interactions import MessageContent
from bot.errors import GatewayError
from tests.support.harness import World
from tests.support.scenarios.groups import create_group


@dataclass(slots=True)
class OutageGateway(RecordingGateway):
    """A gateway that cannot post, edit or delete while `down` is set. Commands and clicks still arrive."""

    down: bool = False

    @override
    async def probe(self, address_prefix: str) -> None:
        """Fail while the platform is down."""
        if self.down:
            raise GatewayError("no route", is_outage=True)

    @override
    async def post(self, channel: ChannelRef, content: MessageContent) -> MessageRef:
        """Post a message unless the platform is down."""
        await self.probe("")
        return await RecordingGateway.post(self, channel, content)

    @override
    async def edit(self, message: MessageRef, content: MessageContent) -> MessageRef:
        """Edit a message unless the platform is down."""
        await self.probe("")
        return await RecordingGateway.edit(self, message, content)

    @override
    async def delete(self, message: MessageRef) -> None:
        """Delete a message unless the platform is down."""
        await self.probe("")
        await RecordingGateway.delete(self, message)


@pytest.mark.postgres
async def test_outage_is_reported_and_messages_are_delivered_once_afterwards(world: World) -> None:
    world.simulation.recorder = platform = OutageGateway(on_change=world.simulation.recorder.on_change)
    await world.restart()
    ana, ben, cleo, _ = await create_group(world)
    # Binding polls would get the lost time back, which changes their cards again.
    await ana.send('/poll open "Adopt the draft?" closes:"in 2 hours" binding:no')
    await ana.send('/remind group "in 1 hour" "Bring the minutes"')
    await ana.send('/remind group "in 90 minutes" "Water the plants"')

    platform.down = True
    assert (await ben.click("Yes", on="P-1")).posts == []
    opened = await ana.send('/poll open "Meet weekly?" closes:"in 2 weeks" binding:no')
    assert (
        "Console is not responding. The message will be posted as soon as the service is available again."
        in opened.text
    )
    assert opened.text.startswith("Not yet posted: Meet weekly?")
    assert "Retrying in 2 seconds." in opened.text
    assert "Console is not responding\nMessages to that platform will be delayed." in (await ana.send("/inbox")).text
    await cleo.send("/poll vote P-1 yes")
    assert (await world.advance(hours=3)).posts == []

    platform.down = False
    result = await world.advance(minutes=6)
    posts = [post for post in result.step.posts if post.channel_name == "#main"]
    pinned, closed = [post.text for post in posts if post.is_edited]
    assert pinned.startswith("Tea\nVote now\nMeet weekly?"), "one edit for each card"
    assert "Yes: 2. No: 0" in closed
    weekly, catch_up = sorted(post.text for post in posts if not post.is_edited)
    assert "Meet weekly?" in weekly
    assert catch_up.startswith("These messages could not be posted here earlier:")
    for text in ("Bring the minutes", "Water the plants", "Adopt the draft?\nIn favour, 2 to 0."):
        assert catch_up.count(text) == 1
    assert "is not responding" not in (await ana.send("/inbox")).text


async def test_cards_reposted_during_an_outage_appear_once(world: World) -> None:
    world.simulation.recorder = platform = OutageGateway(on_change=world.simulation.recorder.on_change)
    await world.restart()
    ana, *_ = await create_group(world)
    await ana.send('/meet "7 dec 10:00" "Call"')
    for question in ("Tea?", "Milk?"):
        await ana.send(f'/poll open "{question}" closes:"in 2 weeks"')
    await world.advance(days=5, hours=23)
    before = {ref for ref, message in platform.messages.items() if message.content.is_pinned or "M-1" in message.text}

    platform.down = True
    await world.advance(hours=1, minutes=52)
    await world.restart()
    platform.down = False
    await world.advance(minutes=6)
    messages = [message for message in platform.messages.values() if not message.channel.is_private]
    assert not before & {message.ref for message in messages}
    assert sum(message.content.is_pinned for message in messages) == 1
    assert sum(message.text.startswith("M-1") for message in messages) == 1
