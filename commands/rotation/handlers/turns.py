"""People say yes or no to a turn, or swap turns."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from bot.blocks import Paragraph, make_button
from bot.errors import CommandError, not_found, require_change
from bot.framework.context import CommandContext
from bot.framework.params import PersonRef
from bot.i18n import ShortDay, Text
from bot.models.interactions import FieldType, Form, FormField, Reply, Suggestion
from commands.rotation import views
from commands.rotation.commands import ConfirmTurn, Decline, Swap
from commands.rotation.handlers.participants import update_roles
from commands.rotation.handlers.planning import fix_holders, takes_part, update_turns
from commands.rotation.lookup import find_member, member_of
from commands.rotation.permissions import may_answer, may_be_given_for, may_swap
from commands.rotation.rules.confirmation import Question, question, without_answer
from storage import audit
from storage.account import delivery_log
from storage.rotation import rotations, turns
from storage.rotation.turns import Assignee, AssigneeStatus, Turn, TurnStatus
from storage.session import UnitOfWork


def _question_for(ctx: CommandContext[UnitOfWork], turn: Turn | None) -> tuple[Turn, Question]:
    """The turn that the caller means, and the question that they answer. Without a `turn` it is the one that waits for
    them first. Raises CommandError."""
    number = ctx.membership.number
    ahead = [turn] if turn else turns.ending_after(ctx.tx, ctx.group.id, ctx.now)
    if turn is not None:
        may_answer(ctx, turn)
    questions = [(each, kind) for each in ahead if (kind := question(each, number, ctx.now))]
    if not questions:
        raise not_found(Text("You have no turn to come."))

    def comes_first(each: tuple[Turn, Question]) -> tuple[bool, bool, bool]:
        """Turns that they were asked about, and of these the ones without an answer."""
        place = each[0].place(number)
        answered = place is not None and place.state == AssigneeStatus.CONFIRMED
        return each[1] is Question.BACK, each[0].state == TurnStatus.PLANNED, answered

    first = min(questions, key=comes_first)
    serves = any(each.state == TurnStatus.RUNNING and each.holder(number) for each in ahead)
    # Nobody has asked them about a planned turn, so they mean the one that they have now.
    if serves and first[0].state == TurnStatus.PLANNED:
        raise CommandError(Text("Your turn has begun. A coordinator can choose somebody else."))
    return first


def confirm(ctx: CommandContext[UnitOfWork], command: ConfirmTurn) -> Reply:
    turn, kind = _question_for(ctx, command.turn)
    if kind is Question.SWAP:
        return _accept_swap(ctx, turn)
    if kind is not Question.OWN:
        _take(ctx, turn, kind)
    elif (holder := turn.holder(ctx.membership.number)) and holder.state != AssigneeStatus.CONFIRMED:
        audit.log_event(ctx, "turn.confirmed", turn)
        fix_holders(ctx, turn)
        turns.stand(ctx.tx, holder.id, AssigneeStatus.CONFIRMED, ctx.now)
    if turn.state == TurnStatus.RUNNING:
        update_roles(ctx, turn.group_id)
        return Reply(views.took_over(turn))
    delivery_log.wake_participants(ctx.tx, turn.group_id, [ctx.membership.number], ctx.now)
    yours = views.yours(turn)
    return Reply((Paragraph(yours),) if ctx.is_undo else views.confirmed(turn, ctx.now), brief=yours)


def _take(ctx: CommandContext[UnitOfWork], turn: Turn, kind: Question) -> None:
    """The backup takes the turn from somebody who did not answer, or somebody who had said no takes it back."""
    number, is_backup = ctx.membership.number, kind is Question.BACKUP
    member = member_of(ctx, turn.rota_id, number)
    replaced = without_answer(turn, ctx.now) if is_backup else turn.holders
    former = next((each for each in replaced if each.state != AssigneeStatus.CONFIRMED), None)
    audit.log_event(ctx, "turn.taken", turn, {"was": former.participant if former else 0, "now": number})
    if former is not None:
        was_silent = is_backup and former.state == AssigneeStatus.ASKED
        turns.release_assignee(
            ctx.tx, former, AssigneeStatus.TAKEN if was_silent else AssigneeStatus.GONE, ctx.now
        )
        delivery_log.wake_participants(ctx.tx, turn.group_id, [former.participant], ctx.now)
    turns.assign(ctx.tx, turn, member.held, AssigneeStatus.CONFIRMED, ctx.now)
    update_turns(ctx, turn.rota_id)


def decline(ctx: CommandContext[UnitOfWork], command: Decline) -> Reply:
    tx = ctx.tx
    turn, kind = _question_for(ctx, command.turn)
    if kind is Question.SWAP:
        turns.no_swap(tx, turn.id)
        delivery_log.wake_participants(tx, turn.group_id, [turn.swap_by], ctx.now)
        return Reply.of(views.stays(turn))
    holder = turn.holder(ctx.membership.number)
    if kind is Question.BACK:
        raise CommandError(Text("You said no already."))
    audit.log_event(ctx, "turn.declined", turn, reason=command.reason)
    fix_holders(ctx, turn)
    if holder is not None:
        turns.release_assignee(tx, holder, AssigneeStatus.DECLINED, ctx.now)
    else:
        member = member_of(ctx, turn.rota_id, ctx.membership.number)
        turns.assign(tx, turn, member.held, AssigneeStatus.REFUSED, ctx.now)
    update_turns(ctx, turn.rota_id)
    turn = turns.get_by_id(tx, turn.id)
    return Reply(views.declined(turn, command.reason)) if holder else Reply.of(views.stays(turn))


# Swaps


def _swappable(ctx: CommandContext[UnitOfWork], turn: Turn) -> list[Turn]:
    """The turns that it can be swapped with."""
    all_turns = turns.of_rota(ctx.tx, turn.rota_id)
    return [each for each in all_turns if each.is_ahead and each.starts_at > ctx.now and each.id != turn.id]


def swap_window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """One menu: each person with their next turn."""
    turn = known.get("turn")
    if turn is None or "who" in known or ctx.membership_or_none is None:
        return form
    offered: dict[str, Suggestion] = {}
    for each in _swappable(ctx, turn):
        for holder in each.holders:
            if holder.participant != ctx.membership.number:
                label = Text("{name}, from {day}", name=holder.name, day=ShortDay(each.starts_at))
                offered.setdefault(holder.name, Suggestion(holder.name, label))

    def with_menu(field: FormField) -> FormField:
        if field.name != "who" or not offered:
            return field
        return FormField("who", field.label, FieldType.MENU, required=True, choices=tuple(offered.values()))

    return form.map_fields(with_menu)


def swap(ctx: CommandContext[UnitOfWork], command: Swap) -> Reply:
    turn = command.turn
    may_swap(ctx, turn)
    member = find_member(ctx, turn, command.who)
    if not takes_part(rotations.get_by_id(ctx.tx, turn.rota_id), member):
        text = Text(
            "{name} does not take part in this rotation. A coordinator can give them your turn.",
            name=member.name,
        )
        decline = make_button(
            Text("I cannot on {day}", day=ShortDay(turn.starts_at)),
            Decline.path,
            turn.group_id,
            turn=turn.key,
        )
        raise CommandError(text, buttons=(decline,))
    other = _turn_in_return(ctx, turn, member.number, command.who, command.for_)
    offer = ctx.membership.number, member.number, other.id if other else None
    asked = Text("{name} is asked now. You keep your turn until then.", name=member.name)
    require_change((turn.swap_by, turn.swap_with, turn.swap_for), offer, asked)
    row = turns.to_change(ctx.tx, turn.id, ctx.now)
    row.swap_by, row.swap_with, row.swap_for = offer
    delivery_log.wake_participants(ctx.tx, turn.group_id, [member.number], ctx.now)
    return Reply.of(asked)


def _turn_in_return(
    ctx: CommandContext[UnitOfWork], turn: Turn, number: int, who: PersonRef, wanted: Turn | None
) -> Turn | None:
    """The turn that the caller gets in return: the one that was named, else the next of that person, if they have
    one."""
    if wanted is not None:
        may_be_given_for(ctx, wanted)
        if wanted.rota_id != turn.rota_id:
            raise CommandError(
                Text("{turn} is in another rotation. Choose a turn of the same one.", turn=wanted.short)
            )
        if wanted.holder(number) is None:
            raise CommandError(Text("{name} does not have that turn.", name=who.name))
        return wanted
    other_turns = (each for each in _swappable(ctx, turn) if each.holder(number))
    return next((each for each in other_turns if not each.holder(ctx.membership.number)), None)


def _accept_swap(ctx: CommandContext[UnitOfWork], turn: Turn) -> Reply:
    number, asker = ctx.membership.number, turn.swap_by
    other = turns.get_by_id(ctx.tx, turn.swap_for) if turn.swap_for is not None else None
    theirs, ours = turn.holder(asker), other.holder(number) if other else None
    if theirs is None or (other is not None and (ours is None or ctx.now >= other.starts_at)):
        raise CommandError(Text("This has changed since you were asked."))
    audit.log_event(
        ctx, "turn.swapped", turn, {"was": asker, "now": number, "for": other.short if other else ""}
    )
    _hand_over(ctx, turn, theirs, number)
    if other is not None and ours is not None:
        _hand_over(ctx, other, ours, asker)
    update_turns(ctx, turn.rota_id)
    delivery_log.wake_participants(ctx.tx, turn.group_id, [asker], ctx.now)
    return Reply.of(views.swapped(turn, other, theirs.name))


def _hand_over(ctx: CommandContext[UnitOfWork], turn: Turn, holder: Assignee, number: int) -> None:
    member = member_of(ctx, turn.rota_id, number)
    fix_holders(ctx, turn)
    turns.release_assignee(ctx.tx, holder, AssigneeStatus.SWAPPED, ctx.now)
    turns.assign(ctx.tx, turn, member.held, AssigneeStatus.CONFIRMED, ctx.now)
