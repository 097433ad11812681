"""The commands about larger groups and their parts, as people type them."""

from dataclasses import replace
from datetime import datetime
from typing import Annotated

from bot.framework.commands import (
    Command,
    DateTimeParam,
    EntityParam,
    LongTextParam,
    Menu,
    Permission,
    Scope,
    TextParam,
)
from bot.i18n import Text
from storage.groups.subgroups import OtherGroup, ParentLink

_UNTIL = DateTimeParam(about=Text("when the mandate ends"), label=Text("Mandate until"), day=True)
_WHY = LongTextParam(about=Text("why"), label=Text("Why?"), most=500)
_PART = EntityParam("family link", about=Text("which group"), label=Text("Which group?"), bare=True)


class Show(Command):
    path = "family"
    also = ("family show", "family list")
    about = Text("Show the larger group and the parts")
    title = Text("Larger group and parts")
    menu = Menu.MANAGE
    right = Permission.SEATED
    reads = True
    window = True
    example = "/family"


class Join(Command):
    path = "family join"
    about = Text("Become part of a larger group")
    title, submit = Text("Become part of a group"), Text("Send request")
    right = Permission.COORDINATOR
    form = ("until",)
    example = Text('/family join Council until:"30 june"')

    larger: Annotated[
        OtherGroup,
        EntityParam(
            "other group",
            about=Text("the larger group"),
            label=Text("Which group?"),
            hint=Text("Its other parts will see your name and can ask you."),
            bare=True,
        ),
    ]
    until: Annotated[datetime | None, replace(_UNTIL, needs_name=True)] = None


class Agree(Command):
    path = "family accept"
    also = ("family agree",)
    about = Text("Agree that a group becomes your part")
    right = Permission.COORDINATOR
    example = Text('/family agree "Drafting team"')

    part: Annotated[ParentLink, _PART]
    seen: Annotated[str, TextParam(about=Text("which text you have read"), hidden=True)] = ""


class Extend(Command):
    path = "family extend"
    about = Text("Change when a part's mandate ends")
    title, submit = Text("Extend mandate"), Text("Save")
    right = Permission.COORDINATOR
    example = Text('/family extend "Drafting team" until:"31 december" reason:"Comments came late"')

    part: Annotated[ParentLink, _PART]
    until: Annotated[datetime, _UNTIL]
    reason: Annotated[str, _WHY]


class End(Command):
    path = "family end"
    also = ("family leave", "family decline")
    ends = True
    about = Text("End the link with another group")
    title = Text("End link")
    right = Permission.COORDINATOR
    example = "/family end Council"

    other: Annotated[ParentLink, _PART]


class Follow(Command):
    path = "family follow"
    about = Text("A mandate ends")
    right = Permission.CLOCK
    scope = Scope.NONE

    part: Annotated[ParentLink, _PART]
