"""Tests of the command picker, and of the ways to every command that it does not list."""

import pytest

from tests.adapters.discord.native_commands import TYPED_PATHS
from tests.adapters.discord.simulation import Member, SimulatedResponse, Simulation
from tests.adapters.discord.users import get_select
from tests.support.chat.parsing import SIGNATURES


async def search_commands(member: Member, text: str) -> list[str]:
    return [choice["value"] for choice in await member.autocomplete("convenor", "command", text)]


def list_entries(menu: SimulatedResponse) -> list[str]:
    return [option["label"] for option in get_select(menu.data)["options"]]


@pytest.fixture
async def ben(simulation: Simulation, ana: Member) -> Member:
    """A member of the group who has no Discord permissions."""
    ben = simulation.add_user("ben")
    await ben.run_command("join", stakeholder="civil society")
    return ben


async def test_members_see_at_most_forty_rows_and_only_setup_is_hidden(ana: Member, ben: Member) -> None:
    rows = ben.actor.available_commands(ben.channel)
    assert len(rows) <= 40
    assert {*ana.actor.available_commands(ana.channel)} - {*rows} == {"setup"}


async def test_every_typed_command_is_suggested(ana: Member) -> None:
    for path in TYPED_PATHS:
        assert (await search_commands(ana, path))[0] == SIGNATURES[path].command.get_usage_name()


async def test_suggestions_follow_roles_and_modules(ana: Member, ben: Member) -> None:
    assert "group close" in await search_commands(ana, "close")
    assert "group close" not in await search_commands(ben, "close")
    assert "glossary add" in await search_commands(ana, "gloss")
    assert "Glossary term" in list_entries(await ana.run_command("new"))
    await ana.run_line("group modules off:glossary")
    assert await search_commands(ana, "gloss") == []
    assert "Glossary term" not in list_entries(await ana.run_command("new"))


async def test_names_and_descriptions_are_searched_in_the_readers_language(ana: Member) -> None:
    assert (await search_commands(ana, "poll deadline"))[0] == "poll extend"
    await ana.run_line("settings language:fr")
    assert (await search_commands(ana, "scrutin clore"))[0] == "poll close"
    assert "settings" in await search_commands(ana, "fuseau")


async def test_first_suggestion_keeps_the_arguments_of_a_whole_line(ana: Member) -> None:
    for line in ("poll close P-1", "poll remind open", 'poll "Tea?" quorum:3'):
        assert (await search_commands(ana, line))[0] == line
    assert await search_commands(ana, f'poll "{"Tea? " * 30}"') == []


async def test_direct_message_suggests_commands_and_asks_for_the_group(simulation: Simulation, ana: Member) -> None:
    ana.channel = simulation.env.guild.create_text_channel("coffee")
    await ana.run_command("setup", name="Coffee")
    assert (await ana.actor.user.autocomplete("convenor", "command", "group clo"))[0]["value"] == "group close"
    asked = await ana.run_command("poll open", question="Milk?", private=True)
    await ana.click("Coffee", asked.data)
    assert simulation.has_message("Milk?", ana.channel)
    asked = await ana.run_command("new", private=True)
    assert "in Tea?" in (await ana.click("Tea", asked.data)).text


async def test_verbs_and_entries_that_create_always_open_a_form(ana: Member) -> None:
    await ana.run_command("action add", text="Buy tea")
    await ana.run_line("meet friday 14:00")
    for path in ("action add", "meeting schedule", "liaison send"):
        assert (await ana.run_line(path)).fields
    menu = await ana.run_command("new")
    assert {"Quick poll", "Vote", "Find a time", "Action item", "Reminder", "Meeting"} <= {*list_entries(menu)}
    for label in list_entries(menu):
        assert (await ana.select_options(label, on=menu.data)).fields


async def test_settings_lead_to_privacy_tokens_and_leaving(ben: Member) -> None:
    assert list_entries(await ben.run_command("settings")) == ["My data", "API tokens", "Leave group"]


async def test_facilitator_without_discord_permissions_completes_a_turn(
    simulation: Simulation, ana: Member, ben: Member
) -> None:
    cho = simulation.add_user("cho")
    await ana.run_command("member add", who=cho, stakeholder="technical community")
    assert "Only a facilitator" in (await ben.run_command("manage")).text
    outcomes: list[tuple[str, str]] = []
    simulation.app.engine.on_command_handled = lambda path, outcome, seconds: outcomes.append((path, outcome))
    await ana.run_command(
        "rotation create", role="facilitator", every="every wednesday", pool=f"{ben.actor.mention}, {cho.actor.mention}"
    )
    await ben.run_line("rotation accept")
    await simulation.advance(days=1, hours=6)
    entries = list_entries(await ben.run_command("manage"))
    assert "People" in entries
    assert "Close group" not in entries

    await ana.run_command("poll open", question="Adopt the draft?", closes="friday", threshold="2/3")
    await ben.run_command("poll extend", poll="P-1", until="monday", reason="A holiday")
    await cho.run_command("object", poll="P-1", text="It leaves out the islands")
    await ben.run_line('objection respond O-1 "Section 2 names them" resolution:changed')
    await cho.run_line("objection resolve O-1")
    await simulation.advance(days=1)
    await ben.run_line("poll remind P-1")
    for member in (ana, ben, cho):
        await member.run_command("vote", poll="P-1", choice="yes")
    await ben.run_command("poll close", poll="P-1")
    await ben.run_command("action add", text="Publish it", who=cho, due="friday", decision="D-1")
    await cho.run_command("action done", action="A-1")
    await cho.run_line("rotation accept")
    await simulation.advance(days=7)
    assert list_entries(await cho.run_command("manage")) == entries
    assert [(path, outcome) for path, outcome in outcomes if outcome != "ok"] == []
    assert "Only a facilitator" in (await ben.run_command("manage")).text
    assert not simulation.has_message("/wg")


async def test_arguments_can_be_typed_after_a_picked_suggestion(ana: Member) -> None:
    picked, *_ = await ana.autocomplete("convenor", "command", "action add")
    assert "**Buy tea**" in (await ana.run_line(f'{picked["name"]} "Buy tea"')).text


async def test_help_says_how_to_run_unlisted_commands(ana: Member) -> None:
    assert "does not list, use </convenor:" in (await ana.run_command("help", topic="poll")).text


async def test_decisions_and_public_calls_need_no_row(simulation: Simulation, ana: Member, ben: Member) -> None:
    await ana.run_command("poll open", question="Adopt the draft?", closes="in 1 hour")
    for member in (ana, ben):
        await member.run_command("vote", poll="P-1", choice="yes")
    await simulation.advance(hours=2)
    decisions = await ben.run_command("decision list")
    assert "D-1" in (await ben.select_options("Adopt the draft?", on=decisions.data)).text
    assert "Adopt the draft?" in (await ben.run_line("decision show D-1")).text
    assert await search_commands(ana, "consensus") == ["consensus"]
    await ana.run_line("group settings public:yes")
    await simulation.advance(days=2)
    form = await ana.select_options("Public comment", on=(await ana.run_command("new")).data)
    assert "Open for comments" in str((await ana.submit_modal(form, question="Which districts?")).data)
