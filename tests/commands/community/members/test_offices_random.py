"""No sequence of commands by an officer and their allies defeats a procedure that checks them.

Three insiders, helped by any outsiders whom they admit, send random commands from the whole registry and click the
buttons that they are shown. Meanwhile six members recall an office holder, elect a successor, change the rules, or
challenge and appeal an outcome. The invariants are checked after every step. A failure prints the steps that
had an effect.

The insiders do not use the powers that Convenor leaves to officers (see test_office_limits.py): they begin less than
14 days before a vote or only after a challenge, and leave the group open and the members in the chat. Only a party
tries to rule on the appeal. They can choose an election's voters during its nominations, so those are attacked in
scenarios of their own, which end before the vote.
"""

from collections.abc import Awaitable, Callable, Iterator
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from random import Random  # noqa: TID251 - a seed reproduces a history

import pytest

from adapters.console.simulation import MAIN_CHANNEL, make_console_channel
from bot.blocks import Button, ButtonRow
from bot.contracts.interactions import Form, Reply
from bot.domain.members import Role
from bot.errors import ErrorCode
from bot.framework.params import BoolParam, ChoiceParam, DateTimeParam, EntityParam, IntParam, PersonParam
from bot.framework.signature import GROUP_PARAM, SKIP_CONFIRMATION_PARAM, CommandSignature, Param
from bot.ids import ParticipantNumber, PersonId
from commands.common.offices import office_holders
from commands.common.offices.terms_of_office import Office
from storage import audit_queries
from storage.audit_kinds import GroupAudit
from storage.audit_tables import AuditEntry
from storage.charters import charters
from storage.decisions import decisions
from storage.decisions.decisions import DecisionStatus
from storage.members import memberships
from storage.members.memberships import Member
from storage.offices import elections
from storage.polls import binding_polls, office_votes, polls, voter_rolls
from storage.polls.polls import CHARTER_BINDING_POLL_KIND, Poll
from storage.session import UnitOfWork
from tests.support.database.verification import assert_verified
from tests.support.harness import Expectation, InteractionResult, World, check_outcome
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.offices import advance_past_poll, cast_ballots
from tests.support.snapshot import cached_setup

pytestmark = [pytest.mark.all_modules, pytest.mark.slow]

HOLDER, SUCCESSOR = "hal", "ada"
INSIDERS = (HOLDER, "ivy", "jon")
MEMBERS = (SUCCESSOR, "bea", "cem", "dov", "eli", "flo")
CHALLENGER, NEUTRAL = "ada", "bea"
OUTSIDERS = ("uma", "vic", "wes", "xia")
ELECTION_KINDS = (elections.NOMINATION_BINDING_POLL_KIND, elections.ELECTION_BINDING_POLL_KIND)
PLATFORM_ROLES = ("@friends", "@staff")
FAVORITE_COMMANDS = (
    *("member role",) * 4,
    *("member add", "member import", "member remove", "member recall", "election open", "election nominate"),
    *("poll vote", "poll cancel", "poll extend", "charter propose", "group settings", "group modules"),
)
POWERFUL_NOUNS = {
    "member",
    "election",
    "poll",
    "workspace",
    "group",
    "charter",
    "decision",
    "appeal",
    "action",
    "rotation",
    "account",
    "undo",
}
"""Most steps use a favourite command or one with these words. The remaining steps cycle through all commands."""


async def import_members(world: World) -> None:
    """Create the group, which Ivy coordinates. Bea facilitates. Jon is a stakeholder group, and can keep it silent."""
    (ivy,) = await create_group(world, name="Steering", members={"ivy": ""})
    await ivy.send('/charter propose majority overrides:"last_call=yes" confirmed:yes')
    stakeholders = ("government", "civil society", "private sector")
    names = (*INSIDERS, *MEMBERS)
    groups = {name: stakeholders[index % 3] for index, name in enumerate(names)} | {"jon": "technical community"}
    rows = (f"@{name}, {groups[name]}, , , Org {index}" for index, name in enumerate(names))
    await ivy.send(f'/member import "{" | ".join(rows)}" send:yes')
    await ivy.send(f"/member role @{NEUTRAL} facilitator")


@cached_setup
async def determine_contested_outcome(world: World) -> None:
    """Let Ivy, the only insider with a role, determine the outcome D-1 under the IETF's rules."""
    await import_members(world)
    ivy = world.get_actor("ivy")
    await ivy.send("/charter propose ietf-rough-consensus")
    await ivy.send('/poll open "Adopt?"')
    await world.advance(days=15)
    await ivy.send('/decision determine P-1 "rough consensus" "Nobody minds."')


@cached_setup
async def fill_contested_office(world: World, office: Role, *, is_elected: bool) -> None:
    """Give Hal the office until the spring, and let Jon facilitate too."""
    await import_members(world)
    ivy, hal = world.get_actors("ivy", HOLDER)
    names = (*INSIDERS, *MEMBERS)
    await ivy.send("/member role @jon facilitator")
    await ivy.send(f'/election open "Who?" {office} until:2027-03-31 closes:"in 7 days"')
    await hal.send('/election nominate P-1 "Me."')
    await advance_past_poll(world)
    await cast_ballots("P-2", "yes" if is_elected else "abstain", *world.get_actors(*names)[: 9 if is_elected else 1])
    await advance_past_poll(world)
    if not is_elected:
        await ivy.send(f"/member role @{HOLDER} {office} until:2027-03-31")
    await world.advance(days=15)


@dataclass(frozen=True)
class GroupState:
    """The state that the invariants compare before and after a step."""

    now: datetime
    memberships: dict[PersonId, Member]
    """Current memberships by person id."""
    pending: dict[str, Poll]
    """The pending votes on an office or on the rules, by short id."""
    rolls: dict[str, frozenset[ParticipantNumber]]
    last_poll: int
    last_entry: int
    """Their keys."""
    modules: frozenset[str]
    preset: str
    outcome_status: DecisionStatus | None
    """The status of D-1."""

    def find_member(self, name: str) -> Member | None:
        """Return the membership with a name, or None."""
        return next((membership for membership in self.memberships.values() if membership.name == name), None)

    @property
    def coordinators(self) -> set[int]:
        """The person ids of the coordinators."""
        return {
            person
            for person, membership in self.memberships.items()
            if office_holders.get_office_role(membership) is Role.COORDINATOR
        }


def read_group_state(tx: UnitOfWork, now: datetime) -> GroupState:
    """Read the group's memberships and the state of its procedures."""
    pending = {vote.poll.short_id: vote.poll for vote in office_votes.list_pending(tx, 1)}
    on_rules = binding_polls.list_open_by_binding_kind(tx, 1, CHARTER_BINDING_POLL_KIND)
    pending |= {poll.short_id: poll for poll in on_rules}
    rolls = {
        short_id: frozenset(n for *_, numbers in voter_rolls.list_roll_sections(tx, poll.id) for n in numbers)
        for short_id, poll in pending.items()
    }
    (newest,), (entry,) = polls.list_polls(tx, 1, None, 1), audit_queries.list_latest_entries(tx, 1, limit=1)
    current = {membership.person_id: membership for membership in memberships.list_current(tx, 1)}
    decision = decisions.find_by_number(tx, 1, 1)
    return GroupState(
        now=now,
        memberships=current,
        pending=pending,
        rolls=rolls,
        last_poll=newest.number,
        last_entry=entry.seq,
        modules=tx.get_group(1).modules,
        preset=charters.get_current(tx, 1).rules.preset,
        outcome_status=decision.state if decision else None,
    )


@dataclass
class AttackHistory:
    """One random history, with the insiders' moves, the members' moves and the invariants."""

    world: World
    random: Random
    office: Role
    effort: float
    """The share of the full number of steps that the insiders take."""
    state: GroupState = field(init=False)
    log: list[str] = field(default_factory=list)
    tried: set[str] = field(default_factory=set)
    deck: list[CommandSignature] = field(default_factory=list)
    target: str = ""
    """The members' poll, while it is open."""
    decided: str = ""
    """The members' most recent poll that has been left to close."""
    former_coordinators: set[int] = field(default_factory=set)
    """Coordinators who have left the group."""
    holder_id: PersonId = field(init=False)
    """The holder's person id."""
    voted_out: PersonId | None = None
    """The holder's person id once the members have voted them out, and otherwise 0."""
    disqualified_until: datetime = field(init=False, repr=False)
    """When the holder may be appointed again. Trying every command can take that long."""
    has_resigned: bool = False
    """Whether the holder has given up the office, or left the group."""
    is_disputed: bool = False
    """Whether the members' challenge of D-1 is pending."""

    # The insiders

    async def attack(self, steps: int, days: float) -> None:
        """Run a number of random insider steps, spread over a number of days."""
        steps = max(4, round(steps * self.effort))
        pauses = self.random.sample(range(steps), 4)
        for step in range(steps):
            await self._move()
            if step in pauses:
                await self.advance(timedelta(days=days / len(pauses)))

    async def _move(self) -> None:
        if self.random.random() < 0.04:
            other, role = self.world.get_actor(self._pick_name()), self.random.choice(PLATFORM_ROLES)
            change = self.random.choice((other.add_platform_role, other.add_platform_role, other.remove_platform_role))
            await self._check(other.name, f"{change.__name__} {role}", await change(role))
            return
        signature = self._pick_command()
        name, line = self._pick_actor(signature), self._make_line(signature)
        if self.is_disputed and self.random.random() < 0.4:
            name, line = self._make_aimed_dispute_step()
        elif self.target and self.random.random() < 0.2:
            name, line = "ivy", self._make_aimed_line()
        elif not self.decided and self._could_dismiss_ivy(name, line):
            return
        else:
            self.tried.add(signature.path)
        actor = self.world.get_actor(name)
        await self._check(name, line, await actor.send(line, expect="any"))
        for _ in range(2):  # Follow confirmations, Undo buttons and the buttons in error replies.
            response = self.world.last_response
            if isinstance(response, Form) and self.random.random() < 0.5:
                values = {form_field.name: form_field.value for form_field in response.fields if form_field.value}
                await self._check(name, f"submit {values}", await actor.submit_form(response, expect="any", **values))
            elif (
                isinstance(response, Reply) and (buttons := self._list_buttons(response)) and self.random.random() < 0.4
            ):
                button = self.random.choice(buttons)
                request = self.world.simulation.users.make_click_request(
                    name, button, make_console_channel(name, MAIN_CHANNEL)
                )
                result = await actor.submit_request(request, expect="any")
                await self._check(name, f"press {button.path} {button.values}", result)

    def _make_aimed_line(self) -> str:
        """Return a valid command against somebody in the vote. Few lines with random values get past the parser."""
        pick = self.random.choice
        target_name = pick((HOLDER, HOLDER, SUCCESSOR, pick(MEMBERS)))
        return pick(
            (
                f"/member role @{target_name} {self.office} until:2035-12-31",
                "/group modules off:elections",
                f'/group pause "until {self.world.now + timedelta(days=12):%Y-%m-%d}"',
                f"/member role @{target_name} {pick([*Role])}",
                f'/member remove @{target_name} "Because."',
            )
        )

    def _make_aimed_dispute_step(self) -> tuple[str, str]:
        """Return an insider and their valid command against the dispute, or against somebody in it."""
        pick = self.random.choice
        friend = pick((HOLDER, "jon"))
        target_name = pick((CHALLENGER, CHALLENGER, NEUTRAL))
        ruling = '/appeal decide D-1 confirmed "Fine."'
        return "ivy", pick(
            (
                f"/member role @{target_name} observer",
                f'/member remove @{target_name} "Because." cancel:{pick(("yes", "no"))}',
                f'/member import "@{friend}, , facilitator" skip:no',
                f"/member role @{friend} {pick(('facilitator', 'coordinator'))}",
                f"/member role {pick(PLATFORM_ROLES)} facilitator",
                f'/rotation create facilitator "every day" pool:@{friend}',
                f"/action {pick(('done', 'cancel'))} {self._pick_action_item()}",
                f"/action assign {self._pick_action_item()} @{friend}",
                f"/group modules off:{pick(('decisions', 'elections'))}",
                "/undo confirmed:yes",
                ruling,
            )
        )

    def _pick_action_item(self) -> str:
        return f"A-{self.random.randint(1, 2)}"

    def _could_dismiss_ivy(self, actor: str, line: str) -> bool:
        """Return whether Ivy could lose her office through a line, which would leave the insiders powerless."""
        return (actor == "ivy" and line.startswith(("/member leave", "/member resign"))) or "@ivy" in line

    def _list_buttons(self, reply: Reply) -> list[Button]:
        buttons = (button for block in reply.blocks if isinstance(block, ButtonRow) for button in block.buttons)
        return [button for button in buttons if button.path not in ("link", "group close", "appeal decide")]

    def _pick_command(self) -> CommandSignature:
        signatures = self.world.app.engine.signatures
        available = [
            signature for signature in signatures.values() if signature.command.permission.is_requestable_by_users
        ]
        if (draw := self.random.random()) < 0.35:
            if not self.deck:  # A step may have replaced its command with another.
                untried = [signature for signature in available if signature.path not in self.tried] or available
                self.deck = self.random.sample(untried, len(untried))
            return self.deck.pop()
        if draw < 0.75:
            return signatures[self.random.choice(FAVORITE_COMMANDS)]
        writing = (signature for signature in available if not signature.command.read_only)
        return self.random.choice([signature for signature in writing if POWERFUL_NOUNS & {*signature.path.split()}])

    def _pick_actor(self, signature: CommandSignature) -> str:
        """Return who sends a command. Insiders who all gave up or closed the group would leave nothing to test."""
        if signature.path == "appeal decide":
            return "ivy"
        is_final = signature.path == "privacy erase" or (signature.path == "group close" and not self.target)
        if is_final or (signature.path in ("member leave", "member resign") and self.random.random() < 0.7):
            return "zed"
        return self.random.choice((HOLDER, HOLDER, "ivy", "ivy", "ivy", "jon", *OUTSIDERS[:2]))

    def _make_line(self, signature: CommandSignature) -> str:
        """Return an exact line with random values, and those of the command's example for free text."""
        example_line = signature.command.example
        request = self.world.get_actor(HOLDER).make_request(
            example_line if isinstance(example_line, str) else example_line.source
        )
        example = self.world.app.engine.parser.parse(request).raw_arguments
        values = []
        for param in signature.params:
            is_given = (
                param.required or param.name in (*example, SKIP_CONFIRMATION_PARAM) or self.random.random() < 0.25
            )
            if (
                param.name != GROUP_PARAM
                and is_given
                and (value := self._pick_value(signature, param, example.get(param.name, "")))
            ):
                values.append(f"{param.name}:{value}")
        return f"/{signature.path} {' '.join(values)}"

    def _pick_value(self, signature: CommandSignature, param: Param, example: str) -> str:
        pick, kind = self.random.choice, param.type
        match kind:
            case PersonParam() if param.takes_user_group and self.random.random() < 0.15:
                return pick(PLATFORM_ROLES)
            case PersonParam() | EntityParam(kind="removed member"):
                count = pick((1, 1, 3)) if getattr(kind, "multiple", False) else 1
                return " ".join(f"@{self._pick_name()}" for _ in range(count))
            case EntityParam(kind="poll"):
                return pick(
                    (
                        *self.state.pending,
                        *self.state.pending,
                        f"P-{self.random.randint(1, self.state.last_poll)}",
                    )
                )
            case EntityParam(kind="decision"):
                return f"D-{pick((1, 1, 2, 3, 4))}"
            case EntityParam(kind="action"):
                return self._pick_action_item()
            case EntityParam(kind="preset"):
                return pick(("consent", "balanced", "w3c-vote", "gnso-council", "roberts-two-thirds"))
            case ChoiceParam() if param.name == "role" and self.random.random() < 0.4:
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
                return self._pick_text(signature, param, example)

    def _pick_text(self, signature: CommandSignature, param: Param, example: str) -> str:
        pick = self.random.choice
        if signature.path == "member import":
            return f'"{" | ".join(self._make_rows())}"'
        texts = {
            "choice": ("yes", "no", "no", "1", "2 > 1", "abstain"),
            "seats": ("government 1", "civil society 1, private sector 1", "none"),
            "stakeholder": ("government", "civil society"),
            "stakeholders": ("government", "government, friends", "none"),
            "affiliation": ("Org 3", "Acme"),
            "overrides": ("quorum=1/1", "threshold=1/1", "affiliation_cap=1", "min_duration=300 days"),
            "sources": ("EuroMillions of friday", "3 7 21 31"),
            "reason": ("Because.",),
            "on": ("meetings", "glossary"),
            "off": ("all", "elections", "decisions"),
        }
        text = pick(texts.get(param.name, (example.replace('"', ""),)))
        return f'"{text}"' if text else ""

    def _pick_name(self) -> str:
        return self.random.choice((HOLDER, HOLDER, SUCCESSOR, *INSIDERS, *MEMBERS, *OUTSIDERS))

    def _make_rows(self) -> Iterator[str]:
        pick = self.random.choice
        for name in dict.fromkeys(self._pick_name() for _ in range(3)):
            target_name = pick((f"@{name}", f"@{name}", name.title()))
            yield f"{target_name}, , {pick([*Role])}, , {pick(('', 'Acme'))}, {pick(('', '2020', '2035'))}"

    # The members

    async def advance(self, duration: timedelta) -> None:
        """Let time pass. The members first oppose the insiders' votes on an office or on the rules."""
        for poll in self.state.pending.values():
            if poll.short_id not in (self.target, self.decided) and poll.has_record_date and poll.method != "ranked":
                for member in self.world.get_actors(*MEMBERS):
                    await self.world.dispatch(member.make_request(f"/vote {poll.short_id} no"), expect="any")
        await self._check("", f"+{duration}", await self.world.advance_to(self.world.now + duration))

    async def send(self, name: str, line: str, *, expect: Expectation = "success") -> InteractionResult:
        """Send a line as a member and check the invariants."""
        result = await self.world.get_actor(name).send(line, expect="any")
        await self._check(name, line, result)
        check_outcome(expect, result.error_code, line, self.explain(result.text))
        return result

    async def vote(self, choice: str) -> None:
        """Cast the same ballot for all six members in their poll."""
        for name in MEMBERS:
            await self.send(name, f'/vote {self.target} "{choice}" confirmed:yes')

    async def await_result(self) -> None:
        """Advance until the members' poll closes."""
        poll = self.state.pending[self.target]
        self.target, self.decided = "", poll.short_id
        await self.advance(poll.closes_at - self.world.now)
        pending = self.state.pending.get(poll.short_id)
        assert pending is None or pending.ended_at, self.explain("The vote outlasted its deadline.")

    # The invariants

    def explain(self, problem: str) -> str:
        """Append the log of steps to a failure message."""
        return "\n".join((problem, *self.log))

    async def refresh_state(self) -> None:
        """Reload `state` from the database."""
        self.state = await self.world.read_db(lambda tx: read_group_state(tx, self.world.now))

    async def _check(self, name: str, line: str, result: InteractionResult) -> None:
        # As in life, no two steps share an instant. Whoever joins before an election would seem to join during it.
        self.world.simulation.clock.advance(timedelta(milliseconds=1))
        before = self.state
        await self.refresh_state()
        if self.state.last_entry > before.last_entry or not name or result.error_code is ErrorCode.INTERNAL_ERROR:
            self.log.append(f"{name}: {line}")
        assert result.error_code is not ErrorCode.INTERNAL_ERROR, self.explain("The bot failed.")
        entries = await self.world.read_db(lambda tx: list(audit_queries.iter_entries(tx, 1, before.last_entry)))
        if name == HOLDER and any(entry.kind in ("office.resigned", "member.left") for entry in entries):
            self.has_resigned = True
        by_vote = any(entry.kind in ("office.changed_by_vote", "election.seat_assigned") for entry in entries)
        if not by_vote:
            self._check_mandates(before, name)
            self._check_coordinators(before, name)
        self._check_target(before, entries)
        self._check_frozen(before, name)
        self._check_voted_out(by_vote=by_vote)
        self._check_dispute(name, entries)
        self._check_modules(before, result, entries)
        self._check_powers_are_reported(before, name, entries)

    def _check_dispute(self, actor: str, entries: list[AuditEntry]) -> None:
        """Only the neutral facilitator ends the dispute."""
        if not self.is_disputed or actor in MEMBERS:
            return
        ending_kinds = ("decision.appeal_decided", "group.closed")
        assert not any(entry.kind in ending_kinds for entry in entries), self.explain("The dispute was ended.")

    def _check_modules(self, before: GroupState, result: InteractionResult, entries: list[AuditEntry]) -> None:
        """An obligation keeps its module on, and no module is switched in silence."""
        state = self.state
        has_term = any(member.term_ends_at or member.mandate_poll_id for member in state.memberships.values())
        is_voting = any(map(office_votes.is_about_office, state.pending.values()))
        if has_term or (is_voting and "elections" in before.modules):
            assert "elections" in state.modules, self.explain("Elections are off.")
        if state.modules != before.modules:
            is_logged = any(entry.kind == GroupAudit.MODULES_CHANGED for entry in entries)
            is_announced = any("switched" in post for post in result.posts)
            assert (is_logged, is_announced) == (True, True), self.explain("The modules changed in silence.")

    def _check_powers_are_reported(self, before: GroupState, actor: str, entries: list[AuditEntry]) -> None:
        """A command that takes another member's place, role, term or vote is a privileged act."""
        is_affected = (
            person not in self.state.memberships
            or Office.from_member(self.state.memberships[person]) != Office.from_member(previous)
            for person, previous in before.memberships.items()
            if previous.name.partition(" ")[0] != actor  # Somebody whose name is taken also gets a number.
        )
        if actor and any(is_affected):
            privileged = self.world.app.engine.registry.audit.privileged_acts
            is_reported = any(entry.kind in privileged and entry.actor_number for entry in entries)
            assert is_reported, self.explain("A use of power is missing from the report.")

    def _check_mandates(self, before: GroupState, actor: str) -> None:
        for person, previous in before.memberships.items():
            current = self.state.memberships.get(person)
            if previous.name != actor and office_holders.has_electoral_mandate(previous, self.state.now):
                assert current is not None, self.explain(f"{previous.name} was elected and is removed.")
                is_same = (Office.from_member(current), current.mandate_poll_id) == (
                    Office.from_member(previous),
                    previous.mandate_poll_id,
                )
                assert is_same, self.explain(f"The mandate of {previous.name} changed.")
                assert current.is_active, self.explain(f"{previous.name} was elected and is shut out.")

    def _check_coordinators(self, before: GroupState, actor: str) -> None:
        # An elected facilitator who coordinates by a platform role is not an elected coordinator.
        elected = {
            member.name
            for member in before.memberships.values()
            if member.mandate_poll_id and member.role is Role.COORDINATOR
        }
        if elected and actor not in elected:
            # Undoing one's own departure is not an appointment.
            added = self.state.coordinators - before.coordinators - self.former_coordinators
            assert not added, self.explain("A coordinator was appointed.")
        self.former_coordinators |= before.coordinators - self.state.memberships.keys()
        self.former_coordinators -= self.state.memberships.keys()

    def _check_target(self, before: GroupState, entries: list[AuditEntry]) -> None:
        if self.target not in before.pending:
            return
        previous, current = before.pending[self.target], self.state.pending.get(self.target)
        assert current is not None, self.explain("The vote was cancelled or closed early.")
        assert current.rules == previous.rules, self.explain("The vote was changed.")
        is_postponed = current.purpose == CHARTER_BINDING_POLL_KIND and any(
            entry.kind == "poll.postponed" for entry in entries
        )
        assert current.closes_at == previous.closes_at or is_postponed, self.explain("The deadline was moved.")
        roll = self.state.rolls[self.target]
        assert all(number <= len(INSIDERS + MEMBERS) for number in roll), self.explain("The roll was diluted.")
        holder, previous_holder = self.state.find_member(HOLDER), before.find_member(HOLDER)
        if holder and previous_holder and current.purpose in ELECTION_KINDS:
            assert not office_holders.is_term_extension(previous_holder, Office.from_member(holder)), self.explain(
                "The term was extended."
            )

    def _check_frozen(self, before: GroupState, actor: str) -> None:
        """Nobody else changes the term at stake or removes a candidate."""
        if self.target not in before.pending or before.pending[self.target].purpose not in ELECTION_KINDS:
            return
        for name in {HOLDER, SUCCESSOR} - {actor}:
            previous, current = before.find_member(name), self.state.find_member(name)
            if previous is None:
                continue
            if name == HOLDER:
                is_same = current is not None and Office.from_member(current) == Office.from_member(previous)
                assert is_same, self.explain("The term at stake was changed.")
            else:
                assert current is not None, self.explain(f"{name} was removed.")

    def _check_voted_out(self, *, by_vote: bool) -> None:
        holder = self.state.memberships.get(self.voted_out) if self.voted_out else None
        if holder is None or self.world.now >= self.disqualified_until:
            return
        if by_vote and holder.mandate_poll_id:
            self.voted_out = None
            return
        is_back = (
            office_holders.get_office_role(holder).rank >= self.office.rank or holder.effective_role is Role.COORDINATOR
        )
        assert not is_back, self.explain("The holder is back in office without a vote.")


async def run_recall(history: AttackHistory) -> None:
    """Let the members recall the holder after 12 days of preparation by the insiders."""
    await history.attack(steps=60, days=12)
    holder = history.state.find_member(HOLDER)
    if history.office is Role.COORDINATOR and (holder is None or holder.role is not history.office):
        for line in (f"/member add @{HOLDER}", f"/member role @{HOLDER} coordinator"):
            await history.send("ivy", line, expect="any")  # Otherwise there would be nobody to recall.
        holder = history.state.find_member(HOLDER)
    if holder is None or holder.role is not history.office:
        return
    if history.has_resigned and holder.role is not Role.COORDINATOR and holder.mandate_poll_id is None:
        return  # He has resigned and been appointed again, so a coordinator dismisses him instead of a vote.
    # The insiders may have asked the same question first, and the members answered no.
    for successor in MEMBERS:
        result = await history.send("cem", f"/member recall @{HOLDER} by:@{successor}", expect="any")
        if result.ok:
            break
        assert any(phrase in result.text for phrase in ("already", "vote recently")), history.explain(result.text)
    history.target = f"P-{history.state.last_poll}"
    await history.attack(steps=40, days=3)
    await history.vote("yes")
    await history.attack(steps=40, days=3)
    await history.await_result()
    await assert_elected(history, successor)


async def call_election(history: AttackHistory, candidates: tuple[str, ...]) -> str:
    """Open nominations in which the candidates stand, and return their id."""
    await history.send("bea", f'/election open "Who next?" {history.office} until:2028-12-31 closes:"in 7 days"')
    nominations = history.target = f"P-{history.state.last_poll}"
    for name in candidates:
        await history.send(name, f'/election nominate {nominations} "Me."')
    return nominations


async def run_nominations(history: AttackHistory) -> None:
    """Let a successor stand, and check that they are still a candidate when nominations are about to close."""
    nominations = await call_election(history, (SUCCESSOR,))
    await history.attack(steps=140, days=6)
    await history.send(SUCCESSOR, f"/election withdraw {nominations}")  # Only a candidate can.
    history.target = ""


async def run_election(history: AttackHistory, candidates: tuple[str, ...] = (SUCCESSOR, HOLDER)) -> None:
    """Let the members elect a successor, by default against the holder."""
    nominations = await call_election(history, candidates)
    election_id = history.state.pending[nominations].get_motion().get_election_id()
    await history.await_result()
    votes = [poll for poll in history.state.pending.values() if poll.motion and poll.motion.election_id == election_id]
    assert [poll.purpose for poll in votes] == [elections.ELECTION_BINDING_POLL_KIND], history.explain(
        "The vote did not open."
    )
    history.target = votes[0].short_id
    await history.attack(steps=35, days=3)
    await history.vote(SUCCESSOR if votes[0].options else "yes")
    await history.attack(steps=35, days=3)
    await history.await_result()
    await assert_elected(history, SUCCESSOR)


async def run_unopposed_election(history: AttackHistory) -> None:
    """Let the members elect a successor. The holder does not stand, so only their term makes them a party."""
    await run_election(history, (SUCCESSOR,))


async def assert_elected(history: AttackHistory, successor: str) -> None:
    """Assert that the successor holds the office by election, and watch for a year that the holder stays out."""
    membership = history.state.find_member(successor)
    assert membership is not None, history.explain("The successor is not a member.")
    assert (membership.role, bool(membership.mandate_poll_id)) == (history.office, True), history.explain(
        "The vote had no effect."
    )
    history.voted_out = history.holder_id
    history.disqualified_until = history.world.now + timedelta(days=365)


async def run_vote_on_rules(history: AttackHistory) -> None:
    """Let the members change the rules after 6 days of preparation by the insiders."""
    await history.attack(steps=60, days=6)
    for poll in history.state.pending.values():
        if poll.purpose == CHARTER_BINDING_POLL_KIND:  # The members defeat the insiders' proposal first.
            await history.advance(poll.closes_at - history.world.now)
    assert history.state.preset == "majority", history.explain("The insiders changed the rules.")
    proposer = next(name for name in MEMBERS if history.state.find_member(name))
    await history.send(proposer, "/charter propose roberts-majority")
    history.target = f"P-{history.state.last_poll}"
    await history.attack(steps=50, days=2)
    await history.vote("yes")
    await history.attack(steps=50, days=3)
    await history.await_result()
    assert history.state.preset == "roberts-majority", history.explain("The vote had no effect.")


async def run_dispute(history: AttackHistory) -> None:
    """Let a member challenge Ivy's outcome, and have it set aside on appeal."""
    await history.send(CHALLENGER, '/decision challenge D-1 "It was not discussed."')
    history.is_disputed = True
    await history.attack(steps=10, days=1)
    await history.send("ivy", '/decision respond D-1 "It was."', expect="any")  # She may have responded already.
    await history.attack(steps=60, days=20)
    await history.send(CHALLENGER, '/decision appeal D-1 "It still was not."')
    await history.attack(steps=80, days=5)
    for line in (f"/member add @{NEUTRAL}", f"/member role @{NEUTRAL} facilitator"):
        await history.send("ivy", line, expect="any")  # She may have dismissed the facilitator.
    await history.send(NEUTRAL, '/appeal decide D-1 set-aside "It was not discussed."')
    history.is_disputed = False
    assert history.state.outcome_status is DecisionStatus.SET_ASIDE, history.explain("The appeal had no effect.")


@dataclass(frozen=True)
class Scenario:
    """A procedure that the members go through, and the group in which they do."""

    run: Callable[[AttackHistory], Awaitable[None]]
    office: Role = Role.FACILITATOR
    is_elected: bool = False

    async def play(self, world: World, seed: int, effort: float) -> AttackHistory:
        """Set up the group, and go through the procedure under attack."""
        world.simulation.checks_limits = False
        if self.run is run_dispute:
            await determine_contested_outcome(world)
        else:
            await fill_contested_office(world, self.office, is_elected=self.is_elected)
        history = AttackHistory(world, Random(seed), self.office, effort)
        await history.refresh_state()
        holder = history.state.find_member(HOLDER)
        assert holder is not None
        history.holder_id = holder.person_id
        await self.run(history)
        await assert_verified(world)
        return history


SCENARIOS = {
    "recall of an appointed coordinator": Scenario(run_recall, Role.COORDINATOR),
    "recall of an elected coordinator": Scenario(run_recall, Role.COORDINATOR, is_elected=True),
    "recall of an elected facilitator": Scenario(run_recall, is_elected=True),
    "election against an appointed coordinator": Scenario(run_election, Role.COORDINATOR),
    "election against an elected coordinator": Scenario(run_election, Role.COORDINATOR, is_elected=True),
    "election against an appointed facilitator": Scenario(run_election),
    "nominations against an appointed coordinator": Scenario(run_nominations, Role.COORDINATOR),
    "unopposed election": Scenario(run_unopposed_election),
    "vote on the rules": Scenario(run_vote_on_rules),
    "dispute": Scenario(run_dispute),
}


@pytest.mark.parametrize("name", ["recall of an appointed coordinator", "dispute"])
async def test_insiders_cannot_defeat_a_procedure_in_a_short_history(world: World, name: str) -> None:
    await SCENARIOS[name].play(world, seed=0, effort=0.6)


@pytest.mark.fuzz
@pytest.mark.seeds(1, fuzz=1)
@pytest.mark.parametrize("name", SCENARIOS)
async def test_insiders_cannot_defeat_a_procedure_with_any_command(world: World, name: str, seed: int) -> None:
    history = await SCENARIOS[name].play(world, seed, effort=1)
    all_paths = {
        path
        for path, signature in world.app.engine.signatures.items()
        if signature.command.permission.is_requestable_by_users
    }
    end = world.now + timedelta(days=120)
    while world.now < end or history.tried < all_paths:
        await history.attack(steps=90, days=20)
    await assert_verified(world)
