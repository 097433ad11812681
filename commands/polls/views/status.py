"""Outcomes that do not come from the count: determined, challenged, replaced or cancelled."""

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
    """Build the outcome of a cancelled poll from its most recent cancellation."""
    for change in reversed(changes):
        if change.kind in _CAUSES:
            return PollOutcome(Text("Cancelled"), _CAUSES[change.kind])
        if change.kind == ChangeKind.WITHDRAWN:
            rationale = Quote(verbatim(change.reason), name_or_erased(change.name)) if change.reason else None
            return PollOutcome(
                Text("Cancelled"),
                Text("{name} cancelled it.", name=name_or_erased(change.name)),
                why=rationale,
            )
    return PollOutcome(Text("Cancelled"), Text("No reason was given."))


def waits(name: str, due_at: datetime, tie: LazyText | None) -> PollOutcome:
    """Build the outcome of a closed poll that is awaiting a determination.

    `name` is the person who will determine it, or "" for any facilitator. `tie` describes a tie in which
    they have the casting vote.
    """
    determiner, date = name_or_erased(name) if name else Text("A facilitator"), ShortDateTime(due_at)
    if tie is None:
        text = Text("{name} declares the outcome by {date}.", name=determiner, date=date)
        return PollOutcome(Text("Closed"), text, Tone.CARE)
    return PollOutcome(
        Text("Tie"), Text("{tie} {name} decides by {date}.", tie=tie, name=determiner, date=date), Tone.CARE
    )


def _declared_as(outcome: str, won: Sequence[str], *, adopted: bool) -> LazyText:
    """Format a consensus level with its effect: "Rough consensus for CBOR", "Adopted, with dissent"."""
    label = outcome_name(outcome)
    # A casting vote names the winner, and some levels imply their effect.
    if outcome in won or (meaning(outcome) is adopted and not won):
        return label
    if outcome == "dissent" and adopted:
        return Text("{answer}, with dissent", answer=join_and(*won) if won else Text("Adopted"))
    if won:
        return Text("{outcome} for {answers}", outcome=label, answers=join_and(*won))
    return (
        Text("Adopted ({outcome})", outcome=label)
        if adopted
        else Text("Not adopted ({outcome})", outcome=label)
    )


def set_aside(decision: Decision, appeal: AppealCase) -> PollOutcome:
    """Build the outcome of a decision that was set aside on appeal, quoting the ruling."""
    previous = _declared_as(decision.outcome, decision.won, adopted=decision.adopted)
    ruling = Quote(text_or_erased(appeal.answer, alone=True), name_or_erased(appeal.answerer))
    return PollOutcome(Text("Set aside on appeal"), _it_was(previous), Tone.NOT, why=ruling)


def by_person(decision: Decision, contests: Sequence[AppealCase], supporters: int) -> PollOutcome:
    """Build the outcome of a determination that still stands, with any challenge or appeal against it.

    `supporter_count` belongs to the appeal that is gathering support, and includes the appellant.
    """
    label = _declared_as(decision.outcome, decision.won, adopted=decision.adopted)
    active = [appeal for appeal in contests if appeal.state != AppealStatus.LAPSED]
    text = _contested(decision, max(active, key=_weight), supporters) if active else _declared_by(decision)
    tone = Tone.DONE if decision.adopted else Tone.NOT
    if decision.state == DecisionStatus.CHALLENGED:
        label, tone = Text("{outcome}, but challenged", outcome=label), Tone.CARE
    elif decision.state == DecisionStatus.APPEALED:
        label, tone = Text("{outcome}, but appealed", outcome=label), Tone.CARE
    # Whoever changed the outcome after a challenge wrote the current rationale.
    author = next((appeal.answerer for appeal in active if appeal.answer_seq == decision.rationale_seq), None)
    rationale = Quote(text_or_erased(decision.rationale, alone=True), name_or_erased(author or decision.name))
    return PollOutcome(label, text, tone, decision.adopted, rationale if decision.rationale_seq else None)


def _weight(contest: AppealCase) -> tuple[bool, int, int]:
    """Return a sort key that prefers a pending appeal, then the highest stage, then the latest."""
    return (
        contest.state in (AppealStatus.OPEN, AppealStatus.GATHERING) and not contest.settled,
        contest.step,
        contest.id,
    )


def whole(outcome: PollOutcome, decision: Decision, parts: Sequence[PollOutcome]) -> PollOutcome:
    """Add the consensus levels and the rationale to the combined outcome of a multipart poll.

    If its items were determined one by one, the poll has no rationale of its own.
    """
    levels = outcome.text if len({item.word for item in parts}) > 1 else None
    if not decision.rationale_seq:
        return replace(outcome, levels=levels)
    rationale = Quote(text_or_erased(decision.rationale, alone=True), name_or_erased(decision.name))
    text = outcome.text
    # Otherwise later determinations would be attributed to the wrong person.
    if all(item.why == rationale for item in parts if item.decision):
        text = labels.join_sentences(text, _declared_by(decision))
    return replace(outcome, text=text, levels=levels, why=rationale)


def replaced(before: PollOutcome, decision: Decision) -> PollOutcome:
    """Build the outcome of a decision that a later decision has replaced."""
    label = Text("Replaced by D-{later}", later=decision.replaced_by)
    return replace(
        before,
        word=label,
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
    """Format the name of the person who responds to a challenge, for the start of a sentence."""
    return name_or_erased(decision.name) if decision.declared_by else Text("A facilitator")


def _declared_by(decision: Decision) -> LazyText:
    sentence = Text("Declared by {name}.", name=name_or_erased(decision.name))
    until = decision.challenge_until
    if not decision.declared_by:
        sentence = Text("Nobody objected by {day}.", day=ShortDay(decision.decided_at))
    if until is None:
        return sentence
    return labels.join_sentences(sentence, Text("Can be challenged until {until}.", until=ShortDay(until)))


def _contested(decision: Decision, last: AppealCase, supporters: int) -> LazyText:
    appellant, date = name_or_erased(last.name), ShortDateTime(last.due_at or decision.changed_at)
    match AppealStatus(last.state):
        case AppealStatus.OPEN if last.settled:
            # Nobody responded in time, and the appeal that followed had too few supporters.
            return _declared_by(decision)
        case AppealStatus.OPEN if not last.step:
            name = declarer_name(decision)
            return Text("{by} challenges it. {name} answers by {date}.", by=appellant, name=name, date=date)
        case AppealStatus.KEPT:
            return Text("Kept after a challenge.")
        case AppealStatus.CHANGED:
            return Text("Changed after a challenge.")
        case AppealStatus.GATHERING:
            return Text(
                "{by} appeals. {count}", by=appellant, count=phrases.supporters(supporters, last.needs)
            )
        case AppealStatus.OPEN:
            return Text(
                "{by} appeals. {body} decides by {date}.",
                by=appellant,
                body=phrases.appeal_body(last.body),
                date=date,
            )
        case _:
            return Text("Confirmed on appeal.")
