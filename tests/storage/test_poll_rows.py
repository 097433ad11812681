"""Polls are changed by assigning to their row, while the read models that commands hold keep their values."""

from __future__ import annotations

import pytest
from pydantic import ValidationError

from storage.polls import polls
from storage.polls.polls import Poll
from storage.polls.states import PollStatus
from storage.session import UnitOfWork
from tests.support.harness import World
from tests.support.scenarios.groups import create_group

PROPOSER = 1
"""Ana's person id."""


def get_poll(session: UnitOfWork) -> Poll:
    poll = polls.find_by_number(session, 1, 1, PROPOSER)
    assert poll is not None
    return poll


async def test_an_assignment_is_seen_by_later_reads_but_not_by_earlier_ones(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/poll "Adopt?" "in 5 days"')

    def rename(session: UnitOfWork) -> list[str]:
        (before,), _ = polls.list_open_for_person(session, PROPOSER)
        polls.get_poll_row(session, before.id).question = "Reject?"
        refreshed = polls.get_poll_row(session, before.id).question
        (after,), _ = polls.list_open_for_person(session, PROPOSER)
        return [before.question, refreshed, after.question]

    assert await world.app.store.write(rename) == ["Adopt?", "Reject?", "Reject?"]
    assert (await world.read_db(get_poll)).question == "Reject?"


async def test_a_read_model_cannot_be_changed(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/poll "Adopt?" "in 5 days"')
    poll = await world.read_db(get_poll)
    with pytest.raises(ValidationError, match="frozen"):
        setattr(poll, "question", "Reject?")  # noqa: B010 (mypy rejects the assignment, too)


@pytest.mark.parametrize("parts", ["", 'items:"Names | Votes"'])
@pytest.mark.parametrize("line", ['/poll extend P-1 "in 9 days" "It came late"', "/poll cancel P-1"])
async def test_undo_restores_every_column(world: World, line: str, parts: str) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send(f'/poll "Adopt?" "in 5 days" {parts}')
    await ben.send("/vote P-1 yes")

    def dump(session: UnitOfWork) -> list[dict[str, object]]:
        poll = get_poll(session)
        return [
            each.model_dump(exclude={"reader_independent", "voter"})
            for each in (poll, *polls.list_poll_items(session, poll.id))
        ]

    before = await world.read_db(dump)
    await ana.send(line)
    assert await world.read_db(dump) != before
    await ana.click("Undo")
    assert await world.read_db(dump) == before


async def test_polls_are_listed_by_state_and_by_words(world: World) -> None:
    ana, *_ = await create_group(world)
    for question in ("Adopt the new travel policy?", "Adopt the budget?"):
        await ana.send(f'/poll "{question}" "in 5 days"')
    await ana.send("/poll cancel P-2")

    async def list_numbers(state: PollStatus | None, search: str = "") -> list[int]:
        found = await world.read_db(lambda session: polls.list_polls(session, 1, state, None, 10, search=search))
        return [poll.number for poll in found]

    assert await list_numbers(None) == [2, 1]
    assert await list_numbers(PollStatus.CANCELLED) == [2]
    assert await list_numbers(None, "BUDGET adopt") == [2]
    assert await list_numbers(PollStatus.OPEN, "the adopt new policy") == [1]
    assert await list_numbers(PollStatus.OPEN, "budget") == []
