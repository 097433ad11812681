"""Who may do what with a poll now, and how changes get into the record."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime

from bot.blocks import Button
from bot.errors import CommandError, FormRequired, invalid_argument, permission_denied
from bot.framework.buttons import VOTE
from bot.framework.context import CommandContext
from bot.framework.permissions import can_use, require_auth
from bot.framework.signature import get_signature
from bot.i18n import Code, LazyText, RelativeTime, ShortDateTime, Text
from bot.models.audit_chain import AuditValue
from bot.models.auth import AuthLevel
from bot.models.members import Role
from commands.polls.commands import Open
from commands.polls.handlers.opening import multipart
from commands.polls.models import CARD
from commands.polls.rules.methods import VotingMethod
from commands.polls.views.elections import stand_button
from commands.polls.views.labels import ask_members, make_poll_button, make_repeat_button
from storage import audit
from storage.db.base import short_id
from storage.engine import outbox
from storage.polls import office_votes, parts, polls
from storage.polls.polls import Poll
from storage.polls.states import ChangeKind, PollStatus
from storage.session import UnitOfWork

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
        "admitted",
        "amended",
        "back",
        "came",
        "extended",
        "gone",
        "joined",
        "put-off",
        "recounted",
        "recused",
        "as-before",
        "renewed",
        "reopened",
        "returned",
        "spoke",
    )
)
"""Entries that tell of another time, or of other people who can vote: parts follow their whole."""


def manages(ctx: CommandContext[UnitOfWork], poll: Poll) -> bool:
    """Whether the caller asked, or facilitates."""
    seat = ctx.membership_or_none
    return seat is not None and (seat.number == poll.opener or seat.acts_as.rank >= Role.FACILITATOR.rank)


def require_can_manage(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    """Raises CommandError for others. A poll with a consequence nobody holds up but who asked."""
    name = polls.opener_name(ctx.tx, poll)
    if not manages(ctx, poll):
        raise permission_denied(Text("Only {name} or a facilitator can change this poll.", name=name))
    if ctx.membership.number != poll.opener and poll.purpose:
        raise permission_denied(Text("Only {name} can change this poll. Members decide the rest.", name=name))
    if not ctx.is_undo:
        require_impartial(ctx, poll)


def is_party(tx: UnitOfWork, poll: Poll, participant: int) -> bool:
    """Return whether a participant is a candidate in a vote about an office, or its subject."""
    if not office_votes.is_about_office(poll):
        return False
    return participant in poll.participants or participant in office_votes.get_vote(tx, poll).parties


def require_impartial(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    """Check that the caller is neither a candidate in a poll nor its subject.

    Raises:
        CommandError: They are, or the poll is about an office and a candidate could hold their link or token.
    """
    if office_votes.is_about_office(poll):
        require_auth(ctx, AuthLevel.LINK)
    if ctx.membership_or_none is not None and is_party(ctx.tx, poll, ctx.membership.number):
        text = Text("This vote is about you, so you cannot manage it. It runs its course without you.")
        raise permission_denied(text, make_poll_button(poll, Text("Details"), "poll show"))


def require_not_about_office(poll: Poll) -> None:
    """Check that a poll's schedule and management can be changed.

    Raises:
        CommandError: It is a vote about an office, for which both are fixed when it opens.
    """
    if office_votes.is_about_office(poll):
        text = Text("A vote about an office runs as it was announced. If it fails, you can start a new one.")
        raise permission_denied(text, make_poll_button(poll, Text("Details"), "poll show"))


def must_be_whole(poll: Poll) -> None:
    """Raises CommandError for a part: its time is that of the whole."""
    if poll.part_of is not None:
        raise CommandError(
            Text("All parts have the same time. Use {whole}.", whole=Code(short_id("P", poll.number)))
        )


def require_open(poll: Poll, at: datetime) -> None:
    """Raises CommandError for a poll that is not open at this very moment."""
    if poll.state != PollStatus.OPEN or at >= poll.closes_at:
        raise not_open(poll)


def must_take_votes(poll: Poll) -> None:
    """Raises CommandError where everybody is asked for comments."""
    if poll.method == VotingMethod.NAMES:
        raise not_yet(poll)
    if poll.asks_everybody:
        comment = make_poll_button(poll, Text("Comment"), "objection raise", kind="comment")
        if poll.method == VotingMethod.SIGNATURES:
            sign = make_poll_button(poll, Text("Sign"), "poll sign")
            raise CommandError(Text("Nobody votes on a letter: everybody can sign it."), buttons=(sign,))
        raise CommandError(Text("Nobody votes on this: everybody can comment."), buttons=(comment,))


def not_yet(call_for_names: Poll) -> CommandError:
    """For what people try with a call for names, other than to stand."""
    if call_for_names.state != PollStatus.OPEN:
        return not_open(call_for_names)
    text = Text(
        "People can stand until {closes}. Then members vote.", closes=ShortDateTime(call_for_names.closes_at)
    )
    return CommandError(text, buttons=(stand_button(call_for_names),))


def not_open(poll: Poll) -> CommandError:
    """It has not begun, or is over."""
    if poll.state == PollStatus.SCHEDULED:
        return CommandError(Text("Voting opens {opens}.", opens=RelativeTime(poll.opens_at)))
    if poll.state == PollStatus.WITHDRAWN:
        details = make_poll_button(poll, Text("Details"), "poll show")
        return CommandError(Text("This poll was cancelled."), buttons=(details,))
    closed = min(poll.ended_at or poll.closes_at, poll.closes_at)
    show = make_poll_button(poll, Text("Show result"), "poll show")
    return CommandError(
        Text("Too late: this poll closed {closed}.", closed=RelativeTime(closed)), buttons=(show,)
    )


def require_can_edit(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    """Raises CommandError for others, and once it is over."""
    if poll.state != PollStatus.SCHEDULED:
        require_open(poll, ctx.now)
    require_can_manage(ctx, poll)


def can_vote(ctx: CommandContext[UnitOfWork], poll: Poll) -> bool:
    return poll.state == PollStatus.OPEN and ctx.now < poll.closes_at and poll.place is not None


def is_over(ctx: CommandContext[UnitOfWork], poll: Poll) -> bool:
    return poll.state in (PollStatus.CLOSED, PollStatus.WITHDRAWN)


def menu_buttons(ctx: CommandContext[UnitOfWork], poll: Poll) -> tuple[Button, ...]:
    """What the caller can do with the poll now, for the menu."""
    if not manages(ctx, poll):
        return ()
    buttons = []
    if poll.state == PollStatus.CLOSED and not poll.purpose and can_use(ctx, get_signature(Open)):
        buttons.append(ask_members(poll) if poll.asks_everybody else make_repeat_button(poll))
    for path in _MANAGING:
        handler = ctx.registry.commands[path]
        if handler.takes(ctx, "poll", poll) and can_use(ctx, get_signature(handler.command)):
            # These two could do without an answer, and would act at once.
            window = {"window": "yes"} if path in ("poll amend", "poll withdraw") else {}
            buttons.append(
                make_poll_button(poll, handler.command.title or handler.command.description, path, **window)
            )
    return tuple(buttons)


def log_poll_event(
    ctx: CommandContext[UnitOfWork],
    poll: Poll,
    entry: str,
    by: int | None,
    facts: Mapping[str, AuditValue] | None = None,
    *,
    members: Mapping[str, AuditValue] | None = None,
    reason: str = "",
    change: ChangeKind | None = None,
) -> int:
    """Writes an entry of the record, and updates the card. `by` is None for a timer. With `change` the card tells
    everybody of it. `members`: facts for them alone. Returns the number of the entry."""
    seq = audit.log_event(ctx, entry, poll, facts, by=by, members=members, reason=reason)
    if change is not None:
        polls.add_change(ctx.tx, poll.id, seq, change, by or 0)
    outbox.refresh_cards(ctx.tx, CARD, poll.key)
    if (poll.parts or poll.part_of) and entry in _FOLLOWED:
        tx, whole_id = ctx.tx, poll.part_of or poll.id
        parts.forget_results(tx, whole_id)
        tx.at_end((multipart.follow, whole_id), lambda: multipart.follow(tx, whole_id))
    return seq


def reject_choice(ctx: CommandContext[UnitOfWork], explanation: LazyText) -> Exception:
    """Return what to raise for an invalid vote: a typed one opens the ballot, with the explanation on it."""
    error = invalid_argument("choice", explanation)
    return FormRequired(VOTE, errors=error.faults) if ctx.is_typed else error
