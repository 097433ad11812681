"""Who may do what with a poll now, and how changes get into the record."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta

from bot.blocks import Button
from bot.errors import CommandError, FormRequired, invalid_argument, permission_denied
from bot.framework.buttons import VOTE, undo_expired_error
from bot.framework.context import CommandContext
from bot.framework.permissions import can_use, require_auth
from bot.framework.signature import get_signature
from bot.framework.undo import UNDO_PERIOD
from bot.i18n import Code, LazyText, Plural, RelativeTime, ShortDateTime, Text
from bot.models.auth import AuthLevel
from bot.models.charters import load_charter
from bot.models.members import Role
from commands.polls.commands import Open
from commands.polls.handlers.details import get_rules, is_settled, voted
from commands.polls.handlers.opening import multipart
from commands.polls.handlers.opening.charter_limits import source, time_to_read
from commands.polls.handlers.voting import pending_voters
from commands.polls.models import TIME_AFTER_RECOUNT
from commands.polls.rules.methods import OBJECT, VotingMethod
from commands.polls.views import confirmations
from commands.polls.views.elections import stand_button
from commands.polls.views.labels import ask_members, make_poll_button, make_repeat_button
from storage import audit, elections
from storage.charters import charters
from storage.db.base import short_id
from storage.objections import objections
from storage.polls import ballots, consequences, office_votes, polls, secret_ballots, ties
from storage.polls.polls import Change, Poll
from storage.polls.states import ChangeKind, PollStatus, Visibility
from storage.polls.ties import PollTie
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
FULL_DAY = timedelta(days=1)
"""For so long everybody can vote at least, also when the result is certain."""
PAUSE = timedelta(hours=24)
"""Between two reminders of the same poll, at least."""
FINAL_VOTE_NOTICE = Text(
    "A secret vote that is cast through a coordinator’s link cannot be shown or changed."
)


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


def reject_choice(ctx: CommandContext[UnitOfWork], explanation: LazyText) -> Exception:
    """Return what to raise for an invalid vote: a typed one opens the ballot, with the explanation on it."""
    error = invalid_argument("choice", explanation)
    return FormRequired(VOTE, errors=error.faults) if ctx.is_typed else error


def may_amend(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    """Raises CommandError for others, and where the words are not theirs to change: they name its
    consequence, or minutes say that a meeting agreed on them."""
    require_can_edit(ctx, poll)
    if poll.purpose:
        raise CommandError(
            Text("The question says what will be done. To change it, cancel this poll and ask again.")
        )
    if poll.agreed_in and ctx.now - poll.opens_at >= UNDO_PERIOD:
        raise CommandError(
            Text("A meeting agreed on these words. To change them, cancel this poll and ask again.")
        )


def may_extend(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    """Raises CommandError for others, and where it got more time already."""
    require_open(poll, ctx.now)
    must_be_whole(poll)
    require_can_manage(ctx, poll)
    require_not_about_office(poll)
    if poll.extended:
        raise CommandError(Text("This poll got more time already. That is possible once."))


def may_close(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    """Raises CommandError for others, and while the poll has to stay open."""
    if poll.state != PollStatus.OPEN:
        raise not_open(poll)
    must_be_whole(poll)
    require_can_manage(ctx, poll)
    if ctx.now < poll.closes_at:
        must_be_complete(ctx, poll)


def _require_time_after_recount(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    """Stop a coordinator from reading a secret vote in the result by taking out the others and closing at once."""
    recount = audit.latest_of_kind(ctx.tx, poll.group_id, poll.short, "poll.recounted")
    if recount is not None and ctx.now < (until := recount.at + TIME_AFTER_RECOUNT):
        text = Text(
            "Voters were removed from this secret poll. The others can reconsider until {until}, so it stays open.",
            until=ShortDateTime(until),
        )
        raise CommandError(text)


def must_be_complete(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    """Raises CommandError unless an open poll can close early: everybody has voted or the missing votes change nothing, no
    objection waits for an answer, and it was open for as long as the rules ask."""
    tx, raised = ctx.tx, objections.summarize_objections(ctx.tx, poll.id)
    if poll.purpose:
        text = Text(
            "This poll changes something, so it stays open. It closes {closes}.",
            closes=RelativeTime(poll.closes_at),
        )
        raise CommandError(text)
    if poll.asks_everybody:
        text = Text(
            "It stays open for everybody until {closes}. Before that, it can only be cancelled.",
            closes=ShortDateTime(poll.closes_at),
        )
        raise CommandError(
            text, buttons=(make_poll_button(poll, Text("Cancel poll"), "poll withdraw", window="yes"),)
        )
    missing = pending_voters.count(tx, poll, ctx.now)
    is_early = ctx.now - poll.opens_at < FULL_DAY
    if missing and (is_early or raised.standing or multipart.is_large(poll) or not is_settled(tx, poll)):
        raise CommandError(
            Plural(
                "{n} person has not voted yet. This poll closes {closes}.",
                "{n} people have not voted yet. This poll closes {closes}.",
                n=missing,
                closes=RelativeTime(poll.closes_at),
            )
        )
    if raised.unanswered or (raised.standing and OBJECT in get_rules(poll).method.traits.stops):
        text = Text("An objection is open. This poll closes {closes}.", closes=RelativeTime(poll.closes_at))
        raise CommandError(text, buttons=(make_poll_button(poll, Text("Details"), "poll show"),))
    if poll.corrected_at is not None and ctx.now < (until := poll.corrected_at + time_to_read(tx, poll)):
        text = Text(
            "The spelling was corrected. Voters can check it until {until}.", until=ShortDateTime(until)
        )
        raise CommandError(text)
    if poll.visibility == Visibility.SECRET:
        _require_time_after_recount(ctx, poll)
    if poll.parts and get_rules(poll).assents:
        _must_have_seen_parts(ctx, poll)
    poll_charter = charters.of_poll(tx, poll.id)
    charter = load_charter(poll_charter.rules)
    minimum = charter.of(poll_charter.kind).minimum if poll_charter.applies else None
    if minimum and ctx.now - poll.opens_at < minimum:
        earliest, why = ShortDateTime(poll.opens_at + minimum), source(charter, "minimum", poll_charter.kind)
        text = Text(
            "The rules keep this poll open until {earliest} ({source}).", earliest=earliest, source=why
        )
        raise CommandError(text)


def _must_have_seen_parts(ctx: CommandContext[UnitOfWork], whole: Poll) -> None:
    """Who answered other parts agrees to the rest by silence. Raises CommandError while they may not have seen one of these:
    it was edited, or has come back."""
    tx, length = ctx.tx, time_to_read(ctx.tx, whole)
    for part in polls.list_items(tx, whole.id):
        back = (each.at for each in polls.list_changes(tx, part.id) if each.kind == ChangeKind.REOPENED)
        since = max(filter(None, (part.edited_at, *back)), default=None)
        if part.ended_at or since is None or ctx.now >= since + length:
            continue
        if multipart.is_large(whole) or voted(tx, part) < voted(tx, whole):
            until = ShortDateTime(min(since + length, whole.closes_at))
            text = Text(
                "Part {part} changed. Voters can check it until {until}.", part=part.part, until=until
            )
            raise CommandError(text)


def require_can_cancel(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    """Check that the caller can cancel a poll.

    Raises:
        CommandError: They do not manage it, it is over, or it is a vote about an office in which others have
        taken part.
    """
    require_can_edit(ctx, poll)
    if not office_votes.is_about_office(poll):
        return
    has_candidates = any(each.stands for each in elections.list_candidates_for_poll(ctx.tx, poll))
    if poll.purpose == elections.VOTE or has_candidates or ballots.any_cast(ctx.tx, poll.id):
        text = Text(
            "A vote about an office cannot be cancelled once it has a candidate or a ballot. Members decide it."
        )
        raise permission_denied(text, make_poll_button(poll, Text("Details"), "poll show"))
    if ctx.is_undo and ctx.now - poll.opens_at >= UNDO_PERIOD:
        require_impartial(ctx, poll)


def may_reopen(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    """Raises CommandError for others, for a poll that was not cancelled by somebody, and when it is too late."""
    require_can_manage(ctx, poll)
    require_not_about_office(poll)
    if (
        poll.part_of is not None
        and (whole := polls.get_parent_poll(ctx.tx, poll)).state != PollStatus.SCHEDULED
    ):
        require_open(whole, ctx.now)
    changes = polls.list_changes(ctx.tx, poll.id)
    kinds = {change.kind for change in changes}
    if poll.state != PollStatus.WITHDRAWN or kinds.isdisjoint((ChangeKind.WITHDRAWN, ChangeKind.UNDONE)):
        raise CommandError(Text("This poll was not cancelled."), buttons=(make_repeat_button(poll),))
    if ctx.now >= poll.closes_at:
        raise undo_expired_error(Text("It would be closed by now."), make_repeat_button(poll))
    if poll.ended_at is None or ctx.now - poll.ended_at >= UNDO_PERIOD:
        raise undo_expired_error(Text("An hour has passed."), make_repeat_button(poll))
    # Otherwise a proposer could hide a poll until it is too late to object.
    if poll.closes_at - ctx.now < _time_cancelled(changes, ctx.now):
        raise undo_expired_error(Text("Too little time is left to vote."), make_repeat_button(poll))
    if poll.purpose and consequences.running_about(ctx.tx, poll.group_id, poll.purpose, poll.subject):
        raise undo_expired_error(Text("Another poll is about the same."))


def _time_cancelled(changes: Sequence[Change], now: datetime) -> timedelta:
    """For how long nobody could vote, over all times that it was cancelled."""
    ended = [each.at for each in changes if each.kind in (ChangeKind.WITHDRAWN, ChangeKind.UNDONE)]
    back = [each.at for each in changes if each.kind == ChangeKind.REOPENED]
    pairs = zip(reversed(ended), reversed([*back, now]), strict=False)
    return sum((until - since for since, until in pairs), timedelta())


def may_nudge(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    """Raises CommandError for others, soon after the last reminder, and once everybody has voted."""
    tx = ctx.tx
    must_take_votes(poll)
    require_open(poll, ctx.now)
    must_be_whole(poll)
    require_can_manage(ctx, poll)
    if poll.reminded_at is not None and ctx.now - poll.reminded_at < PAUSE:
        raise CommandError(confirmations.reminded_before(poll.reminded_at, poll.reminded_at + PAUSE))
    if pending_voters.is_complete(tx, poll, ctx.now):
        raise CommandError(Text("Everybody has voted."))


def require_can_hand_over(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    """Check that the caller can pass a poll to another facilitator."""
    require_can_edit(ctx, poll)
    require_not_about_office(poll)


def open_tie(ctx: CommandContext[UnitOfWork], poll: Poll) -> PollTie:
    """Raises CommandError unless the poll ended in a tie that waits to be broken."""
    if poll.state != PollStatus.CLOSED:
        raise CommandError(Text("This poll is not closed yet, so it has no tie."))
    tie = ties.of(ctx.tx, poll.id)
    if tie is None:
        raise CommandError(Text("This poll has no tie to break."))
    if tie.taken:
        raise CommandError(Text("This tie is broken already."))
    require_impartial(ctx, poll)
    return tie


def require_can_change_vote(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    """Check the limits on voting through a coordinator's link, before a vote is cast, withdrawn or recused.

    A secret vote cast that way is final. The coordinator therefore cannot replace it, and cannot vote first without
    the member finding out.

    Raises:
        CommandError: The caller's vote is final, or the poll is about an office, in which every coordinator
        has a stake.
    """
    place = poll.place
    if place and place.voted_secretly and secret_ballots.is_final(ctx.tx, poll.id, place.seat_id):
        advice = Text("If you have not voted, tell the other members.")
        counted = Text(
            "{said} {sentence}", said=Text("Your secret vote is counted."), sentence=FINAL_VOTE_NOTICE
        )
        raise permission_denied(Text("{said} {sentence}", said=counted, sentence=advice))
    if poll.people and ctx.auth is AuthLevel.DELEGATED:
        text = Text(
            "A link from a coordinator cannot vote in an election or a recall, because the coordinator can open it too."
            " For later ones, ask a coordinator to add your email address."
        )
        raise permission_denied(text)
