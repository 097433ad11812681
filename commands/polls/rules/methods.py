"""Voting methods and their fixed properties. `docs/guides/methods.md` describes them for users."""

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
"""The rough consensus response "I can live with it" (RFC 7282, section 2)."""

STEPS: Final = tuple(f"step-{step}" for step in range(1, 9))
"""Sam Kaner's gradients of agreement, from whole-hearted endorsement to veto."""
BLOCK: Final = STEPS[-1]
FISTS: Final = tuple(f"fist-{fingers}" for fingers in range(6))
"""The fist-to-five scale, from no fingers to five."""
LOW: Final = FISTS[:3]
"""Fewer than three fingers."""

NEUTRAL: Final = frozenset({ABSTAIN, ASIDE, STEPS[3]})
"""The choices that count as participation but take no side."""


class VotingMethod(StrEnum):
    """The kind of ballot that a poll uses and the way it reaches a result."""

    VOTE = "vote"
    """Yes, no or abstain, with a threshold."""
    CHOICE = "choice"
    """Plurality: each voter selects one option. A tie has no winner."""
    APPROVAL = "approval"
    """Each voter approves any number of options, and the most approved wins. A tie has no winner."""
    CONSENT = "consent"
    """Agree, stand aside or object. One open objection blocks the proposal (Sociocracy 3.0)."""
    GRADIENTS = "gradients"
    """Kaner's eight gradients of agreement. A veto blocks the proposal."""
    FIST = "fist"
    """Each voter shows up to five fingers. The proposal passes if everyone shows at least three."""
    LAZY = "lazy-consensus"
    """Silence gives assent, so the proposal passes unless someone objects (Apache voting process)."""
    CALL = "call-for-consensus"
    """Lazy consensus in a call issued by a facilitator, as in W3C working group charters."""
    ROUGH = "rough-consensus"
    """Anyone who cannot live with the proposal says why, and a facilitator determines consensus (RFC 7282)."""
    HUM = "hum"
    """An anonymous hum for each option, which informs the facilitator's determination (RFC 7282, section 4)."""
    RANKED = "ranked"
    """Preferential ballots, counted by a `TallyMethod`."""
    SCORE = "score"
    """Each voter gives each option 0 to 5 points, and the highest total wins. A tie has no winner."""
    HOUSES = "houses"
    """Yes, no or abstain, with a threshold in each house, as in the GNSO Council."""
    AVAILABILITY = "availability"
    """A scheduling poll that shows who can attend at each time, and for how many it falls at night."""
    COMMENTS = "comments"
    """A public comment period, open to non-members. There is no vote."""
    SIGNATURES = "signatures"
    """A sign-on letter that anyone can sign, personally or for an organisation."""
    NAMES = "names"
    """A call for nominations, which only an election can open."""

    @cached_property
    def traits(self) -> Traits:
        """The method's fixed properties."""
        return _TRAITS[self]

    @cached_property
    def has_options(self) -> bool:
        """Whether the proposer supplies the options, as opposed to the method having fixed choices."""
        return self.traits.form is not BallotType.ANSWER

    @property
    def takes_threshold(self) -> bool:
        """Whether an overall or per-group threshold can be set."""
        return self in _THRESHOLDS

    @property
    def base(self) -> ThresholdBase:
        """The base of a threshold that was entered without one."""
        if self is VotingMethod.HOUSES:
            return ThresholdBase.ROLL
        return ThresholdBase.CAST if self.has_options else ThresholdBase.VOTING


class BallotType(StrEnum):
    """The form of a ballot."""

    ANSWER = "answer"
    """One of the method's fixed choices, such as yes or no."""
    OPTION = "option"
    OPTIONS = "options"
    RANKING = "ranking"
    MARKS = "marks"
    """A rating for each option."""


class Secrecy(StrEnum):
    """Whether a voting method allows, forbids or requires a secret ballot."""

    MAY = "may"
    NEVER = "never"
    ALWAYS = "always"


@frozen
class Traits:
    """The fixed properties of a voting method."""

    form: BallotType = BallotType.ANSWER
    answers: tuple[str, ...] = ()
    """The method's fixed choices, in display order."""
    favour: tuple[str, ...] = ()
    """The choices that count towards a threshold."""
    against: tuple[str, ...] = ()
    stops: tuple[str, ...] = ()
    """The choices of which a single vote blocks the proposal."""
    named: str = ""
    """The choice whose voters are named to the group immediately, or "" if there is none."""
    secrecy: Secrecy = Secrecy.MAY
    assents: bool = False
    """Whether not voting counts as agreement."""
    decides: bool = True
    """Whether the count settles the outcome. Otherwise it only informs a decision that people make."""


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
