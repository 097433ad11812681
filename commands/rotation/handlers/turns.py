"""Confirming, declining and swapping turns."""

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
from commands.rotation.commands import ConfirmTurn, Decline, SwapTurn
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
    """Return the turn and the question that the caller is answering.

    Without `turn`, the most pressing of the caller's open questions is chosen.

    Raises:
        CommandError: The caller has nothing to answer, or means a turn that has already started.
    """
    number = ctx.membership.number
    candidates = [turn] if turn else turns.ending_after(ctx.tx, ctx.group.id, ctx.now)
    if turn is not None:
        may_answer(ctx, turn)
    questions = [
        (candidate, kind) for candidate in candidates if (kind := question(candidate, number, ctx.now))
    ]
    if not questions:
        raise not_found(Text("You have no turn to come."))

    def get_priority(entry: tuple[Turn, Question]) -> tuple[bool, bool, bool]:
        """Sort assigned turns before planned and declined ones, and unconfirmed before confirmed."""
        assignment = entry[0].place(number)
        answered = assignment is not None and assignment.state == AssigneeStatus.CONFIRMED
        return entry[1] is Question.BACK, entry[0].state == TurnStatus.PLANNED, answered

    first = min(questions, key=get_priority)
    is_serving = any(
        candidate.state == TurnStatus.RUNNING and candidate.holder(number) for candidate in candidates
    )
    # Nobody is asked about a planned turn, so the caller must mean their running one.
    if is_serving and first[0].state == TurnStatus.PLANNED:
        raise CommandError(Text("Your turn has begun. A coordinator can choose somebody else."))
    return first


def confirm(ctx: CommandContext[UnitOfWork], command: ConfirmTurn) -> Reply:
    """Accept a turn: the caller's own, a proposed swap, one as the backup, or one declined earlier."""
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
    summary = views.yours(turn)
    return Reply((Paragraph(summary),) if ctx.is_undo else views.confirmed(turn, ctx.now), brief=summary)


def _take(ctx: CommandContext[UnitOfWork], turn: Turn, kind: Question) -> None:
    """Give the turn to the caller, as its backup or after declining it, in place of an unconfirmed holder."""
    number, is_backup = ctx.membership.number, kind is Question.BACKUP
    member = member_of(ctx, turn.rota_id, number)
    replaced = without_answer(turn, ctx.now) if is_backup else turn.holders
    former = next((holder for holder in replaced if holder.state != AssigneeStatus.CONFIRMED), None)
    audit.log_event(ctx, "turn.taken", turn, {"was": former.participant if former else 0, "now": number})
    if former is not None:
        did_not_answer = is_backup and former.state == AssigneeStatus.ASKED
        turns.release_assignee(
            ctx.tx, former, AssigneeStatus.TAKEN if did_not_answer else AssigneeStatus.GONE, ctx.now
        )
        delivery_log.wake_participants(ctx.tx, turn.group_id, [former.participant], ctx.now)
    turns.assign(ctx.tx, turn, member.held, AssigneeStatus.CONFIRMED, ctx.now)
    update_turns(ctx, turn.rota_id)


def decline(ctx: CommandContext[UnitOfWork], command: Decline) -> Reply:
    """Decline a turn, a request to take over as the backup, or a proposed swap.

    A declined turn passes to the next member in the order.
    """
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
    """List the other turns of the same rotation that have not started."""
    all_turns = turns.of_rota(ctx.tx, turn.rota_id)
    return [
        other for other in all_turns if other.is_ahead and other.starts_at > ctx.now and other.id != turn.id
    ]


def swap_window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Replace the swap form's member field with a menu of the other holders and their next turns."""
    turn = known.get("turn")
    if turn is None or "who" in known or ctx.membership_or_none is None:
        return form
    choices: dict[str, Suggestion] = {}
    for other in _swappable(ctx, turn):
        for holder in other.holders:
            if holder.participant != ctx.membership.number:
                label = Text("{name}, from {day}", name=holder.name, day=ShortDay(other.starts_at))
                choices.setdefault(holder.name, Suggestion(holder.name, label))

    def customize_field(field: FormField) -> FormField:
        if field.name != "who" or not choices:
            return field
        return FormField("who", field.label, FieldType.MENU, required=True, choices=tuple(choices.values()))

    return form.map_fields(customize_field)


def swap(ctx: CommandContext[UnitOfWork], command: SwapTurn) -> Reply:
    """Ask another member to swap turns. The caller keeps their turn until that member accepts."""
    turn = command.turn
    may_swap(ctx, turn)
    member = find_member(ctx, turn, command.who)
    if not takes_part(rotations.get_by_id(ctx.tx, turn.rota_id), member):
        text = Text(
            "{name} does not take part in this rotation. A coordinator can give them your turn.",
            name=member.name,
        )
        decline_button = make_button(
            Text("I cannot on {day}", day=ShortDay(turn.starts_at)),
            Decline.path,
            turn.group_id,
            turn=turn.key,
        )
        raise CommandError(text, buttons=(decline_button,))
    other = _turn_in_return(ctx, turn, member.number, command.who, command.for_)
    offer = ctx.membership.number, member.number, other.id if other else None
    confirmation = Text("{name} is asked now. You keep your turn until then.", name=member.name)
    require_change((turn.swap_by, turn.swap_with, turn.swap_for), offer, confirmation)
    row = turns.to_change(ctx.tx, turn.id, ctx.now)
    row.swap_by, row.swap_with, row.swap_for = offer
    delivery_log.wake_participants(ctx.tx, turn.group_id, [member.number], ctx.now)
    return Reply.of(confirmation)


def _turn_in_return(
    ctx: CommandContext[UnitOfWork], turn: Turn, number: int, who: PersonRef, wanted: Turn | None
) -> Turn | None:
    """Return the turn that the caller gets in exchange: the requested one, or the other member's next."""
    if wanted is not None:
        may_be_given_for(ctx, wanted)
        if wanted.rota_id != turn.rota_id:
            raise CommandError(
                Text("{turn} is in another rotation. Choose a turn of the same one.", turn=wanted.short)
            )
        if wanted.holder(number) is None:
            raise CommandError(Text("{name} does not have that turn.", name=who.name))
        return wanted
    other_turns = (other for other in _swappable(ctx, turn) if other.holder(number))
    return next((other for other in other_turns if not other.holder(ctx.membership.number)), None)


def _accept_swap(ctx: CommandContext[UnitOfWork], turn: Turn) -> Reply:
    number, requester = ctx.membership.number, turn.swap_by
    other = turns.get_by_id(ctx.tx, turn.swap_for) if turn.swap_for is not None else None
    their_assignment, own_assignment = turn.holder(requester), other.holder(number) if other else None
    if their_assignment is None or (
        other is not None and (own_assignment is None or ctx.now >= other.starts_at)
    ):
        raise CommandError(Text("This has changed since you were asked."))
    audit.log_event(
        ctx, "turn.swapped", turn, {"was": requester, "now": number, "for": other.short if other else ""}
    )
    _hand_over(ctx, turn, their_assignment, number)
    if other is not None and own_assignment is not None:
        _hand_over(ctx, other, own_assignment, requester)
    update_turns(ctx, turn.rota_id)
    delivery_log.wake_participants(ctx.tx, turn.group_id, [requester], ctx.now)
    return Reply.of(views.swapped(turn, other, their_assignment.name))


def _hand_over(ctx: CommandContext[UnitOfWork], turn: Turn, holder: Assignee, number: int) -> None:
    member = member_of(ctx, turn.rota_id, number)
    fix_holders(ctx, turn)
    turns.release_assignee(ctx.tx, holder, AssigneeStatus.SWAPPED, ctx.now)
    turns.assign(ctx.tx, turn, member.held, AssigneeStatus.CONFIRMED, ctx.now)
