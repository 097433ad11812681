"""The methods by which a poll asks and decides, and what is true of each by itself.

Where the numbers and words of a method come from is said in `docs/guides/methods.md`.
"""

from __future__ import annotations

from dataclasses import replace
from enum import StrEnum
from functools import cached_property
from typing import Final

from bot.frozen import frozen
from commands.polls.rules.thresholds import ThresholdBase

YES: Final = "yes"
NO: Final = "no"
ABSTAIN: Final = "abstain"
AGREE: Final = "agree"
ASIDE: Final = "stand-aside"
OBJECT: Final = "object"
LIVE: Final = "live"

STEPS: Final = tuple(f"step-{step}" for step in range(1, 9))
"""Gradients of agreement, from a whole-hearted endorsement to a veto."""
BLOCK: Final = STEPS[-1]
FISTS: Final = tuple(f"fist-{fingers}" for fingers in range(6))
LOW: Final = FISTS[:3]
"""Fewer than three fingers."""

NEUTRAL: Final = frozenset({ABSTAIN, ASIDE, STEPS[3]})
"""Takes part and takes no side."""


class VotingMethod(StrEnum):
    """How a poll asks and decides."""

    VOTE = "vote"
    """Yes, no or abstain, with a threshold."""
    CHOICE = "choice"
    """One of several options; most ballots win, a tie names no winner."""
    APPROVAL = "approval"
    """Any of several options; most approvals win, a tie names no winner."""
    CONSENT = "consent"
    """Agree, stand aside or object; one objection stops it."""
    GRADIENTS = "gradients"
    """Eight steps of agreement; a veto stops it."""
    FIST = "fist"
    """No to five fingers; it passes when all show at least three."""
    LAZY = "lazy-consensus"
    """Silence gives assent: it passes unless somebody objects."""
    CALL = "call-for-consensus"
    """The same, as a call of the facilitator."""
    ROUGH = "rough-consensus"
    """People who cannot live with it say why. A facilitator declares the outcome."""
    HUM = "hum"
    """How loud people hum for each option, without names. A facilitator declares the outcome."""
    RANKED = "ranked"
    """Options ranked by preference, counted by a rule that has a name."""
    SCORE = "score"
    """Points from 0 to 5 for each option; most points win, a tie names no winner."""
    HOUSES = "houses"
    """Yes, no or abstain, with thresholds in each house."""
    AVAILABILITY = "availability"
    """Which of several moments suit whom, and who would bear unsocial hours."""
    COMMENTS = "comments"
    """Everybody says what they think, also from outside. Nobody votes."""
    SIGNATURES = "signatures"
    """Everybody can sign a letter, for their organisation or themselves."""
    NAMES = "names"
    """People say that they stand for election. Only an election opens it."""

    @cached_property
    def traits(self) -> Traits:
        """What is true of the method by itself."""
        return _TRAITS[self]

    @cached_property
    def has_options(self) -> bool:
        """Whether the poll brings its own options."""
        return self.traits.form is not BallotType.ANSWER

    @property
    def takes_threshold(self) -> bool:
        """Whether a threshold, of all or of each stakeholder group, can be asked."""
        return self in _THRESHOLDS

    @property
    def base(self) -> ThresholdBase:
        """What a threshold is of when the person who typed it did not say."""
        if self is VotingMethod.HOUSES:
            return ThresholdBase.ROLL
        return ThresholdBase.CAST if self.has_options else ThresholdBase.VOTING


class BallotType(StrEnum):
    """What stands on a ballot."""

    ANSWER = "answer"
    """One of the method's own answers."""
    OPTION = "option"
    OPTIONS = "options"
    """Several, together."""
    RANKING = "ranking"
    MARKS = "marks"
    """A mark for each option."""


class Secrecy(StrEnum):
    """Whether the ballots of a method may be secret."""

    MAY = "may"
    NEVER = "never"
    ALWAYS = "always"


@frozen
class Traits:
    """What is true of a method by itself."""

    form: BallotType = BallotType.ANSWER
    answers: tuple[str, ...] = ()
    """Its own, in the order in which they are shown."""
    favour: tuple[str, ...] = ()
    """Those that a threshold asks for."""
    against: tuple[str, ...] = ()
    stops: tuple[str, ...] = ()
    """A single one of these stops the poll."""
    named: str = ""
    """Everybody is told at once who gives this answer."""
    secrecy: Secrecy = Secrecy.MAY
    assents: bool = False
    """Whether silence counts as agreement."""
    decides: bool = True
    """Otherwise people read the result and decide."""


_THRESHOLDS: Final = frozenset(
    {
        VotingMethod.VOTE,
        VotingMethod.CHOICE,
        VotingMethod.APPROVAL,
        VotingMethod.CONSENT,
        VotingMethod.GRADIENTS,
        VotingMethod.FIST,
        VotingMethod.LAZY,
        VotingMethod.CALL,
    }
)

_CONSENT: Final = Traits(
    answers=(AGREE, ASIDE, OBJECT),
    favour=(AGREE,),
    against=(OBJECT,),
    stops=(OBJECT,),
    named=OBJECT,
    secrecy=Secrecy.NEVER,
)
_CALL: Final = replace(_CONSENT, answers=(AGREE, ABSTAIN, OBJECT), assents=True)

_TRAITS: Final[dict[VotingMethod, Traits]] = {
    VotingMethod.VOTE: Traits(answers=(YES, NO, ABSTAIN), favour=(YES,), against=(NO,)),
    VotingMethod.CHOICE: Traits(BallotType.OPTION),
    VotingMethod.APPROVAL: Traits(BallotType.OPTIONS),
    VotingMethod.CONSENT: _CONSENT,
    VotingMethod.GRADIENTS: Traits(
        answers=STEPS, favour=(*STEPS[:3], STEPS[5]), stops=(BLOCK,), named=BLOCK, secrecy=Secrecy.NEVER
    ),
    VotingMethod.FIST: Traits(answers=(*FISTS, ABSTAIN), favour=FISTS[3:], stops=LOW, secrecy=Secrecy.NEVER),
    VotingMethod.LAZY: _CALL,
    VotingMethod.CALL: _CALL,
    VotingMethod.ROUGH: Traits(
        answers=(LIVE, ABSTAIN, OBJECT), favour=(LIVE,), named=OBJECT, secrecy=Secrecy.NEVER, decides=False
    ),
    VotingMethod.HUM: Traits(BallotType.MARKS, secrecy=Secrecy.ALWAYS, decides=False),
    VotingMethod.RANKED: Traits(BallotType.RANKING),
    VotingMethod.SCORE: Traits(BallotType.MARKS),
    VotingMethod.HOUSES: Traits(answers=(YES, NO, ABSTAIN), favour=(YES,), secrecy=Secrecy.NEVER),
    VotingMethod.AVAILABILITY: Traits(BallotType.MARKS, secrecy=Secrecy.NEVER, decides=False),
    VotingMethod.COMMENTS: Traits(secrecy=Secrecy.NEVER, decides=False),
    VotingMethod.NAMES: Traits(secrecy=Secrecy.NEVER, decides=False),
    VotingMethod.SIGNATURES: Traits(secrecy=Secrecy.NEVER, decides=False),
}
