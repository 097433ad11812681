"""What decisions look like: in the details of their poll, in the inbox, and in lists."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import datetime

from bot import blocks
from bot.blocks import Block, Button, Buttons, Heading, Paragraph, Quote, Small, select
from bot.framework.commands import Need
from bot.i18n import At, Bold, Day, Plural, Text, Words, listing, verbatim
from bot.models.charter_values import LadderStep
from bot.rendering.phrases import appeal_body, labelled, lines, said, sentence, who
from commands.governance.decisions.rules import RULINGS
from commands.polls.api.results import Outcome, declarer_name, determination
from commands.polls.api.voting import poll_button
from storage.decisions.appeals import Contest, Step, View
from storage.decisions.decisions import Decision
from storage.polls.polls import Poll


def button(decision: Decision, label: Words, path: str, **values: str) -> Button:
    """A button of this very decision."""
    return blocks.button(label, path, decision.group_id, decision=decision.key, **values)


def _details(group_id: int, poll_key: str) -> Button:
    return blocks.button(Text("Details"), "poll show", group_id, poll=poll_key)


# In the details of the poll


def details(decision: Decision, contests: Iterable[Contest], views: Iterable[View]) -> tuple[Block, ...]:
    """What came after the decision."""
    minority = (
        labelled(Text("Minority view from {name}:", name=who(each.name)), said(each.text)) for each in views
    )
    review = (labelled(Text("Review:"), Day(decision.review_at)),) if decision.review_at else ()
    return tuple(map(Paragraph, (*_contested(contests), *minority, *review)))


def on_page(contests: Iterable[Contest], views: Sequence[View]) -> tuple[Block, ...]:
    """The same on the web."""
    heading = (Heading(Text("Minority view")),) if views else ()
    quotes = (Quote(said(view.text, alone=True), who(view.name)) for view in views)
    return *map(Paragraph, _contested(contests)), *heading, *quotes


def _contested(contests: Iterable[Contest]) -> Iterable[Words]:
    for each in contests:
        name = who(each.name)
        word = (
            Text("Appeal from {name}:", name=name) if each.step else Text("Challenge from {name}:", name=name)
        )
        yield labelled(word, said(each.reason))
        if each.answer_seq:
            yield Text("Answer from {name}: {reply}", name=who(each.answerer), reply=said(each.answer))


def shown(
    decision: Decision, outcome: Outcome, more: Sequence[Block], buttons: Sequence[Button]
) -> tuple[Block, ...]:
    """A decision alone."""
    decided = Text("Decided {day}. {poll}", day=Day(decision.decided_at), poll=decision.poll)
    return (
        Heading(verbatim(decision.question)),
        *outcome.blocks,
        *more,
        *((Buttons(tuple(buttons)),) if buttons else ()),
        Small(decided, decision.short),
    )


Decided = tuple[Decision, Outcome]


def listed(
    decided: Sequence[tuple[Decision, Outcome, Words | None]], group: str, more: Button | None
) -> tuple[Block, ...]:
    """Each with how far it is carried out."""
    heading = Heading(Text("Decisions of {group}", group=group))
    if not decided:
        return heading, Paragraph(Text("There are no decisions yet."))
    options = ((verbatim(each.question), each.key) for each, *_ in decided)
    pick = select(Text("Show a decision"), "decision show", decided[0][0].group_id, "decision", options)
    parts = heading, Paragraph(lines(*(line(*each) for each in decided))), pick
    return (*parts, Buttons((more,))) if more else parts


def line(decision: Decision, outcome: Outcome, progress: Words | None = None) -> Words:
    """One decision in a list."""
    question = sentence(decision.question)
    result = Text("{word} {text}", word=outcome.brief, text=progress) if progress else outcome.brief
    return Text("{id} {question} {result}", id=decision.short, question=question, result=result)


def outcomes(waiting: Sequence[Need], latest: Sequence[Decided]) -> tuple[Block, ...]:
    """`/outcome` alone."""
    parts = [block for need in waiting for block in (Paragraph(need.text), Buttons(need.buttons))]
    if latest:
        parts.append(Paragraph(lines(*(line(*each) for each in latest))))
    return tuple(parts) or (Paragraph(Text("No outcome has to be declared.")),)


# To the person who did it


def declared(poll: Poll, outcome: Words, until: datetime | None) -> Words:
    saved = Text("Declared: {outcome} on “{question}”.", outcome=outcome, question=poll.question)
    if until is None:
        return saved
    return lines(saved, Text("Members can challenge it until {until}.", until=Day(until)))


def challenged(decision: Decision, due_at: datetime) -> Words:
    return Text(
        "Challenged. {name} is asked to answer by {due}.", name=declarer_name(decision), due=At(due_at)
    )


def answered(now: Words, challengers: Iterable[str], *, changed: bool) -> Words:
    names = listing(*map(who, dict.fromkeys(challengers)))
    if changed:
        return Text("Changed: {outcome}. {names} can accept or appeal.", outcome=now, names=names)
    return Text("Kept: {outcome}. {names} can accept or appeal.", outcome=now, names=names)


def appealed(step: LadderStep, due_at: datetime | None, coordinators: Sequence[str] = ()) -> Words:
    """`coordinators` have to appoint somebody, because no facilitator is neutral."""
    if due_at is None:
        more = Plural(
            "{n} more member has to support it.", "{n} more members have to support it.", n=step.support - 1
        )
        return Text("Appealed. {more}", more=more)
    decides = Text("Appealed. {body} decides by {due}.", body=appeal_body(step.body), due=At(due_at))
    if not coordinators:
        return decides
    appoint = Text(
        "No facilitator is neutral, so {names} can appoint one. After that day you can appeal to the next level.",
        names=listing(*coordinators),
    )
    return lines(decides, appoint)


def ruled(name: str, *, confirmed: bool) -> Words:
    if confirmed:
        return Text("Confirmed. {name} is told, with your reason.", name=who(name))
    return Text("Set aside. {name} is told, with your reason.", name=who(name))


# What waits for somebody


def to_declare(poll: Poll, evidence: determination.Evidence, due_at: datetime | None) -> Need:
    tied = determination.tied_answers(poll)
    votes = (
        Text("{answers} tie. You have the casting vote.", answers=listing(*tied))
        if tied
        else _voted(evidence)
    )
    declare = poll_button(poll, Text("Declare outcome"), "decision determine")
    text = lines(labelled(Text("Declare the outcome:"), poll.question), votes)
    return Need(text, (declare, _details(poll.group_id, poll.key)), due=due_at, page=poll.short)


def awaited(poll: Poll, names: Sequence[str]) -> Need:
    """To somebody who cannot declare it."""
    waits = Text("{proposal} waits for its outcome.", proposal=Bold(poll.question))
    by = Text("{names} can declare it.", names=listing(*names)) if names else _NEEDS_ANOTHER
    return Need(lines(waits, by), (_details(poll.group_id, poll.key),), page=poll.short)


def _voted(evidence: determination.Evidence) -> Words:
    if evidence.in_favour is None:
        return Text("{voted} of {seats} voted.", voted=evidence.voted, seats=evidence.seats)
    if not evidence.open_objections:
        return Text("{agreed} agreed, no objection is open.", agreed=evidence.in_favour)
    return Plural(
        "{agreed} agreed, {n} objection is open.",
        "{agreed} agreed, {n} objections are open.",
        n=evidence.open_objections,
        agreed=evidence.in_favour,
    )


_NEEDS_ANOTHER = Text("No facilitator is neutral. A coordinator can appoint another one.")


def _nobody_can(word: Words, thing: Poll | Decision, poll_key: str, due: datetime | None) -> Need:
    """To coordinators, who can appoint a facilitator."""
    appoint = blocks.button(Text("Appoint facilitator"), "member role", thing.group_id, role="facilitator")
    text = lines(labelled(word, thing.question), _NEEDS_ANOTHER)
    return Need(text, (appoint, _details(thing.group_id, poll_key)), due=due, page=thing.short)


def nobody_declares(poll: Poll) -> Need:
    return _nobody_can(Text("Nobody can declare the outcome:"), poll, poll.key, None)


def nobody_decides(decision: Decision, contest: Contest) -> Need:
    return _nobody_can(Text("Nobody can decide this appeal:"), decision, decision.poll_key, contest.due_at)


def _need(decision: Decision, text: Words, buttons: Iterable[Button], due: datetime | None = None) -> Need:
    """Something to do by a date is worth naming people in the channel."""
    buttons = (*buttons, _details(decision.group_id, decision.poll_key))
    return Need(text, buttons, due=due, names=due is not None, page=decision.short)


def undecided(decision: Decision, *, appeal: bool) -> Need:
    """To the person who appealed, once the day has passed."""
    text = labelled(Text("Nobody has decided your appeal:"), decision.question)
    return _need(decision, text, [button(decision, Text("Appeal"), "decision appeal")] if appeal else ())


def to_answer(decision: Decision, contest: Contest) -> Need:
    word = Text("{who} challenges your outcome:", who=who(contest.name))
    text = lines(labelled(word, decision.question), said(contest.reason))
    return _need(decision, text, answers(decision), contest.due_at)


AS_IT_IS = "="
"""The outcome on a button that keeps it: some names are too long for a button."""


def answers(decision: Decision) -> tuple[Button, ...]:
    """For the person who declared it. Each asks why."""
    keep = button(decision, Text("Keep outcome"), "decision answer", designation=AS_IT_IS)
    return keep, button(decision, Text("Change outcome"), "decision answer")


def to_accept(decision: Decision, contest: Contest) -> Need:
    """To the person who challenged it."""
    name, appeal = who(contest.answerer), button(decision, Text("Appeal"), "decision appeal")
    if contest.state == Step.OPEN:
        return _need(decision, labelled(Text("Nobody answered your challenge:"), decision.question), [appeal])
    word = Text("{name} kept the outcome:", name=name)
    if contest.state == Step.CHANGED:
        word = Text("{name} changed the outcome:", name=name)
    buttons = button(decision, Text("Accept"), "decision accept"), appeal
    text = lines(labelled(word, decision.question), said(contest.answer))
    return Need(text, buttons, due=decision.appeal_until, names=True, page=decision.short)


def to_rule(decision: Decision, contest: Contest) -> Need:
    word = Text("{who} appeals:", who=who(contest.name))
    text = lines(labelled(word, decision.question), said(contest.reason))
    return _need(decision, text, rulings(decision), contest.due_at)


def rulings(decision: Decision) -> tuple[Button, ...]:
    """For the person who decides an appeal. Each asks why."""
    return tuple(
        button(decision, label, "decision rule", disposition=ruling.value) for ruling, label in RULINGS
    )


def to_review(decision: Decision) -> Need:
    review = button(decision, Text("Set review date"), "decision review")
    replace = button(decision, Text("Replace"), "decision supersede")
    text = labelled(Text("Review this decision:"), decision.question)
    buttons = review, replace, _details(decision.group_id, decision.poll_key)
    return Need(text, buttons, due=decision.review_at, key=f"{decision.key} review", page=decision.short)
