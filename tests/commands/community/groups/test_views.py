"""Views of the `/manage` pages and of a member's own membership."""

from __future__ import annotations

from bot.contracts.interactions import Form, Reply
from tests.support.chat import expected_views
from tests.support.chat.expected_views import assert_matches_view, format_language_menu, render_notation
from tests.support.docs import new_features
from tests.support.harness import World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, create_group
from tests.support.scenarios.new_groups import activate_group


def render_last_reply(world: World) -> list[str]:
    """Return the last reply in the notation of the expected views."""
    assert isinstance(world.last_response, Reply)
    return render_notation(world.last_response)


async def test_manage_menu_leads_to_the_channels_page(world: World) -> None:
    (ana,) = world.get_actors("Ana")
    await ana.send('/group create "Tea"')
    await ana.send("/manage")
    assert isinstance(world.last_response, Reply)
    assert_matches_view("manage", new_features.remove_new_menu_options(world.last_response), group="Tea")
    await ana.click("Channels")
    assert render_last_reply(world) == [
        "# Channels",
        "#main (Console)",
        "Polls and results are posted in each of these channels.",
    ]


async def test_member_pages_match_expected_views(world: World) -> None:
    ana, ben, _ = await create_group(world, members={"Ana": GOVERNMENT, "Ben": GOVERNMENT, "Chloé": CIVIL})
    await ana.send("/member role @Chloé facilitator")
    await ana.send("/manage people")
    names = {
        "12 members": "3 members",
        "Ana (coordinator), Hla, Kofi": "Ana (coordinator), Ben",
        "Chloé (facilitator), , Maya": "Chloé (facilitator)",
        "**Youth:** , Noor": "",
        "Ana; Ben; Chloé; Fay; Hla; Kofi; Maya; Noor": "Ana; Ben; Chloé",
        "Ana, Ben, Chloé, Fay, Hla, Kofi, Maya, Noor": "Ana, Ben, Chloé",
    }
    assert_matches_view("people", world.last_response, who2="Chloé", who="", who3="", replacements=names)
    await ana.click("Chloé")
    assert_matches_view("member-one", world.last_response, who2="Chloé", seat="civil society", closed="Tue 1 Dec")
    await ben.send("/member list")
    assert isinstance(world.last_response, Reply)
    assert not any("Add people" in line for line in render_notation(world.last_response))
    await ben.send("/member show")
    assert_matches_view("my-membership", world.last_response, group="Tea", seat="government")


async def test_charter_pages_offer_a_vote_once_the_group_is_established(world: World) -> None:
    (ana,) = await create_group(world, members={"Ana": GOVERNMENT})
    await activate_group(world)
    await ana.send("/manage rules")
    assert_matches_view("rules", world.last_response, closed="Tue 1 Dec", replacements={"Version 2": "Version 1"})
    await ana.send("/charter show preset:consent")
    shown = world.last_response
    assert isinstance(shown, Reply)
    menu = next(line for line in render_notation(shown) if line.startswith("[[Browse other rules|"))
    assert_matches_view(
        "rules-other",
        shown,
        replacements={next(line for line in expected_views.load_expected_views()["rules-other"] if "[[" in line): menu},
    )
    await ana.click("Use these rules")
    assert isinstance(world.last_response, Reply)
    assert render_notation(world.last_response) == [
        "# Consent",
        "Members will have 7 days to vote on this change. At least half of them must take part.",
        "[Put to a vote] [Keep current rules]",
    ]


async def test_settings_page_and_form_match_expected_views(world: World) -> None:
    (ana,) = world.get_actors("Ana")
    await ana.send('/group create "Tea" zone:Nairobi')
    await ana.send("/manage settings")
    assert_matches_view("group-settings", world.last_response)
    await ana.click("Change settings", expect="refusal")
    form = world.last_response
    assert isinstance(form, Form)
    assert_matches_view(
        "group-settings-window",
        form,
        replacements={"English; French": format_language_menu()},
    )
    assert [field.value for field in form.fields][:3] == ["Tea", "en", "Nairobi"]
    values = {field.name: field.value for field in form.fields}
    await ana.submit_form(form, **values | {"name": "Tea WG"})
    assert isinstance(world.last_response, Reply)
    assert render_notation(world.last_response) == ["**Saved:** Name: Tea WG", "[Undo]"]


async def test_group_page_matches_expected_view(world: World) -> None:
    ana, _ = await create_group(world, members={"Ana": GOVERNMENT, "Fay": GOVERNMENT})
    await ana.send("/member role @Fay facilitator")
    await ana.send('/action add "Wash"')
    await ana.send("/group show")
    numbers = {"12 members": "2 members"}
    assert_matches_view("group", world.last_response, group="Tea", who2="Fay", replacements=numbers)
