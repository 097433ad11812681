"""A poll is cancelled, and for an hour that can be taken back. Until then its votes are kept, secret ones too."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta

from bot.errors import Refusal, not_allowed
from bot.framework.buttons import too_late
from bot.framework.feature import Call, Ending
from bot.framework.undo import UNDO_FOR
from bot.i18n import Text
from bot.models.audit_chain import Canonical
from bot.models.interactions import Reply
from commands.polls.commands import Forget, Reopen, Start, Withdraw
from commands.polls.handlers.closing import result_json
from commands.polls.handlers.closing.close import end
from commands.polls.handlers.details import count
from commands.polls.handlers.opening import multipart, vote_invalidation
from commands.polls.handlers.opening.create import add_closing_timers
from commands.polls.handlers.opening.recurring import still_comes
from commands.polls.models import PollReopened
from commands.polls.permissions import (
    add_entry,
    may_change,
    must_be_open,
    must_manage,
    require_impartial,
    require_not_about_office,
)
from commands.polls.views import confirmations
from commands.polls.views.labels import ask_again, button
from storage import audit, elections
from storage.account import change_notices, notifications
from storage.engine import outbox
from storage.objections import objections
from storage.polls import (
    ballots,
    consequences,
    office_votes,
    parts,
    poll_series,
    polls,
    secret_ballots,
    text_versions,
)
from storage.polls.polls import Change, Poll
from storage.polls.states import ChangeKind, State, Visibility
from storage.session import Session


def require_can_cancel(call: Call[Session], poll: Poll) -> None:
    """Check that the caller can cancel a poll.

    Raises:
        Refusal: They do not manage it, it is over, or it is a vote about an office in which others have taken part.
    """
    may_change(call, poll)
    if not office_votes.is_about_office(poll):
        return
    has_candidates = any(each.stands for each in elections.of_poll(call.tx, poll))
    if poll.purpose == elections.VOTE or has_candidates or ballots.any_cast(call.tx, poll.id):
        text = Text(
            "A vote about an office cannot be cancelled once it has a candidate or a ballot. Members decide it."
        )
        raise not_allowed(text, button(poll, Text("Details"), "poll show"))
    if call.is_undo and call.at - poll.opens_at >= UNDO_FOR:
        require_impartial(call, poll)


def withdraw(call: Call[Session], command: Withdraw) -> Reply:
    poll, undone = command.poll, call.is_undo
    require_can_cancel(call, poll)
    if undone:
        window = button(poll, Text("Cancel poll"), Withdraw.path, window="yes")
        if ballots.any_cast(call.tx, poll.id):
            raise too_late(Text("Somebody has voted."), window)
        if poll.visibility == Visibility.SECRET and poll.edited_at:  # The edit may have deleted votes.
            raise too_late(Text("It has changed since."), window)
    if poll.part_of is not None:
        return _cancel_part(call, poll, command.reason)
    cancel(call, poll, ChangeKind.UNDONE if undone else ChangeKind.WITHDRAWN, command.reason)
    if undone and (planned := poll_series.next_planned(call.tx, poll.id)) is not None:
        following = polls.by_key(call.tx, planned.group_id, planned.key)
        assert following is not None, "it was just found"
        cancel(call, following, ChangeKind.UNDONE)  # It would not have come either.
    again = still_comes(call.tx, poll, was_edited=False)
    can_reopen = not office_votes.is_about_office(poll)
    cancelled = confirmations.withdrawn(poll, command.reason, undone=undone, can_reopen=can_reopen)
    return Reply((*cancelled, *again), otherwise=ask_again(poll))


def _cancel_part(call: Call[Session], part: Poll, reason: str) -> Reply:
    """The whole goes on. Votes on the part and objections to it are kept, and hold nothing up."""
    tx, whole = call.tx, polls.whole_of(call.tx, part)
    if all(each.id == part.id or each.state == State.WITHDRAWN for each in parts.texts(tx, whole.id)):
        window = button(whole, Text("Cancel poll"), Withdraw.path, window="yes")
        raise Refusal(Text("This is the last part. Cancel the whole poll instead."), buttons=(window,))
    cancel(call, part, ChangeKind.WITHDRAWN, reason)
    if whole.state == State.OPEN:
        _show_parts(call, part.model_copy(update={"state": State.WITHDRAWN}), None)
        multipart.check_who_finished(call, whole)
    standing = len(objections.against(tx, part.id).standing)
    return Reply(confirmations.withdrawn(part, reason, undone=False, objections=standing))


def _show_parts(call: Call[Session], part: Poll, changed: str | None) -> None:
    """The buttons of its whole are for the parts that are not cancelled. `changed`: see `Readings.after`."""
    assert part.part_of is not None, "a part"
    listed = vote_invalidation.readings_of(call.tx, part, call.group.language, changed)
    polls.get_row(call.tx, part.part_of).readings = listed[part.part_of]


def cancel(call: Call[Session], poll: Poll, kind: ChangeKind, reason: str = "") -> None:
    """Ends a poll without a result. Hidden votes stay hidden while it can open again: else who asked could look."""
    tx, result = call.tx, ""
    members: dict[str, Canonical] = {}
    if poll.visibility == Visibility.OPEN and ballots.any_cast(tx, poll.id) and not multipart.is_large(poll):
        tally = count(tx, poll, objections.against(tx, poll.id))
        members["tally"], result = result_json.facts(tally), result_json.write(tally)
    seq = add_entry(call, poll, _entry(poll), call.seat.number, members=members, reason=reason, change=kind)
    asker = notifications.persons_of(tx, poll.group_id, [poll.opener])
    change_notices.tell(call, seq, poll.question, (*asker, *ballots.persons_who_voted(tx, poll.id)))
    outbox.cancel_timers(tx, Start.path, poll.key)
    end(call, poll, State.WITHDRAWN, result, Ending.WITHDRAWN)
    if poll.visibility == Visibility.SECRET or _is_counted_later(tx, poll):
        outbox.add_timer(tx, Forget.path, poll.key, call.at + UNDO_FOR)


def _is_counted_later(tx: Session, poll: Poll) -> bool:
    """Not parts: the votes on one would tell those on the others."""
    is_single = not poll.parts and poll.part_of is None
    return poll.visibility == Visibility.AFTER and is_single and ballots.any_cast(tx, poll.id)


def _entry(poll: Poll) -> str:
    """The kind of entry that says it was cancelled."""
    return "poll.withdrawn" if poll.part_of is None else "poll.part-withdrawn"


def may_reopen(call: Call[Session], poll: Poll) -> None:
    """Raises Refusal for others, for a poll that was not cancelled by somebody, and when it is too late."""
    must_manage(call, poll)
    require_not_about_office(poll)
    if poll.part_of is not None and (whole := polls.whole_of(call.tx, poll)).state != State.SCHEDULED:
        must_be_open(whole, call.at)
    changes = polls.changes(call.tx, poll.id)
    kinds = {change.kind for change in changes}
    if poll.state != State.WITHDRAWN or kinds.isdisjoint((ChangeKind.WITHDRAWN, ChangeKind.UNDONE)):
        raise Refusal(Text("This poll was not cancelled."), buttons=(ask_again(poll),))
    if call.at >= poll.closes_at:
        raise too_late(Text("It would be closed by now."), ask_again(poll))
    if poll.ended_at is None or call.at - poll.ended_at >= UNDO_FOR:
        raise too_late(Text("An hour has passed."), ask_again(poll))
    if poll.closes_at - call.at < _time_cancelled(
        changes, call.at
    ):  # Nobody hides it until it is too late to object.
        raise too_late(Text("Too little time is left to vote."), ask_again(poll))
    if poll.purpose and consequences.running_about(call.tx, poll.group_id, poll.purpose, poll.subject):
        raise too_late(Text("Another poll is about the same."))


def _time_cancelled(changes: Sequence[Change], now: datetime) -> timedelta:
    """For how long nobody could vote, over all times that it was cancelled."""
    ended = [each.at for each in changes if each.kind in (ChangeKind.WITHDRAWN, ChangeKind.UNDONE)]
    back = [each.at for each in changes if each.kind == ChangeKind.REOPENED]
    pairs = zip(reversed(ended), reversed([*back, now]), strict=False)
    return sum((until - since for since, until in pairs), timedelta())


def reopen(call: Call[Session], command: Reopen) -> Reply:
    """As if it had not been cancelled: all votes count."""
    poll, tx = command.poll, call.tx
    may_reopen(call, poll)
    call.emit(PollReopened(poll))
    if cancelled := audit.latest_of_kind(tx, poll.group_id, poll.short, _entry(poll)):
        change_notices.take_back(tx, poll.group_id, cancelled.seq, call.at)
    if poll.part_of is not None:
        return _reopen_part(call, poll)
    assert poll.ended_at is not None
    had_begun = poll.opens_at <= poll.ended_at
    state = State.OPEN if had_begun else State.SCHEDULED
    row = polls.get_row(tx, poll.id)
    row.state, row.ended_at, row.result = state, None, ""
    if poll.parts:
        parts.reopen(tx, poll.id, state)
    outbox.cancel_timers(tx, Forget.path, poll.key)
    if had_begun:
        add_closing_timers(call, poll, poll.closes_at)
    else:
        outbox.add_timer(tx, Start.path, poll.key, max(poll.opens_at, call.at))
    add_entry(call, poll, "poll.reopened", call.seat.number, change=ChangeKind.REOPENED)
    return Reply(confirmations.reopened(poll))


def _reopen_part(call: Call[Session], part: Poll) -> Reply:
    """Who has voted on the other parts only is asked for this one."""
    tx, whole = call.tx, polls.whole_of(call.tx, part)
    row = polls.get_row(tx, part.id)
    row.state, row.ended_at, row.result = whole.state, None, ""
    add_entry(call, part, "poll.reopened", call.seat.number, change=ChangeKind.REOPENED)
    if whole.state == State.OPEN:
        _show_parts(call, part.model_copy(update={"state": whole.state}), text_versions.EVERYBODY)
        parts.wait_for(tx, whole.id, part.id)
    return Reply(confirmations.reopened(part))


def forget(call: Call[Session], command: Forget) -> Reply:
    """A timer: nobody opened it again, so its secret votes are deleted. Others are counted: nobody hides a defeat by
    cancelling."""
    tx, poll = call.tx, command.poll
    if poll.state != State.WITHDRAWN:
        return Reply(())
    if poll.visibility == Visibility.SECRET:
        secret_ballots.destroy(tx, poll.id)
    else:
        tally = count(tx, poll, objections.against(tx, poll.id))
        polls.get_row(tx, poll.id).result = result_json.write(tally)
        add_entry(call, poll, "poll.counted", None, members={"tally": result_json.facts(tally)})
    return Reply(())
