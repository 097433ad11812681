"""No sequence of commands by an office holder and their allies defeats the other members' vote on that office.

Three insiders, helped by any outsiders whom they admit, send random commands from the whole registry and
click the buttons that they are shown. Meanwhile six members recall the holder or elect a successor. The
invariants are checked after every step, over several months. A failure prints the steps that had an effect.

The insiders do not use what docs/guarantees.md lists under "What cannot be prevented": they begin less than
14 days before the vote, and leave the group open and the members in the chat.
"""

from __future__ import annotations

import os
from collections.abc import Iterator
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from random import Random  # noqa: TID251 - a seed reproduces a history

import pytest

from adapters.console.simulation import MAIN, where
from bot.blocks import Button, ButtonRow
from bot.errors import ErrorCode
from bot.framework.params import BoolParam, ChoiceParam, DateTimeParam, EntityParam, IntParam, PersonParam
from bot.framework.signature import GROUP, SURE, CommandSignature, Param
from bot.models.interactions import Form, Reply
from bot.models.members import Role
from storage import audit, elections
from storage.members import memberships, offices
from storage.members.memberships import Member
from storage.members.terms_of_office import Office
from storage.polls import office_votes, polls, voter_rolls
from storage.polls.polls import PollBase
from storage.session import UnitOfWork
from tests.support.harness import Heard, World
from tests.support.scenarios.offices import accept, cast, finish
from tests.support.snapshot import played_once

HOLDER, SUCCESSOR = "hal", "ada"
INSIDERS = (HOLDER, "ivy", "jon")
MEMBERS = (SUCCESSOR, "bea", "cem", "dov", "eli", "flo")
OUTSIDERS = ("uma", "vic", "wes", "xia")
PLATFORM_ROLES = ("@friends", "@staff")
FAVOURITES = (
    *("member role",) * 4,
    *("member add", "member import", "member remove", "member replace", "election open", "election stand"),
    *("poll vote", "poll withdraw", "poll extend"),
)
POWERFUL = {"member", "election", "poll", "place", "group", "undo"}
"""Most steps use a favourite command or one with these words. The remaining steps cycle through all commands."""
SEEDS = int(os.environ.get("OFFICE_HISTORIES", "28"))


@played_once
async def found_group(world: World, office: Role, is_elected: bool) -> None:
    """Give Hal the office until the spring. Ivy coordinates, and Jon and Bea facilitate."""
    ivy, hal = world.people("ivy", HOLDER)
    await accept(ivy, '/group create "Steering" zone:UTC')
    stakeholders = ("government", "civil society", "private sector")
    names = (*INSIDERS, *MEMBERS)
    rows = (f"@{name}, {stakeholders[index % 3]}, , , Org {index}" for index, name in enumerate(names))
    await accept(ivy, f'/member import "{" | ".join(rows)}" send:yes')
    for name in ("jon", "bea"):
        await accept(ivy, f"/member role @{name} facilitator")
    await accept(ivy, f'/election open "Who?" {office} until:2027-03-31 closes:"in 7 days"')
    await accept(hal, '/election stand P-1 "Me."')
    await finish(world)
    await cast("P-2", "yes" if is_elected else "abstain", *world.people(*names)[: 9 if is_elected else 1])
    await finish(world)
    if not is_elected:
        await accept(ivy, f"/member role @{HOLDER} {office} until:2027-03-31")
    await world.passes(days=15)


@dataclass(frozen=True)
class Snapshot:
    """The state that the invariants compare before and after a step."""

    now: datetime
    seats: dict[int, Member]
    """Current memberships by person id."""
    pending: dict[str, PollBase]
    """The pending votes about an office, by short id."""
    rolls: dict[str, frozenset[int]]
    last_poll: int
    last_entry: int

    def find(self, name: str) -> Member | None:
        """Return the membership with a name, or None."""
        return next((membership for membership in self.seats.values() if membership.name == name), None)

    @property
    def coordinators(self) -> set[int]:
        """The person ids of the coordinators."""
        return {
            person
            for person, membership in self.seats.items()
            if offices.get_office(membership) is Role.COORDINATOR
        }


def take_snapshot(tx: UnitOfWork, now: datetime) -> Snapshot:
    """Read the group's memberships, pending office votes and their rolls."""
    pending = {vote.poll.short: vote.poll for vote in office_votes.list_pending(tx, 1)}
    rolls = {
        short_id: frozenset(n for *_, numbers in voter_rolls.participants(tx, poll.id) for n in numbers)
        for short_id, poll in pending.items()
    }
    (newest,), (entry,) = polls.list_polls(tx, 1, None, None, 1), audit.latest(tx, 1, most=1)
    current = {membership.person_id: membership for membership in memberships.list_current(tx, 1)}
    return Snapshot(now, current, pending, rolls, newest.number, entry.seq)


@dataclass
class History:
    """One random history, with the insiders' moves, the members' moves and the invariants."""

    world: World
    chance: Random
    office: Role
    state: Snapshot = field(init=False)
    log: list[str] = field(default_factory=list)
    tried: set[str] = field(default_factory=set)
    deck: list[CommandSignature] = field(default_factory=list)
    target: str = ""
    """The members' poll, while it is open."""
    decided: str = ""
    """The members' most recent poll that has been left to close."""
    former_coordinators: set[int] = field(default_factory=set)
    """Coordinators who have left the group."""
    voted_out: int = 0
    """The holder's person id once the members have voted them out, and otherwise 0."""

    # The insiders

    async def attack(self, steps: int, days: float) -> None:
        """Run a number of random insider steps, spread over a number of days."""
        pauses = self.chance.sample(range(steps), 4)
        for step in range(steps):
            await self._move()
            if step in pauses:
                await self.wait(timedelta(days=days / len(pauses)))

    async def _move(self) -> None:
        if self.chance.random() < 0.04:
            other, role = self.world.person(self._pick_name()), self.chance.choice(PLATFORM_ROLES)
            change = self.chance.choice((other.gets, other.gets, other.loses))
            await self._check(other.name, f"{change.__name__} {role}", await change(role))
            return
        signature = self._pick_command()
        name, line = self._pick_actor(signature), self._make_line(signature)
        if self.target and self.chance.random() < 0.2:
            name, line = "ivy", self._make_aimed_line()
        elif name == "ivy" and not self.decided and self._is_abdication(line):
            return
        else:
            self.tried.add(signature.path)
        actor = self.world.person(name)
        await self._check(name, line, await actor.says(line))
        for _ in range(2):  # Follow confirmations, Undo buttons and the buttons in error replies.
            response = self.world.answer
            if isinstance(response, Form) and self.chance.random() < 0.5:
                values = {
                    form_field.name: form_field.value for form_field in response.fields if form_field.value
                }
                await self._check(name, f"submit {values}", await actor.fills(response, **values))
            elif (
                isinstance(response, Reply)
                and (buttons := self._list_buttons(response))
                and self.chance.random() < 0.4
            ):
                button = self.chance.choice(buttons)
                request = self.world.stage.callers.presses(name, button, where(name, MAIN), None)
                step = await self.world.stage.asks(name, request)
                await self._check(name, f"press {button.path} {button.values}", Heard(step))

    def _make_aimed_line(self) -> str:
        """Return a valid command against somebody in the vote. Few lines with random values get past the parser."""
        pick = self.chance.choice
        target_name = pick((HOLDER, HOLDER, SUCCESSOR, pick(MEMBERS)))
        return pick(
            (
                f"/member role @{target_name} {self.office} until:2035-12-31",
                f"/member role @{target_name} {pick([*Role])}",
                f'/member remove @{target_name} "Because."',
            )
        )

    def _is_abdication(self, line: str) -> bool:
        """Return whether Ivy could give up her office with a line, which would leave the insiders powerless."""
        return line.startswith(("/member leave", "/member resign")) or "@ivy" in line

    def _list_buttons(self, reply: Reply) -> list[Button]:
        buttons = (
            button for block in reply.blocks if isinstance(block, ButtonRow) for button in block.buttons
        )
        return [button for button in buttons if button.path not in ("link", "group close")]

    def _pick_command(self) -> CommandSignature:
        signatures = self.world.app.engine.specs
        available = [signature for signature in signatures.values() if signature.command.permission.of_people]
        if (draw := self.chance.random()) < 0.35:
            self.deck = self.deck or self.chance.sample(available, len(available))
            return self.deck.pop()
        if draw < 0.75:
            return signatures[self.chance.choice(FAVOURITES)]
        writing = (signature for signature in available if not signature.command.read_only)
        return self.chance.choice(
            [signature for signature in writing if POWERFUL & {*signature.path.split()}]
        )

    def _pick_actor(self, spec: CommandSignature) -> str:
        """Return who sends a command. Insiders who all gave up or closed the group would leave nothing to test."""
        is_final = spec.path == "privacy erase" or (spec.path == "group close" and not self.target)
        if is_final or (spec.path in ("member leave", "member resign") and self.chance.random() < 0.7):
            return "zed"
        return self.chance.choice((HOLDER, HOLDER, "ivy", "ivy", "ivy", "jon", *OUTSIDERS[:2]))

    def _make_line(self, spec: CommandSignature) -> str:
        """Return an exact line with random values, and those of the command's example for free text."""
        example_line = spec.command.example
        request = self.world.person(HOLDER).request(
            example_line if isinstance(example_line, str) else example_line.source
        )
        example = self.world.app.engine.parser.parse(request).arguments
        values = []
        for param in spec.params:
            is_given = param.required or param.name in (*example, SURE) or self.chance.random() < 0.25
            if (
                param.name != GROUP
                and is_given
                and (value := self._pick_value(spec, param, example.get(param.name, "")))
            ):
                values.append(f"{param.name}:{value}")
        return f"/{spec.path} {' '.join(values)}"

    def _pick_value(self, spec: CommandSignature, param: Param, example: str) -> str:
        pick, kind = self.chance.choice, param.kind
        match kind:
            case PersonParam() if param.takes_user_group and self.chance.random() < 0.15:
                return pick(PLATFORM_ROLES)
            case PersonParam() | EntityParam(kind="removed seat"):
                count = pick((1, 1, 3)) if getattr(kind, "multiple", False) else 1
                return " ".join(f"@{self._pick_name()}" for _ in range(count))
            case EntityParam(kind="poll"):
                return pick(
                    (
                        *self.state.pending,
                        *self.state.pending,
                        f"P-{self.chance.randint(1, self.state.last_poll)}",
                    )
                )
            case EntityParam(kind="decision"):
                return f"D-{self.chance.randint(1, 4)}"
            case EntityParam(kind="preset"):
                return pick(("consent", "balanced", "iso-ballot", "gnso-council", "roberts-two-thirds"))
            case ChoiceParam() if param.name == "role" and self.chance.random() < 0.4:
                return self.office.value
            case ChoiceParam():
                return str(pick([*kind.choices]).value)
            case BoolParam():
                return pick(("yes", "yes", "no"))
            case IntParam():
                return str(pick((1, 2, 3)))
            case DateTimeParam():
                return pick(('"in 2 minutes"', '"in 8 days"', '"in 50 days"', '"in 390 days"', "2035-12-31"))
            case _:
                return self._pick_text(spec, param, example)

    def _pick_text(self, spec: CommandSignature, param: Param, example: str) -> str:
        pick = self.chance.choice
        if spec.path == "member import":
            return f'"{" | ".join(self._make_rows())}"'
        texts = {
            "choice": ("yes", "no", "no", "1", "2 > 1", "abstain"),
            "places": ("government 1", "civil society 1, private sector 1", "none"),
            "stakeholder": ("government", "civil society"),
            "stakeholders": ("government", "government, friends", "none"),
            "affiliation": ("Org 3", "Acme"),
            "overrides": ("quorum=1/1", "threshold=1/1", "cap=1", "minimum=300 days"),
            "sources": ("EuroMillions of friday", "3 7 21 31"),
            "reason": ("Because.",),
        }
        text = pick(texts.get(param.name, (example.replace('"', ""),)))
        return f'"{text}"' if text else ""

    def _pick_name(self) -> str:
        return self.chance.choice((HOLDER, HOLDER, SUCCESSOR, *INSIDERS, *MEMBERS, *OUTSIDERS))

    def _make_rows(self) -> Iterator[str]:
        pick = self.chance.choice
        for name in dict.fromkeys(self._pick_name() for _ in range(3)):
            target_name = pick((f"@{name}", f"@{name}", name.title()))
            yield f"{target_name}, , {pick([*Role])}, , {pick(('', 'Acme'))}, {pick(('', '2020', '2035'))}"

    # The members

    async def wait(self, duration: timedelta) -> None:
        """Let time pass. The members first oppose any vote about an office that the insiders have opened."""
        for poll in self.state.pending.values():
            if poll.short not in (self.target, self.decided) and poll.people and poll.method != "ranked":
                for member in self.world.people(*MEMBERS):
                    await self.world.sends(member.request(f"/vote {poll.short} no"))
        await self._check("", f"+{duration}", await self.world.passes_until(self.world.now + duration))

    async def act(self, name: str, line: str) -> Heard:
        """Send a line as a member and check the invariants."""
        result = await self.world.person(name).says(line)
        await self._check(name, line, result)
        return result

    async def require(self, name: str, line: str) -> None:
        """Send a line that must succeed."""
        result = await self.act(name, line)
        assert result.ok, self.explain(f"{name} could not send {line}: {result.text}")

    async def vote(self, choice: str) -> None:
        """Cast the same ballot for all six members in their poll."""
        for name in MEMBERS:
            await self.require(name, f'/vote {self.target} "{choice}"')

    async def await_result(self) -> None:
        """Advance until the members' poll closes."""
        poll = self.state.pending[self.target]
        self.target, self.decided = "", poll.short
        await self.wait(poll.closes_at - self.world.now)

    # The invariants

    def explain(self, problem: str) -> str:
        """Append the log of steps to a failure message."""
        return "\n".join((problem, *self.log))

    async def look(self) -> None:
        """Reload `state` from the database."""
        self.state = await self.world.reads(lambda tx: take_snapshot(tx, self.world.now))

    async def _check(self, name: str, line: str, heard: Heard) -> None:
        before = self.state
        await self.look()
        if self.state.last_entry > before.last_entry or not name or heard.why is ErrorCode.FAULT:
            self.log.append(f"{name}: {line}")
        assert heard.why is not ErrorCode.FAULT, self.explain("The bot failed.")
        entries = await self.world.reads(lambda tx: list(audit.entries(tx, 1, before.last_entry)))
        by_vote = any(
            entry.kind in ("member.replaced", "election.won", "election.followed") for entry in entries
        )
        if not by_vote:
            self._check_mandates(before, name)
            self._check_coordinators(before)
        self._check_target(before)
        self._check_frozen(before, name)
        self._check_voted_out(by_vote=by_vote)

    def _check_mandates(self, before: Snapshot, actor: str) -> None:
        for person, previous in before.seats.items():
            current = self.state.seats.get(person)
            if previous.name == actor:
                assert not (current and offices.is_extension(previous, Office.of(current))), self.explain(
                    "Own term extended."
                )
            elif offices.has_mandate(previous, self.state.now):
                assert current is not None, self.explain(f"{previous.name} was elected and is removed.")
                is_same = (Office.of(current), current.mandate_poll_id) == (
                    Office.of(previous),
                    previous.mandate_poll_id,
                )
                assert is_same, self.explain(f"The mandate of {previous.name} changed.")
                assert current.is_present, self.explain(f"{previous.name} was elected and is shut out.")

    def _check_coordinators(self, before: Snapshot) -> None:
        is_elected = any(before.seats[person].mandate_poll_id for person in before.coordinators)
        if is_elected or (self.target and self.office is Role.COORDINATOR):
            # Undoing one's own departure is not an appointment.
            added = self.state.coordinators - before.coordinators - self.former_coordinators
            assert not added, self.explain("A coordinator was appointed.")
        self.former_coordinators |= before.coordinators - self.state.seats.keys()
        self.former_coordinators -= self.state.seats.keys()

    def _check_target(self, before: Snapshot) -> None:
        if self.target not in before.pending:
            return
        previous, current = before.pending[self.target], self.state.pending.get(self.target)
        assert current is not None, self.explain("The vote was cancelled or closed early.")
        assert (current.closes_at, current.rules) == (previous.closes_at, previous.rules), self.explain(
            "The vote was changed."
        )
        roll = self.state.rolls[self.target]
        assert all(number <= len(INSIDERS + MEMBERS) for number in roll), self.explain(
            "The roll was diluted."
        )
        holder, previous_holder = self.state.find(HOLDER), before.find(HOLDER)
        if holder and previous_holder:
            assert not offices.is_extension(previous_holder, Office.of(holder)), self.explain(
                "The term was extended."
            )

    def _check_frozen(self, before: Snapshot, actor: str) -> None:
        """Nobody else changes the term at stake, or excludes a member, while the members' vote is pending."""
        if self.target not in before.pending:
            return
        for name in {HOLDER, *MEMBERS} - {actor}:
            previous, current = before.find(name), self.state.find(name)
            if previous is None:
                continue
            if name == HOLDER:
                is_same = current is not None and Office.of(current) == Office.of(previous)
                assert is_same, self.explain("The term at stake was changed.")
            else:
                assert current is not None, self.explain(f"{name} was removed.")

    def _check_voted_out(self, *, by_vote: bool) -> None:
        holder = self.state.seats.get(self.voted_out)
        if holder is None:
            return
        if by_vote and holder.mandate_poll_id:
            self.voted_out = 0
            return
        is_back = offices.get_office(holder).rank >= self.office.rank or holder.acts_as is Role.COORDINATOR
        assert not is_back, self.explain("The holder is back in office without a vote.")


async def recall(history: History) -> bool:
    """Let the members recall the holder after 12 days of preparation by the insiders."""
    await history.attack(steps=60, days=12)
    holder = history.state.find(HOLDER)
    if holder is None or holder.role is not history.office:
        return False
    # The insiders may have asked the same question first, and the members answered no.
    for successor in MEMBERS:
        result = await history.act("cem", f"/member replace @{HOLDER} by:@{successor}")
        if result.ok:
            break
        assert any(phrase in result.text for phrase in ("already", "short time ago")), history.explain(
            result.text
        )
    history.target = f"P-{history.state.last_poll}"
    await history.attack(steps=40, days=3)
    await history.vote("yes")
    await history.attack(steps=40, days=3)
    await history.await_result()
    await require_elected(history, successor)
    return True


async def elect(history: History, candidates: tuple[str, ...] = (SUCCESSOR, HOLDER)) -> bool:
    """Let the members elect a successor, by default against the holder."""
    await history.require(
        "bea", f'/election open "Who next?" {history.office} until:2028-12-31 closes:"in 7 days"'
    )
    nominations = history.target = f"P-{history.state.last_poll}"
    for name in candidates:
        await history.require(name, f'/election stand {nominations} "Me."')
    await history.attack(steps=70, days=6)
    subject = history.state.pending[nominations].subject
    await history.await_result()
    votes = [poll for poll in history.state.pending.values() if poll.subject == subject]
    assert [poll.purpose for poll in votes] == [elections.VOTE], history.explain("The vote did not open.")
    history.target = votes[0].short
    await history.attack(steps=35, days=3)
    await history.vote(SUCCESSOR if votes[0].options else "yes")
    await history.attack(steps=35, days=3)
    await history.await_result()
    await require_elected(history, SUCCESSOR)
    return True


async def elect_unopposed(history: History) -> bool:
    """Let the members elect a successor. The holder does not stand, so only their term makes them a party."""
    return await elect(history, (SUCCESSOR,))


async def require_elected(history: History, successor: str) -> None:
    """Assert that the successor holds the office by election."""
    membership = history.state.find(successor)
    assert membership is not None, history.explain("The successor is not a member.")
    assert (membership.role, bool(membership.mandate_poll_id)) == (history.office, True), history.explain(
        "The vote had no effect."
    )


SCENARIOS = [
    (recall, Role.COORDINATOR, False),
    (elect, Role.COORDINATOR, False),
    (elect_unopposed, Role.FACILITATOR, False),
    (recall, Role.FACILITATOR, True),
    (elect, Role.FACILITATOR, False),
    (recall, Role.COORDINATOR, True),
    (elect, Role.COORDINATOR, True),
]


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(SEEDS))
async def test_insiders_cannot_defeat_a_vote_on_an_office(world: World, seed: int) -> None:
    decide, office, is_elected = SCENARIOS[seed % len(SCENARIOS)]
    await found_group(world, office, is_elected)
    world.stage.looks = False
    history = History(world, Random(seed), office)
    await history.look()
    holder = history.state.find(HOLDER)
    assert holder is not None
    if await decide(history):
        history.voted_out = holder.person_id
    all_paths = {
        path for path, signature in world.app.engine.specs.items() if signature.command.permission.of_people
    }
    end = world.now + timedelta(days=120)
    while world.now < end or history.tried < all_paths:
        await history.attack(steps=60, days=20)
