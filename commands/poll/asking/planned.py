"""A planned poll opens by a timer. If it comes again, the next one is planned then."""

from __future__ import annotations

from bot.boundary import Reply
from bot.feature import Call
from commands.poll.asking import charter_limits
from commands.poll.asking.opening import open_now
from commands.poll.asking.validate import SHORTEST
from commands.poll.commands import Start
from commands.poll.details import rules_of
from commands.poll.managing import add_entry
from commands.poll.rules.terms import LEAST_SECRET, roll_total
from commands.poll.values import CARD, ChangeKind, State
from commands.poll.voting.eligibility import roll_now
from storage import outbox
from storage.groups import groups
from storage.polls import charters, parts, polls
from storage.polls.polls import Poll
from storage.session import Session


def start(call: Call[Session], command: Start) -> Reply:
    """A timer opens a planned poll. If nobody could vote in it, or its votes could not stay secret, it is cancelled."""
    poll = command.poll
    if poll.state != State.SCHEDULED:
        return Reply(())
    if poll.closes_at - call.at < SHORTEST:  # We were down: people get the time that they were promised.
        poll = poll.model_copy(update={"closes_at": call.at + (poll.closes_at - poll.opens_at)})
    tx, rules, bounds = call.tx, rules_of(poll), charter_limits.bounds_now(call.tx, poll)
    roll = roll_now(tx, poll.group_id, call.at, poll.closes_at)
    if not charter_limits.still_fits(bounds, poll, rules, poll.closes_at - call.at, roll):
        return _refuse_to_open(call, poll, ChangeKind.CHARTER)
    if not roll_total(roll).seats:
        return _refuse_to_open(call, poll, ChangeKind.NOBODY)
    if rules.secret and roll_total(roll).seats < LEAST_SECRET:
        return _refuse_to_open(call, poll, ChangeKind.UNSAFE)
    applies = rules.method in bounds.methods
    charters.open_under(tx, poll.id, bounds.kept.id, bounds.kind, applies=applies)
    open_now(call, poll, roll, None)
    return Reply(())


def _refuse_to_open(call: Call[Session], poll: Poll, kind: ChangeKind) -> Reply:
    """Cancels a planned poll that cannot open. Its card says why."""
    polls.change(call.tx, poll.id, state=State.WITHDRAWN.value, ended_at=call.at)
    parts.end(call.tx, poll.id, State.WITHDRAWN.value, call.at)
    add_entry(call, poll, "poll.dropped", None, {"cause": kind.value}, change=kind)
    for home in groups.homes(call.tx, poll.group_id):
        outbox.post_card(call.tx, CARD, poll.key, home, call.at)
    return Reply(())
