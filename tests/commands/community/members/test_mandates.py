"""Mandates: an office that was conferred by a vote can only be changed by a vote."""

from dataclasses import replace

import pytest

from bot.contracts.interactions import Form
from bot.domain.members import Role
from bot.ids import ParticipantNumber
from storage import audit_queries
from storage.audit_kinds import ElectionAudit
from storage.members import memberships
from tests.support.harness import Actor, Expectation, InteractionResult, World
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.new_groups import read_memberships
from tests.support.scenarios.offices import (
    advance_past_poll,
    cast_ballots,
    elect_gus,
    list_holders,
    list_positions,
    open_nominations,
    read_refusal,
    read_reply,
)


@pytest.mark.all_modules
async def test_mandates_change_only_by_vote(world: World, steering_group: list[Actor]) -> None:
    ana, ben, chi, dan, eve, fay, gus = steering_group
    await elect_gus(world, "coordinator")
    error_text = await read_refusal(gus, '/member role @gus coordinator until:"31 december 2035"')
    assert "can only be changed by a vote" in error_text
    await eve.send("/member recall @ana by:@fay")
    assert "Propose coordinator" in await read_refusal(ana, "/member role @dan coordinator")
    await ana.send('/member remove @eve "Troublemaker"')
    await cast_ballots("P-4", "yes", ben, chi, dan, eve, fay, gus)
    posts = (await advance_past_poll(world)).posts
    assert (
        "Following the vote in P-4, ana now has the role of member.\n"
        "Following the vote in P-4, fay now has the role of coordinator."
    ) in posts
    assert "only become a coordinator through a vote" in await read_refusal(gus, "/member role @ana coordinator")
    assert await list_holders(world) == {"fay", "gus"}


@pytest.mark.parametrize("role", ["coordinator", "facilitator", "member"])
@pytest.mark.all_modules
async def test_no_command_changes_an_elected_members_office(
    world: World, steering_group: list[Actor], role: str
) -> None:
    ana, *_ = steering_group
    await elect_gus(world, role)
    before = await list_positions(world)
    for line in (
        "/member role @gus observer",
        f"/member role @gus {role} until:2027-06-30",
        f"/member role @gus {role} until:2035-12-31",
        "/member role @gus coordinator vote:no",
        "/member add @gus until:2035-12-31",
        '/member remove @gus "Coup"',
        '/member remove @gus @ben "Coup" confirmed:yes',
    ):
        error_text = await read_refusal(ana, line)
        assert "Propose replacement" in error_text, line
    await ana.send('/member import "@gus, , member, , , 2035" send:yes skip:yes')
    assert "No terms of office have expired." in await read_refusal(ana, "/election expire")
    assert await list_positions(world) == before


@pytest.mark.slow
@pytest.mark.all_modules
async def test_mandate_ends_with_its_term_except_for_a_coordinator(world: World, steering_group: list[Actor]) -> None:
    ana, ben, chi, *_ = people = steering_group
    for role, candidate, number in (("facilitator", ben, 2), ("coordinator", chi, 4)):
        await ana.send(f'/election open "Who?" {role} until:2027-01-31 closes:"in 7 days"')
        await candidate.send(f'/election nominate P-{number} "Me."')
        await world.advance(days=7)
        await cast_ballots(f"P-{number + 1}", "yes", *people)
        await world.advance(days=7)
    await world.advance(days=21)
    await read_refusal(ana, "/member role @chi coordinator until:2035-12-31")
    assert (await ana.send("/election expire")).get_post() == "ben’s term of office has ended. New role: member."
    assert await list_holders(world) == {"ana", "chi"}


async def test_extending_ones_own_appointment_is_announced(steering_group: list[Actor]) -> None:
    ana, ben, *_ = steering_group
    await ana.send("/member role @ben coordinator until:2027-12-31")
    post = (await ben.send("/member role @ben coordinator until:2028-12-31")).get_post()
    assert post == "ben has extended ben’s term as coordinator until Sun 31 Dec 2028."


async def test_expired_appointments_end_except_the_callers(world: World, steering_group: list[Actor]) -> None:
    ana, *_ = steering_group
    for name in ("ana", "ben"):
        await ana.send(f"/member role @{name} coordinator until:tomorrow")
    await world.advance(days=3)
    await ana.send("/inbox")
    await ana.click("End expired terms")
    assert await list_holders(world) == {"ana"}


@pytest.mark.all_modules
async def test_term_that_expires_during_an_election_is_reported_when_it_is_cancelled(
    world: World, steering_group: list[Actor]
) -> None:
    ana, *_ = steering_group
    await ana.send("/member role @ben facilitator until:tomorrow")
    await ana.send('/election open "Who?" facilitator until:2027-12-31 closes:"in 14 days"')
    assert "term of office ended" not in "".join((await world.advance(days=3)).list_dms("ana"))

    await ana.send('/poll cancel P-2 "Too early." confirmed:yes')

    assert "term of office ended" in "".join((await world.advance(days=1)).list_dms("ana"))


@pytest.mark.all_modules
async def test_appointment_does_not_cheat_a_successor_of_their_term(world: World, steering_group: list[Actor]) -> None:
    ana, ben, *others = steering_group
    await elect_gus(world, "facilitator")
    await ben.send("/member recall @gus")
    await read_refusal(ana, "/member role @ben coordinator")
    await ana.send("/member role @ben facilitator until:tomorrow")
    await cast_ballots("P-4", "yes", ben, *others)
    await advance_past_poll(world)
    await read_refusal(ana, "/member role @ben member")


@pytest.mark.all_modules
async def test_only_an_elected_coordinator_or_a_vote_adds_another(world: World, steering_group: list[Actor]) -> None:
    ana, ben, chi, dan, eve, _, gus = steering_group
    await elect_gus(world, "coordinator")
    await world.get_actor("zoe").add_platform_role("@friends")
    for line in (
        "/member role @ben coordinator",
        "/member add @zoe role:coordinator",
        '/member import "@zoe, , coordinator"',
        "/member role @friends coordinator",
        "/member add @friends role:coordinator",
    ):
        assert "only they can appoint another" in await read_refusal(ana, line), line
    await ana.send("/member role @ana coordinator vote:no")
    await gus.send("/member role @fay coordinator")
    await ana.send("/member role @ben coordinator", expect="refusal")
    await ana.click("Propose coordinator", expect="prompt")
    assert isinstance(world.last_response, Form)
    assert "Should ben become a coordinator?" in (await ana.submit_form(world.last_response)).text
    await cast_ballots("P-4", "yes", ben, chi, dan, eve)
    await advance_past_poll(world)
    assert await list_holders(world) == {"ana", "ben", "fay", "gus"}
    assert "ben was elected by the members" in await read_refusal(gus, "/member role @ben member")


@pytest.mark.all_modules
async def test_platform_role_appoints_no_coordinator_once_one_is_elected(
    world: World, steering_group: list[Actor]
) -> None:
    ana, ben, _, dan, *_, gus = people = steering_group
    await ben.add_platform_role("@chairs")
    assert "ben now has the role of coordinator" in (await ana.send("/member role @chairs coordinator")).get_post()
    await open_nominations(ana, gus)
    await advance_past_poll(world)
    await cast_ballots("P-3", "yes", *people)
    await advance_past_poll(world)
    await dan.add_platform_role("@chairs")
    assert await list_holders(world) == {"ana", "ben", "gus"}
    await read_refusal(dan, "/member role @eve facilitator")
    await ben.send("/member role @eve facilitator")


async def test_coordinator_by_platform_role_can_be_recalled(world: World, steering_group: list[Actor]) -> None:
    ana, ben, *others = steering_group
    await ben.add_platform_role("@chairs")
    await ana.send("/member role @chairs coordinator")
    await ben.send("/member away tomorrow")
    await others[0].send("/member recall @ben")
    await cast_ballots("P-2", "yes", *others)
    await advance_past_poll(world)
    await ben.remove_platform_role("@chairs")
    await ben.add_platform_role("@chairs")
    await read_refusal(ben, "/member role @eve facilitator")
    assert await list_holders(world) == {"ana", "chi"}


@pytest.mark.all_modules
async def test_old_invitation_cannot_appoint_a_coordinator_after_an_election(
    world: World, steering_group: list[Actor]
) -> None:
    ana, *_, gus = people = steering_group
    await ana.send('/member import "Zoe, , coordinator"')
    await open_nominations(ana, gus)
    await advance_past_poll(world)
    await cast_ballots("P-3", "yes", *people)
    await advance_past_poll(world)
    assert "only they can appoint another" in await read_refusal(ana, "/member add @zoe role:coordinator")


async def test_unclaimed_invitation_can_be_corrected(world: World, steering_group: list[Actor]) -> None:
    ana, *_ = steering_group
    await ana.send('/member import "Zoe, , coordinator"')
    await ana.send("/member role Zoe member")
    assert await list_holders(world) == {"ana"}


async def send_as_administrator(actor: Actor, line: str, *, expect: Expectation = "success") -> InteractionResult:
    request = actor.make_request(line)
    request = replace(request, platform_info=replace(request.platform_info, is_admin=True))
    return await actor.submit_request(request, expect=expect)


@pytest.mark.all_modules
async def test_administrator_can_appoint_a_coordinator_only_if_none_is_left(
    world: World, steering_group: list[Actor]
) -> None:
    ana, *_, gus = steering_group
    await elect_gus(world, "coordinator")
    root = world.get_actor("root")
    await ana.leave_workspace()
    assert (
        "only if the group has none"
        in (await send_as_administrator(root, "/member role @ben coordinator", expect="refusal")).text
    )
    await gus.leave_workspace()
    await send_as_administrator(root, "/member role @ben coordinator")


@pytest.mark.all_modules
async def test_recalled_facilitator_can_only_return_by_vote(world: World, steering_group: list[Actor]) -> None:
    ana, ben, chi, dan, eve, fay, gus = steering_group
    await elect_gus(world, "facilitator")
    assert "nor elected" in await read_refusal(ben, "/member recall @chi")
    assert "more senior role" in await read_refusal(ben, "/member recall @gus by:@ana")
    assert "Should eve replace gus as facilitator?" in (await ben.send("/member recall @gus by:@eve")).text
    await cast_ballots("P-4", "yes", ben, chi, dan, eve)
    await advance_past_poll(world)
    assert f"{(await read_memberships(world))['eve'].term_ends_at:%F}" == "2028-12-31", "the rest of the term"

    await read_refusal(ana, "/member role @gus facilitator")
    await read_refusal(ana, "/member role @gus coordinator")
    await gus.send("/member leave")
    await read_refusal(ana, "/member add @gus role:facilitator")
    await gus.send("/join")
    assert "Until Sun 31 Dec 2028, gus can only become a facilitator through a vote" in await read_refusal(
        ana, "/member role @gus facilitator"
    )

    await ben.send("/member recall @eve by:@gus")
    await cast_ballots("P-5", "yes", ben, chi, dan, fay)
    await advance_past_poll(world)
    assert await list_holders(world, Role.FACILITATOR) == {"gus"}


@pytest.mark.parametrize("escape", ["/member resign", "/member leave"])
async def test_resigning_or_leaving_does_not_evade_a_recall(
    world: World, steering_group: list[Actor], escape: str
) -> None:
    ana, ben, chi, *others = steering_group
    await ana.send("/member role @ben coordinator")
    await chi.send("/member recall @ben")
    await cast_ballots("P-2", "yes", chi, *others)
    await ben.send(escape)
    if "ben" not in await read_memberships(world):
        await ben.send("/join")
    await ana.send("/member role @ben coordinator")
    await advance_past_poll(world)
    await chi.send("/member resign")
    assert "only become a coordinator through a vote" in await read_refusal(ana, "/member role @ben coordinator")


async def test_disqualification_lasts_at_least_a_year(world: World, steering_group: list[Actor]) -> None:
    _, ben, *others = steering_group
    await ben.send("/member recall @ana")
    await cast_ballots("P-2", "yes", ben, *others)
    await world.advance(days=7)
    await world.advance(days=364)
    assert "only become a coordinator through a vote" in await read_refusal(ben, "/member role @ana coordinator")
    await world.advance(days=1)
    await ben.send("/member role @ana coordinator")


async def test_recall_applies_even_if_the_successor_has_left(world: World, steering_group: list[Actor]) -> None:
    ana, _ben, chi, *others = steering_group
    await ana.send("/member role @ben coordinator")
    await chi.send("/member recall @ben")
    await cast_ballots("P-2", "yes", chi, *others)
    await chi.send("/member leave")
    await advance_past_poll(world)
    assert await list_holders(world) == {"ana"}


async def test_recalled_coordinator_cannot_become_acting_coordinator(world: World, steering_group: list[Actor]) -> None:
    ana, ben, chi, *others = steering_group
    await chi.send("/member recall @ana")
    await cast_ballots("P-2", "yes", chi, *others)
    await advance_past_poll(world)
    for name in ("ana", "ben"):
        await chi.send(f"/member role @{name} facilitator")
    await chi.leave_workspace()
    await read_refusal(ana, "/member role @dan observer")
    await ben.send("/member role @dan observer")


@pytest.mark.all_modules
async def test_only_an_elected_coordinator_can_close_a_group_that_has_one(
    world: World, steering_group: list[Actor]
) -> None:
    ana, *_, gus = steering_group
    await elect_gus(world, "coordinator")
    assert "This group has an elected coordinator, so only an elected coordinator can close it" in await read_refusal(
        ana, "/group close confirmed:yes"
    )
    await gus.send("/group close confirmed:yes")


# Resignation


@pytest.mark.parametrize("line", ["/member resign", "/member role @gus member"])
@pytest.mark.all_modules
async def test_resigning_keeps_the_membership(world: World, steering_group: list[Actor], line: str) -> None:
    ana, ben, *_, gus = steering_group
    await elect_gus(world, "facilitator")
    await read_refusal(gus, "/member role @ben facilitator")
    await read_refusal(gus, "/member role @gus coordinator")
    assert "do not hold an office" in await read_refusal(ben, "/member resign")
    assert (await gus.send(line)).get_post() == "gus has resigned. New role: member."
    assert (await list_positions(world))["gus"] == (Role.MEMBER, None, True)
    await ana.send("/member role @gus facilitator")


@pytest.mark.all_modules
async def test_last_coordinator_can_propose_a_successor(world: World, steering_group: list[Actor]) -> None:
    ana, ben, chi, dan, eve, _, gus = steering_group
    await elect_gus(world, "coordinator")
    await ana.send("/member resign")
    assert "You are the only coordinator" in await read_refusal(gus, "/member resign")
    await gus.click("Propose replacement", expect="prompt")
    assert isinstance(world.last_response, Form)
    assert "Should ben replace gus as coordinator?" in (await gus.submit_form(world.last_response, by="@ben")).text
    await cast_ballots("P-4", "yes", ben, chi, dan, eve)
    await advance_past_poll(world)
    assert await list_holders(world) == {"ben"}


# Transparency


async def test_every_change_of_office_is_announced_in_the_channel(steering_group: list[Actor]) -> None:
    ana, _, chi, *_ = steering_group
    for actor, line, post in (
        (ana, "/member role @ben facilitator", "ana has appointed ben as facilitator."),
        (
            ana,
            "/member role @ben facilitator vote:no",
            "ana has changed ben’s role to facilitator (non-voting).",
        ),
        (ana, "/member role @ben member", "ana has removed ben from office. New role: member."),
        (ana, "/member add @zoe role:facilitator", "ana has appointed zoe as facilitator."),
        (ana, '/member remove @zoe "Left the team"', "ana has removed zoe from the group."),
        (ana, "/undo confirmed:yes", "zoe has been reinstated."),
        (
            ana,
            "/member role @chi member until:2028-12-31",
            "ana has appointed chi as member until Sun 31 Dec 2028.",
        ),
        (chi, "/member leave", "chi has left the group and no longer holds office."),
    ):
        assert post in (await actor.send(line)).posts


async def test_import_announces_its_appointments_in_one_message(steering_group: list[Actor]) -> None:
    ana, *_ = steering_group
    people = " | ".join(f"@p{number}, , facilitator" for number in range(12))
    (post,) = (text for text in (await ana.send(f'/member import "{people}"')).posts if "appointed" in text)
    assert post.count("appointed") == 10
    assert "2 more changes" in post


async def test_report_counts_privileged_acts_and_shows_names_only_to_members(
    world: World, steering_group: list[Actor]
) -> None:
    ana, ben, *_ = steering_group
    await ana.send("/member role @chi facilitator until:2027-06-30")
    await ana.send("/member role @chi facilitator until:2028-06-30")
    await ana.send("/member role @chi member")
    counts = "Administrative actions: 1 appointment, 1 term extended, 1 removal from office"
    report = await read_reply(ben, '/report "this year"')
    assert counts in report
    assert "Mon 21 Dec Term of office extended ana chi" in report
    for copy in (
        await read_reply(ben, '/report "this year" plain:yes'),
        await read_reply(world.get_actor("zoe"), "/report"),
    ):
        assert counts in copy
        assert "chi" not in copy


async def test_removing_several_members_needs_confirmation_and_can_be_undone(
    world: World, steering_group: list[Actor]
) -> None:
    ana, *_ = steering_group
    crowd = " ".join(f"@p{number}" for number in range(20))
    await ana.send(f"/member add {crowd}")
    everybody = set(await read_memberships(world))
    assert "Remove 21 people" in await read_reply(ana, f'/member remove @ben {crowd} "Inactive"')
    assert set(await read_memberships(world)) == everybody
    await ana.click("Remove 21 people")
    assert len(await read_memberships(world)) == 6
    await ana.click("Undo")
    assert set(await read_memberships(world)) == everybody


async def test_administrator_has_no_membership_to_show(world: World) -> None:
    await create_group(world)
    refused = await send_as_administrator(world.get_actor("root"), "/member show", expect="refusal")
    assert "You are not a member of Tea." in refused.text


@pytest.mark.parametrize("role", ["coordinator", "facilitator"])
@pytest.mark.all_modules
async def test_platform_role_does_not_keep_a_replaced_holder_in_office(
    world: World, steering_group: list[Actor], role: str
) -> None:
    ana, ben, chi, *_ = steering_group
    await ana.send(f"/member role @ben {role} until:2027-01-31")
    await open_nominations(ana, chi, role=role)
    await ben.send("/member resign confirmed:yes")
    await ben.add_platform_role("@staff")
    await ana.send(f"/member role @staff {role}")
    await advance_past_poll(world)
    await cast_ballots("P-3", "yes", *steering_group)

    result = await advance_past_poll(world)

    assert "ben" in result.get_poll_outcome()
    assert not any("Slack or Discord roles" in post for post in result.posts)
    await ben.send('/action add "Hand over"')  # The platform reports his role again.
    member = await world.read_db(lambda tx: memberships.find_by_number(tx, 1, ParticipantNumber(2)))
    assert member is not None
    assert (member.name, member.effective_role) == ("ben", Role.MEMBER)
    entries = await world.read_db(lambda tx: list(audit_queries.iter_entries(tx, 1, 0)))
    (ending,) = (entry for entry in entries if entry.kind == ElectionAudit.TERM_ENDED)
    assert (await world.read_db(lambda tx: audit_queries.get_facts(tx, 1, ending.seq)))["role"] == Role.MEMBER
