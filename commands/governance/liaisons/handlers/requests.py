"""Performs the commands about requests between groups."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from datetime import timedelta
from typing import Any, Unpack

from bot.blocks import Button, Footnote, StatusLine
from bot.errors import CommandError, invalid_argument, require_change
from bot.framework.buttons import make_inverse_buttons
from bot.framework.commands import Command
from bot.framework.feature import CommandContext, GroupClosing, PollEnding
from bot.i18n import LazyText, Text, verbatim
from bot.models.interactions import FieldType, Form, FormField, Reply
from bot.parse.due_dates import resolve_due_date
from bot.rendering.formatter import PlainMarkup, format_text
from bot.rendering.phrases import end_sentence
from commands.governance.liaisons import permissions, views
from commands.governance.liaisons.commands import (
    Accept,
    Answer,
    Ask,
    Consult,
    Decline,
    Dispute,
    Follow,
    Move,
    Pass,
    Take,
    Withdraw,
)
from commands.governance.liaisons.handlers import transitions
from commands.governance.liaisons.handlers.transitions import RequestChanges
from commands.governance.liaisons.lookup import read
from commands.governance.liaisons.rules import USUAL, WEEK, Kind
from commands.polls.api import opening
from storage import liaisons
from storage.groups import subgroups
from storage.groups.subgroups import OtherGroup
from storage.liaisons import LiaisonRequest, RequestRow, RequestStatus
from storage.polls import consequences
from storage.polls.polls import Poll
from storage.session import UnitOfWork

_ALL = 100_000
_LEAST = timedelta(days=2)
"""How long members are asked at least, also if the answer is due sooner."""


def _give(
    call: CommandContext[UnitOfWork], request_id: int, other: OtherGroup, *, is_unknown: bool = False
) -> None:
    link = subgroups.find_parent_link(call.tx, call.group.id)
    is_advice = link is not None and link.larger_id == other.group.id
    transitions.add_side(
        call, request_id, other.group.id, call.group.id, is_advice=is_advice, is_unknown=is_unknown
    )


def _confirm(
    call: CommandContext[UnitOfWork],
    word: LazyText,
    request: LiaisonRequest,
    *buttons: Button,
    typed: str = "",
) -> Reply:
    return Reply(views.confirmation(word, read(call, request), *buttons, typed=typed))


def _step(
    call: CommandContext[UnitOfWork],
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
    """A step with its confirmation and **Undo**. `before`: the snapshot, if something was written already."""
    before = before or transitions.snapshot(call.tx, request)
    now = transitions.take(call, request, kind, text=text, leaving=leaving, **changes)
    offered = {Kind.DISPUTED: [views.mediator(now)], Kind.TAKEN: [views.answer(now)]}.get(kind, [])
    return _confirm(
        call, word, now, *offered, *transitions.undo_button(call, command, now, before), typed=text
    )


def restore(call: CommandContext[UnitOfWork], before: Mapping[str, Any]) -> Reply:
    seen = read(call, transitions.restore(call, before))
    return Reply(
        (StatusLine(Text("Undone:"), verbatim(end_sentence(seen.brief))), Footnote(views.status(seen)))
    )


# The group that asks


def ask(call: CommandContext[UnitOfWork], command: Ask) -> Reply:
    tx, group, other = call.tx, call.group, command.who.other
    due_at = resolve_due_date(call, "due", command.due, group.zone) if command.due else call.at + USUAL
    permissions.must_have_mandate(call, group.id)
    if other is None:
        permissions.may_offer(call)
    else:
        permissions.must_be_heard(call, other)
    key, is_unknown = call.key(), other is not None and permissions.is_stranger(call, other)
    row = RequestRow(
        key=key,
        asker_id=group.id,
        text=command.text,
        asked_at=call.at,
        is_offer=other is None,
        due_at=due_at,
        state=RequestStatus.WAITING if other else RequestStatus.OFFERED,
        holder_id=other.group.id if other else 0,
    )
    request_id = tx.save(row).id
    transitions.add_side(call, request_id, group.id, 0)
    request = liaisons.by_key(tx, group.id, key)
    assert request is not None, "it was just written"
    if other is None:
        transitions.offer(call, request)
    else:
        _give(call, request_id, other, is_unknown=is_unknown)
    request = transitions.take(call, request, Kind.ASKED if other else Kind.OFFERED)
    reply = _confirm(
        call, Text("Asked:"), request, *make_inverse_buttons(Withdraw.path, *views.details(request).values)
    )
    if other is None or other.group.public_from is None or group.public_from is not None:
        return reply
    return Reply(
        (
            *reply.blocks,
            Footnote(Text("It does not stand on their public page, because your group has none.")),
        )
    )


def window(call: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """A public group is in no menu, so its name can be typed."""

    def filled(field: FormField) -> FormField:
        if field.name == "who":
            return replace(field, input=FieldType.TEXT, most=200)
        if field.name == "due" and not field.value:
            return replace(field, value="in 4 weeks", at=call.at + USUAL)
        return field

    return form.map_fields(filled)


def accept(call: CommandContext[UnitOfWork], command: Accept) -> Reply:
    permissions.may_accept(call, command.request)
    return _step(call, Accept, command.request, Kind.ACCEPTED, Text("Done:"), state=RequestStatus.DONE)


def dispute(call: CommandContext[UnitOfWork], command: Dispute) -> Reply:
    """The other group has a week at least for its next answer."""
    request = command.request
    permissions.may_dispute(call, request)
    changes: RequestChanges = {"state": RequestStatus.DISPUTED, "due_at": max(request.due_at, call.at + WEEK)}
    return _step(call, Dispute, request, Kind.DISPUTED, Text("Sent back:"), text=command.reason, **changes)


def withdraw(call: CommandContext[UnitOfWork], command: Withdraw) -> Reply:
    request, word = command.request, Text("Withdrawn:", context="request")
    permissions.may_withdraw(call, request)
    return _step(
        call, Withdraw, request, Kind.WITHDRAWN, word, text=command.reason, state=RequestStatus.WITHDRAWN
    )


# The group that is asked


def take(call: CommandContext[UnitOfWork], command: Take) -> Reply:
    request, group_id = command.request, call.group.id
    permissions.may_take(call, request)
    others = {side.group_id for side in liaisons.sides(call.tx, request.id)} - {group_id, request.asker_id}
    changes: RequestChanges = {
        "state": RequestStatus.UNDER_WAY,
        "holder_id": group_id,
        "taken_by": call.seat.number,
    }
    return _step(call, Take, request, Kind.TAKEN, Text("You do it:"), leaving=tuple(others), **changes)


def move(call: CommandContext[UnitOfWork], command: Move) -> Reply:
    """By it the group that has the request also says that it has received it."""
    request = command.request
    permissions.may_move(call, request)
    changes: RequestChanges = {"due_at": resolve_due_date(call, "when", command.when, request.zone)}
    if request.holder_id != call.group.id and changes["due_at"] < request.due_at:
        raise invalid_argument("when", Text("You can only give more time. Choose a later day."))
    if request.holder_id == call.group.id and request.state == RequestStatus.WAITING:
        changes["state"] = RequestStatus.RECEIVED
    require_change(
        {name: getattr(request, name) for name in changes}, changes, views.status(read(call, request))
    )
    return _step(call, Move, request, Kind.MOVED, Text("New date:"), text=command.reason, **changes)


def answer(call: CommandContext[UnitOfWork], command: Answer) -> Reply:
    request, group_id = command.request, call.group.id
    permissions.may_answer(call, request)
    changes: RequestChanges = {}
    if command.interim:
        permissions.must_have_room(call, request)
        if request.holder_id == group_id and request.state != RequestStatus.CONSIDERED:
            changes = {"state": RequestStatus.UNDER_WAY}
    else:
        taken_by = request.taken_by if request.holder_id == group_id else 0
        changes = {"state": RequestStatus.ANSWERED, "holder_id": group_id, "taken_by": taken_by}
    kind = Kind.REPORTED if command.interim else Kind.ANSWERED
    return _step(call, Answer, request, kind, Text("Answer sent:"), text=command.text, **changes)


def pass_on(call: CommandContext[UnitOfWork], command: Pass) -> Reply:
    """Only to a group that knows this one: strangers are asked in one's own name."""
    request, other = command.request, command.to
    permissions.may_hand_over(call, request)
    sides = {side.group_id: side for side in liaisons.sides(call.tx, request.id)}
    earlier, name = sides.get(other.group.id), other.group.name
    if earlier is not None and not earlier.left_at and earlier.from_id != call.group.id:
        raise invalid_argument(
            "to", Text("This request came by way of {group}. Answer it, or give it back.", group=name)
        )
    if permissions.is_stranger(call, other):
        raise invalid_argument(
            "to", Text("{group} does not know your group yet. Send it a request of your own.", group=name)
        )
    permissions.must_be_heard(call, other)
    before = transitions.snapshot(call.tx, request)
    _give(call, request.id, other)
    changes: RequestChanges = {"state": RequestStatus.WAITING, "holder_id": other.group.id, "taken_by": 0}
    word = Text("Passed on:", context="request")
    return _step(call, Pass, request, Kind.PASSED, word, text=command.note, before=before, **changes)


def decline(call: CommandContext[UnitOfWork], command: Decline) -> Reply:
    request, word = command.request, Text("Given back:")
    permissions.may_decline(call, request)
    before = transitions.snapshot(call.tx, request)
    changes, leaving = _give_back(call, request)
    return _step(
        call,
        Decline,
        request,
        Kind.DECLINED,
        word,
        text=command.reason,
        leaving=leaving,
        before=before,
        **changes,
    )


def _give_back(
    call: CommandContext[UnitOfWork], request: LiaisonRequest
) -> tuple[RequestChanges, tuple[int, ...]]:
    """It goes back the way it came: to the nearest group that passed it on and still meets, to anybody, or to the
    group that asked. Returns the changes, and the groups that leave the request."""
    sides = {side.group_id: side for side in liaisons.sides(call.tx, request.id)}
    back = request.from_id
    while back and sides[back].is_closed:
        back = sides[back].from_id
    if back not in (request.asker_id, 0):
        return {"state": RequestStatus.WAITING, "holder_id": back, "taken_by": 0}, (call.group.id,)
    if not request.is_offer:
        return {"state": RequestStatus.DECLINED}, ()
    transitions.offer(call, request)
    due_at = max(request.due_at, call.at + WEEK)
    return {"state": RequestStatus.OFFERED, "holder_id": 0, "taken_by": 0, "due_at": due_at}, ()


def group_closes(call: CommandContext[UnitOfWork], event: GroupClosing) -> None:
    """Nobody waits for a closed group, or works for one. Answers that it has given stay."""
    own, why = call.group.id, format_text(Text("That group is closed."), call.group.reader, PlainMarkup())
    for request in liaisons.list_requests(call.tx, own, True, _ALL):
        if request.asker_id == own:
            transitions.take(call, request, Kind.WITHDRAWN, text=why, state=RequestStatus.WITHDRAWN)
        elif request.holder_id == own and request.owes_answer:
            changes, leaving = _give_back(call, request)
            transitions.take(call, request, Kind.DECLINED, text=why, leaving=leaving, **changes)


def consult(call: CommandContext[UnitOfWork], command: Consult) -> Reply:
    """The words of a private group never become a call that the public reads."""
    request = command.request
    permissions.may_hand_over(call, request)
    if not command.question and call.group.was_public(call.at) and not request.is_public:
        text = Text(
            "This request is not public, and your call will be. Write the proposal in your own words."
        )
        raise invalid_argument("question", text)
    lasts = max(min(WEEK, request.due_at - call.at), _LEAST)
    posted = opening.call_for(
        call, command.question or request.text, lasts, purpose=consequences.REQUEST, subject=request.key
    )
    transitions.take(call, request, Kind.CONSULTED, state=RequestStatus.CONSIDERED)
    return Reply(
        (*posted.blocks, Footnote(Text("The result goes back by itself, as your answer."), request.short))
    )


def _waiting_for(call: CommandContext[UnitOfWork], poll: Poll) -> LiaisonRequest | None:
    """The request that this call is about, if the group still has to answer it."""
    request = (
        liaisons.by_key(call.tx, call.group.id, poll.subject)
        if poll.purpose == consequences.REQUEST
        else None
    )
    return request if request and request.owes_answer and request.holder_id == call.group.id else None


def call_ended(call: CommandContext[UnitOfWork], event: opening.ConsequenceDue) -> None:
    """The outcome is the answer. It is not copied: every reader asks the poll for it."""
    if event.poll.purpose != consequences.REQUEST:
        return
    request, nobody = _waiting_for(call, event.poll), replace(call, seat_or_none=None)
    if event.ending is PollEnding.WITHDRAWN:
        if request is not None and request.state == RequestStatus.CONSIDERED:
            transitions.take(nobody, request, Kind.CALLED_OFF, state=RequestStatus.WAITING)
    elif request is not None:
        transitions.take(
            nobody, request, Kind.ANSWERED, poll_key=event.poll.key, state=RequestStatus.ANSWERED
        )
    else:
        show = Button(Text("Show requests"), "request list", call.group.mark)
        text = Text("The request was no longer waiting for this group, so the result did not go back.")
        raise CommandError(text, buttons=(show,))


def call_reopened(call: CommandContext[UnitOfWork], event: opening.PollReopened) -> None:
    if request := _waiting_for(call, event.poll):
        permissions.must_have_room(call, request)
        transitions.take(call, request, Kind.CONSULTED, state=RequestStatus.CONSIDERED)


def follow(call: CommandContext[UnitOfWork], command: Follow) -> Reply:
    """A timer: an offer that nobody took is over, and of other requests people are reminded."""
    request = command.request
    if request.state == RequestStatus.OFFERED and request.due_at <= call.at:
        transitions.take(call, request, Kind.LAPSED, state=RequestStatus.LAPSED)
    elif request.owes_answer:
        transitions.remind(call, request)
    return Reply(())
