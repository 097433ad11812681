"""Who may do what with a poll now, and how changes get into the record."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime

from bot.blocks import Button
from bot.errors import Refusal, WindowNeeded, malformed, not_allowed
from bot.framework.buttons import VOTE
from bot.framework.feature import Call
from bot.framework.permissions import can_use, require_auth
from bot.framework.signature import spec_of
from bot.i18n import At, Code, Text, When, Words
from bot.models.audit_chain import Canonical
from bot.models.auth import AuthLevel
from bot.models.members import Role
from commands.polls.commands import Open
from commands.polls.handlers.opening import multipart
from commands.polls.models import CARD
from commands.polls.rules.methods import Method
from commands.polls.views.elections import stand_button
from commands.polls.views.labels import ask_again, ask_members, button
from storage import audit
from storage.db.base import short_id
from storage.engine import outbox
from storage.polls import office_votes, parts, polls
from storage.polls.polls import Poll
from storage.polls.states import ChangeKind, State
from storage.session import Session

_MANAGING = (
    "poll amend",
    "poll translate",
    "poll extend",
    "poll close",
    "poll nudge",
    "poll handover",
    "poll withdraw",
    "poll draw",
    "poll confirm",
    "poll strike",
)
"""The menu **Manage this poll**, in this order."""
_FOLLOWED = frozenset(
    f"poll.{change}"
    for change in (
        "admitted", "amended", "back", "came", "extended", "gone", "joined", "put-off", "recounted", "recused",
        "as-before", "renewed", "reopened", "returned", "spoke",
    )
)  # fmt: skip
"""Entries that tell of another time, or of other people who can vote: parts follow their whole."""


def manages(call: Call[Session], poll: Poll) -> bool:
    """Whether the caller asked, or facilitates."""
    seat = call.seat_or_none
    return seat is not None and (seat.number == poll.opener or seat.acts_as.rank >= Role.FACILITATOR.rank)


def must_manage(call: Call[Session], poll: Poll) -> None:
    """Raises Refusal for others. A poll with a consequence nobody holds up but who asked."""
    name = polls.opener_name(call.tx, poll)
    if not manages(call, poll):
        raise not_allowed(Text("Only {name} or a facilitator can change this poll.", name=name))
    if call.seat.number != poll.opener and poll.purpose:
        raise not_allowed(Text("Only {name} can change this poll. Members decide the rest.", name=name))
    if not call.is_undo:
        require_impartial(call, poll)


def is_party(tx: Session, poll: Poll, participant: int) -> bool:
    """Return whether a participant is a candidate in a vote about an office, or its subject."""
    if not office_votes.is_about_office(poll):
        return False
    return participant in poll.participants or participant in office_votes.get_vote(tx, poll).parties


def require_impartial(call: Call[Session], poll: Poll) -> None:
    """Check that the caller is neither a candidate in a poll nor its subject.

    Raises:
        Refusal: They are, or the poll is about an office and a candidate could hold their link or token.
    """
    if office_votes.is_about_office(poll):
        require_auth(call, AuthLevel.LINK)
    if call.seat_or_none is not None and is_party(call.tx, poll, call.seat.number):
        text = Text("This vote is about you, so you cannot manage it. It runs its course without you.")
        raise not_allowed(text, button(poll, Text("Details"), "poll show"))


def require_not_about_office(poll: Poll) -> None:
    """Check that a poll's schedule and management can be changed.

    Raises:
        Refusal: It is a vote about an office, for which both are fixed when it opens.
    """
    if office_votes.is_about_office(poll):
        text = Text("A vote about an office runs as it was announced. If it fails, you can start a new one.")
        raise not_allowed(text, button(poll, Text("Details"), "poll show"))


def must_be_whole(poll: Poll) -> None:
    """Raises Refusal for a part: its time is that of the whole."""
    if poll.part_of is not None:
        raise Refusal(
            Text("All parts have the same time. Use {whole}.", whole=Code(short_id("P", poll.number)))
        )


def must_be_open(poll: Poll, at: datetime) -> None:
    """Raises Refusal for a poll that is not open at this very moment."""
    if poll.state != State.OPEN or at >= poll.closes_at:
        raise not_open(poll)


def must_take_votes(poll: Poll) -> None:
    """Raises Refusal where everybody is asked for comments."""
    if poll.method == Method.NAMES:
        raise not_yet(poll)
    if poll.asks_everybody:
        comment = button(poll, Text("Comment"), "objection raise", kind="comment")
        if poll.method == Method.SIGNATURES:
            sign = button(poll, Text("Sign"), "poll sign")
            raise Refusal(Text("Nobody votes on a letter: everybody can sign it."), buttons=(sign,))
        raise Refusal(Text("Nobody votes on this: everybody can comment."), buttons=(comment,))


def not_yet(call_for_names: Poll) -> Refusal:
    """For what people try with a call for names, other than to stand."""
    if call_for_names.state != State.OPEN:
        return not_open(call_for_names)
    text = Text("People can stand until {closes}. Then members vote.", closes=At(call_for_names.closes_at))
    return Refusal(text, buttons=(stand_button(call_for_names),))


def not_open(poll: Poll) -> Refusal:
    """It has not begun, or is over."""
    if poll.state == State.SCHEDULED:
        return Refusal(Text("Voting opens {opens}.", opens=When(poll.opens_at)))
    if poll.state == State.WITHDRAWN:
        details = button(poll, Text("Details"), "poll show")
        return Refusal(Text("This poll was cancelled."), buttons=(details,))
    closed = min(poll.ended_at or poll.closes_at, poll.closes_at)
    show = button(poll, Text("Show result"), "poll show")
    return Refusal(Text("Too late: this poll closed {closed}.", closed=When(closed)), buttons=(show,))


def may_change(call: Call[Session], poll: Poll) -> None:
    """Raises Refusal for others, and once it is over."""
    if poll.state != State.SCHEDULED:
        must_be_open(poll, call.at)
    must_manage(call, poll)


def can_vote(call: Call[Session], poll: Poll) -> bool:
    return poll.state == State.OPEN and call.at < poll.closes_at and poll.place is not None


def is_over(call: Call[Session], poll: Poll) -> bool:
    return poll.state in (State.CLOSED, State.WITHDRAWN)


def menu_buttons(call: Call[Session], poll: Poll) -> tuple[Button, ...]:
    """What the caller can do with the poll now, for the menu."""
    if not manages(call, poll):
        return ()
    buttons = []
    if poll.state == State.CLOSED and not poll.purpose and can_use(call, spec_of(Open)):
        buttons.append(ask_members(poll) if poll.asks_everybody else ask_again(poll))
    for path in _MANAGING:
        handler = call.registry.commands[path]
        if handler.takes(call, "poll", poll) and can_use(call, spec_of(handler.command)):
            # These two could do without an answer, and would act at once.
            window = {"window": "yes"} if path in ("poll amend", "poll withdraw") else {}
            buttons.append(button(poll, handler.command.title or handler.command.about, path, **window))
    return tuple(buttons)


def add_entry(
    call: Call[Session],
    poll: Poll,
    entry: str,
    by: int | None,
    facts: Mapping[str, Canonical] | None = None,
    *,
    members: Mapping[str, Canonical] | None = None,
    reason: str = "",
    change: ChangeKind | None = None,
) -> int:
    """Writes an entry of the record, and updates the card. `by` is None for a timer. With `change` the card tells
    everybody of it. `members`: facts for them alone. Returns the number of the entry."""
    seq = audit.note(call, entry, poll, facts, by=by, members=members, reason=reason)
    if change is not None:
        polls.add_change(call.tx, poll.id, seq, change, by or 0)
    outbox.refresh_cards(call.tx, CARD, poll.key)
    if (poll.parts or poll.part_of) and entry in _FOLLOWED:
        tx, whole_id = call.tx, poll.part_of or poll.id
        parts.forget_results(tx, whole_id)
        tx.at_end((multipart.follow, whole_id), lambda: multipart.follow(tx, whole_id))
    return seq


def reject_choice(call: Call[Session], explanation: Words) -> Exception:
    """Return what to raise for an invalid vote: a typed one opens the ballot, with the explanation on it."""
    error = malformed("choice", explanation)
    return WindowNeeded(VOTE, errors=error.faults) if call.is_typed else error
