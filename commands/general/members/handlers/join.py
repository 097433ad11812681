"""`/member join`: joining a group, and changing one's stakeholder group, role or description."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from datetime import datetime
from typing import Any

from bot.blocks import Paragraph, make_button
from bot.errors import CommandError, invalid_argument, permission_denied
from bot.framework import joining
from bot.framework.context import CommandContext
from bot.framework.events import FirstCommandUsed, MembersChanged
from bot.framework.member_events import PersonSeen, StakeholderChosen
from bot.framework.permissions import can_read_pages, only_roles
from bot.i18n import Bold, Code, LazyText, ShortDay, StakeholderName, Text
from bot.models.interactions import Form, FormField, Reply
from bot.models.members import JoinPolicy, Role
from bot.rendering.phrases import format_participation_policy, join_lines
from bot.rendering.role_labels import format_role
from commands.general.members.commands import Decline, Join, OwnRole
from commands.general.members.handlers import changes
from commands.general.members.handlers.identity_match import question
from commands.general.members.handlers.invitations import has_come
from commands.general.members.lookup import find_own_membership
from commands.general.members.models import MembershipRequest
from commands.general.members.notifications import about_waiting, guide_for
from commands.general.members.permissions import must_not_insist, must_wait
from commands.general.members.rules import moves_again
from commands.general.members.views import admission
from commands.general.members.views import members as views
from commands.general.members.views.invitations import has_web_address
from storage.groups import groups, seat_limits
from storage.groups.groups import StakeholderGroup
from storage.members import memberships
from storage.members.memberships import Member
from storage.members.terms_of_office import Office
from storage.polls import representation
from storage.session import UnitOfWork


def join(ctx: CommandContext[UnitOfWork], command: Join) -> Reply:
    name = ctx.request.known.name or ctx.person.name or ctx.account.user
    mine = find_own_membership(ctx)
    if mine is not None and mine.until is None:
        return _change(ctx, command, mine)
    if ctx.group.joining is JoinPolicy.ROLES and (mine is None or not mine.removed):
        raise only_roles(ctx)
    must_not_insist(ctx, mine)
    if command.stakeholder is None and groups.list_open_stakeholders(ctx.tx, ctx.group.id):
        return _ask_stakeholder(ctx, command)
    reply = _add_seat(ctx, name, mine, command)
    return replace(reply, blocks=(*reply.blocks, *joining.render_participation_policy(ctx.group)))


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """For somebody who is no member yet it is another question. Who has no chat can correct their name, too."""
    if ctx.group_or_none is None:
        return form
    if ctx.membership_or_none is not None:
        return _own_entry(ctx, form) if ctx.account.is_email else form
    fields = tuple(replace(each, required=True) if each.choices else each for each in form.fields)
    question = Text("Join {group}", group=ctx.group.name)
    if ctx.group.terms:
        question = Text("{join}. {terms}", join=question, terms=format_participation_policy(ctx.group.terms))
    asked = join_lines(question, *seat_limits.free(ctx.tx, ctx.group.id, ctx.now))
    return replace(form, question=asked, submit=Text("Join"), fields=fields)


def _own_entry(ctx: CommandContext[UnitOfWork], form: Form) -> Form:
    """What others see of somebody without a chat."""
    mine = memberships.find_by_number(ctx.tx, ctx.group.id, ctx.membership.number)
    assert mine is not None, "they are a member"
    speaks = tuple(replace(each, value=each.value or mine.stakeholder) for each in form.fields)
    name = FormField("name", Text("Your name"), required=True, value=mine.name, most=80)
    organisation = FormField("affiliation", Text("Organisation"), value=mine.affiliation, most=100)
    title = Text("What others see of you")
    return replace(form, title=title, question=title, fields=(name, *speaks, organisation))


def _ask_stakeholder(ctx: CommandContext[UnitOfWork], command: Join) -> Reply:
    """Asks for which stakeholder group they speak."""
    role = {"role": command.role.value} if command.role else {}
    menu = joining.way_in(ctx.tx, ctx.group.id, Text("Join as"), **role)
    invites = Text("Join {group} to vote with one tap.", group=ctx.group.name)
    asked = Paragraph(join_lines(invites, *seat_limits.free(ctx.tx, ctx.group.id, ctx.now)))
    return Reply((asked, menu, *joining.render_participation_policy(ctx.group)))


def _add_seat(ctx: CommandContext[UnitOfWork], name: str, before: Member | None, command: Join) -> Reply:
    """Somebody who is no member joins; `before` is the seat that they had."""
    to, moved_at = command.stakeholder, None
    if before is not None and before.stakeholder_id not in (None, to.id if to else None):
        _not_too_soon(ctx, before.moved_at)
        moved_at = ctx.now
    role = Role(command.role.value) if command.role else Role.MEMBER
    pending = must_wait(ctx, before)
    wish = MembershipRequest(to, role, command.region, command.affiliation)
    _must_have_room(ctx, None, wish)
    person_id = ctx.tx.person_of(ctx.account, name, ctx.now)
    number = changes.add_membership(ctx, person_id, name, wish, before, pending=pending, moved_at=moved_at)
    return _welcome(ctx, number, to.name if to else "", role, pending=pending)


def _must_have_room(ctx: CommandContext[UnitOfWork], mine: Member | None, wish: MembershipRequest) -> None:
    """Raises CommandError. Who finds no place can still watch."""
    try:
        changes.require_free_seats(ctx, [(mine, wish)])
    except CommandError as refusal:
        if mine is None and wish.stakeholder is not None:
            values = {"stakeholder": str(wish.stakeholder.id), "role": OwnRole.OBSERVER.value}
            refusal.buttons = (make_button(Text("Join as observer"), Join.path, ctx.group.id, **values),)
        raise


def _welcome(
    ctx: CommandContext[UnitOfWork], number: int, stakeholder: str, role: Role, *, pending: bool
) -> Reply:
    ctx.emit(MembersChanged((number,)))
    seat = memberships.find_by_number(ctx.tx, ctx.group.id, number)
    asked = about_waiting(ctx, number) if pending or (seat is not None and seat.namesake) else []
    if pending:
        return admission.asked_to_let_in(asked, joining.wait(ctx), can_read=can_read_pages(ctx))
    done, same = joining.go_on(ctx), question(ctx, number)
    if done is not None:
        reply = views.welcome_after(ctx.group, done)
    else:
        reply = views.welcome(ctx.group, stakeholder, role, mailed=ctx.account.is_email)
    guide = guide_for(ctx.tx, ctx.group.id, number)
    return replace(reply, blocks=(*reply.blocks, *([Paragraph(guide)] if guide else ()), *same))


def person_arrived(ctx: CommandContext[UnitOfWork], event: FirstCommandUsed) -> LazyText | None:
    """Somebody whom others added does something for the first time: they are greeted."""
    tx, group, seat = ctx.tx, ctx.group, ctx.membership_or_none
    if seat is None or event.path == Decline.path:
        return None
    has_come(ctx, seat.number)
    memberships.get_row(tx, seat.id).added_by = 0
    by, welcome = memberships.find_by_number(tx, group.id, seat.added_by), Bold(Text("Welcome."))
    greeting = Text("{welcome} You are a member of {group}.", welcome=welcome, group=group.name)
    if by is not None:
        greeting = Text(
            "{welcome} {who} added you to {group}.", welcome=welcome, who=by.name, group=group.name
        )
    if guide := guide_for(tx, group.id, seat.number):
        greeting = Text("{said} {sentence}", said=greeting, sentence=guide)
    return join_lines(greeting, format_participation_policy(group.terms)) if group.terms else greeting


# Changing it


def _change(ctx: CommandContext[UnitOfWork], command: Join, mine: Member) -> Reply:
    """A member joins again: another stakeholder group, role or description."""
    to = (
        command.stakeholder if command.stakeholder and command.stakeholder.id != mine.stakeholder_id else None
    )
    role = _own_role(command.role, mine)
    described = changes.described(mine, command.region, command.affiliation)
    if _rename(ctx, command.name, mine) and to is None and role is mine.role:
        changes.describe(ctx, mine, described)
        return views.is_called(command.name, mine.stakeholder)
    if to is None and role is mine.role and not described:
        if command.stakeholder is not None and mine.asked_role:  # They changed their mind.
            changes.answer(ctx, mine, agreed=False)
            return views.speaks(mine.stakeholder, role)
        return _nothing_new(ctx, command, mine)
    if to is not None and not mine.votes:
        raise CommandError(Text("You do not vote here, so you represent no stakeholder group."))
    if to is not None and mine.held_by:
        return _speak_for(ctx, mine, to)
    # A first choice, and the correction of a seat that nobody has confirmed, are no changes.
    changes_side = to is not None and mine.stakeholder_id is not None and not mine.pending
    if changes_side:
        _not_too_soon(ctx, mine.moved_at)
    if to is not None or role is not mine.role:
        _must_have_room(ctx, mine, MembershipRequest(to, role))
    changes.describe(ctx, mine, described)
    is_asked = (
        ctx.group.joining is JoinPolicy.APPROVED and mine.role is not Role.COORDINATOR and not mine.pending
    )
    if is_asked and (to is not None or role.rank > mine.role.rank):
        changes.ask(ctx, mine, to, role)
        return views.asked(about_waiting(ctx, mine.number))
    if to is not None:
        changes.move(ctx, mine, to, pending=mine.pending, moved_at=ctx.now if changes_side else None)
    if role is not mine.role:
        changes.give_role(ctx, mine, Office(role))
    if (to is not None and mine.stakeholder_id is None) or mine.pending:
        return _welcome(ctx, mine.number, to.name if to else mine.stakeholder, role, pending=mine.pending)
    ctx.emit(MembersChanged((mine.number,)))
    return views.speaks(to.name if to else mine.stakeholder, role)


def _speak_for(ctx: CommandContext[UnitOfWork], mine: Member, to: StakeholderGroup) -> Reply:
    """Who is a member by a role speaks for that, or for another one that they have."""
    ctx.emit(PersonSeen())  # They may have taken it just now.
    own = representation.choices(ctx.tx, ctx.group.id, mine.id)
    role = next((each for each in own if each.stakeholder_id == to.id), None)
    if role is None:
        raise permission_denied(
            Text("By your role, you represent: {stakeholder}.", stakeholder=StakeholderName(mine.stakeholder))
        )
    told = ctx.emit(StakeholderChosen(mine.number, role.mark, to.name))
    sighting = ctx.request.known.sighting  # A poll may keep a place for them only by this role.
    ctx.emit(MembersChanged((mine.number,), by_role=True, since=sighting.since if sighting else None))
    return Reply((*views.speaks(to.name, mine.role).blocks, *map(Paragraph, told)))


def _rename(ctx: CommandContext[UnitOfWork], name: str, mine: Member) -> bool:
    """Who has a chat is called as there. Others were given a name by who invited them, or chose one."""
    if name in ("", mine.name) or not ctx.account.is_email:
        return False
    if has_web_address(name):
        raise invalid_argument("name", Text("A name cannot have a web address: {name}", name=name))
    was = mine.name.removesuffix(f" {mine.number}")
    memberships.rename(ctx.tx, ctx.account, mine.person_id, was, name)
    changes.log_member_event(ctx, "member.described", mine.number, personal={"name": name})
    return True


def _nothing_new(ctx: CommandContext[UnitOfWork], command: Join, mine: Member) -> Reply:
    offered = groups.list_open_stakeholders(ctx.tx, ctx.group.id)
    if offered and mine.stakeholder_id is None and mine.votes:
        return _ask_stakeholder(ctx, command)
    buttons = views.own_buttons(ctx.group, speaks=bool(mine.stakeholder))
    raise CommandError(views.is_mine(ctx.group, mine), buttons=buttons)


def _own_role(wanted: OwnRole | None, mine: Member) -> Role:
    if wanted is None:
        return mine.role
    if mine.role.rank > Role.MEMBER.rank:
        raise invalid_argument(
            "role",
            Text(
                "Your role: {role}. To give it up: {resign}",
                role=format_role(mine.role),
                resign=Code("/member resign"),
            ),
        )
    return Role(wanted.value)


def _not_too_soon(ctx: CommandContext[UnitOfWork], moved_at: datetime | None) -> None:
    again = moves_again(moved_at, ctx.now)
    if again is not None:
        raise CommandError(
            Text(
                "You can change your stakeholder group once in 90 days, next on {again}.",
                again=ShortDay(again),
            )
        )
