"""Mandates: an office that was conferred by a vote can only be changed by a vote."""

from __future__ import annotations

import ast
from dataclasses import replace
from pathlib import Path

import pytest

from bot.models.interactions import Form
from bot.models.members import Role
from tests.support.harness import Actor, Heard, World
from tests.support.scenarios.new_groups import seats_of
from tests.support.scenarios.offices import (
    accept,
    cast,
    established,
    finish,
    list_holders,
    list_positions,
    open_nominations,
    read,
    refuse,
    with_elected,
)

ROOT = Path(__file__).parents[4]


async def test_mandates_change_only_by_vote(world: World) -> None:
    ana, ben, chi, dan, eve, fay, gus = await with_elected(world, "coordinator")
    error_text = await refuse(gus, '/member role @gus coordinator until:"31 december 2035"')
    assert error_text.startswith("You were elected until Sun 31 Dec 2028. Only a vote can change that.")
    await accept(eve, "/member replace @ana by:@fay")
    assert "Ask members" in await refuse(ana, "/member role @dan coordinator")
    await refuse(ana, '/member remove @eve "Troublemaker"')
    await cast("P-4", "yes", ben, chi, dan, eve, fay, gus)
    posts = (await finish(world)).posts
    assert "By the vote in P-4, ana is now member.\nBy the vote in P-4, fay is now coordinator." in posts
    assert "only a vote can make them coordinator" in await refuse(gus, "/member role @ana coordinator")
    assert await list_holders(world) == {"fay", "gus"}


@pytest.mark.parametrize("role", ["coordinator", "facilitator", "member"])
async def test_no_command_changes_an_elected_person(world: World, role: str) -> None:
    ana, *_ = await with_elected(world, role)
    before = await list_positions(world)
    for line in (
        "/member role @gus observer",
        f"/member role @gus {role} until:2027-06-30",
        f"/member role @gus {role} until:2035-12-31",
        "/member role @gus coordinator vote:no",
        "/member add @gus until:2035-12-31",
        '/member remove @gus "Coup"',
        '/member remove @gus @ben "Coup" sure:yes',
        "/member link who:@gus",
    ):
        error_text = await refuse(ana, line)
        assert "Ask members" in error_text or "link" in line, line
    await ana.says('/member import "@gus, , member, , , 2035" send:yes skip:yes')
    await ana.says("/election release")
    assert await list_positions(world) == before


async def test_a_mandate_ends_with_its_term_except_for_a_coordinator(world: World) -> None:
    ana, ben, chi, *_ = people = await established(world)
    for role, candidate, number in (("facilitator", ben, 2), ("coordinator", chi, 4)):
        await accept(ana, f'/election open "Who?" {role} until:2027-01-10 closes:"in 1 hour"')
        await accept(candidate, f'/election stand P-{number} "Me."')
        await world.passes(hours=1)
        await cast(f"P-{number + 1}", "yes", *people)
        await world.passes(hours=1)
    await world.passes(days=21)
    await refuse(ana, "/member role @chi coordinator until:2035-12-31")
    assert (await accept(ana, "/election release")).post() == "The term of ben has ended. New role: member."
    assert await list_holders(world) == {"ana", "chi"}


async def test_nobody_extends_their_own_term(world: World) -> None:
    ana, ben, *_ = await established(world)
    await accept(ana, "/member role @ben coordinator until:2027-12-31")
    for line in ("/member role @ben coordinator until:2035-12-31", "/member add @ben until:2035-12-31"):
        assert "Nobody can extend their own term." in await refuse(ben, line)
    assert "own term" in await refuse(ben, '/member import "@ben, , , , , 2035"')
    await ben.says("/member show")
    form = await ben.opens("/member role @ben")
    assert not (await ben.fills(form, role="coordinator", until="")).ok, "no end is the longest term"
    post = (await accept(ana, "/member role @ben coordinator until:2028-12-31")).post()
    assert post == "ana extended the term of ben: coordinator until Sun 31 Dec 2028."


async def test_beside_an_elected_coordinator_only_a_vote_adds_one(world: World) -> None:
    ana, ben, chi, dan, eve, _, gus = await with_elected(world, "coordinator")
    await world.person("zoe").gets("@friends")
    for actor in (ana, gus):
        for line in (
            "/member role @ben coordinator",
            "/member add @zoe role:coordinator",
            '/member import "@zoe, , coordinator"',
            "/member role @friends coordinator",
            "/member add @friends role:coordinator",
        ):
            assert "Only a vote can add one" in await refuse(actor, line), line
    await ana.says("/member role @ben coordinator")
    await ana.presses("Ask members")
    assert isinstance(world.answer, Form)
    assert "Shall ben become a coordinator?" in (await ana.fills(world.answer)).text
    await cast("P-4", "yes", ben, chi, dan, eve)
    await finish(world)
    assert await list_holders(world) == {"ana", "ben", "gus"}
    assert "The members elected ben." in await refuse(gus, "/member role @ben member")


async def test_a_platform_role_appoints_nobody_beside_an_elected_coordinator(world: World) -> None:
    ana, ben, chi, dan, *_, gus = people = await established(world)
    await ben.gets("@chairs")
    await accept(ana, "/member role @chairs coordinator")
    assert "ben is now coordinator" in (await accept(ben, "/member away tomorrow")).post()
    await open_nominations(ana, gus)
    await chi.gets("@chairs")
    await accept(chi, "/member away tomorrow")
    await finish(world)
    await cast("P-3", "yes", *people)
    await finish(world)
    await dan.gets("@chairs")
    assert await list_holders(world) == {"ana", "ben", "gus"}
    for late in (chi, dan):
        await refuse(late, "/member role @eve facilitator")
    await accept(ben, "/member role @eve facilitator")


async def test_a_coordinator_by_a_platform_role_can_be_recalled(world: World) -> None:
    ana, ben, *others = await established(world)
    await ben.gets("@chairs")
    await accept(ana, "/member role @chairs coordinator")
    await accept(ben, "/member away tomorrow")
    await accept(others[0], "/member replace @ben")
    await cast("P-2", "yes", *others)
    await finish(world)
    await ben.loses("@chairs")
    await ben.gets("@chairs")
    await refuse(ben, "/member role @eve facilitator")
    assert await list_holders(world) == {"ana", "chi"}


async def test_an_old_invitation_is_no_way_to_appoint_a_coordinator(world: World) -> None:
    ana, *_, gus = people = await established(world)
    await accept(ana, '/member import "Zoe, , coordinator"')
    await open_nominations(ana, gus)
    await finish(world)
    await cast("P-3", "yes", *people)
    await finish(world)
    assert "Only a vote can add one" in await refuse(ana, "/member add @zoe role:coordinator")


async def test_an_invitation_that_nobody_has_accepted_can_be_corrected(world: World) -> None:
    ana, *_ = await established(world)
    await accept(ana, '/member import "Zoe, , coordinator"')
    await accept(ana, "/member role Zoe member")
    assert await list_holders(world) == {"ana"}


async def test_undo_of_a_removal_is_no_way_to_appoint_a_coordinator(world: World) -> None:
    ana, ben, *_ = await established(world)
    await accept(ana, '/member import "Zoe, , coordinator"')
    await accept(ana, '/member remove Zoe "A slip"')
    await accept(ben, "/member replace @ana")
    assert "Nobody can be appointed" in await refuse(ana, "/undo")


async def administers(actor: Actor, line: str) -> Heard:
    request = actor.request(line)
    request = replace(request, known=replace(request.known, administrator=True))
    return Heard(await actor.world.stage.asks(actor.name, request))


async def test_an_administrator_appoints_a_coordinator_only_if_none_is_left(world: World) -> None:
    ana, *_, gus = await with_elected(world, "coordinator")
    root = world.person("root")
    await ana.leaves()
    assert "only if none is left" in (await administers(root, "/member role @ben coordinator")).text
    await gus.leaves()
    assert (await administers(root, "/member role @ben coordinator")).ok


async def test_an_elected_facilitator_is_recalled_and_stays_out(world: World) -> None:
    ana, ben, chi, dan, eve, fay, gus = await with_elected(world, "facilitator")
    assert "was not elected" in await refuse(ben, "/member replace @chi")
    assert "higher role" in await refuse(ben, "/member replace @gus by:@ana")
    assert "Shall eve replace gus as facilitator?" in (await accept(ben, "/member replace @gus by:@eve")).text
    await cast("P-4", "yes", ben, chi, dan, eve)
    await finish(world)
    assert f"{(await seats_of(world))['eve'].term_until:%F}" == "2028-12-31", "the rest of the term"
    assert "vacant" not in await read(fay, "/inbox")

    await refuse(ana, "/member role @gus facilitator")
    await refuse(ana, "/member role @gus coordinator")
    await accept(gus, "/member leave")
    await refuse(ana, "/member add @gus role:facilitator")
    await accept(gus, "/join")
    assert "Until Sun 31 Dec 2028, only a vote" in await refuse(ana, "/member role @gus facilitator")

    await accept(ben, "/member replace @eve by:@gus")
    await cast("P-5", "yes", ben, chi, dan, fay)
    await finish(world)
    assert await list_holders(world, Role.FACILITATOR) == {"gus"}


@pytest.mark.parametrize("escape", ["/member resign", "/member leave"])
async def test_stepping_down_does_not_escape_a_recall(world: World, escape: str) -> None:
    ana, ben, chi, *others = await established(world)
    await accept(ana, "/member role @ben coordinator")
    await accept(chi, "/member replace @ben")
    await cast("P-2", "yes", chi, *others)
    await accept(ben, escape)
    await ben.says("/join")
    await refuse(ana, "/member role @ben coordinator")
    await finish(world)
    await accept(chi, "/member resign")
    assert "lost an office by a vote" in await refuse(ana, "/member role @ben coordinator")


@pytest.mark.parametrize("is_before_result", [False, True])
async def test_erasure_does_not_escape_a_recall(world: World, is_before_result: bool) -> None:
    ana, ben, chi, dan, eve, _, gus = await with_elected(world, "facilitator")
    await accept(ben, "/member replace @gus")
    await cast("P-4", "yes", ben, chi, dan, eve)
    if not is_before_result:
        await finish(world)
    await accept(gus, "/privacy erase sure:yes")
    await finish(world)
    await accept(gus, "/join")
    await accept(ana, "/member confirm @gus")
    assert "Until Sun 31 Dec 2028, only a vote" in await refuse(ana, "/member role @gus facilitator")
    await accept(ana, "/member role @chi facilitator")


async def test_a_disqualification_lasts_a_year_at_least(world: World) -> None:
    _, ben, *others = await established(world)
    await accept(ben, "/member replace @ana")
    await cast("P-2", "yes", ben, *others)
    await world.passes(days=7)
    await world.passes(days=364)
    assert "lost an office by a vote" in await refuse(ben, "/member role @ana coordinator")
    await world.passes(days=1)
    assert "Members elect the coordinators" in await refuse(ben, "/member role @ana coordinator")


async def test_a_recall_holds_although_the_successor_has_left(world: World) -> None:
    ana, _ben, chi, *others = await established(world)
    await accept(ana, "/member role @ben coordinator")
    await accept(chi, "/member replace @ben")
    await cast("P-2", "yes", chi, *others)
    await accept(chi, "/member leave")
    await finish(world)
    assert await list_holders(world) == {"ana"}


async def test_a_facilitator_who_was_voted_out_as_coordinator_does_not_stand_in(world: World) -> None:
    ana, ben, chi, *others = await established(world)
    await accept(chi, "/member replace @ana")
    await cast("P-2", "yes", chi, *others)
    await finish(world)
    for name in ("ana", "ben"):
        await accept(chi, f"/member role @{name} facilitator")
    await chi.leaves()
    await refuse(ana, "/member role @dan observer")
    await accept(ben, "/member role @dan observer")


async def test_only_an_elected_coordinator_closes_a_group_that_has_one(world: World) -> None:
    ana, *_, gus = await with_elected(world, "coordinator")
    assert "Only an elected coordinator" in await refuse(ana, "/group close sure:yes")
    await accept(gus, "/group close sure:yes")


# Resignation


@pytest.mark.parametrize("line", ["/member resign", "/member role @gus member"])
async def test_resigning_keeps_the_membership(world: World, line: str) -> None:
    ana, ben, *_, gus = await with_elected(world, "facilitator")
    await refuse(gus, "/member role @ben facilitator")
    await refuse(gus, "/member role @gus coordinator")
    assert "no office" in await refuse(ben, "/member resign")
    assert (await accept(gus, line)).post() == "gus has resigned. New role: member."
    assert (await list_positions(world))["gus"] == (Role.MEMBER, None, True)
    assert "only a vote" in await refuse(ana, "/member role @gus facilitator until:2035-12-31")


async def test_the_last_coordinator_proposes_a_successor_first(world: World) -> None:
    ana, ben, chi, dan, eve, _, gus = await with_elected(world, "coordinator")
    await accept(ana, "/member resign")
    assert "Propose a successor first" in await refuse(gus, "/member resign")
    await gus.presses("Ask members")
    assert isinstance(world.answer, Form)
    assert "Shall ben coordinate instead of gus?" in (await gus.fills(world.answer, by="@ben")).text
    await cast("P-4", "yes", ben, chi, dan, eve)
    await finish(world)
    assert await list_holders(world) == {"ben"}


# Transparency


async def test_every_change_of_an_office_is_a_line_in_the_channel(world: World) -> None:
    ana, _, chi, *_ = await established(world)
    for actor, line, post in (
        (ana, "/member role @ben facilitator", "ana appointed ben as facilitator."),
        (
            ana,
            "/member role @ben facilitator vote:no",
            "ana changed the office of ben: facilitator, without a vote.",
        ),
        (ana, "/member role @ben member", "ana removed ben from office. New role: member."),
        (ana, "/member add @zoe role:facilitator", "ana appointed zoe as facilitator."),
        (ana, '/member remove @zoe "Left the team"', "ana removed zoe from the group and from office."),
        (ana, "/undo", "zoe is back in the group and in office."),
        (
            ana,
            "/member role @chi member until:2028-12-31",
            "ana appointed chi as member until Sun 31 Dec 2028.",
        ),
        (chi, "/member leave", "chi has left the group and no longer holds an office."),
    ):
        assert post in (await accept(actor, line)).posts
    assert not any("dan" in post for post in (await accept(ana, "/member role @dan observer")).posts)


async def test_an_import_announces_its_appointments_in_one_message(world: World) -> None:
    ana, *_ = await established(world)
    people = " | ".join(f"@p{number}, , facilitator" for number in range(12))
    (post,) = (
        text for text in (await accept(ana, f'/member import "{people}"')).posts if "appointed" in text
    )
    assert post.count("appointed") == 10
    assert "2 more changes of office" in post


async def test_the_report_counts_uses_of_power_and_names_people_only_to_members(world: World) -> None:
    ana, ben, *_ = await established(world)
    await accept(ana, "/member role @chi facilitator until:2027-06-30")
    await accept(ana, "/member role @chi facilitator until:2028-06-30")
    await accept(ana, "/member role @chi member")
    counts = "Use of powers: 1 appointment, 1 term extended, 1 removal from office"
    report = await read(ben, '/report "this year"')
    assert counts in report
    assert "Mon 21 Dec Term extended ana chi" in report
    for copy in (
        await read(ben, '/report "this year" plain:yes'),
        await read(world.person("zoe"), "/report"),
    ):
        assert counts in copy
        assert "chi" not in copy


async def test_removing_several_people_asks_first_and_can_be_undone(world: World) -> None:
    ana, *_ = await established(world)
    crowd = " ".join(f"@p{number}" for number in range(20))
    await accept(ana, f"/member add {crowd}")
    everybody = set(await seats_of(world))
    assert "Remove 21 people" in await read(ana, f'/member remove @ben {crowd} "Inactive"')
    assert set(await seats_of(world)) == everybody
    assert (await ana.presses("Remove 21 people")).ok
    assert len(await seats_of(world)) == 6
    assert (await ana.presses("Undo")).ok
    assert set(await seats_of(world)) == everybody


# Only one module writes offices

OFFICE_COLUMNS = {"role", "can_vote", "term_ends_at", "term_count", "mandate_poll_id", "mapped_role"}
VOTER_COLUMNS = {"stakeholder_id", "affiliation", "pending"}


GUARDED_COLUMNS = {
    "memberships.get_membership_row": OFFICE_COLUMNS | VOTER_COLUMNS,
    "memberships.edit_voter": OFFICE_COLUMNS,
}
"""By the function that returned a membership's row, the attributes that only `storage.members.offices` may assign."""


def list_office_writes(source: str) -> list[str]:
    """List the code that writes an office, or that changes a voter without keeping the history."""
    writes = []
    for function in ast.walk(ast.parse(source)):
        if isinstance(function, ast.FunctionDef | ast.AsyncFunctionDef):
            writes += [ast.unparse(node) for node in ast.walk(function) if is_office_write(node, function)]
    return writes


def is_office_write(node: ast.AST, function: ast.AST) -> bool:
    if isinstance(node, ast.Attribute) and isinstance(node.ctx, ast.Store):
        # The row is either the call itself, or a variable that was assigned its result.
        origins = [node.value] + [
            other.value
            for other in ast.walk(function)
            if isinstance(other, ast.Assign) and ast.unparse(other.targets[0]) == ast.unparse(node.value)
        ]
        getters = (ast.unparse(origin.func) for origin in origins if isinstance(origin, ast.Call))
        return any(node.attr in GUARDED_COLUMNS.get(getter, ()) for getter in getters)
    if not isinstance(node, ast.Call):
        return False
    called = ast.unparse(node.func)
    if called == "memberships.add_membership":
        return ast.unparse(node.args[5]) not in ("Role.MEMBER", "base_role")
    is_update = any(
        name in called for name in ("update(MEMBERSHIP)", "update(MembershipRow)", "_update_group(")
    )
    return is_update and any(keyword.arg in OFFICE_COLUMNS for keyword in node.keywords)


@pytest.mark.parametrize(
    "statement",
    [
        "memberships.get_membership_row(tx, 1).term_ends_at = None",
        "row = memberships.get_membership_row(tx, 1); row.name, row.pending = name, False",
        "row = memberships.edit_voter(tx, 1, now); row.role = role",
        "sa.update(MEMBERSHIP).where(x).values(role=role)",
        "sa.update(MembershipRow).where(x).values(can_vote=False)",
        "memberships.add_membership(tx, 1, 1, 1, name, Role.COORDINATOR, now)",
    ],
)
def test_a_write_to_an_office_is_detected(statement: str) -> None:
    assert list_office_writes(f"def handle(): {statement}")


def test_only_the_offices_module_writes_a_role_or_a_term() -> None:
    paths = (
        path
        for package in ("adapters", "bot", "commands", "storage")
        for path in (ROOT / package).rglob("*.py")
    )
    writers = {str(path.relative_to(ROOT)) for path in paths if list_office_writes(path.read_text())}
    assert writers == {"storage/members/offices.py"}
