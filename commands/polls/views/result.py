"""What the votes say: one word for it, and the one reason."""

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
"""Stakeholder groups that are named; more are counted."""
FOLLOWING = 2
"""Answers that are named after the winner."""
CHECKED_IN = 4
"""Answers of a check-in that are named."""

_PASSED, _FAILED, _NONE = Text("Passed"), Text("Did not pass"), Text("No result")


class _Wording(NamedTuple):
    """One case in words. Advice never reads as a decision, so it has a word of its own."""

    word: LazyText
    reason: LazyText
    advice: LazyText = Text("Against")


def by_votes(poll: PollBase, result: PollResult) -> PollOutcome:
    """What the votes alone say. Places that show it ask `get_outcome`, which knows what came later."""
    outcome = _by_votes(poll, result)
    if result.renewed:
        return replace(outcome, word=Text("{word}, after a new vote", word=outcome.word))
    return outcome


def not_done(outcome: PollOutcome, why: LazyText) -> PollOutcome:
    """What the poll decided could not be carried out."""
    word = Text("{word}, but not carried out", word=outcome.word) if outcome.adopted else outcome.word
    return replace(outcome, word=word, text=labels.join_sentences(outcome.text, why), tone=Tone.CARE)


def _by_votes(poll: PollBase, result: PollResult) -> PollOutcome:
    verdict, can_object = result.verdict, OBJECT in result.method.traits.stops
    if can_object and not result.overall.voted and not (result.passed and poll.binding):
        return PollOutcome(Text("Nobody replied"), Text("This is no decision."))
    if verdict.case is ResultReason.GRADED or (
        poll.part and result.method is VotingMethod.SCORE and verdict.decides
    ):
        return _graded(poll, result)
    word, reason, advice = _wording(poll, result)
    if verdict.drawn:
        drawn = Text("A draw broke the tie.")
        # Where nobody ranked anything, the draw is all that there is to say.
        is_all = verdict.case is ResultReason.RANKED and len(verdict.answers) == verdict.winners
        reason = drawn if is_all else labels.join_sentences(reason, drawn)
    if is_advice(poll, result):
        note: LazyText = Text("This is advice.")
        if result.too_few_decide:
            needed = result.overall.turnout
            note = Plural("This is advice: {n} vote decides.", "This is advice: {n} votes decide.", n=needed)
        return PollOutcome(
            advice, note if reason == Text("{word}.", word=advice) else labels.join_sentences(reason, note)
        )
    if verdict.case is ResultReason.TO_DECLARE:
        return PollOutcome(word, reason, Tone.CARE)
    if not verdict.decides:
        return PollOutcome(word, reason)
    adopted = result.passed or not result.method.traits.decides
    return PollOutcome(word, reason, Tone.DONE if adopted else Tone.NOT, adopted)


def is_advice(poll: PollBase, result: PollResult) -> bool:
    """Whether what came out decides nothing: it was asked as advice, or too few voted."""
    return (
        result.method.traits.decides
        and not result.verdict.no_result
        and (result.too_few_decide or not poll.binding)
    )


def is_in_favour(result: PollResult) -> bool:
    """Whether those who voted were for it, however few they were."""
    return result.verdict.case in (ResultReason.PASSED, ResultReason.AGREED)


def tells_turnout(result: PollResult) -> bool:
    """Whether the reason says already how many voted."""
    return result.verdict.case in (ResultReason.QUORUM, ResultReason.WITHHELD)


def _graded(poll: PollBase, result: PollResult) -> PollOutcome:
    """A whole names its best parts, and a part has its average."""
    adopted = True if result.passed and poll.binding else None
    if poll.part and (given := grade_of(result.overall)).people:
        reason = Plural("{n} person graded it.", "{n} people graded it.", n=given.people)
        return PollOutcome(Text("Average {points}", points=str(given)), reason, adopted=adopted)
    if poll.part or not result.verdict.answers:
        return PollOutcome(_NONE, Text("Nobody gave points."))
    best = (graded_part(title, f"{(points or 0) / 100:.1f}") for title, points in result.verdict.answers)
    return PollOutcome(Text("Graded"), Text("Best: {parts}.", parts=join_and(*best)), adopted=adopted)


def checked_in(poll: PollBase, result: PollResult) -> PollOutcome:
    """A check-in proposes nothing, so nothing wins or passes: "Well 5, Slowly 3."."""
    line = result.overall
    if not line.voted:
        return PollOutcome(Text("Closed"), Text("Nobody voted."))
    counts = sorted((each for each in line.counts if each[1]), key=lambda each: -each[1])
    if line.withheld or result.method is VotingMethod.HUM or not counts:
        return PollOutcome(
            Text("Closed"), Text("{voted} of {seats} voted.", voted=line.voted, seats=line.seats)
        )
    answers = _others(poll.options, counts, CHECKED_IN, labels.format_button_label)
    return PollOutcome(Text("Closed"), Text("{answers}.", answers=answers))


def commented(heard: Heard) -> PollOutcome:
    """Everybody was asked for comments. It is done with when each has its answer."""
    if heard.waiting:
        waits = Plural(
            "{n} comment waits for an answer.", "{n} comments wait for an answer.", n=heard.waiting
        )
        return PollOutcome(Text("Closed"), waits, Tone.CARE)
    if heard.comments:
        counted = Plural("{n} comment, {n} answer.", "{n} comments, {n} answers.", n=heard.comments)
        return PollOutcome(Text("Answered", context="call for comments"), counted, Tone.DONE)
    return PollOutcome(Text("Closed"), Text("Nobody commented."), Tone.DONE)


def signed(signatures: Signed) -> PollOutcome:
    """Everybody could sign a letter."""
    return PollOutcome(Text("Closed"), open_letter.how_many(signatures), Tone.DONE)


def _wording(poll: PollBase, result: PollResult) -> _Wording:
    """The one table of all cases."""
    options, verdict, withheld = poll.options, result.verdict, result.overall.withheld
    counts = _counts(verdict, withheld=withheld)
    match verdict.case:
        case ResultReason.PASSED:
            return _Wording(_PASSED, _yes_and_no(counts, withheld=withheld), Text("In favour"))
        case ResultReason.AGREED:
            was_objected = verdict.settled or verdict.overruled
            if was_objected or not is_advice(poll, result):
                return _Wording(_PASSED, _agreed(verdict), Text("In favour"))
            unopposed = Text("Nobody objected")
            agreed = Text("{n} agreed.", n=verdict.yes) if verdict.yes else Text("{word}.", word=unopposed)
            return _Wording(_PASSED, agreed, unopposed)
        case ResultReason.MINORITY:
            return _Wording(_FAILED, _yes_and_no(counts, withheld=withheld))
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
            ((pick, people),) = verdict.answers
            can_come = Text("{n} of {seats} can come.", n=people or 0, seats=verdict.seats)
            return _Wording(labels.format_choice(options, pick), can_come)
        case ResultReason.TIME:
            return _Wording(_NONE, Text("No time suits anybody."))
        case ResultReason.TO_DECLARE:
            return _Wording(Text("Closed"), Text("A facilitator declares the outcome."))
        case _:
            return _Wording(_NONE, _too_few(verdict))


def _winners(poll: PollBase, result: PollResult) -> _Wording:
    """Of a poll with answers of its own."""
    options, verdict = poll.options, result.verdict
    won = [labels.format_choice(options, pick) for pick, _ in verdict.answers[: verdict.winners or 1]]
    reason = _fallen(poll, verdict) if verdict.case is ResultReason.DEFAULT else _answers(options, verdict)
    if len(won) > 1:
        names = join_and(*won)
        return _Wording(
            Text("Elected: {answers}", answers=names), reason, Text("{answers} lead", answers=names)
        )
    if is_advice(poll, result) and verdict.answers[0][1] is not None and _with_votes(verdict.answers[1:]):
        reason = Text("{answers}.", answers=_others(options, verdict.answers, 1 + FOLLOWING))
    word = _FAILED if verdict.case is ResultReason.NOT_ENOUGH else won[0]
    return _Wording(word, reason, Text("{answer} leads", answer=won[0]))


def _tied(poll: PollBase, result: PollResult) -> LazyText:
    options = poll.options
    reason: list[LazyText] = [
        Text("{answers}.", answers=_others(options, result.verdict.answers, 1 + FOLLOWING))
    ]
    if is_advice(poll, result):
        return reason[0]
    if result.winners:  # The tie is about the last seats.
        elected = join_and(*(labels.format_choice(options, pick) for pick in result.winners))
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
    # Of an organisation that is divided, no vote may count.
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
    """The winner's number, then who came after it: "7 votes. Geneva 4, Lima 1."."""
    first = verdict.answers[0][1]
    if verdict.case is ResultReason.NOT_ENOUGH:
        return Plural(
            "{answer} has the most votes, {votes}, but {n} was needed.",
            "{answer} has the most votes, {votes}, but {n} were needed.",
            n=verdict.needed,
            answer=labels.format_choice(options, verdict.answers[0][0]),
            votes=first or 0,
        )
    behind = _with_votes(verdict.answers[verdict.winners or 1 :])
    if verdict.preferred:
        votes, voted = {pick: votes for pick, votes, _ in verdict.preferred}, verdict.voted
        last = labels.format_choice(options, f"#{len(options)}")
        return Text(
            "{n} of {voted} prefer it to {last}.", n=votes[verdict.answers[0][0]], voted=voted, last=last
        )
    if verdict.case is ResultReason.RANKED and not behind:
        return Text("There was no other answer.")
    if verdict.case is ResultReason.RANKED:
        return Text("Then {answers}.", answers=_others(options, behind))
    if verdict.case is ResultReason.MOST_POINTS:
        own: LazyText = Plural("{n} point.", "{n} points.", n=first or 0)
    else:
        own = Plural("{n} vote.", "{n} votes.", n=first or 0)
    if not behind:
        return own
    return labels.join_sentences(own, Text("{answers}.", answers=_others(options, behind)))


def _fallen(poll: PollBase, verdict: Verdict) -> LazyText:
    """Why no answer holds against the last one: what the one that most people prefer to it missed."""
    pick, votes, against = verdict.preferred[0]
    answer, needed = labels.format_choice(poll.options, pick), quorum_of(verdict.seats)
    if votes < needed:
        return Plural(
            "{votes} prefer {answer}, {n} was needed.",
            "{votes} prefer {answer}, {n} were needed.",
            n=needed,
            votes=votes,
            answer=answer,
        )
    if votes <= against:
        return Text("{n} of {voted} prefer it to {answer}.", n=against, voted=verdict.voted, answer=answer)
    ratio = load_rules(poll.rules).ratio
    return Text(
        "{votes} to {against} for {answer}, {ratio} to 1 was needed.",
        votes=votes,
        against=against,
        answer=answer,
        ratio=ratio,
    )


def _with_votes(answers: Sequence[tuple[str, int | None]]) -> list[tuple[str, int | None]]:
    return [(pick, number) for pick, number in answers if number != 0]


def _others(
    options: Sequence[str],
    answers: Sequence[tuple[str, int | None]],
    most: int = FOLLOWING,
    name: Callable[[Sequence[str], str], LazyText] = labels.format_choice,
) -> LazyText:
    """With commas only, since each has its number: "Geneva 4, Lima 1 and 2 more"."""
    text: LazyText | None = None
    answers = _with_votes(answers) or answers
    for pick, number in answers[:most]:
        named = name(options, pick)
        one = named if number is None else Text("{answer} {n}", answer=named, n=number)
        text = one if text is None else Text("{before}, {answer}", before=text, answer=one)
    assert text is not None, "answers to name"
    more = len(answers) - most
    return Text("{answers} and {n} more", answers=text, n=more) if more > 0 else text
