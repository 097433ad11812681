"""The values from which `views` shows a poll."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from dataclasses import asdict, field
from datetime import datetime, timedelta
from typing import Final

from bot.blocks import Block, Quote, StatusLine, Tone
from bot.framework.events import Event, PollEnding
from bot.frozen import frozen
from bot.i18n import LazyText, Text, TextArg
from commands.polls.rules.poll_rules import PollRules, RollSize
from commands.polls.rules.results import PollResult
from storage.elections import Candidate
from storage.objections.comments import Heard
from storage.objections.objections import PollObjections
from storage.polls.polls import Change, Poll, PollBase
from storage.polls.signatures import Signed
from storage.polls.states import ChangeKind, PollStatus
from storage.polls.ties import PollTie

# The kinds of messages. The subject of a result is `Poll.result_subject`; that of the others is the poll's key.
CARD: Final = "poll card"
RESULT: Final = "poll result"
DRAW: Final = "poll draw"
REMINDER: Final = "poll reminder"

MIN_DURATION_FOR_REMINDER = timedelta(days=1)
"""A poll that is open for no longer than this has no reminder."""
TIME_AFTER_RECOUNT = timedelta(days=1)
"""How long a poll stays open at least after votes were taken out of it."""
# The kinds of jobs. They are stored in the database, so changing one needs a migration.
OPEN_JOB: Final = "poll start"
CLOSE_JOB: Final = "poll expire"
BREAK_TIE_JOB: Final = "poll autodraw"
CHECK_VOTERS_JOB: Final = "poll check"
PLAN_REMINDERS_JOB: Final = "poll tell"
LATE_CARD_JOB: Final = "poll late"
FINALIZE_CANCELLATION_JOB: Final = "poll forget"


@frozen(kw_only=True)
class Edit:
    """What became of the texts of a poll, for those who had voted."""

    was: Mapping[str, str | Sequence[str]] = field(default_factory=dict)
    """The values that it changed, as they were: `question`, `options`, `text`, `link`."""
    words: Sequence[Sequence[str]] = ()
    """Of a correction: each word as it was, and as it is."""
    language: str = ""
    """The translation that it changed."""
    part: str = ""
    returns: bool = False
    """It brought back a text for which there are votes."""

    def to_json(self) -> str:
        return json.dumps(asdict(self), ensure_ascii=False)

    @staticmethod
    def from_json(stored: str) -> Edit:
        return Edit(**json.loads(stored or "{}"))


@frozen
class CommentMailed(Event):
    """A post on a mailing list comments on a poll. It claims to come from the caller. `post`: what it answers."""

    poll: Poll
    text: str
    post: str


@frozen
class VoteChanged(Event):
    """A vote objects for the reason `now`, or does not object any more (None); `was` is what it said before."""

    poll: Poll
    participant: int
    was: str | None
    now: str | None


@frozen
class ConsequenceDue(Event):
    """A poll with a `purpose` is over, and a draw has broken its tie if it had one. The feature of that purpose acts.

    The call is in the poll's group, and has the last seat of who asked, which may have ended. If the feature cannot do
    what was decided, it raises CommandError before it writes. The poll closes all the same, and shows the refusal's text.
    Who asked gets it with its buttons. The text says what to do. It is kept for good, so it names nobody.
    """

    poll: Poll
    ending: PollEnding
    winners: tuple[int, ...] = ()
    """Of a ranking that passed: the answers that won, by their index in `poll.options`."""
    is_quorate: bool = False
    """Whether enough members voted for the result to be a decision, whichever way it went."""
    passed_over: tuple[int, ...] = ()
    """Of a ranking that passed: the answers that would have won but for a seat limit, by index."""
    behind: tuple[tuple[int, ...], ...] = ()
    """The others, the best first. Those that are equal stand together."""


@frozen
class PollReopened(Event):
    """A poll that was cancelled is about to go on. A feature may raise Refusal, before it writes."""

    poll: Poll


def is_over(poll: PollBase) -> bool:
    return poll.state in (PollStatus.CLOSED, PollStatus.WITHDRAWN)


@frozen
class PollOutcome:
    """What became of a question. All places show it with these words, and none has words of its own."""

    word: LazyText
    """Without a full stop: "Passed", "Nairobi", "Set aside on appeal"."""
    text: LazyText
    """The reason, in whole sentences of ours."""
    tone: Tone = Tone.OVER
    adopted: bool | None = None
    """Whether the group has adopted it. None: it has not answered. A tie, advice, and what was set aside are no
    answer."""
    why: Quote | None = None
    """What the person wrote who declared it, set it aside or cancelled it. It may end without a full stop."""
    levels: LazyText | None = None
    """Which parts were declared at which level, where these differ: "Full consensus: 1 to 25. Consensus: 26."."""
    decision: str = ""
    """The id of the decision that came of it, such as D-1."""
    result: PollResult | None = None
    """The counted votes, as far as this reader may see them."""
    stands_alone: bool = False
    """It says all without its question: who was elected, and to what."""

    def headline(self, question: TextArg) -> LazyText:
        """For phones, and the subject of an e-mail: "Passed: Adopt the draft"."""
        return (
            self.word if self.stands_alone else Text("{word}: {question}", word=self.word, question=question)
        )

    @property
    def line(self) -> StatusLine:
        return StatusLine(Text("{word}.", word=self.word), self.text, self.tone)

    @property
    def blocks(self) -> tuple[Block, ...]:
        """Word, reason, and what somebody wrote."""
        return (self.line, self.why) if self.why else (self.line,)

    @property
    def brief(self) -> LazyText:
        """For lists: "Passed.". The word alone would hide levels, so they follow."""
        word = Text("{word}.", word=self.word)
        return Text("{word} {text}", word=word, text=self.levels) if self.levels else word

    @property
    def full(self) -> LazyText:
        """Word and reason in running text: "Passed. Yes: 5. No: 2."."""
        return Text("{word} {text}", word=Text("{word}.", word=self.word), text=self.text)


@frozen(kw_only=True)
class PollDetails:
    """A poll as everybody may see it now."""

    poll: Poll
    rules: PollRules
    opener: str
    """Who asked, by name."""
    roll: tuple[RollSize, ...]
    """Empty while nobody knows who will be on it."""
    voted: Mapping[str, int]
    """How many of each stakeholder group have a vote that counts."""
    needed: int
    """How many must vote, as things stand. 0 once it is over."""
    result: PollResult | None
    """How it stands, or what came out; None while that is hidden."""
    raised: PollObjections
    """The objections against it."""
    is_forming: bool
    """Whether who joins the group now can vote on it, too."""
    is_translated: bool
    """Whether the card shows a translation, in place of the text that counts."""
    usually_binds: bool
    """Whether polls bind in this group. Cards only say the exception."""
    outcome: PollOutcome | None
    """What became of it, once it is over."""
    last_time: PollOutcome | None
    """Of an open check-in: what came of the round before, if somebody answered."""
    changes: tuple[Change, ...]
    charter: int
    """The version of the group's rules that it is held under; 0 for advice with rules of its own."""
    tie: PollTie | None
    """The tie in which it ended, where a draw can break it or has."""
    declared: int
    """How many declared an interest in it."""
    recused: int
    """How many gave up their vote."""
    left: int
    """How many left the channel during the vote."""
    heard: Heard | None
    """The comments so far, where everybody is asked for them."""
    signed: Signed | None
    """Who signed it so far, if it is a letter."""
    candidates: tuple[Candidate, ...] = ()
    """Of an election."""
    handed: tuple[tuple[str, str], ...]
    """Who handed it over to whom, by name."""

    @property
    def is_over(self) -> bool:
        return is_over(self.poll)

    @property
    def is_undone(self) -> bool:
        """Whether the channel forgets it: as if it had never been asked."""
        return any(change.kind == ChangeKind.UNDONE for change in self.changes)

    @property
    def seats(self) -> int:
        """How many can vote."""
        return sum(size.seats for size in self.roll)

    @property
    def turnout(self) -> int:
        """How many have voted."""
        return sum(self.voted.values())


@frozen
class OwnVote:
    """The reader's vote, and who votes for whom. `choice` is None without a vote, and empty for a secret vote
    that is not shown."""

    choice: str | None
    recused: bool = False
    instead: str = ""
    """Who votes for the reader, if somebody does."""
    stands_for: str = ""
    """The person for whom the reader votes."""
    changed: Sequence[LazyText] = ()
    """What was edited since they voted."""


def is_late(poll: PollBase, at: datetime) -> bool:
    """Whether less than half of its time is left."""
    return poll.state == PollStatus.OPEN and at - poll.opens_at > poll.closes_at - at
