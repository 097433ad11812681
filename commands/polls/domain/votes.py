"""A vote, the ballot paper on which it is cast, and the receipt that says what it did."""

from collections.abc import Sequence
from typing import Final

from bot.errors import CommandError
from bot.frozen import frozen
from bot.i18n import LazyText
from bot.ids import ParticipantNumber
from commands.common.delivery.estimates import DeliveryEstimate
from storage.polls.poll_changes import PollChange
from storage.polls.polls import Poll
from storage.polls.voters import Voter

WITHDRAW_CHOICE: Final = "-"
"""The choice on the button that withdraws a vote. People type `none`, unless that is an option."""
KEEP_CURRENT_VOTE_CHOICE: Final = "="
"""The choice on a button that changes only the reason."""


@frozen
class Vote:
    """A valid choice in stored form, such as "yes" or "#2>#1", with its reason."""

    choice: str
    reason: str = ""


@frozen
class BallotPaper:
    """One member's right to vote in one poll, which only `services.voting.gate` issues."""

    poll: Poll
    voter: Voter
    """The member, with the ballot that they had before this vote."""
    entered_by_number: ParticipantNumber | None = None
    """The facilitator who fills it in for them, if any."""
    unseen_option_seq: int | None = None
    """The audit entry of an option that was added after the paper was shown, and about which they will be asked."""
    may_replace: bool = False
    """Whether its voter has agreed to replace a colleague's vote."""

    @property
    def previous_choice(self) -> str | None:
        """Their earlier choice, if it still counts and may be shown."""
        return self.voter.choice if self.voter.has_voted and self.voter.choice else None


@frozen
class SharedSeat:
    """The organisation for which a vote was cast, and the colleagues whose ballots it replaced."""

    organization: str
    can_be_replaced: bool
    replaced_names: tuple[str, ...]
    must_stay: bool
    """Whether the vote can be changed, but not withdrawn."""


@frozen
class Replacement:
    """A colleague's vote, which a delegate is asked about before hers takes its place."""

    organization: str
    names: tuple[str, ...]
    """Whose vote it is. Empty in a secret ballot, which shows nobody who took part."""


@frozen
class VoteCast:
    """The caller cast, changed or confirmed a vote that carries their name."""

    vote: Vote
    previous_choice: str | None
    objection_notice: LazyText | None = None
    mapped_stakeholder: str | None = None
    seat: SharedSeat | None = None


@frozen
class ReasonSaved:
    """The caller kept their choice and gave a new reason, or removed it."""

    reason: str
    seat: SharedSeat | None = None


@frozen
class SecretVoteCast:
    """The caller cast a secret vote."""

    choice: str
    seat: SharedSeat | None = None


@frozen
class VoteWithdrawn:
    """The caller withdrew their vote, and with it any objection that it had raised."""

    objection_notice: LazyText | None = None


@frozen
class VoteEntered:
    """A facilitator entered another member's vote."""

    member_name: str
    choice: str
    delivery: DeliveryEstimate
    seat: SharedSeat | None = None


VoteEffect = VoteCast | ReasonSaved | SecretVoteCast | VoteWithdrawn | VoteEntered


@frozen
class VoteReceipt:
    """What a vote did, with everything that its confirmation shows."""

    poll: Poll
    voter: Voter
    """The member, with the ballot that they had before."""
    effect: VoteEffect
    added_options: tuple[str, ...] = ()
    """The options that were added after the poll opened, if the voter may not have seen them."""


class QuestionChangedError(Exception):
    """An answer may be for a version that has since been edited. Nothing has been stored.

    Args:
        voter: Whose answer it is, if they are on the roll.
        edits: The edits that they may have missed.
        votes: What the answer may mean on the present ballot. There are several if the options' numbers have moved.
    """

    def __init__(self, voter: Voter | None, edits: Sequence[PollChange] = (), votes: Sequence[Vote] = ()) -> None:
        super().__init__()
        self.voter = voter
        self.edits = edits
        self.votes = votes


class ReplacementUnconfirmedError(CommandError):
    """A vote would replace a colleague's, and its voter has not been asked. Nothing has been stored."""

    def __init__(self, question: LazyText, voter: Voter, vote: Vote) -> None:
        super().__init__(question)
        self.voter = voter
        self.vote = vote
