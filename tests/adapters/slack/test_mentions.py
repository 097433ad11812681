"""Tests that a member whom Slack's direct messages do not reach is mentioned."""

from datetime import timedelta

from bot.system import VirtualClock
from tests.adapters.slack.fake_server import FakeSlack, InjectedFault
from tests.adapters.slack.harness import SlackRig
from tests.adapters.slack.users import add_slack_user


async def test_refused_direct_message_becomes_a_mention_at_once(slack: FakeSlack, rig: SlackRig) -> None:
    ana = add_slack_user(slack, rig.deliver, "ana")
    ben = add_slack_user(slack, rig.deliver, "ben")
    await ana.run_command('group create "Tea"')
    assert "Notify me privately" not in str((await ben.run_command("member join government")).buttons)
    await ana.run_command('action add "Tell &lt;!channel&gt;" who:<@U0BEN>')
    await rig.run_pending()
    slack.faults["chat.postMessage"].append(InjectedFault(error="messages_tab_disabled"))
    clock = rig.app.clock
    assert isinstance(clock, VirtualClock)
    clock.advance(timedelta(minutes=2))
    await rig.run_pending()
    post = slack.messages[-1]
    assert (post.is_channel_post, post.in_channel, post.edits) == (True, True, 0)
    assert post.block_text.startswith("*Tell")
    assert post.block_text.endswith("<@U0BEN>")
    assert "<!channel>" not in f"{post.text} {post.blocks}"
    assert "Tell" in (await ben.click_button("My inbox", post)).block_text
    assert "once a day" in (await ben.click_button("Notify me privately", post)).block_text
