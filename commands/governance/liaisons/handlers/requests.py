"""Handlers and event listeners that send and change liaison requests."""

from __future__ import annotations
from collections.abc import Mapping
from dataclasses import replace
from datetime import timedelta
from typing import Any
from typing import Unpack
from bot.blocks import Button
from bot.blocks import Footnote
from bot.blocks import StatusLine
from bot.errors import CommandError
from bot.errors import invalid_argument
from bot.errors import require_change
from bot.framework.buttons import make_inverse_buttons
from bot.framework.commands import Command
from bot.framework.context import CommandContext
from bot.framework.events import GroupClosing
from bot.framework.events import PollEnding
from bot.i18n import LazyText
from bot.i18n import Text
from bot.i18n import verbatim
from bot.models.interactions import FieldType
from bot.models.interactions import Form
from bot.models.interactions import FormField
from bot.models.interactions import Reply
from bot.parse.due_dates import resolve_due_date
from bot.rendering.formatter import PlainMarkup
from bot.rendering.formatter import format_text
from bot.rendering.phrases import end_sentence
from commands.governance.liaisons import permissions
from commands.governance.liaisons import views
from commands.governance.liaisons.commands import Accept
from commands.governance.liaisons.commands import Answer
from commands.governance.liaisons.commands import Ask
from commands.governance.liaisons.commands import Consult
from commands.governance.liaisons.commands import Decline
from commands.governance.liaisons.commands import Dispute
from commands.governance.liaisons.commands import Move
from commands.governance.liaisons.commands import Pass
from commands.governance.liaisons.commands import Take
from commands.governance.liaisons.commands import Withdraw
from commands.governance.liaisons.handlers import transitions
from commands.governance.liaisons.handlers.transitions import RequestChanges
from commands.governance.liaisons.lookup import read
from commands.governance.liaisons.rules import USUAL
from commands.governance.liaisons.rules import WEEK
from commands.governance.liaisons.rules import Kind
from commands.polls.api import opening
from storage import liaisons
from storage.groups import subgroups
from storage.groups.subgroups import OtherGroup
from storage.liaisons import LiaisonRequest
from storage.liaisons import RequestRow
from storage.liaisons import RequestStatus
from storage.polls import consequences
from storage.polls.polls import Poll
from storage.session import UnitOfWork

_ALL = 100_000
_LEAST = timedelta(days=2)
"""The shortest consultation of members, even if the response is due sooner."""


def _give(
    ctx: CommandContext[UnitOfWork], request_id: int, other: OtherGroup, *, is_unknown: bool = False
) -> None:
    link = subgroups.find_parent_link(ctx.tx, ctx.group.id)
    is_from_subgroup = link is not None and link.larger_id == other.group.id
    transitions.add_side(
        ctx, request_id, other.group.id, ctx.group.id, is_advice=is_from_subgroup, is_unknown=is_unknown
    )


def _confirm(
    ctx: CommandContext[UnitOfWork],
    word: LazyText,
    request: LiaisonRequest,
    *buttons: Button,
    typed: str = "",
) -> Reply:
    return Reply(views.confirmation(word, read(ctx, request), *buttons, typed=typed))


def _step(
    ctx: CommandContext[UnitOfWork],
    command: type[Command],
    request: LiaisonRequest,
    kind: Kind,
    word: LazyText,
    *,
    text: str = "",
    leaving: tuple[int, ...] = (),
    before: Mapping[str, Any] | None = None,
    **changes: Unpack[RequestChanges],
) -> Reply:
    """Apply an event and confirm it with an Undo button. `before` is the snapshot, if one was taken already."""
    before = before or transitions.snapshot(ctx.tx, request)
    updated = transitions.take(ctx, request, kind, text=text, leaving=leaving, **changes)
    buttons = {Kind.DISPUTED: [views.mediator(updated)], Kind.TAKEN: [views.answer(updated)]}.get(kind, [])
    return _confirm(
        ctx, word, updated, *buttons, *transitions.undo_button(ctx, command, updated, before), typed=text
    )


def restore(ctx: CommandContext[UnitOfWork], before: Mapping[str, Any]) -> Reply:
    """Undo the latest event of a request, and show its restored status."""
    view = read(ctx, transitions.restore(ctx, before))
    return Reply(
        (StatusLine(Text("Undone:"), verbatim(end_sentence(view.brief))), Footnote(views.status(view)))
    )


# The sender


def ask(ctx: CommandContext[UnitOfWork], command: Ask) -> Reply:
    """Send a request to another group, or offer it to all related groups."""
    tx, group, other = ctx.tx, ctx.group, command.who.other
    due_at = resolve_due_date(ctx, "due", command.due, group.zone) if command.due else ctx.now + USUAL
    permissions.must_have_mandate(ctx, group.id)
    if other is None:
        permissions.may_offer(ctx)
    else:
        permissions.must_be_heard(ctx, other)
    key, is_unsolicited = ctx.generate_key(), other is not None and permissions.is_stranger(ctx, other)
    row = RequestRow(
        key=key,
        asker_id=group.id,
        text=command.text,
        asked_at=ctx.now,
        is_offer=other is None,
        due_at=due_at,
        state=RequestStatus.WAITING if other else RequestStatus.OFFERED,
        holder_id=other.group.id if other else 0,
    )
    request_id = tx.save(row).id
    transitions.add_side(ctx, request_id, group.id, 0)
    request = liaisons.by_key(tx, group.id, key)
    assert request is not None, "it was just written"
    if other is None:
        transitions.offer(ctx, request)
    else:
        _give(ctx, request_id, other, is_unknown=is_unsolicited)
    request = transitions.take(ctx, request, Kind.ASKED if other else Kind.OFFERED)
    reply = _confirm(
        ctx, Text("Asked:"), request, *make_inverse_buttons(Withdraw.path, *views.details(request).values)
    )
    if other is None or other.group.public_from is None or group.public_from is not None:
        return reply
    return Reply(
        (
            *reply.blocks,
            Footnote(Text("It does not stand on their public page, because your group has none.")),
        )
    )


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Make the recipient a text field, since public groups are in no menu, and prefill the due date."""

    def customize(field: FormField) -> FormField:
        if field.name == "who":
            return replace(field, input=FieldType.TEXT, most=200)
        if field.name == "due" and not field.value:
            return replace(field, value="in 4 weeks", at=ctx.now + USUAL)
        return field

    return form.map_fields(customize)


def accept(ctx: CommandContext[UnitOfWork], command: Accept) -> Reply:
    """Accept the response, which completes the request."""
    permissions.may_accept(ctx, command.request)
    return _step(ctx, Accept, command.request, Kind.ACCEPTED, Text("Done:"), state=RequestStatus.DONE)


def dispute(ctx: CommandContext[UnitOfWork], command: Dispute) -> Reply:
    """Reject a response as insufficient, allowing at least a week for the next one."""
    request = command.request
    permissions.may_dispute(ctx, request)
    changes: RequestChanges = {"state": RequestStatus.DISPUTED, "due_at": max(request.due_at, ctx.now + WEEK)}
    return _step(ctx, Dispute, request, Kind.DISPUTED, Text("Sent back:"), text=command.reason, **changes)


def withdraw(ctx: CommandContext[UnitOfWork], command: Withdraw) -> Reply:
    """Withdraw a request that the caller's group has sent."""
    request, label = command.request, Text("Withdrawn:", context="request")
    permissions.may_withdraw(ctx, request)
    return _step(
        ctx, Withdraw, request, Kind.WITHDRAWN, label, text=command.reason, state=RequestStatus.WITHDRAWN
    )


# The recipient


def take(ctx: CommandContext[UnitOfWork], command: Take) -> Reply:
    """Claim an open offer for the caller, which removes it from the other groups."""
    request, group_id = command.request, ctx.group.id
    permissions.may_take(ctx, request)
    others = {side.group_id for side in liaisons.sides(ctx.tx, request.id)} - {group_id, request.asker_id}
    changes: RequestChanges = {
        "state": RequestStatus.UNDER_WAY,
        "assigned_group_id": group_id,
        "claimed_by": ctx.membership.number,
    }
    return _step(ctx, Take, request, Kind.TAKEN, Text("You do it:"), leaving=tuple(others), **changes)


def move(ctx: CommandContext[UnitOfWork], command: Move) -> Reply:
    """Change the due date. The sender can only extend it.

    If the assigned group changes the date, it also acknowledges receipt.
    """
    request = command.request
    permissions.may_move(ctx, request)
    changes: RequestChanges = {"due_at": resolve_due_date(ctx, "when", command.when, request.zone)}
    if request.holder_id != ctx.group.id and changes["due_at"] < request.due_at:
        raise invalid_argument("when", Text("You can only give more time. Choose a later day."))
    if request.holder_id == ctx.group.id and request.state == RequestStatus.WAITING:
        changes["state"] = RequestStatus.RECEIVED
    require_change(
        {name: getattr(request, name) for name in changes}, changes, views.status(read(ctx, request))
    )
    return _step(ctx, Move, request, Kind.MOVED, Text("New date:"), text=command.reason, **changes)


def answer(ctx: CommandContext[UnitOfWork], command: Answer) -> Reply:
    """Send a final or interim response to a request."""
    request, group_id = command.request, ctx.group.id
    permissions.may_answer(ctx, request)
    changes: RequestChanges = {}
    if command.interim:
        permissions.must_have_room(ctx, request)
        if request.holder_id == group_id and request.state != RequestStatus.CONSIDERED:
            changes = {"state": RequestStatus.UNDER_WAY}
    else:
        claimed_by = request.taken_by if request.holder_id == group_id else 0
        changes = {"state": RequestStatus.ANSWERED, "assigned_group_id": group_id, "claimed_by": claimed_by}
    kind = Kind.REPORTED if command.interim else Kind.ANSWERED
    return _step(ctx, Answer, request, kind, Text("Answer sent:"), text=command.text, **changes)


def pass_on(ctx: CommandContext[UnitOfWork], command: Pass) -> Reply:
    """Refer a request to another group, unless it would be unsolicited there.

    A group that does not know this one has to be sent a request in this group's own name.
    """
    request, other = command.request, command.to
    permissions.may_hand_over(ctx, request)
    sides = {side.group_id: side for side in liaisons.sides(ctx.tx, request.id)}
    earlier, name = sides.get(other.group.id), other.group.name
    if earlier is not None and not earlier.left_at and earlier.from_id != ctx.group.id:
        raise invalid_argument(
            "to", Text("This request came by way of {group}. Answer it, or give it back.", group=name)
        )
    if permissions.is_stranger(ctx, other):
        raise invalid_argument(
            "to", Text("{group} does not know your group yet. Send it a request of your own.", group=name)
        )
    permissions.must_be_heard(ctx, other)
    before = transitions.snapshot(ctx.tx, request)
    _give(ctx, request.id, other)
    changes: RequestChanges = {
        "state": RequestStatus.WAITING,
        "assigned_group_id": other.group.id,
        "claimed_by": 0,
    }
    label = Text("Passed on:", context="request")
    return _step(ctx, Pass, request, Kind.PASSED, label, text=command.note, before=before, **changes)


def decline(ctx: CommandContext[UnitOfWork], command: Decline) -> Reply:
    """Decline a request, which returns it the way it came."""
    request, label = command.request, Text("Given back:")
    permissions.may_decline(ctx, request)
    before = transitions.snapshot(ctx.tx, request)
    changes, leaving = _give_back(ctx, request)
    return _step(
        ctx,
        Decline,
        request,
        Kind.DECLINED,
        label,
        text=command.reason,
        leaving=leaving,
        before=before,
        **changes,
    )


def _give_back(
    ctx: CommandContext[UnitOfWork], request: LiaisonRequest
) -> tuple[RequestChanges, tuple[int, ...]]:
    """Return a request to the nearest open group that referred it, to the open offer, or to its sender.

    Returns:
        The changes to the request, and the ids of the groups that leave it.
    """
    sides = {side.group_id: side for side in liaisons.sides(ctx.tx, request.id)}
    previous_id = request.from_id
    while previous_id and sides[previous_id].is_closed:
        previous_id = sides[previous_id].from_id
    if previous_id not in (request.asker_id, 0):
        return {"state": RequestStatus.WAITING, "assigned_group_id": previous_id, "claimed_by": 0}, (
            ctx.group.id,
        )
    if not request.is_offer:
        return {"state": RequestStatus.DECLINED}, ()
    transitions.offer(ctx, request)
    due_at = max(request.due_at, ctx.now + WEEK)
    return {"state": RequestStatus.OFFERED, "assigned_group_id": 0, "claimed_by": 0, "due_at": due_at}, ()


def group_closes(ctx: CommandContext[UnitOfWork], event: GroupClosing) -> None:
    """Withdraw a closing group's requests and decline those assigned to it. Its responses remain."""
    group_id, reason = (
        ctx.group.id,
        format_text(Text("That group is closed."), ctx.group.reader, PlainMarkup()),
    )
    for request in liaisons.list_requests(ctx.tx, group_id, True, _ALL):
        if request.asker_id == group_id:
            transitions.take(ctx, request, Kind.WITHDRAWN, text=reason, state=RequestStatus.WITHDRAWN)
        elif request.holder_id == group_id and request.owes_answer:
            changes, leaving = _give_back(ctx, request)
            transitions.take(ctx, request, Kind.DECLINED, text=reason, leaving=leaving, **changes)


def consult(ctx: CommandContext[UnitOfWork], command: Consult) -> Reply:
    """Open a consensus call about a request, whose outcome becomes the group's response.

    A private group's text is never used for a call that the public can read.
    """
    request = command.request
    permissions.may_hand_over(ctx, request)
    if not command.question and ctx.group.was_public(ctx.now) and not request.is_public:
        text = Text(
            "This request is not public, and your call will be. Write the proposal in your own words."
        )
        raise invalid_argument("question", text)
    duration = max(min(WEEK, request.due_at - ctx.now), _LEAST)
    posted = opening.call_for(
        ctx, command.question or request.text, duration, purpose=consequences.REQUEST, subject=request.key
    )
    transitions.take(ctx, request, Kind.CONSULTED, state=RequestStatus.CONSIDERED)
    return Reply(
        (*posted.blocks, Footnote(Text("The result goes back by itself, as your answer."), request.short))
    )


def _waiting_for(ctx: CommandContext[UnitOfWork], poll: Poll) -> LiaisonRequest | None:
    """Return the request that a consensus call is about, if the group still has to respond."""
    request = (
        liaisons.by_key(ctx.tx, ctx.group.id, poll.subject) if poll.purpose == consequences.REQUEST else None
    )
    return request if request and request.owes_answer and request.holder_id == ctx.group.id else None


def call_ended(ctx: CommandContext[UnitOfWork], event: opening.ConsequenceDue) -> None:
    """Send the outcome of a consensus call as the response, or log that the call was cancelled.

    The outcome is not copied: it is read from the poll whenever it is shown.

    Raises:
        CommandError: The request no longer needs this group's response.
    """
    if event.poll.purpose != consequences.REQUEST:
        return
    request, system_ctx = _waiting_for(ctx, event.poll), replace(ctx, membership_or_none=None)
    if event.ending is PollEnding.WITHDRAWN:
        if request is not None and request.state == RequestStatus.CONSIDERED:
            transitions.take(system_ctx, request, Kind.CALLED_OFF, state=RequestStatus.WAITING)
    elif request is not None:
        transitions.take(
            system_ctx, request, Kind.ANSWERED, poll_key=event.poll.key, state=RequestStatus.ANSWERED
        )
    else:
        list_button = Button(Text("Show requests"), "request list", ctx.group.mark)
        text = Text("The request was no longer waiting for this group, so the result did not go back.")
        raise CommandError(text, buttons=(list_button,))


def call_reopened(ctx: CommandContext[UnitOfWork], event: opening.PollReopened) -> None:
    """Mark a request as under consultation again when its consensus call is reopened."""
    if request := _waiting_for(ctx, event.poll):
        permissions.must_have_room(ctx, request)
        transitions.take(ctx, request, Kind.CONSULTED, state=RequestStatus.CONSIDERED)
