"""The commands about requests between groups, as people type them."""

from datetime import datetime
from typing import Annotated

from bot.framework.commands import (
    BoolParam,
    Command,
    DateTimeParam,
    EntityParam,
    IntParam,
    LongTextParam,
    Menu,
    NewMenuItem,
    Permission,
    Scope,
    TextParam,
)
from bot.i18n import Text
from storage.groups.subgroups import OtherGroup
from storage.liaisons import LiaisonRequest, Recipient

ANSWER, REASON = 2000, 500
"""Characters at most."""
_WHY = LongTextParam(about=Text("why"), label=Text("Why?"), most=REASON)
_WHICH_GROUP = Text("Which group?")


class Ask(Command):
    path = "request ask"
    also = ("request", "request add")
    about = Text("Ask another group for something")
    title, submit = Text("Ask another group"), Text("Send request")
    begins = (NewMenuItem(Text("Request"), Text("Another group answers by a day.")),)
    right = Permission.FACILITATOR
    form = ("due",)
    example = Text('/request ask "Who can host the next meeting?" who:anybody')

    text: Annotated[str, TextParam(about=Text("what you ask for"), label=Text("What do you ask for?"))]
    who: Annotated[
        Recipient,
        EntityParam(
            "receiver",
            about=Text("a group, or anybody"),
            label=_WHICH_GROUP,
            hint=Text("Its name, the address of its page, or “anybody”."),
            bare=True,
        ),
    ]
    due: Annotated[
        datetime | None, DateTimeParam(about=Text("by when"), label=Text("Answer by"), day=True)
    ] = None


class List(Command):
    path = "request list"
    also = ("requests",)
    about = Text("Show what groups ask of each other")
    title = Text("Requests")
    menu = Menu.MORE
    right = Permission.ANYONE
    reads = True
    window = True
    pages = ("requests",)
    example = "/request list"

    closed: Annotated[bool, BoolParam(about=Text("yes: those that are over"))] = False
    page: Annotated[int, IntParam(about=Text("page of a long list"), least=1, most=1000)] = 1


class OfRequest(Command):
    """What is done with one request. A member who took an offer needs no higher role for it."""

    request: Annotated[LiaisonRequest, EntityParam("request", about=Text("which request, such as Q-1"))]


class Show(OfRequest):
    path = "request show"
    about = Text("Show a request and its answer")
    right = Permission.ANYONE
    reads = True
    window = True
    pages = ("Q-",)
    example = "/request show Q-1"


class Take(OfRequest):
    path = "request take"
    about = Text("Take a request that is for anybody")
    example = "/request take Q-1"


class Consult(OfRequest):
    path = "request consult"
    also = ("request call",)
    about = Text("Ask members, and send their result back")
    title, submit = Text("Ask members"), Text("Post call")
    right = Permission.FACILITATOR
    form = ("question",)
    example = "/request consult Q-1"

    question: Annotated[str, TextParam(about=Text("what is proposed"), label=Text("Proposal"))] = ""


class Move(OfRequest):
    path = "request due"
    about = Text("Change when the answer is due")
    title, submit = Text("More time"), Text("Save")
    form = ("reason",)
    example = Text('/request due Q-1 "next friday"')

    when: Annotated[
        datetime, DateTimeParam(about=Text("by when"), label=Text("Answer by"), day=True, moves="due_at")
    ]
    reason: Annotated[str, _WHY] = ""


class Answer(OfRequest):
    path = "request answer"
    about = Text("Answer a request")
    title, submit = Text("Answer"), Text("Send answer")
    form = ("interim",)
    example = Text('/request answer Q-1 "We can host it in May"')

    text: Annotated[str, LongTextParam(about=Text("your answer"), label=Text("Your answer"), most=ANSWER)]
    interim: Annotated[
        bool,
        BoolParam(
            about=Text("yes: you are still working on it"),
            label=Text("Is more to come?"),
            tick=Text("We are still working on it"),
        ),
    ] = False


class Pass(OfRequest):
    path = "request pass"
    also = ("request forward",)
    about = Text("Pass a request on to another group")
    title = submit = Text("Pass on")
    right = Permission.FACILITATOR
    form = ("note",)
    example = Text('/request pass Q-1 "Drafting team"')

    to: Annotated[
        OtherGroup, EntityParam("other group", about=Text("which group"), label=_WHICH_GROUP, bare=True)
    ]
    note: Annotated[
        str,
        LongTextParam(about=Text("what they should know"), label=Text("What should they know?"), most=REASON),
    ] = ""


class Decline(OfRequest):
    path = "request decline"
    ends = True
    about = Text("Give a request back")
    title = Text("Not us")
    example = "/request decline Q-1"

    reason: Annotated[str, _WHY] = ""


class Dispute(OfRequest):
    path = "request dispute"
    about = Text("Say why an answer is not enough")
    title, submit = Text("Not enough"), Text("Send")
    right = Permission.FACILITATOR
    example = Text('/request dispute Q-1 "It names no date"')

    reason: Annotated[
        str, LongTextParam(about=Text("what is missing"), label=Text("What is missing?"), most=REASON)
    ]


class Accept(OfRequest):
    path = "request accept"
    also = ("request close", "request done")
    ends = True
    about = Text("Accept the answer to a request")
    title = Text("Accept answer")
    right = Permission.FACILITATOR
    example = "/request accept Q-1"


class Withdraw(OfRequest):
    path = "request withdraw"
    ends = True
    about = Text("Withdraw a request of your group")
    title = Text("Withdraw request")
    right = Permission.FACILITATOR
    example = Text('/request withdraw Q-1 "We found a room"')

    reason: Annotated[str, _WHY] = ""


class Follow(OfRequest):
    path = "request follow"
    about = Text("A request is due")
    right = Permission.CLOCK
    scope = Scope.NONE
