"""What the two polls of an election say of it. The rest stands in their details, and comes from that feature."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from bot.blocks import Button, Tone
from bot.text import Bold, Plural, Text, When, Words, listing
from bot.text.phrases import sentence, who
from bot.text.seat_words import role_words, with_term
from commands.poll.values import Outcome
from commands.poll.views import words
from storage.polls.elections import Candidate, Election, Stage
from storage.polls.polls import PollBase

THEN = Text("Then members vote.")


def stand_button(poll: PollBase) -> Button:
    return words.button(poll, Text("Stand"), "election stand", window="yes")


def who_stands(candidates: Sequence[Candidate]) -> Words:
    names = [who(each.name) for each in candidates if each.stands]
    if not names:
        return Text("Nobody stands yet.")
    number = Plural("{n} person stands:", "{n} people stand:", n=len(names))
    return Text("{label} {names}", label=Bold(number), names=listing(*names))


def notification(poll: PollBase) -> Words:
    """The line for phones, and the subject on a mailing list."""
    return Text(
        "{question} Stand by {closes}.", question=sentence(poll.question), closes=When(poll.closes_at)
    )


def withdrawn(candidates: Sequence[Candidate]) -> tuple[Words, ...]:
    """Who is on the ballot, and cannot be elected any more."""
    names = [who(each.name) for each in candidates if each.option and not each.stands]
    return (Text("No longer standing: {names}.", names=listing(*names)),) if names else ()


def of_call(candidates: Sequence[Candidate]) -> Outcome:
    """The time for names is over."""
    if names := [who(each.name) for each in candidates if each.option]:
        stood = Plural("{n} person stood:", "{n} people stood:", n=len(names))
        return Outcome(
            Text("Closed"), Text("{label} {names}.", label=stood, names=listing(*names)), Tone.DONE
        )
    return Outcome(Text("Closed"), Text("No vote followed."))


def of_vote(by_votes: Outcome, election: Election, candidates: Sequence[Candidate]) -> Outcome:
    """Who got a place, also where the question was yes or no."""
    if not by_votes.adopted:
        return by_votes
    won = sorted((each for each in candidates if each.stage == Stage.ELECTED), key=lambda each: each.rank)
    if not won:
        return Outcome(Text("Nobody was elected"), Text("The vote has ended."), Tone.NOT, adopted=False)
    said: list[Words] = [Text("Role: {role}.", role=with_term(role_words(election.gives), election.until))]
    if gone := [who(each.name) for each in candidates if each.term_ended]:
        said.append(
            Plural(
                "Thank you, {names}. Your term has ended.",
                "Thank you, {names}. Your terms have ended.",
                n=len(gone),
                names=listing(*gone),
            )
        )
    word = Text("Elected: {answers}", answers=listing(*(who(each.name) for each in won)))
    return replace(by_votes, word=word, text=words.sentences(*said), stands_alone=True)
