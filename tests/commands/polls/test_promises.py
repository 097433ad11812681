"""What the card of a consensus poll or a record promises is what happens, in random histories.

Each proposal is opened twice, and both copies are treated alike, except that a hidden response to the second abstains
where the first agrees. Their cards must always match. When the history stops, the first must end as its card said.
"""

import re
from dataclasses import dataclass, field
from datetime import timedelta
from enum import Enum, auto
from random import Random  # noqa: TID251 - a seed reproduces a history

import pytest

from bot.blocks import Heading
from bot.domain.polls.methods import ABSTAIN, NEUTRAL_CHOICES
from commands.polls.selectors.outcome import get_outcome
from storage.members import memberships
from storage.polls import pending_outcomes, polls
from storage.polls.polls import Poll
from storage.polls.states import PollStatus
from tests.support.harness import World
from tests.support.scenarios.consensus_group import IETF
from tests.support.snapshot import cached_setup

MEMBERS = {
    "ana": "government",
    "ben": "private sector",
    "cleo": "civil society",
    "dan": "government",
    "eve": "academia",
}
RULES = ("majority", "balanced", IETF)


class Ending(Enum):
    DECISION = auto()
    DETERMINATION = auto()
    NOTHING = auto()


def read_promise(card: str) -> Ending:
    if re.search("Needs |Blocked|cannot become final|if one other member responds", card):
        return Ending.NOTHING
    if re.search("facilitator (then determines|will determine)", card):
        return Ending.DETERMINATION
    assert re.search("Passes on .* unless somebody objects|Final on|get three more working days", card), card
    return Ending.DECISION


@cached_setup
async def set_up_group(world: World, rules: str) -> None:
    """Let Ana coordinate a group in which anybody proposes, responses are hidden, and the facilitator changes daily."""
    ana = world.get_actor("ana")
    await ana.send("/group create Tea zone:UTC")
    await ana.send(f'/charter propose {rules} overrides:"proposer_role=member"')
    await ana.send("/member import " + " | ".join(f"@{name}, {group}" for name, group in MEMBERS.items()))
    await ana.send('/rotation create facilitator "every day" pool:"@ben, @cleo, @dan"')
    await world.advance(days=1, hours=1)


@dataclass
class History:
    world: World
    rng: Random
    names: list[str] = field(default_factory=lambda: [*MEMBERS])
    pairs: list[tuple[int, int]] = field(default_factory=list)
    """The numbers of the two copies of each proposal."""
    log: list[str] = field(default_factory=list)

    async def send(self, name: str, line: str) -> bool:
        result = await self.world.get_actor(name).send(line, expect="any")
        self.log.append(f"{self.world.now:%a %d %H:%M} {name}: {line} -> {result.error_code or 'ok'}")
        return result.ok

    async def choose_actor(self) -> str:
        """Choose anybody, but often whoever facilitates today."""
        leaders = await self.world.read_db(lambda tx: memberships.list_facilitators(tx, 1))
        facilitators = [member.name for member in leaders if member.name != "ana"]
        return self.rng.choice(self.names + facilitators * 3)

    async def list_open(self) -> dict[int, Poll]:
        found = await self.world.read_db(lambda tx: polls.list_polls(tx, 1, PollStatus.OPEN, 100))
        return {poll.number: poll for poll in found}

    def read_card(self, poll: Poll) -> str:
        messages = self.world.simulation.recorder.messages.values()
        (card,) = (
            message.text
            for message in messages
            if isinstance(message.content.blocks[0], Heading) and poll.question in message.text.splitlines()[0]
        )
        return " ".join(card.split())

    async def open_poll(self) -> None:
        await self.propose('/consensus "{}"')

    async def post_record(self) -> None:
        present = " ".join(f"@{name}" for name in self.rng.sample(self.names, self.rng.randint(2, len(self.names))))
        await self.propose('/agreed "{}" present:' + self.rng.choice(["all", "all", present]))

    async def propose(self, line: str) -> None:
        name = await self.choose_actor()
        item = len(self.log)
        if await self.send(name, line.format(f"Item {item} left")):
            first = max(await self.list_open())
            if await self.send(name, line.format(f"Item {item} right")):
                self.pairs.append((first, max(await self.list_open())))

    async def respond(self) -> None:
        name = await self.choose_actor()
        for first, second in self.pairs:
            poll = (await self.list_open()).get(first)
            if poll and self.rng.random() < 0.6:
                await self.send(name, f"/vote P-{first} {poll.method.traits.choices_in_favor[0]}")
                (neutral,) = NEUTRAL_CHOICES.intersection(poll.method.traits.fixed_choices) or {ABSTAIN}
                await self.send(name, f"/vote P-{second} {neutral}")

    async def edit_or_object(self) -> None:
        edit = "ana", f'/poll edit P-{{}} text:"Version {len(self.log)}" confirmed:yes'
        name, line = self.rng.choice([edit, edit, (self.rng.choice(self.names), '/object P-{} "Too soon"')])
        for number in self.rng.choice(self.pairs or [()]):
            await self.send(name, line.format(number))

    async def change_reach(self) -> None:
        since = (self.world.now + timedelta(days=self.rng.randint(0, 1))).date()
        until = since + timedelta(days=self.rng.choice([1, 30]))
        lines = [
            "/settings messages:off",
            "/settings messages:daily",
            f"/member away since:{since} until:{until}",
            f"/member away since:{since} until:{until} cancel:yes",
        ]
        line = self.rng.choice(lines)
        for name in self.rng.sample(self.names, 2):
            await self.send(name, line)

    async def add_members(self) -> None:
        name = f"new{len(self.log)}"
        if self.rng.random() < 0.6:
            await self.send("ana", "/member import " + " | ".join(f"Absent {name}{end}, academia" for end in "abcdef"))
        elif await self.send(name, "/join government"):
            self.names.append(name)

    async def do_other_business(self) -> None:
        lines = [
            f'/ask "What is new, {len(self.log)}?" friday',
            '/meet "Call" yesterday 15:00 confirmed:yes',
            "/minutes approve M-1 confirmed:yes",
        ]
        for line in self.rng.sample(lines, 2):
            await self.send("ana", line)

    async def wait(self) -> None:
        await self.world.advance(hours=self.rng.choice([3, 24]))

    async def assert_cards_match(self) -> None:
        await self.world.advance(minutes=2)
        found = await self.list_open()
        for pair in self.pairs:
            cards = {re.sub(r"left|right|P-\d+", "", self.read_card(found[n])) for n in pair if n in found}
            assert len(cards) < 2, "\n".join([*self.log, *cards])

    async def read_ending(self, number: int) -> Ending:
        while poll := (await self.list_open()).get(number):
            await self.world.advance_to(poll.closes_at + timedelta(minutes=1))
        closed = await self.world.read_db(lambda tx: polls.find_by_number(tx, 1, number))
        assert closed is not None
        if await self.world.read_db(lambda tx: pending_outcomes.find_for_poll(tx, closed.id)):
            return Ending.DETERMINATION
        outcome = await self.world.read_db(lambda tx: get_outcome(tx, closed))
        return Ending.DECISION if outcome.is_adopted else Ending.NOTHING


async def check_history(world: World, rules: str, seed: int) -> None:
    await set_up_group(world, rules)
    world.simulation.checks_limits = False
    history = History(world, Random(f"{rules} {seed}"))
    opening = [history.open_poll, history.post_record, history.add_members, history.change_reach]
    later = [history.respond, history.change_reach, history.add_members, history.edit_or_object]
    later += [history.respond, history.respond, history.wait, history.do_other_business]
    for step in history.rng.sample(opening, len(opening)) + history.rng.sample(later, history.rng.randint(2, 8)):
        await step()
        await history.assert_cards_match()

    found = await history.list_open()
    cards = {first: history.read_card(found[first]) for first, _ in history.pairs if first in found}
    for _, second in history.pairs:  # They would only slow the days that follow.
        await history.send("ana", f'/poll cancel P-{second} "Compared"')
    for number, card in cards.items():
        assert await history.read_ending(number) is read_promise(card), "\n".join([*history.log, card])


# In these, too few can be reached, a turn ends after **Agree**, and a turn ends after a chair's own record.
@pytest.mark.slow
@pytest.mark.parametrize(("rules", "seed"), [("majority", 3), ("balanced", 4), (IETF, 78)])
async def test_outcome_is_what_the_card_said(world: World, rules: str, seed: int) -> None:
    await check_history(world, rules, seed)


@pytest.mark.slow
@pytest.mark.parametrize("rules", RULES)
@pytest.mark.seeds(2, fuzz=10)
async def test_outcome_is_what_the_card_said_in_more_histories(world: World, rules: str, seed: int) -> None:
    await check_history(world, rules, seed)
