"""Groups with several channels, and failures to deliver to a channel."""

from dataclasses import replace
from typing import override

import pytest

from adapters.console.gateway import RecordingGateway
from adapters.console.simulation import make_console_account
from bot.addresses import ChannelRef, MessageRef
from bot.contracts.interactions import Form, MessageContent
from bot.contracts.member_sync import MemberStatus
from bot.contracts.platform_info import PlatformInfo
from bot.delivery_failures import DeliveryFailure
from bot.errors import ErrorCode, GatewayError
from storage.groups.dead_letters import CHANNEL_LOST_FAILURES
from storage.services.job_queue import DatabaseJobQueue
from tests.support.harness import World, format_response


class FailingGateway(RecordingGateway):
    """A gateway that cannot post in the channel `annex`."""

    failure: DeliveryFailure | None = None
    is_repaired = False
    can_edit = True

    @override
    async def post(self, channel: ChannelRef, content: MessageContent) -> MessageRef:
        if channel.channel == "annex" and not self.is_repaired:
            raise GatewayError("not in the channel", permanent=True, failure=self.failure)
        return await super().post(channel, content)

    @override
    async def edit(self, message: MessageRef, content: MessageContent) -> MessageRef:
        if not self.can_edit:
            raise GatewayError("the time for edits is over", permanent=True)
        return await super().edit(message, content)


async def test_added_channel_shows_the_open_polls(world: World) -> None:
    ana, ben = world.get_actors("ana", "ben")
    await ana.send('/group create "Tea"')
    await ana.send('/poll open "Green tea?" closes:"in 2 days"')
    await ana.send('/poll open "Over soon?" closes:"in 1 hour"')
    await world.advance(hours=2)

    added = await ana.send("/group channel add group:Tea", "#annex")
    assert added.text == "Added: this channel. Polls from Tea will also be posted here."
    cards = [post.text for post in added.step.posts if post.channel_name == "#annex"]
    assert any(card.startswith("Tea\nVote now\nGreen tea?") for card in cards)
    assert any("Green tea?" in card for card in cards)
    assert not any("Over soon?" in card for card in cards)
    await ben.send("/join government", "#annex")
    assert (await ana.send("/group channel add", "#annex", expect="refusal")).error_code is ErrorCode.CONFLICT, (
        "it is one already"
    )


async def test_second_group_does_not_inherit_the_timezone_of_the_first(world: World) -> None:
    ana = world.get_actor("ana")
    await ana.send('/group create "Tea" zone:Nairobi')
    created = await ana.send('/group create "Coffee"', "#annex")
    assert "UTC" in created.text


@pytest.mark.parametrize(
    ("failure", "expected", "can_retry"),
    [
        (None, "Convenor cannot post in #annex: not in the channel.", True),
        (
            DeliveryFailure.NO_ACCESS,
            "Convenor does not have permission to post in #annex. Once permission is granted",
            True,
        ),
        (DeliveryFailure.LOCKED, "A thread in #annex is locked. Once it", True),
        (DeliveryFailure.BLOCKED, "Console blocked a message in #annex: “not in the channel”.", True),
        (DeliveryFailure.DELETED, "Someone has deleted a Convenor message in #annex.", True),
        (
            DeliveryFailure.ARCHIVED,
            "#annex has been archived. Unarchive it and the message will be posted automatically, or",
            False,
        ),
        (DeliveryFailure.NO_CHANNEL, "#annex no longer exists.", False),
        (DeliveryFailure.POSTS_ONLY, "#annex is a forum and does not accept ordinary messages.", False),
        (
            DeliveryFailure.INVALID_MESSAGE,
            "Console rejected a message in #annex: “not in the channel”.",
            False,
        ),
    ],
)
@pytest.mark.logs_errors("message_failed")
async def test_delivery_failure_is_reported_to_the_coordinator(
    world: World, failure: DeliveryFailure | None, expected: str, can_retry: bool
) -> None:
    gateway = world.simulation.recorder = FailingGateway()
    gateway.failure = failure
    await world.restart()
    ana, ben = world.get_actors("ana", "ben")
    await ana.send('/group create "Tea"')
    await ben.send("/join civil")
    await ana.send("/group channel add group:Tea", "#annex")

    assert "".join((await world.advance(days=2)).list_dms("ana")).count("Messages have not been delivered") == 1
    inbox = (await ana.send("/inbox")).text
    assert expected in inbox
    assert ("Remove this channel" in inbox) is (failure in CHANNEL_LOST_FAILURES)
    assert "annex" not in (await ben.send("/inbox")).text
    assert (await ben.send("/group resend", expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    assert ("Resend messages" in inbox) is can_retry
    if not can_retry:
        assert expected in (await ana.send("/group resend", expect="refusal")).text
        gateway.is_repaired = True
        assert bool((await world.advance(hours=1)).posts) is ("will be posted automatically" in expected)
        return
    assert (await ana.click("Resend messages")).text == "Resending 1 message."
    assert expected in (await ana.send("/inbox")).text, "still closed"

    gateway.is_repaired = True
    again = await ana.click("Resend messages")
    assert "Tea uses this channel to make decisions" in again.get_post("#annex")
    assert "annex" not in (await ana.send("/inbox")).text


async def test_unresolved_delivery_failure_expires_after_sixty_days(world: World) -> None:
    world.simulation.recorder = FailingGateway()
    await world.restart()
    (ana,) = world.get_actors("ana")
    await ana.send('/group create "Tea"')
    await ana.send("/group channel add group:Tea", "#annex")
    for days, is_reported in ((59, True), (2, False)):
        await world.advance(days=days)
        await DatabaseJobQueue(world.app.store).purge_expired(world.now)
        assert ("Convenor cannot post" in (await ana.send("/inbox")).text) is is_reported


async def test_channel_can_be_removed_remotely_unless_it_is_the_last(world: World) -> None:
    ana, ben = world.get_actors("ana", "ben")
    await ana.send('/group create "Tea"')
    await ben.send("/join civil")
    await ana.send("/group channel add group:Tea", "#annex")
    assert "#annex and #main" in (await ana.send("/manage channels")).text
    assert await ana.autocomplete("group channel", "channel", "#ann") == ["annex"]
    assert await ben.autocomplete("group channel", "channel", "") == []
    unknown = await ana.send("/group channel remove channel:#attic", expect="refusal")
    assert unknown.error_code is ErrorCode.NOT_FOUND
    assert "#annex and #main" in unknown.text
    assert (
        await ben.send("/group channel remove channel:#annex", expect="refusal")
    ).error_code is ErrorCode.NOT_ALLOWED
    removed = await ana.send_dm("/group channel remove channel:#annex group:Tea")
    assert removed.text == "Removed: #annex"
    last = await ana.send_dm("/group channel remove channel:main group:Tea", expect="refusal")
    assert last.text == "This is the only channel that Tea uses. Add another before removing it."


async def test_channel_removal_can_be_undone(world: World) -> None:
    ana = world.get_actor("ana")
    await ana.send('/group create "Tea"')
    assert (await ana.send("/group channel add", "#annex", expect="refusal")).error_code is ErrorCode.NOT_FOUND
    await ana.click("Add to Tea")
    await ana.send("/group channel remove", "#annex")
    assert "Added: this channel." in (await ana.click("Undo")).text


async def test_deleted_channel_can_be_removed_from_the_inbox(world: World) -> None:
    gateway = world.simulation.recorder = FailingGateway()
    gateway.failure = DeliveryFailure.NO_CHANNEL
    await world.restart()
    (ana,) = world.get_actors("ana")
    await ana.send('/group create "Tea"', "#annex")
    assert "Remove this channel" not in (await ana.send_dm("/inbox")).text, "it is the only one"
    await ana.send("/group channel add group:Tea")
    await ana.send_dm("/inbox")
    assert (await ana.click("Remove this channel")).text == "Removed: #annex"
    assert "annex" not in (await ana.send_dm("/inbox")).text
    assert (await ana.click("Remove this channel", expect="refusal")).error_code is ErrorCode.NOT_FOUND, "pressed again"


async def test_forum_and_missing_permission_are_reported(world: World) -> None:
    (ana,) = world.get_actors("ana")
    await ana.send('/group create "Tea"')
    for line in ('/group create "Coffee"', "/group channel add group:Tea"):
        request = ana.make_request(line, "#forum")
        response = await world.dispatch(
            replace(
                request,
                platform_info=replace(
                    request.platform_info, channel=replace(request.platform_info.channel, is_forum=True)
                ),
            )
        )
        assert "Convenor cannot post directly in a forum channel." in format_response(response)
        request = ana.make_request(line, "#closed")
        response = await world.dispatch(
            replace(
                request,
                platform_info=replace(
                    request.platform_info,
                    channel=replace(request.platform_info.channel, missing_post_permission="Send Messages"),
                ),
            )
        )
        if line.startswith("/group create"):
            assert (
                "Convenor cannot post in this channel yet. Grant it these permissions: Send Messages."
                in format_response(response)
            )


async def test_groups_survive_a_workspace_moving_into_an_organization(world: World) -> None:
    (ana,) = world.get_actors("ana")
    await ana.send('/group create "Tea" rules:majority stakeholders:none')
    await world.app.store.write(lambda tx: tx.replace_workspace_id("console", "local", "everywhere"))
    request = ana.make_request("/join")
    moved_request = replace(
        request,
        actor=replace(make_console_account("ana"), workspace="everywhere"),
        channel=replace(request.channel, workspace="everywhere"),
    )
    assert "You are already a member." in format_response(await world.dispatch(moved_request))


async def test_proposer_can_extend_a_poll_whose_card_was_posted_late(world: World) -> None:
    world.simulation.recorder = gateway = FailingGateway()
    gateway.failure, gateway.is_repaired = DeliveryFailure.NO_ACCESS, True
    await world.restart()
    ana, ben = world.get_actors("ana", "ben")
    await ana.send('/group create "Tea"', "#annex")
    await ben.send("/join civil", "#annex")
    gateway.is_repaired = False
    prompt = await ana.send('/poll "Adopt?" closes:"in 10 hours" binding:no', "#annex")
    assert all(post.is_edited for post in prompt.step.posts), "only the page of the group"
    await world.advance(hours=7)
    gateway.is_repaired = True
    response = await world.advance(hours=1)
    assert "Adopt?" in response.get_post("#annex")
    (message,) = response.list_dms("ana")
    assert "Closes Tue 1 Dec, 19:00. The poll was posted late." in message
    assert not response.list_dms("ben")
    await ana.click("Change deadline", expect="prompt")
    assert isinstance(world.last_response, Form)
    await ana.submit_form(world.last_response, "#annex", until="in 3 days", reason="It came late.")
    assert "Change deadline" not in (await ana.send_dm("/inbox")).text


async def test_pinned_card_is_reposted_if_it_cannot_be_edited(world: World) -> None:
    world.simulation.recorder = gateway = FailingGateway()
    await world.restart()
    ana = world.get_actor("ana")
    await ana.send('/group create "Tea"')
    gateway.can_edit = False
    await ana.send('/action add "Minutes"')
    cards = [message for message in gateway.messages.values() if message.text.startswith("Tea\n")]
    assert ["Minutes" in card.text for card in cards] == [True]


async def test_inaccessible_channel_does_not_keep_a_departed_member_active(world: World) -> None:
    world.simulation.recorder = gateway = FailingGateway()
    gateway.failure = DeliveryFailure.NO_ACCESS
    await world.restart()
    ana, ben = world.get_actors("ana", "ben")
    await ana.send('/group create "Tea"')
    await ben.send("/join civil")
    await ana.send("/group channel add group:Tea", "#annex")
    leave_request = replace(
        world.simulation.users.make_member_status_request("ben"),
        channel=ana.make_request("").channel,
        platform_info=PlatformInfo(member_status=MemberStatus(make_console_account("ben"), is_present=False)),
    )
    await world.dispatch(leave_request, expect="success")
    assert "1 member cannot see the channel\nben" in (await ana.send_dm("/inbox")).text


@pytest.mark.slow
async def test_results_missed_during_an_outage_are_posted_and_listed(world: World) -> None:
    world.simulation.recorder = gateway = FailingGateway()
    gateway.failure, gateway.is_repaired = DeliveryFailure.NO_ACCESS, True
    await world.restart()
    ana, ben = world.get_actors("ana", "ben")
    await ana.send('/group create "Tea" rules:majority stakeholders:none', "#annex")
    await ben.send("/join", "#annex")
    gateway.is_repaired = False
    for number in range(1, 6):
        await ana.send(f'/poll "Adopt {number}?" closes:"in 3 days"', "#annex")
        for actor in (ana, ben):
            await actor.send(f"/vote P-{number} yes", "#annex")
    await world.advance(days=7)
    gateway.is_repaired = True
    posts = [post.text for post in (await world.advance(hours=2)).step.posts if post.channel_name == "#annex"]
    assert sum(post.count("Passed, 2 to 0.") for post in posts) == 5
    await ana.send("/group show", "#annex")
    listed = (await ana.click("Decisions")).text
    assert all(f"Adopt {number}?" in listed for number in range(1, 6))


async def test_only_personal_commands_work_in_a_channel_without_a_group(world: World) -> None:
    ana, zoe = world.get_actors("ana", "zoe")
    await ana.send("/group create Tea")
    await ana.send('/action add "Wash the cups"')
    for line in ('/poll "Adopt?"', '/remind "Agenda" tomorrow to:group'):
        assert (await ana.send(line, "#random", expect="refusal")).error_code is ErrorCode.NOT_FOUND
    await zoe.send("/tasks", "#random", expect="refusal")
    await ana.submit_form(await ana.open_form("/reminder add", "#random"), "#random", text="Milk", when="tomorrow")
    await ana.send("/away friday", "#random")

    await ana.send("/group create Coffee", "#coffee")
    await ana.send("/remind me tomorrow to buy sugar", "#random")
    await ana.send("/tasks", "#random", expect="refusal")
    assert "Wash the cups" in (await ana.click("Tea")).text
