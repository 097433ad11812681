"""The commands about decisions, as people type them."""

from datetime import datetime
from enum import StrEnum
from typing import Annotated

from bot.dates import DayBoundary
from bot.framework.commands import (
    ChoiceParam,
    Command,
    CustomParam,
    DateTimeParam,
    EntityParam,
    IntParam,
    LongTextParam,
    Menu,
    Permission,
    Scope,
    Syntax,
    TextParam,
)
from bot.i18n import Text
from commands.governance.decisions.models import Said, read_states
from commands.governance.decisions.rules import RULINGS, Ruling
from storage.decisions.decisions import Decision, DecisionStatus
from storage.polls.polls import Poll

TEXT = 4000
"""Characters at most."""


def _text(about: Text, label: Text, hint: Text | None = None) -> LongTextParam:
    return LongTextParam(about=about, label=label, hint=hint, most=TEXT)


_why = _text(Text("your reasons"), Text("Why?"))
_MEANS = EntityParam(
    "meaning", about=Text("adopted, not adopted, or an answer"), label=Text("What does it mean?"), bare=True
)
"""Asked where the word of the outcome leaves it open."""


class Determine(Command):
    path = "decision determine"
    also = ("outcome",)
    about = Text("Declare the outcome of a poll")
    title, submit = Text("Declare the outcome"), Text("Declare outcome")
    right = Permission.FACILITATOR
    form = ("designation", "means", "rationale")
    example = Text('/decision determine P-1 consensus "All but one agree, and O-1 was answered"')

    poll: Annotated[Poll, EntityParam("poll", about=Text("which poll, such as P-1"), label=Text("Poll"))]
    designation: Annotated[
        str, EntityParam("designation", about=Text("the outcome"), label=Text("Outcome"), bare=True)
    ]
    rationale: Annotated[
        str, _text(Text("your reasons"), Text("Why?"), Text("Say how you weighed the objections."))
    ]
    means: Annotated[str, _MEANS] = ""


class OfDecision(Command):
    """What is done with one decision."""

    decision: Annotated[
        Decision, EntityParam("decision", about=Text("which decision, such as D-1"), label=Text("Decision"))
    ]


class Challenge(OfDecision):
    path = "decision challenge"
    also = ("outcome challenge",)
    about = Text("Challenge a declared outcome")
    title, submit = Text("Challenge"), Text("Challenge")
    example = Text('/decision challenge D-1 "O-2 was never answered"')

    reason: Annotated[str, _text(Text("what is wrong with it"), Text("What is wrong with it?"))]


class Answer(OfDecision):
    path = "decision answer"
    also = ("decision keep",)
    about = Text("Answer a challenge: keep the outcome, or change it")
    title, submit = Text("Keep outcome"), Text("Keep outcome")
    form = ("designation", "means", "text")
    example = Text('/decision answer D-1 "O-2 was answered in section 3"')

    text: Annotated[str, _why]
    designation: Annotated[
        str, EntityParam("designation", about=Text("another outcome"), label=Text("Outcome"), bare=True)
    ] = ""
    means: Annotated[str, _MEANS] = ""


class Accept(OfDecision):
    path = "decision accept"
    about = Text("Accept the answer to your challenge")
    example = "/decision accept D-1"


class Appeal(OfDecision):
    path = "decision appeal"
    also = ("outcome appeal",)
    about = Text("Appeal against a declared outcome")
    title, submit = Text("Appeal"), Text("Appeal")
    example = Text('/decision appeal D-1 "The islands have to be named"')

    reason: Annotated[
        str, _text(Text("what should be decided instead"), Text("What should be decided instead?"))
    ]


class Sign(OfDecision):
    path = "decision sign"
    about = Text("Support an appeal")
    example = "/decision sign D-1"


class Rule(OfDecision):
    path = "decision rule"
    about = Text("Decide an appeal, as a neutral facilitator")
    title, submit = Text("Decide the appeal"), Text("Save")
    right = Permission.FACILITATOR
    example = Text('/decision rule D-1 confirmed "All views were considered"')

    disposition: Annotated[
        Ruling,
        ChoiceParam(
            about=Text("confirm it, or set it aside"),
            label=Text("What was decided?"),
            of=Ruling,
            labels=RULINGS,
            # The words of the published rules.
            also=((Ruling.CONFIRMED, "confirm, upheld"), (Ruling.SET_ASIDE, "annulled")),
        ),
    ]
    text: Annotated[str, _why]


class Minority(OfDecision):
    path = "decision minority"
    about = Text("Add a minority view to a decision")
    title, submit = Text("Add minority view"), Text("Save")
    example = Text('/decision minority D-1 "We would have named the islands"')

    text: Annotated[str, _text(Text("your view"), Text("What is your view?"))]


class Review(OfDecision):
    path = "decision review"
    about = Text("Set a date to review a decision")
    title, submit = Text("Set review date"), Text("Save")
    right = Permission.FACILITATOR
    example = Text('/decision review D-1 "in 90 days"')

    when: Annotated[
        datetime, DateTimeParam(about=Text("when"), label=Text("When?"), purpose=DayBoundary.START, day=True)
    ]


class Supersede(OfDecision):
    path = "decision supersede"
    about = Text("Replace a decision by a later one")
    title, submit = Text("Replace"), Text("Save")
    right = Permission.FACILITATOR
    example = "/decision supersede D-1 by:D-2"

    by: Annotated[
        Decision,
        EntityParam("decision", about=Text("the later decision"), label=Text("Which decision replaces it?")),
    ]


class Status(OfDecision):
    path = "decision status"
    also = ("decision statut", "decision followup", "followup")
    about = Text("Say how far a decision is carried out")
    title, submit = Text("Follow-up"), Text("Save")
    right = Permission.FACILITATOR
    form = ("state", "note")
    example = Text('/decision status D-1 under-way "The text is with the editors"')

    state: Annotated[
        Said,
        CustomParam(
            about=Text("how far it is"),
            label=Text("How far is it?"),
            read=read_states,
            hint=Text("Write done, under way, passed on or stopped."),
            most=2000,
            syntax=Syntax.KEYWORD,
        ),
    ]
    note: Annotated[
        str, LongTextParam(about=Text("what happened"), label=Text("What happened?"), most=1000)
    ] = ""


class Show(OfDecision):
    path = "decision show"
    about = Text("Show a decision")
    right = Permission.ANYONE
    reads = True
    pages = ("D-",)
    window = True
    example = "/decision show D-1"


class List(Command):
    path = "decision list"
    also = ("decisions",)
    about = Text("Show the decisions of the group")
    right = Permission.ANYONE
    reads = True
    pages = ("decisions",)
    menu = Menu.PAGES
    title = Text("Decisions")
    window = True
    example = "/decision list"

    state: Annotated[
        DecisionStatus | None,
        ChoiceParam(
            about=Text("only those that are so"),
            of=DecisionStatus,
            labels=(
                (DecisionStatus.STANDS, Text("in force")),
                (DecisionStatus.CHALLENGED, Text("challenged", context="decisions")),
                (DecisionStatus.ANSWERED, Text("answered after a challenge")),
                (DecisionStatus.APPEALED, Text("appealed", context="decisions")),
                (DecisionStatus.SUPERSEDED, Text("replaced")),
                (DecisionStatus.SET_ASIDE, Text("set aside", context="decisions")),
            ),
        ),
    ] = None
    search: Annotated[str, TextParam(about=Text("words in the question"), most=100)] = ""
    page: Annotated[int, IntParam(about=Text("page of a long list"), least=1, most=1000)] = 1


class Lapse(Command):
    """Not enough people supported an appeal in time."""

    path = "decision lapse"
    about = Text("An appeal had too little support")
    right = Permission.CLOCK
    scope = Scope.NONE

    decision: Annotated[Decision, EntityParam("decision", about=Text("which decision"))]


class Ask(Command):
    """A quarter has passed since the last word on how it is carried out."""

    path = "decision ask"
    about = Text("Facilitators are asked how far a decision is")
    right = Permission.CLOCK
    scope = Scope.NONE

    decision: Annotated[Decision, EntityParam("decision", about=Text("which decision"))]


class ActionChoice(StrEnum):
    CANCEL = "cancel"
    KEEP = "keep"


class ReviewActions(Command):
    path = "decision actions"
    about = Text("Cancel or keep the action items of a former decision")
    right = Permission.FACILITATOR
    example = "/decision actions D-1 keep"

    decision: Annotated[Decision, EntityParam("decision", about=Text("which decision"))]
    choice: Annotated[
        ActionChoice,
        ChoiceParam(
            about=Text("cancel or keep"),
            label=Text("Open action items"),
            of=ActionChoice,
            labels=((ActionChoice.CANCEL, Text("Cancel them")), (ActionChoice.KEEP, Text("Keep them"))),
        ),
    ]
