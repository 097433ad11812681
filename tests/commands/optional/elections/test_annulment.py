"""Recalling a coordinator annuls the elections that she could have packed."""

import pytest

from tests.support.database.verification import assert_verified
from tests.support.harness import Actor, World
from tests.support.scenarios.elections import advance_elections
from tests.support.scenarios.offices import cast_ballots, list_holders, list_roll, read_refusal, read_reply
from tests.support.scenarios.poll_group import list_audit_facts

pytestmark = pytest.mark.all_modules

CALL = '/election open "Who?" coordinator closes:"in 168 hours" lasts:"30 minutes"'


async def pack_and_elect_ben(world: World, *rivals: Actor, options: str = "until:2030-12-31") -> None:
    """Have Ana swap three critics for two friends, who elect Ben in P-3."""
    ana, ben, pat, pia = world.get_actors("ana", "ben", "pat", "pia")
    await ana.send(f"{CALL} {options}")
    for candidate in (ben, *rivals):
        await candidate.send("/election nominate P-2")
    await ana.send('/member remove @chi @dan @eve "Critics" confirmed:yes')
    await ana.send("/member add @pat @pia")
    await advance_elections(world, hours=168)
    await cast_ballots("P-3", "ben" if rivals else "yes", ana, ben, pat, pia)
    await advance_elections(world, hours=1)


async def pass_recall(world: World, poll: str) -> str:
    """Have the earlier members pass a recall, and return what is posted."""
    await cast_ballots(poll, "yes", *world.get_actors("chi", "dan", "eve", "gus"))
    return " ".join(" ".join((await advance_elections(world, days=8)).posts).split())


@pytest.mark.postgres
async def test_ballot_names_the_election_and_the_result_announces_and_logs_it(
    world: World, steering_group: list[Actor]
) -> None:
    ana, _, chi, _, _, fay, gus = steering_group
    await ana.send('/member role @fay coordinator until:"in 30 days"')
    await pack_and_elect_ben(world, fay)
    await chi.send("/member recall @ana by:@gus")
    assert "it annuls the elections that have other voters than this one: P-3 for coordinator" in await read_reply(
        gus, "/poll show P-4"
    )

    assert "has annulled the election" in await pass_recall(world, "P-4")
    assert [facts["poll"] for facts in await list_audit_facts(world, "election.annulled")] == ["P-4"]
    assert "The recall P-4 has annulled this election." in await read_reply(gus, "/poll show P-3")
    assert await list_holders(world) == {"ben", "gus"}
    await gus.send("/member role @ben member")
    await gus.send("/member role @fay coordinator")
    assert "only become a coordinator through a vote" in await read_refusal(gus, "/member role @ana coordinator")
    await assert_verified(world)


async def test_no_view_says_that_an_annulled_election_stands(world: World, steering_group: list[Actor]) -> None:
    _, _, chi, *_, gus = steering_group
    await pack_and_elect_ben(world)
    await chi.send("/member recall @ana by:@gus")

    assert "A recall has annulled this election. Previous outcome: Elected: ben." in await pass_recall(world, "P-4")
    for line in ("/poll show P-3", "/poll list closed", "/decision show D-2"):
        text = await read_reply(gus, line)
        assert "Annulled" in text
        assert "Elected" not in text.replace("Previous outcome: Elected", "")
        assert "Add action item" not in text
    assert await list_audit_facts(world, "decision.superseded") == [{"by": "D-3"}]


@pytest.mark.postgres
@pytest.mark.parametrize("days", [0, 13])
async def test_dismissed_friends_cannot_reverse_the_recall(
    world: World, steering_group: list[Actor], days: int
) -> None:
    """The packed roster is the one of 14 days earlier for as long as it lasted."""
    ana, _, chi, *_, gus = steering_group
    await pack_and_elect_ben(world)
    await chi.send("/member recall @ana by:@gus")
    await pass_recall(world, "P-4")
    await advance_elections(world, days=days, hours=1)
    await gus.send('/member remove @pat @pia "Packed" confirmed:yes')
    await gus.send("/member add @chi @dan @eve")
    await advance_elections(world, days=13)

    await read_refusal(world.get_actor("pat"), "/member recall @gus by:@ana")
    await ana.send("/member recall @gus")
    await chi.send("/charter propose consent")
    for poll in ("P-5", "P-6"):
        assert await list_roll(world, poll) == {member.name for member in steering_group}


async def test_newcomers_can_answer_the_recall_of_a_chair_who_did_not_add_them(
    world: World, steering_group: list[Actor]
) -> None:
    ana, _, chi, *_, gus = steering_group
    await ana.send("/member role @ben coordinator")
    await advance_elections(world, days=15)
    await ana.send("/member add @pat @pia")
    await chi.send("/member recall @ben by:@gus")
    await pass_recall(world, "P-2")
    await gus.send('/member remove @pat @pia "Unwanted" confirmed:yes')
    await advance_elections(world, days=13)

    await world.get_actor("pat").send("/member recall @gus by:@ben")
    assert {"pat", "pia"} <= await list_roll(world, "P-3")


async def test_a_successor_cannot_purge_his_own_critics(world: World, steering_group: list[Actor]) -> None:
    ana, _, chi, *_, gus = steering_group
    await chi.send("/member recall @ana by:@gus")
    await pass_recall(world, "P-2")
    await gus.send("/member add @zoe")
    await advance_elections(world, days=15)
    await gus.send('/member remove @chi @zoe "Critics" confirmed:yes')
    await gus.send("/member add @pat")

    await ana.send("/member recall @gus")
    assert await list_roll(world, "P-3") == {"zoe", *(member.name for member in steering_group)}


async def test_a_term_that_has_already_expired_shelters_no_winner(world: World, steering_group: list[Actor]) -> None:
    """An elected coordinator keeps her mandate after her term."""
    _, _, chi, *_, gus = steering_group
    await pack_and_elect_ben(world, options='until:"in 9 days"')
    await chi.send("/member recall @ana by:@gus")
    await pass_recall(world, "P-4")
    await gus.send("/member role @ben member")


async def test_recalled_incumbent_stays_barred(world: World, steering_group: list[Actor]) -> None:
    ana, _, chi, *_, gus = steering_group
    await ana.send('/member role @ana coordinator until:"in 60 days"')
    await pack_and_elect_ben(world, options='starts:"in 40 days" until:2030-12-31')
    await chi.send("/member recall @ana by:@gus")
    assert "ben will not take office" in (await pass_recall(world, "P-4")).replace("*", "")
    assert "only become a coordinator through a vote" in await read_refusal(gus, "/member role @ana coordinator")


async def test_undo_does_not_bring_back_a_waiting_winner(world: World, steering_group: list[Actor]) -> None:
    _, ben, chi, *_ = steering_group
    await pack_and_elect_ben(world, options='starts:"in 40 days" until:2030-12-31')
    await chi.send("/member recall @ana by:@gus")
    await cast_ballots("P-4", "yes", *world.get_actors("chi", "dan", "eve", "gus"))
    await advance_elections(world, hours=167, minutes=50)
    await ben.send("/election withdraw P-3")
    await advance_elections(world, minutes=20)
    assert await list_holders(world) == {"gus"}
    await read_refusal(ben, "/undo confirmed:yes")


@pytest.mark.parametrize(("actor", "line", "is_annulled"), [("ana", "/member add @pat", True), ("pat", "/join", False)])
async def test_running_nominations_are_judged_when_the_recall_closes(
    world: World, steering_group: list[Actor], actor: str, line: str, is_annulled: bool
) -> None:
    ana, ben, chi, *_, gus = steering_group
    await ana.send('/election open "Who?" office:Treasurer until:2030-12-31')
    await ben.send("/election nominate P-2")
    await chi.send("/member recall @ana by:@gus")
    assert "only if their voters change meanwhile: P-2 for Treasurer" in await read_reply(gus, "/poll show P-3")
    await world.get_actor(actor).send(line)
    assert ("has annulled the election" in await pass_recall(world, "P-3")) is is_annulled
    assert ("Cancelled" in await read_reply(gus, "/poll show P-2")) is is_annulled


async def test_merging_the_critics_seats_is_packing(world: World) -> None:
    ana, ben, chi = world.get_actors("ana", "ben", "chi")
    await ana.send('/group create "Steering" stakeholders:none')
    await ana.send("/member add @ben @chi @dan @eve @gus")
    await ana.send('/charter propose majority overrides:"affiliation_cap=1"')
    await advance_elections(world, days=15)
    await ana.send('/election open "Who?" office:Treasurer until:2030-12-31')
    await ben.send("/election nominate P-1")
    await ana.send("/member add @chi @dan @eve affiliation:Acme")
    await chi.send("/member recall @ana by:@gus")
    assert "has annulled the election" in await pass_recall(world, "P-2")


async def test_adding_a_coordinator_annuls_nothing(world: World, steering_group: list[Actor]) -> None:
    _, _, chi, *_ = steering_group
    await pack_and_elect_ben(world)
    await chi.send("/member recall by:@gus")
    assert "annul" not in await pass_recall(world, "P-4")
    assert await list_holders(world) == {"ana", "ben", "gus"}
