"""After a group's first decision, a latecomer can object to a consensus proposal, but never enters its roll."""

from datetime import timedelta

import pytest
from sqlmodel import select

from bot.domain.polls.poll_rules import sum_roll_sizes
from storage.polls.polls import Poll
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group, make_first_decision

PROPOSAL = '/consensus "Drop the charter?"'
OBJECTION = '/object P-2 "We need it"'
ARRIVALS = {"stranger": "/help", "non-voting": '/remind me "Dentist" tomorrow', "voter": "/join government"}


async def start(world: World, proposal: str = PROPOSAL, arrival: str = ARRIVALS["voter"]) -> list[Actor]:
    """Open P-2 with four voters. Return its proposer, and Fay, who arrives afterwards."""
    ana, *others = await create_group(world)
    await make_first_decision(ana, *others)
    await ana.send(proposal)
    fay = world.get_actor("fay")
    await fay.send(arrival)
    return [ana, fay]


async def read_proposal(world: World) -> Poll:
    return await world.read_db(lambda tx: tx.exec(select(Poll).where(Poll.number == 2)).one())


async def count_roll(world: World) -> int:
    return sum_roll_sizes((await read_proposal(world)).roll_sizes).eligible_count


async def has_passed(world: World) -> bool:
    result = (await read_proposal(world)).result
    assert result is not None
    return result.has_passed


@pytest.mark.postgres
@pytest.mark.parametrize("proposal", [PROPOSAL, '/poll "Drop the charter?" method:consent'])
async def test_late_objection_blocks_and_leaves_the_quorum(world: World, proposal: str) -> None:
    ana, fay = await start(world, proposal, ARRIVALS["non-voting"])
    for member in world.get_actors("ben", "cleo"):
        await member.click("Agree", on="P-2")
    rules = (await read_proposal(world)).rules
    await ana.send("/member import " + " | ".join(f"@{name}, government" for name in ("gus", "hal", "ida", "jon")))
    await fay.send(OBJECTION)
    assert await count_roll(world) == 4
    assert (await read_proposal(world)).rules == rules
    await world.advance(days=8)
    assert not await has_passed(world)
    assert "intact" in (await ana.send("/audit verify")).text


@pytest.mark.parametrize("arrival", ARRIVALS)
async def test_latecomer_is_offered_object_instead_of_a_ballot(world: World, arrival: str) -> None:
    _, fay = await start(world, arrival=ARRIVALS[arrival])
    assert "] Object" in (await fay.click("Agree", on="P-2", expect="refusal")).text
    for line in ("/vote P-2 object", "/vote P-2", "/vote object", "/poll P-2"):
        assert "] Object" in (await fay.send(line, expect="any")).text, line
    form = await fay.open_form("/object P-2")
    assert await count_roll(world) == 4
    await fay.submit_form(form, text="We need it")
    assert await count_roll(world) == 4
    assert "] Withdraw objection" in (await fay.click("Agree", on="P-2", expect="refusal")).text
    assert "] Withdraw objection" in (await fay.send("/poll P-2")).text


async def test_menu_of_proposals_includes_those_that_opened_earlier(world: World) -> None:
    _, fay = await start(world)
    assert "Drop the charter?" in (await fay.send("/object")).text


async def test_latecomer_supports_an_objection_off_the_roll(world: World) -> None:
    ana, fay = await start(world)
    await world.get_actor("ben").send(OBJECTION)
    await fay.send("/objection support O-1 confirmed:yes")
    assert "Also objecting: fay" in (await ana.send("/objection show O-1")).text
    assert await count_roll(world) == 4


@pytest.mark.parametrize("line", ["/objection withdraw O-1", "/objection resolve O-1"])
async def test_latecomer_undoes_the_end_of_an_objection(world: World, line: str) -> None:
    _, fay = await start(world)
    await fay.send(OBJECTION)
    await fay.send(line)
    await fay.click("Undo")
    await world.advance(days=8)
    assert not await has_passed(world)
    assert await count_roll(world) == 4


async def test_latecomer_finds_an_earlier_objection_in_the_form(world: World) -> None:
    _, fay = await start(world)
    await fay.send(OBJECTION)
    form = await fay.open_form("/object P-2")
    assert "We need it" in [field.value for field in form.fields]


@pytest.mark.parametrize(
    "proposal",
    [
        '/poll "Drop the charter?"',
        '/poll "Drop the charter?" votes:secret',
        '/poll "Drop the charter?" method:consent threshold:2/3',
        '/poll "Drop the charter?" method:consent quorum:3/4',
        '/agreed "Drop the charter" present:all',
        "/charter propose consent",
    ],
)
async def test_other_polls_keep_their_rolls(world: World, proposal: str) -> None:
    _, fay = await start(world, proposal)
    assert "] Object" not in (await fay.send("/poll P-2")).text
    await fay.send(OBJECTION, expect="refusal")
    assert await count_roll(world) == 4


async def test_observer_cannot_object(world: World) -> None:
    _, fay = await start(world, arrival="/join government role:observer")
    assert "] Object" not in (await fay.click("Agree", on="P-2", expect="refusal")).text
    await fay.send(OBJECTION, expect="refusal")


async def test_withdrawn_objections_do_not_sink_a_proposal(world: World) -> None:
    await start(world, arrival=ARRIVALS["stranger"])
    for number, stranger in enumerate(world.get_actors("fay", "gus", "hal", "ida", "jon"), 1):
        await stranger.send("/settings messages:off")
        await stranger.send(OBJECTION)
        await stranger.send(f"/objection withdraw O-{number}")
    await world.advance(days=8)
    assert await has_passed(world)


@pytest.mark.parametrize("arrival", ARRIVALS)
async def test_objection_that_is_typed_as_a_vote_counts(world: World, arrival: str) -> None:
    ana, fay = await start(world, arrival=ARRIVALS[arrival])
    await fay.send('/vote P-2 agree "Good idea"', expect="refusal")
    await fay.send('/vote P-2 object "We need it" hash:outdated', expect="any")
    assert "We need it" not in (await ana.send("/poll P-2")).text
    await fay.send('/vote P-2 object "We need it"')
    assert await count_roll(world) == 4
    assert "We need it" in (await ana.send("/poll P-2")).text


@pytest.mark.parametrize("arrival", ["stranger", "non-voting"])
@pytest.mark.parametrize("line", [OBJECTION, '/vote P-2 object "We need it"'])
async def test_objection_waits_where_joining_needs_approval(world: World, arrival: str, line: str) -> None:
    ana, fay = await start(world, arrival=ARRIVALS[arrival])
    await ana.send("/group settings joining:approved")
    await fay.send(line, expect="refusal")
    await fay.click("Government")
    assert await count_roll(world) == 4
    await ana.send("/member approve @fay")
    assert "We need it" in (await ana.send("/poll P-2")).text


@pytest.mark.parametrize(("name", "line"), [("ben", "/member leave"), ("ana", "/member remove @ben reason:Spam")])
async def test_former_voter_is_no_latecomer(world: World, name: str, line: str) -> None:
    await start(world)
    await world.get_actor(name).send(line)
    assert "] Object" not in (await world.get_actor("ben").send("/poll P-2")).text


@pytest.mark.parametrize("line", [OBJECTION, '/vote P-2 object "We need it"'])
async def test_applicant_is_told_that_approval_must_come_before_the_close(world: World, line: str) -> None:
    ana, fay = await start(world, arrival=ARRIVALS["stranger"])
    await ana.send("/group settings joining:approved")
    await fay.send(line, expect="refusal")
    assert "before the poll closes" in (await fay.click("Government")).text
    await world.advance(days=7, hours=1)
    await ana.send("/member approve @fay")
    assert await has_passed(world)
    assert await count_roll(world) == 4


async def test_applicant_is_promised_no_objection_to_a_counted_vote(world: World) -> None:
    ana, fay = await start(world, '/poll "Drop the charter?"', ARRIVALS["stranger"])
    await ana.send("/group settings joining:approved")
    await fay.send("/join government")
    refusal = await fay.send(OBJECTION, expect="refusal")
    assert "will be posted" not in refusal.text
    assert "] Join" not in refusal.text


async def test_waiting_objection_that_names_its_wording_outlives_an_edit(world: World) -> None:
    ana, fay = await start(world, arrival=ARRIVALS["stranger"])
    await ana.send("/group settings joining:approved")
    await fay.send("/join government")
    shown = (await read_proposal(world)).current_text_digest  # A ballot sends this with the vote.
    await fay.send(f'/vote P-2 object "We need it" hash:{shown}', expect="refusal")

    await ana.send('/poll edit P-2 question:"Drop the charter in March?" confirmed:yes')
    await ana.send("/member approve @fay")

    assert "We need it" in (await ana.send("/poll P-2")).text


@pytest.mark.postgres
@pytest.mark.parametrize("line", [OBJECTION, '/vote P-2 object "We need it"'])
@pytest.mark.parametrize(
    "change",
    ['/poll edit P-2 question:"Drop it in March?" confirmed:yes', '/poll extend P-2 "in 5 days" reason:Holidays'],
)
async def test_waiting_objection_follows_a_later_deadline(world: World, line: str, change: str) -> None:
    ana, fay = await start(world, f'{PROPOSAL} "in 7 days"', ARRIVALS["stranger"])
    await ana.send("/group settings joining:approved")
    await fay.send("/join government")
    await fay.send(line, expect="refusal")
    await world.advance(days=6, hours=22)

    await ana.send(change)
    await world.advance(days=2)
    await ana.send("/member approve @fay")

    assert "We need it" in (await ana.send("/poll P-2")).text


async def test_another_polls_deadline_keeps_no_waiting_objection(world: World) -> None:
    ana, fay = await start(world, f'{PROPOSAL} "in 7 days"', ARRIVALS["stranger"])
    await ana.send("/group settings joining:approved")
    await ana.send('/consensus "Meet weekly?" "in 7 days"')
    await fay.send("/join government")
    await fay.send(OBJECTION, expect="refusal")

    await ana.send('/poll extend P-3 "in 60 days" reason:Holidays')
    now = (await read_proposal(world)).closes_at + timedelta(days=2)

    assert not await world.read_db(lambda tx: tx.list_drafts("join %", now))


@pytest.mark.parametrize(
    ("name", "line", "is_kept"), [("ana", "/member approve @fay decline:yes", False), ("fay", "/member leave", True)]
)
async def test_new_application_keeps_an_objection_unless_the_last_was_declined(
    world: World, name: str, line: str, *, is_kept: bool
) -> None:
    ana, fay = await start(world, f'{PROPOSAL} "in 20 days"', ARRIVALS["stranger"])
    await ana.send("/group settings joining:approved")
    await fay.send("/join government")
    await fay.send(OBJECTION, expect="refusal")
    await world.get_actor(name).send(line)
    await world.advance(days=8)

    await fay.send("/join government")
    await ana.send("/member approve @fay")

    assert ("We need it" in (await ana.send("/poll P-2")).text) is is_kept


async def test_waiting_vote_follows_only_its_own_groups_deadline(world: World) -> None:
    ana, fay = world.get_actor("ana"), world.get_actor("fay")
    for channel in ("#main", "#other"):
        await ana.send(f'/group create "{channel[1:]}"', channel)
        await ana.send("/group settings joining:approved confirmed:yes", channel)
        await ana.send('/poll "Adopt the plan?" "in 7 days"', channel)
        await fay.send("/join government", channel)
        await fay.send("/vote P-1 yes", channel, expect="refusal")

    await ana.send('/poll extend P-1 "in 20 days" reason:Holidays')
    await world.advance(days=12)
    await ana.send("/member approve @fay")

    assert "You voted Yes" in (await fay.send("/poll P-1")).text
    assert not await world.read_db(lambda tx: tx.list_drafts("join %", world.now))


async def test_applicants_with_the_same_number_in_two_groups_are_announced_once_each(world: World) -> None:
    ana, fay = world.get_actor("ana"), world.get_actor("fay")
    results = []
    for channel in ("#main", "#other"):
        await ana.send(f'/group create "{channel[1:]}"', channel)
        await ana.send("/group settings joining:approved confirmed:yes", channel)
        results += [await fay.send("/join government", channel), await world.advance(hours=1)]
    results += [await ana.send("/member approve @fay"), await ana.send("/settings at:10:00")]
    results.append(await world.advance(hours=1))

    assert str([result.list_dms("ana") for result in results]).count("fay has asked to join") == 2


@pytest.mark.parametrize("is_applicant", [True, False])
async def test_button_of_an_earlier_wording_withdraws_no_objection(world: World, *, is_applicant: bool) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send("/group settings joining:approved confirmed:yes")
    await ana.send('/poll "Meet weekly?"')
    await ana.send(PROPOSAL)
    shown = (await read_proposal(world)).current_text_digest
    await ana.send('/poll edit P-2 question:"Drop the charter in March?" confirmed:yes')
    fay = world.get_actor("fay")
    await fay.send("/join government")
    objector = fay if is_applicant else ben

    await objector.send(OBJECTION, expect="any")
    await objector.send(f"/vote P-2 agree hash:{shown}", expect="any")
    await ana.send("/member approve @fay")

    await world.advance(days=12)
    assert (await read_proposal(world)).get_result().verdict.blocking_count == 1
