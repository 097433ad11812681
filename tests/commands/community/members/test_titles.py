"""Titles of offices that coordinators give, and that rosters bring."""

from bot.domain.members import Role
from tests.support.database.verification import assert_verified
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.new_groups import read_memberships
from tests.support.scenarios.offices import elect_gus, list_titles, read_refusal, read_reply


async def test_appointed_title_is_announced_and_shown(world: World) -> None:
    ana, ed, nia = await create_group(world, members=dict.fromkeys(("ana", "ed", "nia"), ""), stakeholders="none")

    appointed = await ana.send('/member role @ed member office:Editor until:"30 June 2029"')
    assert "ana has appointed ed as Editor until Sat 30 Jun 2029." in appointed.get_post()
    secretly = await ana.send("/member role @nia coordinator office:Editor")
    assert "as Editor (coordinator)." in secretly.get_post()
    assert "ed (Editor until Sat 30 Jun 2029), nia (Editor)" in await read_reply(ed, "/member list")
    assert "Office: Editor." in await read_reply(nia, "/member show @ed")
    assert "is Editor until" in await read_reply(ed, "/inbox")
    await read_refusal(ed, "/member role @ed member office:Chair")
    await read_refusal(ana, "/member role @ed observer office:Chair")

    await ana.send("/member role @nia coordinator vote:no")
    await ana.send("/member role @ed member office:Treasurer")
    await ana.click("Undo")
    assert await list_titles(world) == {"ed": "Editor", "nia": "Editor"}
    await assert_verified(world)


async def test_whoever_leaves_a_titled_office_keeps_their_vote(world: World) -> None:
    names = ("ana", "ben", "chi", "dan", "eve")
    ana, ben, _, _, eve = await create_group(world, members=dict.fromkeys(names, ""), stakeholders="none")
    for name in names[1:]:
        await ana.send(f"/member role @{name} member office:Editor until:tomorrow")

    assert "ben has resigned" in (await ben.send("/member resign")).get_post()
    assert "has removed chi from office" in (await ana.send("/member role @chi member office:none")).get_post()
    await eve.send("/member role @eve member office:none")
    await world.advance(days=2)
    await ana.send("/election expire")

    members = await read_memberships(world)
    assert {(members[name].role, members[name].term_ends_at, members[name].office_title) for name in names[1:]} == {
        (Role.MEMBER, None, None)
    }
    await ana.click("Undo")
    assert await list_titles(world) == {"dan": "Editor"}


async def test_elected_officer_gets_one_title_and_stays_elected(world: World, steering_group: list[Actor]) -> None:
    ana, *_ = steering_group
    await ana.send("/group modules on:elections")
    await elect_gus(world, "facilitator")

    await ana.send("/member role @gus facilitator office:Chiar")
    await ana.click("Undo")
    await ana.send("/member role @gus facilitator office:Chair")

    for change in ("facilitator office:Editor", "facilitator office:none", "member"):
        assert "was elected" in await read_refusal(ana, f"/member role @gus {change}")
    await ana.send("/member import @gus, Vice-chair | @fay, Vice-chair send:yes")
    assert await list_titles(world) == {"gus": "Chair", "fay": "Vice-chair"}
    assert (await read_memberships(world))["gus"].term_count == 1


async def test_roster_keeps_its_titles(world: World) -> None:
    (ana,) = await create_group(world, members={"ana": ""}, stakeholders="none")
    roster = "Name,Role\nKaja Berg,Chairperson\nHla Win,Secretary\nFay Oko,treasurer\n"
    roster += "Uma Rao,Secretariat\nLi Wei,Facilitator"

    assert "Kaja Berg (Chairperson, facilitator)" in await read_reply(ana, f'/member import "{roster}"')
    await ana.send(f'/member import "{roster}" send:yes')
    await ana.send('/member import "Vice-chairs:\nIvo Lund\nMembers:\nNia Tembo, Rapporteur" send:yes')

    members = await read_memberships(world)
    assert {name: (member.role, member.office_title) for name, member in members.items() if name != "ana"} == {
        "Kaja Berg": (Role.FACILITATOR, "Chairperson"),
        "Hla Win": (Role.MEMBER, "Secretary"),
        "Fay Oko": (Role.MEMBER, "Treasurer"),
        "Uma Rao": (Role.OBSERVER, None),
        "Li Wei": (Role.FACILITATOR, None),
        "Ivo Lund": (Role.FACILITATOR, "Vice-chair"),
        "Nia Tembo": (Role.MEMBER, "Rapporteur"),
    }
    await ana.send('/member import "Name,Role\nHla Win,Facilitator" send:yes')
    assert (await list_titles(world))["Hla Win"] == "Secretary"


async def test_table_can_have_a_column_for_titles(world: World) -> None:
    (ana,) = await create_group(world, members={"ana": ""}, stakeholders="none")
    table = "Name,Role,Position\nKaja Berg,coordinator,Chair\nHla Win,member,Webmaster"

    await ana.send(f'/member import "{table}" columns:"Position=office" send:yes')

    assert await list_titles(world) == {"Kaja Berg": "Chair", "Hla Win": "Webmaster"}


async def test_form_carries_a_title_over_and_can_remove_it(world: World) -> None:
    ana, _ = await create_group(world, members={"ana": "", "ed": ""}, stakeholders="none")
    await ana.send("/member role @ed member office:Editor")

    await ana.submit_form(await ana.open_form("/member role @ed"), role="facilitator", office="Editor")
    assert await list_titles(world) == {"ed": "Editor"}
    await ana.submit_form(await ana.open_form("/member role @ed"), role="facilitator", office="")
    assert await list_titles(world) == {}
