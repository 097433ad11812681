"""Blocks, replies and inbox items for decisions, challenges and appeals."""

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
    """Return a button that runs the command `path` on a decision."""
    return blocks.make_button(label, path, decision.group_id, decision=decision.key, **values)


def _details(group_id: int, poll_key: str) -> Button:
    return blocks.make_button(Text("Details"), "poll show", group_id, poll=poll_key)


# Details and lists


def details(decision: Decision, contests: Iterable[AppealCase], views: Iterable[View]) -> tuple[Block, ...]:
    """Render a decision's challenges, appeals, minority views and review date for a chat."""
    minority = (
        with_label(
            Text("Minority view from {name}:", name=name_or_erased(view.name)), text_or_erased(view.text)
        )
        for view in views
    )
    review = (with_label(Text("Review:"), ShortDay(decision.review_at)),) if decision.review_at else ()
    return tuple(map(Paragraph, (*_contested(contests), *minority, *review)))


def on_page(contests: Iterable[AppealCase], views: Sequence[View]) -> tuple[Block, ...]:
    """Render a decision's challenges, appeals and minority views for a web page."""
    heading = (Heading(Text("Minority view")),) if views else ()
    quotes = (Quote(text_or_erased(view.text, alone=True), name_or_erased(view.name)) for view in views)
    return *map(Paragraph, _contested(contests)), *heading, *quotes


def _contested(contests: Iterable[AppealCase]) -> Iterable[LazyText]:
    for case in contests:
        name = name_or_erased(case.name)
        label = (
            Text("Appeal from {name}:", name=name) if case.step else Text("Challenge from {name}:", name=name)
        )
        yield with_label(label, text_or_erased(case.reason))
        if case.answer_seq:
            yield Text(
                "Answer from {name}: {reply}",
                name=name_or_erased(case.answerer),
                reply=text_or_erased(case.answer),
            )


def shown(
    decision: Decision, outcome: PollOutcome, more: Sequence[Block], buttons: Sequence[Button]
) -> tuple[Block, ...]:
    """Render a decision with its question, outcome, further details and buttons."""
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
    """Render a page of decisions, each with its outcome and optional implementation status."""
    heading = Heading(Text("Decisions of {group}", group=group))
    if not decided:
        return heading, Paragraph(Text("There are no decisions yet."))
    options = ((verbatim(decision.question), decision.key) for decision, *_ in decided)
    menu = make_select(Text("Show a decision"), "decision show", decided[0][0].group_id, "decision", options)
    content = heading, Paragraph(join_lines(*(line(*row) for row in decided))), menu
    return (*content, ButtonRow((more,))) if more else content


def line(decision: Decision, outcome: PollOutcome, progress: LazyText | None = None) -> LazyText:
    """Format a decision's id, question, outcome and optional progress as one line."""
    question = end_sentence(decision.question)
    result = Text("{word} {text}", word=outcome.brief, text=progress) if progress else outcome.brief
    return Text("{id} {question} {result}", id=decision.short, question=question, result=result)


def outcomes(waiting: Sequence[InboxItem], latest: Sequence[Decided]) -> tuple[Block, ...]:
    """Render the reply to a bare `/outcome`: pending determinations, then the latest outcomes."""
    content = [
        block
        for inbox_item in waiting
        for block in (Paragraph(inbox_item.text), ButtonRow(inbox_item.buttons))
    ]
    if latest:
        content.append(Paragraph(join_lines(*(line(*row) for row in latest))))
    return tuple(content) or (Paragraph(Text("No outcome has to be declared.")),)


# Replies


def declared(poll: Poll, outcome: LazyText, until: datetime | None) -> LazyText:
    """Format the confirmation of a determination, with the deadline for challenges if there is one."""
    saved = Text("Declared: {outcome} on “{question}”.", outcome=outcome, question=poll.question)
    if until is None:
        return saved
    return join_lines(saved, Text("Members can challenge it until {until}.", until=ShortDay(until)))


def challenged(decision: Decision, due_at: datetime) -> LazyText:
    """Format the confirmation of a challenge, naming who must respond and by when."""
    return Text(
        "Challenged. {name} is asked to answer by {due}.",
        name=declarer_name(decision),
        due=ShortDateTime(due_at),
    )


def answered(now: LazyText, challengers: Iterable[str], *, changed: bool) -> LazyText:
    """Format the confirmation that an outcome was maintained or changed after a challenge."""
    names = join_and(*map(name_or_erased, dict.fromkeys(challengers)))
    if changed:
        return Text("Changed: {outcome}. {names} can accept or appeal.", outcome=now, names=names)
    return Text("Kept: {outcome}. {names} can accept or appeal.", outcome=now, names=names)


def appealed(step: AppealStage, due_at: datetime | None, coordinators: Sequence[str] = ()) -> LazyText:
    """Format the confirmation of an appeal.

    Args:
        stage: The stage that hears the appeal.
        due_at: The deadline for the ruling, or None while the appeal is gathering support.
        coordinators: Names of those who must appoint a facilitator, if no facilitator is neutral.
    """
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
    """Format the confirmation that an outcome was confirmed or set aside on appeal."""
    if confirmed:
        return Text("Confirmed. {name} is told, with your reason.", name=name_or_erased(name))
    return Text("Set aside. {name} is told, with your reason.", name=name_or_erased(name))


# Inbox items


def to_declare(poll: Poll, evidence: determination.Evidence, due_at: datetime | None) -> InboxItem:
    """Render the inbox item that asks someone to determine an outcome or to use their casting vote."""
    tied = determination.tied_answers(poll)
    votes = (
        Text("{answers} tie. You have the casting vote.", answers=join_and(*tied))
        if tied
        else _voted(evidence)
    )
    determine = poll_button(poll, Text("Declare outcome"), "decision determine")
    text = join_lines(with_label(Text("Declare the outcome:"), poll.question), votes)
    return InboxItem(text, (determine, _details(poll.group_id, poll.key)), due=due_at, page=poll.short)


def awaited(poll: Poll, names: Sequence[str]) -> InboxItem:
    """Render a pending outcome for someone who cannot determine it, naming those who can."""
    heading = Text("{proposal} waits for its outcome.", proposal=Bold(poll.question))
    eligible = Text("{names} can declare it.", names=join_and(*names)) if names else _NEEDS_ANOTHER
    return InboxItem(join_lines(heading, eligible), (_details(poll.group_id, poll.key),), page=poll.short)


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
    """Render an inbox item that asks a coordinator to appoint a neutral facilitator."""
    appoint = blocks.make_button(
        Text("Appoint facilitator"), "member role", thing.group_id, role="facilitator"
    )
    text = join_lines(with_label(word, thing.question), _NEEDS_ANOTHER)
    return InboxItem(text, (appoint, _details(thing.group_id, poll_key)), due=due, page=thing.short)


def nobody_declares(poll: Poll) -> InboxItem:
    """Render the inbox item that tells coordinators that nobody can determine a poll's outcome."""
    return _nobody_can(Text("Nobody can declare the outcome:"), poll, poll.key, None)


def nobody_decides(decision: Decision, contest: AppealCase) -> InboxItem:
    """Render the inbox item that tells coordinators that nobody can decide an appeal."""
    return _nobody_can(Text("Nobody can decide this appeal:"), decision, decision.poll_key, contest.due_at)


def _need(
    decision: Decision, text: LazyText, buttons: Iterable[Button], due: datetime | None = None
) -> InboxItem:
    """Return an inbox item about a decision. One with a due date may name its recipient in the channel."""
    buttons = (*buttons, _details(decision.group_id, decision.poll_key))
    return InboxItem(text, buttons, due=due, names=due is not None, page=decision.short)


def undecided(decision: Decision, *, appeal: bool) -> InboxItem:
    """Render the inbox item that tells an appellant that the deadline for a ruling has passed."""
    text = with_label(Text("Nobody has decided your appeal:"), decision.question)
    return _need(decision, text, [button(decision, Text("Appeal"), "decision appeal")] if appeal else ())


def to_answer(decision: Decision, contest: AppealCase) -> InboxItem:
    """Render the inbox item that asks for a response to a challenge."""
    label = Text("{who} challenges your outcome:", who=name_or_erased(contest.name))
    text = join_lines(with_label(label, decision.question), text_or_erased(contest.reason))
    return _need(decision, text, answers(decision), contest.due_at)


AS_IT_IS = "="
"""Stands for the current designation in a button's payload, for which some names are too long."""


def answers(decision: Decision) -> tuple[Button, ...]:
    """Return the buttons that maintain or change a challenged outcome. Both open a form for the reasons."""
    keep = button(decision, Text("Keep outcome"), "decision answer", designation=AS_IT_IS)
    return keep, button(decision, Text("Change outcome"), "decision answer")


def to_accept(decision: Decision, contest: AppealCase) -> InboxItem:
    """Render the inbox item that shows a challenger the response, or tells them that it is overdue."""
    name, appeal = name_or_erased(contest.answerer), button(decision, Text("Appeal"), "decision appeal")
    if contest.state == AppealStatus.OPEN:
        return _need(
            decision, with_label(Text("Nobody answered your challenge:"), decision.question), [appeal]
        )
    label = Text("{name} kept the outcome:", name=name)
    if contest.state == AppealStatus.CHANGED:
        label = Text("{name} changed the outcome:", name=name)
    buttons = button(decision, Text("Accept"), "decision accept"), appeal
    text = join_lines(with_label(label, decision.question), text_or_erased(contest.answer))
    return InboxItem(text, buttons, due=decision.appeal_until, names=True, page=decision.short)


def to_rule(decision: Decision, contest: AppealCase) -> InboxItem:
    """Render the inbox item that asks a neutral facilitator to decide an appeal."""
    label = Text("{who} appeals:", who=name_or_erased(contest.name))
    text = join_lines(with_label(label, decision.question), text_or_erased(contest.reason))
    return _need(decision, text, rulings(decision), contest.due_at)


def rulings(decision: Decision) -> tuple[Button, ...]:
    """Return the buttons that confirm or set aside an appealed outcome. Both open a form for the reasons."""
    return tuple(
        button(decision, label, "decision rule", disposition=ruling.value) for ruling, label in RULINGS
    )


def to_review(decision: Decision) -> InboxItem:
    """Render the inbox item that asks a facilitator to review a decision."""
    review = button(decision, Text("Set review date"), "decision review")
    supersede = button(decision, Text("Replace"), "decision supersede")
    text = with_label(Text("Review this decision:"), decision.question)
    buttons = review, supersede, _details(decision.group_id, decision.poll_key)
    return InboxItem(text, buttons, due=decision.review_at, key=f"{decision.key} review", page=decision.short)
