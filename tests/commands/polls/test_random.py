"""For any sequence of commands and restarts, a poll's result matches a simple reference model."""

from __future__ import annotations

import asyncio
from collections import Counter
from dataclasses import dataclass, field

from hypothesis import given, settings
from hypothesis import strategies as st

from storage.polls import polls
from storage.session import UnitOfWork
from tests.support.harness import World
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, PRIVATE, seated
from tests.support.sqlite_pool import KeptFile

SEATS = {"ana": GOVERNMENT, "ben": GOVERNMENT, "cleo": PRIVATE, "dan": CIVIL}
OUTSIDE = "zoe"
CHOICES = ("yes", "no", "abstain")

people = st.sampled_from([*SEATS, OUTSIDE])
votes = st.tuples(st.just("vote"), people, st.sampled_from(CHOICES))
unvotes = st.tuples(st.just("unvote"), people, st.just(""))
pauses = st.tuples(st.just("pass"), st.sampled_from(["1", "5", "12"]), st.just(""))
restarts = st.tuples(st.just("restart"), st.just(""), st.just(""))
amendments = st.tuples(st.just("amend"), st.just("ana"), st.just(""))
steps = st.lists(st.one_of(votes, votes, votes, unvotes, pauses, restarts, amendments), max_size=25)


@dataclass(slots=True)
class Reference:
    """A model of a 48-hour poll that counts each member's last ballot on the current version."""

    hours: int = 0
    version: int = 1
    held: dict[str, tuple[int, str]] = field(default_factory=dict)

    @property
    def is_open(self) -> bool:
        return self.hours < 48

    def vote(self, name: str, choice: str) -> bool:
        if self.is_open and name in SEATS:
            self.held[name] = (self.version, choice)
            return True
        return False

    def unvote(self, name: str) -> bool:
        return self.is_open and self.held.pop(name, None) is not None

    def amend(self) -> bool:
        # Voters need half the poll's duration, 24 hours, to read an edit and vote again.
        if not self.is_open or 48 - self.hours < 24:
            return False
        self.version += 1
        return True

    def counts(self) -> Counter[tuple[str, str]]:
        return Counter(
            (SEATS[name], choice) for name, (version, choice) in self.held.items() if version == self.version
        )


@given(steps)
@settings(max_examples=15, deadline=None)
def test_the_result_is_that_of_the_last_ballots(
    kept_file: KeptFile, steps: list[tuple[str, str, str]]
) -> None:
    with kept_file.story() as url:
        asyncio.run(play(url, steps))


async def play(url: str, steps: list[tuple[str, str, str]]) -> None:
    world, reference = World(url), Reference()
    await world.stage.open()
    try:
        actors = {actor.name: actor for actor in await seated(world, **SEATS)}
        actors[OUTSIDE] = world.person(OUTSIDE)
        opened = await actors["ana"].says('/poll open "Adopt?" closes:"in 48 hours" group_threshold:1/2')
        assert opened.ok
        for kind, name, choice in steps:
            if kind == "vote":
                response = await actors[name].says(f"/poll vote P-1 {choice}")
                assert response.ok == reference.vote(name, choice), response.text
            elif kind == "unvote":
                response = await actors[name].says("/poll vote P-1 none")
                assert response.ok == reference.unvote(name), response.text
            elif kind == "amend":
                response = await actors["ana"].says(f"/poll amend P-1 question:Version{reference.version}?")
                assert response.ok == reference.amend(), response.text
            elif kind == "restart":
                await world.restarts()
            else:
                await world.passes(hours=int(name))
                reference.hours += int(name)
        await world.passes(hours=max(0, 48 - reference.hours))
        assert await counted(world) == reference.counts()
        assert "fit together" in (await actors["ana"].says("/record verify")).text
    finally:
        await world.stage.close()


async def counted(world: World) -> Counter[tuple[str, str]]:
    """Return the closed poll's counts by stakeholder group and choice."""
    from commands.polls.handlers.closing.result_json import load_result

    def query(tx: UnitOfWork) -> str:
        poll = polls.find_by_number(tx, 1, 1, None)
        assert poll is not None
        assert poll.state == "closed"
        return poll.result

    result = load_result(await world.reads(query))
    counts = Counter({(line.stakeholder or "", pick): n for line in result.lines for pick, n in line.counts})
    return +counts
