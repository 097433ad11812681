"""New."""

from __future__ import annotations

from datetime import datetime

from bot.errors import CommandError, permission_denied
from bot.framework.context import CommandContext
from bot.i18n import Code, RelativeTime, ShortDateTime, Text, join_and
from bot.rendering import phrases
from commands.governance.decisions.lookup import (
    filter_open_appeals,
    find_next_appeal_stage,
    get_poll,
    is_awaiting_acceptance,
    list_current_appeals,
    list_own_appeals,
    whole_of,
)
from commands.governance.decisions.views.cards import button
from commands.polls.api import results, voting
from commands.polls.api.opening import group_rules
from commands.polls.api.results import determination
from storage import action_items
from storage.decisions import appeals, decisions
from storage.decisions.appeals import AppealStatus
from storage.decisions.decisions import Decision, DecisionStatus
from storage.members import memberships
from storage.polls.polls import Poll
from storage.session import UnitOfWork


def require_in_force(ctx: CommandContext[UnitOfWork], decision: Decision) -> None:
    """Raises CommandError once it was replaced or set aside."""
    if decision.state == DecisionStatus.SUPERSEDED:
        raise CommandError(Text("D-{later} has replaced this decision.", later=decision.replaced_by))
    if not decision.is_in_force:
        raise CommandError(Text("This outcome was set aside."))


def require_can_determine(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    """Raises CommandError unless the poll has closed, its outcome is left to a person, and the caller is the one."""
    if poll.state == "withdrawn":
        raise CommandError(Text("This poll was cancelled."))
    if poll.state != "closed":
        raise CommandError(
            Text("This poll closes {closes}. Declare the outcome then.", closes=RelativeTime(poll.closes_at))
        )
    show = voting.poll_button(poll, Text("Show result"), "poll show")
    if not determination.leaves_outcome(poll):
        raise CommandError(Text("The votes have decided, so there is nothing to declare."), buttons=(show,))
    decision = decisions.of_poll(ctx.tx, poll.id)
    if decision is not None and decision.state != DecisionStatus.SET_ASIDE:
        text = Text("{name} has declared the outcome already.", name=phrases.name_or_erased(decision.name))
        if decision.declared_by == ctx.membership.number:
            text = Text("You have declared the outcome already.")
        elif not decision.declared_by:
            text = Text("Nobody objected, so the outcome was declared by itself.")
        raise CommandError(text, buttons=(show,))
    if (
        decision is not None
        and poll.part
        and (whole := decisions.find_by_number(ctx.tx, poll.group_id, decision.number))
    ):
        require_in_force(ctx, whole)
    if why := determination.why_not_declarer(ctx.tx, poll, ctx.membership):
        others = join_and(*(seat.name for seat in determination.declarers(ctx.tx, poll)))
        text = Text("{why} Another facilitator has to do it.", why=why)
        if others.items:
            text = Text("{why} Only they can do it: {others}.", why=why, others=others)
        raise permission_denied(text)


def _must_be_declared(ctx: CommandContext[UnitOfWork], decision: Decision) -> None:
    require_in_force(ctx, decision)
    if not decision.is_declared:
        raise CommandError(Text("The votes decided this. You can add a minority view."))
    if ctx.membership.number == decision.declared_by:
        raise permission_denied(Text("You declared this outcome yourself."))


def may_challenge(ctx: CommandContext[UnitOfWork], decision: Decision) -> None:
    """Each member can challenge an outcome once."""
    _must_be_declared(ctx, decision)
    if not decision.outcome:
        first = decisions.of_parts(ctx.tx, decision.poll_id)[0]
        raise CommandError(Text("Challenge one part of it, such as {part}.", part=Code(first.short)))
    if list_own_appeals(ctx, decision):
        raise CommandError(Text("You have challenged this outcome already."))
    if decision.state == DecisionStatus.APPEALED:
        raise CommandError(Text("There is an appeal against this outcome already."))
    _must_be_in_time(ctx, decision, decision.challenge_until)


def _must_be_in_time(ctx: CommandContext[UnitOfWork], decision: Decision, until: datetime | None) -> None:
    if until is None or ctx.now < until:
        return
    text = Text("Too late: this was possible until {until}.", until=ShortDateTime(until))
    if source := group_rules.source_of(ctx.tx, get_poll(ctx.tx, decision), "challenge"):
        text = Text(
            "Too late: this was possible until {until} ({source}).", until=ShortDateTime(until), source=source
        )
    raise CommandError(text)


def may_answer(ctx: CommandContext[UnitOfWork], decision: Decision) -> None:
    """The person who declared it answers. If they have left or are late, another neutral facilitator can."""
    challenges = filter_open_appeals(list_current_appeals(ctx.tx, decision))
    if decision.state != DecisionStatus.CHALLENGED or not challenges:
        raise CommandError(Text("Nobody waits for an answer here."))
    if ctx.membership.number in answerers(ctx.tx, decision):
        return
    late = any(each.due_at is not None and ctx.now >= each.due_at for each in challenges)
    has_left = memberships.find_by_number(ctx.tx, decision.group_id, decision.declared_by) is None
    if not (late or has_left) or ctx.membership.number not in deciders(ctx.tx, decision, appeal=False):
        raise permission_denied(Text("{name} answers this challenge.", name=results.declarer_name(decision)))


def answerers(tx: UnitOfWork, decision: Decision) -> list[int]:
    """Who answers a challenge: who declared the outcome, or could have where it was declared by itself."""
    if decision.declared_by:
        return [decision.declared_by]
    challengers = {each.raised_by for each in list_current_appeals(tx, decision)}
    able = (seat.number for seat in determination.declarers(tx, get_poll(tx, decision)))
    return [number for number in able if number not in challengers] or deciders(tx, decision, appeal=False)


def may_accept(ctx: CommandContext[UnitOfWork], decision: Decision) -> None:
    require_in_force(ctx, decision)
    if not any(map(is_awaiting_acceptance, list_own_appeals(ctx, decision))):
        raise CommandError(Text("No answer waits for you here."))


def may_appeal(ctx: CommandContext[UnitOfWork], decision: Decision) -> None:
    """The person who challenged can appeal: against the answer, against the decision on their last appeal, or because
    nobody decided in time."""
    _must_be_declared(ctx, decision)
    own = [each for each in list_own_appeals(ctx, decision) if not each.settled]
    if not own and decision.state != DecisionStatus.APPEALED:
        raise CommandError(
            Text("An appeal goes against the answer to a challenge. Challenge the outcome first.")
        )
    if not own or own[-1].state == AppealStatus.GATHERING:
        raise CommandError(Text("There is an appeal against this outcome already."))
    last = own[-1]
    if last.state == AppealStatus.OPEN and last.due_at is not None and ctx.now < last.due_at:
        name = phrases.appeal_body(last.body) if last.step else results.declarer_name(decision)
        raise CommandError(
            Text("{name} has until {due} to answer.", name=name, due=ShortDateTime(last.due_at))
        )
    if find_next_appeal_stage(ctx.tx, decision) is None:
        raise CommandError(Text("There is no further appeal. You can add a minority view."))
    if last.state != AppealStatus.OPEN:
        _must_be_in_time(ctx, decision, decision.appeal_until)


def may_support(ctx: CommandContext[UnitOfWork], decision: Decision) -> None:
    gathering = [
        each for each in list_current_appeals(ctx.tx, decision) if each.state == AppealStatus.GATHERING
    ]
    if not gathering:
        raise CommandError(Text("No appeal needs support here."))
    appeal, number = gathering[-1], ctx.membership.number
    if number == decision.declared_by:
        raise permission_denied(Text("You declared this outcome yourself."))
    if number in (appeal.raised_by, *(each.participant for each in appeals.supporters(ctx.tx, appeal.id))):
        raise CommandError(Text("You support this appeal already."))


def may_rule(ctx: CommandContext[UnitOfWork], decision: Decision) -> None:
    """Only neutral facilitators. They write down what the body decided."""
    if decision.state != DecisionStatus.APPEALED or not filter_open_appeals(
        list_current_appeals(ctx.tx, decision)
    ):
        raise CommandError(Text("No appeal waits for a decision here."))
    if ctx.membership.number not in deciders(ctx.tx, decision):
        raise permission_denied(Text("Only a neutral facilitator can decide an appeal."))


def deciders(tx: UnitOfWork, decision: Decision, *, appeal: bool = True) -> list[int]:
    """Facilitators who did not declare or contest it, ask the question, object or declare an interest. Nobody decides
    an `appeal` against their own answer."""
    involved = {decision.declared_by}
    for contest in appeals.list_for_decision(tx, decision.id):
        involved |= {contest.raised_by, *(each.participant for each in appeals.supporters(tx, contest.id))}
        if appeal and not contest.step:
            involved.add(contest.answered_by)
    poll = get_poll(tx, decision)
    numbers = (seat.number for seat in memberships.list_facilitators(tx, decision.group_id))
    return [
        each
        for each in numbers
        if each not in involved and determination.why_not_neutral(tx, poll, each) is None
    ]


def may_be_replaced(ctx: CommandContext[UnitOfWork], decision: Decision) -> None:
    require_in_force(ctx, decision)
    contested = (DecisionStatus.CHALLENGED, DecisionStatus.APPEALED)
    if any(each.state in contested for each in (decision, *decisions.of_parts(ctx.tx, decision.poll_id))):
        raise CommandError(Text("This outcome is challenged. That has to be answered first."))


def require_can_supersede(ctx: CommandContext[UnitOfWork], decision: Decision) -> None:
    """Check that a facilitator can mark a decision as replaced. Only another vote replaces one about an office."""
    may_be_replaced(ctx, decision)
    if get_poll(ctx.tx, decision).people:
        raise CommandError(
            Text("The members decided this about an office. Only an election or a recall changes it.")
        )


def may_follow_up(ctx: CommandContext[UnitOfWork], decision: Decision) -> Decision:
    """Returns its whole. Raises CommandError where there is nothing to carry out."""
    require_in_force(ctx, decision)
    whole = whole_of(ctx.tx, decision)
    if whole is None:
        raise CommandError(Text("Declare the outcome of all parts first."))
    if not decision.adopted or not results.get_outcome(ctx.tx, get_poll(ctx.tx, decision)).adopted:
        raise CommandError(Text("This was not adopted, so there is nothing to carry out."))
    return whole


def require_suspended(ctx: CommandContext[UnitOfWork], decision: Decision) -> None:
    """Check that a decision has action items that await a facilitator's answer."""
    if not action_items.list_suspended(ctx.tx, decision.group_id, decision.key):
        text = Text("No action items of {decision} are suspended.", decision=Code(decision.short))
        raise CommandError(text, buttons=(button(decision, Text("Details"), "decision show"),))
