"""`/poll recuse`: somebody who can vote steps aside, until the close and for good."""

from __future__ import annotations

from bot.errors import Refusal, WindowNeeded, not_allowed
from bot.framework.feature import Call
from bot.i18n import Text, When
from bot.models.audit_chain import Canonical
from bot.models.interactions import Reply
from bot.parse.values import uses_keys
from commands.polls.commands import Recuse
from commands.polls.handlers.details import roll_as_json, roll_of
from commands.polls.handlers.voting import item_votes
from commands.polls.handlers.voting.eligibility import return_own_place
from commands.polls.handlers.voting.vote import (
    STEPPED_ASIDE,
    remove_vote,
    report_objection,
    require_can_change_vote,
)
from commands.polls.permissions import add_entry, must_be_open
from commands.polls.rules.methods import OBJECT
from commands.polls.rules.poll_rules import with_substitute, without_member
from commands.polls.views import conflicts
from commands.polls.views.labels import button
from storage.account import delivery_log
from storage.polls import alternates, parts, polls, voter_rolls
from storage.polls.states import OffReason, State
from storage.session import Session


def recuse(call: Call[Session], command: Recuse) -> Reply:
    """The person leaves roll, quorum and threshold, and the vote is void. A substitute who was named before the poll
    opened takes the place. It cannot be undone: who comes back would know more than the others."""
    poll, tx = command.poll, call.tx
    if poll.state == State.SCHEDULED:
        declare = button(poll, Text("Declare interest"), "member declare")
        raise Refusal(Text("Voting opens {opens}.", opens=When(poll.opens_at)), buttons=(declare,))
    must_be_open(poll, call.at)
    require_can_change_vote(call, poll)
    if poll.place is None and not alternates.has_substitute(tx, poll, call.person.id):
        aside = alternates.non_voter(tx, poll.id, call.person.id) if call.person.id else None
        if aside is not None and aside.off == OffReason.RECUSED:
            raise Refusal(STEPPED_ASIDE)
        declare = button(poll, Text("Declare interest"), "member declare")
        raise not_allowed(Text("You have no vote in this poll, so you cannot give it up."), declare)
    if not command.sure:  # There is one window for an interest in a poll.
        given = {
            "text": command.reason,
            "poll": poll.key if uses_keys(call.request) else poll.short,
            "recuse": "yes",
        }
        raise WindowNeeded("member declare", given)
    if poll.place is None:
        poll = return_own_place(call, poll)
    place = poll.place
    if place is None:
        raise Refusal(STEPPED_ASIDE)
    stand_in = alternates.for_seat(tx, poll, place.seat_id, call.at) if poll.part_of is None else None
    before = voter_rolls.of_seat(tx, poll.id, place.seat_id)
    assert before is not None, "a seat on the roll"
    change = with_substitute if stand_in else without_member
    roll = change(roll_of(poll), before.stakeholder, available=before.available)
    for part in polls.parts(tx, poll.id, call.person.id):
        if part.place is not None and part.place.choice == OBJECT:
            remove_vote(call, part, part.place, "ballot.voided")
            report_objection(call, part, part.place, "", "")
    remove_vote(call, poll, place, "ballot.voided")
    size = next(each for each in roll if each.stakeholder == before.stakeholder)
    now: dict[str, Canonical] = {
        "stakeholder": size.stakeholder,
        "seats": size.seats,
        "available": size.available,
    }
    facts: dict[str, Canonical] = {"participant": place.number, "roll": now}
    if stand_in is not None:
        facts["alternate"] = stand_in.number
    seq = add_entry(call, poll, "poll.recused", place.number, facts, reason=command.reason)
    if poll.part_of is None:
        alternates.take_off(tx, poll.id, place.seat_id, OffReason.RECUSED, seq)
    else:
        parts.step_aside(tx, poll.id, poll.part_of, place.seat_id, seq)
        item_votes.after_vote_on_part(call, poll, place)
    polls.get_row(tx, poll.id).roll = roll_as_json(roll)
    objection = report_objection(call, poll, place, "", "")
    if stand_in is not None:
        alternates.add_substitute(tx, poll.id, stand_in)
        delivery_log.wake(tx, stand_in.person_id, call.at)
    return Reply(conflicts.recused(objection=objection, alternate=stand_in.name if stand_in else ""))
