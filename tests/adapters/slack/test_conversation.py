"""Tests of the greeting, mentions, reminders about messages and partners' hints."""

from datetime import timedelta

import pytest

from adapters.slack.gateway import SlackGateway
from adapters.slack.rate_limit import RateLimiter
from bot.addresses import AccountRef, ChannelRef
from bot.blocks import Paragraph
from bot.contracts.interactions import MessageContent, UserLocale
from bot.i18n import Code, Text
from bot.system import VirtualClock
from tests.adapters.slack.fake_server import BOT_USER, TEAM, FakeMessage, FakeSlack, Json
from tests.adapters.slack.harness import SlackRig
from tests.adapters.slack.users import CHANNEL, SlackUser, add_slack_user, make_picker_value


@pytest.fixture
async def ana(slack: FakeSlack, rig: SlackRig) -> SlackUser:
    slack.granted_scopes.add("channels:read")
    ana = add_slack_user(slack, rig.deliver, "ana")
    await ana.run_command('group create "Tea"')
    await ana.run_command("join government")
    return ana


def make_mention(user: SlackUser, text: str) -> Json:
    text = text.replace("@Convenor", f"<@{BOT_USER}>")
    return user.make_event_payload(type="app_mention", text=text, channel=CHANNEL, ts=user.slack.make_id("1."))


async def say(user: SlackUser, text: str) -> FakeMessage:
    return await user.send_for_reply("events_api", make_mention(user, text))


async def test_only_a_channel_without_a_group_is_greeted_and_only_once(rig: SlackRig, ana: SlackUser) -> None:
    for channel in (CHANNEL, "C0NEW", "C0NEW"):
        event = ana.make_event_payload(type="member_joined_channel", channel=channel, user=BOT_USER)
        await ana.send_payload("events_api", event)
        await rig.run_pending()
    assert [message.channel for message in rig.slack.messages if "Hello!" in message.text] == ["C0NEW"]


async def test_mention_is_answered_anywhere_in_a_sentence(ana: SlackUser) -> None:
    for text in ("@Convenor", "hi @Convenor :wave:", "@Convenor Hello!", "Bonjour @Convenor", "Is @Convenor any good?"):
        assert "Hello!" in (await say(ana, text)).block_text, text
    assert "Hello!" in (await ana.run_command("hi")).block_text
    for text in (
        "@Convenor, help",
        "Hey @Convenor: can you help please?",
        "help @Convenor",
        "I am lost, @Convenor help!",
    ):
        assert "`/wg poll" in (await say(ana, text)).block_text, text
    assert "poll posted" in (await say(ana, 'Hi @Convenor, please poll "Tea or coffee?"')).block_text
    assert "You voted" in (await say(ana, "@Convenor vote P-1 yes, thanks!")).block_text


async def test_hidden_vote_in_a_mention_gets_a_warning(ana: SlackUser) -> None:
    warning = "Everyone in this channel can read your message."
    await ana.run_command('poll "Tea?"')
    assert warning not in (await ana.run_command("vote P-1 yes")).block_text
    assert warning in (await say(ana, "@Convenor vote P-1 no")).block_text
    offer = await say(ana, "@Convenor vote P-9 yes")
    assert warning in (await ana.click_button("Vote", offer)).block_text


async def test_talk_about_a_command_changes_nothing_unseen(ana: SlackUser) -> None:
    await ana.run_command('action add "Book a room" due:friday')
    question = await say(ana, "When you have finished, type @Convenor action done A-1")
    assert "Book a room" in (await ana.run_command("action list")).block_text
    assert "Completed:" in (await ana.click_button(question.buttons[0]["text"]["text"], question)).block_text


async def test_bots_get_no_answer(rig: SlackRig) -> None:
    robot = add_slack_user(rig.slack, rig.deliver, "robot", is_bot=True)
    await robot.send_payload("events_api", make_mention(robot, "@Convenor hi"))
    await rig.listeners.close()
    assert not rig.slack.messages


async def test_reminders_link_to_their_message_or_thread(rig: SlackRig, ana: SlackUser) -> None:
    shortcut = ana.make_shortcut_payload("reminder add", FakeMessage("C0OTHER", "1.1", "Read this.\n" * 99, []))
    shortcut["message"]["team"] = "T0PARTNER"
    await ana.submit_modal(await ana.send_for_modal("interactive", shortcut), {"when": make_picker_value(1)})
    form = await ana.click_for_modal("Open form", await ana.mention_bot("remind me tomorrow", thread="1.2"))
    assert "Follow up on this message" in (await ana.submit_modal(form, {})).block_text
    assert rig.slack.list_calls("chat.getPermalink")[-1]["message_ts"] == "1.2"
    assert isinstance(rig.app.clock, VirtualClock)
    rig.app.clock.advance(timedelta(days=2))
    await rig.run_pending()
    sent = "".join(message.block_text for message in rig.slack.messages if message.channel == f"D{ana.id}")
    assert "/archives/C0OTHER/p1|Original message>" in sent
    assert "/archives/C0TEA/p1|Original message>" in sent


async def test_channel_mentions_stay_readable_and_private_names_are_not_saved(slack: FakeSlack, ana: SlackUser) -> None:
    slack.channel_details = {CHANNEL: {"name": "tea"}, "C012345678": {"name": "layoffs", "is_private": True}}
    reply = await say(ana, f'@Convenor remind "Post in <#{CHANNEL}|> and <#C012345678>" tomorrow to:<#{CHANNEL}>')
    assert "Group reminder set for" in reply.block_text
    assert "Post in #tea and <#C012345678>" in reply.block_text


async def test_partners_are_shown_mentions(rig: SlackRig, ana: SlackUser) -> None:
    fay = add_slack_user(rig.slack, rig.deliver, "fay", team_id="T0PARTNER")
    reply = await say(fay, "@Convenor help")
    assert "`@Convenor poll" in reply.block_text
    assert "/wg" not in reply.block_text

    rig.slack.channel_details["C0SHARED"] = {"is_ext_shared": True}
    content = MessageContent((Paragraph(Text("{hint}", hint=Code("/inbox"))),), UserLocale())
    for channel, hint in (
        (ChannelRef("slack", TEAM, CHANNEL), "`/wg inbox`"),
        (ChannelRef("slack", TEAM, "C0SHARED"), "`@Convenor inbox`"),
        (ChannelRef.for_private_conversation(AccountRef("slack", TEAM, fay.id)), "`@Convenor inbox`"),
    ):
        await SlackGateway(rig.workspaces, RateLimiter(0.0)).post(channel, content)
        assert rig.slack.messages[-1].block_text == hint
