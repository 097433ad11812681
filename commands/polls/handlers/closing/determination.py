"""Outcomes that a person declares: when that is so, who is neutral, and what they go by."""

from __future__ import annotations

from bot.frozen import frozen
from bot.i18n import LazyText, Text
from bot.models.members import Membership, Role
from commands.polls.handlers.closing import result_json
from commands.polls.handlers.opening.charter_limits import terms_of
from commands.polls.rules.consensus_levels import meaning
from commands.polls.rules.draws import to_declare
from commands.polls.rules.methods import OBJECT, VotingMethod
from commands.polls.rules.options import own_answers
from commands.polls.rules.poll_rules import load_rules
from commands.polls.rules.verdict import ResultReason
from storage.members import interests, memberships
from storage.members.memberships import Member
from storage.objections import comments, objections
from storage.polls import alternates, ballots, personnel
from storage.polls.polls import PollBase
from storage.session import UnitOfWork


@frozen(kw_only=True)
class Evidence:
    """How people voted in a closed poll, for the person who declares its outcome. `in_favour` and `against` are None
    for a whole, and where the result does not tell them."""

    seats: int
    """How many could vote."""
    voted: int
    silent: int
    """How many did not vote, and do not support an open objection."""
    in_favour: int | None
    against: int | None
    """Without those who gave up their objection."""
    assents: bool
    """Whether silence counts as agreement."""
    too_few: bool = False
    """Whether too few voted for any result."""
    open_objections: int = 0
    unanswered: int = 0
    """Open objections without any answer."""
    comments: int = 0
    """Comments without any answer. Not those that anybody could have forged."""
    overruled: int = 0
    """Objections that were overruled: the people who raised them have not given them up."""


def evidence(tx: UnitOfWork, poll: PollBase) -> Evidence:
    """The numbers are those of the result, in which nobody who objects counts as in favour."""
    result, raised = result_json.load_result(poll.result), objections.summarize_objections(tx, poll.id)
    line, verdict = result.overall, result.verdict
    is_known = bool(result.method.traits.favour) and not line.withheld and not poll.parts
    given_up = sum(ballots.choice_of(tx, poll.id, number) == OBJECT for number in raised.content)
    return Evidence(
        seats=line.seats,
        voted=line.voted,
        silent=line.seats - line.voted,
        in_favour=verdict.yes if is_known else None,
        against=max(0, verdict.no - given_up) if is_known else None,
        assents=load_rules(poll.rules).assents,
        too_few=verdict.no_result,
        open_objections=len(raised.standing),
        unanswered=len(raised.unanswered),
        comments=comments.waiting(tx, poll.id),
        overruled=len(raised.overruled),
    )


def winning_answers(poll: PollBase) -> tuple[str, ...]:
    """The answers that won, as the record has them; empty where the poll has none."""
    winners, options = result_json.load_result(poll.result).winners, personnel.recorded_options(poll)
    return tuple(options[int(pick[1:]) - 1] for pick in winners if pick.startswith("#"))


def leaves_outcome(poll: PollBase) -> bool:
    """Whether a person declares the outcome: by its rules or method, or of a tie under rules with a casting vote."""
    if poll.is_check_in:
        return False
    rules = load_rules(poll.rules)
    if rules.declared or not poll.result:
        return rules.declared or poll.method in (VotingMethod.HUM, VotingMethod.ROUGH)
    return to_declare(rules, result_json.load_result(poll.result))


def tied_answers(poll: PollBase) -> tuple[str, ...]:
    """Those among which somebody chooses by a casting vote, where the rules leave a tie to that."""
    if not poll.result or not leaves_outcome(poll):
        return ()
    verdict = result_json.load_result(poll.result).verdict
    tied = verdict.answers if verdict.case is ResultReason.TIE else ()
    return tuple(poll.options[int(pick[1:]) - 1] for pick, _ in tied if pick.startswith("#"))


def meanings(poll: PollBase, outcome: str) -> tuple[str, ...]:
    """What an outcome can mean, where its word leaves that open: "adopted", "not adopted", or one of the answers."""
    adopts, answers = meaning(outcome), own_answers(poll.options)
    if adopts is False or outcome in tied_answers(poll):
        return ()
    if answers:
        return answers if adopts else (*answers, "not adopted")
    # People hum for yes, and for no: their agreement may be either.
    return () if adopts and poll.method != VotingMethod.HUM else ("adopted", "not adopted")


def why_not_neutral(
    tx: UnitOfWork, poll: PollBase, participant: int, *, declaring: bool = False
) -> LazyText | None:
    """Why this participant is not neutral. None: they are. With `declaring` the
    person who asked may declare the outcome where the rules say so."""
    if poll.opener == participant and not (declaring and terms_of(tx, poll).asker_declares):
        return Text("You asked the question.")
    if participant in poll.participants:
        return Text("The vote is about you.")
    if participant in interests.declared(tx, poll.id):
        return Text("You declared an interest.")
    if any(each.number == participant for each in alternates.recusals(tx, poll.id)):
        return Text("You stepped aside.")
    if participant in objections.summarize_objections(tx, poll.id).ballots:
        return Text("You objected.")
    if any(each.participant == participant for each in objections.supporters(tx, poll.id)):
        return Text("You supported an objection.")
    return None


def why_not_declarer(tx: UnitOfWork, poll: PollBase, seat: Member | Membership) -> LazyText | None:
    """Why this facilitator cannot declare the outcome; None for those who can. A coordinator has the casting vote."""
    if tied_answers(poll):
        return None if seat.acts_as is Role.COORDINATOR else Text("A coordinator has the casting vote.")
    return why_not_neutral(tx, poll, seat.number, declaring=True)


def declarers(tx: UnitOfWork, poll: PollBase) -> list[Member]:
    """Who can declare the outcome: the person who asked, where the rules say so, else neutral facilitators."""
    facilitators = memberships.list_facilitators(tx, poll.group_id)
    able = [seat for seat in facilitators if why_not_declarer(tx, poll, seat) is None]
    asker = [seat for seat in able if seat.number == poll.opener]
    return asker or [seat for seat in able if seat.acts_as is Role.FACILITATOR] or able
