"""One proposal goes from a draft, through an objection and an amendment, to a decision in each chat."""

from datetime import timedelta

from adapters.console.simulation import advance_clock
from bot.system import VirtualClock
from tests.adapters.discord.simulation import open_simulation
from tests.adapters.slack.harness import SlackRig
from tests.adapters.slack.users import CHANNEL, add_slack_user

CREATE = "group create name:Rural rules:majority stakeholders:none zone:UTC"
SHARE = 'poll open "Adopt the plan?" text:"Run three pilots." draft:yes'
OBJECT = 'object P-1 "We cannot staff three."'


async def test_draft_becomes_a_decision_in_slack(rig: SlackRig) -> None:
    async def advance(**duration: float) -> None:
        assert isinstance(rig.app.clock, VirtualClock)
        await advance_clock(rig.app.clock, rig.app.scheduler, timedelta(**duration))

    ana, ben, cleo = (add_slack_user(rig.slack, rig.deliver, name) for name in ("ana", "ben", "cleo"))
    await ana.run_command(CREATE)
    await ana.run_command(f"member add <@{ben.id}>, <@{cleo.id}>")
    shared = await ana.run_command(SHARE)
    await advance(minutes=1)
    posts = (post for post in rig.slack.messages if post.channel == CHANNEL and not post.visible_to)
    card = next(post for post in posts if "Run three pilots" in post.block_text)
    await ben.submit_modal(await ben.click_for_modal("Comment", card), {"text": "Good plan."})
    await ana.submit_modal(await ana.click_for_modal("Start voting", shared), {})
    await advance(minutes=1)
    await ben.click_button("Yes", card)
    await cleo.run_command(OBJECT)
    preview = await ana.submit_modal(await ana.click_for_modal("Edit", shared), {"text": "Run two pilots."})
    assert "Run ~three~ *two* pilots." in preview.block_text
    await ana.click_button("Publish", preview)
    await advance(days=1)
    notice = next(post for post in rig.slack.messages if post.channel == f"D{ben.id}" and "~three~" in post.block_text)
    await ben.click_button("Keep my vote", notice)
    await cleo.run_command("objection resolve O-2")
    await cleo.click_button("Yes", card)
    await advance(days=7)
    assert "Passed" in card.block_text
    assert "We cannot staff three" in (await ben.run_command("search cannot staff")).block_text


async def test_draft_becomes_a_decision_on_discord(pooled_database_url: str) -> None:
    async with open_simulation(pooled_database_url) as server:
        ana, ben, cleo = (server.add_user(name, can_manage_channels=name == "ana") for name in ("ana", "ben", "cleo"))
        await ana.run_line(CREATE)
        await ana.run_line(f"member add <@{ben.actor.id}>, <@{cleo.actor.id}>")
        shared = await ana.run_line(SHARE)
        await server.advance(minutes=1)
        await ben.submit_modal(await ben.click("Comment", server.get_message("Run three pilots")), text="Good plan.")
        await ana.submit_modal(await ana.click("Start voting", shared.data))
        await server.advance(minutes=1)
        await ben.click("Yes", server.get_message("Proposed by"))
        await cleo.run_line(OBJECT)
        preview = await ana.run_line('poll edit P-1 text:"Run two pilots."')
        preview = await ana.submit_modal(await ana.click("Keep editing", preview.data))
        assert "Run ~~three~~ **two** pilots" in preview.text
        await ana.click("Publish", preview.data)
        await server.advance(minutes=3)
        inbox = await ben.run_line("inbox")
        assert "~~three~~" in inbox.text
        ballot = await ben.click("Read and vote", inbox.data)
        await ben.click("Keep my vote", ballot.data)
        await cleo.run_line("objection resolve O-2")
        await cleo.click("Yes", server.get_message("Proposed by"))
        await server.advance(days=8)
        assert server.has_message("Passed")
        assert "We cannot staff three" in str((await ben.run_line("search cannot staff")).data)
