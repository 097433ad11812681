"""Performs the commands about requests between groups."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from datetime import timedelta
from typing import Any, Unpack

from bot.blocks import Button, Small, State
from bot.errors import Refusal, malformed, must_differ
from bot.framework.buttons import undo
from bot.framework.commands import Command
from bot.framework.feature import Call, Ending, GroupCloses
from bot.i18n import Text, Words, verbatim
from bot.models.interactions import Field, Form, Input, Reply
from bot.parse.due_dates import due_in
from bot.rendering.formatter import PlainMarkup, write
from bot.rendering.phrases import sentence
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
from storage.liaisons import Request, RequestRow, Status
from storage.polls import consequences
from storage.polls.polls import Poll
from storage.session import Session

_ALL = 100_000
_LEAST = timedelta(days=2)
"""How long members are asked at least, also if the answer is due sooner."""


def _give(call: Call[Session], request_id: int, other: OtherGroup, *, is_unknown: bool = False) -> None:
    link = subgroups.mandate(call.tx, call.group.id)
    is_advice = link is not None and link.larger_id == other.group.id
    transitions.add_side(
        call, request_id, other.group.id, call.group.id, is_advice=is_advice, is_unknown=is_unknown
    )


def _confirm(call: Call[Session], word: Words, request: Request, *buttons: Button, typed: str = "") -> Reply:
    return Reply(views.confirmation(word, read(call, request), *buttons, typed=typed))


def _step(
    call: Call[Session],
    command: type[Command],
    request: Request,
    kind: Kind,
    word: Words,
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


def restore(call: Call[Session], before: Mapping[str, Any]) -> Reply:
    seen = read(call, transitions.restore(call, before))
    return Reply((State(Text("Undone:"), verbatim(sentence(seen.brief))), Small(views.status(seen))))


# The group that asks


def ask(call: Call[Session], command: Ask) -> Reply:
    tx, group, other = call.tx, call.group, command.who.other
    due_at = due_in(call, "due", command.due, group.zone) if command.due else call.at + USUAL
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
        state=Status.WAITING if other else Status.OFFERED,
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
    reply = _confirm(call, Text("Asked:"), request, *undo(Withdraw.path, *views.details(request).values))
    if other is None or other.group.public_from is None or group.public_from is not None:
        return reply
    return Reply(
        (*reply.blocks, Small(Text("It does not stand on their public page, because your group has none.")))
    )


def window(call: Call[Session], known: Mapping[str, Any], form: Form) -> Form:
    """A public group is in no menu, so its name can be typed."""

    def filled(field: Field) -> Field:
        if field.name == "who":
            return replace(field, input=Input.TEXT, most=200)
        if field.name == "due" and not field.value:
            return replace(field, value="in 4 weeks", at=call.at + USUAL)
        return field

    return form.map_fields(filled)


def accept(call: Call[Session], command: Accept) -> Reply:
    permissions.may_accept(call, command.request)
    return _step(call, Accept, command.request, Kind.ACCEPTED, Text("Done:"), state=Status.DONE)


def dispute(call: Call[Session], command: Dispute) -> Reply:
    """The other group has a week at least for its next answer."""
    request = command.request
    permissions.may_dispute(call, request)
    changes: RequestChanges = {"state": Status.DISPUTED, "due_at": max(request.due_at, call.at + WEEK)}
    return _step(call, Dispute, request, Kind.DISPUTED, Text("Sent back:"), text=command.reason, **changes)


def withdraw(call: Call[Session], command: Withdraw) -> Reply:
    request, word = command.request, Text("Withdrawn:", context="request")
    permissions.may_withdraw(call, request)
    return _step(call, Withdraw, request, Kind.WITHDRAWN, word, text=command.reason, state=Status.WITHDRAWN)


# The group that is asked


def take(call: Call[Session], command: Take) -> Reply:
    request, group_id = command.request, call.group.id
    permissions.may_take(call, request)
    others = {side.group_id for side in liaisons.sides(call.tx, request.id)} - {group_id, request.asker_id}
    changes: RequestChanges = {"state": Status.UNDER_WAY, "holder_id": group_id, "taken_by": call.seat.number}
    return _step(call, Take, request, Kind.TAKEN, Text("You do it:"), leaving=tuple(others), **changes)


def move(call: Call[Session], command: Move) -> Reply:
    """By it the group that has the request also says that it has received it."""
    request = command.request
    permissions.may_move(call, request)
    changes: RequestChanges = {"due_at": due_in(call, "when", command.when, request.zone)}
    if request.holder_id != call.group.id and changes["due_at"] < request.due_at:
        raise malformed("when", Text("You can only give more time. Choose a later day."))
    if request.holder_id == call.group.id and request.state == Status.WAITING:
        changes["state"] = Status.RECEIVED
    must_differ(
        {name: getattr(request, name) for name in changes}, changes, views.status(read(call, request))
    )
    return _step(call, Move, request, Kind.MOVED, Text("New date:"), text=command.reason, **changes)


def answer(call: Call[Session], command: Answer) -> Reply:
    request, group_id = command.request, call.group.id
    permissions.may_answer(call, request)
    changes: RequestChanges = {}
    if command.interim:
        permissions.must_have_room(call, request)
        if request.holder_id == group_id and request.state != Status.CONSIDERED:
            changes = {"state": Status.UNDER_WAY}
    else:
        taken_by = request.taken_by if request.holder_id == group_id else 0
        changes = {"state": Status.ANSWERED, "holder_id": group_id, "taken_by": taken_by}
    kind = Kind.REPORTED if command.interim else Kind.ANSWERED
    return _step(call, Answer, request, kind, Text("Answer sent:"), text=command.text, **changes)


def pass_on(call: Call[Session], command: Pass) -> Reply:
    """Only to a group that knows this one: strangers are asked in one's own name."""
    request, other = command.request, command.to
    permissions.may_hand_over(call, request)
    sides = {side.group_id: side for side in liaisons.sides(call.tx, request.id)}
    earlier, name = sides.get(other.group.id), other.group.name
    if earlier is not None and not earlier.left_at and earlier.from_id != call.group.id:
        raise malformed(
            "to", Text("This request came by way of {group}. Answer it, or give it back.", group=name)
        )
    if permissions.is_stranger(call, other):
        raise malformed(
            "to", Text("{group} does not know your group yet. Send it a request of your own.", group=name)
        )
    permissions.must_be_heard(call, other)
    before = transitions.snapshot(call.tx, request)
    _give(call, request.id, other)
    changes: RequestChanges = {"state": Status.WAITING, "holder_id": other.group.id, "taken_by": 0}
    word = Text("Passed on:", context="request")
    return _step(call, Pass, request, Kind.PASSED, word, text=command.note, before=before, **changes)


def decline(call: Call[Session], command: Decline) -> Reply:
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


def _give_back(call: Call[Session], request: Request) -> tuple[RequestChanges, tuple[int, ...]]:
    """It goes back the way it came: to the nearest group that passed it on and still meets, to anybody, or to the
    group that asked. Returns the changes, and the groups that leave the request."""
    sides = {side.group_id: side for side in liaisons.sides(call.tx, request.id)}
    back = request.from_id
    while back and sides[back].is_closed:
        back = sides[back].from_id
    if back not in (request.asker_id, 0):
        return {"state": Status.WAITING, "holder_id": back, "taken_by": 0}, (call.group.id,)
    if not request.is_offer:
        return {"state": Status.DECLINED}, ()
    transitions.offer(call, request)
    due_at = max(request.due_at, call.at + WEEK)
    return {"state": Status.OFFERED, "holder_id": 0, "taken_by": 0, "due_at": due_at}, ()


def group_closes(call: Call[Session], event: GroupCloses) -> None:
    """Nobody waits for a closed group, or works for one. Answers that it has given stay."""
    own, why = call.group.id, write(Text("That group is closed."), call.group.reader, PlainMarkup())
    for request in liaisons.listed(call.tx, own, True, _ALL):
        if request.asker_id == own:
            transitions.take(call, request, Kind.WITHDRAWN, text=why, state=Status.WITHDRAWN)
        elif request.holder_id == own and request.owes_answer:
            changes, leaving = _give_back(call, request)
            transitions.take(call, request, Kind.DECLINED, text=why, leaving=leaving, **changes)


def consult(call: Call[Session], command: Consult) -> Reply:
    """The words of a private group never become a call that the public reads."""
    request = command.request
    permissions.may_hand_over(call, request)
    if not command.question and call.group.was_public(call.at) and not request.is_public:
        text = Text(
            "This request is not public, and your call will be. Write the proposal in your own words."
        )
        raise malformed("question", text)
    lasts = max(min(WEEK, request.due_at - call.at), _LEAST)
    posted = opening.call_for(
        call, command.question or request.text, lasts, purpose=consequences.REQUEST, subject=request.key
    )
    transitions.take(call, request, Kind.CONSULTED, state=Status.CONSIDERED)
    return Reply(
        (*posted.blocks, Small(Text("The result goes back by itself, as your answer."), request.short))
    )


def _waiting_for(call: Call[Session], poll: Poll) -> Request | None:
    """The request that this call is about, if the group still has to answer it."""
    request = (
        liaisons.by_key(call.tx, call.group.id, poll.subject)
        if poll.purpose == consequences.REQUEST
        else None
    )
    return request if request and request.owes_answer and request.holder_id == call.group.id else None


def call_ended(call: Call[Session], event: opening.ConsequenceDue) -> None:
    """The outcome is the answer. It is not copied: every reader asks the poll for it."""
    if event.poll.purpose != consequences.REQUEST:
        return
    request, nobody = _waiting_for(call, event.poll), replace(call, seat_or_none=None)
    if event.ending is Ending.WITHDRAWN:
        if request is not None and request.state == Status.CONSIDERED:
            transitions.take(nobody, request, Kind.CALLED_OFF, state=Status.WAITING)
    elif request is not None:
        transitions.take(nobody, request, Kind.ANSWERED, poll_key=event.poll.key, state=Status.ANSWERED)
    else:
        show = Button(Text("Show requests"), "request list", call.group.mark)
        text = Text("The request was no longer waiting for this group, so the result did not go back.")
        raise Refusal(text, buttons=(show,))


def call_reopened(call: Call[Session], event: opening.PollReopened) -> None:
    if request := _waiting_for(call, event.poll):
        permissions.must_have_room(call, request)
        transitions.take(call, request, Kind.CONSULTED, state=Status.CONSIDERED)


def follow(call: Call[Session], command: Follow) -> Reply:
    """A timer: an offer that nobody took is over, and of other requests people are reminded."""
    request = command.request
    if request.state == Status.OFFERED and request.due_at <= call.at:
        transitions.take(call, request, Kind.LAPSED, state=Status.LAPSED)
    elif request.owes_answer:
        transitions.remind(call, request)
    return Reply(())
