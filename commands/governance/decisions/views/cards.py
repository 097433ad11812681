"""What decisions look like: in the details of their poll, in the inbox, and in lists."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import datetime

from bot import blocks
from bot.blocks import Block, Button, ButtonRow, Footnote, Heading, Paragraph, Quote, make_select
from bot.framework.inbox import InboxItem
from bot.i18n import Bold, LazyText, Plural, ShortDateTime, ShortDay, Text, join_and, verbatim
from bot.models.charter_values import AppealStage
from bot.rendering.phrases import (
    appeal_body,
    end_sentence,
    join_lines,
    name_or_erased,
    text_or_erased,
    with_label,
)
from commands.governance.decisions.rules import RULINGS
from commands.polls.api.results import PollOutcome, declarer_name, determination
from commands.polls.api.voting import poll_button
from storage.decisions.appeals import AppealCase, AppealStatus, View
from storage.decisions.decisions import Decision
from storage.polls.polls import Poll


def button(decision: Decision, label: LazyText, path: str, **values: str) -> Button:
    """A button of this very decision."""
    return blocks.make_button(label, path, decision.group_id, decision=decision.key, **values)


def _details(group_id: int, poll_key: str) -> Button:
    return blocks.make_button(Text("Details"), "poll show", group_id, poll=poll_key)


# In the details of the poll


def details(decision: Decision, contests: Iterable[AppealCase], views: Iterable[View]) -> tuple[Block, ...]:
    """What came after the decision."""
    minority = (
        with_label(
            Text("Minority view from {name}:", name=name_or_erased(each.name)), text_or_erased(each.text)
        )
        for each in views
    )
    review = (with_label(Text("Review:"), ShortDay(decision.review_at)),) if decision.review_at else ()
    return tuple(map(Paragraph, (*_contested(contests), *minority, *review)))


def on_page(contests: Iterable[AppealCase], views: Sequence[View]) -> tuple[Block, ...]:
    """The same on the web."""
    heading = (Heading(Text("Minority view")),) if views else ()
    quotes = (Quote(text_or_erased(view.text, alone=True), name_or_erased(view.name)) for view in views)
    return *map(Paragraph, _contested(contests)), *heading, *quotes


def _contested(contests: Iterable[AppealCase]) -> Iterable[LazyText]:
    for each in contests:
        name = name_or_erased(each.name)
        word = (
            Text("Appeal from {name}:", name=name) if each.step else Text("Challenge from {name}:", name=name)
        )
        yield with_label(word, text_or_erased(each.reason))
        if each.answer_seq:
            yield Text(
                "Answer from {name}: {reply}",
                name=name_or_erased(each.answerer),
                reply=text_or_erased(each.answer),
            )


def shown(
    decision: Decision, outcome: PollOutcome, more: Sequence[Block], buttons: Sequence[Button]
) -> tuple[Block, ...]:
    """A decision alone."""
    decided = Text("Decided {day}. {poll}", day=ShortDay(decision.decided_at), poll=decision.poll)
    return (
        Heading(verbatim(decision.question)),
        *outcome.blocks,
        *more,
        *((ButtonRow(tuple(buttons)),) if buttons else ()),
        Footnote(decided, decision.short),
    )


Decided = tuple[Decision, PollOutcome]


def listed(
    decided: Sequence[tuple[Decision, PollOutcome, LazyText | None]], group: str, more: Button | None
) -> tuple[Block, ...]:
    """Each with how far it is carried out."""
    heading = Heading(Text("Decisions of {group}", group=group))
    if not decided:
        return heading, Paragraph(Text("There are no decisions yet."))
    options = ((verbatim(each.question), each.key) for each, *_ in decided)
    pick = make_select(Text("Show a decision"), "decision show", decided[0][0].group_id, "decision", options)
    parts = heading, Paragraph(join_lines(*(line(*each) for each in decided))), pick
    return (*parts, ButtonRow((more,))) if more else parts


def line(decision: Decision, outcome: PollOutcome, progress: LazyText | None = None) -> LazyText:
    """One decision in a list."""
    question = end_sentence(decision.question)
    result = Text("{word} {text}", word=outcome.brief, text=progress) if progress else outcome.brief
    return Text("{id} {question} {result}", id=decision.short, question=question, result=result)


def outcomes(waiting: Sequence[InboxItem], latest: Sequence[Decided]) -> tuple[Block, ...]:
    """`/outcome` alone."""
    parts = [block for need in waiting for block in (Paragraph(need.text), ButtonRow(need.buttons))]
    if latest:
        parts.append(Paragraph(join_lines(*(line(*each) for each in latest))))
    return tuple(parts) or (Paragraph(Text("No outcome has to be declared.")),)


# To the person who did it


def declared(poll: Poll, outcome: LazyText, until: datetime | None) -> LazyText:
    saved = Text("Declared: {outcome} on “{question}”.", outcome=outcome, question=poll.question)
    if until is None:
        return saved
    return join_lines(saved, Text("Members can challenge it until {until}.", until=ShortDay(until)))


def challenged(decision: Decision, due_at: datetime) -> LazyText:
    return Text(
        "Challenged. {name} is asked to answer by {due}.",
        name=declarer_name(decision),
        due=ShortDateTime(due_at),
    )


def answered(now: LazyText, challengers: Iterable[str], *, changed: bool) -> LazyText:
    names = join_and(*map(name_or_erased, dict.fromkeys(challengers)))
    if changed:
        return Text("Changed: {outcome}. {names} can accept or appeal.", outcome=now, names=names)
    return Text("Kept: {outcome}. {names} can accept or appeal.", outcome=now, names=names)


def appealed(step: AppealStage, due_at: datetime | None, coordinators: Sequence[str] = ()) -> LazyText:
    """`coordinators` have to appoint somebody, because no facilitator is neutral."""
    if due_at is None:
        more = Plural(
            "{n} more member has to support it.", "{n} more members have to support it.", n=step.support - 1
        )
        return Text("Appealed. {more}", more=more)
    decides = Text(
        "Appealed. {body} decides by {due}.", body=appeal_body(step.body), due=ShortDateTime(due_at)
    )
    if not coordinators:
        return decides
    appoint = Text(
        "No facilitator is neutral, so {names} can appoint one. After that day you can appeal to the next level.",
        names=join_and(*coordinators),
    )
    return join_lines(decides, appoint)


def ruled(name: str, *, confirmed: bool) -> LazyText:
    if confirmed:
        return Text("Confirmed. {name} is told, with your reason.", name=name_or_erased(name))
    return Text("Set aside. {name} is told, with your reason.", name=name_or_erased(name))


# What waits for somebody


def to_declare(poll: Poll, evidence: determination.Evidence, due_at: datetime | None) -> InboxItem:
    tied = determination.tied_answers(poll)
    votes = (
        Text("{answers} tie. You have the casting vote.", answers=join_and(*tied))
        if tied
        else _voted(evidence)
    )
    declare = poll_button(poll, Text("Declare outcome"), "decision determine")
    text = join_lines(with_label(Text("Declare the outcome:"), poll.question), votes)
    return InboxItem(text, (declare, _details(poll.group_id, poll.key)), due=due_at, page=poll.short)


def awaited(poll: Poll, names: Sequence[str]) -> InboxItem:
    """To somebody who cannot declare it."""
    waits = Text("{proposal} waits for its outcome.", proposal=Bold(poll.question))
    by = Text("{names} can declare it.", names=join_and(*names)) if names else _NEEDS_ANOTHER
    return InboxItem(join_lines(waits, by), (_details(poll.group_id, poll.key),), page=poll.short)


def _voted(evidence: determination.Evidence) -> LazyText:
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


def _nobody_can(word: LazyText, thing: Poll | Decision, poll_key: str, due: datetime | None) -> InboxItem:
    """To coordinators, who can appoint a facilitator."""
    appoint = blocks.make_button(
        Text("Appoint facilitator"), "member role", thing.group_id, role="facilitator"
    )
    text = join_lines(with_label(word, thing.question), _NEEDS_ANOTHER)
    return InboxItem(text, (appoint, _details(thing.group_id, poll_key)), due=due, page=thing.short)


def nobody_declares(poll: Poll) -> InboxItem:
    return _nobody_can(Text("Nobody can declare the outcome:"), poll, poll.key, None)


def nobody_decides(decision: Decision, contest: AppealCase) -> InboxItem:
    return _nobody_can(Text("Nobody can decide this appeal:"), decision, decision.poll_key, contest.due_at)


def _need(
    decision: Decision, text: LazyText, buttons: Iterable[Button], due: datetime | None = None
) -> InboxItem:
    """Something to do by a date is worth naming people in the channel."""
    buttons = (*buttons, _details(decision.group_id, decision.poll_key))
    return InboxItem(text, buttons, due=due, names=due is not None, page=decision.short)


def undecided(decision: Decision, *, appeal: bool) -> InboxItem:
    """To the person who appealed, once the day has passed."""
    text = with_label(Text("Nobody has decided your appeal:"), decision.question)
    return _need(decision, text, [button(decision, Text("Appeal"), "decision appeal")] if appeal else ())


def to_answer(decision: Decision, contest: AppealCase) -> InboxItem:
    word = Text("{who} challenges your outcome:", who=name_or_erased(contest.name))
    text = join_lines(with_label(word, decision.question), text_or_erased(contest.reason))
    return _need(decision, text, answers(decision), contest.due_at)


AS_IT_IS = "="
"""The outcome on a button that keeps it: some names are too long for a button."""


def answers(decision: Decision) -> tuple[Button, ...]:
    """For the person who declared it. Each asks why."""
    keep = button(decision, Text("Keep outcome"), "decision answer", designation=AS_IT_IS)
    return keep, button(decision, Text("Change outcome"), "decision answer")


def to_accept(decision: Decision, contest: AppealCase) -> InboxItem:
    """To the person who challenged it."""
    name, appeal = name_or_erased(contest.answerer), button(decision, Text("Appeal"), "decision appeal")
    if contest.state == AppealStatus.OPEN:
        return _need(
            decision, with_label(Text("Nobody answered your challenge:"), decision.question), [appeal]
        )
    word = Text("{name} kept the outcome:", name=name)
    if contest.state == AppealStatus.CHANGED:
        word = Text("{name} changed the outcome:", name=name)
    buttons = button(decision, Text("Accept"), "decision accept"), appeal
    text = join_lines(with_label(word, decision.question), text_or_erased(contest.answer))
    return InboxItem(text, buttons, due=decision.appeal_until, names=True, page=decision.short)


def to_rule(decision: Decision, contest: AppealCase) -> InboxItem:
    word = Text("{who} appeals:", who=name_or_erased(contest.name))
    text = join_lines(with_label(word, decision.question), text_or_erased(contest.reason))
    return _need(decision, text, rulings(decision), contest.due_at)


def rulings(decision: Decision) -> tuple[Button, ...]:
    """For the person who decides an appeal. Each asks why."""
    return tuple(
        button(decision, label, "decision rule", disposition=ruling.value) for ruling, label in RULINGS
    )


def to_review(decision: Decision) -> InboxItem:
    review = button(decision, Text("Set review date"), "decision review")
    replace = button(decision, Text("Replace"), "decision supersede")
    text = with_label(Text("Review this decision:"), decision.question)
    buttons = review, replace, _details(decision.group_id, decision.poll_key)
    return InboxItem(text, buttons, due=decision.review_at, key=f"{decision.key} review", page=decision.short)
