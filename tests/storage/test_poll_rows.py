"""Polls are changed in place, and what is remembered about them never outlives a change."""

import pytest

from bot.ids import PersonId
from commands.polls.views.caching import cache_by_poll
from storage.polls import polls, voters
from storage.polls.polls import Poll
from storage.polls.states import PollStatus
from storage.polls.text_versions import TextVersions
from storage.polls.voters import has_voted
from storage.session import UnitOfWork
from tests.support.database.statements import record_statements
from tests.support.harness import World
from tests.support.scenarios.groups import create_group

PROPOSER = PersonId(1)
"""Ana's person id."""


def get_poll(session: UnitOfWork) -> Poll:
    poll = polls.find_by_number(session, 1, 1)
    assert poll is not None
    return poll


async def test_voter_comes_with_the_poll_and_is_read_again_after_a_write(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/poll "Adopt?" "in 5 days"')
    await ana.send("/vote P-1 yes")

    def check(session: UnitOfWork) -> None:
        with record_statements() as statements:
            poll = voters.find_poll_by_number(session, 1, 1, PROPOSER)
            assert poll is not None
            assert has_voted(voters.find_for_person(session, poll, PROPOSER))
        assert len(statements) == 1
        assert not has_voted(voters.find_for_person(session, poll, PersonId(PROPOSER + 1)))
        poll.text_versions = TextVersions(("new",))
        assert not has_voted(voters.find_for_person(session, poll, PROPOSER))

    await world.app.store.write(check)


async def test_cached_view_is_rendered_again_after_a_change(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/poll "Adopt?" "in 5 days"')

    @cache_by_poll
    def render(poll: Poll) -> list[str]:
        return [poll.question]

    poll = await world.read_db(get_poll)
    assert render(poll) is render(await world.read_db(get_poll))
    poll.question = "Reject?"
    assert render(poll) == ["Reject?"]


@pytest.mark.parametrize("line", ['/poll extend P-1 "in 9 days" "It came late"', "/poll cancel P-1"])
async def test_undo_restores_every_column(world: World, line: str) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/poll "Adopt?" "in 5 days"')
    await ben.send("/vote P-1 yes")

    def dump(session: UnitOfWork) -> dict[str, object]:
        poll = get_poll(session)
        return poll.model_dump() | poll.posting.model_dump()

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
        found = await world.read_db(lambda session: polls.list_polls(session, 1, state, 10, search=search))
        return [poll.number for poll in found]

    assert await list_numbers(None) == [2, 1]
    assert await list_numbers(PollStatus.CANCELLED) == [2]
    assert await list_numbers(None, "BUDGET adopt") == [2]
    assert await list_numbers(PollStatus.OPEN, "the adopt new policy") == [1]
    assert await list_numbers(PollStatus.OPEN, "budget") == []
