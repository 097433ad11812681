"""Adding members by name, or by a platform role or user group, whose future holders become members too."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from typing import Any

from bot.addresses import AccountRef
from bot.blocks import Block, ButtonRow, Paragraph, make_button
from bot.errors import CommandError, ErrorCode, invalid_argument
from bot.framework.context import CommandContext
from bot.framework.events import MembersChanged
from bot.framework.member_events import RoleMappingAdded
from bot.framework.params import PersonRef
from bot.i18n import Text
from bot.models.interactions import Form, Reply, UserGroup, UserGroupFailure
from bot.models.members import Role, higher
from bot.rendering.role_labels import terms_ended, with_term
from commands.general.members.commands import STAKEHOLDER, Add
from commands.general.members.handlers import changes
from commands.general.members.handlers.admission import same_names
from commands.general.members.lookup import seat_before
from commands.general.members.models import MembershipRequest
from commands.general.members.views import members as views
from storage.account import delivery_log, erased_accounts
from storage.groups import groups
from storage.members import memberships, offices, people, terms_of_office
from storage.members.memberships import Member
from storage.members.terms_of_office import Office
from storage.session import UnitOfWork


def add(ctx: CommandContext[UnitOfWork], command: Add) -> Reply:
    """Add the named people, or the holders of a platform role or user group, as members.

    A platform role is also mapped, so that its future holders become members. If a term is given, existing
    members are updated too.
    """
    if not command.vote and command.role.rank < Role.FACILITATOR.rank:
        raise invalid_argument("vote", Text("Only a facilitator or coordinator can be without a vote."))
    platform_role = command.who if isinstance(command.who, UserGroup) and command.who.mark else None
    term_ends_at = terms_of_office.wanted_end(command.until, command.role, ctx.locale.zone, ctx.now)
    if platform_role is not None:
        offices.require_can_appoint(ctx, command.role)
    if platform_role is not None and term_ends_at is not None:
        raise invalid_argument(
            "until", Text("Who is a member by a role has no term. Name the people instead.")
        )
    if (
        platform_role is not None
        and command.stakeholder is None
        and (ctx.group.follows or not platform_role.accounts)
    ):
        name = platform_role.name.removeprefix("@") if command.role is Role.MEMBER else ""
        return Reply(tuple(map(Paragraph, ctx.emit(RoleMappingAdded(platform_role, name, command.role)))))
    stakeholder = command.stakeholder if command.vote else None
    spec = MembershipRequest(
        stakeholder,
        command.role,
        command.region,
        command.affiliation,
        command.vote,
        platform_role.mark if platform_role else "",
        term_ends_at,
    )
    left_out: list[str] = []
    user_group_name, unread_count = "", 0
    if isinstance(command.who, UserGroup):
        user_group_name, unread_count = command.who.name, command.who.unsure
        persons = everybody(ctx, command.who, left_out)
    else:
        persons = [*command.who] if isinstance(command.who, tuple) else [command.who]
        for person in persons:
            if (reason := why_not_account(ctx, person.account, person.name)) is not None:
                raise invalid_argument("who", reason)
        member = seat_before(ctx, persons[0]) if len(persons) == 1 else None
        if member is not None and has_all(member, spec) and not (term_ends_at and is_changed(member, spec)):
            raise CommandError(views.is_member(member))
    changes.require_free_seats(ctx, coming((seat_before(ctx, person), spec) for person in persons))
    changed: dict[int, str] = {}
    added: dict[int, str] = {}
    existing: dict[int, str] = {}
    for person in persons:
        previous = seat_before(ctx, person)
        if term_ends_at and previous is not None and is_changed(previous, spec):
            update(ctx, previous, spec)
            changed[previous.number] = previous.name
        if previous is None or not has_all(previous, spec):
            number = give_seat(ctx, person, previous, spec, via=user_group_name)
            added[number] = previous.name if previous else person.name
        # Otherwise this is another account of a person who was just added.
        elif previous.number not in added | changed:
            existing[previous.number] = previous.name
    ctx.emit(MembersChanged(tuple(added | changed)))
    if platform_role is not None:  # People who get the role later become members too.
        ctx.emit(RoleMappingAdded(platform_role, stakeholder.name if stakeholder else "", command.role))
    is_plain_member = spec.role is Role.MEMBER and term_ends_at is None
    role_label = (
        None if is_plain_member else with_term(views.in_words(spec.role, votes=spec.votes), term_ends_at)
    )
    reply = views.added(
        [*added.values()],
        [*existing.values()],
        stakeholder=stakeholder,
        left_out=left_out,
        unsure=unread_count,
        role=role_label,
        changed=[*changed.values()],
        release=release_offer(ctx) if term_ends_at else (),
    )
    return replace(reply, blocks=(*reply.blocks, *same_names(ctx, added)))


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Remove the stakeholder group field from the form if the group has no stakeholder groups."""
    if groups.list_open_stakeholders(ctx.tx, ctx.group.id):
        return form
    return replace(form, fields=tuple(field for field in form.fields if field.name != STAKEHOLDER))


def everybody(ctx: CommandContext[UnitOfWork], group: UserGroup, left_out: list[str]) -> list[PersonRef]:
    """Return the people in a user group, under their stored names or else their names on the platform.

    The names of bots and of people who erased their data are appended to `left_out` instead.

    Raises:
        CommandError: The platform did not say who is in the user group.
    """
    if group.unread is not None:
        code = ErrorCode.NOT_FOUND if group.unread is UserGroupFailure.GONE else ErrorCode.CONFLICT
        raise CommandError(views.unread_words(group.unread, group.name, group.lacks), code)
    left_out += group.left_out
    persons = []
    erased = erased_accounts.among(ctx.tx, group.accounts)
    for account, name in group.accounts.items():
        person_id = people.find_person_id(ctx.tx, account)
        known_name = "" if person_id is None else people.name_of(ctx.tx, person_id)
        person = PersonRef(known_name or name, account, person_id)
        if account in erased and seat_before(ctx, person) is None:
            left_out.append(name)
        else:
            persons.append(person)
    return persons


def has_all(seat: Member, wish: MembershipRequest) -> bool:
    """Return whether adding this member again would give them nothing.

    A voting member who has no stakeholder group can still be given one.
    """
    if seat.until is not None:
        return False
    return seat.stakeholder_id is not None or seat.pending or not seat.votes or wish.stakeholder is None


def position_of(seat: Member, wish: MembershipRequest) -> Office:
    """Return a member's office after applying a spec. The role is never lowered, and a term belongs to its role."""
    role = higher(seat.role, wish.role)
    if role is Role.OBSERVER:
        return Office(role)
    return Office(role, wish.until or (seat.term_until if role is seat.role else None), seat.votes)


def is_changed(seat: Member, wish: MembershipRequest) -> bool:
    """Return whether a spec gives a member a higher role, or another term, region or affiliation."""
    if seat.until is not None or seat.pending:
        return False
    is_same = position_of(seat, wish) == Office.of(seat)
    return not is_same or bool(changes.described(seat, wish.region, wish.affiliation))


def update(ctx: CommandContext[UnitOfWork], seat: Member, wish: MembershipRequest) -> None:
    """Apply a spec's role, term, region and affiliation to an existing member.

    Raises:
        CommandError: The caller may not make this change.
    """
    if (office := position_of(seat, wish)) != Office.of(seat):
        changes.give_role(ctx, seat, office)
    changes.describe(ctx, seat, changes.described(seat, wish.region, wish.affiliation))


def coming(
    named: Iterable[tuple[Member | None, MembershipRequest]],
) -> Iterator[tuple[Member | None, MembershipRequest]]:
    """Yield the members and specs to check against seat limits. An existing member keeps their stakeholder group."""
    for member, spec in named:
        if member is None or not has_all(member, spec):
            yield member, spec
        elif is_changed(member, spec):
            yield member, MembershipRequest(None, position_of(member, spec).role, votes=member.votes)


def release_offer(ctx: CommandContext[UnitOfWork]) -> tuple[Block, ...]:
    """Render an offer to end the terms of office that have expired, or nothing if there are none."""
    expired = terms_of_office.to_release(ctx.tx, ctx.group.id, ctx.now)
    if not expired:
        return ()
    button = make_button(Text("Let them go"), "election release", ctx.group.id)
    return Paragraph(terms_ended(member.term_until for member in expired)), ButtonRow((button,))


def give_seat(
    ctx: CommandContext[UnitOfWork],
    who: PersonRef,
    before: Member | None,
    wish: MembershipRequest,
    *,
    via: str = "",
) -> int:
    """Give a person a membership, or give a current member their first stakeholder group.

    If a matching membership is listed under the person's name, they get that one.

    Args:
        ctx: The coordinator's context.
        person: The person to add.
        previous: Their current or most recent membership, if any.
        spec: The membership that they should have.
        user_group_name: The user group through which they are added, for the audit log.

    Returns:
        Their participant number.
    """
    tx = ctx.tx
    if before is not None and before.until is None:
        assert wish.stakeholder is not None
        changes.move(ctx, before, wish.stakeholder)
        return before.number
    listed = _on_list(ctx, who, wish) if before is None else None
    if listed is not None and who.account is not None:
        changes.claim_seat(ctx, listed, tx.person_of(who.account, who.name, ctx.now))
        if wish.stakeholder is not None and listed.stakeholder_id is None:
            changes.move(ctx, listed, wish.stakeholder)
        return listed.number
    person_id = who.person_id
    if person_id is None and who.account is not None:
        person_id = tx.person_of(who.account, who.name, ctx.now)
    elif person_id is None:
        person_id = people.add_expected(tx, who.name, ctx.now)
    if who.account is not None:
        delivery_log.wake(tx, person_id, ctx.now)
    return changes.add_membership(ctx, person_id, who.name, wish, before, via=via)


def _on_list(ctx: CommandContext[UnitOfWork], who: PersonRef, wish: MembershipRequest) -> Member | None:
    """Return the unclaimed membership under this name, if it matches the spec.

    If it differs, a coordinator has to confirm that the two are the same person.
    """
    number = memberships.namesake(ctx.tx, ctx.group.id, who.name) if who.account else 0
    member = memberships.find_by_number(ctx.tx, ctx.group.id, number) if number else None
    if member is None or (member.role, member.votes) != (wish.role, wish.votes):
        return None
    is_compatible = wish.stakeholder is None or member.stakeholder_id in (None, wish.stakeholder.id)
    return member if is_compatible else None


def why_not_account(ctx: CommandContext[UnitOfWork], account: AccountRef | None, name: str) -> Text | None:
    """Return why an account cannot be added, or None unless it is known to be a bot or deactivated."""
    if account in ctx.request.known.bots:
        return Text("{name} is a bot.", name=name)
    if account in ctx.request.known.deactivated:
        return Text("The account of {name} is deactivated.", name=name)
    return None
