"""The ballot paper, the vote, the totals and the count that pages and the API get for each method."""

from dataclasses import replace
from fractions import Fraction

import pytest

from bot.domain.polls.houses import parse_house_thresholds
from bot.domain.polls.methods import VotingMethod
from bot.domain.polls.poll_rules import PollRules
from bot.domain.polls.thresholds import MAJORITY
from storage.polls.polls import Poll
from storage.session import UnitOfWork
from tests.support.harness import World
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.read_models import run_query

OPTIONS = 'options:"Green | Black"'
TIMES = 'method:availability options:"3 december 9:00 | 9 december 9:00"'


@pytest.mark.parametrize(
    ("arguments", "offered", "vote", "ballot", "totals"),
    [
        ("", ("choice", "yes no abstain", "", 0, None, None), "no", "no", {"yes": 0, "no": 4, "abstain": 0}),
        (OPTIONS, ("choice", "#1 #2 abstain", "", 0, None, None), "2", "#2", {"#1": 0, "#2": 4}),
        (f"{OPTIONS} max:2", ("approval", "#1 #2", "", 1, None, 2), "2", ["#2"], {"#1": 0, "#2": 4}),
        (f"{OPTIONS} method:ranked", ("ranking", "#1 #2", "", 1, None, None), "2", [["#2"]], {"#1": 0, "#2": 4}),
        (
            f"{OPTIONS} budget:2",
            ("scores", "#1 #2", "0 1 2", 1, 2, None),
            "0 2",
            {"#1": 0, "#2": 2},
            {"#1": 0, "#2": 8},
        ),
        (TIMES, ("availability", "#1 #2", "no maybe yes", 0, None, None), "2", {"#1": "no", "#2": "yes"}, {}),
    ],
)
async def test_each_method_has_its_ballot_and_totals(
    world: World, arguments: str, offered: tuple[object, ...], vote: str, ballot: object, totals: dict[str, int]
) -> None:
    members = await create_group(world)
    ana = members[0]
    await ana.send(f'/poll open "Tea?" closes:"in 1 hour" {arguments}')
    paper = (await run_query(ana, "polls/{poll}", poll="P-1"))["ballot_paper"]
    choices, ratings = (" ".join(choice["key"] for choice in paper[name]) for name in ("choices", "ratings"))
    assert (paper["type"], choices, ratings, len(paper["shortcuts"]), paper["budget"], paper["max_choices"]) == offered
    assert paper["reason"] == "optional"

    for member in members:
        await member.send(f'/vote P-1 "{vote}"')
    await members[-1].send(f'/vote P-1 "{vote}" reason:"Taste"')
    await world.advance(hours=1)
    votes = await run_query(ana, "polls/{poll}/votes", poll="P-1")
    assert [row["reason"] for row in votes["items"]] == ["Taste", None, None, None]
    assert ballot in votes["items"][0]["ballot"].values()
    poll = await run_query(ana, "polls/{poll}", poll="P-1")
    assert poll["ballot_paper"] is None
    rows = poll["result"]["choices"] if poll["result"] else []
    assert {row["key"]: row["total"] for row in rows} == totals
    assert {row["key"] for row in rows if row["is_winner"]} == {"#2"} & totals.keys()
    sides = {"yes": "in_favour", "no": "against", "abstain": "neutral"}
    assert [row["side"] for row in rows] == [*map(sides.get, totals)]


async def test_time_has_its_figures_and_its_proposer_can_schedule_it(world: World) -> None:
    ana, ben, cleo, _ = await create_group(world)
    await ana.send(f'/poll open "When?" {TIMES} closes:"in 1 day"')
    for member, vote in ((ana, "yes yes"), (ben, "no yes"), (cleo, "no maybe")):
        await member.send(f'/vote P-1 "{vote}"')
    names = ("available", "if_needed", "stakeholder_groups_represented", "is_suggested")
    for member, can_schedule in ((ana, True), (ben, False)):
        slots = (await run_query(member, "polls/{poll}/availability", poll="P-1"))["slots"]
        assert [[slot[name] for name in names] for slot in slots] == [[1, 0, 1, False], [2, 1, 2, True]]
        assert [bool(slot["schedule"]) for slot in slots] == [can_schedule, can_schedule]


@pytest.mark.parametrize(
    ("rule", "quotas", "pairs"), [("irv", [None], []), ("scottish-stv", [3], []), ("schulze", [], [["#2", "#1", 3, 1]])]
)
async def test_count_has_rounds_or_pairs(
    world: World, rule: str, quotas: list[int | None], pairs: list[object]
) -> None:
    members = await create_group(world)
    await members[0].send(f'/poll open "Tea?" {OPTIONS} method:ranked rule:{rule} closes:"in 1 hour"')
    for member, vote in zip(members, "1222", strict=True):
        await member.send(f"/vote P-1 {vote}")
    await world.advance(hours=1)
    count = await run_query(members[0], "polls/{poll}/count", poll="P-1")
    assert [step["quota"] for step in count["rounds"]] == quotas
    assert [list(pair.values()) for pair in count["pairs"]] == pairs
    assert count["file"]


VOTE = PollRules(VotingMethod.VOTE)


@pytest.mark.parametrize(
    ("rules", "votes", "kind", "expected"),
    [
        (replace(VOTE, decision_quorum=2), "yes yes", "quorum", (True, 2, 2, False)),
        (VOTE, "abstain", "threshold", (False, 0, 1, True)),
        (replace(VOTE, min_votes_in_favor=1), "yes", "threshold", (True, 1, 1, True)),
        (replace(VOTE, min_votes_in_favor=2), "yes", "threshold", (False, 1, 2, False)),
        (replace(VOTE, min_stakeholder_groups=2), "yes yes", "stakeholder_groups_voting", (False, 1, 2, False)),
        (replace(VOTE, min_stakeholder_groups=2), "yes yes no", "stakeholder_groups_voting", (True, 2, 2, False)),
        (replace(VOTE, stakeholder_threshold=MAJORITY), "", "stakeholder_group_threshold", (False, 0, 0, True)),
        (
            replace(VOTE, stakeholder_threshold=MAJORITY),
            "yes yes no yes",
            "stakeholder_group_threshold",
            (False, 2, 3, True),
        ),
        (
            replace(VOTE, stakeholder_threshold=MAJORITY, decision_quorum=2),
            "yes",
            "stakeholder_group_threshold",
            (True, 1, 1, True),
        ),
        (
            PollRules(VotingMethod.VOTE, house_thresholds=parse_house_thresholds(">1/2 each")),
            "yes",
            "stakeholder_group_threshold",
            (False, None, None, False),
        ),
        (replace(VOTE, max_share_abstaining=Fraction(1, 2)), "yes abstain", "max_abstentions", (True, 1, 1, False)),
    ],
)
async def test_condition_is_met_from_its_boundary(
    world: World, rules: PollRules, votes: str, kind: str, expected: tuple[object, ...]
) -> None:
    def set_rules(tx: UnitOfWork) -> None:  # Most of these rules would each need a charter.
        tx.get_one(Poll, 1).rules = rules

    members = await create_group(world)
    await members[0].send('/poll open "Tea?" binding:no votes:open')
    for member, vote in zip(members, votes.split(), strict=False):
        await member.send(f"/vote P-1 {vote}")
    await world.app.store.write(set_rules)
    conditions = (await run_query(members[0], "polls/{poll}", poll="P-1"))["conditions"]
    (row,) = (row for row in conditions if row["kind"] == kind)
    assert (row["is_met"], row["actual"], row["required"], row["is_simple_majority"]) == expected
