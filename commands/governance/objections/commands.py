"""The commands about objections, as people type them, and the words that objections have.

An objection is an argued reason against a proposal, and somebody has to answer it. Only the person who raised it says
that it is resolved, or a neutral facilitator overrules it. A comment never blocks, and may come from outside. Nothing
is deleted.
"""

from datetime import datetime
from enum import StrEnum
from typing import Annotated, Final

from bot.framework.commands import (
    ChoiceParam,
    Command,
    DateTimeParam,
    EntityParam,
    IntParam,
    LongTextParam,
    Permission,
    TextParam,
)
from bot.i18n import Text
from storage.objections import comments
from storage.objections.objections import Objection, ObjectionStatus
from storage.polls.polls import Poll

TEXT, RESOLVE, ORGANISATION = 2000, 1000, 100
"""Characters at most; a reason given with a vote is as long as the text of an objection."""


class ObjectionKind(StrEnum):
    OBJECTION = "objection"
    COMMENT = "comment"


class Shown(StrEnum):
    """As whom the group sees the person who objects."""

    NAME = "name"
    REGION = "region"
    MEMBER = "member"


class Opinion(StrEnum):
    """What somebody who comments thinks of the text."""

    GOOD = comments.GOOD
    CHANGES = comments.CHANGES
    NOT_GOOD = comments.NOT_GOOD


UNRESOLVED: Final = (ObjectionStatus.OPEN, ObjectionStatus.HELD, ObjectionStatus.ANSWERED)
"""An answer alone does not resolve it."""


class Resolution(StrEnum):
    """What an answer does with the proposal."""

    CHANGES = "changes"
    STAYS = "stays"


class Raise(Command):
    path = "objection raise"
    also = ("comment kind:comment",)
    short = "object"
    about = Text("Object to a proposal")
    title, submit = Text("Object"), Text("Post objection")
    right = Permission.ANYONE
    for_members = Text("Only members can object.")
    waits = Text("Your objection waits for that.")
    form = ("part", "text", "resolve", "shown")
    example = Text('/objection raise P-1 "It leaves out the islands" resolve:"Name them in section 2"')

    poll: Annotated[Poll, EntityParam("poll", about=Text("which poll, such as P-1"), label=Text("Proposal"))]
    text: Annotated[
        str,
        LongTextParam(
            about=Text("what would go wrong"),
            label=Text("What would go wrong?"),
            hint=Text("Your name and reason are shown at once."),
            most=TEXT,
        ),
    ]
    resolve: Annotated[
        str,
        LongTextParam(about=Text("what would resolve it"), label=Text("What would resolve it?"), most=TEXT),
    ] = ""
    part: Annotated[
        str, TextParam(about=Text("to which part of it, by its number"), label=Text("Which part?"), most=20)
    ] = ""
    kind: Annotated[
        ObjectionKind,
        ChoiceParam(
            about=Text("a comment does not block"),
            of=ObjectionKind,
            also=((ObjectionKind.COMMENT, "concern"),),
        ),
    ] = ObjectionKind.OBJECTION
    shown: Annotated[
        Shown,
        ChoiceParam(
            about=Text("as whom the group sees you: name, region or member"),
            label=Text("Shown as"),
            hint=Text("Nobody in the group learns who you are. Who runs this server could find out."),
            of=Shown,
        ),
    ] = Shown.NAME
    opinion: Annotated[
        Opinion | None,
        ChoiceParam(
            about=Text("with a comment: what you think of the text"),
            label=Text("What do you think of it?"),
            of=Opinion,
            labels=(
                (Opinion.GOOD, Text("Good as it is")),
                (Opinion.CHANGES, Text("Good with changes")),
                (Opinion.NOT_GOOD, Text("Not good")),
            ),
        ),
    ] = None
    organisation: Annotated[
        str,
        TextParam(
            about=Text("with a comment from outside: for whom you speak"),
            label=Text("Organisation"),
            most=ORGANISATION,
        ),
    ] = ""


class List(Command):
    path = "objection list"
    also = ("comments",)
    about = Text("Read the comments on a text")
    title = Text("Comments")
    right = Permission.ANYONE
    reads = True
    pages = ("comments",)
    window = True
    example = "/objection list P-1"

    poll: Annotated[Poll, EntityParam("poll", about=Text("which poll, such as P-1"))]
    page: Annotated[int, IntParam(about=Text("page of a long list"), least=1, most=100_000)] = 1


class OfObjection(Command):
    """What is done with one objection."""

    objection: Annotated[
        Objection,
        EntityParam("objection", about=Text("which objection, such as O-1"), label=Text("Objection")),
    ]


class Sign(OfObjection):
    path = "objection sign"
    also = ("objection support",)
    about = Text("Support an objection of somebody else")
    title = Text("Support")
    right = Permission.MEMBER
    example = "/objection sign O-1"


class Answer(OfObjection):
    path = "objection answer"
    about = Text("Answer an objection")
    title, submit = Text("Answer"), Text("Send answer")
    right = Permission.MEMBER
    form = ("text", "resolution", "others")
    example = Text('/objection answer O-1 "Section 2 names them now" changes')

    text: Annotated[str, LongTextParam(about=Text("your answer"), label=Text("Your answer"), most=TEXT)]
    resolution: Annotated[
        Resolution,
        ChoiceParam(
            about=Text("what happens to the proposal"),
            label=Text("What happens to the proposal?"),
            of=Resolution,
            labels=((Resolution.CHANGES, Text("It changes")), (Resolution.STAYS, Text("It stays as it is"))),
            # The words of the IETF: addressed, but not necessarily accommodated.
            also=(
                (Resolution.CHANGES, "accommodated, changed, change, amended, accepted"),
                (Resolution.STAYS, "considered, stay, unchanged, no change, rejected"),
            ),
        ),
    ]

    others: Annotated[
        tuple[Objection, ...],
        EntityParam(
            "objection",
            about=Text("other comments that it answers"),
            label=Text("It answers these, too"),
            several=True,
        ),
    ] = ()


class Use(OfObjection):
    path = "objection use"
    about = Text("Put an objection's wording into the part")
    right = Permission.FACILITATOR
    long = True
    example = "/objection use O-1"

    seen: Annotated[str, TextParam(about=Text("which text you have read"), hidden=True)] = ""


class Choose(Command):
    path = "objection choose"
    about = Text("Let members choose a wording")
    title, submit = Text("Let members choose"), Text("Post poll")
    right = Permission.FACILITATOR
    form = ("closes",)
    example = "/objection choose P-1.2"

    part: Annotated[
        Poll, EntityParam("poll", about=Text("which part, such as P-1.2"), label=Text("Which part?"))
    ]
    closes: Annotated[datetime | None, DateTimeParam(about=Text("by when"), label=Text("Closes"))] = None
    only: Annotated[
        tuple[Objection, ...],
        EntityParam("objection", about=Text("only the wordings of these objections"), several=True),
    ] = ()


class Hide(OfObjection):
    path = "objection hide"
    ends = True
    about = Text("Hide a comment, and say why")
    title, submit = Text("Hide this comment"), Text("Hide")
    right = Permission.FACILITATOR
    example = Text('/objection hide O-1 "It insults somebody"')

    text: Annotated[
        str,
        LongTextParam(
            about=Text("why"), label=Text("Why?"), hint=Text("Everybody can read the reason."), most=RESOLVE
        ),
    ]


class Accept(OfObjection):
    path = "objection accept"
    ends = True
    also = ("objection resolved", "objection yes")
    about = Text("Say that your objection is resolved")
    right = Permission.ANYONE
    example = "/objection accept O-1"


class Keep(OfObjection):
    path = "objection keep"
    also = ("objection open",)
    about = Text("Keep your objection after an answer")
    right = Permission.ANYONE
    example = "/objection keep O-1"


class Rule(OfObjection):
    path = "objection rule"
    ends = True
    also = ("objection overrule",)
    about = Text("Overrule an objection, as a neutral facilitator")
    title, submit = Text("Overrule this objection"), Text("Overrule")
    right = Permission.FACILITATOR
    example = Text('/objection rule O-1 "The budget covers it: page 4"')

    text: Annotated[str, LongTextParam(about=Text("your reasons"), label=Text("Why?"), most=TEXT)]


class Treat(OfObjection):
    path = "objection treat"
    about = Text("Treat a comment as an objection")
    right = Permission.FACILITATOR
    example = "/objection treat O-1"


class Confirm(OfObjection):
    path = "objection confirm"
    about = Text("Confirm your comment from a mailing list")
    right = Permission.ANYONE
    example = "/objection confirm O-1"

    seen: Annotated[str, TextParam(about=Text("which text you have read"), hidden=True)] = ""


class Withdraw(OfObjection):
    path = "objection withdraw"
    also = ("object withdraw",)
    ends = True
    about = Text("Withdraw your objection, or your support")
    title = Text("Withdraw")
    right = Permission.ANYONE
    example = "/objection withdraw O-1"


class Show(OfObjection):
    path = "objection show"
    about = Text("Show an objection and its answer")
    right = Permission.ANYONE
    reads = True
    pages = ("O-",)
    window = True
    example = "/objection show O-1"


class Responses(Command):
    path = "objection table"
    also = ("objection responses",)
    about = Text("Show each comment beside its answer")
    right = Permission.ANYONE
    reads = True
    pages = ("answers",)
    example = "/objection table P-1"

    poll: Annotated[Poll, EntityParam("poll", about=Text("which poll, such as P-1"))]
    sheet: Annotated[int, IntParam(about=Text("page of a long list"), least=1, most=1000)] = 1
