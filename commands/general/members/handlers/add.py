"""`/member add`: a coordinator adds people, or everybody who has a role or is in a user group, also later."""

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
    if not command.vote and command.role.rank < Role.FACILITATOR.rank:
        raise invalid_argument("vote", Text("Only a facilitator or coordinator can be without a vote."))
    role = command.who if isinstance(command.who, UserGroup) and command.who.mark else None
    until = terms_of_office.wanted_end(command.until, command.role, ctx.locale.zone, ctx.now)
    if role is not None:
        offices.require_can_appoint(ctx, command.role)
    if role is not None and until is not None:
        raise invalid_argument(
            "until", Text("Who is a member by a role has no term. Name the people instead.")
        )
    if role is not None and command.stakeholder is None and (ctx.group.follows or not role.accounts):
        name = role.name.removeprefix("@") if command.role is Role.MEMBER else ""
        return Reply(tuple(map(Paragraph, ctx.emit(RoleMappingAdded(role, name, command.role)))))
    stakeholder = command.stakeholder if command.vote else None
    wish = MembershipRequest(
        stakeholder,
        command.role,
        command.region,
        command.affiliation,
        command.vote,
        role.mark if role else "",
        until,
    )
    left_out: list[str] = []
    via, unsure = "", 0
    if isinstance(command.who, UserGroup):
        via, unsure = command.who.name, command.who.unsure
        who = everybody(ctx, command.who, left_out)
    else:
        who = [*command.who] if isinstance(command.who, tuple) else [command.who]
        for each in who:
            if (why := why_not_account(ctx, each.account, each.name)) is not None:
                raise invalid_argument("who", why)
        seat = seat_before(ctx, who[0]) if len(who) == 1 else None
        if seat is not None and has_all(seat, wish) and not (until and is_changed(seat, wish)):
            raise CommandError(views.is_member(seat))
    changes.require_free_seats(ctx, coming((seat_before(ctx, each), wish) for each in who))
    changed: dict[int, str] = {}
    added: dict[int, str] = {}
    known: dict[int, str] = {}
    for each in who:
        before = seat_before(ctx, each)
        if until and before is not None and is_changed(before, wish):
            update(ctx, before, wish)
            changed[before.number] = before.name
        if before is None or not has_all(before, wish):
            number = give_seat(ctx, each, before, wish, via=via)
            added[number] = before.name if before else each.name
        elif before.number not in added | changed:  # Else it is the same person, with another account.
            known[before.number] = before.name
    ctx.emit(MembersChanged(tuple(added | changed)))
    if role is not None:  # Who comes into it later is a member, too.
        ctx.emit(RoleMappingAdded(role, stakeholder.name if stakeholder else "", command.role))
    is_usual = wish.role is Role.MEMBER and until is None
    part = None if is_usual else with_term(views.in_words(wish.role, votes=wish.votes), until)
    reply = views.added(
        [*added.values()],
        [*known.values()],
        stakeholder=stakeholder,
        left_out=left_out,
        unsure=unsure,
        role=part,
        changed=[*changed.values()],
        release=release_offer(ctx) if until else (),
    )
    return replace(reply, blocks=(*reply.blocks, *same_names(ctx, added)))


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """It asks for a stakeholder group only where there are some."""
    if groups.list_open_stakeholders(ctx.tx, ctx.group.id):
        return form
    return replace(form, fields=tuple(field for field in form.fields if field.name != STAKEHOLDER))


def everybody(ctx: CommandContext[UnitOfWork], group: UserGroup, left_out: list[str]) -> list[PersonRef]:
    """The members of a user group, by the names that we know, or else by those of the platform. Bots are `left_out`,
    and people who erased their data."""
    if group.unread is not None:
        why = ErrorCode.NOT_FOUND if group.unread is UserGroupFailure.GONE else ErrorCode.CONFLICT
        raise CommandError(views.unread_words(group.unread, group.name, group.lacks), why)
    left_out += group.left_out
    members = []
    erased = erased_accounts.among(ctx.tx, group.accounts)
    for account, name in group.accounts.items():
        person_id = people.find_person_id(ctx.tx, account)
        known = "" if person_id is None else people.name_of(ctx.tx, person_id)
        who = PersonRef(known or name, account, person_id)
        if account in erased and seat_before(ctx, who) is None:
            left_out.append(name)
        else:
            members.append(who)
    return members


def has_all(seat: Member, wish: MembershipRequest) -> bool:
    """Whether nothing more can be given: who speaks for no stakeholder group can still get one."""
    if seat.until is not None:
        return False
    return seat.stakeholder_id is not None or seat.pending or not seat.votes or wish.stakeholder is None


def position_of(seat: Member, wish: MembershipRequest) -> Office:
    """What a list makes of a member. It takes no role away, and a term belongs to its role."""
    role = higher(seat.role, wish.role)
    if role is Role.OBSERVER:
        return Office(role)
    return Office(role, wish.until or (seat.term_until if role is seat.role else None), seat.votes)


def is_changed(seat: Member, wish: MembershipRequest) -> bool:
    """Whether a member gets a higher role, another term, region or organisation."""
    if seat.until is not None or seat.pending:
        return False
    is_same = position_of(seat, wish) == Office.of(seat)
    return not is_same or bool(changes.described(seat, wish.region, wish.affiliation))


def update(ctx: CommandContext[UnitOfWork], seat: Member, wish: MembershipRequest) -> None:
    """Raises CommandError."""
    if (new := position_of(seat, wish)) != Office.of(seat):
        changes.give_role(ctx, seat, new)
    changes.describe(ctx, seat, changes.described(seat, wish.region, wish.affiliation))


def coming(
    named: Iterable[tuple[Member | None, MembershipRequest]],
) -> Iterator[tuple[Member | None, MembershipRequest]]:
    """Those who need a place. A member keeps their stakeholder group."""
    for seat, wish in named:
        if seat is None or not has_all(seat, wish):
            yield seat, wish
        elif is_changed(seat, wish):
            yield seat, MembershipRequest(None, position_of(seat, wish).role, votes=seat.votes)


def release_offer(ctx: CommandContext[UnitOfWork]) -> tuple[Block, ...]:
    """After new dates: one press lets go those whose term is over."""
    over = terms_of_office.to_release(ctx.tx, ctx.group.id, ctx.now)
    if not over:
        return ()
    button = make_button(Text("Let them go"), "election release", ctx.group.id)
    return Paragraph(terms_ended(seat.term_until for seat in over)), ButtonRow((button,))


def give_seat(
    ctx: CommandContext[UnitOfWork],
    who: PersonRef,
    before: Member | None,
    wish: MembershipRequest,
    *,
    via: str = "",
) -> int:
    """A seat for somebody who has none, or speaks for nobody; `before` is the one that they have, or had. `via` is the
    user group that they are in. Returns their number."""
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
    """The seat that waits for somebody of this name, if it is what the coordinator gives them now. Else a coordinator
    has to say that they are the same."""
    number = memberships.namesake(ctx.tx, ctx.group.id, who.name) if who.account else 0
    seat = memberships.find_by_number(ctx.tx, ctx.group.id, number) if number else None
    if seat is None or (seat.role, seat.votes) != (wish.role, wish.votes):
        return None
    fits = wish.stakeholder is None or seat.stakeholder_id in (None, wish.stakeholder.id)
    return seat if fits else None


def why_not_account(ctx: CommandContext[UnitOfWork], account: AccountRef | None, name: str) -> Text | None:
    """Why an account cannot be added; None where it can, or the platform does not say."""
    if account in ctx.request.known.bots:
        return Text("{name} is a bot.", name=name)
    if account in ctx.request.known.deactivated:
        return Text("The account of {name} is deactivated.", name=name)
    return None
