"""Random histories of a group with one to three rotations, recorded step by step. Zed coordinates."""

from dataclasses import dataclass, field
from datetime import date, datetime
from enum import Enum, auto
from random import Random  # noqa: TID251 - the history is seeded

from sqlmodel import col, select

from bot.dates.series import find_break
from commands.rotation.domain.confirmation import get_absence_tolerance
from storage.account.notifications import NotifiedItemEntry
from storage.groups.tables import Membership
from storage.members import people
from storage.rotation import pools, rotations, turns
from storage.rotation.turns import AssigneeStatus, TurnStatus
from storage.session import UnitOfWork
from tests.support.harness import InteractionResult, World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, TECHNICAL, create_group
from tests.support.scenarios.rotations import DAY, WEEK

FOUNDERS = {"zed": GOVERNMENT, "ana": GOVERNMENT, "ben": PRIVATE, "cleo": CIVIL, "dan": TECHNICAL, "eve": CIVIL}
NEWCOMERS = {"fay": TECHNICAL, "gus": PRIVATE, "hal": GOVERNMENT}
GROUP_OF = FOUNDERS | NEWCOMERS
ROLES = ("facilitator", "scribe", "host")


class Act(Enum):
    WAIT = auto()
    CREATE = auto()
    ACCEPT = auto()
    ASK = auto()
    """A request for a swap or a hand-over."""
    SWAP = auto()
    DECLINE = auto()
    ASSIGN = auto()
    EARLY_COVER = auto()
    LATE_COVER = auto()
    RECLAIM = auto()
    SHORT_ABSENCE = auto()
    """An absence of at most ten days."""
    LONG_ABSENCE = auto()
    JOIN = auto()
    LEAVE = auto()
    CHANGE_DATES = auto()
    UNDO = auto()


@dataclass(frozen=True)
class SeenTurn:
    """A running or upcoming turn. People are given by name."""

    role: str
    starts_at: datetime
    midpoint: datetime
    state: TurnStatus
    holders: frozenset[str]
    accepted: frozenset[str]
    asked: frozenset[str]
    """The holders who have been sent a message about it."""
    displaced: frozenset[str]
    backup: str | None
    meeting_number: int | None
    available: frozenset[str]
    """The participants who are neither too new for it, nor away for too long."""


@dataclass(frozen=True)
class Scene:
    """The group between two steps."""

    now: datetime
    turns: dict[str, SeenTurn] = field(default_factory=dict)
    """By short id, earliest first."""
    members: frozenset[str] = frozenset()
    listening: frozenset[str] = frozenset()
    """The members whose messages no absence or holiday holds back in the next days."""


@dataclass(frozen=True)
class Step:
    act: Act
    actor: str
    turn_ids: tuple[str, ...]
    """The turns that the command names."""
    before: Scene
    after: Scene
    result: InteractionResult

    @property
    def role(self) -> str | None:
        """The role of the turns that the command names."""
        return self.before.turns[self.turn_ids[0]].role if self.turn_ids else None

    @property
    def moved_ids(self) -> set[str]:
        """The turns that still exist, and have other holders than before."""
        return {key for key, old in self.before.turns.items() if self.after.turns.get(key, old).holders != old.holders}

    def list_losses(self) -> list[tuple[str, SeenTurn, str]]:
        """List the id, earlier state and former holder of each turn that was lost, other than by coming to its end."""
        return [
            (key, old, name)
            for key, old in self.before.turns.items()
            for name in old.holders
            if (
                name not in self.after.turns[key].holders if key in self.after.turns else old.starts_at > self.after.now
            )
        ]


@dataclass(frozen=True)
class RotationSetup:
    listed: list[str]
    """The people or stakeholder groups as they were typed, if any."""
    seats: int
    is_monthly: bool


def read_scene(tx: UnitOfWork, now: datetime) -> Scene:
    pool_by_id = {row.id: pools.get_pool_members(tx, row, now).values() for row in rotations.list_active(tx, 1)}
    is_theirs = col(NotifiedItemEntry.person_id) == Membership.person_id
    sent = {
        (item.entity_key, name)
        for item, name in tx.exec(select(NotifiedItemEntry, Membership.name).where(is_theirs))
        if item.is_delivered
    }
    seen = {}
    for turn in turns.list_unfinished(tx, 1):
        states = {holder.participant.name: holder.state for holder in turn.holders}
        participants = [member for member in pool_by_id[turn.rotation_id] if member.is_taking_part]
        tolerance = get_absence_tolerance(turn.rotation, turn.ends_at - turn.starts_at)
        seen[turn.short_id] = SeenTurn(
            role=turn.rotation.role,
            starts_at=turn.starts_at,
            midpoint=turn.starts_at + (turn.ends_at - turn.starts_at) / 2,
            state=turn.state,
            holders=frozenset(states),
            accepted=frozenset(name for name in states if states[name] == AssigneeStatus.CONFIRMED),
            asked=frozenset(name for name in states if (turn.key, name) in sent and turn.state != TurnStatus.PLANNED),
            displaced=frozenset(
                member.name for member in participants if turn.find_volunteer(member.participant_number)
            ),
            backup=turn.backup.name if turn.backup else None,
            meeting_number=turn.meeting_number,
            available=frozenset(
                member.name for member in participants if member.can_serve_at(turn.starts_at, tolerance)
            ),
        )
    days = [now + count * DAY for count in range(5)]
    holidays = people.get_group(tx, 1).holidays
    is_holiday = any(find_break(holidays, day.date()) for day in days)
    listening = (member.name for member in pool_by_id[1] if not (is_holiday or any(map(member.find_absence_end, days))))
    return Scene(now, seen, frozenset(member.name for member in pool_by_id[1]), frozenset(listening))


@dataclass
class History:
    world: World
    random: Random
    has_groups: bool
    steps: list[Step] = field(default_factory=list)
    setups: dict[str, RotationSetup] = field(default_factory=dict)
    """By role."""

    @property
    def scene(self) -> Scene:
        return self.steps[-1].after if self.steps else Scene(self.world.now)

    async def record(self, line: str, result: InteractionResult, act: Act, actor: str = "", *turn_ids: str) -> None:
        after = await self.world.read_db(lambda tx: read_scene(tx, self.world.now))
        self.steps.append(Step(act, actor, turn_ids, self.scene, after, result))
        print(line)  # A failure shows what was typed, and the plans that followed.
        for role in self.setups:
            plan = (f"{key} {'+'.join(sorted(turn.holders))}" for key, turn in after.turns.items() if turn.role == role)
            print(f"# {len(self.steps)}. {after.now:%d %b} {role}: {', '.join(plan)}")

    async def send(self, act: Act, name: str, line: str, *turn_ids: str) -> bool:
        """Send a command, and sometimes undo it. Return whether it was accepted."""
        actor = self.world.get_actor(name)
        result = await actor.send(line, expect="any")
        if result.ok:
            await self.record(f"{name}: {line}", result, act, name, *turn_ids)
            if act is not Act.CREATE and "] Undo" in result.text and self.random.random() < 0.3:
                undone = await actor.click("Undo", expect="any")
                if undone.ok:
                    await self.record(f"{name} clicks Undo", undone, Act.UNDO, name, *turn_ids)
        return result.ok

    def choose_day(self) -> date:
        return self.world.now.date() + self.random.randrange(1, 25) * DAY

    def choose_member(self) -> str:
        return self.random.choice(sorted(self.scene.members - {"zed"}))

    def choose_turn(self, *, role: str | None = None, among: int = 7) -> tuple[str, SeenTurn, str]:
        """Return one of a rotation's first turns, with its id before it and a holder after it."""
        role = role or self.random.choice([*self.setups])
        key, turn = self.random.choice([item for item in self.scene.turns.items() if item[1].role == role][:among])
        return key, turn, self.random.choice(sorted(turn.holders) or ["zed"])

    async def create(self) -> None:
        role = ROLES[len(self.setups)]
        every = self.random.choice(("monday", "monday", "meeting", "meeting", "2 weeks", "month"))
        entries = self.random.choice(((), self.scene.members or FOUNDERS, FOUNDERS.values() if self.has_groups else ()))
        listed = self.random.sample(sorted(set(entries)), self.random.choice((3, 4))) if entries else []
        self.setups[role] = setup = RotationSetup(listed, self.random.choice((1, 1, 1, 2)), every == "month")
        pool = ", ".join(listed) or "everyone"
        line = f'/rotation create role:{role} every:"every {every}" pool:"{pool}" holders:{setup.seats}'
        assert await self.send(Act.CREATE, "zed", line)

    async def wait(self, hours: int | None = None) -> None:
        hours = hours or self.random.choice((2, 30, 100, 170))
        await self.record(f"+{hours}h", await self.world.advance(hours=hours), Act.WAIT)

    async def accept(self) -> None:
        key, _, holder = self.choose_turn()
        await self.take(holder, key)  # If the turn is vacant, this covers it.

    async def take(self, name: str, key: str) -> None:
        """Accept a turn, in whichever capacity."""
        turn = self.scene.turns[key]
        is_late = self.world.now > turn.midpoint and len(turn.holders) == self.setups[turn.role].seats
        act = Act.LATE_COVER if is_late else Act.EARLY_COVER
        if name in turn.holders:
            act = Act.ACCEPT
        elif name in turn.displaced:
            act = Act.RECLAIM
        await self.send(act, name, f"/rotation accept {key}", key)

    async def decline(self) -> None:
        key, turn, holder = self.choose_turn(among=self.random.choice((1, 2, 7)))
        if await self.send(Act.DECLINE, holder, f"/rotation decline {key}", key) and turn.backup:
            await self.take(turn.backup, key)

    async def swap(self) -> None:
        key, turn, holder = self.choose_turn()
        other_key, _, partner = self.choose_turn(role=turn.role)
        is_asked = await self.send(Act.ASK, holder, f"/rotation swap {key} @{partner} for:{other_key}")
        if is_asked and not await self.send(Act.SWAP, partner, f"/rotation accept {key}", key, other_key):
            await self.send(Act.ASK, partner, f"/rotation decline {key}")

    async def hand_over(self) -> None:
        key, turn, holder = self.choose_turn(among=1)
        name = self.choose_member()
        if turn.state == TurnStatus.RUNNING and await self.send(Act.ASK, holder, f"/rotation handover {key} @{name}"):
            await self.take(name, key)

    async def volunteer(self) -> None:
        key, turn, _ = self.choose_turn(among=2)
        await self.take(min(turn.displaced, default=self.choose_member()), key)

    async def assign(self) -> None:
        key, *_ = self.choose_turn()
        await self.send(Act.ASSIGN, "zed", f"/rotation assign {key} @{self.choose_member()}", key)

    async def go_away(self) -> None:
        day = self.choose_day()
        act, days = self.random.choice(((Act.SHORT_ABSENCE, 2), (Act.SHORT_ABSENCE, 9), (Act.LONG_ABSENCE, 20)))
        await self.send(act, self.choose_member(), f"/member away since:{day} until:{day + days * DAY}")

    async def change_dates(self) -> None:
        day = self.choose_day()
        _, turn, _ = self.choose_turn(among=3)
        lines = [f'/group pause "{day} to {day + WEEK}"', f"/rotation skip {turn.role} {day + WEEK}"]
        if turn.meeting_number and turn.state != TurnStatus.RUNNING:
            lines.append(f"/meeting cancel M-{turn.meeting_number} confirmed:yes")
        await self.send(Act.CHANGE_DATES, "zed", self.random.choice(lines))

    async def join(self) -> None:
        name = self.random.choice([*NEWCOMERS])
        await self.send(Act.JOIN, name, f'/member join "{NEWCOMERS[name]}"' if self.has_groups else "/member join")

    async def leave(self) -> None:
        name = self.choose_member()
        if len(self.scene.members) > 4 and await self.send(Act.LEAVE, name, "/member leave"):
            # Their turns pass on once it is too late for Undo.
            await self.record("+2h", await self.world.advance(hours=2), Act.LEAVE, name)


async def play_history(world: World, seed: int, *, length: int, quiet_weeks: int, has_groups: bool) -> History:
    """Let the group act `length` times at random, and then do nothing for some weeks."""
    members = FOUNDERS if has_groups else dict.fromkeys(FOUNDERS, "")
    zed, *_ = await create_group(world, members=members, stakeholders="" if has_groups else "none")
    await zed.send('/meet "Call" "every thursday 14:00"')
    history = History(world, Random(seed), has_groups)
    weights = {
        history.wait: 7,
        history.accept: 4,
        history.decline: 3,
        history.swap: 3,
        history.hand_over: 2,
        history.volunteer: 3,
        history.assign: 2,
        history.go_away: 2,
        history.change_dates: 2,
        history.join: 1,
        history.leave: 1,
    }
    actions = history.random.choices([*weights], [*weights.values()], k=length)
    for _ in range(seed % len(ROLES)):
        actions.insert(history.random.randrange(length // 2), history.create)
    for action in (history.create, *actions):
        await action()
    for _ in range(quiet_weeks):
        await history.wait(7 * 24)
    return history
