"""The wording of a counted result: a short label and the reason for it."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import replace
from typing import NamedTuple

from bot.blocks import Tone
from bot.i18n import LazyText, Plural, StakeholderName, Text, join_and
from commands.polls.models import PollOutcome
from commands.polls.rules.draws import to_declare, to_draw
from commands.polls.rules.item_results import grade_of
from commands.polls.rules.methods import OBJECT, VotingMethod
from commands.polls.rules.poll_rules import load_rules
from commands.polls.rules.results import PollResult
from commands.polls.rules.verdict import ResultReason, Verdict
from commands.polls.tally.debian import quorum_of
from commands.polls.views import labels, open_letter
from commands.polls.views.grades import graded_part
from storage.objections.comments import Heard
from storage.polls.polls import PollBase
from storage.polls.signatures import Signed

NAMED = 2
"""The most stakeholder groups that are named. More are only counted."""
FOLLOWING = 2
"""The most options that are named after the winner."""
CHECKED_IN = 4
"""The most choices that the outcome of a check-in names."""

_PASSED, _FAILED, _NONE = Text("Passed"), Text("Did not pass"), Text("No result")


class _Wording(NamedTuple):
    """The wording of one result. A non-binding result has its own label, so that it never reads as a decision."""

    word: LazyText
    reason: LazyText
    advice: LazyText = Text("Against")


def by_votes(poll: PollBase, result: PollResult) -> PollOutcome:
    """Build a poll's outcome from its count alone.

    Use `get_outcome` for display, because it also reflects later determinations and appeals.
    """
    outcome = _by_votes(poll, result)
    if result.renewed:
        return replace(outcome, word=Text("{word}, after a new vote", word=outcome.word))
    return outcome


def not_done(outcome: PollOutcome, why: LazyText) -> PollOutcome:
    """Return an outcome with the explanation of why its result could not be carried out."""
    label = Text("{word}, but not carried out", word=outcome.word) if outcome.adopted else outcome.word
    return replace(outcome, word=label, text=labels.join_sentences(outcome.text, why), tone=Tone.CARE)


def _by_votes(poll: PollBase, result: PollResult) -> PollOutcome:
    verdict, can_object = result.verdict, OBJECT in result.method.traits.stops
    if can_object and not result.overall.voted and not (result.passed and poll.binding):
        return PollOutcome(Text("Nobody replied"), Text("This is no decision."))
    if verdict.case is ResultReason.GRADED or (
        poll.part and result.method is VotingMethod.SCORE and verdict.decides
    ):
        return _graded(poll, result)
    label, reason, advisory_label = _wording(poll, result)
    if verdict.drawn:
        drawn = Text("A draw broke the tie.")
        # If no option was ranked behind the winners, the draw is the only reason.
        is_draw_only = verdict.case is ResultReason.RANKED and len(verdict.answers) == verdict.winners
        reason = drawn if is_draw_only else labels.join_sentences(reason, drawn)
    if is_advice(poll, result):
        note: LazyText = Text("This is advice.")
        if result.too_few_decide:
            needed = result.overall.turnout
            note = Plural("This is advice: {n} vote decides.", "This is advice: {n} votes decide.", n=needed)
        return PollOutcome(
            advisory_label,
            note if reason == Text("{word}.", word=advisory_label) else labels.join_sentences(reason, note),
        )
    if verdict.case is ResultReason.TO_DECLARE:
        return PollOutcome(label, reason, Tone.CARE)
    if not verdict.decides:
        return PollOutcome(label, reason)
    adopted = result.passed or not result.method.traits.decides
    return PollOutcome(label, reason, Tone.DONE if adopted else Tone.NOT, adopted)


def is_advice(poll: PollBase, result: PollResult) -> bool:
    """Return whether a result is only advisory, because the poll is non-binding or too few voted."""
    return (
        result.method.traits.decides
        and not result.verdict.no_result
        and (result.too_few_decide or not poll.binding)
    )


def is_in_favour(result: PollResult) -> bool:
    """Return whether the voters supported the proposal, even if the result is only advisory."""
    return result.verdict.case in (ResultReason.PASSED, ResultReason.AGREED)


def tells_turnout(result: PollResult) -> bool:
    """Return whether the reason for a result already states the turnout."""
    return result.verdict.case in (ResultReason.QUORUM, ResultReason.WITHHELD)


def _graded(poll: PollBase, result: PollResult) -> PollOutcome:
    """Build the outcome of a scored poll, which names its top items, or of an item, with its average."""
    adopted = True if result.passed and poll.binding else None
    if poll.part and (total := grade_of(result.overall)).people:
        reason = Plural("{n} person graded it.", "{n} people graded it.", n=total.people)
        return PollOutcome(Text("Average {points}", points=str(total)), reason, adopted=adopted)
    if poll.part or not result.verdict.answers:
        return PollOutcome(_NONE, Text("Nobody gave points."))
    best = (graded_part(title, f"{(points or 0) / 100:.1f}") for title, points in result.verdict.answers)
    return PollOutcome(Text("Graded"), Text("Best: {parts}.", parts=join_and(*best)), adopted=adopted)


def checked_in(poll: PollBase, result: PollResult) -> PollOutcome:
    """Build the outcome of a check-in, which gives totals but no winner: "Well 5, Slowly 3"."""
    overall = result.overall
    if not overall.voted:
        return PollOutcome(Text("Closed"), Text("Nobody voted."))
    counts = sorted((count for count in overall.counts if count[1]), key=lambda count: -count[1])
    if overall.withheld or result.method is VotingMethod.HUM or not counts:
        return PollOutcome(
            Text("Closed"), Text("{voted} of {seats} voted.", voted=overall.voted, seats=overall.seats)
        )
    totals = _others(poll.options, counts, CHECKED_IN, labels.format_button_label)
    return PollOutcome(Text("Closed"), Text("{answers}.", answers=totals))


def commented(heard: Heard) -> PollOutcome:
    """Build the outcome of a public comment period, which is complete once every comment has a response."""
    if heard.waiting:
        pending = Plural(
            "{n} comment waits for an answer.", "{n} comments wait for an answer.", n=heard.waiting
        )
        return PollOutcome(Text("Closed"), pending, Tone.CARE)
    if heard.comments:
        answered = Plural("{n} comment, {n} answer.", "{n} comments, {n} answers.", n=heard.comments)
        return PollOutcome(Text("Answered", context="call for comments"), answered, Tone.DONE)
    return PollOutcome(Text("Closed"), Text("Nobody commented."), Tone.DONE)


def signed(signatures: Signed) -> PollOutcome:
    """Build the outcome of a closed sign-on letter, which counts its signatures."""
    return PollOutcome(Text("Closed"), open_letter.how_many(signatures), Tone.DONE)


def _wording(poll: PollBase, result: PollResult) -> _Wording:
    """Return the wording for a result's reason."""
    options, verdict, is_withheld = poll.options, result.verdict, result.overall.withheld
    counts = _counts(verdict, withheld=is_withheld)
    match verdict.case:
        case ResultReason.PASSED:
            return _Wording(_PASSED, _yes_and_no(counts, withheld=is_withheld), Text("In favour"))
        case ResultReason.AGREED:
            was_objected = verdict.settled or verdict.overruled
            if was_objected or not is_advice(poll, result):
                return _Wording(_PASSED, _agreed(verdict), Text("In favour"))
            unopposed = Text("Nobody objected")
            agreed = Text("{n} agreed.", n=verdict.yes) if verdict.yes else Text("{word}.", word=unopposed)
            return _Wording(_PASSED, agreed, unopposed)
        case ResultReason.MINORITY:
            return _Wording(_FAILED, _yes_and_no(counts, withheld=is_withheld))
        case ResultReason.OBJECTED | ResultReason.BLOCKED:
            return _Wording(_FAILED, _stopped(verdict), Text("No agreement"))
        case ResultReason.GROUPS_AGAINST:
            return _Wording(_FAILED, labels.join_sentences(*counts, _groups_against(verdict)))
        case ResultReason.THRESHOLD if not verdict.yes and OBJECT in result.method.traits.stops:
            nobody = Text("Nobody agreed")
            return _Wording(_FAILED, Text("{word}.", word=nobody), nobody)
        case ResultReason.THRESHOLD:
            return _Wording(
                _FAILED, labels.join_sentences(*counts, Text("Yes needed: {n}.", n=verdict.needed))
            )
        case ResultReason.NONE_APPROVED:
            return _Wording(_FAILED, Text("No candidate has enough approvals."))
        case ResultReason.TIE:
            return _Wording(Text("Tie"), _tied(poll, result), Text("Tie"))
        case (
            ResultReason.MOST_VOTES
            | ResultReason.MOST_POINTS
            | ResultReason.NOT_ENOUGH
            | ResultReason.RANKED
            | ResultReason.DEFAULT
        ):
            return _winners(poll, result)
        case ResultReason.TIME if verdict.answers:
            ((choice, people),) = verdict.answers
            can_come = Text("{n} of {seats} can come.", n=people or 0, seats=verdict.seats)
            return _Wording(labels.format_choice(options, choice), can_come)
        case ResultReason.TIME:
            return _Wording(_NONE, Text("No time suits anybody."))
        case ResultReason.TO_DECLARE:
            return _Wording(Text("Closed"), Text("A facilitator declares the outcome."))
        case _:
            return _Wording(_NONE, _too_few(verdict))


def _winners(poll: PollBase, result: PollResult) -> _Wording:
    """Return the wording for a poll with its own options."""
    options, verdict = poll.options, result.verdict
    winners = [labels.format_choice(options, choice) for choice, _ in verdict.answers[: verdict.winners or 1]]
    reason = _fallen(poll, verdict) if verdict.case is ResultReason.DEFAULT else _answers(options, verdict)
    if len(winners) > 1:
        names = join_and(*winners)
        return _Wording(
            Text("Elected: {answers}", answers=names), reason, Text("{answers} lead", answers=names)
        )
    if is_advice(poll, result) and verdict.answers[0][1] is not None and _with_votes(verdict.answers[1:]):
        reason = Text("{answers}.", answers=_others(options, verdict.answers, 1 + FOLLOWING))
    label = _FAILED if verdict.case is ResultReason.NOT_ENOUGH else winners[0]
    return _Wording(label, reason, Text("{answer} leads", answer=winners[0]))


def _tied(poll: PollBase, result: PollResult) -> LazyText:
    options = poll.options
    reason: list[LazyText] = [
        Text("{answers}.", answers=_others(options, result.verdict.answers, 1 + FOLLOWING))
    ]
    if is_advice(poll, result):
        return reason[0]
    if result.winners:  # The tie is about the last seats.
        elected = join_and(*(labels.format_choice(options, choice) for choice in result.winners))
        reason.append(Text("Elected already: {answers}.", answers=elected))
    if poll.purpose and to_draw(load_rules(poll.rules), options, result):
        reason.append(Text("A draw decides."))
    elif not to_declare(load_rules(poll.rules), result):
        reason.append(Text("Nobody breaks it."))
    return labels.join_sentences(*reason)


def _too_few(verdict: Verdict) -> LazyText:
    match verdict.case:
        case ResultReason.WITHHELD:
            return Plural(
                "{voted} of {seats} voted, {n} decides.",
                "{voted} of {seats} voted, {n} decide.",
                n=verdict.needed,
                voted=verdict.voted,
                seats=verdict.seats,
            )
        case ResultReason.QUORUM:
            return Plural(
                "{voted} of {seats} voted, {n} was needed.",
                "{voted} of {seats} voted, {n} were needed.",
                n=verdict.needed,
                voted=verdict.voted,
                seats=verdict.seats,
            )
        case ResultReason.POSTPONED:
            return Text("Postponed: {n} of {voted} abstained.", n=verdict.abstained, voted=verdict.voted)
        case ResultReason.GROUP_QUORUM if 0 < len(verdict.groups) <= NAMED:
            return Text(
                "Too few votes from {groups}.", groups=join_and(*map(StakeholderName, verdict.groups))
            )
        case ResultReason.GROUP_QUORUM:
            return Plural(
                "Too few votes from {n} stakeholder group.",
                "Too few votes from {n} stakeholder groups.",
                n=verdict.missed,
            )
        case ResultReason.TOO_FEW_GROUPS:
            return Plural(
                "{n} stakeholder group voted, {needed} were needed.",
                "{n} stakeholder groups voted, {needed} were needed.",
                n=verdict.voted_groups,
                needed=verdict.needed,
            )
        case _:
            return Text("Nobody voted.")


def _stopped(verdict: Verdict) -> LazyText:
    n, agreed = verdict.objections, verdict.yes
    if verdict.case is ResultReason.OBJECTED and agreed:
        return Plural(
            "{agreed} agreed, but {n} objection is open.",
            "{agreed} agreed, but {n} objections are open.",
            n=n,
            agreed=agreed,
        )
    if verdict.case is ResultReason.OBJECTED:
        return Plural("{n} objection is open.", "{n} objections are open.", n=n)
    if agreed:
        return Plural(
            "{agreed} in favour, but {n} person blocks it.",
            "{agreed} in favour, but {n} people block it.",
            n=n,
            agreed=agreed,
        )
    return Plural("{n} person blocks it.", "{n} people block it.", n=n)


def _yes_and_no(counts: Sequence[LazyText], *, withheld: bool) -> LazyText:
    if withheld:
        return Text("The numbers are secret.")
    # Under an affiliation cap, a divided organisation may have no counted vote.
    return counts[0] if counts else Text("Yes: {yes}. No: {no}.", yes=0, no=0)


def _agreed(verdict: Verdict) -> LazyText:
    sentences: list[LazyText] = []
    if verdict.settled:
        sentences.append(
            Plural("{n} objection was resolved.", "{n} objections were resolved.", n=verdict.settled)
        )
    if verdict.overruled:
        sentences.append(
            Plural("{n} objection was overruled.", "{n} objections were overruled.", n=verdict.overruled)
        )
    if not verdict.yes and not sentences:
        return Text("Nobody objected.")
    agreed = (Text("{n} agreed.", n=verdict.yes),) if verdict.yes else ()
    return labels.join_sentences(*agreed, *(sentences or (Text("Nobody objects."),)))


def _counts(verdict: Verdict, *, withheld: bool) -> tuple[LazyText, ...]:
    if withheld or not (verdict.yes or verdict.no or verdict.abstained):
        return ()
    if verdict.abstained:
        return (
            Text(
                "Yes: {yes}. No: {no}. Abstained: {n}.", yes=verdict.yes, no=verdict.no, n=verdict.abstained
            ),
        )
    return (Text("Yes: {yes}. No: {no}.", yes=verdict.yes, no=verdict.no),)


def _groups_against(verdict: Verdict) -> LazyText:
    if 0 < len(verdict.groups) <= NAMED:
        names = join_and(*map(StakeholderName, verdict.groups))
        if verdict.by_majority:
            return Text("No majority in {groups}.", groups=names)
        return Text("Too few agreed in {groups}.", groups=names)
    if verdict.by_majority:
        return Text("No majority in {missed} of {asked} groups.", missed=verdict.missed, asked=verdict.asked)
    return Text("Too few agreed in {missed} of {asked} groups.", missed=verdict.missed, asked=verdict.asked)


def _answers(options: Sequence[str], verdict: Verdict) -> LazyText:
    """Format the winner's total and the runners-up: "7 votes. Geneva 4, Lima 1"."""
    winner_total = verdict.answers[0][1]
    if verdict.case is ResultReason.NOT_ENOUGH:
        return Plural(
            "{answer} has the most votes, {votes}, but {n} was needed.",
            "{answer} has the most votes, {votes}, but {n} were needed.",
            n=verdict.needed,
            answer=labels.format_choice(options, verdict.answers[0][0]),
            votes=winner_total or 0,
        )
    runners_up = _with_votes(verdict.answers[verdict.winners or 1 :])
    if verdict.preferred:
        votes, voted = {choice: votes for choice, votes, _ in verdict.preferred}, verdict.voted
        default_option = labels.format_choice(options, f"#{len(options)}")
        return Text(
            "{n} of {voted} prefer it to {last}.",
            n=votes[verdict.answers[0][0]],
            voted=voted,
            last=default_option,
        )
    if verdict.case is ResultReason.RANKED and not runners_up:
        return Text("There was no other answer.")
    if verdict.case is ResultReason.RANKED:
        return Text("Then {answers}.", answers=_others(options, runners_up))
    if verdict.case is ResultReason.MOST_POINTS:
        winner_text: LazyText = Plural("{n} point.", "{n} points.", n=winner_total or 0)
    else:
        winner_text = Plural("{n} vote.", "{n} votes.", n=winner_total or 0)
    if not runners_up:
        return winner_text
    return labels.join_sentences(winner_text, Text("{answers}.", answers=_others(options, runners_up)))


def _fallen(poll: PollBase, verdict: Verdict) -> LazyText:
    """Explain which requirement the strongest option missed against the default option."""
    choice, votes, against = verdict.preferred[0]
    option, needed = labels.format_choice(poll.options, choice), quorum_of(verdict.seats)
    if votes < needed:
        return Plural(
            "{votes} prefer {answer}, {n} was needed.",
            "{votes} prefer {answer}, {n} were needed.",
            n=needed,
            votes=votes,
            answer=option,
        )
    if votes <= against:
        return Text("{n} of {voted} prefer it to {answer}.", n=against, voted=verdict.voted, answer=option)
    ratio = load_rules(poll.rules).ratio
    return Text(
        "{votes} to {against} for {answer}, {ratio} to 1 was needed.",
        votes=votes,
        against=against,
        answer=option,
        ratio=ratio,
    )


def _with_votes(answers: Sequence[tuple[str, int | None]]) -> list[tuple[str, int | None]]:
    return [(choice, number) for choice, number in answers if number != 0]


def _others(
    options: Sequence[str],
    answers: Sequence[tuple[str, int | None]],
    most: int = FOLLOWING,
    name: Callable[[Sequence[str], str], LazyText] = labels.format_choice,
) -> LazyText:
    """Format options with their totals, separated by commas: "Geneva 4, Lima 1 and 2 more"."""
    text: LazyText | None = None
    answers = _with_votes(answers) or answers
    for choice, number in answers[:most]:
        option = name(options, choice)
        entry = option if number is None else Text("{answer} {n}", answer=option, n=number)
        text = entry if text is None else Text("{before}, {answer}", before=text, answer=entry)
    assert text is not None, "answers to name"
    omitted = len(answers) - most
    return Text("{answers} and {n} more", answers=text, n=omitted) if omitted > 0 else text
