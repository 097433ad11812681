"""The reason for a poll's result and the figures that explain it. `commands.polls.views` renders them."""

from enum import StrEnum

from bot.frozen import frozen


class ResultReason(StrEnum):
    """The reason for a poll's result. Each member's description names the `Verdict` fields that explain it."""

    NOBODY_VOTED = "nobody_voted"
    NO_QUORUM = "no_quorum"
    """`voted_count` of `eligible_count` voted, and the quorum is `required_count`."""
    TOO_MANY_ABSTENTIONS = "too_many_abstentions"
    """`abstention_count` of `voted_count` abstained, which exceeds the limit."""
    TOO_FEW_SECRET_VOTES = "too_few_secret_votes"  # noqa: S105
    """Too few voted in secret to show the counts. The decision quorum is `required_count`."""
    NO_GROUP_QUORUM = "no_group_quorum"
    """The stakeholder groups in `failing_group_names` did not reach their quorum."""
    TOO_FEW_GROUPS = "too_few_groups"
    """`voting_group_count` stakeholder groups voted, and `required_count` are required."""
    GROUPS_NOT_REACHED = "groups_not_reached"
    """It would have passed, but nobody in the stakeholder groups in `failing_group_names` could be notified."""
    NOT_CONFIRMED = "not_confirmed"
    """A record needed the agreement of a facilitator, and did not get it."""
    TOO_FEW_REACHED = "too_few_reached"
    """Nobody's objection is open, but too few voters were notified for their silence to decide."""
    OBJECTED = "objected"
    """`in_favor_count` agreed, but `blocking_count` objections are open."""
    GROUPS_AGAINST = "groups_against"
    """The stakeholder groups in `failing_group_names` missed the threshold, out of `tested_group_count`."""
    BELOW_THRESHOLD = "below_threshold"
    """`in_favor_count` voted in favour, but `required_count` votes in favour are needed."""
    REJECTED = "rejected"
    """With `in_favor_count` in favour and `against_count` against, there is no majority."""
    INSUFFICIENT_SUPPORT = "insufficient_support"
    """A secret ballot missed a requirement for support. Which one is withheld."""
    LEADER_BELOW_THRESHOLD = "leader_below_threshold"
    """The first of `option_totals` leads, but has fewer than the `required_count` votes."""
    TIE = "tie"
    """The options in `option_totals` tie for the lead."""
    PASSED = "passed"
    """The motion is carried with `in_favor_count` votes in favour and `against_count` against."""
    NO_OPEN_OBJECTION = "no_open_objection"
    """No objection is open, and `in_favor_count` agreed. Any objections were resolved or overruled."""
    MOST_VOTES = "most_votes"
    """`option_totals` lists the options with their votes, winner first."""
    MOST_POINTS = "most_points"
    """`option_totals` lists the options with their points, winner first."""
    WON_BY_RANKING = "won_by_ranking"
    """`option_totals` lists the `winner_count` elected options, and then any that the method ranks below them."""
    MEETING_TIME_SUGGESTED = "meeting_time_suggested"
    """`option_totals` holds the suggested or chosen slot and how many can attend. It is empty if nobody can."""
    MEETING_TIME_PASSED = "meeting_time_passed"
    """The best slot had passed when the poll closed, so none was chosen."""
    NONE_APPROVED = "none_approved"
    """No candidate of an uncontested election has enough approvals."""
    NEEDS_DETERMINATION = "needs_determination"
    """The votes are only informative, and a person determines the outcome."""


NO_RESULT_REASONS = (
    ResultReason.NOBODY_VOTED,
    ResultReason.NO_QUORUM,
    ResultReason.TOO_MANY_ABSTENTIONS,
    ResultReason.TOO_FEW_SECRET_VOTES,
    ResultReason.NO_GROUP_QUORUM,
    ResultReason.TOO_FEW_GROUPS,
    ResultReason.GROUPS_NOT_REACHED,
    ResultReason.NOT_CONFIRMED,
    ResultReason.TOO_FEW_REACHED,
)
"""The reasons that leave a poll without a result because participation was insufficient."""


class TieBreak(StrEnum):
    """How the count of a ranked poll told apart options that had equal votes."""

    EARLIER_ROUND = "earlier_round"
    """By the latest round in which their votes differed."""
    STRONGEST_PATH = "strongest_path"
    """Schulze method: by their results against the other options."""


@frozen(kw_only=True)
class Verdict:
    """The first reason that applies to a poll's result, with the figures that explain it.

    Fields that are irrelevant to the reason may still be set. The field names are the keys of the stored JSON.
    """

    reason: ResultReason
    voted_count: int
    eligible_count: int
    in_favor_count: int
    """The votes in favour: yes, agree, or "I can live with it"."""
    against_count: int
    """The votes that take a side and are not in favour."""
    abstention_count: int
    required_count: int = 0
    blocking_count: int = 0
    resolved_objection_count: int = 0
    resolved_before_edit_count: int = 0
    """How many of those were resolved for an earlier version of the text."""
    overruled_objection_count: int = 0
    voting_group_count: int = 0
    failing_group_names: tuple[str, ...] = ()
    """The stakeholder groups that missed a quorum or threshold, if they may be named."""
    failing_group_count: int = 0
    """The number of stakeholder groups that missed a quorum or threshold."""
    tested_group_count: int = 0
    """The number of stakeholder groups that had to meet the threshold."""
    is_group_threshold_majority: bool = True
    """Whether the group threshold is a simple majority."""
    option_totals: tuple[tuple[str, int | None], ...] = ()
    """Option keys such as `#2`, each with its votes or points, or None in a ranked poll or if withheld."""
    winner_count: int = 0
    """The number of leading entries in `option_totals` that won."""
    tie_break: TieBreak | None = None
    """How a tie was broken on the way to a winner. None if there was none, or if the totals are withheld."""

    @property
    def has_no_result(self) -> bool:
        """Whether participation was insufficient for any result."""
        return self.reason in NO_RESULT_REASONS

    @property
    def is_conclusive(self) -> bool:
        """Whether the question was settled either way.

        It was not if there is no result, a tie, no option with enough votes, or no meeting time that anyone can attend.
        """
        return not (
            self.has_no_result
            or self.reason in (ResultReason.TIE, ResultReason.LEADER_BELOW_THRESHOLD, ResultReason.MEETING_TIME_PASSED)
            or (self.reason is ResultReason.MEETING_TIME_SUGGESTED and not self.option_totals)
        )
