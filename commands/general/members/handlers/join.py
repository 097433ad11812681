"""Joining a group, and changing one's own stakeholder group, role or details."""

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
    """Add the caller to the group as its join policy allows, or update their existing membership."""
    name = ctx.request.known.name or ctx.person.name or ctx.account.user
    member = find_own_membership(ctx)
    if member is not None and member.until is None:
        return _change(ctx, command, member)
    if ctx.group.joining is JoinPolicy.ROLES and (member is None or not member.removed):
        raise only_roles(ctx)
    must_not_insist(ctx, member)
    if command.stakeholder is None and groups.list_open_stakeholders(ctx.tx, ctx.group.id):
        return _ask_stakeholder(ctx, command)
    reply = _add_seat(ctx, name, member, command)
    return replace(reply, blocks=(*reply.blocks, *joining.render_participation_policy(ctx.group)))


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Adapt the form for a newcomer, or for a member without a chat account, who can also edit their name."""
    if ctx.group_or_none is None:
        return form
    if ctx.membership_or_none is not None:
        return _own_entry(ctx, form) if ctx.account.is_email else form
    fields = tuple(replace(field, required=True) if field.choices else field for field in form.fields)
    question = Text("Join {group}", group=ctx.group.name)
    if ctx.group.terms:
        question = Text("{join}. {terms}", join=question, terms=format_participation_policy(ctx.group.terms))
    prompt = join_lines(question, *seat_limits.free(ctx.tx, ctx.group.id, ctx.now))
    return replace(form, question=prompt, submit=Text("Join"), fields=fields)


def _own_entry(ctx: CommandContext[UnitOfWork], form: Form) -> Form:
    """Make the form in which a member without a chat account edits what others see of them."""
    member = memberships.find_by_number(ctx.tx, ctx.group.id, ctx.membership.number)
    assert member is not None, "they are a member"
    stakeholder_fields = tuple(
        replace(field, value=field.value or member.stakeholder) for field in form.fields
    )
    name = FormField("name", Text("Your name"), required=True, value=member.name, most=80)
    affiliation = FormField("affiliation", Text("Organisation"), value=member.affiliation, most=100)
    title = Text("What others see of you")
    return replace(form, title=title, question=title, fields=(name, *stakeholder_fields, affiliation))


def _ask_stakeholder(ctx: CommandContext[UnitOfWork], command: Join) -> Reply:
    """Ask which stakeholder group the caller represents."""
    role = {"role": command.role.value} if command.role else {}
    menu = joining.way_in(ctx.tx, ctx.group.id, Text("Join as"), **role)
    invitation = Text("Join {group} to vote with one tap.", group=ctx.group.name)
    prompt = Paragraph(join_lines(invitation, *seat_limits.free(ctx.tx, ctx.group.id, ctx.now)))
    return Reply((prompt, menu, *joining.render_participation_policy(ctx.group)))


def _add_seat(ctx: CommandContext[UnitOfWork], name: str, before: Member | None, command: Join) -> Reply:
    """Create the caller's membership. `previous` is their earlier one, if any."""
    stakeholder, stakeholder_changed_at = command.stakeholder, None
    if before is not None and before.stakeholder_id not in (None, stakeholder.id if stakeholder else None):
        _not_too_soon(ctx, before.moved_at)
        stakeholder_changed_at = ctx.now
    role = Role(command.role.value) if command.role else Role.MEMBER
    pending = must_wait(ctx, before)
    spec = MembershipRequest(stakeholder, role, command.region, command.affiliation)
    _must_have_room(ctx, None, spec)
    person_id = ctx.tx.person_of(ctx.account, name, ctx.now)
    participant = changes.add_membership(
        ctx, person_id, name, spec, before, pending=pending, moved_at=stakeholder_changed_at
    )
    return _welcome(ctx, participant, stakeholder.name if stakeholder else "", role, pending=pending)


def _must_have_room(ctx: CommandContext[UnitOfWork], mine: Member | None, wish: MembershipRequest) -> None:
    """Check the seat limit. The error offers a newcomer to join as an observer instead."""
    try:
        changes.require_free_seats(ctx, [(mine, wish)])
    except CommandError as error:
        if mine is None and wish.stakeholder is not None:
            values = {"stakeholder": str(wish.stakeholder.id), "role": OwnRole.OBSERVER.value}
            error.buttons = (make_button(Text("Join as observer"), Join.path, ctx.group.id, **values),)
        raise


def _welcome(
    ctx: CommandContext[UnitOfWork], number: int, stakeholder: str, role: Role, *, pending: bool
) -> Reply:
    ctx.emit(MembersChanged((number,)))
    member = memberships.find_by_number(ctx.tx, ctx.group.id, number)
    coordinators = about_waiting(ctx, number) if pending or (member is not None and member.namesake) else []
    if pending:
        return admission.asked_to_let_in(coordinators, joining.wait(ctx), can_read=can_read_pages(ctx))
    resumed_reply, claim_question = joining.go_on(ctx), question(ctx, number)
    if resumed_reply is not None:
        reply = views.welcome_after(ctx.group, resumed_reply)
    else:
        reply = views.welcome(ctx.group, stakeholder, role, mailed=ctx.account.is_email)
    guide = guide_for(ctx.tx, ctx.group.id, number)
    return replace(reply, blocks=(*reply.blocks, *([Paragraph(guide)] if guide else ()), *claim_question))


def person_arrived(ctx: CommandContext[UnitOfWork], event: FirstCommandUsed) -> LazyText | None:
    """Greet a member whom somebody else added when they use their first command, and accept their invitation."""
    tx, group, member = ctx.tx, ctx.group, ctx.membership_or_none
    if member is None or event.path == Decline.path:
        return None
    has_come(ctx, member.number)
    memberships.get_row(tx, member.id).added_by = 0
    inviter, welcome = memberships.find_by_number(tx, group.id, member.added_by), Bold(Text("Welcome."))
    greeting = Text("{welcome} You are a member of {group}.", welcome=welcome, group=group.name)
    if inviter is not None:
        greeting = Text(
            "{welcome} {who} added you to {group}.", welcome=welcome, who=inviter.name, group=group.name
        )
    if guide := guide_for(tx, group.id, member.number):
        greeting = Text("{said} {sentence}", said=greeting, sentence=guide)
    return join_lines(greeting, format_participation_policy(group.terms)) if group.terms else greeting


# Changing an existing membership


def _change(ctx: CommandContext[UnitOfWork], command: Join, mine: Member) -> Reply:
    """Change the caller's stakeholder group, role, name or details, or ask the coordinators to approve that."""
    stakeholder = (
        command.stakeholder if command.stakeholder and command.stakeholder.id != mine.stakeholder_id else None
    )
    role = _own_role(command.role, mine)
    details = changes.described(mine, command.region, command.affiliation)
    if _rename(ctx, command.name, mine) and stakeholder is None and role is mine.role:
        changes.describe(ctx, mine, details)
        return views.is_called(command.name, mine.stakeholder)
    if stakeholder is None and role is mine.role and not details:
        # They withdraw their request by choosing what they already have.
        if command.stakeholder is not None and mine.asked_role:
            changes.answer(ctx, mine, agreed=False)
            return views.speaks(mine.stakeholder, role)
        return _nothing_new(ctx, command, mine)
    if stakeholder is not None and not mine.votes:
        raise CommandError(Text("You do not vote here, so you represent no stakeholder group."))
    if stakeholder is not None and mine.held_by:
        return _speak_for(ctx, mine, stakeholder)
    # Neither a first choice nor a correction before approval counts as a switch.
    is_switch = stakeholder is not None and mine.stakeholder_id is not None and not mine.pending
    if is_switch:
        _not_too_soon(ctx, mine.moved_at)
    if stakeholder is not None or role is not mine.role:
        _must_have_room(ctx, mine, MembershipRequest(stakeholder, role))
    changes.describe(ctx, mine, details)
    needs_review = (
        ctx.group.joining is JoinPolicy.APPROVED and mine.role is not Role.COORDINATOR and not mine.pending
    )
    if needs_review and (stakeholder is not None or role.rank > mine.role.rank):
        changes.ask(ctx, mine, stakeholder, role)
        return views.asked(about_waiting(ctx, mine.number))
    if stakeholder is not None:
        changes.move(ctx, mine, stakeholder, pending=mine.pending, moved_at=ctx.now if is_switch else None)
    if role is not mine.role:
        changes.give_role(ctx, mine, Office(role))
    if (stakeholder is not None and mine.stakeholder_id is None) or mine.pending:
        return _welcome(
            ctx,
            mine.number,
            stakeholder.name if stakeholder else mine.stakeholder,
            role,
            pending=mine.pending,
        )
    ctx.emit(MembersChanged((mine.number,)))
    return views.speaks(stakeholder.name if stakeholder else mine.stakeholder, role)


def _speak_for(ctx: CommandContext[UnitOfWork], mine: Member, to: StakeholderGroup) -> Reply:
    """Switch a member by platform role to the stakeholder group of another role that they have."""
    ctx.emit(PersonSeen())  # They may have been given the role just now.
    choices = representation.choices(ctx.tx, ctx.group.id, mine.id)
    role = next((choice for choice in choices if choice.stakeholder_id == to.id), None)
    if role is None:
        raise permission_denied(
            Text("By your role, you represent: {stakeholder}.", stakeholder=StakeholderName(mine.stakeholder))
        )
    texts = ctx.emit(StakeholderChosen(mine.number, role.mark, to.name))
    # A poll may have reserved a place for them only through this role.
    status = ctx.request.known.sighting
    ctx.emit(MembersChanged((mine.number,), by_role=True, since=status.since if status else None))
    return Reply((*views.speaks(to.name, mine.role).blocks, *map(Paragraph, texts)))


def _rename(ctx: CommandContext[UnitOfWork], name: str, mine: Member) -> bool:
    """Rename a caller who uses email, and return whether the name changed. Chat users keep their chat name."""
    if name in ("", mine.name) or not ctx.account.is_email:
        return False
    if has_web_address(name):
        raise invalid_argument("name", Text("A name cannot have a web address: {name}", name=name))
    old_name = mine.name.removesuffix(f" {mine.number}")
    memberships.rename(ctx.tx, ctx.account, mine.person_id, old_name, name)
    changes.log_member_event(ctx, "member.described", mine.number, personal={"name": name})
    return True


def _nothing_new(ctx: CommandContext[UnitOfWork], command: Join, mine: Member) -> Reply:
    stakeholders = groups.list_open_stakeholders(ctx.tx, ctx.group.id)
    if stakeholders and mine.stakeholder_id is None and mine.votes:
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
    next_change_at = moves_again(moved_at, ctx.now)
    if next_change_at is not None:
        raise CommandError(
            Text(
                "You can change your stakeholder group once in 90 days, next on {again}.",
                again=ShortDay(next_change_at),
            )
        )
