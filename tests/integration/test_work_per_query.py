"""What a vote, a list of names or an erasure reads does not grow with the rest of the roll or of the log.

The work is counted in the steps of SQLite's virtual machine, which do not depend on the computer.
"""

from collections.abc import Callable
from datetime import timedelta

import pytest

from commands.polls.selectors import projections
from commands.polls.selectors.quorum import count_quorum_exclusions
from storage import audit_queries
from storage.action_items import action_counts
from storage.audit_kinds import PollAudit
from storage.members import name_search
from storage.objections.objections import PollObjections
from storage.polls import delegates, participation
from storage.services import contributions
from storage.session import UnitOfWork
from tests.commands.polls.test_seats import create_forum, get_poll
from tests.support.harness import World

pytestmark = pytest.mark.sqlite
ADDED = 20


async def count_steps(world: World, read: Callable[[UnitOfWork], object]) -> int:
    def count(tx: UnitOfWork) -> int:
        steps = []
        driver = tx.connection().connection.driver_connection
        driver.set_progress_handler(lambda: steps.append(1), 1)
        try:
            read(tx)
        finally:
            driver.set_progress_handler(None, 1)
        return len(steps)

    return min([await world.read_db(count) for _ in range(2)])  # A new connection also reads the schema.


async def test_seats_and_names_are_found_without_reading_the_roll(world: World, monkeypatch) -> None:
    ana, ada, *_ = await create_forum(world)

    async def measure(number: int) -> dict[str, int]:
        await ana.send(f'/poll "Adopt part {number}?" method:consensus "in 3 days"')
        await ada.send(f"/vote P-{number} agree")
        poll = await get_poll(world, number)
        reads = {
            "colleagues": lambda tx: delegates.list_delegates(tx, poll, 2),
            "everyone has voted": lambda tx: participation.has_everyone_voted(tx, poll, world.now),
            "quorum": lambda tx: count_quorum_exclusions(tx, poll, PollObjections()),
            "objectors": lambda tx: delegates.fill_free_seats(tx, poll, [5]),
            "name": lambda tx: name_search.list_matching_people(tx, 1, "cleo", None),
        }
        return {name: await count_steps(world, read) for name, read in reads.items()}

    async def is_counted_for_notices(number: int) -> bool:
        poll = await get_poll(world, number)
        return await world.read_db(lambda tx: projections.find_projection_for_notice(tx, poll, world.now).is_counted)

    monkeypatch.setattr(projections, "MAX_ROLL_COUNTED_FOR_NOTICES", 7)
    before = await measure(1)
    assert await is_counted_for_notices(1)
    await ana.send(f"/member add {' '.join(f'@extra{number}' for number in range(ADDED))} affiliation:Manyco")
    after = await measure(2)
    assert not {name: (before[name], after[name]) for name in before if after[name] >= before[name] + ADDED}
    assert not await is_counted_for_notices(2), "the limit is on people, not on the five seats"


async def test_entries_are_found_without_reading_the_history(world: World) -> None:
    ana, *_ = await create_forum(world)
    await ana.send('/action add "Book a room" who:@dan')
    await world.advance(days=1)
    reads = {
        "latest of a kind": lambda tx: audit_queries.find_latest_of_kind(tx, 1, "P-1", PollAudit.CANCELLED),
        "latest about a subject": lambda tx: audit_queries.list_latest_entries(tx, 1, "P-1"),
        "a member's values": lambda tx: [*contributions.iter_participant_values(tx, 1, 2)],
        "a member's entries": lambda tx: contributions.list_participant_entries(tx, 1, 2),
        "a member's subjects": lambda tx: tx.exec(contributions.select_audit_subjects(1, 2)).all(),
        "today's assignments": lambda tx: action_counts.count_assigned_to_others(
            tx, 1, 1, world.now + timedelta(hours=1)
        ),
    }
    before = {name: await count_steps(world, read) for name, read in reads.items()}
    items = "\n".join(f"Dan to write part {number}" for number in range(ADDED))
    await ana.send(f'/action import "{items}" confirmed:yes')
    after = {name: await count_steps(world, read) for name, read in reads.items()}
    assert await world.read_db(lambda tx: action_counts.count_assigned_to_others(tx, 1, 1, world.now)) == ADDED
    assert not {name: (before[name], after[name]) for name in before if after[name] >= before[name] + ADDED}
