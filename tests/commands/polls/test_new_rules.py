"""A poll that has not opened keeps its proposer's choices, and takes everything else from the rules at its opening."""

from datetime import timedelta
from typing import Any

import pytest

from commands.governance.charters.selectors import load_presets
from storage.polls import polls
from storage.polls.polls import Poll
from tests.support.database.verification import assert_verified
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, TECHNICAL, create_group
from tests.support.scenarios.poll_group import list_audit_kinds
from tests.support.scenarios.repeated_polls import SETTINGS

FOUR_GROUPS = {"ana": GOVERNMENT, "ben": PRIVATE, "cleo": CIVIL, "dan": TECHNICAL}
CHANGES = [
    pair for preset in load_presets() if preset != "majority" for pair in (("majority", preset), (preset, "majority"))
]


async def get_poll(world: World, number: int) -> Poll:
    poll = await world.read_db(lambda tx: polls.find_by_number(tx, 1, number))
    assert poll is not None
    return poll


async def read_procedure(world: World, number: int) -> dict[str, Any]:
    poll = await get_poll(world, number)
    return {name: getattr(poll, name) for name in ("state", "method", "rules", "visibility", "is_binding")}


async def get_period(world: World, number: int) -> timedelta:
    poll = await get_poll(world, number)
    return poll.closes_at - poll.opens_at


async def change_rules(coordinator: Actor, overrides: str) -> str:
    """Change some settings of Simple majority, and return the coordinator's inbox."""
    await coordinator.send(f'/charter propose majority overrides:"{overrides}"')
    return (await coordinator.send("/inbox")).text


@pytest.mark.slow
@pytest.mark.parametrize(("old", "new"), CHANGES)
async def test_waiting_poll_equals_one_that_is_written_after_the_change(world: World, old: str, new: str) -> None:
    houses = [house.name for preset in (old, new) for house in load_presets()[preset].list_named_houses()]
    stakeholders = list(dict.fromkeys((*houses, *FOUR_GROUPS.values())))[: len(FOUR_GROUPS)]
    members = dict(zip(FOUR_GROUPS, stakeholders, strict=True))
    ana, *_ = await create_group(world, members=members, stakeholders=" | ".join(stakeholders))
    if old != "majority":
        await ana.send(f"/charter propose {old}")
    ways = ["draft:yes", 'opens:"in 1 hour"']
    if load_presets()[old].default_poll_policy.is_binding:  # Otherwise a series is a check-in, which has no rules.
        ways.append('every:"every tuesday 10:00" binding:yes')
    for number, way in enumerate(ways, 1):
        await ana.send(f'/poll "Question {number}?" {way}')

    await ana.send(f"/charter propose {new}")
    await world.advance(hours=1)
    await ana.send("/poll start P-1")

    written_later = []
    for number in range(1, len(ways) + 1):
        closes = f'closes:"{(await get_poll(world, number)).closes_at:%Y-%m-%d %H:%M} UTC"' if number > 1 else ""
        await ana.send(f'/poll "Later question {number}?" {closes}')
        (later,) = await world.read_db(lambda tx: polls.list_polls(tx, 1, None, 1))
        assert await read_procedure(world, number) == await read_procedure(world, later.number), ways[number - 1]
        written_later.append(later.number)
    assert await get_period(world, 1) == await get_period(world, written_later[0])


@pytest.mark.parametrize("batch", SETTINGS)
async def test_every_setting_survives_a_change_of_other_rules(world: World, batch: str) -> None:
    ana, *_ = await create_group(world, members=FOUR_GROUPS)
    numbers = range(1, len(SETTINGS[batch]) + 1)
    for number, settings in enumerate(SETTINGS[batch], 1):
        await ana.send(f'/poll "Question {number}?" opens:"in 2 days" {settings}')
    before = [await read_procedure(world, number) for number in numbers]

    inbox = await change_rules(ana, "proposer_role=facilitator")

    assert [await read_procedure(world, number) for number in numbers] == before
    assert "new decision rules" not in inbox


async def test_page_shows_the_new_rules_and_the_proposer_is_told(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ben.send('/poll "Buy a press?" opens:"in 3 days" closes:"in 5 days"')

    await change_rules(ana, "threshold=2/3 | min_duration=4 days | visibility=open")

    assert "2/3 of the votes" in (await ben.send("/poll show P-1")).text
    (message,) = (await world.advance(days=1, hours=12)).list_dms("ben")
    for words in ("will open under the group’s new decision rules", "2/3", "Members see your vote.", "Tue 8 Dec"):
        assert words in message
    assert await list_audit_kinds(world, "P-1") == ["poll.scheduled", "poll.rules_changed"]
    await assert_verified(world)


async def test_choices_that_equalled_the_rules_outlive_them(world: World) -> None:
    ana, *_ = await create_group(world, charter='majority overrides:"threshold=2/3 | visibility=secret | quorum=3"')
    await ana.send('/poll "Chosen?" draft:yes threshold:2/3 votes:secret quorum:3 closes:"in 7 days"')
    await ana.send('/poll "Left to the rules?" draft:yes')

    await change_rules(ana, "threshold=default | visibility=default | quorum=default | default_duration=10 days")

    chosen, usual = await get_poll(world, 1), await get_poll(world, 2)
    assert chosen.rules.to_json() == {
        "method": "vote",
        "threshold": ">=2/3 of voting",
        "quorum": "3",
        "is_secret": True,
    }
    assert (usual.rules.to_json(), usual.visibility) == ({"method": "vote", "threshold": ">1/2 of voting"}, "after")
    assert [(await get_period(world, number)).days for number in (1, 2)] == [7, 10]


async def test_weak_choices_rise_to_the_rules_and_return_with_them(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/poll "Low?" draft:yes threshold:3/5 groups:2 votes:after closes:"in 2 days"')
    await ana.send('/poll "High?" draft:yes threshold:3/4')
    before = await read_procedure(world, 1)

    await change_rules(ana, "threshold=2/3 of roll | groups=3 | visibility=open | min_duration=5 days")

    low, high = await get_poll(world, 1), await get_poll(world, 2)
    assert (str(low.rules.threshold), low.rules.min_stakeholder_groups, low.visibility) == (">=2/3 of roll", 3, "open")
    assert str(high.rules.threshold) == ">=3/4 of roll"
    assert (await get_period(world, 1)).days == 5
    await ana.send("/charter propose majority")
    assert (await read_procedure(world, 1), (await get_period(world, 1)).days) == (before, 2)


async def test_quorum_that_an_edit_added_is_a_choice(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/poll "Buy a press?" draft:yes')
    await ana.send("/poll edit P-1 quorum:4")

    await change_rules(ana, "threshold=2/3")

    assert (await get_poll(world, 1)).rules.to_json()["quorum"] == "4"


async def test_suggestions_that_a_form_sends_back_are_no_choices(world: World) -> None:
    ana, *_ = await create_group(world)
    for question, line, changes in (
        ("Unchanged?", "/poll open", {}),
        ("Chosen?", "/poll open method:vote", {"closes": "in 4 days"}),
    ):
        form = await ana.open_form(line)
        await ana.submit_form(form, question=question, draft="yes", **changes)

    await change_rules(ana, "methods=consent, vote | default_duration=10 days")

    assert [(await get_poll(world, number)).method for number in (1, 2)] == ["consent", "vote"]
    assert [(await get_period(world, number)).days for number in (1, 2)] == [10, 4]


async def test_poll_that_decides_nothing_never_becomes_a_proposal(world: World) -> None:
    ana, *_ = await create_group(world)
    for settings in ("Geneva, Lima", "binding:no", "method:consent binding:no"):
        await ana.send(f'/poll "With {settings}?" {settings} opens:"in 1 hour"')

    await change_rules(ana, "quick_polls=no | designations=consensus, divergence")
    await world.advance(hours=1)

    for number in (1, 2, 3):
        poll = await get_poll(world, number)
        assert (poll.state, poll.is_proposal) == ("open", False)


async def test_removed_kind_gives_way_to_the_usual_rules(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send("/charter kind Bylaw threshold:2/3")
    await ana.send('/poll "Amend?" draft:yes kind:Bylaw')
    await ana.send("/charter kind Bylaw threshold:3/4")
    assert str((await get_poll(world, 1)).rules.threshold) == ">=3/4 of voting"

    await ana.send("/charter kind Bylaw remove:yes")

    await ana.send("/poll start P-1")
    assert str((await get_poll(world, 1)).rules.threshold) == ">1/2 of voting"


async def test_poll_for_which_no_method_fits_does_not_open(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/poll "Secret?" draft:yes votes:secret')
    await ana.send('/poll "Where?" Geneva, Lima binding:yes opens:"in 1 day"')
    await ana.send('/poll "By vote?" method:vote opens:"in 1 day"')

    await ana.send("/charter propose consent")

    inbox = (await ana.send("/inbox")).text
    assert "“Secret?” cannot open" in inbox
    assert "“Where?” cannot open" in inbox
    assert "no longer allow this poll" in (await ana.send("/poll start P-1", expect="refusal")).text
    await world.advance(days=1)
    assert (await get_poll(world, 2)).state == "cancelled"
    by_vote = await get_poll(world, 3)
    assert (by_vote.state, by_vote.method, by_vote.is_binding) == ("open", "consent", True)


@pytest.mark.parametrize("rules", ['majority overrides:"visibility=open"', "balanced"])
async def test_new_rules_never_uncover_a_secret_ballot(world: World, rules: str) -> None:
    """Under Balanced, the result would show how the only member of a stakeholder group voted."""
    ana, *_ = await create_group(world)
    await ana.send('/poll "Secret?" draft:yes votes:secret')

    await ana.send(f"/charter propose {rules}")

    await ana.send("/poll start P-1", expect="refusal")
    assert (await get_poll(world, 1)).visibility == "secret"
    assert "“Secret?” cannot open" in (await ana.send("/inbox")).text


@pytest.mark.parametrize("rules", ["balanced", "majority"])
async def test_newcomer_in_a_small_stakeholder_group_stops_no_secret_ballot(world: World, rules: str) -> None:
    members = {f"{name}{n}": group for name, group in (("gov", GOVERNMENT), ("civ", CIVIL)) for n in range(5)}
    ana, *_ = await create_group(world, members={"ana": GOVERNMENT, **members})
    if rules == "balanced":
        await ana.send("/charter propose balanced")
    for number, way in enumerate(("draft:yes", 'opens:"in 1 hour"', 'every:"every tuesday 10:00" binding:yes')):
        await ana.send(f'/poll "Question {number}?" votes:secret {way}')
    await ana.send('/charter propose balanced overrides:"default_duration=10 days"')

    await world.get_actor("zed").send(f"/join {PRIVATE}")
    await world.advance(hours=1)
    await ana.send("/poll start P-1")

    rows = [await get_poll(world, number) for number in (1, 2, 3, 4)]
    assert [poll.state for poll in rows] == ["open", "open", "open", "scheduled"]
    assert all(poll.rules.is_secret and poll.rules.stakeholder_threshold for poll in rows)


async def test_poll_that_was_cancelled_during_the_change_follows_it_when_reopened(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/poll "Buy a press?" draft:yes')
    await ana.send('/poll cancel P-1 reason:"Not yet"')
    await change_rules(ana, "threshold=2/3")

    await ana.send("/poll reopen P-1")

    assert "2/3 of the votes" in (await ana.send("/poll show P-1")).text
