"""A seat belongs to its organisation: it passes to new delegates, and no swap of delegates changes a cast vote."""

import pytest

from tests.commands.polls.test_seats import count_seats, get_poll, get_votes
from tests.support.database.verification import assert_verified
from tests.support.harness import Actor, World
from tests.support.snapshot import cached_setup


@cached_setup
async def create_forum(world: World, cap: int = 1) -> list[Actor]:
    """Create Alder (Ana), Benco (Ada, Ben), Fjord (Farah) and Globex (Greta), whose first decision has fixed rolls."""
    ana, *others = actors = world.get_actors("ana", "ada", "ben", "farah", "greta")
    await ana.send('/group create Forum stakeholders:"issuers | consumers"')
    await ana.send(f'/charter propose majority overrides:"affiliation_cap={cap}"')
    for names, organization in (("@ana", "Alder"), ("@ada @ben", "Benco"), ("@farah", "Fjord"), ("@greta", "Globex")):
        await ana.send(f"/member add {names} stakeholder:issuers affiliation:{organization}")
    await ana.send('/poll "First?" "in 1 hour"')
    for voter in (ana, *others[1:]):
        await voter.send("/vote P-1 yes")
    await world.advance(days=21)
    return actors


async def read_messages(world: World, name: str, *results) -> str:
    return "".join(
        message for result in (*results, await world.advance(minutes=10)) for message in result.list_dms(name)
    )


@pytest.mark.postgres
@pytest.mark.parametrize("cap", [1, 2])
async def test_a_new_delegate_joins_the_seat_and_adds_none(world: World, cap: int) -> None:
    ana, ada, ben, farah, greta = await create_forum(world, cap)
    finn, fay = world.get_actors("finn", "fay")
    await ana.send('/poll "Adopt?" "in 3 days"')
    before = await get_poll(world, 2)

    await ana.send("/member add @finn @fay stakeholder:consumers affiliation:Fjord")
    await ana.send("/member add @pat affiliation:Pine")

    after = await get_poll(world, 2)
    assert (after.roll_sizes, after.rules) == (before.roll_sizes, before.rules)
    assert "Adopt?" in (await finn.send("/inbox")).text
    await world.get_actor("pat").send("/vote P-2 no", expect="refusal")
    assert "for Fjord" in (await finn.send("/vote P-2 no")).text
    await finn.send("/vote P-2 abstain")
    assert "came after the poll opened" in (await fay.send("/vote P-2 no confirmed:yes", expect="refusal")).text
    assert "Adopt?" not in (await fay.send("/inbox")).text
    await farah.send_and_confirm("/vote P-2 yes")
    await finn.send("/vote P-2 no confirmed:yes", expect="refusal")
    for voter in (ana, ada, ben, greta):
        await voter.send("/vote P-2 yes confirmed:yes")
    await ana.send("/poll close P-2 confirmed:yes")
    verdict = (await get_poll(world, 2)).result.verdict
    assert verdict.in_favor_count == verdict.eligible_count == 3 + cap
    await assert_verified(world)


@pytest.mark.parametrize("votes", ["", "votes:secret"])
async def test_a_former_delegates_ballot_stands(world: World, votes: str) -> None:
    ana, _, _, farah, _ = await create_forum(world)
    finn = world.get_actor("finn")
    await ana.send(f'/poll "Adopt?" "in 3 days" {votes}')
    await farah.send("/vote P-2 no")
    await ana.send("/member add @farah affiliation:Rival")
    await ana.send("/member add @finn affiliation:Fjord")

    for voter, choice in ((farah, "yes"), (farah, "withdraw"), (finn, "yes confirmed:yes")):
        await voter.send(f"/vote P-2 {choice}", expect="refusal")
    assert "Adopt?" not in (await finn.send("/inbox")).text
    assert "Abstain" not in (await finn.send("/poll P-2")).text
    await ana.send("/vote P-2 yes")
    await world.advance(days=4)
    verdict = (await get_poll(world, 2)).result.verdict
    assert (verdict.voted_count, verdict.eligible_count) == (2, 4)


async def test_a_successor_brings_back_the_seat_of_a_delegate_who_left_but_not_of_one_who_recused(world: World) -> None:
    ana, _, _, farah, greta = await create_forum(world)
    await ana.send('/poll "Adopt?" "in 3 days"')
    await farah.send("/member leave confirmed:yes")
    await greta.send("/poll recuse P-2 confirmed:yes")

    await ana.send("/member add @finn affiliation:Fjord")
    await ana.send("/member add @gus affiliation:Globex")

    await world.get_actor("finn").send("/vote P-2 no")
    await world.get_actor("gus").send("/vote P-2 no", expect="refusal")
    assert sum(size.eligible_count for size in (await get_poll(world, 2)).roll_sizes) == 3


async def test_a_colleague_at_her_new_employer_cannot_cast_a_sole_delegates_old_seat(world: World) -> None:
    ana, *_ = await create_forum(world)
    await ana.send('/poll "Adopt?" "in 3 days"')
    await ana.send("/member add @farah affiliation:Birch")
    await ana.send("/member add @bea affiliation:Birch")

    await world.get_actor("bea").send("/vote P-2 no", expect="refusal")


@pytest.mark.postgres
@pytest.mark.parametrize(("settings", "choice"), [("", "no"), ("votes:secret", "no"), ("method:consensus", "agree")])
async def test_a_delegate_under_a_new_name_is_told_how_to_get_the_seat(
    world: World, settings: str, choice: str
) -> None:
    ana, *_ = await create_forum(world)
    finn, hint = world.get_actor("finn"), "If Fjord Marine is the new name of Fjord"
    await ana.send(f'/poll "Adopt?" "in 3 days" binding:yes {settings}')
    await ana.send('/member add @farah affiliation:"Fjord Marine"')
    await ana.send("/member add @ben affiliation:Birch")  # Ada is still at Benco, so he has only changed jobs.
    for line in ("@bea affiliation:Birch", "@pat affiliation:Pine", "@gus affiliation:Globex"):
        assert "new name" not in (await ana.send(f"/member add {line}")).text
    assert "new name" not in (await world.get_actor("pat").send(f"/vote P-2 {choice}", expect="refusal")).text

    assert hint in (await ana.send('/member add @finn affiliation:"Fjord Marine"')).text
    assert hint in (await finn.send(f"/vote P-2 {choice}", expect="refusal")).text

    for name in ("Fjord", "Fjord Marine"):
        await ana.send(f'/member add @finn affiliation:"{name}"')
    assert "for Fjord" in (await finn.send(f"/vote P-2 {choice}")).text


async def test_no_renamed_seat_is_promised_to_a_delegate_who_could_not_take_it(world: World) -> None:
    ana, _, ben, *_ = await create_forum(world)
    await ana.send('/poll "Adopt?" "in 3 days"')
    await ana.send('/poll "Adopt in secret?" "in 3 days" votes:secret')
    await ana.send('/member add @farah affiliation:"Fjord Marine"')
    await ben.send("/privacy erase confirmed:yes")
    await ben.send("/join issuers")

    await ana.send("/member import Ivy Ortiz, issuers, Fjord Marine")
    offline = await ana.click("Save")
    assert [f"{poll} has no seat" in offline.text for poll in ("P-2", "P-3")] == [True, False]

    await ana.send("/member approve @ben")
    await ana.send('/member add @ben affiliation:"Fjord Marine"')
    assert "new name" not in (await ben.send("/vote P-2 no", expect="refusal")).text


async def test_a_new_delegate_reaches_a_renamed_seat_through_its_old_name(world: World) -> None:
    ana, *_ = await create_forum(world)
    await ana.send('/poll "Adopt?" "in 3 days"')
    before = await get_poll(world, 2)
    await ana.send('/member add @farah affiliation:"Fjord Marine"')
    await ana.send("/member add @finn affiliation:Fjord")
    await ana.send('/member add @finn affiliation:"Fjord Marine"')

    assert "Fjord" in (await world.get_actor("finn").send("/vote P-2 no")).text
    assert (await get_poll(world, 2)).roll_sizes == before.roll_sizes
    await assert_verified(world)


async def test_a_vote_on_the_rules_keeps_its_earlier_delegates(world: World) -> None:
    ana, ada, *_ = await create_forum(world)
    await ana.send("/charter propose consent")
    await ana.send("/member add @finn affiliation:Fjord")
    await ana.send("/member add @ada affiliation:Globex")

    await world.get_actor("finn").send("/vote P-2 yes", expect="refusal")
    assert "for Benco" in (await ada.send("/vote P-2 no")).text


@pytest.mark.parametrize("votes", ["", "votes:secret"])
async def test_a_vote_that_replaced_another_can_be_changed_but_not_withdrawn(world: World, votes: str) -> None:
    ana, ada, ben, *_ = await create_forum(world)
    await ana.send(f'/poll "Adopt?" "in 3 days" {votes}')
    await ada.send("/vote P-2 no")

    question = (await ben.send("/vote P-2 no", expect="refusal")).text
    assert f"{'A colleague' if votes else 'ada'} has already voted for Benco." in question
    for receipt in (await ben.click("Confirm: No"), await ben.send("/vote P-2 yes")):
        assert "for Benco" in receipt.text
    refusal = (await ben.send("/vote P-2 withdraw", expect="refusal")).text
    assert "Your vote counts for Benco, and the one that it replaced cannot come back." in refusal
    assert "Abstain" not in refusal
    assert "Withdraw" not in (await ben.send("/poll P-2")).text


async def test_an_edit_frees_a_vote_that_replaced_another(world: World) -> None:
    ana, ada, ben, *_ = await create_forum(world)
    await ana.send('/poll "Adopt?" "in 3 days"')
    await ada.send("/vote P-2 no")
    await ben.send_and_confirm("/vote P-2 no")
    await ana.send('/poll edit P-2 "Adopt both?" confirmed:yes')

    await ben.send_and_confirm("/vote P-2 yes")

    await ben.send("/vote P-2 withdraw")


@pytest.mark.parametrize("votes", ["", "votes:secret"])
async def test_a_changed_text_and_a_colleagues_vote_are_one_question(world: World, votes: str) -> None:
    ana, ada, ben, *_ = await create_forum(world)
    await ana.send(f'/poll "Adopt?" "in 3 days" {votes}')
    await ana.send('/poll edit P-2 "Adopt both?" confirmed:yes')
    await ada.send("/vote P-2 no", expect="refusal")
    await ada.click("No" if votes else "Confirm: No")

    question = (await ben.send("/vote P-2 yes", expect="refusal")).text

    assert "the poll has changed" in question
    assert "has already voted for Benco" in question
    assert "This replaces" in (await ben.click("Confirm: Yes")).text


async def test_a_secret_ballots_form_opens_after_the_question(world: World) -> None:
    ana, ada, ben, *_ = await create_forum(world)
    await ana.send('/poll "Where?" options:"Lima | Oslo | Hue" method:ranked binding:yes votes:secret')
    await ada.send("/vote P-2 Lima, Oslo")

    assert "A colleague has already voted" in (await ben.send("/vote P-2", expect="refusal")).text
    await ben.click("Confirm, and open the ballot", expect="prompt")
    form = world.last_response

    assert "This replaces" in (await ben.submit_form(form, **{form.fields[0].name: "#2"})).text


async def test_an_objection_replaces_no_vote_unasked_and_its_end_calls_the_colleagues(world: World) -> None:
    ana, ada, ben, *_ = await create_forum(world)
    await ana.send('/poll "Adopt?" method:consent closes:"in 3 days"')
    await ada.send("/vote P-2 agree")

    await ben.send('/object P-2 "Too costly"')
    await ben.send_and_confirm('/vote P-2 object "Far too costly"')
    await world.advance(minutes=10)
    withdrawn = await ben.send("/vote P-2 withdraw")

    assert "Vote for Benco by" in await read_messages(world, "ada", withdrawn)
    assert "Withdraw vote" not in (await ada.send("/poll P-2")).text, "her earlier vote has not come back"


@pytest.mark.parametrize(
    ("votes", "has_voted", "is_extended"), [("", True, True), ("", False, False), ("votes:secret", False, True)]
)
async def test_a_late_recusal_calls_the_colleagues_and_extends_the_poll_once(
    world: World, votes: str, *, has_voted: bool, is_extended: bool
) -> None:
    ana, _, ben, *_ = await create_forum(world)
    await ana.send(f'/poll "Adopt?" "in 5 hours" {votes}')
    deadline = (await get_poll(world, 2)).closes_at
    if has_voted:
        await ben.send("/vote P-2 no")

    recused = await ben.send("/poll recuse P-2 confirmed:yes")

    assert ("Vote for Benco by" in await read_messages(world, "ada", recused)) == is_extended
    extended = (await get_poll(world, 2)).closes_at
    assert (extended - deadline).days == (2 if is_extended else 0)
    await world.advance(seconds=(extended - world.now).total_seconds() - 3600)
    await ben.send("/poll recuse P-2 withdraw:yes")
    await ben.send("/poll recuse P-2 confirmed:yes")
    assert (await get_poll(world, 2)).closes_at == extended
    await assert_verified(world)


async def test_the_end_of_an_objection_leaves_a_colleagues_vote_alone(world: World) -> None:
    ana, ada, ben = world.get_actors("ana", "ada", "ben")
    await ana.send("/group create Forum stakeholders:none rules:w3c-vote")
    await ana.send("/member add @ada @ben affiliation:Benco")
    await ana.send('/consensus "Adopt?"')
    await ada.send("/vote P-1 agree")

    await ben.send('/object P-1 "Too costly"')
    await ben.send("/objection withdraw O-1")

    assert (await get_votes(world), await count_seats(world)) == ({"ada": "agree"}, 2)
