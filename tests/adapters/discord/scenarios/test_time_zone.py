"""Discord reports no time zone, so a reminder's receipt names the one that was assumed."""

from tests.adapters.discord.harness import DiscordHarness

NEW_MESSAGE = 4


async def test_member_confirms_the_assumed_zone_and_keeps_the_receipt(discord_bot: DiscordHarness) -> None:
    ana = discord_bot.add_user("ana", administrator=True)
    await ana.run_line('group create "Tea" zone:Zurich')
    receipt = await ana.run_command("remind", text="Call", when="tomorrow 9:00")
    assert "Zurich time" in receipt.text

    saved = await ana.submit_modal(await ana.click("Set time zone", receipt.data))

    assert (saved.callback_type, "has not moved" in saved.text) == (NEW_MESSAGE, True)
    assert "Zurich time" not in (await ana.run_command("remind", text="Write", when="tomorrow 9:00")).text
