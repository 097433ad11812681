"""`/member remove`: ends the membership of one or several people. For those who never belonged here, also what they did
in open polls."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import datetime, timedelta
from typing import Any

from bot.blocks import Paragraph
from bot.errors import CommandError, FormRequired, invalid_argument, not_found
from bot.framework.context import CommandContext
from bot.framework.events import MembersChanged, MembersRemoved
from bot.framework.member_events import RoleMappingRemoved
from bot.framework.params import PersonRef
from bot.framework.payloads import KEY_MARK
from bot.framework.signature import GROUP
from bot.framework.undo import UNDO_PERIOD, make_undo_buttons
from bot.i18n import Text
from bot.models.interactions import Form, Reply, Suggestion, UserGroup
from bot.models.members import JoinMethod
from bot.ports import Draft
from commands.general.members.commands import FINALIZE_REMOVAL_JOB, Remove, Restore
from commands.general.members.handlers import changes, recall
from commands.general.members.handlers.add import everybody
from commands.general.members.lookup import get_member
from commands.general.members.notifications import NEVER_BELONGED
from commands.general.members.views import members as views
from storage.account import delivery_log
from storage.engine import outbox
from storage.groups import groups
from storage.members import memberships, offices
from storage.members.memberships import Member
from storage.session import UnitOfWork

LATELY = timedelta(days=30)
"""For so long the votes of somebody who let themselves in can be taken out."""


def remove(ctx: CommandContext[UnitOfWork], command: Remove) -> Reply:
    if isinstance(command.who, UserGroup) and (words := ctx.emit(RoleMappingRemoved(command.who))):
        return Reply(tuple(map(Paragraph, words)))
    leaving = _meant(ctx, command)
    if len(leaving) == 1 and recall.is_implied(ctx, leaving[0]):
        return recall.open_recall(ctx, leaving[0])
    for seat in leaving:
        offices.require_can_remove(ctx, seat)
    if not command.reason:
        raise FormRequired(Remove.path)
    if command.never:
        _must_be_strangers(leaving, ctx.now)
    if len(leaving) > 1 and not command.sure:
        return views.confirm_removal(ctx.group, leaving, command.reason, _save_draft(ctx, command, leaving))
    final = command.never or command.cancel
    for seat in leaving:
        if seat.until is not None:
            continue
        changes.end_membership(ctx, seat, command.reason, until_gone=timedelta() if final else UNDO_PERIOD)
        delivery_log.wake(ctx.tx, seat.person_id, ctx.now)
    numbers = tuple(seat.number for seat in leaving)
    ctx.emit(MembersRemoved(participants=numbers, never=command.never, cancels=command.cancel))
    back = () if final else make_undo_buttons(ctx, Remove, seats=[seat.id for seat in leaving])
    removed = views.removed(leaving, command.reason, back)
    if not command.never:
        return removed
    subject = "/".join(map(str, (ctx.group.id, ctx.membership.number, *numbers)))
    for home in groups.list_channel_addresses(ctx.tx, ctx.group.id):
        outbox.enqueue_message(ctx.tx, NEVER_BELONGED, subject, home, ctx.now)
    closed = ctx.registry.within(ctx, "removed members", numbers)
    return replace(removed, blocks=(*removed.blocks, *closed.blocks))


def _save_draft(ctx: CommandContext[UnitOfWork], command: Remove, leaving: Sequence[Member]) -> str:
    """Save the command with the people whom it means now, for the button that confirms it."""
    given = {
        GROUP: f"{KEY_MARK}{ctx.group.id}",
        "who": KEY_MARK + "|".join(f"#{seat.number}" for seat in leaving),
        "reason": command.reason,
        **{name: "yes" for name, is_set in (("cancel", command.cancel), ("never", command.never)) if is_set},
    }
    key = ctx.generate_key()
    ctx.tx.keep_draft(key, Draft(str(ctx.account), Remove.path, given), ctx.now)
    return key


def undo_removal(ctx: CommandContext[UnitOfWork], before: Mapping[str, Any]) -> Reply:
    """Reinstate everybody whom one command removed."""
    removed = [seat for seat_id in before["seats"] if (seat := memberships.find_member(ctx.tx, seat_id))]
    return restore(ctx, Restore(who=tuple(removed)))


def restore(ctx: CommandContext[UnitOfWork], command: Restore) -> Reply:
    """As if they had never been removed."""
    for seat in command.who:
        if memberships.find_by_number(ctx.tx, ctx.group.id, seat.number) is not None:
            raise CommandError(Text("{name} is a member already.", name=seat.name))
    for seat in command.who:
        offices.restore_membership(ctx, seat, changes.log_member_event(ctx, "member.returned", seat.number))
        outbox.cancel_jobs(ctx.tx, FINALIZE_REMOVAL_JOB, str(seat.id))
    ctx.emit(MembersChanged(tuple(seat.number for seat in command.who)))
    return views.restored([seat.name for seat in command.who])


def _meant(ctx: CommandContext[UnitOfWork], command: Remove) -> list[Member]:
    """The seats of those who are named. Of a user group, its members here."""
    if isinstance(command.who, UserGroup):
        named = [each for each in everybody(ctx, command.who, []) if each.person_id is not None]
        found = [memberships.find_latest(ctx.tx, ctx.group.id, each.person_id or 0) for each in named]
        sitting = [seat for seat in found if seat is not None and seat.until is None]
        if not sitting:
            raise not_found(Text("Nobody in {user_group} is a member here.", user_group=command.who.name))
        return sitting
    who = command.who if isinstance(command.who, tuple) else (command.who,)
    each_once = {seat.id: seat for seat in (_seat(ctx, each, never=command.never) for each in who)}
    if ctx.membership.id in each_once:
        raise invalid_argument("who", Text("This is you."))
    return [*each_once.values()]


def _seat(ctx: CommandContext[UnitOfWork], who: PersonRef, *, never: bool) -> Member:
    """What somebody did who is removed already can still be taken out."""
    if never and who.seat_id is None and who.person_id is not None:
        seat = memberships.find_latest(ctx.tx, ctx.group.id, who.person_id)
        if seat is not None and seat.removed:
            return seat
    return get_member(ctx, who)


def _let_themselves_in(seat: Member, at: datetime) -> bool:
    alone = seat.arrival in (JoinMethod.JOINED, JoinMethod.FOUNDER) and seat.number != 1
    return alone and at - seat.since < LATELY


def _must_be_strangers(leaving: Sequence[Member], at: datetime) -> None:
    """Raises CommandError. Nobody's votes are taken out because somebody does not like them."""
    for seat in leaving:
        if not _let_themselves_in(seat, at):
            text = Text(
                "The votes of {name} stay. Only new people who joined by themselves can lose theirs.",
                name=seat.name,
            )
            raise invalid_argument("never", text)


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Names who is removed, and asks why. That they never belonged here is only offered where it can be."""
    form = form.map_fields(lambda field: replace(field, required=field.required or field.name == "reason"))
    who = known.get("who")
    if not isinstance(who, PersonRef):
        return form
    seat = get_member(ctx, who)
    ticks = [Suggestion("cancel", Text("Cancel what {name} posted", name=seat.name))]
    is_stranger = _let_themselves_in(seat, ctx.now)
    if is_stranger:
        ticks.append(Suggestion("never", Text("{name} never belonged here", name=seat.name)))
    named = form.map_fields(
        lambda field: (
            replace(
                field,
                name="+" + "+".join(tick.value for tick in ticks),
                choices=tuple(ticks),
                hint=field.hint if is_stranger else None,
            )
            if field.name == "+cancel+never"
            else field
        )
    )
    return replace(named, title=Text("Remove {name}", name=seat.name))
