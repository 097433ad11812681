"""Switching modules on in Slack."""

from tests.adapters.slack.fake_server import FakeSlack
from tests.adapters.slack.harness import SlackRig
from tests.adapters.slack.users import add_slack_user


async def test_modules_are_switched_on_in_a_modal_and_from_a_refusal(slack: FakeSlack, rig: SlackRig) -> None:
    ana = add_slack_user(slack, rig.deliver, "ana")
    await ana.run_command('group create "Tea"')
    await ana.run_command("group modules off:all")
    saved = await ana.submit_modal(await ana.open_modal("group modules"), {"on 1": "glossary"})
    assert "*Glossary* is now switched on" in saved.block_text
    modal = await ana.click_for_modal("Switch on", await ana.run_command('meeting schedule about:"Budget"'))
    assert "Budget" in (await ana.submit_modal(modal, {"when": "in 9 days"})).block_text
