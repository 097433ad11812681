"""Creating, configuring and closing groups, and the powers of workspace administrators."""

from __future__ import annotations

from dataclasses import replace

import pytest

from adapters.web.routes.public import Pages
from bot.engine.platform import HttpRequest
from bot.errors import ErrorCode
from bot.models.interactions import Form, PlatformInfo
from storage.groups import groups
from storage.session import UnitOfWork
from tests.support.harness import Actor, Heard, World
from tests.support.scenarios.new_groups import group_here, tea

USUAL = ["government", "private sector", "civil society", "technical community"]


async def stakeholders(world: World) -> list[str]:
    return await world.reads(
        lambda tx: [stakeholder.name for stakeholder in groups.list_open_stakeholders(tx, group_here(tx))]
    )


async def says_as(actor: Actor, line: str, channel: str = "#main", **known: object) -> Heard:
    """Send a command with some of the platform's facts about the caller overridden."""
    request = actor.request(line, channel)
    platform_info: PlatformInfo = replace(request.known, **known)  # type: ignore[arg-type]
    return Heard(await actor.world.stage.asks(actor.name, replace(request, known=platform_info)))


# Creating


async def test_a_typed_line_starts_a_group_with_the_usual_stakeholder_groups(world: World) -> None:
    ana = world.person("ana")
    created = await ana.says('/group create "Internet Access WG" zone:Nairobi')
    assert created.ok
    assert "Internet Access WG is ready." in created.text
    assert "Time zone: Nairobi. Language: English." in created.text
    assert "Internet Access WG decides here" in created.post()
    assert await stakeholders(world) == USUAL
    assert "1 member decides by simple majority." in (await world.person("ben").says("/group show")).text
    audit_log = (await ana.says("/record show")).text
    assert "Group started: ana" in audit_log


async def test_the_rules_say_whether_there_are_stakeholder_groups(world: World) -> None:
    ana, ben = world.people("ana", "ben")
    await ana.says('/group create "Tea" rules:consent')
    assert await stakeholders(world) == []
    assert "decides by consent" in (await ana.says("/group show")).text
    assert "Welcome to Tea." in (await ben.presses("Join")).text
    await ana.says('/group create "Standards" stakeholders:"users | vendors" rules:majority', "#standards")
    assert "Users" in (await ana.says("/join", "#standards")).text


async def test_language_and_time_zone_come_from_the_founders_profile(world: World) -> None:
    ana = world.person("ana")
    created = await says_as(ana, '/group create "Accès"', timezone="Africa/Dakar", locale="fr-FR")
    assert "Dakar" in created.text
    assert "français" in created.text
    assert "société civile" in await stakeholders(world)
    assert (await world.person("ben").says("/member join societe")).ok


async def test_where_the_platform_tells_no_time_zone_the_window_asks_for_the_city(world: World) -> None:
    ana = world.person("ana")
    request = ana.request("/manage")
    form = await world.sends(replace(request, known=replace(request.known, zone="")))
    assert [field.name for field in form.fields] == ["name", "rules", "zone", "turnout"]  # type: ignore[union-attr]


async def test_a_group_that_cannot_be_is_not_begun(world: World) -> None:
    ana = world.person("ana")
    for line, code, expected in [
        ("/group create", ErrorCode.INCOMPLETE, "Set up this channel"),
        (f"/group create {'x' * 81}", ErrorCode.MALFORMED, "80"),
        ('/group create "\u0301"', ErrorCode.MALFORMED, "letters or numbers"),
        ("/group create Tea zone:CET", ErrorCode.MALFORMED, "CET"),
        ("/group create Tea zone:naroibi", ErrorCode.MALFORMED, "Africa/Nairobi"),
        ("/group create Tea language:klingon", ErrorCode.MALFORMED, "I speak English, "),
        ('/group create "Tea" stakeholders:"a | A"', ErrorCode.MALFORMED, "twice"),
        ('/group create "Tea\x07"', ErrorCode.MALFORMED, "control characters"),
    ]:
        rejected = await ana.says(line)
        assert rejected.why is code, line
        assert expected in rejected.text
        assert (await ana.says("/group show")).why is ErrorCode.NOT_FOUND


async def test_one_channel_has_one_group_and_one_name_means_one(world: World) -> None:
    ana, ben = await tea(world), world.person("ben")
    taken = await ben.says('/group create "Coffee"')
    assert taken.text == "Tea WG meets in this channel. Start yours in another one."
    assert (await ben.says('/group create "TÉA  wg"', "#other")).why is ErrorCode.MALFORMED
    assert (await ana.whispers('/group create "Tea"')).why is ErrorCode.CONFLICT


async def test_who_cannot_manage_the_channel_starts_no_group(world: World) -> None:
    ben = world.person("ben")
    for line in ('/group create "Tea"', "/manage"):
        rejected = await says_as(ben, line, can_create_group=False)
        assert rejected.why is ErrorCode.NOT_ALLOWED
        assert "Only people who can manage this channel" in rejected.text
    assert "Start a group" not in (await says_as(ben, "/group show", can_create_group=False)).text


async def test_undo_closes_it_until_somebody_has_joined(world: World) -> None:
    ana, ben = world.people("ana", "ben")
    await ana.says('/group create "Tea"')
    assert (await ana.presses("Undo")).ok
    assert (await ana.says('/group create "Coffee"')).ok
    await ben.says("/join government")
    late = await ana.presses("Undo")
    assert late.text.startswith("Too late to undo this.")
    response = await ana.presses("Close group")
    assert response.why is ErrorCode.INCOMPLETE, "it asks first"


# Workspace administrators


async def test_an_administrator_frees_a_channel_in_the_open(world: World) -> None:
    ana, boss = await tea(world), world.person("boss")
    assert (await boss.says("/group home remove")).why is ErrorCode.NOT_ALLOWED
    freed = await says_as(boss, "/group home remove", is_admin=True)
    assert freed.ok
    assert freed.post() == "Tea WG no longer meets here. boss, an administrator, freed this channel."
    assert (await boss.says('/group create "Coffee"')).ok
    assert (await ana.says('/group home add group:"Tea WG"', "#elsewhere")).ok
    assert (
        "Channel freed by an administrator: somebody" in (await ana.says("/record show", "#elsewhere")).text
    )


async def test_an_administrator_appoints_a_coordinator_in_the_open_and_nothing_else(world: World) -> None:
    ana = await tea(world)
    ben, boss = world.people("ben", "boss")
    await ben.says("/join government")
    menu = await says_as(boss, "/manage", is_admin=True)
    assert menu.text.split()[:3] == ["Manage", "Tea", "WG"]
    assert "[1] People  [2] Channels" in menu.text
    rejected = await says_as(boss, "/member role @ben facilitator", is_admin=True)
    assert rejected.why is ErrorCode.NOT_ALLOWED
    for line in (
        '/member remove @ben "x"',
        "/group set name:Mine",
        "/group home add",
        "/group close sure:yes",
    ):
        assert not (await says_as(boss, line, is_admin=True)).ok, line
    assert (
        "only if none is left"
        in (await says_as(boss, "/member role @ben coordinator", is_admin=True)).text
    )
    await ana.leaves()
    appointed = await says_as(boss, "/member role @ben coordinator", is_admin=True)
    assert appointed.post() == "ben coordinates Tea WG now. boss, an administrator, decided this."
    assert (await ben.says("/group set name:Ours")).ok


# Settings


@pytest.mark.parametrize(
    "setting",
    ["name:Coffee", "zone:Paris", "language:fr", "joining:approved", "speakers:asked", "about:Beans"],
)
async def test_undo_restores_the_old_value_of_a_setting(world: World, setting: str) -> None:
    def read_settings(tx: UnitOfWork) -> dict[str, object]:
        return groups.get_row(tx, 1).model_dump(exclude={"audit_seq", "audit_hash", "last_entry_at"})

    ana = await tea(world)
    await ana.says("/group set about:Leaves")
    before = await world.app.store.read(read_settings)
    await ana.says(f"/group set {setting}")
    assert await world.app.store.read(read_settings) != before
    assert (await ana.says("/undo")).ok
    assert await world.app.store.read(read_settings) == before


async def test_settings_are_changed_and_taken_back(world: World) -> None:
    ana = await tea(world)
    changed = await ana.says("/group set zone:Paris joining:approved")
    assert changed.text.startswith("Saved: Time zone: Paris\nJoining: a coordinator lets people in")
    assert (await ana.presses("Undo")).ok
    assert "Time zone: UTC" in (await ana.says("/group set")).text
    rejected = await ana.says("/group set name:Coffee zone:nowhere")
    assert rejected.why is ErrorCode.MALFORMED
    assert "Tea WG" in (await ana.says("/group show")).text, "all or nothing"
    unclear = await ana.says("/group set name Coffee zone Paris")
    assert unclear.why is ErrorCode.INCOMPLETE


async def test_stakeholder_groups_are_replaced_renamed_and_never_lost(world: World) -> None:
    ana = await tea(world)
    ben = world.person("ben")
    await ben.says("/join government")
    rejected = await ana.says('/group set stakeholders:"users | vendors"')
    assert rejected.why is ErrorCode.MALFORMED
    assert "1 person" in rejected.text
    assert (await ana.says('/group set stakeholders:"government > states | users"')).ok
    assert "represent: states" in (await ben.says("/member show")).text
    assert (await world.person("cleo").says("/join private sector")).why is ErrorCode.NOT_FOUND
    # A stakeholder group that was removed can be added again.
    assert (await ana.says('/group set stakeholders:"states | users | private sector"')).ok
    assert (await world.person("cleo").says("/join private sector")).ok


async def test_a_group_can_do_without_stakeholder_groups(world: World) -> None:
    ana = await tea(world)
    assert (await ana.says("/group set stakeholders:none")).text == "Saved: Stakeholder groups: none"
    assert await stakeholders(world) == []
    assert (await ana.says('/group set stakeholders:"users | vendors"')).ok
    await ana.says("/group set")
    await ana.presses("Change settings")
    form = world.answer
    assert isinstance(form, Form)
    filled = {field.name: field.value for field in form.fields}
    assert (await ana.fills(form, **{**filled, "stakeholders": ""})).ok
    assert await stakeholders(world) == []


async def test_a_public_page_is_announced_two_days_before(world: World) -> None:
    ana = await tea(world)
    await ana.says("/group set")
    assert (await ana.presses("Public page")).why is ErrorCode.INCOMPLETE
    form = world.answer
    published = await ana.fills(form, address="tea")  # type: ignore[arg-type]
    assert published.text.startswith("Saved: Public page: tea, from Thu 3 Dec")
    assert "From Thu 3 Dec, everybody on the web can read" in published.post()
    assert "leaves, from Thu 3 Dec" in (await ana.says("/group set address:leaves")).text
    await ana.says("/group set")
    assert "stays hidden" in (await ana.presses("Public page")).text
    assert (await ana.presses("Remove public page")).post() == "This group has no public page now."
    await ana.says('/group create "Coffee"', "#coffee")
    taken = await ana.says("/group set public:yes address:tea", "#coffee")
    assert "Another group has this address." in taken.text
    new = await ana.says('/group create "Tea" zone:Dakar public:yes', "#black")
    assert "From Thu 3 Dec, everybody on the web can read" in "".join(new.posts)


# Closing


async def test_closing_asks_first_and_is_for_good(world: World) -> None:
    ana = await tea(world)
    response = await ana.says('/group close "We are done."')
    assert response.why is ErrorCode.INCOMPLETE
    assert "This cannot be undone." in response.text
    closed = await ana.says('/group close "We are done." sure:yes')
    assert closed.post() == "Tea WG is closed. Its record can still be read.\nWe are done."
    assert "Set up this channel" in (await world.person("zoe").says("/manage")).text
    for line in ("/join government", "/group set zone:Paris", "/member leave"):
        assert (await ana.says(line)).why is ErrorCode.CONFLICT, line
    assert "Closed. Its record can still be read." in (await ana.says("/group show")).text
    assert (await world.person("ben").says('/group create "Coffee"')).ok, "the channel is free for another"
    assert "Closed." in (await ana.whispers('/group show group:"Tea WG"')).text


async def test_in_a_private_message_one_is_asked_which_group(world: World) -> None:
    ana = await tea(world)
    await ana.says('/group create "Coffee"', "#coffee")
    assert (await ana.whispers('/action "Sugar" tomorrow')).text.startswith("Which group do you mean?")
    assert "Added: Sugar." in (await ana.presses("Tea WG")).text
    await ana.whispers("/manage")
    assert (await ana.presses("Coffee")).text.startswith("Manage Coffee")


async def test_a_group_with_an_open_poll_does_not_close(world: World) -> None:
    ana = await tea(world)
    await ana.says('/poll open "More tea?"')
    for line in ('/group close "over"', "/group close reason:over sure:yes"):
        rejected = await ana.says(line)
        assert rejected.why is ErrorCode.CONFLICT, "nobody is asked first what would be refused"
        assert "P-1" in rejected.text
    assert (await ana.says('/poll withdraw P-1 "Enough tea."')).ok
    assert (await ana.says("/group close reason:over sure:yes")).ok


@pytest.mark.parametrize(
    "line", ["/group set zone:Paris", "/group home", "/group close x sure:yes", "/manage"]
)
async def test_only_a_coordinator_manages_a_group(world: World, line: str) -> None:
    await tea(world)
    ben, cleo = world.people("ben", "cleo")
    await ben.says("/join government")
    rejected = await ben.says(line)
    assert rejected.why is ErrorCode.NOT_ALLOWED
    assert rejected.text == "Only a coordinator can do this: ana."
    assert (await cleo.says(line)).why is ErrorCode.NOT_ALLOWED


# Choosing the group


async def test_a_window_asks_in_private_for_which_of_ones_groups_it_is(world: World) -> None:
    ana, ben = world.people("ana", "ben")
    assert (await ana.says('/group create "Tea"')).ok
    assert (await ana.says('/group create "Coffee"', "#coffee")).ok
    form = await ana.opens("/poll open", "dm")
    (field,) = form.fields
    assert [choice.value for choice in field.choices] == ["Coffee", "Tea"]
    assert (await ana.fills(form, "dm", group="Coffee")).why is ErrorCode.INCOMPLETE
    opened = await ana.fills(await ana.opens("/poll open group:Coffee", "dm"), "dm", question="Black?")
    assert opened.ok, opened.text
    assert "Black?" in opened.post("#coffee")
    assert (
        await ben.whispers("/poll open")
    ).text == "You are in no group yet. Type this in the channel of a group."
    # A channel without a group does not offer a choice of groups.
    assert "No group meets in this channel." in (await ana.says("/poll open", "#other")).text


async def test_public_groups_are_listed_page_by_page(world: World) -> None:
    ana, ben = world.people("ana", "ben")
    for number in range(10, 22):
        await ana.says(f"/group create Tea{number}", f"#tea{number}")
        await ana.says(f"/group set address:tea{number} public:yes", f"#tea{number}")
    await ana.says("/group set public:no", "#tea10")
    await world.passes(days=8)
    first = (await ben.says("/group list")).text
    assert ["Tea10" in first, "Tea11" in first, "Tea20" in first, "Tea21" in first] == [
        False,
        True,
        True,
        False,
    ]
    last = (await ben.presses("Next page")).text
    assert "Tea21" in last
    assert "Next page" not in last

    pages = Pages(world.app.engine, "https://forum.example.org")
    first_page, second_page, invalid_page = [
        (await pages.answer(HttpRequest("GET", "/", query, {}, b""))).body.decode()
        for query in ({}, {"page": "2"}, {"page": "x"})
    ]
    assert 'href="/?page=2"' in first_page
    assert ["Tea21" in first_page, "Tea21" in second_page, "Tea21" in invalid_page] == [False, True, False]
