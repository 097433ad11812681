"""Tests for confirmations, undo, command menus and command aliases in Slack."""

import pytest

from tests.adapters.slack.fake_server import FakeSlack
from tests.adapters.slack.harness import SlackRig
from tests.adapters.slack.users import CHANNEL, SlackUser, add_slack_user


@pytest.fixture
async def ana(slack: FakeSlack, rig: SlackRig) -> SlackUser:
    ana = add_slack_user(slack, rig.deliver, "ana")
    await ana.run_command('group create "Tea"')
    await ana.run_command("join government")
    return ana


async def test_menu_runs_commands_and_asks_for_confirmation(ana: SlackUser) -> None:
    menu = await ana.run_command("manage")
    assert menu.block_text.startswith("Manage Tea")
    assert (await ana.select_option("People", menu)).block_text.startswith("1 member")
    confirmation = await ana.select_option("Close group", menu)
    assert "This cannot be undone." in confirmation.block_text
    assert [button["style"] for button in confirmation.buttons if "style" in button] == ["danger"]
    assert "has changed nothing" in (await ana.click_button("Keep it", confirmation)).text
    assert "Tea has been closed." in (await ana.click_button("Close group", confirmation)).text
    assert "that answer still stands" in (await ana.click_button("Keep it", confirmation)).text


async def test_confirmation_after_a_modal_has_buttons(ana: SlackUser) -> None:
    error_reply = await ana.run_command(f"group close {'x' * 1001}")
    view = await ana.click_for_modal("Edit", error_reply)
    confirmation = await ana.submit_modal(view, {"reason": "The report is out."})
    assert "Tea has been closed." in (await ana.click_button("Close group", confirmation)).text


async def test_undo_works_as_button_and_as_command(ana: SlackUser) -> None:
    await ana.run_command('action "Buy tea"')
    done = await ana.run_command("A-1 done")
    assert "Undone. Buy tea is as it was before." in (await ana.click_button("Undo", done)).text
    await ana.run_command("action A-1 done")
    assert (await ana.run_command("undo confirmed:yes")).text.startswith("Undone. Buy tea is as it was before.")


async def test_aliases_work_after_the_wg_prefix(ana: SlackUser) -> None:
    await ana.run_command('poll "Tea?"')
    assert "You voted Yes." in (await ana.run_command("vote P-1 yes")).text
    assert (await ana.run_command("p1")).block_text.startswith("Tea?")
    view = await ana.open_modal("poll Shall we meet?")
    assert "Shall we meet?" in str(view["blocks"])


async def test_reply_to_a_nested_modal_goes_to_the_channel(ana: SlackUser) -> None:
    await ana.run_command('poll "Tea?" friday')
    await ana.run_command("vote P-1 yes")
    view = await ana.click_for_modal("Add reason", await ana.run_command("poll P-1"))
    saved = await ana.submit_modal(view, {"reason": "I am thirsty."})
    assert (saved.channel, saved.text) == (CHANNEL, "Saved: “I am thirsty.”")


async def test_reply_to_a_home_tab_modal_stays_in_the_modal(slack: FakeSlack, ana: SlackUser) -> None:
    view = await ana.click_for_modal("Add action item", await ana.open_home_as_message())
    ack = await ana.submit_for_ack(view, {"text": "Buy tea"})
    assert "*Buy tea*" in str(ack["view"])
    await slack.wait_until(lambda: "1 open" in str(slack.home_tabs.get(ana.id)), "the refreshed Home tab")
