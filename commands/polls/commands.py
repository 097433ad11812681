"""The commands about polls, as people type them."""

from dataclasses import replace
from datetime import datetime
from enum import StrEnum
from fractions import Fraction
from typing import Annotated, ClassVar

from bot.dates import Purpose
from bot.dates.recurrence import Rhythm, read_rhythm
from bot.framework.commands import (
    Begin,
    Choice,
    Command,
    Flag,
    Line,
    Lines,
    Many,
    Moment,
    Named,
    Parsed,
    Person,
    Record,
    Right,
    Scope,
    Shortcut,
    Syntax,
    Whole,
)
from bot.i18n import Code, Text, alternatives
from commands.polls.rules.methods import Method
from commands.polls.rules.poll_rules import Counting
from commands.polls.rules.threshold_input import read_quorum, read_threshold
from commands.polls.rules.thresholds import Threshold, read_share
from storage.polls.polls import Poll
from storage.polls.states import State

QUESTION, TEXT, LINK, REASON, CHOICE, PARTS = 300, 4000, 500, 2000, 2300, 64_000
"""Characters at most; a choice may name twenty options by their labels."""
RECUSAL_REASON, SOURCES = 500, 1000
"""Everybody can read all reasons for stepping aside; the sources of a draw, or their numbers."""


Reason = Annotated[str, Line(about=Text("why"), label=Text("Why?"), most=REASON)]
LongReason = Annotated[str, Lines(about=Text("why"), label=Text("Why?"), most=REASON)]
Read = Annotated[str, Line(about=Text("the digest of the text that was shown"), hidden=True, most=40)]
Page = Annotated[int, Whole(about=Text("page of a long list"), least=1, most=100_000)]
Quorum = Annotated[
    Fraction | int | Threshold | None,
    Parsed(
        about=Text("how many must vote, or which share"),
        read=read_quorum,
        hint=Text(
            "Write how many must vote: {examples}.",
            examples=alternatives(Code("5"), Code("1/3"), Code("50%"), Code("majority")),
        ),
    ),
]
_share = Text(
    "Write a share of the members, such as {examples}.",
    examples=alternatives(Code("1/3"), Code("50%"), Code("0.5")),
)
_threshold = Text(
    "Write how much is enough: {examples}.",
    examples=alternatives(Code("2/3"), Code("60%"), Code(">1/2"), Code(">=2/3 of roll")),
)


_closes = Moment(
    about=Text("when it closes, usually in 7 days"),
    label=Text("Closes"),
    no_end=Text(
        "Name the latest date, such as in 4 weeks. When everybody has voted, you can close it earlier."
    ),
)


class OfPoll(Command):
    """What is done with one poll."""

    poll: Annotated[Poll, Record("poll", about=Text("which poll, such as P-1"))]


class Asks(StrEnum):
    """Who is asked, and for what."""

    CONSENSUS = "consensus"
    COMMENTS = "comments"
    SIGNATURES = "signatures"


class Answers(StrEnum):
    """When people read the answers to their comments."""

    EACH = "each"
    TOGETHER = "together"
    """When the last one is written."""


class Asked(Command):
    """What is asked, and what is only kept and shown with it: see `Asked` in `storage/polls/polls.py`."""

    question: Annotated[
        str,
        Line(about=Text("what is asked"), label=Text("Question"), most=QUESTION),
    ]
    text: Annotated[
        str,
        Lines(
            about=Text("background, shown in Details"), label=Text("Background"), most=TEXT, needs_name=True
        ),
    ] = ""
    link: Annotated[
        str, Line(about=Text("a link to what it is about"), label=Text("Link"), most=LINK, syntax=Syntax.LINK)
    ] = ""


class Asking(Asked):
    """What every question to the group is told."""

    right = Right.FACILITATOR
    long = True

    parts: Annotated[
        str,
        Lines(
            about=Text("its parts, one per line"),
            label=Text("Parts"),
            hint=Text("One per line. Longer texts: on the web."),
            most=PARTS,
            syntax=Syntax.LIST,
            needs_name=True,
        ),
    ] = ""

    closes: Annotated[datetime | None, _closes] = None
    kind: Annotated[
        str, Line(about=Text("the kind of poll, as the rules name it"), most=30, needs_name=True)
    ] = ""
    mention: Annotated[
        bool,
        Flag(
            about=Text("notify everyone who can vote by a role?"),
            label=Text("Options"),
            tick=Text("Mention everyone who can vote"),
        ),
    ] = False
    like: Annotated[Poll | None, Record("poll", about=Text("the poll to ask again"), needs_name=True)] = None
    again: Annotated[bool, Flag(about=Text("post it though it is open already"), hidden=True)] = False


class Open(Asking):
    path = "poll open"
    short = "poll"
    also: ClassVar[tuple[str, ...]] = ("poll create",)
    about = Text("Ask the group a question")
    title, submit = Text("New poll"), Text("Post poll")
    begins: ClassVar[tuple[Begin, ...]] = (Begin(Text("Question"), Text("Members vote on it."), order=1),)
    form = ("question", "options", "method", "closes", "secret", "advisory", "mention")
    example = Text('/poll open "Where do we meet?" Nairobi, Geneva, Lima closes:friday')
    shortcut: ClassVar[Shortcut | None] = Shortcut(
        name=Text("New poll"), about=Text("Put a question to the group")
    )

    options: Annotated[
        tuple[str, ...],
        Many(
            about=Text("the answers, or nothing for yes and no"),
            label=Text("Answers"),
            hint=Text("One per line. Leave empty for yes or no."),
            most=25,
            each=100,
        ),
    ] = ()
    method: Annotated[
        Method | None,
        Choice(
            about=Text("the type of vote"),
            label=Text("Type of vote"),
            of=Method,
            labels=(
                (Method.APPROVAL, Text("Several answers")),
                (Method.RANKED, Text("Put in order")),
                (Method.SCORE, Text("Points")),
                (Method.AVAILABILITY, Text("Meeting time")),
                (Method.CONSENT, Text("Consent")),
            ),
            also=(
                (Method.CHOICE, "single choice, one answer, plurality"),
                (
                    Method.APPROVAL,
                    "multiple, multiple choice, multi, checkbox, checkboxes",
                ),
                (Method.RANKED, "ranked choice, ranking, rank, preferential, irv, rcv, stv"),
                (Method.SCORE, "scoring, rating, dot, dots, dot voting"),
                (Method.AVAILABILITY, "doodle"),
                (Method.FIST, "fist to five, fist of five"),
            ),
            usual=Text("Our usual way"),
        ),
    ] = None
    opens: Annotated[
        datetime | None,
        Moment(about=Text("when it opens, usually now"), purpose=Purpose.START, needs_name=True),
    ] = None
    closes: Annotated[
        datetime | None,
        replace(_closes, after="opens"),
    ] = None
    every: Annotated[
        Rhythm | None,
        Parsed(
            about=Text("how often it comes again, such as every monday"),
            read=read_rhythm,
            hint=Text(
                "Try {examples}.",
                examples=alternatives(Code(Text("every monday")), Code(Text("every month"))),
            ),
            syntax=Syntax.RECURRENCE,
        ),
    ] = None
    secret: Annotated[
        bool | None,
        Flag(about=Text("are the votes secret?"), label=Text("Options"), tick=Text("Secret ballot")),
    ] = None
    advisory: Annotated[
        bool, Flag(about=Text("is it only advice?"), label=Text("Options"), tick=Text("Advisory only"))
    ] = False
    binding: Annotated[bool | None, Flag(about=Text("does the result bind the group?"))] = None
    quorum: Quorum = None
    threshold: Annotated[
        str, Parsed(about=Text("how many must agree"), read=read_threshold, hint=_threshold)
    ] = ""
    group_quorum: Annotated[
        Fraction | None,
        Parsed(about=Text("how many of each stakeholder group must take part"), read=read_share, hint=_share),
    ] = None
    group_threshold: Annotated[
        str,
        Parsed(
            about=Text("how many of each stakeholder group must agree"), read=read_threshold, hint=_threshold
        ),
    ] = ""
    groups: Annotated[int, Whole(about=Text("how many stakeholder groups must vote"), most=100)] = 0
    rule: Annotated[
        Counting | None,
        Choice(
            about=Text("how rankings are counted"),
            of=Counting,
            labels=(
                (Counting.IRV, Text("irv: instant run-off")),
                (Counting.SCHULZE, Text("schulze: pair by pair")),
                (Counting.DEBIAN, Text("debian: pair by pair, against the last answer")),
                (Counting.SCOTTISH_STV, Text("scottish-stv: several to elect")),
            ),
        ),
    ] = None
    seats: Annotated[int, Whole(about=Text("how many answers a ranking elects"), most=24)] = 0
    publish: Annotated[
        bool, Flag(about=Text("publish all votes of a secret ranking, without names, when it has closed?"))
    ] = False


class Call(Asking):
    path = "call"
    short = "call"
    about = Text("Ask for consensus: members who do not reply count as agreeing")
    title, submit = Text("Call for consensus"), Text("Post call")
    begins = (
        Begin(
            Text("Call for comments"),
            Text("Everybody can answer, also without an account."),
            (("asks", Asks.COMMENTS.value),),
            order=2,
        ),
        Begin(
            Text("Call for consensus"),
            Text("Members who do not reply count as agreeing."),
            (("asks", Asks.CONSENSUS.value),),
            order=5,
        ),
        Begin(
            Text("Open letter"), Text("Everybody can sign it."), (("asks", Asks.SIGNATURES.value),), order=6
        ),
    )
    form = ("question", "parts", "asks", "closes")
    example = Text('/call "Adopt the draft?" closes:friday')

    question: Annotated[
        str,
        Line(
            about=Text("what is proposed"),
            label=Text("Proposal"),
            hint=Text("Members who do not reply count as agreeing."),
            most=QUESTION,
        ),
    ]
    asks_: Annotated[
        Asks,
        Choice(
            about=Text("everybody for comments, or members for consensus"),
            label=Text("Who is asked?"),
            of=Asks,
            labels=(
                (Asks.CONSENSUS, Text("Members, for consensus")),
                (Asks.COMMENTS, Text("Everybody, for comments")),
                (Asks.SIGNATURES, Text("Everybody, to sign")),
            ),
            also=(
                (Asks.COMMENTS, "comment, public comment, public comments"),
                (Asks.SIGNATURES, "signature, sign, to sign, signatories"),
            ),
        ),
    ] = Asks.CONSENSUS
    answers: Annotated[
        Answers, Choice(about=Text("to comments: each at once, or all together"), of=Answers)
    ] = Answers.EACH


class Vote(Command):
    path = "poll vote"
    short = "vote"
    about = Text("Vote in an open poll")
    title, submit = Text("Vote"), Text("Vote")
    right = Right.ANYONE
    for_members = Text("Only members can vote.")
    waits = Text("Your vote waits for that.")
    form = ("reason",)
    example = Text("/vote P-1 yes")

    poll: Annotated[Poll, Record("poll", about=Text("which poll, such as P-1"), label=Text("Poll"))]
    choice: Annotated[
        str,
        Line(
            about=Text("your answer, or several with commas"),
            label=Text("Your answer"),
            most=CHOICE,
            keep=False,
            bare=True,
        ),
    ]
    reason: LongReason = ""
    for_: Annotated[
        Named | None,
        Person(about=Text("whose vote came by phone or e-mail"), label=Text("For whom?"), needs_name=True),
    ] = None
    read: Read = ""
    place: Annotated[int, Whole(about=Text("from which place on a window goes on"), hidden=True)] = 0


class Part(StrEnum):
    """What can be read of a poll besides its details."""

    VOTERS = "voters"
    VOTES = "votes"
    MINUTES = "minutes"
    OBJECTIONS = "objections"
    PARTS = "parts"
    FILE = "file"


class Show(OfPoll):
    path = "poll show"
    also = (
        "results",
        "poll results",
    )
    about = Text("See a poll, your vote and the result")
    right = Right.ANYONE
    reads = True
    pages = ("P-",)
    window = True
    example = "/poll P-1 voters"

    part: Annotated[
        Part | None,
        Choice(
            about=Text("only this part of it"),
            of=Part,
            labels=(
                (Part.VOTERS, Text("voters: who can vote")),
                (Part.VOTES, Text("votes: who voted what")),
                (Part.MINUTES, Text("minutes: the text for the minutes")),
                (Part.OBJECTIONS, Text("objections: all of them")),
                (Part.PARTS, Text("parts: each with its outcome")),
                (Part.FILE, Text("file: all votes, to count them again")),
            ),
            also=(
                (Part.VOTERS, "who, participants"),
                (Part.VOTES, "ballots"),
                (Part.FILE, "csv, export, download"),
            ),
        ),
    ] = None
    page: Page = 1


class List(Command):
    path = "poll list"
    also = (
        "polls",
        "election list",
    )
    about = Text("See the polls of the group")
    right = Right.ANYONE
    reads = True
    pages = ("polls",)
    window = True
    example = "/poll list open"

    state: Annotated[
        State | None,
        Choice(
            about=Text("only these"),
            of=State,
            labels=(
                (State.SCHEDULED, Text("not open yet")),
                (State.OPEN, Text("open")),
                (State.CLOSED, Text("closed")),
                (State.WITHDRAWN, Text("cancelled")),
            ),
            also=(
                (State.SCHEDULED, "planned, upcoming, future"),
                (State.OPEN, "active, current, running, live"),
                (State.CLOSED, "ended, finished, done, past, old"),
                (State.WITHDRAWN, "canceled"),
            ),
        ),
    ] = None
    search: Annotated[str, Line(about=Text("words of the question"), most=100)] = ""
    page: Page = 1


class Amend(Asked, OfPoll):
    path = "poll amend"
    also = ("poll edit",)
    about = Text("Edit a question, and ask for new votes")
    title, submit = Text("Edit question"), Text("Save")
    long = True
    form = ("question", "options", "text", "reason", "spelling")
    example = Text('/poll P-1 edit "Meet on 3 May?"')

    question: Annotated[str, Line(about=Text("the new question"), label=Text("Question"), most=QUESTION)] = ""
    reason: Reason = ""
    options: Annotated[
        tuple[str, ...], Many(about=Text("the new answers"), label=Text("Answers"), most=25, each=100)
    ] = ()
    quorum: Quorum = None
    spelling: Annotated[
        bool,
        Flag(
            about=Text("is it only the spelling? Then votes are kept"),
            label=Text("Options"),
            tick=Text("Only the spelling"),
            hint=Text("Votes are kept. Everybody can see what you changed."),
        ),
    ] = False


class Close(OfPoll):
    path = "poll close"
    ends = True
    about = Text("Close a poll now, if its result is certain")
    title, submit = Text("Close now"), Text("Close poll")
    asks = Text("Close this poll now? Nobody can vote after that.")
    long = True
    example = "/poll P-1 close"


class Extend(OfPoll):
    path = "poll extend"
    also = ("poll until",)
    about = Text("Give a poll more time, once")
    title, submit = Text("More time"), Text("Save")
    example = Text('/poll P-1 until friday "the text came late"')

    until: Annotated[
        datetime, Moment(about=Text("when it closes then"), label=Text("New date"), moves="closes_at")
    ]
    reason: Reason


class Withdraw(OfPoll):
    path = "poll withdraw"
    ends = True
    also = ("poll cancel", "election cancel")
    about = Text("Cancel a poll without a result")
    title, submit = Text("Cancel poll"), Text("Cancel poll")
    asks = Text("Cancel this poll? Its votes are kept.")
    long = True
    form = ("reason",)
    example = Text('/poll P-1 cancel "asked too early"')

    reason: LongReason = ""


class Reopen(OfPoll):
    path = "poll reopen"
    about = Text("Take back that a poll was cancelled")
    title = Text("Open again")
    long = True
    example = "/poll P-1 reopen"


class Nudge(OfPoll):
    path = "poll nudge"
    also = ("poll remind",)
    about = Text("Remind people of an open poll")
    title = Text("Remind voters")
    long = True
    example = "/poll P-1 remind"


class Timed(OfPoll):
    """Timers of a poll."""

    about = Text("Time does this")
    right = Right.CLOCK
    scope = Scope.NONE
    long = True


class Start(Timed):
    path = "poll start"


class Expire(Timed):
    path = "poll expire"


class BreakTie(Timed):
    path = "poll autodraw"


class Check(Timed):
    path = "poll check"


class Renew(Timed):
    path = "poll renew"


class Tell(Timed):
    path = "poll tell"


class CameLate(Timed):
    path = "poll late"


class Forget(Timed):
    path = "poll forget"


class Recuse(OfPoll):
    path = "poll recuse"
    about = Text("Give up your vote because of an interest")
    title = Text("Step aside")
    right = Right.ANYONE
    form = ("reason",)
    example = Text('/poll P-1 recuse "I wrote the draft"')

    reason: Annotated[
        str, Line(about=Text("why, for everybody to read"), label=Text("Why?"), most=RECUSAL_REASON)
    ] = ""
    sure: Annotated[bool, Flag(about=Text("yes: give up your vote without the window"))] = False


class Handover(OfPoll):
    path = "poll handover"
    also = ("poll to",)
    about = Text("Let another facilitator look after a poll")
    title, submit = Text("Hand over"), Text("Hand over")
    example = "/poll P-1 to @ana"

    who: Annotated[Named, Person(about=Text("which facilitator"), label=Text("Who takes over?"))]


class Draw(OfPoll):
    path = "poll draw"
    about = Text("Break a tie by a draw that everybody can check")
    title, submit = Text("Break the tie"), Text("Draw")
    right = Right.FACILITATOR
    long = True
    example = Text('/poll P-1 draw "EuroMillions of 4 December 2026"')

    sources: Annotated[
        str,
        Line(
            about=Text("the sources, or their numbers once they are out, separated by |"),
            label=Text("Public sources"),
            hint=Text("Numbers that nobody knows yet, such as a lottery."),
            most=SOURCES,
        ),
    ]
