"""Alternates: observers who agree to vote for a member who is away or has recused themselves."""

from __future__ import annotations

from bot.errors import CommandError, invalid_argument, not_found
from bot.framework.context import CommandContext
from bot.i18n import Text
from bot.models.interactions import Reply
from bot.models.members import Role
from commands.general.members.commands import Alternate, AlternateChange
from commands.general.members.handlers.changes import log_member_event
from commands.general.members.lookup import get_member
from storage.account import delivery_log
from storage.members import alternates
from storage.members.memberships import Member
from storage.session import UnitOfWork


def alternate(ctx: CommandContext[UnitOfWork], command: Alternate) -> Reply:
    """Ask somebody to be the caller's alternate, answer such a request, or end the arrangement."""
    other, caller = get_member(ctx, command.who), get_member(ctx, None)
    if other.id == caller.id:
        raise invalid_argument("who", Text("That is you. Name somebody else."))
    match command.change:
        case AlternateChange.ASK:
            return _ask(ctx, caller, other)
        case AlternateChange.END:
            return _end(ctx, caller, other)
        case AlternateChange.ACCEPT | AlternateChange.DECLINE:
            return _answer(ctx, caller, other, accepted=command.change is AlternateChange.ACCEPT)


def _ask(ctx: CommandContext[UnitOfWork], mine: Member, other: Member) -> Reply:
    tx = ctx.tx
    if (
        (reverse_request := alternates.of(tx, other.id))
        and reverse_request.alternate_id == mine.id
        and not reverse_request.accepted_at
    ):
        raise CommandError(Text("{name} has asked you that. Answer first.", name=other.name))
    if mine.role is Role.OBSERVER:
        raise CommandError(Text("You watch, so you have no vote."))
    if (reason := _unfit(mine, other)) is not None:
        raise invalid_argument("who", reason)
    earlier = alternates.of(tx, mine.id)
    if earlier is not None and not earlier.stale:
        if earlier.accepted_at is None:
            raise CommandError(
                Text("You asked {name}, who has not answered yet.", name=earlier.alternate_name)
            )
        raise CommandError(Text("{name} is your substitute already.", name=earlier.alternate_name))
    if represented := alternates.standing_in(tx, other.id):
        text = Text(
            "{name} is the substitute of {other} already. Ask somebody else.",
            name=other.name,
            other=represented.name,
        )
        raise invalid_argument("who", text)
    if earlier is not None:
        alternates.end(tx, earlier, ctx.now)
    alternates.ask(tx, mine.id, other.id, ctx.now)
    log_member_event(ctx, "member.alternate_asked", mine.number, {"alternate": other.number})
    delivery_log.wake(tx, other.person_id, ctx.now)
    return Reply.of(Text("{name} is asked to be your substitute.", name=other.name))


def _unfit(holder: Member, other: Member) -> Text | None:
    """Return why `other` cannot be the member's alternate, or None if they can."""
    name = other.name
    if other.expected or not other.is_present:
        return Text("{name} has not joined yet. Ask somebody else.", name=name)
    if other.stakeholder_id != holder.stakeholder_id:
        return Text("{name} represents another stakeholder group. Ask an observer of your own.", name=name)
    if other.role is not Role.OBSERVER:
        return Text("{name} has a vote of their own. Ask an observer.", name=name)
    return None


def _answer(ctx: CommandContext[UnitOfWork], mine: Member, other: Member, *, accepted: bool) -> Reply:
    request = alternates.of(ctx.tx, other.id)
    if request is None or request.alternate_id != mine.id or request.stale:
        raise not_found(Text("{name} has not asked you, or took it back.", name=other.name))
    if request.accepted_at is not None:
        raise CommandError(Text("You are the substitute of {name} already.", name=other.name))
    if not accepted:
        alternates.end(ctx.tx, request, ctx.now)
        log_member_event(ctx, "member.alternate_declined", other.number, {"alternate": mine.number})
        return Reply.of(Text("{name} is told.", name=other.name))
    # Their eligibility may have changed since they were asked.
    if mine.role is not Role.OBSERVER:
        raise CommandError(Text("You have a vote of your own now. Nobody votes twice."))
    if mine.stakeholder_id != other.stakeholder_id:
        raise CommandError(
            Text("You and {name} represent different stakeholder groups now.", name=other.name)
        )
    if represented := alternates.standing_in(ctx.tx, mine.id):
        raise CommandError(
            Text("You are the substitute of {name} already, and nobody votes for two.", name=represented.name)
        )
    alternates.accept(ctx.tx, request, ctx.now)
    log_member_event(ctx, "member.alternate_accepted", other.number, {"alternate": mine.number})
    return Reply.of(Text("You vote for {name} when they cannot, in the next polls.", name=other.name))


def _end(ctx: CommandContext[UnitOfWork], mine: Member, other: Member) -> Reply:
    """End the arrangement between two people, whichever of them is the alternate."""
    for member, stand_in in ((mine, other), (other, mine)):
        current = alternates.of(ctx.tx, member.id)
        if current is None or current.alternate_id != stand_in.id:
            continue
        alternates.end(ctx.tx, current, ctx.now)
        log_member_event(ctx, "member.alternate_ended", member.number, {"alternate": stand_in.number})
        if member is mine:
            return Reply.of(Text("{name} is no longer your substitute.", name=other.name))
        return Reply.of(Text("You are no longer the substitute of {name}.", name=other.name))
    raise not_found(Text("{name} is not your substitute, nor are you theirs.", name=other.name))
