"""Voting methods and their fixed properties. `docs/reference/polls.md` describes them for users."""

from dataclasses import replace
from enum import StrEnum
from functools import cached_property
from typing import Final

from bot.frozen import frozen

YES: Final = "yes"
NO: Final = "no"
ABSTAIN: Final = "abstain"
AGREE: Final = "agree"
STAND_ASIDE: Final = "stand-aside"
OBJECT: Final = "object"
ANSWER: Final = "answer"
CAN_LIVE_WITH: Final = "live"
"""The rough consensus response "I can live with it" (RFC 7282, section 2)."""

NEUTRAL_CHOICES: Final = frozenset({ABSTAIN, STAND_ASIDE})
"""The choices that count as participation but take no side."""


class VotingMethod(StrEnum):
    """The kind of ballot that a poll uses and the way it reaches a result."""

    VOTE = "vote"
    """Yes, no or abstain, with a threshold overall or in each house."""
    CHOICE = "choice"
    """Plurality: each voter selects one option. A tie has no winner."""
    APPROVAL = "approval"
    """Each voter approves any number of options, and the most approved wins. A tie has no winner."""
    CONSENT = "consent"
    """Agree, stand aside or object. One open objection blocks the proposal (Sociocracy 3.0)."""
    CONSENSUS_CALL = "call-for-consensus"
    """Silence gives assent, so the proposal passes unless someone objects, as in Apache's lazy consensus."""
    ROUGH_CONSENSUS = "rough-consensus"
    """Anyone who cannot live with the proposal says why, and a facilitator determines consensus (RFC 7282)."""
    RANKED = "ranked"
    """Preferential ballots, counted by a `TallyMethod`."""
    SCORE = "score"
    """Each voter gives each option 0 to 5 points, or divides a budget of dots. The highest total wins."""
    AVAILABILITY = "availability"
    """A scheduling poll that shows who can attend at each time, and for how many it falls at night."""
    ANSWERS = "answers"
    """A question that members answer in words, which are the reason on their ballot. It decides nothing."""
    COMMENTS = "comments"
    """A public comment period, open to non-members. There is no vote."""
    NOMINATIONS = "nominations"
    """A call for nominations, which only an election can open."""

    @cached_property
    def traits(self) -> MethodTraits:
        """The method's fixed properties."""
        return _TRAITS[self]

    @cached_property
    def has_custom_options(self) -> bool:
        """Whether the proposer supplies the options, as opposed to the method having fixed choices."""
        return self.traits.ballot_type is not BallotType.FIXED_CHOICE

    @property
    def supports_threshold(self) -> bool:
        """Whether an overall or per-group threshold can be set."""
        return self in _METHODS_WITH_THRESHOLD


OPEN_CALL_METHODS: Final = frozenset({VotingMethod.COMMENTS, VotingMethod.NOMINATIONS})
"""The methods of polls that are addressed to everyone, and so have no voter roll and no ballots."""


class BallotType(StrEnum):
    """The form of a ballot."""

    FIXED_CHOICE = "fixed_choice"
    """One of the method's fixed choices, such as yes or no."""
    SINGLE_OPTION = "single_option"
    MULTIPLE_OPTIONS = "multiple_options"
    RANKING = "ranking"
    RATINGS = "ratings"
    """A rating for each option."""


@frozen
class MethodTraits:
    """The fixed properties of a voting method."""

    ballot_type: BallotType = BallotType.FIXED_CHOICE
    fixed_choices: tuple[str, ...] = ()
    """The method's fixed choices, in display order."""
    choices_in_favor: tuple[str, ...] = ()
    """The choices that count towards a threshold."""
    is_blocked_by_objection: bool = False
    """Whether a single open objection blocks the proposal."""
    can_be_secret: bool = True
    silence_is_assent: bool = False
    """Whether not voting counts as agreement."""
    is_decided_by_count: bool = True
    """Whether the count settles the outcome. Otherwise it only informs a decision that people make."""


_METHODS_WITH_THRESHOLD: Final = frozenset(
    {
        VotingMethod.VOTE,
        VotingMethod.CHOICE,
        VotingMethod.APPROVAL,
        VotingMethod.CONSENT,
        VotingMethod.CONSENSUS_CALL,
    }
)

_CONSENT_TRAITS: Final = MethodTraits(
    fixed_choices=(AGREE, STAND_ASIDE, OBJECT),
    choices_in_favor=(AGREE,),
    is_blocked_by_objection=True,
    can_be_secret=False,
)

_TRAITS: Final[dict[VotingMethod, MethodTraits]] = {
    VotingMethod.VOTE: MethodTraits(fixed_choices=(YES, NO, ABSTAIN), choices_in_favor=(YES,)),
    VotingMethod.CHOICE: MethodTraits(BallotType.SINGLE_OPTION),
    VotingMethod.APPROVAL: MethodTraits(BallotType.MULTIPLE_OPTIONS),
    VotingMethod.CONSENT: _CONSENT_TRAITS,
    VotingMethod.CONSENSUS_CALL: replace(
        _CONSENT_TRAITS, fixed_choices=(AGREE, ABSTAIN, OBJECT), silence_is_assent=True
    ),
    VotingMethod.ROUGH_CONSENSUS: MethodTraits(
        fixed_choices=(CAN_LIVE_WITH, ABSTAIN, OBJECT),
        choices_in_favor=(CAN_LIVE_WITH,),
        can_be_secret=False,
        is_decided_by_count=False,
    ),
    VotingMethod.RANKED: MethodTraits(BallotType.RANKING),
    VotingMethod.SCORE: MethodTraits(BallotType.RATINGS),
    VotingMethod.AVAILABILITY: MethodTraits(BallotType.RATINGS, can_be_secret=False, is_decided_by_count=False),
    VotingMethod.ANSWERS: MethodTraits(
        fixed_choices=(ANSWER, ABSTAIN),
        choices_in_favor=(ANSWER,),
        can_be_secret=False,
        is_decided_by_count=False,
    ),
    VotingMethod.COMMENTS: MethodTraits(can_be_secret=False, is_decided_by_count=False),
    VotingMethod.NOMINATIONS: MethodTraits(can_be_secret=False, is_decided_by_count=False),
}
