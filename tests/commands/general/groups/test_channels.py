"""Groups with several channels, and failures to deliver to a channel."""

from __future__ import annotations

from dataclasses import replace

import pytest

from adapters.console.gateway import RecordingGateway
from adapters.console.simulation import account
from bot.addresses import ChannelRef, MessageRef
from bot.errors import DeliveryFailure, ErrorCode, GatewayError
from bot.models.interactions import Form, MessageContent, PlatformInfo
from bot.models.member_sync import MemberStatus
from storage.engine.dead_letters import LOST
from storage.engine.job_queue import StoredJobs
from tests.support.harness import World, text_of


class Closed(RecordingGateway):
    """A gateway that cannot post in the channel `annex`."""

    hindrance: DeliveryFailure | None = None
    mended = False
    edits = True

    async def post(self, channel: ChannelRef, view: MessageContent) -> MessageRef:
        if channel.channel == "annex" and not self.mended:
            raise GatewayError("not in the channel", permanent=True, hindrance=self.hindrance)
        return await super().post(channel, view)

    async def edit(self, message: MessageRef, view: MessageContent) -> MessageRef:
        if not self.edits:
            raise GatewayError("the time for edits is over", permanent=True)
        return await super().edit(message, view)


async def test_a_new_channel_shows_the_polls_that_are_open(world: World) -> None:
    ana, ben = world.people("ana", "ben")
    await ana.says('/group create "Tea"')
    await ana.says('/poll open "Green tea?" closes:"in 2 days"')
    await ana.says('/poll open "Over soon?" closes:"in 1 hour"')
    await world.passes(hours=2)

    added = await ana.says("/group home add group:Tea", "#annex")
    assert added.text == "Added: this channel. Polls of Tea appear here, too."
    cards = [post.text for post in added.step.posts if post.channel == "#annex"]
    assert any(card.startswith("Tea\nVote now\nGreen tea?") for card in cards)
    assert any("Green tea?" in card for card in cards)
    assert not any("Over soon?" in card for card in cards)
    assert (await ben.says("/join government", "#annex")).ok
    assert (await ana.says("/group home add", "#annex")).why is ErrorCode.CONFLICT, "it is one already"


async def test_a_second_group_does_not_take_the_time_zone_of_the_first(world: World) -> None:
    ana = world.person("ana")
    await ana.says('/group create "Tea" zone:Nairobi')
    created = await ana.says('/group create "Coffee"', "#annex")
    assert "Time zone: UTC" in created.text


@pytest.mark.parametrize(
    ("failure", "expected", "can_retry"),
    [
        (None, "I cannot post in #annex: not in the channel.", True),
        (DeliveryFailure.SHUT_OUT, "I may not write in #annex. Allow Convenor to send messages there", True),
        (DeliveryFailure.LOCKED, "A post in #annex is locked. Unlock it", True),
        (DeliveryFailure.BLOCKED, "Console blocked my message in #annex: “not in the channel”.", True),
        (DeliveryFailure.DELETED, "Somebody deleted a message of mine in #annex.", True),
        (DeliveryFailure.DOUBTFUL, "Did my message arrive in #annex?", True),
        (
            DeliveryFailure.ARCHIVED,
            "#annex is archived. Unarchive it, and my message comes by itself.",
            False,
        ),
        (DeliveryFailure.NO_CHANNEL, "#annex no longer exists.", False),
        (DeliveryFailure.POSTS_ONLY, "#annex is a forum, which takes no messages.", False),
        (DeliveryFailure.UNFIT, "Console does not take my message in #annex: “not in the channel”.", False),
    ],
)
@pytest.mark.logs_errors("message_failed")
async def test_what_cannot_be_posted_is_told_to_the_coordinator(
    world: World, failure: DeliveryFailure | None, expected: str, can_retry: bool
) -> None:
    gateway = world.stage.recorder = Closed()
    gateway.hindrance = failure
    await world.restarts()
    ana, ben = world.people("ana", "ben")
    await ana.says('/group create "Tea"')
    await ben.says("/join civil")
    await ana.says("/group home add group:Tea", "#annex")

    inbox = (await ana.says("/inbox")).text
    assert expected in inbox
    assert ("Remove this channel" in inbox) is (failure in LOST)
    assert "annex" not in (await ben.says("/inbox")).text
    assert (await ben.says("/group resend")).why is ErrorCode.NOT_ALLOWED
    assert ("Post again" in inbox) is can_retry
    if not can_retry:
        assert expected in (await ana.says("/group resend")).text
        gateway.mended = True
        assert bool((await world.passes(hours=1)).posts) is ("comes by itself" in expected)
        return
    assert (await ana.presses("Post again")).text == "I try to post 1 message again."
    assert expected in (await ana.says("/inbox")).text, "still closed"

    gateway.mended = True
    again = await ana.presses("Post again")
    assert "Tea decides here" in again.post("#annex")
    assert "annex" not in (await ana.says("/inbox")).text


async def test_what_nobody_mends_is_forgotten_in_the_end(world: World) -> None:
    world.stage.recorder = Closed()
    await world.restarts()
    (ana,) = world.people("ana")
    await ana.says('/group create "Tea"')
    await ana.says("/group home add group:Tea", "#annex")
    for days, is_reported in ((59, True), (2, False)):
        await world.passes(days=days)
        await StoredJobs(world.app.store).purge_expired(world.now)
        assert ("I cannot post" in (await ana.says("/inbox")).text) is is_reported


async def test_a_channel_is_removed_from_elsewhere_and_the_last_one_stays(world: World) -> None:
    ana, ben = world.people("ana", "ben")
    await ana.says('/group create "Tea"')
    await ben.says("/join civil")
    await ana.says("/group home add group:Tea", "#annex")
    assert "#annex (Console) and #main (Console)" in (await ana.says("/manage channels")).text
    assert await ana.wonders("group home", "home", "#ann") == ["annex"]
    assert await ben.wonders("group home", "home", "") == []
    unknown = await ana.says("/group home remove home:#attic")
    assert unknown.why is ErrorCode.NOT_FOUND
    assert "#annex (Console) and #main (Console)" in unknown.text
    assert (await ben.says("/group home remove home:#annex")).why is ErrorCode.NOT_ALLOWED
    removed = await ana.whispers("/group home remove home:#annex group:Tea")
    assert removed.text == "Removed: #annex (Console)"
    last = await ana.whispers("/group home remove home:main group:Tea")
    assert last.text == "This is the only channel of Tea. Add another one first."


async def test_a_channel_removed_by_mistake_comes_back(world: World) -> None:
    ana = world.person("ana")
    await ana.says('/group create "Tea"')
    assert (await ana.says("/group home add", "#annex")).why is ErrorCode.NOT_FOUND
    await ana.presses("Start a group")
    assert (await ana.presses("Add it to Tea")).ok
    assert (await ana.says("/group home remove", "#annex")).ok
    assert "Added: this channel." in (await ana.presses("Undo")).text


async def test_a_channel_that_is_gone_is_removed_by_a_button(world: World) -> None:
    gateway = world.stage.recorder = Closed()
    gateway.hindrance = DeliveryFailure.NO_CHANNEL
    await world.restarts()
    (ana,) = world.people("ana")
    await ana.says('/group create "Tea"', "#annex")
    assert "Remove this channel" not in (await ana.whispers("/inbox")).text, "it is the only one"
    await ana.says("/group home add group:Tea")
    await ana.whispers("/inbox")
    assert (await ana.presses("Remove this channel")).text == "Removed: #annex (Console)"
    assert "annex" not in (await ana.whispers("/inbox")).text
    assert (await ana.presses("Remove this channel")).why is ErrorCode.NOT_FOUND, "pressed again"


async def test_a_forum_or_a_channel_closed_to_us(world: World) -> None:
    (ana,) = world.people("ana")
    await ana.says('/group create "Tea"')
    for line in ('/group create "Coffee"', "/group home add group:Tea"):
        request = ana.request(line, "#forum")
        response = await world.sends(replace(request, known=replace(request.known, takes_no_messages=True)))
        assert "A forum takes no messages of its own." in text_of(response)
        request = ana.request(line, "#closed")
        response = await world.sends(replace(request, known=replace(request.known, lacks="Send Messages")))
        if line.startswith("/group create"):
            assert "I cannot write in this channel yet. Allow me: Send Messages." in text_of(response)


async def test_a_workspace_that_an_organisation_takes_in_keeps_its_groups(world: World) -> None:
    (ana,) = world.people("ana")
    await ana.says('/group create "Tea" rules:majority')
    await world.app.store.write(lambda tx: tx.take_in("console", "local", "everywhere"))
    request = ana.request("/join")
    moved_request = replace(
        request,
        actor=replace(account("ana"), space="everywhere"),
        channel=replace(request.channel, space="everywhere"),
    )
    assert "You are already a member." in text_of(await world.sends(moved_request))


async def test_a_card_that_could_only_be_posted_late_can_get_more_time(world: World) -> None:
    world.stage.recorder = gateway = Closed()
    gateway.hindrance, gateway.mended = DeliveryFailure.SHUT_OUT, True
    await world.restarts()
    ana, ben = world.people("ana", "ben")
    await ana.says('/group create "Tea"', "#annex")
    await ben.says("/join civil", "#annex")
    gateway.mended = False
    prompt = await ana.says('/poll "Adopt?" closes:"in 10 hours"', "#annex")
    assert all(post.edited for post in prompt.step.posts), "only the page of the group"
    await world.passes(hours=7)
    gateway.mended = True
    response = await world.passes(hours=1)
    assert "Adopt?" in response.post("#annex")
    (message,) = response.told("ana")
    assert "Adopt? closes Tue 1 Dec, 19:00 (in 144 minutes)." in message
    assert not response.told("ben")
    await ana.presses("More time")
    assert isinstance(world.answer, Form)
    assert (await ana.fills(world.answer, "#annex", until="in 3 days", reason="It came late.")).ok
    assert "More time" not in (await ana.whispers("/inbox")).text


async def test_the_page_of_a_group_that_cannot_be_edited_is_posted_anew(world: World) -> None:
    world.stage.recorder = gateway = Closed()
    await world.restarts()
    ana = world.person("ana")
    await ana.says('/group create "Tea"')
    gateway.edits = False
    await ana.says('/action add "Minutes"')
    cards = [message for message in gateway.messages.values() if message.text.startswith("Tea\n")]
    assert ["Minutes" in card.text for card in cards] == [True]


async def test_a_channel_in_which_we_are_not_keeps_nobody_in_the_group(world: World) -> None:
    world.stage.recorder = gateway = Closed()
    gateway.hindrance = DeliveryFailure.SHUT_OUT
    await world.restarts()
    ana, ben = world.people("ana", "ben")
    await ana.says('/group create "Tea"')
    await ben.says("/join civil")
    await ana.says("/group home add group:Tea", "#annex")
    leave_request = replace(
        world.stage.callers.tells("ben"),
        channel=ana.request("").channel,
        known=PlatformInfo(sighting=MemberStatus(account("ben"), here=False)),
    )
    await world.sends(leave_request)
    assert "1 member left the channel: ben." in (await ana.whispers("/inbox")).text


async def test_after_our_silence_the_week_leads_to_all_decisions(world: World) -> None:
    world.stage.recorder = gateway = Closed()
    gateway.hindrance, gateway.mended = DeliveryFailure.SHUT_OUT, True
    await world.restarts()
    ana, ben = world.people("ana", "ben")
    await ana.says('/group create "Tea" rules:majority', "#annex")
    await ben.says("/join", "#annex")
    gateway.mended = False
    for number in range(1, 6):
        await ana.says(f'/poll "Adopt {number}?" closes:"in 3 days"', "#annex")
        for actor in (ana, ben):
            assert (await actor.says(f"/vote P-{number} yes", "#annex")).ok
    await world.passes(days=7)
    gateway.mended = True
    posts = [post.text for post in (await world.passes(hours=2)).step.posts if post.channel == "#annex"]
    assert sum(post.count("Passed:") for post in posts) == 5
    listed = (await ana.presses("Decisions")).text
    assert all(f"Adopt {number}?" in listed for number in range(1, 6))
