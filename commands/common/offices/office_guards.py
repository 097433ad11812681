"""The checks that protect offices, and the votes and disputes about them.

What a vote gave, only a vote changes, and nobody staffs a procedure about themselves. The rules look at states (a
mandate, a pending vote or dispute, a disqualification) and not at commands, so imports, Undo and platform roles obey
them too. See "Offices and procedures" in docs/explanation/guarantees.md.
"""

from __future__ import annotations

from enum import Enum, auto
from functools import partial

from bot.blocks import Button
from bot.contracts.auth import AuthLevel
from bot.domain.members import SEAT_OFFER_ACCEPTANCE_PERIOD, GroupProfile, Role
from bot.errors import CommandError, permission_denied_error
from bot.framework.calls import button_for, by_number, unparsed
from bot.i18n import Code, LazyText, Text, join_or
from bot.ids import PersonId
from bot.rendering.role_labels import format_role, format_term_end
from commands.common.context import Context
from commands.common.offices import office_holders, procedures
from commands.common.offices.procedures import Dispute
from commands.common.offices.terms_of_office import Office
from commands.community.members.commands import ProposeRecall
from commands.governance.decisions.commands import ShowDecision
from commands.polls.commands.viewing import ShowPoll
from storage.account import delegations
from storage.members import disqualifications, memberships
from storage.members.memberships import Member
from storage.offices import elections
from storage.polls import binding_polls, office_votes, polls, voter_rolls
from storage.polls.office_votes import OfficeVote
from storage.polls.polls import Poll


class ChangeAuthority(Enum):
    """What entitles a change other than a vote, whose authority is the poll itself."""

    CALLER = auto()
    """A coordinator's power to appoint, or a member's power over their own membership."""
    ADMINISTRATOR = auto()
    """An administrator of the workspace, for a group that has no coordinator left."""
    TERM_END = auto()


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
        if office_holders.is_office(new_office):
            _require_qualified(ctx, member.person_id, new_office.role)
        return
    _require_no_mandate(ctx, member)
    if is_own and office_holders.is_term_extension(member, new_office):
        text = Text("You cannot extend your own term of office. Ask another coordinator, or hold an election.")
        raise permission_denied_error(text)
    if _is_reduction(member, new_office):
        _require_not_protected(ctx, member)
    if new_office.role.rank < min(member.role.rank, Role.FACILITATOR.rank):
        require_not_restaffing(ctx, member)
    if not is_own or office_holders.holds_office(member) or office_holders.is_office(new_office):
        require_not_frozen(ctx, member)
    if (
        authority is ChangeAuthority.CALLER
        and not is_own
        and (new_office.role is Role.OBSERVER or not new_office.can_vote)
    ):
        _require_no_nominations(ctx, member)
    if authority is ChangeAuthority.CALLER and (
        new_office.role.rank > member.role.rank or office_holders.is_term_extension(member, new_office)
    ):
        require_can_appoint(ctx, new_office.role, member)


def _is_reduction(member: Member, new_office: Office) -> bool:
    is_shorter = new_office.ends_at is not None and (
        member.term_ends_at is None or new_office.ends_at < member.term_ends_at
    )
    loses_office = member.role is Role.COORDINATOR and (new_office.role is not member.role or is_shorter)
    return loses_office or (member.can_vote and not new_office.can_vote)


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
            text, make_propose_coordinator_button(ctx.group, member), make_details_button(vote.poll)
        )
    if office_holders.has_elected_coordinator(ctx.tx, ctx.group.id):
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


def require_can_make_mapped_role_permanent(ctx: Context, member: Member) -> None:
    """Check that the office which a member has by a platform role would not replace one that a vote gave them.

    Raises:
        CommandError: It would.
    """
    if (
        office_holders.has_electoral_mandate(member, ctx.now)
        and office_holders.get_office_role(member) is not member.role
    ):
        text = Text(
            "{name} is the only coordinator, through this Slack or Discord role, and was elected as {role}."
            " That term cannot be changed without a vote, so the group needs another coordinator first.",
            name=member.name,
            role=format_role(member.role),
        )
        raise CommandError(text, buttons=(make_propose_coordinator_button(ctx.group),))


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
            raise CommandError(text, buttons=(make_details_button(poll),))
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
        raise CommandError(text, buttons=(make_details_button(vote.poll),))
    for poll in binding_polls.list_open_by_binding_kind(ctx.tx, ctx.group.id, polls.CHARTER_BINDING_POLL_KIND):
        text = Text(
            "Members are voting on the decision rules in {poll}. Please wait until the vote has concluded.",
            poll=Code(poll.short_id),
        )
        raise CommandError(text, buttons=(make_details_button(poll),))


def require_not_frozen(ctx: Context, member: Member) -> None:
    """Check that no pending vote is about this member or, if they coordinate, about the coordinators.

    Raises:
        CommandError: One is.
    """
    require_not_subject_of_vote(ctx, member)
    if office_holders.get_office_role(member) is Role.COORDINATOR and (vote := _find_vote_on_coordinators(ctx)):
        raise _make_frozen_error(member, vote)


def _require_no_mandate(ctx: Context, member: Member) -> None:
    if not office_holders.has_electoral_mandate(member, ctx.now):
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
    if office_holders.is_removable_only_by_vote(ctx, member):
        text = Text(
            "{name} is a coordinator, so their role can only be changed by a vote of the members.",
            name=member.name,
        )
        raise permission_denied_error(text, make_recall_button(member))


def _require_qualified(ctx: Context, person_id: PersonId, role: Role) -> None:
    own_end = disqualifications.find_end_time(ctx.tx, ctx.group.id, person_id, role, ctx.now)
    end = own_end or office_holders.find_end_after_erasure(ctx, person_id, role)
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
        office_holders.get_office_role(member) is Role.COORDINATOR
        for member in memberships.list_coordinators(ctx.tx, ctx.group.id)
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
        return CommandError(text, buttons=(make_details_button(vote.poll),))
    text = Text(
        "Members are voting in {poll} on whether {name} should hold office. Please wait until the vote has concluded.",
        name=member.name,
        poll=Code(vote.poll.short_id),
    )
    return CommandError(text, buttons=(make_details_button(vote.poll),))


def make_details_button(poll: Poll) -> Button:
    """Return the button that shows a poll."""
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
