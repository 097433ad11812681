"""Switching modules on in Discord."""

from tests.adapters.discord.simulation import Simulation


async def test_modules_are_switched_on_in_a_modal_and_from_a_refusal(simulation: Simulation) -> None:
    ana = simulation.add_user("ana", can_manage_channels=True)
    await ana.run_command("setup", name="Tea")
    await ana.run_line("group modules off:all")
    saved = await ana.submit_modal(await ana.run_line("group modules"), **{"on 1": "glossary"})
    assert "**Glossary** is now switched on" in saved.text
    refusal = await ana.run_line("meet about:Budget")
    modal = await ana.click("Switch on", refusal.data)
    assert "Budget" in (await ana.submit_modal(modal, when="in 9 days")).text
