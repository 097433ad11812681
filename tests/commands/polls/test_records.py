"""Records of what a group has already agreed. Each scenario begins on Tuesday 1 December 2026."""

import re

import pytest
import sqlalchemy as sa

from bot.contracts.interactions import Form
from bot.rendering.audit_report import format_problems
from commands.polls.selectors.outcome import get_outcome
from commands.polls.services.opening.quotas import RECORDS_QUOTA
from storage.polls import agreements, polls
from storage.polls.polls import Poll
from storage.polls.states import PollStatus
from storage.services import verification
from tests.support.database.verification import assert_verified
from tests.support.harness import Actor, World
from tests.support.scenarios.consensus_group import GNSO, IETF, W3C
from tests.support.snapshot import cached_setup

HALL = '/agreed "Rent the hall" yesterday'
MEMBERS_PROPOSE = ' overrides:"proposer_role=member"'


@cached_setup
async def set_up_group(world: World, rules: str = "majority") -> list[Actor]:
    """Let Ana coordinate Ben, Cleo and Dan, who are ordinary, established members."""
    actors = world.get_actors("ana", "ben", "cleo", "dan")
    await actors[0].send("/group create Tea zone:UTC")
    if rules != "majority":
        await actors[0].send(f"/charter propose {rules}")
    await actors[0].send(
        "/member import @ana, government | @ben, government | @cleo, private sector | @dan, civil society"
    )
    return actors


async def read_poll(world: World, number: int = 1) -> Poll:
    poll = await world.read_db(lambda tx: polls.find_by_number(tx, 1, number))
    assert poll is not None
    return poll


async def is_adopted(world: World, number: int = 1) -> bool | None:
    poll = await read_poll(world, number)
    assert poll.state == PollStatus.CLOSED
    return await world.read_db(lambda tx: get_outcome(tx, poll).is_adopted)


@pytest.mark.postgres
async def test_record_is_listed_at_once_and_final_after_three_working_days(world: World) -> None:
    ana, ben, _, dan = await set_up_group(world)
    await ben.send(f"{HALL} present:@ana @ben @cleo")
    for line in ("/decision list", "/search hall", "/poll list"):
        assert "Agreed on Mon 30 Nov, as recorded by ben" in (await ana.send(line)).text
    assert "with you present" in (await ana.send("/inbox")).text
    assert "without you" in (await dan.send("/inbox")).text
    await ben.send('/action add "Sign the lease" poll:P-1')
    await ana.send("/poll close P-1", expect="refusal")
    posts = (await world.advance(days=3)).posts
    assert sum("without you" in post for post in posts) == 1, "nobody is reminded"
    assert await is_adopted(world)
    poll = await read_poll(world)
    assert poll.posting.result_message_subject is None, "only the card changes"
    assert poll.get_result().overall_row.voted_count == 0, "attendance is never stored as votes"
    await dan.send('/decision challenge D-1 "I heard otherwise"')
    await ben.send('/decision respond D-1 "You are right" designation:"no consensus"')
    assert not await is_adopted(world)
    await assert_verified(world)


async def test_days_are_read_backwards(world: World) -> None:
    ana, *_ = await set_up_group(world)
    days = {
        "": "12-01",
        "tuesday": "12-01",
        "on wednesday": "11-25",
        "last friday": "11-27",
        "Mon 12 Oct": "10-12",
        "3 november": "11-03",
        "3 days ago": "11-28",
        'date:"two weeks ago"': "11-17",
    }
    for number, (typed, day) in enumerate(days.items(), 1):
        await ana.send(f'/agreed "Item {number}" {typed}')
        assert str((await read_poll(world, number)).get_agreement().agreed_on) == f"2026-{day}", typed


async def test_bad_input_keeps_the_wording_and_saves_nothing(world: World) -> None:
    ana, ben, *_ = await set_up_group(world)
    for arguments in ("tomorrow", "15 december", 'on:"in 2 weeks"', "present:@zed", "present:Zed", "link:ftp://x"):
        await ana.send(f'/agreed "Rent the hall" {arguments}', expect="refusal")
        await ana.click("Edit", expect="prompt")
        assert isinstance(world.last_response, Form)
        assert world.last_response.get_value("decision") == "Rent the hall"
    await ben.send(HALL, expect="refusal")  # Silence alone cannot pass an ordinary member's record.
    assert not await world.read_db(lambda tx: polls.list_unfinished(tx, 1))


@pytest.mark.parametrize(
    ("rules", "lines", "is_final"),
    [
        pytest.param("majority", ["ana: {}"], True, id="silence"),
        pytest.param("majority", ["ben: {} present:@ben"], False, id="recorder alone"),
        pytest.param("balanced" + MEMBERS_PROPOSE, ["ben: {} present:all"], False, id="unconfirmed"),
        pytest.param(
            "balanced" + MEMBERS_PROPOSE, ["ben: {} present:all", "ana: /vote P-1 agree"], True, id="confirmed"
        ),
        pytest.param(
            "balanced" + MEMBERS_PROPOSE,
            ["ben: {} present:@ben @ana", "ana: /vote P-1 agree", "ben: /poll edit P-1 present:all"],
            False,
            id="edited since",
        ),
        pytest.param("balanced", ["ana: {} present:@ana @ben @cleo"], False, id="two groups"),
        pytest.param(
            "balanced", ["ana: {} present:@ana @ben @cleo", "dan: /vote P-1 agree"], True, id="a third agrees"
        ),
        pytest.param(
            "majority", ["ben: {} present:@ben @dan", "ana: /member remove @dan reason:Loud"], False, id="removed"
        ),
        pytest.param("majority", ['dan: /away until:"in 30 days"', "ben: {} present:@ben @dan"], False, id="away"),
        pytest.param('majority overrides:"visibility=secret"', ["ana: {} present:all"], False, id="non-binding"),
        *(pytest.param(rules, ["ana: {}"], True, id=rules) for rules in (GNSO, IETF)),
        pytest.param(W3C, ["ana: {} present:@ana @ben"], True, id=W3C),
    ],
)
async def test_what_makes_a_record_final(world: World, rules: str, lines: list[str], is_final: bool) -> None:
    await set_up_group(world, rules)
    for line in lines:
        name, _, command = line.partition(": ")
        await world.get_actor(name).send(command.format(HALL))
    await world.advance(days=15)
    assert await is_adopted(world) is (is_final or None), "a record is never rejected"


@pytest.mark.parametrize("rules", ["consent", IETF])
async def test_nobody_can_decide_over_a_dispute(world: World, rules: str) -> None:
    ana, ben, cleo, _ = await set_up_group(world, rules)
    await ana.send("/member role @ben facilitator")
    await ben.send(f"{HALL} present:all")
    await cleo.send('/dispute P-1 "We agreed only to ask for a price"')
    await ben.send('/objection respond O-1 "I think not" unchanged')
    await ana.send('/objection overrule O-1 "We did"', expect="refusal")
    await world.advance(days=15)
    await ana.send('/outcome P-1 "rough consensus" "We did"', expect="refusal")
    assert await is_adopted(world) is None
    assert "Disputed. No decision." in (await ana.send("/poll show P-1")).text


@pytest.mark.parametrize("rules", ["majority", "balanced"])
async def test_corrected_record_restarts_its_period_and_becomes_final(world: World, rules: str) -> None:
    ana, _, cleo, _ = await set_up_group(world, rules)
    await ana.send(f"{HALL} present:all")
    await cleo.send('/object P-1 "We agreed only to ask for a price"')
    await world.advance(days=2)
    await ana.click("Edit record", expect="prompt")
    assert isinstance(world.last_response, Form)
    await ana.submit_form(world.last_response, question="Ask for a price", present="ana, cleo, dan")
    await cleo.send("/objection resolve O-1")
    posts = (await world.advance(days=4)).posts
    assert any("The record has changed" in post and "without you" in post for post in posts)
    assert (await read_poll(world)).state == PollStatus.OPEN
    await world.advance(days=1)
    assert await is_adopted(world)
    await assert_verified(world)


async def test_new_member_makes_no_quorum_and_needs_a_facilitator(world: World) -> None:
    ana, ben, cleo, _ = await set_up_group(world)
    await ana.send('/poll "End the founding period?" tomorrow')
    for member in (ben, cleo):
        await member.send("/vote P-1 yes")
    await world.advance(days=2)
    eve = world.get_actor("eve")
    await eve.send("/join government")
    await ben.send(f"{HALL} present:@ben @eve")
    await eve.send('/agreed "Buy a piano" present:all')
    await ben.send("/vote P-3 agree")
    posts = (await world.advance(days=6)).posts
    assert sum("Confirm a record" in post for post in posts) >= 2, "Ana is asked and reminded"
    assert (await is_adopted(world, 2), await is_adopted(world, 3)) == (None, None)


@pytest.mark.parametrize("names", ["me, Ana and ben", "@cleo, Ana, and Ben, yesterday", '"me, Ana and ben"'])
async def test_attendees_can_be_listed_by_plain_names(world: World, names: str) -> None:
    _, _, cleo, _ = await set_up_group(world)
    await cleo.send(f'/agreed "Rent the hall" present:{names}')
    assert await world.read_db(lambda tx: agreements.get_attendee_numbers(tx, 1)) == {1, 2, 3}


@pytest.mark.slow
async def test_note_taker_can_write_up_a_whole_meeting(world: World) -> None:
    _, ben, *_ = await set_up_group(world)
    world.app.engine.registry.enforces_quotas = True
    for number in range(RECORDS_QUOTA.member_limit):
        await ben.send(f'/agreed "Resolution {number}" present:all')
    assert "limit of records" in (await ben.send(f"{HALL} present:all", expect="refusal")).text
    await ben.send("/poll cancel P-1 Mistake", expect="any")
    await ben.click("Confirm")
    await ben.send(f"{HALL} present:all", expect="refusal")  # Cancelling gives no way to flood the channel.
    await ben.send('/poll "Buy a piano?"')


async def test_nothing_promises_that_a_blocked_record_or_poll_will_pass(world: World) -> None:
    ana, _, cleo, dan = await set_up_group(world)
    await ana.send(HALL)
    await ana.send('/consensus "Meet outdoors?"')
    assert "unless disputed" in (await dan.send("/vote")).text
    assert "Dispute posted" in (await cleo.send('/dispute P-1 "We did not"')).text
    await cleo.send('/object P-2 "It rains"')
    for line in ("/inbox", "/vote", "/poll show P-2 ballot"):
        assert "unless" not in (await dan.send(line)).text, line
    posts = "\n".join((await world.advance(days=7)).posts)
    assert "cleo disputes this record" in posts
    assert "unless" not in posts


async def test_final_record_names_whoever_changed_it(world: World) -> None:
    ana, ben, *_ = await set_up_group(world)
    await ben.send(f"{HALL} present:all")
    await ana.send('/poll edit P-1 "Buy the hall"')
    await world.advance(days=3)
    assert await is_adopted(world)
    assert "ana changed it on Tue 1 Dec" in (await ben.send("/poll show P-1")).text


async def test_only_those_who_may_propose_may_record(world: World) -> None:
    _, ben, *_ = await set_up_group(world, "balanced")
    for command in ("/agreed", "/meeting decide"):
        await ben.send(f'{command} "Rent the hall" present:all', expect="refusal")


async def test_editing_a_final_record_supersedes_it_when_the_new_one_is_final(world: World) -> None:
    ana, ben, *_ = await set_up_group(world)
    await ana.send(f"{HALL} present:all")
    await world.advance(days=3)
    await ben.send('/poll edit P-1 "Buy the hall"', expect="refusal")
    await ana.send('/poll edit P-1 "Rent the small hall"')
    assert await is_adopted(world)
    await world.advance(days=5)
    assert (await is_adopted(world), await is_adopted(world, 2)) == (False, True)


async def test_members_record_awaits_a_chair_who_determines_outcomes(world: World) -> None:
    ana, ben, *_ = await set_up_group(world, GNSO + MEMBERS_PROPOSE)
    await ben.send(f"{HALL} present:all")
    await world.advance(days=8)
    assert await is_adopted(world) is None
    await ana.send('/outcome P-1 "full consensus" "I was there"')
    assert "Full consensus, as recorded by ben" in (await ana.send("/decision list")).text


async def test_only_a_vote_supersedes_a_vote(world: World) -> None:
    ana, *others = await set_up_group(world)
    await ana.send('/poll "Buy the hall?" tomorrow')
    for member in others:
        await member.send("/vote P-1 yes")
    await ana.send(f"{HALL} present:all")
    await ana.send('/consensus "Meet outdoors?"')
    await world.advance(days=7)
    listed = (await ana.send("/decision list")).text
    assert "Buy the hall? Passed by vote, 3 to 0." in listed
    assert "Meet outdoors? Passed without objection." in listed
    digest = (await ana.send("/digest")).text
    for way in ("Passed by vote, 3 to 0.", "Passed without objection.", "as recorded by ana."):
        assert way in digest
    for later in ("D-2", "D-3"):
        await ana.send(f"/decision supersede D-1 by:{later}", expect="refusal")
    await ana.send("/decision supersede D-2 by:D-3")


async def test_record_another_keeps_the_day_people_and_link(world: World) -> None:
    ana, *_ = await set_up_group(world)
    await ana.send(f"{HALL} present:@ana @cleo link:https://example.org/notes")
    await ana.click("Record another", expect="prompt")
    form = world.last_response
    assert isinstance(form, Form)
    await ana.submit_form(form, **{field.name: field.value or "Buy a piano" for field in form.fields})
    second = await read_poll(world, 2)
    assert (str(second.get_agreement().agreed_on), second.link) == ("2026-11-30", "https://example.org/notes")
    assert "Present: ana and cleo" in (await ana.send("/poll show P-2")).text


async def test_attendance_survives_a_merge_and_an_erasure(world: World) -> None:
    ana, _, cleo, _ = await set_up_group(world)
    await ana.send("/member import Eve, government")
    eve = world.get_actor("eve")
    await eve.send("/join government")
    await ana.send(f"{HALL} present:@cleo @eve")
    await ana.send("/member approve @eve same_person:yes")
    assert await world.read_db(lambda tx: agreements.get_attendee_numbers(tx, 1)) == {3, 5}
    await world.advance(days=3)
    await cleo.send_dm("/privacy erase confirmed:yes")
    shown = (await ana.send("/poll show P-1")).text
    assert "2 of 5 present" in shown
    assert "cleo" not in shown
    await assert_verified(world)


@pytest.mark.sqlite
@pytest.mark.parametrize(
    "forgery", ["INSERT INTO agreement_attendee VALUES (1, 4, 1)", "UPDATE agreement SET agreed_on = '2026-11-01'"]
)
async def test_verifier_finds_a_forged_record(world: World, forgery: str) -> None:
    ana, *_ = await set_up_group(world)
    await ana.send(f"{HALL} present:@ana @ben")
    with sa.create_engine(world.url, poolclass=sa.NullPool).begin() as connection:
        connection.exec_driver_sql(forgery)
    (report,) = await world.read_db(lambda tx: list(verification.verify_all_groups(tx.connection())))
    assert "P-1" in " ".join(format_problems(report))


async def test_members_are_told_the_hour_at_which_a_record_becomes_final(world: World) -> None:
    ana, _, _, dan = await set_up_group(world)
    await ana.send(HALL)
    assert re.search(r"Final on [^.]*\d\d:\d\d[^.]* unless disputed", (await dan.send("/vote")).text)
