"""The words for what became of a question besides its votes: declared, challenged, replaced or cancelled."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import datetime

from bot.blocks import Quote, Tone
from bot.i18n import At, Day, Text, Words, listing, verbatim
from bot.rendering import phrases
from bot.rendering.phrases import said, who
from commands.polls.models import Outcome
from commands.polls.rules.consensus_levels import meaning
from commands.polls.views import labels
from commands.polls.views.consensus_levels import outcome_name
from storage.decisions.appeals import Contest, Step
from storage.decisions.decisions import Decision, DecisionState
from storage.polls.polls import Change
from storage.polls.states import ChangeKind

_CAUSES: Mapping[str, Text] = {
    ChangeKind.NOBODY: Text("Nobody could have voted."),
    ChangeKind.UNSAFE: Text("Too few people could vote to keep it secret."),
    ChangeKind.CHARTER: Text("The rules of the group have changed."),
    ChangeKind.UNANSWERED: Text("Nobody answered three times in a row."),
}


def cancelled(changes: Sequence[Change]) -> Outcome:
    """It may have been cancelled twice: the last time counts."""
    for change in reversed(changes):
        if change.kind in _CAUSES:
            return Outcome(Text("Cancelled"), _CAUSES[change.kind])
        if change.kind == ChangeKind.WITHDRAWN:
            why = Quote(verbatim(change.reason), who(change.name)) if change.reason else None
            return Outcome(Text("Cancelled"), Text("{name} cancelled it.", name=who(change.name)), why=why)
    return Outcome(Text("Cancelled"), Text("No reason was given."))


def waits(name: str, due_at: datetime, tie: Words | None) -> Outcome:
    """`name` is who declares the outcome, if that is one person. They have the casting vote in a `tie`."""
    by, date = who(name) if name else Text("A facilitator"), At(due_at)
    if tie is None:
        text = Text("{name} declares the outcome by {date}.", name=by, date=date)
        return Outcome(Text("Closed"), text, Tone.CARE)
    return Outcome(
        Text("Tie"), Text("{tie} {name} decides by {date}.", tie=tie, name=by, date=date), Tone.CARE
    )


def _declared_as(outcome: str, won: Sequence[str], *, adopted: bool) -> Words:
    """The outcome, and what it means: "Rough consensus for CBOR", "Adopted, with dissent"."""
    word = outcome_name(outcome)
    if outcome in won or (meaning(outcome) is adopted and not won):  # By a casting vote, or in its own word.
        return word
    if outcome == "dissent" and adopted:
        return Text("{answer}, with dissent", answer=listing(*won) if won else Text("Adopted"))
    if won:
        return Text("{outcome} for {answers}", outcome=word, answers=listing(*won))
    return (
        Text("Adopted ({outcome})", outcome=word)
        if adopted
        else Text("Not adopted ({outcome})", outcome=word)
    )


def set_aside(decision: Decision, appeal: Contest) -> Outcome:
    before = _declared_as(decision.outcome, decision.won, adopted=decision.adopted)
    ruling = Quote(said(appeal.answer, alone=True), who(appeal.answerer))
    return Outcome(Text("Set aside on appeal"), _it_was(before), Tone.NOT, why=ruling)


def by_person(decision: Decision, contests: Sequence[Contest], supporters: int) -> Outcome:
    """A declared outcome that holds, with the `contests` against it. `supporters`: of the appeal that gathers them,
    with the person who appeals."""
    word = _declared_as(decision.outcome, decision.won, adopted=decision.adopted)
    raised = [each for each in contests if each.state != Step.LAPSED]
    text = _contested(decision, max(raised, key=_weight), supporters) if raised else _declared_by(decision)
    tone = Tone.DONE if decision.adopted else Tone.NOT
    if decision.state == DecisionState.CHALLENGED:
        word, tone = Text("{outcome}, but challenged", outcome=word), Tone.CARE
    elif decision.state == DecisionState.APPEALED:
        word, tone = Text("{outcome}, but appealed", outcome=word), Tone.CARE
    # Who changed it after a challenge wrote the reasons that count now.
    author = next((each.answerer for each in raised if each.answer_seq == decision.rationale_seq), None)
    why = Quote(said(decision.rationale, alone=True), who(author or decision.name))
    return Outcome(word, text, tone, decision.adopted, why if decision.rationale_seq else None)


def _weight(contest: Contest) -> tuple[bool, int, int]:
    """Of several, the reason tells of one that waits, then of the highest appeal, then of the last."""
    return contest.state in (Step.OPEN, Step.GATHERING) and not contest.settled, contest.step, contest.id


def whole(outcome: Outcome, decision: Decision, parts: Sequence[Outcome]) -> Outcome:
    """`outcome`: what its `parts` say. Where these were declared one by one, the whole has no reasons of its own."""
    levels = outcome.text if len({part.word for part in parts}) > 1 else None
    if not decision.rationale_seq:
        return replace(outcome, levels=levels)
    why, text = Quote(said(decision.rationale, alone=True), who(decision.name)), outcome.text
    if all(part.why == why for part in parts if part.decision):  # Else it would claim what others said later.
        text = labels.sentences(text, _declared_by(decision))
    return replace(outcome, text=text, levels=levels, why=why)


def replaced(before: Outcome, decision: Decision) -> Outcome:
    word = Text("Replaced by D-{later}", later=decision.replaced_by)
    return replace(
        before,
        word=word,
        text=_it_was(before.word),
        tone=Tone.OVER,
        adopted=False,
        why=None,
        levels=None,
        stands_alone=False,
    )


def _it_was(word: Words) -> Words:
    return Text("It was: {before}.", before=word)


def declarer_name(decision: Decision) -> Words:
    """Who answers a challenge, at the beginning of a sentence."""
    return who(decision.name) if decision.declared_by else Text("A facilitator")


def _declared_by(decision: Decision) -> Words:
    declared, until = Text("Declared by {name}.", name=who(decision.name)), decision.challenge_until
    if not decision.declared_by:
        declared = Text("Nobody objected by {day}.", day=Day(decision.decided_at))
    if until is None:
        return declared
    return labels.sentences(declared, Text("Can be challenged until {until}.", until=Day(until)))


def _contested(decision: Decision, last: Contest, supporters: int) -> Words:
    by, date = who(last.name), At(last.due_at or decision.changed_at)
    match Step(last.state):
        case Step.OPEN if (
            last.settled
        ):  # Nobody answered in time, and the appeal that followed had too few supporters.
            return _declared_by(decision)
        case Step.OPEN if not last.step:
            name = declarer_name(decision)
            return Text("{by} challenges it. {name} answers by {date}.", by=by, name=name, date=date)
        case Step.KEPT:
            return Text("Kept after a challenge.")
        case Step.CHANGED:
            return Text("Changed after a challenge.")
        case Step.GATHERING:
            return Text("{by} appeals. {count}", by=by, count=phrases.supporters(supporters, last.needs))
        case Step.OPEN:
            return Text(
                "{by} appeals. {body} decides by {date}.",
                by=by,
                body=phrases.appeal_body(last.body),
                date=date,
            )
        case _:
            return Text("Confirmed on appeal.")
