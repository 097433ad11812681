"""Tests for Slack events about channel membership, user groups and changed ids."""

from datetime import timedelta
from typing import Any

import pytest
from sqlalchemy import update

from adapters.console.simulation import advance_clock
from adapters.slack.platform import SlackPlatform
from bot.settings import Settings
from bot.system import VirtualClock
from storage.groups.tables import GroupChannel
from tests.adapters.slack.fake_server import BOT_TOKEN, BOT_USER, FakeMessage, FakeSlack, Json
from tests.adapters.slack.harness import SlackRig
from tests.adapters.slack.users import CHANNEL, SlackUser, add_slack_user, set_user_group
from tests.support.chat.cards import read_turnout

NEW_CHANNEL = "C0PARTNERS"


@pytest.fixture
async def voters(slack: FakeSlack, rig: SlackRig) -> tuple[SlackUser, SlackUser, SlackUser]:
    """The three members of a group with an open poll."""
    ana, ben, eve = (add_slack_user(slack, rig.deliver, name) for name in ("ana", "ben", "eve"))
    await ana.run_command("group create Tea rules:majority stakeholders:none")
    for user in (ben, eve):
        await user.run_command("member join")
    await ana.run_command('poll open "Adopt?"')
    await wait_for_card_edits(rig)
    return ana, ben, eve


async def send_event(rig: SlackRig, sender: SlackUser, **event: Any) -> None:
    if sender.slack.delivers_event(event["type"]):
        await rig.deliver("events_api", sender.make_event_payload(**event))
    await wait_for_card_edits(rig)


async def wait_for_card_edits(rig: SlackRig) -> None:
    """Advance the clock until throttled card edits have been sent."""
    assert isinstance(rig.app.clock, VirtualClock)
    await advance_clock(rig.app.clock, rig.app.scheduler, timedelta(seconds=5))


def get_poll_card(slack: FakeSlack, question: str) -> FakeMessage:
    """Return a poll's card, as opposed to the pinned card or a reminder that also names the poll."""
    messages = (message for message in slack.messages if question in message.block_text and not message.visible_to)
    return next(message for message in messages if "Proposed by" in message.block_text)


async def test_leaving_a_private_channel_revokes_access_but_no_open_vote(
    slack: FakeSlack, rig: SlackRig, voters: tuple[SlackUser, SlackUser, SlackUser]
) -> None:
    _, _, eve = voters
    card = get_poll_card(slack, "Adopt?")

    async def can_read() -> bool:
        return "no longer in the channel" not in (await eve.run_command("member list", f"D{eve.id}")).block_text

    left: Json = {"type": "member_left_channel", "channel": CHANNEL, "channel_type": "C"}
    await send_event(rig, eve, **left)
    assert await can_read()
    slack.private_channels = {CHANNEL}  # The event's channel type is not reliable.
    await send_event(rig, eve, **left)
    assert not await can_read()
    assert read_turnout(card.block_text) == (0, 3)
    assert "You voted *Yes*." in (await eve.click_button("Yes", card)).block_text
    await send_event(rig, eve, **left | {"type": "member_joined_channel"})
    assert await can_read()
    deactivated = {**slack.users[eve.id], "deleted": True}
    await send_event(rig, eve, type="user_change", user=deactivated)
    assert not await can_read()
    await send_event(rig, eve, type="user_change", user={**deactivated, "deleted": False})
    assert await can_read()


async def test_a_kick_just_after_a_poll_opens_takes_no_vote(
    slack: FakeSlack, rig: SlackRig, voters: tuple[SlackUser, SlackUser, SlackUser]
) -> None:
    """The last sync is older than the poll, but the event shows that she had the channel when the poll opened."""
    ana, _, eve = voters
    slack.private_channels = {CHANNEL}
    await rig.app.store.write(lambda tx: tx.exec(update(GroupChannel).values(checked_at=rig.app.clock.now())))
    await wait_for_card_edits(rig)
    await ana.run_command('poll open "Sell the hall?"')
    await send_event(rig, eve, type="member_left_channel", channel=CHANNEL, channel_type="G")

    assert "You voted *No*." in (await eve.run_command("vote P-2 no", f"D{eve.id}")).block_text


async def test_channel_id_change_keeps_group_cards_and_buttons(
    slack: FakeSlack, rig: SlackRig, voters: tuple[SlackUser, SlackUser, SlackUser]
) -> None:
    ana, ben, eve = voters
    card = get_poll_card(slack, "Adopt?")
    await eve.click_button("Yes", card)
    await send_event(rig, eve, type="member_left_channel", channel=CHANNEL, channel_type="G")
    for message in slack.messages:  # Slack now knows the messages only by the new channel id.
        message.channel = NEW_CHANNEL if message.channel == CHANNEL else message.channel
    slack.bot_channels = {NEW_CHANNEL}
    await send_event(rig, ana, type="channel_id_changed", old_channel_id=CHANNEL, new_channel_id=NEW_CHANNEL)
    assert "You voted *Yes*." in (await ben.click_button("Yes", card)).block_text
    await wait_for_card_edits(rig)
    assert read_turnout(card.block_text) == (2, 3)
    assert "no longer in the channel" in (await eve.run_command("member list", f"D{eve.id}")).block_text, (
        "the id change does not restore her access"
    )
    await send_event(rig, eve, type="member_joined_channel", channel=NEW_CHANNEL, channel_type="G")
    assert "Your vote has been changed to *No*" in (await eve.click_button("No", card)).block_text
    await ana.run_command('poll open "Next?"', NEW_CHANNEL)
    await wait_for_card_edits(rig)
    assert get_poll_card(slack, "Next?").channel == NEW_CHANNEL
    await send_event(rig, ana, type="member_joined_channel", channel=NEW_CHANNEL, channel_type="G", user=BOT_USER)


async def test_migrated_users_keep_their_membership_and_one_vote(
    slack: FakeSlack, rig: SlackRig, voters: tuple[SlackUser, SlackUser, SlackUser]
) -> None:
    ana, ben, eve = voters
    card = get_poll_card(slack, "Adopt?")
    for user in (ana, eve):
        await user.click_button("Yes", card)
    slack.migrated_ids = {user.id: f"W0{user.name.upper()}" for user in (ana, ben, eve)}
    slack.users |= {new: slack.users[old] | {"id": new} for old, new in slack.migrated_ids.items()}
    ana, ben, eve = (SlackUser(slack, rig.deliver, slack.migrated_ids[user.id], user.name) for user in (ana, ben, eve))
    await eve.run_command("member join")  # This happens before the migration event arrives.
    await eve.click_button("No", card)
    await wait_for_card_edits(rig)
    assert read_turnout(card.block_text) == (3, 4)
    await send_event(rig, ana, type="grid_migration_finished", enterprise_id="E0ALL")
    assert read_turnout(card.block_text) == (2, 3)
    assert "Your vote has been changed to *No*" in (await ana.click_button("No", card)).block_text
    assert "You have already voted *No*." in (await eve.click_button("No", card)).block_text
    assert "You voted *Yes*." in (await ben.click_button("Yes", card)).block_text


async def test_user_group_changes_update_voting_rights(slack: FakeSlack, rig: SlackRig) -> None:
    ana, ben, eve = (add_slack_user(slack, rig.deliver, name) for name in ("ana", "ben", "eve"))
    block_id = "stakeholders roles"
    assert all(block.get("block_id") != block_id for block in (await ana.open_modal("manage"))["blocks"]), (
        "the workspace has no user groups"
    )
    set_user_group(slack, "ngo", ben)
    modal = await ana.open_modal("manage")
    (field,) = (block for block in modal["blocks"] if block.get("block_id") == block_id)
    payload = ana.make_submission_payload(modal, {})
    payload["view"]["state"]["values"][block_id] = {"value": {"selected_options": field["element"]["options"]}}
    assert "2 people can vote." in (await ana.send_for_reply("interactive", payload)).block_text
    await ana.run_command('poll open "Adopt?"')
    await wait_for_card_edits(rig)
    card = get_poll_card(slack, "Adopt?")
    assert "You voted *Yes* (stakeholder group: ngo). You" in (await ben.click_button("Yes", card)).block_text
    assert "Only @ngo can vote in this group." in (await eve.click_button("Yes", card)).block_text
    await send_event(
        rig,
        ana,
        type="subteam_members_changed",
        subteam_id="S0NGO",
        added_users=[eve.id],
        removed_users=[ben.id],
    )
    assert "You voted *Yes* (stakeholder group: ngo). You" in (await eve.click_button("Yes", card)).block_text
    assert "changed to *No*" in (await ben.click_button("No", card)).block_text, "he keeps a vote that was open"
    await ana.run_command('poll open "Publish?"')
    await wait_for_card_edits(rig)
    assert (
        "You no longer have the role on your chat platform that is required to take part in"
        in (await ben.click_button("No", get_poll_card(slack, "Publish?"))).block_text
    )
    deleted = {"id": "S0NGO", "handle": "ngo", "date_delete": 1796115600}
    await send_event(rig, ana, type="subteam_updated", subteam=deleted)
    assert (
        "*The role @ngo has been deleted*\nThe 1 member who had this role can still vote."
        in (await ana.run_command("inbox")).block_text
    )


async def test_private_channel_requires_the_groups_read_scope(slack: FakeSlack, rig: SlackRig) -> None:
    slack.private_channels, slack.withheld_scopes = {CHANNEL}, {"groups:read"}
    await rig.workspaces.open()
    ana = add_slack_user(slack, rig.deliver, "ana")
    for line in ('group create "Tea"', "manage"):
        assert (
            "Convenor cannot see the members of this channel. Grant it this permission: groups:read."
            in (await ana.run_command(line)).block_text
        )
    assert "is ready" in (await ana.run_command('group create "Tea"', NEW_CHANNEL)).block_text, (
        "a public channel needs no member list"
    )
    settings: dict[str, Any] = {
        "SLACK_BOT_TOKEN": BOT_TOKEN,
        "CONVENOR_SLACK_API_URL": f"{slack.address}/api",
    }
    results = await SlackPlatform(Settings(**settings), {}, rig.app.clock).check(())
    assert any("lacks groups:read" in str(result) and "Reinstall" in str(result) for result in results)


async def test_token_from_before_the_reinstallation_gets_one_error(slack: FakeSlack, rig: SlackRig) -> None:
    slack.withheld_scopes = slack.scopes - {"chat:write"}
    slack.granted_scopes.add("channels:history")
    settings: dict[str, Any] = {
        "SLACK_BOT_TOKEN": BOT_TOKEN,
        "SLACK_SIGNING_SECRET": "secret",
        "CONVENOR_SLACK_API_URL": f"{slack.address}/api",
    }
    results = await SlackPlatform(Settings(**settings), {}, rig.app.clock).check(())
    (error,) = (result for result in results if result.remedy or "permissions" in result.subject)
    assert "Reinstall to Workspace" in str(error.remedy)
