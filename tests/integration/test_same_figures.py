"""A figure or a deadline is the same in chat, on the web, in the API and in exports."""

import re
from datetime import UTC, datetime
from random import Random  # noqa: TID251 - seeded

import pytest
from sqlmodel import select

from bot.rendering.phrases import round_percent
from storage.polls.polls import Poll
from tests.support.chat.cards import read_turnout
from tests.support.harness import Actor, World
from tests.support.scenarios.consensus_group import IETF, create_determined_decision
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, create_group
from tests.support.scenarios.poll_group import send_batch
from tests.support.web.api_client import create_api_client
from tests.support.web.site import Site, fetch_page_as, fetch_response_as


def unwrap_lines(text: str) -> str:
    return " ".join(text.split())


async def test_share_of_votes_and_turnout_are_the_same_everywhere(site: Site) -> None:
    stakeholders = dict.fromkeys(("ana", "ben", "bob", "cleo", "carl", "cora", "cid"), GOVERNMENT)
    ana, *others = await create_group(site.world, members={**stakeholders, "dan": CIVIL, "dora": CIVIL})
    await ana.send("/member import @zoe")  # She has no stakeholder group.
    voters = ana, *others[:-1], site.world.get_actor("zoe")
    for number in (1, 2, 3):  # A chart needs three months.
        await site.world.advance_to(datetime(2027, number, 4, tzinfo=UTC))
        await ana.send(f'/poll "Adopt part {number}?"')
        await send_batch(site.world, ((voter, f"/vote P-{number} yes") for voter in voters))
        await site.world.advance(days=8)
    await ana.send('/poll "Still open?"')
    await others[-1].send("/vote P-4 yes")

    chat = unwrap_lines((await ana.send("/report")).text)
    assert "civil society 50%" in chat
    assert re.search(r"civil society\W+13%", chat)
    page = await fetch_page_as(ana, "/~1/reports")
    chart, _, table = page.partition("Share of votes cast")[2].partition("Stakeholder balance")
    assert "88% 13%" in chart
    assert re.search(r"(?i)civil society 22% 13%", table)
    assert "No stakeholder group" not in chart + table

    api = await create_api_client(site, ana)
    report = await api.get("reports")
    names = [group["name"].lower() for group in report["balance"]["stakeholder_groups"]]
    (votes,) = (activity["counts"] for activity in report["balance"]["activities"])
    assert round_percent(votes[names.index(CIVIL)], sum(votes)) == 13
    exported = (await fetch_response_as(ana, "/~1/reports.csv")).text.lower()
    assert "2027-03,government,7,7,100" in exported
    assert "2027-03,civil society,1,2,50" in exported


@pytest.mark.parametrize(
    ("steps", "can_challenge", "can_appeal"),
    [
        ((), True, True),
        ((("dan", "/decision accept D-1"),), True, False),
        ((("dan", '/decision appeal D-1 "No"'),), True, False),
        ((("dan", '/decision appeal D-1 "No"'), ("cleo", '/appeal decide D-1 confirmed "Yes"')), True, True),
        ((("dan", '/decision appeal D-1 "No"'), ("cleo", '/appeal decide D-1 set-aside "No"')), False, False),
    ],
    ids=["answered", "accepted", "appealed", "upheld", "overturned"],
)
async def test_page_states_only_deadlines_that_can_be_used(
    world: World, steps: tuple[tuple[str, str], ...], *, can_challenge: bool, can_appeal: bool
) -> None:
    ana, _, _, dan, eve = await create_determined_decision(world, IETF, "rough consensus")
    await dan.send('/decision challenge D-1 "Money"')
    await ana.send('/decision respond D-1 "Enough"')
    for name, line in steps:
        await world.get_actor(name).send(line)
    page = await fetch_page_as(ana, "/~1/D-1")
    assert ("Can be challenged until" in page) == can_challenge
    assert ("Can be appealed until" in page) == can_appeal
    await eve.send('/decision challenge D-1 "Time"', expect="success" if can_challenge else "refusal")
    await dan.send('/decision appeal D-1 "Again"', expect="success" if can_appeal else "refusal")


OPTIONS = 'options:"Lima | Oslo"'
VOTES_BY_SETTINGS = {
    "": ("yes", "no", "abstain"),
    "quorum:5": ("yes", "no"),
    "votes:secret": ("yes", "no", "abstain"),
    "method:consensus": ("agree", "abstain"),
    "method:consent": ("agree", "abstain"),
    "method:rough-consensus": ("agree",),
    "method:answers": ("abstain",),
    f"{OPTIONS} binding:yes": ("1", "2", "abstain"),
    f"{OPTIONS} binding:yes method:ranked": ("1>2", "2"),
    f"{OPTIONS} binding:yes method:score": ("1=3", "abstain"),
}


async def act_at_random(random: Random, actors: list[Actor], votes: tuple[str, ...]) -> None:
    """Let members vote, change their minds, speak and leave. What a poll does not allow is refused."""
    chair, *members = actors
    for _ in range(12):
        member = random.choice(members).name
        vote = f"/vote P-1 {random.choice(votes)}"
        weights = {
            (member, vote): 12,
            (chair.name, f"{vote} for:Amina"): 2,
            (member, "/answer add poll:P-1 text:Fine"): 2,
            (member, "/vote P-1 withdraw"): 2,
            (member, '/comment P-1 "Why?"'): 2,
            (member, '/object P-1 "Too soon"'): 1,
            (member, "/poll recuse P-1 confirmed:yes"): 1,
            (member, "/member leave confirmed:yes"): 1,
            (chair.name, '/poll edit P-1 text:"With annex" confirmed:yes'): 1,
        }
        ((name, line),) = random.choices(list(weights), list(weights.values()))
        await chair.world.get_actor(name).send(line, expect="any")


def list_turnouts(text: str, seats: int) -> set[int]:
    """Return every figure that a text gives as the turnout of the whole roll."""
    return {int(n) for n in re.findall(rf"(\d+) of {seats} (?:members )?(?:voted|responded|answered)", text)}


@pytest.mark.parametrize("settings", VOTES_BY_SETTINGS)
@pytest.mark.seeds(2, fuzz=20)
async def test_turnout_is_that_of_the_quorum_in_all_five_places(world: World, settings: str, seed: int) -> None:
    members = dict.fromkeys(("ana", "ben", "bob", "bea"), GOVERNMENT) | dict.fromkeys(("cleo", "carl", "cid"), CIVIL)
    actors = [*await create_group(world, members=members), world.get_actor("zoe")]
    ana = actors[0]
    await ana.send("/member import @zoe | Amina Diallo", expect="any")  # Amina has no account.
    await ana.click("Save")
    await ana.send(f'/poll "Adopt?" {settings}')
    await act_at_random(Random(f"{settings} {seed}"), actors, VOTES_BY_SETTINGS[settings])

    async def read_places(last: str) -> list[str]:
        messages = world.simulation.recorder.messages.values()
        card = next(message.text for message in messages if message.text.startswith("P-1"))
        replies = [(await ana.send(line)).text for line in ("/poll show P-1", last)]
        return [unwrap_lines(text) for text in (card, await fetch_page_as(ana, "/~1/P-1"), *replies)]

    await world.advance(minutes=5)
    open_card, *while_open = await read_places("/digest")
    await world.advance(days=14)
    closed = await read_places("/poll show P-1 minutes")
    counted = await world.read_db(lambda tx: tx.exec(select(Poll)).one().get_result().overall_row)

    assert read_turnout(open_card) == (counted.voted_count, counted.eligible_count)
    for text in while_open:
        assert list_turnouts(text, counted.eligible_count) == {counted.voted_count}, text
    # Where silence agrees, a pass counts who agreed instead of a turnout, also if an objection was settled.
    passed = "Passed(?: without objection)?" if settings == "method:consensus" else "Passed without objection"
    assent = re.search(rf"{passed}\. (.*?\.)", closed[0])
    for text in closed:
        assert list_turnouts(text, counted.eligible_count) == (set() if assent else {counted.voted_count}), text
        assert assent[1] in text if assent else "took part" not in text


async def test_shares_include_overdue_tasks_and_voters_without_a_stakeholder_group(world: World) -> None:
    ana, *_ = await create_group(world, members={"ana": GOVERNMENT, "ben": CIVIL})
    await ana.send("/member import @cleo | @dan")
    assert "1 voting · 25%" in await fetch_page_as(ana, "/~1/members")
    await world.advance(minutes=1)
    for text, days in (("Done", 1), ("Overdue", 1), ("Cancelled", 1), ("Not yet due", 20)):
        await ana.send(f'/action add "{text}" due:"in {days} days"')
    await ana.send("/done A-1")
    await ana.send("/action cancel A-3")
    await ana.send('/consensus "Passes in silence"')
    await world.advance(days=8)
    page = await fetch_page_as(ana, "/~1/reports")
    assert "done on time 50% 1 of 2" in page
    assert "1 poll closed Average turnout –" in page
