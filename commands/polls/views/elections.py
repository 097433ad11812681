"""What the two polls of an election say of it. The rest stands in their details, and comes from that feature."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import starmap

from bot.blocks import Block, Breakdown, Button, Heading, Paragraph, Tone
from bot.i18n import Bold, LazyText, Plural, RelativeTime, Text, join_and
from bot.rendering.phrases import end_sentence, name_or_erased
from bot.rendering.role_labels import format_role, with_term
from commands.polls.models import PollOutcome
from commands.polls.rules.methods import ABSTAIN, NO, VotingMethod
from commands.polls.rules.poll_rules import PollRules
from commands.polls.rules.results import PollResult
from commands.polls.rules.secrecy import FEW, can_show_count
from commands.polls.tally.elections import BallotSet as RankedElection
from commands.polls.tally.outcomes import PairwiseResult
from commands.polls.tally.round_views import render_pairs
from commands.polls.views import labels
from storage.elections import Candidate, CandidateStatus, Election, Limit
from storage.polls.polls import PollBase

THEN = Text("Then members vote.")
APPROVE_EACH = Text("Choose every candidate whom you approve. Leaving one out counts against them.")
MAX_PAIRS_IN_CHAT = 45
"""All pairs of ten candidates. The 300 pairs of a full ballot exceed what Discord shows."""
NONE_OF_THEM = Text("None of them")


def stand_button(poll: PollBase) -> Button:
    return labels.make_poll_button(poll, Text("Stand"), "election stand", window="yes")


def who_stands(candidates: Sequence[Candidate]) -> LazyText:
    names = [name_or_erased(each.name) for each in candidates if each.stands]
    if not names:
        return Text("Nobody stands yet.")
    number = Plural("{n} person stands:", "{n} people stand:", n=len(names))
    return Text("{label} {names}", label=Bold(number), names=join_and(*names))


def notification(poll: PollBase) -> LazyText:
    """The line for phones, and the subject on a mailing list."""
    return Text(
        "{question} Stand by {closes}.",
        question=end_sentence(poll.question),
        closes=RelativeTime(poll.closes_at),
    )


def withdrawn(candidates: Sequence[Candidate]) -> tuple[LazyText, ...]:
    """Who is on the ballot, and cannot be elected any more."""
    names = [name_or_erased(each.name) for each in candidates if each.option and not each.stands]
    return (Text("No longer standing: {names}.", names=join_and(*names)),) if names else ()


def of_call(candidates: Sequence[Candidate]) -> PollOutcome:
    """The time for names is over."""
    if names := [name_or_erased(each.name) for each in candidates if each.option]:
        stood = Plural("{n} person stood:", "{n} people stood:", n=len(names))
        return PollOutcome(
            Text("Closed"), Text("{label} {names}.", label=stood, names=join_and(*names)), Tone.DONE
        )
    return PollOutcome(Text("Closed"), Text("No vote followed."))


def of_vote(by_votes: PollOutcome, election: Election, candidates: Sequence[Candidate]) -> PollOutcome:
    """Who got a place, also where the question was yes or no."""
    if not by_votes.adopted:
        return by_votes
    won = sorted(
        (each for each in candidates if each.stage == CandidateStatus.ELECTED), key=lambda each: each.rank
    )
    if not won:
        return PollOutcome(Text("Nobody was elected"), Text("The vote has ended."), Tone.NOT, adopted=False)
    said: list[LazyText] = [
        Text("Role: {role}.", role=with_term(format_role(election.gives), election.until))
    ]
    said += (_explain_limit(election, each) for each in candidates if each.passed_over)
    if (vacant := election.places - len(won)) > 0:
        said.append(Plural("{n} seat stays vacant.", "{n} seats stay vacant.", n=vacant))
    if gone := [name_or_erased(each.name) for each in candidates if each.term_ended]:
        said.append(
            Plural(
                "Thank you, {names}. Your term has ended.",
                "Thank you, {names}. Your terms have ended.",
                n=len(gone),
                names=join_and(*gone),
            )
        )
    word = Text("Elected: {answers}", answers=join_and(*(name_or_erased(each.name) for each in won)))
    return replace(by_votes, word=word, text=labels.join_sentences(*said), stands_alone=True)


def _explain_limit(election: Election, candidate: Candidate) -> LazyText:
    name = name_or_erased(candidate.name)
    if candidate.passed_over == Limit.AFFILIATION and candidate.organisation:
        return Plural(
            "{name} was passed over: {organisation} has {n} seat.",
            "{name} was passed over: {organisation} has {n} seats.",
            n=election.per_organisation,
            name=name,
            organisation=candidate.organisation,
        )
    if candidate.passed_over == Limit.STAKEHOLDER_GROUP:
        return Text("{name} was passed over: their stakeholder group has no seat left.", name=name)
    return Text("{name} was passed over because of a seat limit.", name=name)


def render_count(
    options: Sequence[str], rules: PollRules, result: PollResult, max_pairs: int | None = None
) -> Iterator[Block]:
    """Render the count of a vote about an office: yes and no, approvals, or the pairwise table.

    The table begins with the pairs of the strongest candidates, and has at most `max_pairs` rows.
    """
    line = result.overall
    if not line.voted or line.withheld:
        return
    if not can_show_count(rules, result):
        yield Paragraph(
            Text("The count is not shown, because fewer than {n} secret ballots were cast.", n=FEW)
        )
    elif result.pairwise:
        duels = list(starmap(PairwiseResult, result.pairwise))
        wins = Counter(duel.winner for duel in duels if duel.votes > duel.against)
        duels.sort(key=lambda duel: (-wins[duel.winner], duel.winner, -wins[duel.loser]))
        yield from render_pairs(RankedElection(tuple(options), {}), duels[:max_pairs])
        if more := len(duels) - len(duels[:max_pairs]):
            yield Paragraph(
                Plural(
                    "{n} more pair is on the web page of this poll.",
                    "{n} more pairs are on the web page of this poll.",
                    n=more,
                )
            )
    else:
        titles = {VotingMethod.APPROVAL: Text("Approvals"), VotingMethod.RANKED: Text("First preferences")}
        yield Heading(titles.get(result.method, Text("Count")))
        rows = (
            (NONE_OF_THEM if options and pick == NO else labels.format_button_label(options, pick), (votes,))
            for pick, votes in line.counts
            if votes or pick != ABSTAIN
        )
        yield Breakdown((Text("votes", context="number"),), tuple(rows))
