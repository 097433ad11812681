"""What the votes say: one word for it, and the one reason."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import replace
from typing import NamedTuple

from bot.blocks import Tone
from bot.i18n import Plural, Text, Usual, Words, listing
from commands.polls.models import Outcome
from commands.polls.rules.draws import to_declare, to_draw
from commands.polls.rules.item_results import grade_of
from commands.polls.rules.methods import OBJECT, Method
from commands.polls.rules.poll_rules import read_rules
from commands.polls.rules.results import Result
from commands.polls.rules.verdict import Case, Verdict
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

    word: Words
    reason: Words
    advice: Words = Text("Against")


def by_votes(poll: PollBase, result: Result) -> Outcome:
    """What the votes alone say. Places that show it ask `outcome_of`, which knows what came later."""
    outcome = _by_votes(poll, result)
    if result.renewed:
        return replace(outcome, word=Text("{word}, after a new vote", word=outcome.word))
    return outcome


def not_done(outcome: Outcome, why: Words) -> Outcome:
    """What the poll decided could not be carried out."""
    word = Text("{word}, but not carried out", word=outcome.word) if outcome.adopted else outcome.word
    return replace(outcome, word=word, text=labels.sentences(outcome.text, why), tone=Tone.CARE)


def _by_votes(poll: PollBase, result: Result) -> Outcome:
    verdict, can_object = result.verdict, OBJECT in result.method.traits.stops
    if can_object and not result.overall.voted and not (result.passed and poll.binding):
        return Outcome(Text("Nobody replied"), Text("This is no decision."))
    if verdict.case is Case.GRADED or (poll.part and result.method is Method.SCORE and verdict.decides):
        return _graded(poll, result)
    word, reason, advice = _wording(poll, result)
    if verdict.drawn:
        drawn = Text("A draw broke the tie.")
        # Where nobody ranked anything, the draw is all that there is to say.
        is_all = verdict.case is Case.RANKED and len(verdict.answers) == verdict.winners
        reason = drawn if is_all else labels.sentences(reason, drawn)
    if is_advice(poll, result):
        note: Words = Text("This is advice.")
        if result.too_few_decide:
            needed = result.overall.turnout
            note = Plural("This is advice: {n} vote decides.", "This is advice: {n} votes decide.", n=needed)
        return Outcome(
            advice, note if reason == Text("{word}.", word=advice) else labels.sentences(reason, note)
        )
    if verdict.case is Case.TO_DECLARE:
        return Outcome(word, reason, Tone.CARE)
    if not verdict.decides:
        return Outcome(word, reason)
    adopted = result.passed or not result.method.traits.decides
    return Outcome(word, reason, Tone.DONE if adopted else Tone.NOT, adopted)


def is_advice(poll: PollBase, result: Result) -> bool:
    """Whether what came out decides nothing: it was asked as advice, or too few voted."""
    return (
        result.method.traits.decides
        and not result.verdict.no_result
        and (result.too_few_decide or not poll.binding)
    )


def is_in_favour(result: Result) -> bool:
    """Whether those who voted were for it, however few they were."""
    return result.verdict.case in (Case.PASSED, Case.AGREED)


def tells_turnout(result: Result) -> bool:
    """Whether the reason says already how many voted."""
    return result.verdict.case in (Case.QUORUM, Case.WITHHELD)


def _graded(poll: PollBase, result: Result) -> Outcome:
    """A whole names its best parts, and a part has its average."""
    adopted = True if result.passed and poll.binding else None
    if poll.part and (given := grade_of(result.overall)).people:
        reason = Plural("{n} person graded it.", "{n} people graded it.", n=given.people)
        return Outcome(Text("Average {points}", points=str(given)), reason, adopted=adopted)
    if poll.part or not result.verdict.answers:
        return Outcome(_NONE, Text("Nobody gave points."))
    best = (graded_part(title, f"{(points or 0) / 100:.1f}") for title, points in result.verdict.answers)
    return Outcome(Text("Graded"), Text("Best: {parts}.", parts=listing(*best)), adopted=adopted)


def checked_in(poll: PollBase, result: Result) -> Outcome:
    """A check-in proposes nothing, so nothing wins or passes: "Well 5, Slowly 3."."""
    line = result.overall
    if not line.voted:
        return Outcome(Text("Closed"), Text("Nobody voted."))
    counts = sorted((each for each in line.counts if each[1]), key=lambda each: -each[1])
    if line.withheld or result.method is Method.HUM or not counts:
        return Outcome(Text("Closed"), Text("{voted} of {seats} voted.", voted=line.voted, seats=line.seats))
    answers = _others(poll.options, counts, CHECKED_IN, labels.label)
    return Outcome(Text("Closed"), Text("{answers}.", answers=answers))


def commented(heard: Heard) -> Outcome:
    """Everybody was asked for comments. It is done with when each has its answer."""
    if heard.waiting:
        waits = Plural(
            "{n} comment waits for an answer.", "{n} comments wait for an answer.", n=heard.waiting
        )
        return Outcome(Text("Closed"), waits, Tone.CARE)
    if heard.comments:
        counted = Plural("{n} comment, {n} answer.", "{n} comments, {n} answers.", n=heard.comments)
        return Outcome(Text("Answered", context="call for comments"), counted, Tone.DONE)
    return Outcome(Text("Closed"), Text("Nobody commented."), Tone.DONE)


def signed(signatures: Signed) -> Outcome:
    """Everybody could sign a letter."""
    return Outcome(Text("Closed"), open_letter.how_many(signatures), Tone.DONE)


def _wording(poll: PollBase, result: Result) -> _Wording:
    """The one table of all cases."""
    options, verdict, withheld = poll.options, result.verdict, result.overall.withheld
    counts = _counts(verdict, withheld=withheld)
    match verdict.case:
        case Case.PASSED:
            return _Wording(_PASSED, _yes_and_no(counts, withheld=withheld), Text("In favour"))
        case Case.AGREED:
            was_objected = verdict.settled or verdict.overruled
            if was_objected or not is_advice(poll, result):
                return _Wording(_PASSED, _agreed(verdict), Text("In favour"))
            unopposed = Text("Nobody objected")
            agreed = Text("{n} agreed.", n=verdict.yes) if verdict.yes else Text("{word}.", word=unopposed)
            return _Wording(_PASSED, agreed, unopposed)
        case Case.MINORITY:
            return _Wording(_FAILED, _yes_and_no(counts, withheld=withheld))
        case Case.OBJECTED | Case.BLOCKED:
            return _Wording(_FAILED, _stopped(verdict), Text("No agreement"))
        case Case.GROUPS_AGAINST:
            return _Wording(_FAILED, labels.sentences(*counts, _groups_against(verdict)))
        case Case.THRESHOLD if not verdict.yes and OBJECT in result.method.traits.stops:
            nobody = Text("Nobody agreed")
            return _Wording(_FAILED, Text("{word}.", word=nobody), nobody)
        case Case.THRESHOLD:
            return _Wording(_FAILED, labels.sentences(*counts, Text("Yes needed: {n}.", n=verdict.needed)))
        case Case.NONE_APPROVED:
            return _Wording(_FAILED, Text("No candidate has enough approvals."))
        case Case.TIE:
            return _Wording(Text("Tie"), _tied(poll, result), Text("Tie"))
        case Case.MOST_VOTES | Case.MOST_POINTS | Case.NOT_ENOUGH | Case.RANKED | Case.DEFAULT:
            return _winners(poll, result)
        case Case.TIME if verdict.answers:
            ((pick, people),) = verdict.answers
            can_come = Text("{n} of {seats} can come.", n=people or 0, seats=verdict.seats)
            return _Wording(labels.choice(options, pick), can_come)
        case Case.TIME:
            return _Wording(_NONE, Text("No time suits anybody."))
        case Case.TO_DECLARE:
            return _Wording(Text("Closed"), Text("A facilitator declares the outcome."))
        case _:
            return _Wording(_NONE, _too_few(verdict))


def _winners(poll: PollBase, result: Result) -> _Wording:
    """Of a poll with answers of its own."""
    options, verdict = poll.options, result.verdict
    won = [labels.choice(options, pick) for pick, _ in verdict.answers[: verdict.winners or 1]]
    reason = _fallen(poll, verdict) if verdict.case is Case.DEFAULT else _answers(options, verdict)
    if len(won) > 1:
        names = listing(*won)
        return _Wording(
            Text("Elected: {answers}", answers=names), reason, Text("{answers} lead", answers=names)
        )
    if is_advice(poll, result) and verdict.answers[0][1] is not None and _with_votes(verdict.answers[1:]):
        reason = Text("{answers}.", answers=_others(options, verdict.answers, 1 + FOLLOWING))
    word = _FAILED if verdict.case is Case.NOT_ENOUGH else won[0]
    return _Wording(word, reason, Text("{answer} leads", answer=won[0]))


def _tied(poll: PollBase, result: Result) -> Words:
    options = poll.options
    reason: list[Words] = [
        Text("{answers}.", answers=_others(options, result.verdict.answers, 1 + FOLLOWING))
    ]
    if is_advice(poll, result):
        return reason[0]
    if result.winners:  # The tie is about the last seats.
        elected = listing(*(labels.choice(options, pick) for pick in result.winners))
        reason.append(Text("Elected already: {answers}.", answers=elected))
    if poll.purpose and to_draw(read_rules(poll.rules), options, result):
        reason.append(Text("A draw decides."))
    elif not to_declare(read_rules(poll.rules), result):
        reason.append(Text("Nobody breaks it."))
    return labels.sentences(*reason)


def _too_few(verdict: Verdict) -> Words:
    match verdict.case:
        case Case.WITHHELD:
            return Plural(
                "{voted} of {seats} voted, {n} decides.",
                "{voted} of {seats} voted, {n} decide.",
                n=verdict.needed,
                voted=verdict.voted,
                seats=verdict.seats,
            )
        case Case.QUORUM:
            return Plural(
                "{voted} of {seats} voted, {n} was needed.",
                "{voted} of {seats} voted, {n} were needed.",
                n=verdict.needed,
                voted=verdict.voted,
                seats=verdict.seats,
            )
        case Case.POSTPONED:
            return Text("Postponed: {n} of {voted} abstained.", n=verdict.abstained, voted=verdict.voted)
        case Case.GROUP_QUORUM if 0 < len(verdict.groups) <= NAMED:
            return Text("Too few votes from {groups}.", groups=listing(*map(Usual, verdict.groups)))
        case Case.GROUP_QUORUM:
            return Plural(
                "Too few votes from {n} stakeholder group.",
                "Too few votes from {n} stakeholder groups.",
                n=verdict.missed,
            )
        case Case.TOO_FEW_GROUPS:
            return Plural(
                "{n} stakeholder group voted, {needed} were needed.",
                "{n} stakeholder groups voted, {needed} were needed.",
                n=verdict.voted_groups,
                needed=verdict.needed,
            )
        case _:
            return Text("Nobody voted.")


def _stopped(verdict: Verdict) -> Words:
    n, agreed = verdict.objections, verdict.yes
    if verdict.case is Case.OBJECTED and agreed:
        return Plural(
            "{agreed} agreed, but {n} objection is open.",
            "{agreed} agreed, but {n} objections are open.",
            n=n,
            agreed=agreed,
        )
    if verdict.case is Case.OBJECTED:
        return Plural("{n} objection is open.", "{n} objections are open.", n=n)
    if agreed:
        return Plural(
            "{agreed} in favour, but {n} person blocks it.",
            "{agreed} in favour, but {n} people block it.",
            n=n,
            agreed=agreed,
        )
    return Plural("{n} person blocks it.", "{n} people block it.", n=n)


def _yes_and_no(counts: Sequence[Words], *, withheld: bool) -> Words:
    if withheld:
        return Text("The numbers are secret.")
    # Of an organisation that is divided, no vote may count.
    return counts[0] if counts else Text("Yes: {yes}. No: {no}.", yes=0, no=0)


def _agreed(verdict: Verdict) -> Words:
    sentences: list[Words] = []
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
    return labels.sentences(*agreed, *(sentences or (Text("Nobody objects."),)))


def _counts(verdict: Verdict, *, withheld: bool) -> tuple[Words, ...]:
    if withheld or not (verdict.yes or verdict.no or verdict.abstained):
        return ()
    if verdict.abstained:
        return (
            Text(
                "Yes: {yes}. No: {no}. Abstained: {n}.", yes=verdict.yes, no=verdict.no, n=verdict.abstained
            ),
        )
    return (Text("Yes: {yes}. No: {no}.", yes=verdict.yes, no=verdict.no),)


def _groups_against(verdict: Verdict) -> Words:
    if 0 < len(verdict.groups) <= NAMED:
        names = listing(*map(Usual, verdict.groups))
        if verdict.by_majority:
            return Text("No majority in {groups}.", groups=names)
        return Text("Too few agreed in {groups}.", groups=names)
    if verdict.by_majority:
        return Text("No majority in {missed} of {asked} groups.", missed=verdict.missed, asked=verdict.asked)
    return Text("Too few agreed in {missed} of {asked} groups.", missed=verdict.missed, asked=verdict.asked)


def _answers(options: Sequence[str], verdict: Verdict) -> Words:
    """The winner's number, then who came after it: "7 votes. Geneva 4, Lima 1."."""
    first = verdict.answers[0][1]
    if verdict.case is Case.NOT_ENOUGH:
        return Plural(
            "{answer} has the most votes, {votes}, but {n} was needed.",
            "{answer} has the most votes, {votes}, but {n} were needed.",
            n=verdict.needed,
            answer=labels.choice(options, verdict.answers[0][0]),
            votes=first or 0,
        )
    behind = _with_votes(verdict.answers[verdict.winners or 1 :])
    if verdict.preferred:
        votes, voted = {pick: votes for pick, votes, _ in verdict.preferred}, verdict.voted
        last = labels.choice(options, f"#{len(options)}")
        return Text(
            "{n} of {voted} prefer it to {last}.", n=votes[verdict.answers[0][0]], voted=voted, last=last
        )
    if verdict.case is Case.RANKED and not behind:
        return Text("There was no other answer.")
    if verdict.case is Case.RANKED:
        return Text("Then {answers}.", answers=_others(options, behind))
    if verdict.case is Case.MOST_POINTS:
        own: Words = Plural("{n} point.", "{n} points.", n=first or 0)
    else:
        own = Plural("{n} vote.", "{n} votes.", n=first or 0)
    if not behind:
        return own
    return labels.sentences(own, Text("{answers}.", answers=_others(options, behind)))


def _fallen(poll: PollBase, verdict: Verdict) -> Words:
    """Why no answer holds against the last one: what the one that most people prefer to it missed."""
    pick, votes, against = verdict.preferred[0]
    answer, needed = labels.choice(poll.options, pick), quorum_of(verdict.seats)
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
    ratio = read_rules(poll.rules).ratio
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
    name: Callable[[Sequence[str], str], Words] = labels.choice,
) -> Words:
    """With commas only, since each has its number: "Geneva 4, Lima 1 and 2 more"."""
    text: Words | None = None
    answers = _with_votes(answers) or answers
    for pick, number in answers[:most]:
        named = name(options, pick)
        one = named if number is None else Text("{answer} {n}", answer=named, n=number)
        text = one if text is None else Text("{before}, {answer}", before=text, answer=one)
    assert text is not None, "answers to name"
    more = len(answers) - most
    return Text("{answers} and {n} more", answers=text, n=more) if more > 0 else text
