"""What a result consists of: a line for each stakeholder group, and one reason."""

from __future__ import annotations

from collections.abc import Sequence

from bot.frozen import frozen
from commands.polls.rules.methods import NEUTRAL, VotingMethod
from commands.polls.rules.thresholds import ThresholdBase
from commands.polls.rules.verdict import Verdict


@frozen
class BallotCount:
    """How many `ballots` of a stakeholder group hold the same stored `choice`. Their `affiliation` is only known where
    the rules ask for it."""

    stakeholder: str
    choice: str
    ballots: int
    affiliation: str = ""


@frozen
class Objections:
    """How many objections are open, how many were resolved, and how many were overruled."""

    count: int = 0
    settled: int = 0
    overruled: int = 0


@frozen
class ResultRow:
    """One line of a result: a stakeholder group, or all together (`stakeholder` is None)."""

    stakeholder: str | None
    seats: int
    """People on the roll."""
    available: int
    """Those of them who are not away."""
    voted: int
    quorum: int = 0
    """How many people had to vote."""
    turnout: int = 0
    """How many votes decide. What fewer say is advice."""
    counts: tuple[tuple[str, int], ...] = ()
    """Every answer of the poll in order, with its votes, zeros included. Each of several approvals counts, and the
    first answer of a ranking. Points are added up. A hum has its loudness, from 1 to 3."""
    enough: bool | None = None
    """Whether enough agreed. None where nothing was asked, or where nobody took a side."""
    uncounted: int = 0
    """Votes above the cap for one affiliation. The people who cast them took part all the same."""
    withheld: bool = False
    """Its counts are secret; how many voted never is."""

    def count(self, choice: str) -> int:
        """Votes for this single choice; 0 for an unknown one."""
        return dict(self.counts).get(choice, 0)

    def votes(self, choices: Sequence[str]) -> int:
        """Votes for one of these single choices."""
        counts = dict(self.counts)
        return sum(counts.get(choice, 0) for choice in choices)

    def base(self, of: ThresholdBase) -> int:
        """What the votes in favour are divided by. Where a whole stakeholder group is away, only its votes count. So
        nobody who comes back to vote yes can stop what silence would have passed."""
        counted = self.voted - self.uncounted
        if of is ThresholdBase.VOTING:
            return counted - self.votes(tuple(NEUTRAL))
        all_away = self.stakeholder is not None and not self.available
        return self.seats if of is ThresholdBase.ROLL and not all_away else counted


@frozen
class Slot:
    """One moment: how many can make it, how many perhaps, and for how many it is at night."""

    option: str
    yes: int
    maybe: int
    unsocial: int


@frozen
class PollResult:
    """What came out. `winners` are the answers that won, if any did."""

    method: VotingMethod
    passed: bool
    winners: tuple[str, ...]
    verdict: Verdict
    overall: ResultRow
    lines: tuple[ResultRow, ...]
    merged: ResultRow | None = None
    """The stakeholder groups whose counts are withheld, counted together."""
    slots: tuple[Slot, ...] = ()
    """Only of a search for a meeting time."""
    published: tuple[tuple[str, int], ...] = ()
    """All votes of a secret ranking, and how often each was cast, where that was announced."""
    pairwise: tuple[tuple[int, int, int, int], ...] = ()
    """For an election by Schulze's method: the winner and loser of each pair, by index, and the ballots for each."""
    renewed: bool = False
    """Votes were lost while it was open, and everybody voted again."""

    @property
    def too_few_decide(self) -> bool:
        """Whether too few voted for a decision. Then it is advice."""
        return self.overall.voted < self.overall.turnout
