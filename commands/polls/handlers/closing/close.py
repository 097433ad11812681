"""How a poll ends: it closes in time, or early when all have voted."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta

from bot.errors import Refusal
from bot.framework.feature import Call, Ending, PollEnded
from bot.i18n import At, Plural, Text, When
from bot.models import audit_chain
from bot.models.audit_chain import Canonical
from bot.models.charters import read_charter
from bot.models.interactions import Reply
from bot.models.members import Stage
from commands.polls.commands import Close, Expire
from commands.polls.handlers.closing import binding_polls, result_json
from commands.polls.handlers.closing.announcing import announce_result
from commands.polls.handlers.closing.ties import keep_tie
from commands.polls.handlers.details import count, details_of, is_settled, rules_of, voted
from commands.polls.handlers.opening import multipart
from commands.polls.handlers.opening.charter_limits import source
from commands.polls.handlers.opening.create import cancel_closing_timers
from commands.polls.handlers.opening.editing import time_to_read
from commands.polls.handlers.opening.scheduled import round_closed
from commands.polls.handlers.voting import pending_voters
from commands.polls.models import TIME_AFTER_RECOUNT
from commands.polls.permissions import add_entry, must_be_whole, must_manage, not_open
from commands.polls.rules.methods import OBJECT
from commands.polls.views import confirmations
from commands.polls.views.labels import button
from storage import audit
from storage.charters import charters
from storage.engine import outbox
from storage.groups import groups
from storage.members import people
from storage.objections import objections
from storage.objections.objections import PollObjections
from storage.polls import parts, polls, secret_ballots
from storage.polls.polls import Poll
from storage.polls.states import ChangeKind, State, Visibility
from storage.session import Session

FULL_DAY = timedelta(days=1)
"""For so long everybody can vote at least, also when the result is certain."""


def expire(call: Call[Session], command: Expire) -> Reply:
    """A timer closes the poll. It may be late: no vote is taken after the planned moment."""
    poll = command.poll
    if poll.state != State.OPEN or poll.closes_at > call.at:
        return Reply(())
    if multipart.is_large(poll) and (_count_parts(call.tx, poll) or _count_whole(call.tx, poll)):
        outbox.cancel_timers(call.tx, Expire.path, poll.key)  # This one may be due at the same moment.
        outbox.add_timer(call.tx, Expire.path, poll.key, call.at)
    else:
        _close(call, poll, None)
    return Reply(())


def close(call: Call[Session], command: Close) -> Reply:
    poll, tx = command.poll, call.tx
    may_close(call, poll)
    if multipart.is_large(poll):
        return _stop(call, poll)
    _close(call, poll, call.seat.number)
    now = polls.by_key(tx, poll.group_id, poll.key)
    assert now is not None, "a poll that was just there"
    return Reply(confirmations.ended(details_of(tx, now, call.group)))


def _stop(call: Call[Session], whole: Poll) -> Reply:
    """Voting ends now, and timers count the parts."""
    if call.at < whole.closes_at:
        polls.get_row(call.tx, whole.id).closes_at = call.at
        multipart.follow(call.tx, whole.id)
        facts = {"from": audit_chain.stamp(whole.closes_at), "closes": audit_chain.stamp(call.at)}
        add_entry(call, whole, "poll.stopped", call.seat.number, facts)
        outbox.add_timer(call.tx, Expire.path, whole.key, call.at)
    return Reply.of(Text("Voting has ended. The result comes in a moment."))


def may_close(call: Call[Session], poll: Poll) -> None:
    """Raises Refusal for others, and while the poll has to stay open."""
    if poll.state != State.OPEN:
        raise not_open(poll)
    must_be_whole(poll)
    must_manage(call, poll)
    if call.at < poll.closes_at:
        must_be_complete(call, poll)


def why_not_now(call: Call[Session]) -> None:
    """`/poll close` alone. Raises Refusal where only one poll is open, and has to stay open."""
    if call.group_or_none is None or call.seat_or_none is None:
        return
    running = polls.listed(call.tx, call.group.id, State.OPEN, call.person.id, 2)
    if len(running) == 1:
        may_close(call, running[0])


def _require_time_after_recount(call: Call[Session], poll: Poll) -> None:
    """Stop a coordinator from reading a secret vote in the result by taking out the others and closing at once."""
    recount = audit.latest_of_kind(call.tx, poll.group_id, poll.short, "poll.recounted")
    if recount is not None and call.at < (until := recount.at + TIME_AFTER_RECOUNT):
        text = Text(
            "Voters were removed from this secret poll. The others can reconsider until {until}, so it stays open.",
            until=At(until),
        )
        raise Refusal(text)


def must_be_complete(call: Call[Session], poll: Poll) -> None:
    """Raises Refusal unless an open poll can close early: everybody has voted or the missing votes change nothing, no
    objection waits for an answer, and it was open for as long as the rules ask."""
    tx, raised = call.tx, objections.against(call.tx, poll.id)
    if poll.purpose:
        text = Text(
            "This poll changes something, so it stays open. It closes {closes}.", closes=When(poll.closes_at)
        )
        raise Refusal(text)
    if poll.asks_everybody:
        text = Text(
            "It stays open for everybody until {closes}. Before that, it can only be cancelled.",
            closes=At(poll.closes_at),
        )
        raise Refusal(text, buttons=(button(poll, Text("Cancel poll"), "poll withdraw", window="yes"),))
    missing = pending_voters.count(tx, poll, call.at)
    is_early = call.at - poll.opens_at < FULL_DAY
    if missing and (is_early or raised.standing or multipart.is_large(poll) or not is_settled(tx, poll)):
        raise Refusal(
            Plural(
                "{n} person has not voted yet. This poll closes {closes}.",
                "{n} people have not voted yet. This poll closes {closes}.",
                n=missing,
                closes=When(poll.closes_at),
            )
        )
    if raised.unanswered or (raised.standing and OBJECT in rules_of(poll).method.traits.stops):
        text = Text("An objection is open. This poll closes {closes}.", closes=When(poll.closes_at))
        raise Refusal(text, buttons=(button(poll, Text("Details"), "poll show"),))
    if poll.corrected_at is not None and call.at < (until := poll.corrected_at + time_to_read(tx, poll)):
        text = Text("The spelling was corrected. Voters can check it until {until}.", until=At(until))
        raise Refusal(text)
    if poll.visibility == Visibility.SECRET:
        _require_time_after_recount(call, poll)
    if poll.parts and rules_of(poll).assents:
        _must_have_seen_parts(call, poll)
    poll_charter = charters.of_poll(tx, poll.id)
    charter = read_charter(poll_charter.rules)
    minimum = charter.of(poll_charter.kind).minimum if poll_charter.applies else None
    if minimum and call.at - poll.opens_at < minimum:
        earliest, why = At(poll.opens_at + minimum), source(charter, "minimum", poll_charter.kind)
        text = Text(
            "The rules keep this poll open until {earliest} ({source}).", earliest=earliest, source=why
        )
        raise Refusal(text)


def _must_have_seen_parts(call: Call[Session], whole: Poll) -> None:
    """Who answered other parts agrees to the rest by silence. Raises Refusal while they may not have seen one of these:
    it was edited, or has come back."""
    tx, length = call.tx, time_to_read(call.tx, whole)
    for part in polls.parts(tx, whole.id):
        back = (each.at for each in polls.changes(tx, part.id) if each.kind == ChangeKind.REOPENED)
        since = max(filter(None, (part.edited_at, *back)), default=None)
        if part.ended_at or since is None or call.at >= since + length:
            continue
        if multipart.is_large(whole) or voted(tx, part) < voted(tx, whole):
            until = At(min(since + length, whole.closes_at))
            text = Text(
                "Part {part} changed. Voters can check it until {until}.", part=part.part, until=until
            )
            raise Refusal(text)


def _close(call: Call[Session], poll: Poll, by: int | None) -> None:
    """Counts, and writes down what came out. `by` is None when time closes it."""
    if poll.asks_everybody:
        add_entry(call, poll, "poll.closed", by)
        if poll.purpose:  # A vote follows, in which newcomers are no founders.
            _end_forming(call.tx, poll)
        end(call, poll, State.CLOSED, "", Ending.HEARD)
        return
    tx, raised = call.tx, objections.against(call.tx, poll.id)
    if poll.parts and not multipart.is_large(poll):
        _count_parts(tx, poll)
    poll = binding_polls.without_withdrawn(call, poll)
    result = result_json.read(poll.result) if poll.result else count(tx, poll, raised)
    if any(change.kind == ChangeKind.RENEWED for change in polls.changes(tx, poll.id)):
        result = replace(result, renewed=True)
    facts: dict[str, Canonical] = {"outcome": result_json.outcome(result)}
    if raised.standing or raised.settled:
        facts["objections"] = {"standing": list(raised.standing), "settled": list(raised.settled)}
    members: dict[str, Canonical] = {"result": result_json.facts(result)}
    if poll.parts:
        members["parts"] = [
            {"part": part, **result_json.facts(result_json.read(stored))}
            for part, stored in parts.results(tx, poll.id)
        ]
    add_entry(call, poll, "poll.closed", by, facts, members=members)
    _end_forming(tx, poll)
    if poll.is_check_in:
        round_closed(call, poll, result)
    else:
        keep_tie(tx, poll, result)
        announce_result(tx, poll, call.at)
    ending = Ending.PASSED if result.passed else Ending.FAILED
    end(call, poll, State.CLOSED, result_json.write(result), ending)


def _end_forming(tx: Session, poll: Poll) -> None:
    if people.group_of(tx, poll.group_id).stage is Stage.FORMING:
        groups.get_row(tx, poll.group_id).stage = Stage.ACTIVE


def _count_parts(tx: Session, whole: Poll) -> bool:
    """Counts the next ones, each by itself. They stay open until the whole closes. False: none was left."""
    tx.write_deferred()  # Parts follow their whole at the end of a transaction, and this one may have changed it.
    left = parts.uncounted(tx, whole.id, multipart.parts_at_once(whole))
    raised = objections.against(tx, whole.id) if left else PollObjections()
    for part in left:
        part.result = result_json.write(count(tx, part, raised.of(part.id)))
    return bool(left)


def _count_whole(tx: Session, whole: Poll) -> bool:
    """The last step before a large one closes. False: it is counted already."""
    if not whole.result:
        polls.get_row(tx, whole.id).result = result_json.write(
            count(tx, whole, objections.against(tx, whole.id))
        )
    return not whole.result


def end(call: Call[Session], poll: Poll, state: State, result: str, ending: Ending) -> None:
    """Whatever the end: timers are cancelled, and other features told. Secrets are destroyed, of a cancelled poll a
    little later (`cancelling`)."""
    tx = call.tx
    row = polls.get_row(tx, poll.id)
    row.state, row.ended_at, row.result = state, call.at, result
    if poll.parts:
        parts.end(tx, poll.id, state, call.at)
    if poll.visibility == Visibility.SECRET and state is not State.WITHDRAWN:
        secret_ballots.destroy(tx, poll.id)
    cancel_closing_timers(tx, poll)
    call.emit(PollEnded(key=poll.key, short=poll.short, group_id=poll.group_id, ending=ending))
    if poll.purpose:
        binding_polls.carry_out(call, poll.key, ending)
