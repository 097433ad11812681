"""Who may do what with an objection, and when. Each `may_` raises Refusal, and what it refuses is not offered."""

from __future__ import annotations

from bot.errors import Refusal, not_allowed
from bot.framework.feature import Call, passes
from bot.i18n import At, Bold, Text, When
from bot.models.members import Role
from bot.rendering import phrases
from commands.governance.objections.commands import LIVE, Kind
from commands.governance.objections.handlers import anonymous
from commands.governance.objections.views import cards
from commands.polls.api.results import determination
from commands.polls.api.voting import guests
from storage import elections
from storage.members import memberships
from storage.objections import objections
from storage.objections.objections import Objection, State
from storage.polls import pending_outcomes, polls
from storage.polls.polls import Poll, is_letter
from storage.session import Session


def is_own(call: Call[Session], objection: Objection) -> bool:
    """Whether the caller raised it, also without their name."""
    number = guests.own_number(call)
    return number is not None and number == anonymous.author(call, objection)


def may_raise(call: Call[Session], poll: Poll, kind: Kind) -> None:
    (may_comment_on if kind is Kind.COMMENT else may_object)(call, poll)


def may_comment_on(call: Call[Session], poll: Poll) -> None:
    """Also while somebody has to declare the outcome, which waits for the answer. Letters are signed or not."""
    if poll.purpose == elections.CALL:
        raise Refusal(Text("People can stand until {closes}. Then members vote.", closes=At(poll.closes_at)))
    if is_letter(poll.method):
        raise Refusal(Text("Nobody comments on a letter: everybody can sign it."))
    if pending_outcomes.of(call.tx, poll.id) is None:
        may_object(call, poll)


def may_object(call: Call[Session], poll: Poll) -> None:
    if poll.state == "scheduled":
        raise Refusal(Text("Voting opens {opens}. Object then.", opens=When(poll.opens_at)))
    if poll.state == "withdrawn":
        raise Refusal(Text("This poll was cancelled."))
    if poll.state != "open" or call.at >= poll.closes_at:
        closed = min(poll.ended_at or poll.closes_at, poll.closes_at)
        raise Refusal(Text("Too late: this poll closed {closed}.", closed=When(closed)))


def must_be_live(call: Call[Session], objection: Objection) -> None:
    """Raises Refusal for what is settled, and once the poll has come to a result."""
    if objection.state not in LIVE:
        state = Bold(cards.STATES[State(objection.state)])
        raise Refusal(Text("This objection is settled: {state}.", state=state))
    if objection.poll_state == "withdrawn":
        raise Refusal(Text("This poll was cancelled."))
    is_open = objection.poll_state == "open" and call.at < objection.closes_at
    if not (is_open or objection.outlives_poll) and pending_outcomes.of(call.tx, objection.poll_id) is None:
        raise Refusal(Text("Too late: this poll closed {closed}.", closed=When(objection.closes_at)))


def may_support(call: Call[Session], objection: Objection) -> None:
    must_be_live(call, objection)
    if objection.was_asked_for:
        raise Refusal(Text("Comments are not counted. Write your own."))
    if is_own(call, objection):
        raise Refusal(
            Text("This is your own objection."),
            buttons=(cards.button(objection, Text("Yes, resolved"), "objection accept"),),
        )
    if supports(call, objection):
        raise Refusal(Text("You support this objection already."))


def may_answer(call: Call[Session], objection: Objection) -> None:
    must_be_live(call, objection)
    if is_own(call, objection):
        raise not_allowed(Text("This is your own objection. Somebody else answers it."))
    if call.seat.number != objection.asked_by and call.seat.acts_as.rank < Role.FACILITATOR.rank:
        asker = memberships.by_number(call.tx, call.group.id, objection.asked_by)
        if asker is None:
            raise not_allowed(Text("Only a facilitator can answer this objection."))
        raise not_allowed(Text("Only {name} or a facilitator can answer this objection.", name=asker.name))


def may_resolve(call: Call[Session], objection: Objection) -> None:
    must_be_live(call, objection)
    if not is_own(call, objection):
        text = Text("Only {name} can say this.", name=phrases.who(objection.name))
        details = cards.button(objection, Text("Details"), "objection show")
        if call.seat_or_none is None or not passes(may_answer, call, objection):
            raise not_allowed(text, details)
        text = Text("{text} To accept the point, answer that the proposal changes.", text=text)
        raise not_allowed(text, cards.button(objection, Text("Answer"), "objection answer"), details)


def may_confirm(call: Call[Session], objection: Objection) -> None:
    """That what came by e-mail in their name is theirs."""
    may_resolve(call, objection)
    if not objection.unconfirmed:
        raise Refusal(Text("This needs no confirmation."))
    if objections.of_person(call.tx, objection.poll_id, objection.raised_by, objection.kind) is not None:
        raise Refusal(Text("You have a comment on this already. Please add your text there."))


def may_keep(call: Call[Session], objection: Objection) -> None:
    may_resolve(call, objection)
    if objection.state != State.ANSWERED:
        raise Refusal(Text("Your objection is open already."))


def may_withdraw(call: Call[Session], objection: Objection) -> None:
    """One's own, or one's support."""
    must_be_live(call, objection)
    if not is_own(call, objection) and not supports(call, objection):
        raise not_allowed(Text("Only {name} can withdraw this.", name=phrases.who(objection.name)))


def may_overrule(call: Call[Session], objection: Objection) -> None:
    """Only a neutral facilitator."""
    must_be_live(call, objection)
    if objection.kind == Kind.COMMENT:
        raise Refusal(Text("A comment does not block, so nobody overrules it."))
    poll = polls.find_anywhere(call.tx, objection.poll_key)
    assert poll is not None, "a poll is never deleted"
    if objection.nameless and is_own(call, objection):
        raise not_allowed(Text("This is your own objection. Somebody else rules on it."))
    if why := determination.why_not_neutral(call.tx, poll, call.seat.number):
        raise not_allowed(Text("Only a neutral facilitator can overrule it. {why}", why=why))


def may_hide(call: Call[Session], objection: Objection) -> None:
    """Objections stay: they are answered, or overruled."""
    if objection.kind != Kind.COMMENT:
        raise Refusal(Text("This is an objection. You can answer it, but nobody hides it."))
    if objection.state == State.HIDDEN:
        raise Refusal(Text("This comment is hidden already."))


def may_treat(call: Call[Session], objection: Objection) -> None:
    """As an objection. Who can vote objects themselves: nobody turns their vote round."""
    must_be_live(call, objection)
    if objection.kind != Kind.COMMENT:
        raise Refusal(Text("This is an objection already."))
    if objection.was_asked_for:
        raise Refusal(Text("Nobody votes on this, so nothing can be blocked."))
    if polls.place_of(call.tx, objection.poll_id, objection.raised_by) is not None:
        raise Refusal(Text("{name} can vote, so only they can object.", name=phrases.who(objection.name)))
    if objections.of_person(call.tx, objection.poll_id, objection.raised_by, Kind.OBJECTION) is not None:
        raise Refusal(Text("There is an objection of {name} already.", name=phrases.who(objection.name)))


def supports(call: Call[Session], objection: Objection) -> bool:
    """Whether the caller supports it now."""
    mine = guests.own_number(call)
    return any(
        each.objection_id == objection.id and each.participant == mine and not each.gone
        for each in objections.supporters(call.tx, objection.poll_id)
    )
