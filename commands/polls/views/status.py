"""The words for what became of a question besides its votes: declared, challenged, replaced or cancelled."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import datetime

from bot.blocks import Quote, Tone
from bot.i18n import LazyText, ShortDateTime, ShortDay, Text, join_and, verbatim
from bot.rendering import phrases
from bot.rendering.phrases import name_or_erased, text_or_erased
from commands.polls.models import PollOutcome
from commands.polls.rules.consensus_levels import meaning
from commands.polls.views import labels
from commands.polls.views.consensus_levels import outcome_name
from storage.decisions.appeals import AppealCase, AppealStatus
from storage.decisions.decisions import Decision, DecisionStatus
from storage.polls.polls import Change
from storage.polls.states import ChangeKind

_CAUSES: Mapping[str, Text] = {
    ChangeKind.NOBODY: Text("Nobody could have voted."),
    ChangeKind.UNSAFE: Text("Too few people could vote to keep it secret."),
    ChangeKind.CHARTER: Text("The rules of the group have changed."),
    ChangeKind.UNANSWERED: Text("Nobody answered three times in a row."),
}


def cancelled(changes: Sequence[Change]) -> PollOutcome:
    """It may have been cancelled twice: the last time counts."""
    for change in reversed(changes):
        if change.kind in _CAUSES:
            return PollOutcome(Text("Cancelled"), _CAUSES[change.kind])
        if change.kind == ChangeKind.WITHDRAWN:
            why = Quote(verbatim(change.reason), name_or_erased(change.name)) if change.reason else None
            return PollOutcome(
                Text("Cancelled"), Text("{name} cancelled it.", name=name_or_erased(change.name)), why=why
            )
    return PollOutcome(Text("Cancelled"), Text("No reason was given."))


def waits(name: str, due_at: datetime, tie: LazyText | None) -> PollOutcome:
    """`name` is who declares the outcome, if that is one person. They have the casting vote in a `tie`."""
    by, date = name_or_erased(name) if name else Text("A facilitator"), ShortDateTime(due_at)
    if tie is None:
        text = Text("{name} declares the outcome by {date}.", name=by, date=date)
        return PollOutcome(Text("Closed"), text, Tone.CARE)
    return PollOutcome(
        Text("Tie"), Text("{tie} {name} decides by {date}.", tie=tie, name=by, date=date), Tone.CARE
    )


def _declared_as(outcome: str, won: Sequence[str], *, adopted: bool) -> LazyText:
    """The outcome, and what it means: "Rough consensus for CBOR", "Adopted, with dissent"."""
    word = outcome_name(outcome)
    if outcome in won or (meaning(outcome) is adopted and not won):  # By a casting vote, or in its own word.
        return word
    if outcome == "dissent" and adopted:
        return Text("{answer}, with dissent", answer=join_and(*won) if won else Text("Adopted"))
    if won:
        return Text("{outcome} for {answers}", outcome=word, answers=join_and(*won))
    return (
        Text("Adopted ({outcome})", outcome=word)
        if adopted
        else Text("Not adopted ({outcome})", outcome=word)
    )


def set_aside(decision: Decision, appeal: AppealCase) -> PollOutcome:
    before = _declared_as(decision.outcome, decision.won, adopted=decision.adopted)
    ruling = Quote(text_or_erased(appeal.answer, alone=True), name_or_erased(appeal.answerer))
    return PollOutcome(Text("Set aside on appeal"), _it_was(before), Tone.NOT, why=ruling)


def by_person(decision: Decision, contests: Sequence[AppealCase], supporters: int) -> PollOutcome:
    """A declared outcome that holds, with the `contests` against it. `supporters`: of the appeal that gathers them,
    with the person who appeals."""
    word = _declared_as(decision.outcome, decision.won, adopted=decision.adopted)
    raised = [each for each in contests if each.state != AppealStatus.LAPSED]
    text = _contested(decision, max(raised, key=_weight), supporters) if raised else _declared_by(decision)
    tone = Tone.DONE if decision.adopted else Tone.NOT
    if decision.state == DecisionStatus.CHALLENGED:
        word, tone = Text("{outcome}, but challenged", outcome=word), Tone.CARE
    elif decision.state == DecisionStatus.APPEALED:
        word, tone = Text("{outcome}, but appealed", outcome=word), Tone.CARE
    # Who changed it after a challenge wrote the reasons that count now.
    author = next((each.answerer for each in raised if each.answer_seq == decision.rationale_seq), None)
    why = Quote(text_or_erased(decision.rationale, alone=True), name_or_erased(author or decision.name))
    return PollOutcome(word, text, tone, decision.adopted, why if decision.rationale_seq else None)


def _weight(contest: AppealCase) -> tuple[bool, int, int]:
    """Of several, the reason tells of one that waits, then of the highest appeal, then of the last."""
    return (
        contest.state in (AppealStatus.OPEN, AppealStatus.GATHERING) and not contest.settled,
        contest.step,
        contest.id,
    )


def whole(outcome: PollOutcome, decision: Decision, parts: Sequence[PollOutcome]) -> PollOutcome:
    """`outcome`: what its `parts` say. Where these were declared one by one, the whole has no reasons of its own."""
    levels = outcome.text if len({part.word for part in parts}) > 1 else None
    if not decision.rationale_seq:
        return replace(outcome, levels=levels)
    why, text = (
        Quote(text_or_erased(decision.rationale, alone=True), name_or_erased(decision.name)),
        outcome.text,
    )
    if all(part.why == why for part in parts if part.decision):  # Else it would claim what others said later.
        text = labels.join_sentences(text, _declared_by(decision))
    return replace(outcome, text=text, levels=levels, why=why)


def replaced(before: PollOutcome, decision: Decision) -> PollOutcome:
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


def _it_was(word: LazyText) -> LazyText:
    return Text("It was: {before}.", before=word)


def declarer_name(decision: Decision) -> LazyText:
    """Who answers a challenge, at the beginning of a sentence."""
    return name_or_erased(decision.name) if decision.declared_by else Text("A facilitator")


def _declared_by(decision: Decision) -> LazyText:
    declared, until = (
        Text("Declared by {name}.", name=name_or_erased(decision.name)),
        decision.challenge_until,
    )
    if not decision.declared_by:
        declared = Text("Nobody objected by {day}.", day=ShortDay(decision.decided_at))
    if until is None:
        return declared
    return labels.join_sentences(declared, Text("Can be challenged until {until}.", until=ShortDay(until)))


def _contested(decision: Decision, last: AppealCase, supporters: int) -> LazyText:
    by, date = name_or_erased(last.name), ShortDateTime(last.due_at or decision.changed_at)
    match AppealStatus(last.state):
        case AppealStatus.OPEN if (
            last.settled
        ):  # Nobody answered in time, and the appeal that followed had too few supporters.
            return _declared_by(decision)
        case AppealStatus.OPEN if not last.step:
            name = declarer_name(decision)
            return Text("{by} challenges it. {name} answers by {date}.", by=by, name=name, date=date)
        case AppealStatus.KEPT:
            return Text("Kept after a challenge.")
        case AppealStatus.CHANGED:
            return Text("Changed after a challenge.")
        case AppealStatus.GATHERING:
            return Text("{by} appeals. {count}", by=by, count=phrases.supporters(supporters, last.needs))
        case AppealStatus.OPEN:
            return Text(
                "{by} appeals. {body} decides by {date}.",
                by=by,
                body=phrases.appeal_body(last.body),
                date=date,
            )
        case _:
            return Text("Confirmed on appeal.")
