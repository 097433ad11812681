"""Model-based tests of member sync.

Accounts randomly join, leave, and gain or lose a role, with or without an event. Every view of a member
must agree with a simple model. Run more histories with `HISTORIES=100 pytest …`.
"""

from __future__ import annotations

import os
import re
from collections import Counter
from dataclasses import dataclass, field
from random import Random  # noqa: TID251 - with a seed

import pytest

from tests.adapters.cross_platform import ROLE, OnConsole, OnDiscord, OnSlack, Scene
from tests.adapters.discord.harness import Town
from tests.adapters.slack.harness import Rig
from tests.support.harness import World

HISTORIES = int(os.environ.get("HISTORIES", "1"))
STEPS = 18
ACCOUNTS = {name: name for name in ("ana", "ben", "cleo", "dan", "eve", "finn")} | {
    "bee": "ben",
    "dee": "dan",
}
"""The owner of each account. Ana creates the group, Ben and Cleo join, Dan and Eve join through the role, and
Finn holds the role but never acts.
"""
KINDS = Counter(here=4, role=4, vote=5, poll=2, leave=1, join=1, away=1, kicked=1)


@dataclass
class Poll:
    roll: set[str]
    free: int
    """The number of roll entries reserved for role holders who could not be identified."""
    voted: set[str] = field(default_factory=set)


@dataclass
class Model:
    here: set[str] = field(default_factory=lambda: set(ACCOUNTS))
    holders: set[str] = field(default_factory=lambda: {"ana", "dan", "eve", "finn"})
    """Like `in_channel`, a set of accounts. The other fields hold people."""
    members: set[str] = field(default_factory=lambda: {"ana", "ben", "cleo", "dan", "eve"})
    by_role: set[str] = field(default_factory=lambda: {"dan", "eve"})
    former: set[str] = field(default_factory=set)
    away: set[str] = field(default_factory=set)
    polls: dict[int, Poll] = field(default_factory=dict)

    def is_here(self, person: str) -> bool:
        return any(ACCOUNTS[account] == person for account in self.here)

    def has_role(self, person: str) -> bool:
        return any(ACCOUNTS[account] == person for account in self.holders)

    def is_present(self, person: str) -> bool:
        return (
            person in self.members
            and self.is_here(person)
            and (person not in self.by_role or self.has_role(person))
        )

    @property
    def unmet(self) -> int:
        return sum(ACCOUNTS[account] not in self.members | self.former for account in self.holders)

    def comes_by_role(self, person: str) -> None:
        self.members.add(person)
        self.by_role.add(person)
        self.former.discard(person)
        for poll in self.polls.values():
            if person not in poll.roll and poll.free:
                poll.roll.add(person)
                poll.free -= 1

    def awaited(self, poll: Poll) -> set[str]:
        return set(filter(self.is_present, poll.roll)) - poll.voted


@dataclass
class History:
    scene: Scene
    chance: Random
    model: Model = field(default_factory=Model)
    steps: list[str] = field(default_factory=list)

    def check(self, holds: bool, said: str) -> None:
        assert holds, f"{said}\nafter: {'; '.join(self.steps)}\n{self.model}"

    def put(self, name: str) -> None:
        self.scene.put(name, here=name in self.model.here, role=name in self.model.holders)

    async def found(self) -> None:
        driver = self.scene
        for name in ACCOUNTS:
            self.put(name)
        assert "4 people can vote." in await driver.says("ana", f"group create Tea stakeholders:{ROLE}")
        await driver.says("ana", "group set joining:open")
        await driver.says(
            "ana", 'poll "Question 1?" closes:"in 1 hour"'
        )  # Voter rolls are fixed once this poll has closed.
        await driver.passes(seconds=20)
        for name in ("ben", "cleo"):
            await driver.says(name, "member join ngo")
        for name in ("dan", "eve"):
            await driver.votes(name, 1)
        for second in ("bee", "dee"):
            code = re.findall(
                r"\w{4}-\w{4}-\w{4}", await driver.says(ACCOUNTS[second], "member link", private=True)
            )[0]
            await driver.says(second, f"member link {code}", private=True)
            await driver.agrees(second, "Join them")
        if driver.lists_roles:
            self.model.comes_by_role("finn")
        await driver.passes(hours=2)

    async def step(self) -> None:
        (kind,) = self.chance.sample(list(KINDS), 1, counts=KINDS.values())
        name, driver, model = self.chance.choice(list(ACCOUNTS)[1:]), self.scene, self.model
        person = ACCOUNTS[name]
        self.steps.append(f"{kind} {name}")
        can_act = name in model.here and model.is_present(person)
        match kind:
            case "here" | "role" if person not in model.former:
                await self.change(name, kind)
            case "vote" if name in model.here:
                await self.vote(name, private=can_act and self.chance.random() < 0.3)
            case "poll" if len(model.polls) < 3:
                await self.ask()
            case "leave" if can_act:
                await driver.says(name, "member leave sure:yes")
                model.members.remove(person)
                model.by_role.discard(person)
                model.away.discard(person)
                model.former.add(person)
            case "join" if name in model.here and person in model.former:
                await driver.says(name, "member join ngo")
                model.members.add(person)
                model.former.remove(person)
                if model.has_role(person):
                    model.comes_by_role(person)
            case "away" if can_act:
                await driver.says(name, 'away until:"in 90 days"')
                model.away.add(person)
            case "kicked":  # Removing the bot must not affect any membership.
                driver.shut_out(is_out=True)
                await driver.passes(days=1)
                driver.shut_out(is_out=False)
                await driver.passes(hours=1)
            case _:
                self.steps.pop()
        await driver.passes(minutes=11)

    async def change(self, name: str, what: str) -> None:
        """Toggle an account's presence or role, and reveal it by a restart, the daily sync, an event or a click."""
        driver, model, person = self.scene, self.model, ACCOUNTS[name]
        was_present = model.is_present(person)
        if what == "here":
            model.here ^= {name}
            if not driver.lists_roles:
                model.holders.discard(name)
        elif name in model.here:
            model.holders ^= {name}
        self.put(name)
        triggers = ["start", "day"]
        if driver.has_events and person in model.members:
            triggers += ["event"] * 2
        is_back = not was_present and model.is_present(person) and name in model.here
        has_lost_role = was_present and not model.is_present(person) and what == "role"
        if model.polls and (
            (is_back and (what == "here" or not driver.lists_roles))
            or (has_lost_role and not driver.lists_roles)
        ):
            triggers += ["press"] * 4
        trigger = self.chance.choice(triggers)
        self.steps[-1] += f" ({trigger})"
        if trigger == "press":
            if is_back and person in model.by_role:
                model.comes_by_role(person)
            await self.vote(name, private=has_lost_role)
        elif trigger == "event":
            await driver.tell(name, what)
        else:
            await (driver.starts_again() if trigger == "start" else driver.passes(days=1))

    async def vote(self, name: str, *, private: bool) -> None:
        model, person = self.model, ACCOUNTS[name]
        if not model.polls:
            return
        number = self.chance.choice(list(model.polls))
        text = await (
            self.scene.says(name, f"vote P-{number} yes", private=True)
            if private
            else self.scene.votes(name, number)
        )
        if person not in model.members and model.has_role(person):
            model.comes_by_role(person)
        can_vote = model.is_present(person) and person in model.polls[number].roll
        self.check(
            bool(re.search("You voted yes|already yes", text)) is can_vote, f"{name} on P-{number}: {text}"
        )
        if can_vote:
            model.polls[number].voted.add(person)

    async def ask(self) -> None:
        driver, model, number = self.scene, self.model, len(self.model.polls) + 2
        await driver.says("ana", f'poll "Question {number}?" closes:"in 25 days"')
        await driver.passes(seconds=20)
        poll = model.polls[number] = Poll(set(filter(model.is_present, model.members)), model.unmet)
        text = await driver.says("ana", f"poll show P-{number}")
        self.check(f"0 of {len(poll.roll) + poll.free}" in text, text)

    async def compare(self) -> None:
        driver, model = self.scene, self.model
        await driver.passes(days=1)  # The daily sync recounts the roles.
        listed = (await driver.says("ana", "member list")).casefold()
        # Members are listed under the account that joined last.
        listed = re.sub(r"\w+", lambda word: ACCOUNTS.get(word[0], word[0]), listed)
        for name, person in ACCOUNTS.items():
            is_member, is_here = person in model.members, model.is_here(person)
            self.check(bool(re.search(rf"\b{person}\b", listed)) is is_member, f"{person}: {listed}")
            self.check((f"{person} (left the channel)" in listed) is (is_member and not is_here), listed)
            lost_role = is_member and is_here and not model.is_present(person)
            self.check((f"{person} (lost the role)" in listed) is lost_role, listed)
            inbox = await driver.says(name, "inbox", private=True)
            for number, poll in model.polls.items():
                is_pending = f"Question {number}?" in inbox
                self.check(
                    is_pending is (person in model.awaited(poll))
                    or (person in model.away and not is_pending),
                    f"{name}: {inbox}",
                )
        for number, poll in model.polls.items():
            missing = len(model.awaited(poll) - model.away) + min(poll.free, model.unmet)
            text = await driver.says("ana", f"poll close P-{number} sure:yes")
            # A poll also closes if the missing votes cannot change the result.
            match = re.search(r"(\d+) (person has|people have) not voted yet", text)
            self.check(
                int(match[1]) == missing if match else bool(poll.voted) or not missing,
                f"{missing}: {text}",
            )


async def play(scene: Scene, seed: int) -> None:
    history = History(scene, Random(seed))
    await history.found()
    await history.ask()
    for _ in range(STEPS):
        await history.step()
    await history.compare()


@pytest.mark.parametrize("seed", range(3 * HISTORIES))
async def test_on_the_console(world: World, seed: int) -> None:
    await play(await OnConsole(world).open(), seed)


@pytest.mark.parametrize("seed", range(1000, 1000 + HISTORIES))
async def test_on_slack(rig: Rig, seed: int) -> None:
    await play(await OnSlack(rig).open(), seed)


@pytest.mark.parametrize("seed", range(2000, 2000 + HISTORIES))
async def test_on_discord(discord_bot: Town, seed: int) -> None:
    await play(await OnDiscord(discord_bot).open(), seed)
