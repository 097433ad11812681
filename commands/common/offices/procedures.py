"""The procedures that check somebody's power: which are pending, who is a party, and who staffed them.

These are states, like those of `storage.polls.office_votes`. `office_guards` enforces them, whichever
command asks for a change. A party keeps their standing unless they leave the group of their own accord.
"""

from __future__ import annotations

import json
from collections.abc import Collection, Iterable, Sequence
from datetime import datetime, timedelta
from typing import Final, TypeGuard

from bot.domain.members import MemberAccess, Role
from bot.errors import permission_denied_error
from bot.frozen import frozen
from bot.i18n import Code, Text
from bot.ids import ParticipantNumber, PersonId
from commands.common.context import Context
from storage import action_items, audit
from storage.audit import AuditEntry
from storage.audit_kinds import MemberAudit, OfficeAudit, RotationAudit, TurnAudit
from storage.decisions import appeals, decisions, standing
from storage.decisions.appeals import AppealCase, AppealStatus
from storage.decisions.decisions import Decision
from storage.members import memberships
from storage.members.memberships import Member
from storage.rotation import turns
from storage.rotation.turns import Turn
from storage.session import UnitOfWork

_STAFFING_AUDIT_KINDS: Final = (
    OfficeAudit.APPOINTED,
    MemberAudit.APPOINTED,
    MemberAudit.REINSTATED,
)
_ROTATION_AUDIT_KINDS: Final = (
    RotationAudit.CREATED,
    RotationAudit.EDITED,
    RotationAudit.RESUMED,
    RotationAudit.RESCHEDULED,
    RotationAudit.OPTED_IN,
    RotationAudit.OPTED_OUT,
    TurnAudit.DECLINED,
    TurnAudit.SWAPPED,
    TurnAudit.OVERRIDDEN,
)
"""The kinds of audit entry whose actor influences who facilitates in a rotation."""
_HANDOVER_AUDIT_KINDS: Final = (
    TurnAudit.STARTED,
    TurnAudit.ASSIGNED,
    TurnAudit.TAKEN_OVER,
    TurnAudit.SWAPPED,
    TurnAudit.OVERRIDDEN,
)
"""The kinds of audit entry that give somebody a turn."""
MAX_IDLE_PERIOD: Final = timedelta(days=30)
"""How long a dispute waits for its challenger if the rules set no deadline. They can still appeal afterwards."""


# Disputes


@frozen
class Dispute:
    """The pending challenges, appeals and mediation about one decision."""

    decision: Decision
    party_numbers: frozenset[ParticipantNumber]
    """The participants who determined, defended or contested the outcome."""
    mediator_numbers: frozenset[ParticipantNumber]

    def has_participant(self, participant: ParticipantNumber) -> bool:
        """Return whether a participant is a party or a mediator."""
        return participant in self.party_numbers or participant in self.mediator_numbers


def list_pending_disputes(tx: UnitOfWork, group_id: int, now: datetime) -> list[Dispute]:
    """List a group's disputes that await an answer, or in which somebody can still appeal, oldest first.

    If the rules set no deadline for an appeal, a dispute ends after `MAX_IDLE_PERIOD` without activity.
    """
    contested = decisions.list_with_unsettled_cases(tx, group_id)
    if not contested:
        return []
    all_cases = appeals.list_for_decisions(tx, [decision.id for decision in contested])
    supporters = appeals.list_supporter_numbers(tx, [case.id for case in all_cases])
    mediations = action_items.list_open_mediations(tx, group_id)
    disputes = []
    for decision in contested:
        cases = appeals.filter_current_cases([case for case in all_cases if case.decision_id == decision.id])
        if decision.is_in_force and any(_is_pending(decision, case, now) for case in cases):
            mediators = frozenset(
                number
                for item in mediations
                if item.mediated_decision_id == decision.id
                for number in item.assignee_numbers
            )
            disputes.append(Dispute(decision, list_parties(decision, cases, supporters), mediators))
    return disputes


def _is_pending(decision: Decision, case: AppealCase, now: datetime) -> bool:
    if case.is_settled:
        return False
    if case.state == AppealStatus.OPEN:
        return True
    if decision.appeal_until is None:
        return now < decision.changed_at + MAX_IDLE_PERIOD
    return now < decision.appeal_until or case.state == AppealStatus.GATHERING_SUPPORT


def list_parties(
    decision: Decision, cases: Sequence[AppealCase], supporters: Iterable[tuple[int, ParticipantNumber]]
) -> frozenset[ParticipantNumber]:
    """List who determined an outcome, contested it, supported an appeal or responded to a challenge.

    `supporters` are pairs of a case id and a participant number, and may include those of other decisions.
    """
    case_ids = {case.id for case in cases}
    numbers = {
        decision.declarer_number,
        *(case.appellant_number for case in cases),
        *(case.responder_number for case in cases if not case.level),
        *(number for case_id, number in supporters if case_id in case_ids),
    }
    return frozenset(number for number in numbers if number is not None)


# Standing


def is_voting_member(membership: MemberAccess | None) -> TypeGuard[MemberAccess]:
    """Return whether a caller is a member of the group and more than an observer."""
    return membership is not None and membership.effective_role.rank >= Role.MEMBER.rank


def can_contest_any(tx: UnitOfWork, group_id: int, person_id: PersonId | None) -> bool:
    """Return whether a person has standing in any of a group's decisions without being a voting member."""
    member = standing.find_membership_with_standing(tx, group_id, person_id)
    return member is not None and standing.can_contest(tx, member)


def get_party_membership(ctx: Context, decision: Decision) -> MemberAccess:
    """Return the membership with which the caller acts in a dispute, even if others have ended it.

    Raises:
        CommandError: The caller is not a voting member, and has no standing in this decision.
    """
    if is_voting_member(ctx.membership_or_none):
        return ctx.membership_or_none
    member = standing.find_membership_with_standing(ctx.tx, decision.group_id, ctx.person.id)
    if member is None or not standing.can_contest(ctx.tx, member, decision):
        text = Text(
            "Only members and the parties to {decision} can challenge or appeal it.",
            decision=Code(decision.short_id),
        )
        raise permission_denied_error(text)
    return member


# Staffing


@frozen
class StaffingHistory:
    """The audit entries that say when some procedures began, and who has been given a role since."""

    entries: Sequence[AuditEntry]
    facilitator_turns: Sequence[Turn]
    """The running turns that make their holders facilitators. They are loaded only if a rotation has changed."""

    @classmethod
    def load(cls, tx: UnitOfWork, group_id: int, subjects: Collection[str]) -> StaffingHistory:
        """Load the history since the first audit entry about any of these short ids."""
        kinds = (*_STAFFING_AUDIT_KINDS, *_ROTATION_AUDIT_KINDS, *_HANDOVER_AUDIT_KINDS)
        entries = audit.list_entries_since_first_about(tx, group_id, subjects, kinds)
        if not any(entry.kind in _ROTATION_AUDIT_KINDS for entry in entries):
            return cls(entries, ())
        running = turns.list_running(tx, group_id)
        return cls(entries, [turn for turn in running if turn.rotation.role == Role.FACILITATOR.value])

    def list_appointees(
        self, subjects: Collection[str], interested: Collection[ParticipantNumber], facilitators: Iterable[Member]
    ) -> set[ParticipantNumber]:
        """List the facilitators who owe their role to an interested participant since a procedure began.

        That includes the appointees of such appointees, and whoever got their turn after such a participant changed
        a rotation. It also includes anyone who was given a platform role or was appointed by an administrator,
        because no participant is logged for that. An elected facilitator owes their role to the members.

        Args:
            subjects: The short ids of the entity, whose first audit entry began the procedure.
            interested: The participant numbers of those who have a stake in it.
            facilitators: The members who can facilitate now.
        """
        appointees: set[ParticipantNumber] = set()
        affected_turn_ids: set[str] = set()
        has_begun = False
        is_rotation_affected = False
        for entry in self.entries:
            has_begun = has_begun or entry.subject in subjects
            if not has_begun:
                continue
            is_interested = entry.actor_number in interested or entry.actor_number in appointees
            if entry.kind in _ROTATION_AUDIT_KINDS:
                is_rotation_affected = is_rotation_affected or is_interested
            if entry.kind in _HANDOVER_AUDIT_KINDS and is_rotation_affected:
                # A swap also hands over the turn that is given in return.
                affected_turn_ids |= {entry.subject, json.loads(entry.body)["facts"].get("for", "")}
            if entry.kind in _STAFFING_AUDIT_KINDS:
                facts = json.loads(entry.body)["facts"]
                if "from" in facts:  # They could already facilitate.
                    continue
                if is_interested or entry.actor_number is None:
                    appointees.add(facts["participant"])
                elif entry.kind == OfficeAudit.APPOINTED:
                    appointees.discard(facts["participant"])

        def is_appointee(member: Member) -> bool:
            if member.role.rank < Role.FACILITATOR.rank and not member.mapped_role:
                return any(
                    turn.short_id in affected_turn_ids and turn.find_holder(member.participant_number)
                    for turn in self.facilitator_turns
                )
            is_elected = member.mandate_poll_id is not None and member.role.rank >= Role.FACILITATOR.rank
            return member.participant_number in appointees and not is_elected

        return {member.participant_number for member in facilitators if is_appointee(member)}

    def list_interested(
        self, decision: Decision, party_numbers: frozenset[ParticipantNumber], facilitators: Iterable[Member]
    ) -> frozenset[ParticipantNumber]:
        """List who has a stake in a dispute: its parties, the poll's proposer, and their appointees."""
        interested = party_numbers | {decision.poll.proposer_number}
        return interested | self.list_appointees(list_decision_subjects(decision), interested, facilitators)


def list_decision_subjects(decision: Decision) -> tuple[str, ...]:
    """List the short ids under which a decision's determination is logged. Several items can share one entry."""
    return decision.short_id, f"D-{decision.number}"


def list_interested_in_dispute(tx: UnitOfWork, dispute: Dispute) -> frozenset[ParticipantNumber]:
    """List the participant numbers of those who may neither staff nor end a dispute."""
    decision = dispute.decision
    history = StaffingHistory.load(tx, decision.group_id, list_decision_subjects(decision))
    facilitators = memberships.list_facilitators(tx, decision.group_id)
    return history.list_interested(decision, dispute.party_numbers, facilitators)
