"""Nominations, uncontested elections and counts."""

import pytest

from bot.contracts.interactions import Form
from bot.domain.members import Role
from storage.db.cipher import ENCRYPTED_PREFIX
from storage.services.personal_data import export_personal_data
from tests.support.database.database_dump import dump_database, list_columns_containing
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.offices import (
    advance_past_poll,
    cast_ballots,
    elect_gus,
    list_holders,
    open_nominations,
    read_refusal,
    read_reply,
)
from tests.support.scenarios.poll_group import send_batch
from tests.support.web.site import Site

CONFIDENTIAL_KINDS = ("election.nominated", "election.nomination_declined")


async def test_nominee_is_asked_privately_and_can_accept_or_decline(steering_group: list[Actor]) -> None:
    ana, ben, chi, dan, eve, *_ = steering_group
    await open_nominations(ana, role="facilitator")
    await ben.send('/election nominate @chi "She listens."')
    (message,) = (" ".join(text.split()) for text in (await ben.world.advance(minutes=2)).list_dms("chi"))
    assert "ben has nominated you" in message
    assert "She listens." in message
    assert "You are now a candidate" not in (await dan.send("/election nominate @eve")).text
    for line in ("/poll show P-2", "/audit show"):
        assert not {"chi", "eve"} & {*(await read_reply(ana, line)).split()}, "the question is private"

    await chi.send("/inbox")
    await chi.click("Accept")
    await eve.send("/inbox")
    assert "declined" in (await eve.click("Decline")).text
    assert "1 candidate: chi" in await read_reply(ana, "/poll show P-2")
    assert "nominated" not in await read_reply(eve, "/inbox")


@pytest.mark.postgres
async def test_declined_nomination_leaves_no_trace_after_the_call(world: World, steering_group: list[Actor]) -> None:
    ana, ben, chi, *_ = steering_group
    await open_nominations(ana, role="facilitator")
    await ben.send('/election nominate @chi "She listens."')
    await world.advance(minutes=2)
    (notice,) = (await chi.send("/election withdraw P-2")).list_dms("ben")
    assert "Nomination declined" in notice
    assert "By chi." in notice
    assert "already been nominated" in await read_refusal(ben, "/election nominate @chi")

    await advance_past_poll(world)
    await world.advance(hours=2)
    await world.app.scheduler.purge_expired()

    cells = await dump_database(world)
    assert not [cell for cell in cells if cell.table in ("candidate", "nomination")]
    assert not list_columns_containing(cells, "she listens")
    keys = " ".join(cell.value for cell in cells if cell.column == "entity_key")
    assert not {"nomination", "declined"} & {*keys.split()}
    entries = [cell.row for cell in cells if cell.column == "kind" and cell.value in CONFIDENTIAL_KINDS]
    assert [entry["actor_number"] for entry in entries] == [None, None]


async def test_database_does_not_name_a_nominator_while_the_call_is_open(site: Site) -> None:
    world = site.world
    ana, ben, chi = await create_group(world, members=dict.fromkeys(("ana", "ben", "chi"), "government"))
    await world.advance(days=15)
    await open_nominations(ana, role="facilitator", poll="P-1")
    await world.advance(days=1)
    logged = {cell.row["id"] for cell in await dump_database(world) if cell.table == "notification"}
    await ben.send('/election nominate @chi "She listens."')
    (request,) = (await world.advance(minutes=2)).list_dms("chi")
    assert "She listens." in request
    (notice,) = (await chi.send("/election withdraw P-1")).list_dms("ben")
    assert "By chi." in notice
    await world.app.scheduler.purge_expired()

    cells = await dump_database(world)
    assert not list_columns_containing(cells, "she listens")
    (nominator,) = (cell.value for cell in cells if cell.column == "encrypted_nominator")
    assert nominator.startswith(ENCRYPTED_PREFIX)
    added = [cell.row for cell in cells if cell.table == "notification" and cell.row["id"] not in logged]
    assert {(row["person_id"], row["sender_id"]) for row in added} == {(3, None)}, "only the nominee's own are logged"
    assert "Nomination declined" in await read_reply(ben, "/inbox")
    assert "Nomination declined" not in str((await world.advance(days=3)).list_dms("ben"))


async def test_encrypted_nomination_is_exported_and_erased(site: Site) -> None:
    world = site.world
    ana, ben, chi = await create_group(world, members=dict.fromkeys(("ana", "ben", "chi"), "government"))
    await world.advance(days=15)
    await open_nominations(ana, role="facilitator", poll="P-1")
    await ben.send('/election nominate @chi "She listens."')

    async def list_readers() -> list[int]:
        return await world.read_db(
            lambda tx: [each for each in (1, 2, 3) if "She listens." in str([*export_personal_data(tx, each)])]
        )

    assert await list_readers() == [2, 3]
    await ben.send("/privacy erase confirmed:yes")
    assert await list_readers() == []
    assert "has nominated you" in await read_reply(chi, "/inbox")


async def test_nomination_is_kept_while_its_call_is_open(world: World, steering_group: list[Actor]) -> None:
    ana, ben, chi, *_ = steering_group
    await open_nominations(ana, role="facilitator")
    await ben.send("/election nominate @chi")
    await world.app.scheduler.purge_expired()
    assert "ben has nominated you" in await read_reply(chi, "/inbox")


async def test_nomination_without_a_nominee_makes_the_caller_a_candidate(steering_group: list[Actor]) -> None:
    ana, ben, *_ = steering_group
    await open_nominations(ana, role="facilitator")
    await ben.send("/nominate")
    assert "1 candidate: ben" in await read_reply(ana, "/poll show P-2")
    form = await ben.open_form("/election nominate @chi she listens")
    assert {field.name: field.value for field in form.fields}["who"] == "@chi"


async def test_invalid_nominations_are_rejected(world: World, steering_group: list[Actor]) -> None:
    ana, ben, chi, dan, eve, *_ = steering_group
    await open_nominations(ana, dan, role="facilitator")
    await ben.send("/election nominate @chi")
    assert "already been nominated" in await read_refusal(eve, "/election nominate @chi")
    assert "already a candidate" in await read_refusal(ben, "/election nominate @dan")
    assert "not an active member" in await read_refusal(ben, "/election nominate P-2 @zoe")
    assert "more senior role" in await read_refusal(ben, "/election nominate @ana")
    await advance_past_poll(world)
    assert "This poll is no longer open. It closed Mon 28 Dec" in await read_refusal(ben, "/election nominate P-2 @eve")
    await read_refusal(chi, "/election nominate P-2")
    assert "Should dan be elected as facilitator" in await read_reply(ben, "/poll show P-3")


async def test_nomination_can_be_made_with_a_button(world: World, steering_group: list[Actor]) -> None:
    ana, ben, chi, *_ = steering_group
    await open_nominations(ana)
    await ben.send("/poll show P-2")
    await ben.click("Nominate someone", expect="prompt")
    assert isinstance(world.last_response, Form)
    assert [(field.name, field.required) for field in world.last_response.fields] == [
        ("who", True),
        ("statement", False),
    ]
    await ben.submit_form(world.last_response, who="@chi", statement="She listens.")
    assert "nominated you" in await read_reply(chi, "/inbox")


@pytest.mark.parametrize(
    ("ballots", "elected"),
    [
        (["ben"] * 4, {"ben"}),
        (["yes"] * 4, {"ben", "chi"}),
        (["no"] * 4, set()),
        (["yes", "ben, chi", "ben", "no"], {"ben"}),
        (["ben", "ben", "chi", "chi"], set()),
        (["ben", "ben", "no", "abstain"], {"ben"}),
        (["yes"] * 2, set()),
    ],
)
async def test_uncontested_election_decides_each_candidate_separately(
    world: World, steering_group: list[Actor], ballots: list[str], elected: set[str]
) -> None:
    ana, ben, chi, *voters = steering_group
    await open_nominations(ana, ben, chi, role="facilitator", options="seats:2")
    await advance_past_poll(world)
    for voter, ballot in zip(voters, ballots, strict=False):
        await cast_ballots("P-3", ballot, voter)
    outcome = (await advance_past_poll(world)).get_poll_outcome()
    assert await list_holders(world, Role.FACILITATOR) == elected
    assert ("1 seat remains vacant." in outcome) is (len(elected) == 1)


async def test_uncontested_ballot_can_reject_all_candidates(world: World, steering_group: list[Actor]) -> None:
    ana, ben, chi, dan, *_ = steering_group
    await open_nominations(ana, ben, chi, options="seats:2")
    await advance_past_poll(world)
    assert "Each candidate is voted on separately." in await read_reply(dan, "/poll show P-3 voters")
    form = await dan.open_form("/vote P-3")
    assert [choice.value for choice in form.fields[0].choices] == ["#1", "#2", "no"]
    await dan.submit_form(form, choice="#1|no", expect="refusal")
    await dan.submit_form(await dan.open_form("/vote P-3"), choice="no")


async def test_charter_threshold_applies_to_each_candidate(world: World) -> None:
    ana, ben, chi, dan, eve = world.get_actors("ana", "ben", "chi", "dan", "eve")
    await ana.send('/group create "Steering" stakeholders:none')
    await ana.send("/member add @ben @chi @dan @eve")
    await ana.send("/charter propose roberts-two-thirds")
    await open_nominations(ana, ben, chi, options="seats:2", poll="P-1")
    await advance_past_poll(world)
    await cast_ballots("P-2", "yes", ana, ben, chi)
    await cast_ballots("P-2", "ben", dan, eve)
    await advance_past_poll(world)
    assert await list_holders(world) == {"ana", "ben"}


@pytest.mark.parametrize(
    ("seats", "candidates", "majority", "minority", "count"),
    [
        (1, 1, "yes", "no", "Vote totals Yes 4 No 1"),
        (2, 2, "yes", "ben", "Approvals ben 5 chi 4 None of the candidates 0"),
        (1, 2, "chi > ben", "ben > chi", "beats ben 4 1"),
    ],
)
@pytest.mark.parametrize("ballots", [4, 5])
async def test_count_is_shown_only_with_at_least_five_secret_ballots(
    world: World,
    steering_group: list[Actor],
    seats: int,
    candidates: int,
    majority: str,
    minority: str,
    count: str,
    ballots: int,
) -> None:
    ana, *others = steering_group
    await open_nominations(ana, *others[:candidates], options=f"seats:{seats}")
    await advance_past_poll(world)
    await cast_ballots("P-3", majority, *others[: ballots - 1])
    await cast_ballots("P-3", minority, ana)
    await advance_past_poll(world)
    details = await read_reply(ana, "/poll show P-3")
    heading = count.partition(" Yes ")[0].partition(" ben ")[0]
    assert (count in details) if ballots == 5 else heading not in details.replace("Vote totals are withheld", ""), (
        details
    )
    assert ("Vote totals are withheld" in details) is (ballots < 5)


@pytest.mark.postgres
async def test_elected_holder_who_undoes_leaving_keeps_their_mandate(world: World, steering_group: list[Actor]) -> None:
    ana, *_, gus = steering_group
    await elect_gus(world, "facilitator")
    await gus.send("/member leave")
    await gus.send("/undo confirmed:yes")
    assert "their role or term can only be changed by a vote" in await read_refusal(ana, "/member role @gus member")


@pytest.mark.slow
async def test_count_of_25_candidates_fits_every_platform(world: World, steering_group: list[Actor]) -> None:
    ana, *others = people = steering_group
    names = [f"candidate-with-a-long-name-{number}" for number in range(25)]
    await ana.send(f"/member add {' '.join(f'@{name}' for name in names)}")
    await open_nominations(ana, role="facilitator")
    await send_batch(world, ((world.get_actor(name), "/election nominate P-2") for name in names))
    await advance_past_poll(world)
    await cast_ballots("P-3", " > ".join(names), *people)
    await advance_past_poll(world)
    details = await read_reply(others[0], "/poll show P-3")
    assert details.count(f"{names[0]} beats") == 24
    assert "255 more head-to-head results are shown on the poll’s web page" in details


async def test_call_for_nominations_is_not_presented_as_a_vote(world: World, steering_group: list[Actor]) -> None:
    ana, ben, *_ = steering_group
    await open_nominations(ana, role="facilitator")
    await world.advance(minutes=10)
    assert world.get_message("Steering\nNominations\nWho?").is_pinned
    assert "Voting opens after that." in await read_refusal(ben, "/email show P-2")


async def test_form_for_an_election_shows_its_defaults(world: World) -> None:
    ana, *_ = await create_group(world)
    form = await ana.open_form("/election open")
    assert [form.get_value(name) for name in ("role", "seats")] == ["", "1"]
    await ana.submit_form(form, question="Who?", until="2027-12-31")
