"""The one reason that a card gives for a result: which case it is, and its numbers. `views` puts it in words."""

from __future__ import annotations

from enum import StrEnum

from bot.frozen import frozen


class ResultReason(StrEnum):
    """What came out. Each names the fields of `Verdict` that its sentence needs."""

    NOBODY_VOTED = "nobody voted"
    QUORUM = "quorum"
    """`voted` of `seats` voted, `needed` were needed."""
    POSTPONED = "postponed"
    """`abstained` of `voted` abstained, which is too many."""
    WITHHELD = "withheld"
    """`voted` of `seats` voted in secret, and `needed` decide."""
    GROUP_QUORUM = "quorum of stakeholder groups"
    """Too few votes from `groups`."""
    TOO_FEW_GROUPS = "too few stakeholder groups"
    """`voted_groups` voted, `needed` were needed."""
    OBJECTED = "objected"
    """`yes` agreed, and `objections` are open."""
    BLOCKED = "blocked"
    """`objections` people stand on the steps of a scale that stop a proposal."""
    GROUPS_AGAINST = "stakeholder groups against"
    """`yes`, `no`. Not enough agreed in `missed` of `asked` stakeholder groups, by name in `groups`."""
    THRESHOLD = "threshold"
    """`yes`, `no`, and `needed` yes were needed."""
    MINORITY = "minority"
    """`yes`, `no`: the numbers say it."""
    NOT_ENOUGH = "not enough"
    """The first of `answers` led, and `needed` votes were needed."""
    TIE = "tie"
    """`answers` share the lead."""
    PASSED = "passed"
    """`yes`, `no`, `abstained`."""
    AGREED = "agreed"
    """No objection is open. `yes` agreed, `settled` objections were resolved, `overruled` were overruled."""
    MOST_VOTES = "most votes"
    """`answers` with their votes, the winner first."""
    MOST_POINTS = "most points"
    """`answers` with their points, the winner first."""
    RANKED = "ranked"
    """`answers` in the order of the count, the first `winners` of them elected."""
    DEFAULT = "default answer"
    """By Debian's rule no answer holds against the last one. `preferred` says how each did; `needed` had to prefer one
    to it."""
    TIME = "time"
    """The first of `answers` suits so many of `voted`. Without answers, no time suits anybody."""
    PARTS = "parts"
    """`yes` of `asked` parts passed. Each tells its own reason."""
    GRADED = "graded"
    """`answers` are the titles of the best parts, with a hundred times their average."""
    NONE_APPROVED = "none approved"
    """No candidate of an uncontested election has enough approvals."""
    TO_DECLARE = "to declare"
    """Votes inform, and a person declares the outcome."""


TOO_FEW = (
    ResultReason.NOBODY_VOTED,
    ResultReason.QUORUM,
    ResultReason.POSTPONED,
    ResultReason.WITHHELD,
    ResultReason.GROUP_QUORUM,
    ResultReason.TOO_FEW_GROUPS,
)


@frozen(kw_only=True)
class Verdict:
    """The first reason that applies. Numbers that a case does not need are there all the same."""

    case: ResultReason
    voted: int
    seats: int
    yes: int
    """In favour: yes, agree, or the steps of a scale that support."""
    no: int
    """Took a side, and are not in favour."""
    abstained: int
    needed: int = 0
    objections: int = 0
    settled: int = 0
    overruled: int = 0
    voted_groups: int = 0
    groups: tuple[str, ...] = ()
    """The stakeholder groups that missed something, if their names may be told."""
    missed: int = 0
    asked: int = 0
    """Stakeholder groups that were asked for support: those in which somebody took a side."""
    by_majority: bool = True
    """Whether a majority was asked of them, and no more."""
    answers: tuple[tuple[str, int | None], ...] = ()
    """Answers in their stored form (`#2`), each with its votes or points; None where a ranking gives none."""
    preferred: tuple[tuple[str, int, int], ...] = ()
    """By Debian's rule: how many prefer each answer to the last one, and how many the other way round."""
    winners: int = 0
    equal: tuple[str, ...] = ()
    """Answers of a ranking that did not win, and are as good as the one before them."""
    passed_over: tuple[str, ...] = ()
    """Answers of a ranking that would have won but for a seat limit."""
    drawn: bool = False
    """Whether a public draw broke a tie."""

    @property
    def no_result(self) -> bool:
        """Whether too few took part for any result."""
        return self.case in TOO_FEW

    @property
    def decides(self) -> bool:
        """Whether it is an answer, yes or no: a tie is none, and neither is a search for a time that suits nobody."""
        return not (
            self.no_result
            or self.case is ResultReason.TIE
            or (self.case is ResultReason.TIME and not self.answers)
        )
