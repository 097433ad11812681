"""The only code that writes a member's role, vote or term, and the rules that it enforces.

What a vote gave, only a vote changes. The rules look at states (a mandate, a pending vote, a disqualification) and not
at commands, so imports, Undo and platform roles obey them too. See "Offices" in docs/guarantees.md.
"""

from __future__ import annotations

from datetime import datetime, timedelta
from enum import Enum, auto
from typing import Final, Protocol

from bot.blocks import Button, make_button
from bot.errors import CommandError, permission_denied
from bot.i18n import Code, LazyText, Text
from bot.models.members import Group, GroupStatus, Person, Role, higher
from bot.rendering.role_labels import format_role, term_day
from storage import audit, elections
from storage.account import delegations, erased_accounts, linking
from storage.db.session import Session
from storage.engine import outbox
from storage.groups import groups
from storage.members import disqualifications, memberships, terms_of_office
from storage.members.memberships import Member
from storage.members.terms_of_office import Office
from storage.polls import office_votes, voter_rolls
from storage.polls.office_votes import OfficeVote
from storage.polls.polls import PollBase

APPOINTED, EXTENDED, CHANGED = "office.appointed", "office.extended", "office.changed"
REMOVED, RESIGNED = "office.removed", "office.resigned"
"""Kinds of audit entries."""
ANNOUNCEMENT: Final = "office changes"
"""The channel message about changes of office. Its subject is the group, their number, and the first audit entries."""
MAX_ANNOUNCED: Final = 10
DISQUALIFICATION_PERIOD: Final = timedelta(days=365)
"""The shortest time for which a person who was voted out cannot be appointed again."""


class Authority(Enum):
    """What entitles a change other than a vote, whose authority is the poll itself."""

    CALLER = auto()
    """A coordinator's power to appoint, or a member's power over their own membership."""
    ADMINISTRATOR = auto()
    """An administrator of the workspace, for a group that has no coordinator left."""
    TERM_END = auto()


class Caller(audit.CallLike, Protocol):
    """The part of a `CommandContext` that this module uses."""

    @property
    def group(self) -> Group:
        """The group in which the command runs."""

    @property
    def person(self) -> Person:
        """The caller."""


# States


def get_office(seat: Member) -> Role:
    """Return a member's role, or the higher one that a platform role gives them."""
    return higher(seat.role, Role(seat.mapped_role) if seat.mapped_role else None)


def is_office(position: Office) -> bool:
    """Return whether a position is an office: facilitator, coordinator, or a seat with a term."""
    return position.role.rank > Role.MEMBER.rank or position.until is not None


def holds_office(seat: Member) -> bool:
    """Return whether a member holds an office in their own right, and not by a platform role."""
    return is_office(Office.of(seat)) or seat.mandate_poll_id is not None


def has_mandate(seat: Member, now: datetime) -> bool:
    """Return whether a vote gave a member their office and its term still runs.

    A coordinator's mandate continues until the members choose a successor.
    """
    is_running = seat.term_until is None or now <= seat.term_until or seat.role is Role.COORDINATOR
    return seat.mandate_poll_id is not None and is_running


def has_elected_coordinator(session: Session, group_id: int) -> bool:
    """Return whether any coordinator of a group holds a mandate."""
    return any(
        member.mandate_poll_id for member in memberships.with_role(session, group_id, Role.COORDINATOR.value)
    )


def is_protected(ctx: Caller, seat: Member) -> bool:
    """Return whether the caller needs a vote of the members to take away this member's office.

    That holds for everybody who was elected, and for all coordinators once the group's first poll has closed. An
    invitation that has not been accepted can still be corrected.
    """
    if seat.until or seat.person_id == ctx.person.id:
        return False
    is_established = ctx.group.stage is not GroupStatus.FORMING and not seat.expected
    return has_mandate(seat, ctx.now) or (is_established and get_office(seat) is Role.COORDINATOR)


def is_disqualified(ctx: Caller, person_id: int, role: Role) -> bool:
    """Return whether only a vote can give a person this role, because of an earlier vote."""
    own = disqualifications.find_end(ctx.tx, ctx.group.id, person_id, role, ctx.now)
    return bool(own or _find_end_after_erasure(ctx, person_id, role))


def _find_end_after_erasure(ctx: Caller, person_id: int, role: Role) -> datetime | None:
    """Nothing says who an erased member was, so their disqualification applies to every account that was erased."""
    end = disqualifications.find_end_for_erased(ctx.tx, ctx.group.id, role, ctx.now)
    return end if end and erased_accounts.among(ctx.tx, linking.list_accounts(ctx.tx, person_id)) else None


def is_extension(seat: Member, wanted: Office) -> bool:
    """Return whether a member would keep their role for longer."""
    if wanted.role is not seat.role or seat.term_until is None:
        return False
    return wanted.until is None or wanted.until > seat.term_until


def _is_reduction(seat: Member, wanted: Office) -> bool:
    is_shorter = wanted.until is not None and (seat.term_until is None or wanted.until < seat.term_until)
    loses_office = seat.role is Role.COORDINATOR and (wanted.role is not seat.role or is_shorter)
    return loses_office or (seat.votes and not wanted.votes)


# Rules


def require_can_change(
    ctx: Caller, seat: Member, wanted: Office, authority: Authority = Authority.CALLER
) -> None:
    """Check that a member's role, vote or term can change without a vote.

    Raises:
        CommandError: Only a vote can make the change, or a pending vote has frozen the office.
    """
    is_own = seat.person_id == ctx.person.id
    if authority is Authority.ADMINISTRATOR:
        _require_no_coordinator(ctx)
        _require_no_mandate(ctx, seat)
        _require_qualified(ctx, seat.person_id, wanted.role)
        return
    if is_own and wanted.role.rank < seat.role.rank:
        if is_office(wanted):
            _require_qualified(ctx, seat.person_id, wanted.role)
        return
    _require_no_mandate(ctx, seat)
    if is_own and is_extension(seat, wanted):
        text = Text("Nobody can extend their own term. Ask another coordinator, or hold an election.")
        raise permission_denied(text, make_button(Text("New election"), "election open", seat.group_id))
    if _is_reduction(seat, wanted):
        _require_not_protected(ctx, seat)
    if not is_own or holds_office(seat) or is_office(wanted):
        _require_not_frozen(ctx, seat)
    if authority is Authority.CALLER and not is_own and (wanted.role is Role.OBSERVER or not wanted.votes):
        _require_no_nominations(ctx, seat)
    if authority is Authority.CALLER and (wanted.role.rank > seat.role.rank or is_extension(seat, wanted)):
        require_can_appoint(ctx, wanted.role, seat)


def require_can_appoint(ctx: Caller, role: Role, seat: Member | None = None) -> None:
    """Check that a role can be given without a vote.

    Args:
        ctx: The caller, in the group.
        role: The role to be given.
        member: The person's current or last membership, or None if they never had one.

    Raises:
        CommandError: The person was voted out of that role, or the members choose the coordinators.
    """
    if seat is not None:
        _require_qualified(ctx, seat.person_id, role)
    if role is not Role.COORDINATOR:
        return
    if vote := _find_vote_on_coordinators(ctx):
        text = Text(
            "Members are deciding who coordinates in {poll}. Nobody can be appointed until that is over.",
            poll=Code(vote.poll.short),
        )
        raise permission_denied(text, make_proposal_button(ctx.group, seat), _make_details_button(vote))
    if has_elected_coordinator(ctx.tx, ctx.group.id):
        text = Text("Members elect the coordinators of this group. Only a vote can add one or renew a term.")
        raise permission_denied(text, make_proposal_button(ctx.group, seat))


def require_can_remove(ctx: Caller, seat: Member) -> None:
    """Check that the caller can end somebody else's membership, or let another account act for it.

    Raises:
        CommandError: The member was elected, is a coordinator, or takes part in a pending vote about an office.
    """
    if seat.person_id == ctx.person.id:
        return
    _require_no_mandate(ctx, seat)
    _require_not_protected(ctx, seat)
    require_not_involved(ctx, seat)


def require_not_involved(ctx: Caller, seat: Member) -> None:
    """Check that a member is no candidate, subject, proposer or voter in a pending vote about an office.

    Raises:
        CommandError: They are, or they have been offered a vacant seat.
    """
    _require_not_frozen(ctx, seat)
    for vote in office_votes.list_pending(ctx.tx, seat.group_id):
        if seat.number == vote.poll.opener or voter_rolls.by_number(ctx.tx, vote.poll.id, seat.number):
            raise _make_frozen_error(seat, vote)
    _require_no_nominations(ctx, seat)


def _require_no_nominations(ctx: Caller, seat: Member) -> None:
    """Protect the voters of an election that has no roll yet. Any of them may still want to stand."""
    if not seat.votes or seat.role is Role.OBSERVER or seat.pending or seat.expected:
        return
    for vote in office_votes.list_pending(ctx.tx, seat.group_id):
        is_voter = vote.poll.purpose == elections.CALL and seat.since <= vote.poll.opens_at
        if is_voter and delegations.list_own_accounts(ctx.tx, seat.person_id):
            raise _make_frozen_error(seat, vote)


def require_not_party(ctx: Caller, seat: Member) -> None:
    """Check that no pending vote or offer of a vacant seat is about this member.

    Raises:
        CommandError: One is.
    """
    for vote in office_votes.list_pending(ctx.tx, seat.group_id):
        if seat.number in vote.parties:
            raise _make_frozen_error(seat, vote)
    if elections.has_offer(ctx.tx, seat.group_id, seat.number, ctx.now):
        text = Text(
            "{name} has been offered a vacant seat. Wait for their answer, which takes 14 days at most.",
            name=seat.name,
        )
        raise CommandError(text)


def require_no_pending_vote(ctx: Caller) -> None:
    """Check that the members are not deciding about an office.

    Raises:
        CommandError: They are.
    """
    for vote in office_votes.list_pending(ctx.tx, ctx.group.id):
        text = Text(
            "Members are deciding about an office in {poll}. Wait until that is over.",
            poll=Code(vote.poll.short),
        )
        raise CommandError(text, buttons=(_make_details_button(vote),))


def _require_not_frozen(ctx: Caller, seat: Member) -> None:
    require_not_party(ctx, seat)
    if get_office(seat) is Role.COORDINATOR and (vote := _find_vote_on_coordinators(ctx)):
        raise _make_frozen_error(seat, vote)


def _require_no_mandate(ctx: Caller, seat: Member) -> None:
    if not has_mandate(seat, ctx.now):
        return
    is_own = seat.person_id == ctx.person.id
    text: LazyText
    if seat.term_until is None:
        text = Text("The members elected {name}. Only a vote can change that.", name=seat.name)
    elif is_own:
        text = Text(
            "You were elected until {day}. Only a vote can change that.", day=term_day(seat.term_until)
        )
    else:
        day = term_day(seat.term_until)
        text = Text("{name} was elected until {day}. Only a vote can change that.", name=seat.name, day=day)
    new_election = make_button(Text("New election"), "election open", seat.group_id)
    raise permission_denied(text, new_election if is_own else make_recall_button(seat))


def _require_not_protected(ctx: Caller, seat: Member) -> None:
    if is_protected(ctx, seat):
        text = Text("{name} is a coordinator. Only the members can change that, by a vote.", name=seat.name)
        raise permission_denied(text, make_recall_button(seat))


def _require_qualified(ctx: Caller, person_id: int, role: Role) -> None:
    own_end = disqualifications.find_end(ctx.tx, ctx.group.id, person_id, role, ctx.now)
    end = own_end or _find_end_after_erasure(ctx, person_id, role)
    if end is None:
        return
    member = memberships.find_latest(ctx.tx, ctx.group.id, person_id)
    assert member is not None, "only a current or former member is checked"
    if own_end:
        text = Text(
            "{name} lost an office by a vote or resigned from an elected one."
            " Until {day}, only a vote can make them {role}.",
            name=member.name,
            day=term_day(end),
            role=format_role(role),
        )
    else:
        text = Text(
            "A former office holder has erased their data, and Convenor cannot rule out that this is {name}."
            " Until {day}, only a vote can make them {role}.",
            name=member.name,
            day=term_day(end),
            role=format_role(role),
        )
    new_election = make_button(Text("New election"), "election open", member.group_id)
    raise permission_denied(
        text, make_proposal_button(ctx.group, member) if role is Role.COORDINATOR else new_election
    )


def _require_no_coordinator(ctx: Caller) -> None:
    if any(
        get_office(member) is Role.COORDINATOR
        for member in memberships.list_coordinators(ctx.tx, ctx.group.id)
    ):
        text = Text(
            "An administrator can appoint a coordinator only if none is left. Any member can ask for a vote."
        )
        raise permission_denied(text, make_proposal_button(ctx.group))


def _find_vote_on_coordinators(ctx: Caller) -> OfficeVote | None:
    pending = office_votes.list_pending(ctx.tx, ctx.group.id)
    return next((vote for vote in pending if vote.role is Role.COORDINATOR), None)


def _make_frozen_error(seat: Member, vote: OfficeVote) -> CommandError:
    text = Text(
        "{name} takes part in {poll}, where members decide who has a role. Wait until that is over.",
        name=seat.name,
        poll=Code(vote.poll.short),
    )
    return CommandError(text, buttons=(_make_details_button(vote),))


def _make_details_button(vote: OfficeVote) -> Button:
    return make_button(Text("Details"), "poll show", vote.poll.group_id, poll=vote.poll.key)


def make_recall_button(seat: Member) -> Button:
    """Return the button that opens the form for recalling a member."""
    return Button(Text("Ask members"), "member replace", (*seat.mark, ("window", "yes")))


def make_proposal_button(group: Group, seat: Member | None = None) -> Button:
    """Return the button that opens the form for proposing an additional coordinator."""
    nominee = {"by": f"#{seat.number}"} if seat is not None and seat.until is None else {}
    return make_button(Text("Ask members"), "member replace", group.id, **nominee, window="yes")


# Changes


def change_office(
    ctx: Caller, seat: Member, wanted: Office, authority: Authority | PollBase = Authority.CALLER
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
    if isinstance(authority, PollBase):
        disqualifications.lift(ctx.tx, seat.group_id, seat.person_id, wanted.role.value)
        elections.settle_place(ctx.tx, seat.group_id, seat.number)
        _write(ctx, seat, wanted, authority.id)
        return
    require_can_change(ctx, seat, wanted, authority)
    _disqualify_resigned(ctx, seat)
    _write(ctx, seat, wanted, None)
    if authority is Authority.CALLER:
        _log(ctx, _classify_change(ctx, seat, wanted), seat, wanted)


def _classify_change(ctx: Caller, seat: Member, wanted: Office) -> str:
    if holds_office(seat) and wanted.role.rank < seat.role.rank:
        return RESIGNED if seat.person_id == ctx.person.id else REMOVED
    if is_extension(seat, wanted):
        return EXTENDED
    if is_office(wanted) and (wanted.role is not seat.role or not holds_office(seat)):
        return APPOINTED
    return CHANGED if is_office(wanted) else "member.role"


def vote_out(ctx: Caller, seat: Member, role: Role, until: datetime | None) -> bool:
    """Take an office away by a vote, and return whether the member still held it.

    They are disqualified even if they resigned or left before the result.

    Args:
        ctx: The caller, in the group.
        member: The member's current or last membership.
        role: The office.
        until: The end of the term that the vote decided, or None if it has none.
    """
    disqualify(ctx, seat, role, until)
    was_mapped = seat.mapped_role == role.value
    if was_mapped:
        _write_mapped_role(ctx, seat, None)
    return end_term(ctx, seat, role) or was_mapped


def end_term(ctx: Caller, seat: Member, role: Role) -> bool:
    """End a term because a vote has filled its seat, and return whether the member still held it.

    An ended membership loses the office too, or Undo could bring it back.
    """
    if seat.role is not role or not holds_office(seat):
        return False
    elections.settle_place(ctx.tx, seat.group_id, seat.number)
    _write(ctx, seat, Office.after_term(seat), None)
    return seat.until is None


def disqualify(ctx: Caller, seat: Member, role: Role, until: datetime | None) -> None:
    """Bar the appointment of a person whom the members rejected, until `until` and for a year at least."""
    end = ctx.now + DISQUALIFICATION_PERIOD
    disqualifications.add(ctx.tx, seat.id, role, max(end, until or end))


def _disqualify_resigned(ctx: Caller, seat: Member) -> None:
    """Stop an elected officer from trading their term for a longer appointment."""
    if has_mandate(seat, ctx.now) and seat.term_until and seat.role.rank > Role.MEMBER.rank:
        disqualifications.add(ctx.tx, seat.id, seat.role, seat.term_until)


def appoint_founder(session: Session, seat_id: int) -> None:
    """Make the first member of a new group its coordinator."""
    memberships.get_row(session, seat_id).role = Role.COORDINATOR


def end_membership(ctx: Caller, seat: Member, entry: int, *, removed: bool = False) -> None:
    """End a membership, and announce it if an office ends with it. The entry `audit_seq` gives the cause."""
    _disqualify_resigned(ctx, seat)
    memberships.end_membership(ctx.tx, seat.id, ctx.now, removed=removed)
    if holds_office(seat):
        announce(ctx, entry)


def restore_membership(ctx: Caller, seat: Member, entry: int) -> None:
    """Undo the end of a membership. `audit_seq` is the audit entry that says so.

    Raises:
        CommandError: Its office could not be given to this person now, or a vote on it has opened meanwhile.
    """
    assert seat.until is not None, "it has ended"
    if seat.removed:
        require_can_appoint(ctx, seat.role, seat)
    for vote in office_votes.list_pending(ctx.tx, seat.group_id) if holds_office(seat) else ():
        if vote.role is seat.role and vote.poll.opens_at >= seat.until and seat.number not in vote.parties:
            text = Text("A vote on this office has opened since. You can join again as a member.")
            raise CommandError(text, buttons=(_make_details_button(vote),))
    if has_mandate(seat, ctx.now):
        disqualifications.lift(ctx.tx, seat.group_id, seat.person_id, seat.role.value)
    memberships.give_back(ctx.tx, seat.id)
    if holds_office(seat):
        announce(ctx, entry)


def restore_term(ctx: Caller, seat: Member, before: Office, term_count: int) -> None:
    """Undo the release of a member whose term had ended.

    Raises:
        CommandError: See `require_can_change_office`.
    """
    change_office(ctx, seat, before, Authority.TERM_END)
    memberships.get_row(ctx.tx, seat.id).terms = term_count


def require_can_hand_over(ctx: Caller, seat: Member, person_id: int | None = None) -> None:
    """Check that a coordinator can choose who uses a membership, which counts as a removal and an appointment.

    Raises:
        CommandError: It is protected or on the roll of a pending vote, or its role cannot be given now.
    """
    require_can_remove(ctx, seat)
    require_can_appoint(
        ctx, seat.role, memberships.find_latest(ctx.tx, seat.group_id, person_id) if person_id else None
    )


def merge_offices(ctx: Caller, ended: Member, kept: Member) -> None:
    """Give the remaining one of a person's two memberships the higher office, with its term and mandate."""
    if ended.role.rank > kept.role.rank or (ended.role is kept.role and has_mandate(ended, ctx.now)):
        elections.settle_place(ctx.tx, ended.group_id, ended.number)
        _write(ctx, kept, Office(ended.role, ended.term_until, kept.votes), ended.mandate_poll_id)
        memberships.get_row(ctx.tx, kept.id).terms = ended.terms


def _write(ctx: Caller, seat: Member, new: Office, mandate_poll_id: int | None) -> None:
    count = 0 if new.until is None else terms_of_office.next_term(seat, new.role)
    if new.until and seat.term_until and seat.role is new.role and mandate_poll_id is None:
        # A new date for a term that is far from its end is a correction, and not a further term.
        is_renewed = (
            seat.term_until <= ctx.now + terms_of_office.SOON
            and new.until > seat.term_until + terms_of_office.SOON
        )
        count = count if is_renewed else seat.terms
    row = memberships.edit_voter(ctx.tx, seat.id, ctx.now)
    row.role, row.votes, row.mandate_poll_id = new.role, new.votes, mandate_poll_id
    row.term_until, row.terms = new.until, count
    if seat.term_until or new.until:
        terms_of_office.watch(ctx.tx, seat.group_id, new.until, ctx.now)


# Offices by a platform role


def set_mapped_role(ctx: Caller, seat: Member, role: Role | None) -> bool:
    """Set the office that a member has by a platform role, and return whether they have it.

    A platform role appoints nobody whom a coordinator could not appoint.
    """
    mapped = Role(seat.mapped_role) if seat.mapped_role else None
    if role is mapped:
        return True
    is_gain = role is not None and (mapped is None or role.rank > mapped.rank)
    if role is not None and is_gain:
        try:
            require_can_appoint(ctx, role, seat)
        except CommandError:
            return False
    _write_mapped_role(ctx, seat, role)
    office = higher(seat.role, role)
    if office is not get_office(seat) and max(office.rank, get_office(seat).rank) > Role.MEMBER.rank:
        _log(ctx, APPOINTED if is_gain else REMOVED, seat, Office(office, votes=seat.votes), by=None)
    return True


def keep_mapped_role(ctx: Caller, seat: Member) -> None:
    """Turn the office that a member has by a platform role into their own."""
    own = Office(get_office(seat), votes=seat.votes)
    _write_mapped_role(ctx, seat, None)
    if own.role is not seat.role:
        _write(ctx, seat, own, None)
        _log(ctx, "member.role", seat, own, by=None)


def _write_mapped_role(ctx: Caller, seat: Member, role: Role | None) -> None:
    row = memberships.get_row(ctx.tx, seat.id)
    row.mapped_role = role.value if role else ""
    if seat.lent is not None and seat.lent.value == seat.mapped_role and seat.lent_until is None:
        row.lent_role = None


# The audit log and the channel


def _log(ctx: Caller, kind: str, seat: Member, new: Office, by: int | None = audit.CALLER) -> None:
    facts = {"participant": seat.number, **new.facts}
    if new.votes is not seat.votes:
        facts["votes"] = "yes" if new.votes else "no"
    audit_seq = audit.log_event(ctx, kind, audit.NewEntity(seat.group_id, f"#{seat.number}"), facts, by=by)
    if kind != "member.role":
        announce(ctx, audit_seq)


def announce(ctx: Caller, entry: int) -> None:
    """Tell the group's channels of the change of office in an audit entry.

    Changes that are committed together, such as those of an import, share one message.
    """
    session, group_id, now = ctx.tx, ctx.group.id, ctx.now
    key = announce, group_id
    session.shared.setdefault(key, []).append(entry)

    def post() -> None:
        entries = session.shared.pop(key)
        subject = "/".join(map(str, (group_id, len(entries), *entries[:MAX_ANNOUNCED])))
        for address in groups.list_channel_addresses(session, group_id):
            outbox.enqueue_message(session, ANNOUNCEMENT, subject, address, now)

    session.at_end(key, post)
