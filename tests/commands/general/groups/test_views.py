"""Views of the `/manage` pages and of a member's own membership."""

from __future__ import annotations

from bot.models.interactions import Form, Reply
from tests.support import expected_views, new_features
from tests.support.expected_views import as_in_book, menu_of_languages, written
from tests.support.harness import World
from tests.support.scenarios.new_groups import formed
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, seated


def read(world: World) -> list[str]:
    """Return the last reply in the notation of the expected views."""
    assert isinstance(world.answer, Reply)
    return written(world.answer)


async def test_the_menu_leads_to_each_page(world: World) -> None:
    (ana,) = world.people("Ana")
    await ana.says('/group create "Tea"')
    await ana.says("/manage")
    assert isinstance(world.answer, Reply)
    as_in_book("manage", new_features.without_their_entries(world.answer), group="Tea")
    await ana.presses("Channels")
    assert read(world) == [
        "# Channels",
        "#main (Console)",
        "Polls and results appear in each of them.",
        "[[Remove a channel|#main (Console)]]",
    ]


async def test_people(world: World) -> None:
    ana, ben, _ = await seated(world, Ana=GOVERNMENT, Ben=GOVERNMENT, Chloé=CIVIL)
    await ana.says("/member role @Chloé facilitator")
    await ana.says("/manage people")
    names = {
        "12 members": "3 members",
        "Ana (coordinator), Hla, Kofi": "Ana (coordinator), Ben",
        "Chloé (facilitator), , Maya": "Chloé (facilitator)",
        "**Youth:** , Noor": "",
        "Ana; Ben; Chloé; Fay; Hla; Kofi; Maya; Noor": "Ana; Ben; Chloé",
    }
    as_in_book("people", world.answer, who2="Chloé", who="", who3="", change=names)
    await ana.presses("Chloé")
    as_in_book("member-one", world.answer, who2="Chloé", seat="civil society", closed="Tue 1 Dec")
    await ben.says("/member list")
    assert isinstance(world.answer, Reply)
    assert not any("Add people" in line for line in written(world.answer))
    await ben.says("/member show")
    as_in_book("my-membership", world.answer, group="Tea", seat="government")


async def test_rules_are_changed_at_once_and_later_by_a_poll(world: World) -> None:
    (ana,) = await seated(world, Ana=GOVERNMENT)
    await formed(world)
    await ana.says("/manage rules")
    as_in_book("rules", world.answer, closed="Tue 1 Dec", change={"Version 2": "Version 1"})
    await ana.says("/group charter preset:consent")
    shown = world.answer
    assert isinstance(shown, Reply)
    menu = next(line for line in written(shown) if line.startswith("[[Other rules|"))
    as_in_book(
        "rules-other",
        shown,
        change={next(line for line in expected_views.surfaces()["rules-other"].lines if "[[" in line): menu},
    )
    assert (await ana.presses("Use these rules")).ok
    assert isinstance(world.answer, Reply)
    assert written(world.answer) == [
        "# Consent",
        "Members vote on this for 7 days. Half of them must take part.",
        "[Ask the group] [Keep our rules]",
    ]


async def test_settings(world: World) -> None:
    (ana,) = world.people("Ana")
    await ana.says('/group create "Tea" zone:Nairobi')
    await ana.says("/manage reminders")
    as_in_book("group-settings", world.answer)
    assert not (await ana.presses("Change settings")).ok
    form = world.answer
    assert isinstance(form, Form)
    as_in_book(
        "group-settings-window",
        form,
        change={"English; French": menu_of_languages()},
    )
    assert [field.value for field in form.fields][:3] == ["Tea", "en", "Nairobi"]
    values = {field.name: field.value for field in form.fields}
    assert (await ana.fills(form, **values | {"name": "Tea WG"})).ok
    assert isinstance(world.answer, Reply)
    assert written(world.answer) == ["**Saved:** Name: Tea WG", "[Undo]"]


async def test_a_group_shows_what_it_is(world: World) -> None:
    ana, _ = await seated(world, Ana=GOVERNMENT, Fay=GOVERNMENT)
    await ana.says("/member role @Fay facilitator")
    await ana.says('/action add "Wash"')
    await ana.says("/group show")
    numbers = {"12 members": "2 members", "2 polls and 5 actions": "1 action"}
    as_in_book("group", world.answer, group="Tea", who2="Fay", change=numbers)
