"""Bystanders change no decision and no turn.

One random history is played twice. The second time, people who never join also use named quick polls, and their own
action items and reminders. More of them arrive on the first day than the daily limit on joining would admit.
"""

import shutil
from pathlib import Path
from random import Random  # noqa: TID251 - with a seed

import pytest
from sqlmodel import col, select

from storage.members import memberships
from storage.polls import polls
from storage.polls.polls import Poll
from storage.polls.voter_rolls import RollEntry
from storage.rotation.turns import Turn
from storage.session import UnitOfWork
from tests.support.harness import World
from tests.support.scenarios.groups import create_group, make_first_decision

MEMBERS = {"ana": "government", "ben": "private sector", "cleo": "civil society", "dan": "civil society"}
LATECOMERS = ("hana", "ivo")
"""Strangers who take part in decisions, in both histories."""
ADDED = ("jo", "kim", "lea", "max")
BYSTANDERS = ("tom", "uma", "vic", "wes", "xia", "yan", "zed")
PROPOSALS = (
    '/poll "Motion {}?"',
    '/poll "Motion {}?" votes:secret',
    '/consensus "Motion {}?"',
    '/agreed "Motion {}" present:all',
)
STEP_COUNT = 24


async def list_open_polls(world: World, prefix: str) -> list[str]:
    unfinished = await world.read_db(lambda tx: [(p.question, p.short_id) for p in polls.list_unfinished(tx, 1)])
    return [short_id for question, short_id in sorted(unfinished) if question.startswith(prefix)]


async def act_as_member(world: World, random: Random, step: int) -> None:
    ana = world.get_actor("ana")
    people = world.get_actors(*MEMBERS, *LATECOMERS)
    motions = await list_open_polls(world, "Motion")
    match random.choice(("propose", "vote", "vote", "vote", "object", "manage", "wait", "wait")) if motions else None:
        case None:
            await ana.send(random.choice(PROPOSALS).format(step))
        case "propose":
            await random.choice(people).send(random.choice(PROPOSALS).format(step), expect="any")
        case "vote":
            motion = random.choice(motions)
            for voter in random.sample(people, 3):
                await voter.send(f"/vote {motion} {random.choice(('yes', 'yes', 'no', 'abstain'))}", expect="any")
        case "object":
            await random.choice(people).send(f'/object {random.choice(motions)} "Too soon"', expect="any")
        case "manage":
            await ana.send(f"/member role @dan {random.choice(('observer', 'member'))}", expect="any")
        case "wait":
            await world.advance(days=random.randint(1, 8))


async def act_as_bystander(world: World, name: str, random: Random, step: int) -> None:
    lines = [
        f'/poll "Lunch {step} with {name}?" Pizza, Salad',
        f'/action "Water plant {step}"',
        f'/remind me "Dentist {step}" tomorrow',
        *(f"/vote {lunch} Pizza" for lunch in await list_open_polls(world, "Lunch")),
    ]
    await world.get_actor(name).send(random.choice(lines))


def read_decisions_and_turns(tx: UnitOfWork) -> dict[str, object]:
    """Describe them by names, because bystanders use up the numbers of polls and participants."""
    names = {member.participant_number: member.name for member in memberships.list_current(tx, 1)}
    state: dict[str, object] = {}
    for poll in tx.exec(select(Poll).where(col(Poll.question).startswith("Motion"))).all():
        roll = sorted(names[entry.number] for entry in tx.exec(select(RollEntry).where(RollEntry.poll_id == poll.id)))
        outcome = poll.result and (poll.result.has_passed, poll.result.verdict, poll.result.overall_row)
        state[poll.question] = (roll, poll.roll_sizes, poll.rules, poll.is_binding, poll.state, poll.closes_at, outcome)
    for turn in tx.exec(select(Turn)).unique():
        backup = turn.backup_number and names[turn.backup_number]
        state[turn.short_id] = (turn.starts_at, turn.state, [names[number] for number in turn.holder_numbers], backup)
    return state


async def play_history(database: Path, seed: int, *, is_set_up: bool, has_bystanders: bool) -> list[dict[str, object]]:
    """Return the decisions and turns after each step, and after the last poll has closed."""
    world = World(f"sqlite:///{database}")
    await world.simulation.open()
    try:
        ana, *others = await create_group(world, members=MEMBERS)
        if is_set_up:
            await make_first_decision(ana, *others)
        await ana.send(f'/rotation create facilitator "every monday" seed:{seed}')
        for_members, for_bystanders = Random(seed), Random(f"bystanders {seed}")
        states = []
        for step in range(STEP_COUNT):
            if has_bystanders:
                for name in BYSTANDERS if step == 0 else [for_bystanders.choice(BYSTANDERS)]:
                    await act_as_bystander(world, name, for_bystanders, step)
            if step == 2:  # They get other participant numbers than without bystanders, and only the lot orders them.
                await ana.send("/member import " + " | ".join(f"@{name}, technical community" for name in ADDED))
            await act_as_member(world, for_members, step)
            states.append(await world.read_db(read_decisions_and_turns))
        await world.advance(days=15)
        assert not await list_open_polls(world, "Motion")
        return [*states, await world.read_db(read_decisions_and_turns)]
    finally:
        await world.simulation.close()


@pytest.mark.slow
@pytest.mark.parametrize("is_set_up", [False, True])
@pytest.mark.seeds(1, fuzz=10)
async def test_bystanders_change_no_roll_quorum_outcome_or_turn(
    sqlite_template: Path, tmp_path: Path, seed: int, is_set_up: bool
) -> None:
    quiet = await play_history(
        shutil.copyfile(sqlite_template, tmp_path / "quiet.db"), seed, is_set_up=is_set_up, has_bystanders=False
    )
    busy = await play_history(
        shutil.copyfile(sqlite_template, tmp_path / "busy.db"), seed, is_set_up=is_set_up, has_bystanders=True
    )
    for step, (expected, actual) in enumerate(zip(quiet, busy, strict=True)):
        assert actual == expected, f"after step {step}"
