"""The outcome of a poll follows from its method and its votes."""

import pytest

from tests.support.harness import World
from tests.support.scenarios.groups import create_group


@pytest.mark.parametrize(
    ("question", "votes", "expected_outcome"),
    [
        ("Adopt? method:consent", [], "No responses. No decision was made."),
        (
            "Adopt? method:consent",
            ["agree", "stand aside"],
            "Passed. 1 agreed. There are no open objections.",
        ),
        ("Adopt? method:consent", ["stand aside", "stand aside"], "No consensus. No one agreed."),
        ("Adopt? quorum:3/4", ["yes"], "No result. 1 of 4 members voted. The quorum of 3 was not met."),
        ("Adopt? threshold:3/4", ["yes", "yes", "no", "yes"], "Passed. It needed three quarters. Yes: 3 No: 1"),
        ("Adopt? threshold:3/4", ["yes", "no"], "Rejected. It needed three quarters. Yes: 1 No: 1"),
        (
            '"Where?" Geneva, Nairobi, Lima',
            ["2", "nairobi", "lima", "geneva"],
            "Nairobi: 2 Geneva: 1 Lima: 1",
        ),
        ('"Where?" Geneva, Nairobi', ["1", "2"], "Tie. Geneva 1, Nairobi 1."),
        (
            '"Which days?" Monday, Tuesday, Friday method:approval',
            ["monday, friday", '"2 | 3"', "abstain"],
            "Friday: 2 Monday: 1 Tuesday: 1",
        ),
    ],
)
async def test_outcome_follows_from_the_method_and_votes(
    world: World, question: str, votes: list[str], expected_outcome: str
) -> None:
    actors = await create_group(world)
    await actors[0].send(f"/poll open question:{question}")
    for actor, choice in zip(actors, votes, strict=False):
        await actor.send(f"/poll vote P-1 {choice}")
    assert (await world.advance(days=7)).get_poll_outcome().startswith(expected_outcome)
