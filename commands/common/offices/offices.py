"""The only code that writes a member's role, vote or term, and the rules that it enforces.

What a vote gave, only a vote changes, and nobody staffs a procedure about themselves. The rules look at states (a
mandate, a pending vote or dispute, a disqualification) and not at commands, so imports, Undo and platform roles obey
them too. See "Offices and procedures" in docs/explanation/guarantees.md.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta
from enum import Enum, auto
from functools import partial
from typing import Final

from bot.blocks import Button
from bot.contracts.auth import AuthLevel
from bot.domain.members import (
    SEAT_OFFER_ACCEPTANCE_PERIOD,
    TERM_RENEWAL_PERIOD,
    GroupProfile,
    GroupStatus,
    Role,
    get_effective_role,
)
from bot.errors import CommandError, permission_denied_error
from bot.framework.calls import button_for, by_number, unparsed
from bot.i18n import Code, LazyText, Text, join_or
from bot.ids import MembershipId, ParticipantNumber, PersonId
from bot.rendering.reply_json import serialize_text
from bot.rendering.role_labels import format_role, format_term_end
from commands.common.context import Context
from commands.common.offices import procedures, terms_of_office
from commands.common.offices.procedures import Dispute
from commands.common.offices.terms_of_office import Office
from commands.community.members.commands import ProposeRecall
from commands.governance.decisions.commands import ShowDecision
from commands.polls.commands import ShowPoll
from storage import audit
from storage.account import change_notices, delegations, delivery_log, erased_accounts, linking, notifications
from storage.audit_kinds import MemberAudit, OfficeAudit
from storage.engine import outbox
from storage.groups import groups
from storage.groups.modules import switch_modules
from storage.members import alternates, disqualifications, memberships
from storage.members.memberships import Member
from storage.offices import elections
from storage.polls import binding_polls, office_votes, polls, voter_rolls
from storage.polls.office_votes import OfficeVote
from storage.polls.polls import Poll
from storage.session import UnitOfWork

OFFICE_CHANGE_MESSAGE_KIND: Final = "office changes"
"""The channel message about changes of office. Its subject is the group, their number, and the first audit entries."""
PARTY_EXCLUDED_MESSAGE_KIND: Final = "party excluded"
"""The channel message that a party to a dispute was removed or demoted. Its subject is the group and the entry."""
MAX_CHANGES_PER_ANNOUNCEMENT: Final = 10
DISQUALIFICATION_PERIOD: Final = timedelta(days=365)
"""The shortest time for which a person who was voted out cannot be appointed again."""


class ChangeAuthority(Enum):
    """What entitles a change other than a vote, whose authority is the poll itself."""

    CALLER = auto()
    """A coordinator's power to appoint, or a member's power over their own membership."""
    ADMINISTRATOR = auto()
    """An administrator of the workspace, for a group that has no coordinator left."""
    TERM_END = auto()


# States


def get_office_role(member: Member) -> Role:
    """Return a member's role, or the higher one that a platform role gives them."""
    return get_effective_role(member.role, member.mapped_role)


def is_office(office: Office) -> bool:
    """Return whether a position is an office: facilitator, coordinator, or a seat with a term."""
    return office.role.rank > Role.MEMBER.rank or office.ends_at is not None


def holds_office(member: Member) -> bool:
    """Return whether a member holds an office in their own right, and not by a platform role."""
    return is_office(Office.from_member(member)) or member.mandate_poll_id is not None


def has_electoral_mandate(member: Member, now: datetime) -> bool:
    """Return whether a vote gave a member their office and its term still runs.

    A coordinator's mandate continues until the members choose a successor.
    """
    is_running = member.term_ends_at is None or now <= member.term_ends_at or member.role is Role.COORDINATOR
    return member.mandate_poll_id is not None and is_running


def has_elected_coordinator(tx: UnitOfWork, group_id: int) -> bool:
    """Return whether any coordinator of a group holds a mandate."""
    return any(member.mandate_poll_id for member in memberships.list_with_role(tx, group_id, Role.COORDINATOR))


def is_removable_only_by_vote(ctx: Context, member: Member) -> bool:
    """Return whether the caller needs a vote of the members to take away this member's office.

    That holds for everybody who was elected, and for all coordinators once the group's first poll has closed. An
    invitation that has not been accepted can still be corrected.
    """
    if member.ended_at or member.person_id == ctx.person.id:
        return False
    is_established = ctx.group.status is not GroupStatus.FORMING and not member.is_yet_to_join
    return has_electoral_mandate(member, ctx.now) or (is_established and get_office_role(member) is Role.COORDINATOR)


def is_disqualified(ctx: Context, person_id: PersonId, role: Role) -> bool:
    """Return whether only a vote can give a person this role, because of an earlier vote."""
    own = disqualifications.find_end_time(ctx.tx, ctx.group.id, person_id, role, ctx.now)
    return bool(own or _find_end_after_erasure(ctx, person_id, role))


def _find_end_after_erasure(ctx: Context, person_id: PersonId, role: Role) -> datetime | None:
    """Return when erased members' disqualification from a role ends, if this person once erased an account.

    Nothing says who an erased member was, so their disqualification applies to every such account.
    """
    end = disqualifications.find_end_time_for_erased_members(ctx.tx, ctx.group.id, role, ctx.now)
    return (
        end
        if end and erased_accounts.filter_erased_accounts(ctx.tx, linking.list_accounts(ctx.tx, person_id))
        else None
    )


def is_term_extension(member: Member, new_office: Office) -> bool:
    """Return whether a member would keep their role for longer."""
    if new_office.role is not member.role or member.term_ends_at is None:
        return False
    return new_office.ends_at is None or new_office.ends_at > member.term_ends_at


def _is_reduction(member: Member, new_office: Office) -> bool:
    is_shorter = new_office.ends_at is not None and (
        member.term_ends_at is None or new_office.ends_at < member.term_ends_at
    )
    loses_office = member.role is Role.COORDINATOR and (new_office.role is not member.role or is_shorter)
    return loses_office or (member.can_vote and not new_office.can_vote)


# Rules


def require_no_api_token(ctx: Context) -> None:
    """Check that the request does not come from an API token, before a membership is added, changed or ended.

    Such a change would outlast the token. The check is made where memberships change, so that it holds whatever a
    command declares. It does not apply to the result of a vote.

    Raises:
        CommandError: It comes from a token.
    """
    if ctx.auth_level <= AuthLevel.WRITE_TOKEN:
        raise permission_denied_error(
            Text("An API token cannot change a membership. Please use Slack, Discord or the website instead.")
        )


def require_can_change_office(
    ctx: Context,
    member: Member,
    new_office: Office,
    authority: ChangeAuthority = ChangeAuthority.CALLER,
) -> None:
    """Check that a member's role, vote or term can change to `new_office` without a vote.

    `authority` says what entitles the change. Members can always step down to a role from which they are
    not disqualified. An administrator can act only while the group has no coordinator.

    Raises:
        CommandError: The member has an electoral mandate, is protected against demotion, or is
            disqualified from the role; callers would extend their own term; a pending vote or
            call for nominations has frozen the office; `require_can_appoint` refuses a
            promotion or extension, or `require_not_restaffing` a demotion; or an administrator
            acts although there is a coordinator.
    """
    is_own = member.person_id == ctx.person.id
    if authority is ChangeAuthority.ADMINISTRATOR:
        _require_no_coordinator(ctx)
        _require_no_mandate(ctx, member)
        _require_qualified(ctx, member.person_id, new_office.role)
        return
    if is_own and new_office.role.rank < member.role.rank:
        if is_office(new_office):
            _require_qualified(ctx, member.person_id, new_office.role)
        return
    _require_no_mandate(ctx, member)
    if is_own and is_term_extension(member, new_office):
        text = Text("You cannot extend your own term of office. Ask another coordinator, or hold an election.")
        raise permission_denied_error(text)
    if _is_reduction(member, new_office):
        _require_not_protected(ctx, member)
    if new_office.role.rank < min(member.role.rank, Role.FACILITATOR.rank):
        require_not_restaffing(ctx, member)
    if not is_own or holds_office(member) or is_office(new_office):
        require_not_frozen(ctx, member)
    if (
        authority is ChangeAuthority.CALLER
        and not is_own
        and (new_office.role is Role.OBSERVER or not new_office.can_vote)
    ):
        _require_no_nominations(ctx, member)
    if authority is ChangeAuthority.CALLER and (
        new_office.role.rank > member.role.rank or is_term_extension(member, new_office)
    ):
        require_can_appoint(ctx, new_office.role, member)


def require_can_appoint(ctx: Context, role: Role, member: Member | None = None) -> None:
    """Check that a role can be given without a vote.

    Args:
        ctx: The caller, in the group.
        role: The role to be given.
        member: The person's current or last membership, or None if they never had one.

    Raises:
        CommandError: The person was voted out of that role, or the members choose the coordinators.
    """
    if member is not None:
        _require_qualified(ctx, member.person_id, role)
    if role is not Role.COORDINATOR:
        return
    if vote := _find_vote_on_coordinators(ctx):
        text = Text(
            "Members are voting on the coordinator role in {poll}. No one can be appointed until the vote"
            " has concluded.",
            poll=Code(vote.poll.short_id),
        )
        raise permission_denied_error(
            text, make_propose_coordinator_button(ctx.group, member), _make_details_button(vote.poll)
        )
    if has_elected_coordinator(ctx.tx, ctx.group.id):
        text = Text("This group elects its coordinators. Adding a coordinator or renewing a term requires a vote.")
        raise permission_denied_error(text, make_propose_coordinator_button(ctx.group, member))


def require_can_remove(ctx: Context, member: Member) -> None:
    """Check that the caller can end a membership, or let another account act for it.

    The caller's own membership always passes.

    Raises:
        CommandError: The member was elected, is a protected coordinator, or is refused by
            `require_not_in_office_vote` or `require_not_restaffing`.
    """
    if member.person_id == ctx.person.id:
        return
    _require_no_mandate(ctx, member)
    _require_not_protected(ctx, member)
    require_not_in_office_vote(ctx, member)
    require_not_restaffing(ctx, member)


def require_not_restaffing(ctx: Context, member: Member) -> None:
    """Check that the caller is not taking the role of a facilitator who could rule on the caller's own dispute.

    That includes a member who facilitates for a turn in a rotation.

    Raises:
        CommandError: The caller has a stake in a pending dispute, and the member has none.
    """
    caller = ctx.membership_or_none
    if caller is None or not member.can_facilitate or member.id == caller.id:
        return
    for dispute in procedures.list_pending_disputes(ctx.tx, member.group_id, ctx.now):
        interested = procedures.list_interested_in_dispute(ctx.tx, dispute)
        if caller.participant_number not in interested or member.participant_number in interested:
            continue
        others = [
            coordinator.name
            for coordinator in memberships.list_coordinators(ctx.tx, member.group_id)
            if coordinator.participant_number not in interested and coordinator.id != member.id
        ]
        text = Text(
            "{name} may have to rule on an appeal against {decision}, in which you have a stake. Wait until"
            " that dispute has ended, or propose another coordinator, who could make this change.",
            name=member.name,
            decision=Code(dispute.decision.short_id),
        )
        if others:
            text = Text(
                "{name} may have to rule on an appeal against {decision}, in which you have a stake. Until"
                " that dispute has ended, only {others} can make this change.",
                name=member.name,
                decision=Code(dispute.decision.short_id),
                others=join_or(*others),
            )
        raise permission_denied_error(text, _make_dispute_button(dispute))


def require_not_party(ctx: Context, member: Member) -> None:
    """Check that a member has no part in a pending vote on the rules or dispute, before others act in their place.

    Raises:
        CommandError: They have.
    """
    for poll in binding_polls.list_open_by_binding_kind(ctx.tx, member.group_id, polls.CHARTER_BINDING_POLL_KIND):
        if voter_rolls.find_by_number(ctx.tx, poll.id, member.participant_number):
            text = Text(
                "{name} has a vote on the decision rules in {poll}. Until it closes, no one else can make this"
                " change for them.",
                name=member.name,
                poll=Code(poll.short_id),
            )
            raise CommandError(text, buttons=(_make_details_button(poll),))
    for dispute in procedures.list_pending_disputes(ctx.tx, member.group_id, ctx.now):
        if dispute.has_participant(member.participant_number):
            text = Text(
                "{name} takes part in the dispute over {decision}. Until it has ended, no one else can make"
                " this change for them.",
                name=member.name,
                decision=Code(dispute.decision.short_id),
            )
            raise CommandError(text, buttons=(_make_dispute_button(dispute),))


def require_no_pending_dispute(ctx: Context) -> None:
    """Check that no outcome is under challenge or appeal, or can still be appealed by its challenger.

    Raises:
        CommandError: One is.
    """
    for dispute in procedures.list_pending_disputes(ctx.tx, ctx.group.id, ctx.now):
        text = Text(
            "The dispute over {decision} must end first. It ends when the challenger accepts the response, when"
            " a neutral facilitator gives the final ruling, or when the time to appeal has passed.",
            decision=Code(dispute.decision.short_id),
        )
        raise CommandError(text, buttons=(_make_dispute_button(dispute),))


def require_not_in_office_vote(ctx: Context, member: Member) -> None:
    """Check that a member is no candidate, subject, proposer or voter in a pending vote about an office.

    Raises:
        CommandError: They are, they have been offered a vacant seat, or an open call for
            nominations protects them.
    """
    require_not_frozen(ctx, member)
    for vote in office_votes.list_pending(ctx.tx, member.group_id):
        if member.participant_number == vote.poll.proposer_number or voter_rolls.find_by_number(
            ctx.tx, vote.poll.id, member.participant_number
        ):
            raise _make_frozen_error(member, vote)
    _require_no_nominations(ctx, member)


def _require_no_nominations(ctx: Context, member: Member) -> None:
    """Raise `CommandError` if nominations are open in an election in which the member would vote.

    Such an election has no roll yet, and any of its voters may still want to stand.
    """
    if not member.can_vote or member.role is Role.OBSERVER or member.is_pending_approval or member.is_yet_to_join:
        return
    for vote in office_votes.list_pending(ctx.tx, member.group_id):
        is_voter = (
            vote.poll.purpose == elections.NOMINATION_BINDING_POLL_KIND and member.joined_at <= vote.poll.opens_at
        )
        if is_voter and delegations.list_undelegated_accounts(ctx.tx, member.person_id):
            raise _make_frozen_error(member, vote)


def require_not_subject_of_vote(ctx: Context, member: Member) -> None:
    """Check that no pending vote or offer of a vacant seat is about this member.

    Raises:
        CommandError: One is.
    """
    for vote in office_votes.list_pending(ctx.tx, member.group_id):
        if member.participant_number in vote.affected_participant_numbers:
            raise _make_frozen_error(member, vote)
    if elections.has_vacancy_offer(ctx.tx, member.group_id, member.participant_number, ctx.now):
        text = Text(
            "{name} has been offered a vacant seat and has up to {days} days to respond. Please wait for"
            " their response.",
            days=SEAT_OFFER_ACCEPTANCE_PERIOD.days,
            name=member.name,
        )
        raise CommandError(text)


def require_no_pending_vote(ctx: Context) -> None:
    """Check that the members are not deciding about an office or about the rules.

    Raises:
        CommandError: They are.
    """
    for vote in office_votes.list_pending(ctx.tx, ctx.group.id):
        text = Text(
            "Members are voting in {poll} on who should hold an office. Please wait until the vote has concluded.",
            poll=Code(vote.poll.short_id),
        )
        raise CommandError(text, buttons=(_make_details_button(vote.poll),))
    for poll in binding_polls.list_open_by_binding_kind(ctx.tx, ctx.group.id, polls.CHARTER_BINDING_POLL_KIND):
        text = Text(
            "Members are voting on the decision rules in {poll}. Please wait until the vote has concluded.",
            poll=Code(poll.short_id),
        )
        raise CommandError(text, buttons=(_make_details_button(poll),))


def require_not_frozen(ctx: Context, member: Member) -> None:
    """Check that no pending vote is about this member or, if they coordinate, about the coordinators.

    Raises:
        CommandError: One is.
    """
    require_not_subject_of_vote(ctx, member)
    if get_office_role(member) is Role.COORDINATOR and (vote := _find_vote_on_coordinators(ctx)):
        raise _make_frozen_error(member, vote)


def _require_no_mandate(ctx: Context, member: Member) -> None:
    if not has_electoral_mandate(member, ctx.now):
        return
    is_own = member.person_id == ctx.person.id
    text: LazyText
    if member.term_ends_at is None:
        text = Text(
            "{name} was elected by the members, so their role can only be changed by a vote.",
            name=member.name,
        )
    elif is_own:
        text = Text(
            "You were elected to serve until {day}. Your term can only be changed by a vote.",
            day=format_term_end(member.term_ends_at),
        )
    else:
        day = format_term_end(member.term_ends_at)
        text = Text(
            "{name} was elected to serve until {day}. Their role or term can only be changed by a vote.",
            name=member.name,
            day=day,
        )
    if is_own:
        raise permission_denied_error(text)
    raise permission_denied_error(text, make_recall_button(member))


def _require_not_protected(ctx: Context, member: Member) -> None:
    if is_removable_only_by_vote(ctx, member):
        text = Text(
            "{name} is a coordinator, so their role can only be changed by a vote of the members.",
            name=member.name,
        )
        raise permission_denied_error(text, make_recall_button(member))


def _require_qualified(ctx: Context, person_id: PersonId, role: Role) -> None:
    own_end = disqualifications.find_end_time(ctx.tx, ctx.group.id, person_id, role, ctx.now)
    end = own_end or _find_end_after_erasure(ctx, person_id, role)
    if end is None:
        return
    member = memberships.find_latest_for_person(ctx.tx, ctx.group.id, person_id)
    assert member is not None, "only a current or former member is checked"
    if own_end:
        text = Text(
            "{name} was voted out of office or resigned from an elected office. Until {day}, they can"
            " only become a {role} through a vote.",
            name=member.name,
            day=format_term_end(end),
            role=format_role(role),
        )
    else:
        text = Text(
            "Until {day}, {name} can only become a {role} through a vote. A former office holder under"
            " this restriction erased their data, and Convenor cannot tell whether this is the same"
            " person.",
            name=member.name,
            day=format_term_end(end),
            role=format_role(role),
        )
    if role is Role.COORDINATOR:
        raise permission_denied_error(text, make_propose_coordinator_button(ctx.group, member))
    raise permission_denied_error(text)


def _require_no_coordinator(ctx: Context) -> None:
    if any(
        get_office_role(member) is Role.COORDINATOR for member in memberships.list_coordinators(ctx.tx, ctx.group.id)
    ):
        text = Text(
            "An administrator can appoint a coordinator only if the group has none. Instead, any member"
            " can propose a new coordinator for the group to vote on."
        )
        raise permission_denied_error(text, make_propose_coordinator_button(ctx.group))


def _find_vote_on_coordinators(ctx: Context) -> OfficeVote | None:
    pending = office_votes.list_pending(ctx.tx, ctx.group.id)
    return next((vote for vote in pending if vote.role is Role.COORDINATOR), None)


def _make_frozen_error(member: Member, vote: OfficeVote) -> CommandError:
    if member.participant_number not in vote.affected_participant_numbers:
        text = Text(
            "{name} takes part in {poll} (“{question}”). Please wait until the vote has concluded.",
            name=member.name,
            poll=Code(vote.poll.short_id),
            question=vote.poll.question,
        )
        return CommandError(text, buttons=(_make_details_button(vote.poll),))
    text = Text(
        "Members are voting in {poll} on whether {name} should hold office. Please wait until the vote has concluded.",
        name=member.name,
        poll=Code(vote.poll.short_id),
    )
    return CommandError(text, buttons=(_make_details_button(vote.poll),))


def _make_details_button(poll: Poll) -> Button:
    return button_for(Text("Details"), partial(ShowPoll, poll=unparsed(poll.key)), poll.group_id)


def _make_dispute_button(dispute: Dispute) -> Button:
    decision = dispute.decision
    return button_for(Text("Details"), partial(ShowDecision, decision=decision), decision.group_id)


def make_recall_button(member: Member) -> Button:
    """Return the button that opens the form for recalling a member."""
    return button_for(
        Text("Propose replacement"),
        partial(ProposeRecall, who=by_number(member.participant_number)),
        member.group_id,
        open_form=True,
    )


def make_propose_coordinator_button(group: GroupProfile, member: Member | None = None) -> Button:
    """Return the button that opens the form for proposing an additional coordinator."""
    nominee = by_number(member.participant_number) if member is not None and member.ended_at is None else None
    return button_for(Text("Propose coordinator"), partial(ProposeRecall, by=nominee), group.id, open_form=True)


# Changes


def change_office(
    ctx: Context,
    member: Member,
    new_office: Office,
    authority: ChangeAuthority | Poll = ChangeAuthority.CALLER,
) -> None:
    """Change a member's role, vote or term.

    A change on the caller's authority is logged and announced here. For any other the calling code logs the cause.

    Args:
        ctx: The caller, in the group.
        member: The membership as it is now.
        new_office: What it shall become.
        authority: What entitles the change. A poll gives a mandate; to take one away by a vote, use `vote_out`.

    Raises:
        CommandError: See `require_can_change_office`.
    """
    if isinstance(authority, Poll):
        disqualifications.lift_disqualification(ctx.tx, member.group_id, member.person_id, new_office.role.value)
        elections.clear_held_seats(ctx.tx, member.group_id, member.participant_number)
        _save_office(ctx, member, new_office, authority.id)
        return
    require_no_api_token(ctx)
    require_can_change_office(ctx, member, new_office, authority)
    _disqualify_resigned(ctx, member)
    _save_office(ctx, member, new_office, None)
    if member.person_id == ctx.person.id:  # The reply tells them.
        memberships.get_membership_row(ctx.tx, member.id).role_changed_at = None
    if authority is ChangeAuthority.CALLER:
        _log_change(ctx, _classify_change(ctx, member, new_office), member, new_office)


def _classify_change(ctx: Context, member: Member, new_office: Office) -> OfficeAudit | MemberAudit:
    if holds_office(member) and new_office.role.rank < member.role.rank:
        return OfficeAudit.RESIGNED if member.person_id == ctx.person.id else OfficeAudit.REMOVED
    if is_term_extension(member, new_office):
        return OfficeAudit.EXTENDED
    if is_office(new_office) and (new_office.role is not member.role or not holds_office(member)):
        return OfficeAudit.APPOINTED
    return OfficeAudit.CHANGED if is_office(new_office) else MemberAudit.ROLE_CHANGED


def vote_out(ctx: Context, member: Member, role: Role, until: datetime | None) -> bool:
    """Take an office away by a vote, and return whether the member still held it.

    They are disqualified even if they resigned or left before the result.

    Args:
        ctx: The caller, in the group.
        member: The member's current or last membership.
        role: The office.
        until: The end of the term that the vote decided, or None if it has none.
    """
    disqualify_member(ctx, member, role, until)
    was_mapped = member.mapped_role is role
    if was_mapped:
        _write_mapped_role(ctx, member, None)
    return end_term(ctx, member, role) or was_mapped


def end_term(ctx: Context, member: Member, role: Role) -> bool:
    """End a term because a vote has filled its seat, and return whether the member still held it.

    An ended membership loses the office too, or Undo could bring it back.
    """
    if member.role is not role or not holds_office(member):
        return False
    elections.clear_held_seats(ctx.tx, member.group_id, member.participant_number)
    _save_office(ctx, member, Office.after_term(member), None)
    return member.ended_at is None


def disqualify_member(ctx: Context, member: Member, role: Role, until: datetime | None) -> None:
    """Bar the appointment of a person whom the members rejected, until `until` and for a year at least."""
    end = ctx.now + DISQUALIFICATION_PERIOD
    disqualifications.add_disqualification(ctx.tx, member.id, role, max(end, until or end))


def _disqualify_resigned(ctx: Context, member: Member) -> None:
    """Disqualify an elected officer from their role until their term would have ended.

    This stops them from trading their term for a longer appointment.
    """
    if has_electoral_mandate(member, ctx.now) and member.term_ends_at and member.role.rank > Role.MEMBER.rank:
        disqualifications.add_disqualification(ctx.tx, member.id, member.role, member.term_ends_at)


def appoint_founder(tx: UnitOfWork, membership_id: MembershipId) -> None:
    """Make the first member of a new group its coordinator."""
    memberships.get_membership_row(tx, membership_id).role = Role.COORDINATOR


def end_membership(ctx: Context, member: Member, audit_seq: int, *, removed: bool = False) -> None:
    """End a membership, and announce it if an office ends with it. The entry `audit_seq` gives the cause."""
    _disqualify_resigned(ctx, member)
    memberships.end_membership(ctx.tx, member.id, ctx.now, removed=removed)
    if holds_office(member):
        announce_change(ctx, audit_seq)
    _announce_if_party(ctx, member, audit_seq)


def restore_membership(ctx: Context, member: Member, audit_seq: int) -> None:
    """Undo the end of a membership. `audit_seq` is the audit entry that says so.

    Raises:
        CommandError: Its office could not be given to this person now, or a vote on it has opened meanwhile.
    """
    assert member.ended_at is not None, "it has ended"
    require_no_api_token(ctx)
    if member.is_removed:
        require_can_appoint(ctx, member.role, member)
    if holds_office(member):
        for vote in office_votes.list_pending(ctx.tx, member.group_id):
            if (
                vote.role is member.role
                and vote.poll.opens_at >= member.ended_at
                and member.participant_number not in vote.affected_participant_numbers
            ):
                text = Text(
                    "Your previous role cannot be restored, because a vote on who should hold it opened after"
                    " you left. You can rejoin as an ordinary member."
                )
                raise CommandError(text, buttons=(_make_details_button(vote.poll),))
    if has_electoral_mandate(member, ctx.now):
        disqualifications.lift_disqualification(ctx.tx, member.group_id, member.person_id, member.role.value)
    memberships.restore_membership(ctx.tx, member.id)
    if member.term_ends_at or member.mandate_poll_id:
        switch_modules(ctx.tx, member.group_id, ctx.now, on=["elections"])
    if holds_office(member):
        announce_change(ctx, audit_seq)


def restore_term(ctx: Context, member: Member, before: Office, term_count: int) -> None:
    """Undo the release of a member whose term had ended.

    Raises:
        CommandError: See `require_can_change_office`.
    """
    change_office(ctx, member, before, ChangeAuthority.TERM_END)
    memberships.get_membership_row(ctx.tx, member.id).term_count = term_count


def require_can_reassign_membership(ctx: Context, member: Member, person_id: PersonId | None = None) -> None:
    """Check that a coordinator can choose who uses a membership, which counts as a removal and an appointment.

    `person_id` is the new holder, if they are known. Their earlier membership is checked for a disqualification.

    Raises:
        CommandError: `require_can_remove` or `require_not_party` refuses, or `require_can_appoint` refuses the role.
    """
    require_can_remove(ctx, member)
    if member.person_id != ctx.person.id:
        require_not_party(ctx, member)
    require_can_appoint(
        ctx,
        member.role,
        memberships.find_latest_for_person(ctx.tx, member.group_id, person_id) if person_id else None,
    )


def merge_offices(ctx: Context, ended: Member, kept: Member) -> None:
    """Give the remaining one of a person's two memberships the higher office, with its term and mandate."""
    if ended.role.rank > kept.role.rank or (ended.role is kept.role and has_electoral_mandate(ended, ctx.now)):
        elections.clear_held_seats(ctx.tx, ended.group_id, ended.participant_number)
        _save_office(ctx, kept, Office(ended.role, ended.term_ends_at, kept.can_vote), ended.mandate_poll_id)
        memberships.get_membership_row(ctx.tx, kept.id).term_count = ended.term_count


def _save_office(ctx: Context, member: Member, new: Office, mandate_poll_id: int | None) -> None:
    count = 0 if new.ends_at is None else terms_of_office.get_next_term_number(member, new.role)
    if new.ends_at and member.term_ends_at and member.role is new.role and mandate_poll_id is None:
        # A new date for a term that is far from its end is a correction, and not a further term.
        is_renewed = (
            member.term_ends_at <= ctx.now + TERM_RENEWAL_PERIOD
            and new.ends_at > member.term_ends_at + TERM_RENEWAL_PERIOD
        )
        count = count if is_renewed else member.term_count
    row = memberships.save_voter_history_and_get_row(ctx.tx, member.id, ctx.now)
    row.role = new.role
    row.can_vote = new.can_vote
    row.mandate_poll_id = mandate_poll_id
    row.term_ends_at = new.ends_at
    row.term_count = count
    if new.ends_at or mandate_poll_id:
        switch_modules(ctx.tx, member.group_id, ctx.now, on=["elections"])
    if member.term_ends_at or new.ends_at:
        terms_of_office.schedule_term_end_notice(ctx.tx, member.group_id, new.ends_at, ctx.now)
    if new != Office.from_member(member) or mandate_poll_id is not None:
        _notify_of_new_role(ctx, member)


def _notify_of_new_role(ctx: Context, member: Member) -> None:
    """Make the member's inbox state their role. Several changes before their next message become one notice."""
    memberships.get_membership_row(ctx.tx, member.id).role_changed_at = ctx.now
    delivery_log.schedule_notification_planning(ctx.tx, member.person_id, ctx.now)


# Offices by a platform role


def set_mapped_role(ctx: Context, member: Member, role: Role | None) -> bool:
    """Set the office that a member has by a platform role, and return whether they have it.

    A platform role appoints nobody whom a coordinator could not appoint.
    """
    mapped = member.mapped_role
    if role is mapped:
        return True
    is_gain = role is not None and (mapped is None or role.rank > mapped.rank)
    if role is not None and is_gain:
        try:
            require_can_appoint(ctx, role, member)
        except CommandError:
            return False
    _write_mapped_role(ctx, member, role)
    office = get_effective_role(member.role, role)
    if office is not get_office_role(member) and max(office.rank, get_office_role(member).rank) > Role.MEMBER.rank:
        _log_change(
            ctx,
            OfficeAudit.APPOINTED if is_gain else OfficeAudit.REMOVED,
            member,
            Office(office, can_vote=member.can_vote),
            actor=None,
        )
    return True


def require_can_make_mapped_role_permanent(ctx: Context, member: Member) -> None:
    """Check that the office which a member has by a platform role would not replace one that a vote gave them.

    Raises:
        CommandError: It would.
    """
    if has_electoral_mandate(member, ctx.now) and get_office_role(member) is not member.role:
        text = Text(
            "{name} is the only coordinator, through this Slack or Discord role, and was elected as {role}."
            " That term cannot be changed without a vote, so the group needs another coordinator first.",
            name=member.name,
            role=format_role(member.role),
        )
        raise CommandError(text, buttons=(make_propose_coordinator_button(ctx.group),))


def make_mapped_role_permanent(ctx: Context, member: Member) -> None:
    """Turn the office that a member has by a platform role into their own, for the rest of their term if they have one.

    Raises:
        CommandError: See `require_can_make_mapped_role_permanent`.
    """
    require_can_make_mapped_role_permanent(ctx, member)
    own = Office(get_office_role(member), member.term_ends_at, member.can_vote)
    _write_mapped_role(ctx, member, None)
    if own.role is not member.role:
        _save_office(ctx, member, own, None)
        _log_change(ctx, MemberAudit.ROLE_CHANGED, member, own, actor=None)


def _write_mapped_role(ctx: Context, member: Member, role: Role | None) -> None:
    row = memberships.get_membership_row(ctx.tx, member.id)
    row.mapped_role = role
    if get_effective_role(member.role, role) is not get_office_role(member):
        _notify_of_new_role(ctx, member)
    if (
        member.temporary_role is not None
        and member.temporary_role is member.mapped_role
        and member.temporary_role_until is None
    ):
        row.temporary_role = None


# The audit log and the channel


def make_previous_office_facts(member: Member) -> dict[str, str]:
    """Return the fact that an appointee could already facilitate, which keeps them neutral, or else no fact."""
    role = get_office_role(member)
    return {"from": role.value} if role.rank >= Role.FACILITATOR.rank else {}


def _log_change(
    ctx: Context,
    kind: OfficeAudit | MemberAudit,
    member: Member,
    new: Office,
    actor: audit.Actor = audit.CALLER_AS_ACTOR,
) -> None:
    facts = {"participant": member.participant_number, **new.audit_facts}
    if kind == OfficeAudit.APPOINTED:
        facts |= make_previous_office_facts(member)
    if new.can_vote is not member.can_vote:
        facts["votes"] = "yes" if new.can_vote else "no"
    audit_seq = audit.log_event(
        ctx, kind, audit.AuditSubject(member.group_id, f"#{member.participant_number}"), facts, actor=actor
    )
    if kind != MemberAudit.ROLE_CHANGED:
        announce_change(ctx, audit_seq)
    if new.role is Role.OBSERVER:
        _announce_if_party(ctx, member, audit_seq)
    had_vote = member.can_vote and member.role is not Role.OBSERVER
    has_vote = new.can_vote and new.role is not Role.OBSERVER
    if has_vote and not had_vote:
        _notify_of_gained_vote(ctx, member, audit_seq)
    elif had_vote and not has_vote:
        _notify_of_lost_vote(ctx, member, audit_seq)


def _notify_of_gained_vote(ctx: Context, member: Member, audit_seq: int) -> None:
    """Tell the person whose alternate a member is."""
    if arrangement := alternates.find_accepted_by_alternate(ctx.tx, member.id):
        text = Text("Your alternate now has a vote of their own, so they cannot vote for you in new polls.")
        _notify_participants(ctx, [arrangement.member.number], text, audit_seq)


def _notify_of_lost_vote(ctx: Context, member: Member, audit_seq: int) -> None:
    """Tell those whose proxies a member holds, and the member's own alternate or proxy."""
    if held := alternates.list_held_proxies(ctx.tx, member.id, ctx.now):
        text = Text("The holder of your proxy no longer has a vote, so they cannot vote for you in new polls.")
        _notify_participants(ctx, [proxy.member.number for proxy in held], text, audit_seq)
    if arrangement := alternates.find_accepted_for_member(ctx.tx, member.id, ctx.now):
        text = Text("A member whom you represent no longer has a vote, so you cannot vote for them in new polls.")
        _notify_participants(ctx, [arrangement.stand_in.number], text, audit_seq)


def _notify_participants(ctx: Context, numbers: Sequence[ParticipantNumber], text: Text, audit_seq: int) -> None:
    person_ids = notifications.list_person_ids_for_participants(ctx.tx, ctx.group.id, numbers)
    change_notices.add_change_notice(ctx, audit_seq, ctx.group.name, person_ids, headline=serialize_text(text))


def _announce_if_party(ctx: Context, member: Member, audit_seq: int) -> None:
    """Tell the group's channels if the caller has removed or demoted somebody else who takes part in a dispute."""
    if ctx.membership_or_none is None or member.person_id == ctx.person.id:
        return
    disputes = procedures.list_pending_disputes(ctx.tx, member.group_id, ctx.now)
    if any(dispute.has_participant(member.participant_number) for dispute in disputes):
        for address in groups.list_channel_addresses(ctx.tx, member.group_id):
            subject = f"{member.group_id}/{audit_seq}"
            outbox.enqueue_message(ctx.tx, PARTY_EXCLUDED_MESSAGE_KIND, subject, address, ctx.now)


def announce_change(ctx: Context, audit_seq: int) -> None:
    """Tell the group's channels of the change of office in an audit entry.

    Changes that are committed together, such as those of an import, share one message.
    """
    tx = ctx.tx
    group_id = ctx.group.id
    key = announce_change, group_id
    tx.batch_state.setdefault(key, []).append(audit_seq)
    tx.defer_call(key, lambda: _enqueue_announcement(tx, group_id, tx.batch_state.pop(key, ()), ctx.now))


def extend_announcement(ctx: Context, held: Sequence[int], not_before: datetime) -> tuple[int, ...]:
    """Add this transaction's changes of office to an announcement that is being held, and set its time.

    This lets a command that runs in several transactions post one message, which a crash delays but does not lose.

    Args:
        ctx: The context of the current transaction.
        held: The result of the previous call, or nothing for the first.
        not_before: When to post the announcement, unless it is extended again.

    Returns:
        The numbers of all audit entries in the announcement.
    """
    tx = ctx.tx
    group_id = ctx.group.id
    added = tx.batch_state.pop((announce_change, group_id), ())
    if held and not outbox.delete_untried_messages(
        tx, OFFICE_CHANGE_MESSAGE_KIND, _make_announcement_subject(group_id, held)
    ):
        held = ()  # It has been posted already.
    entries = (*held, *added)
    _enqueue_announcement(tx, group_id, entries, not_before)
    return entries


def _make_announcement_subject(group_id: int, entries: Sequence[int]) -> str:
    return "/".join(map(str, (group_id, len(entries), *entries[:MAX_CHANGES_PER_ANNOUNCEMENT])))


def _enqueue_announcement(tx: UnitOfWork, group_id: int, entries: Sequence[int], not_before: datetime) -> None:
    if not entries:
        return
    subject = _make_announcement_subject(group_id, entries)
    for address in groups.list_channel_addresses(tx, group_id):
        outbox.enqueue_message(tx, OFFICE_CHANGE_MESSAGE_KIND, subject, address, not_before)


def is_workspace_administrator(ctx: Context) -> bool:
    """Return whether the caller administers a workspace in which the group has a channel.

    Anybody can administer a workspace of their own, and name one of their groups from there.
    """
    if not ctx.request.platform_info.is_admin or ctx.group_or_none is None:
        return False
    channels = groups.list_channel_addresses(ctx.tx, ctx.group.id)
    return any(channel.is_in_workspace_of(ctx.request.channel) for channel in channels)
