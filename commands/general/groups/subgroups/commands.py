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

_UNTIL = DateTimeParam(description=Text("when the mandate ends"), label=Text("Mandate until"), day=True)
_WHY = LongTextParam(description=Text("why"), label=Text("Why?"), max_length=500)
_PART = EntityParam("family link", description=Text("which group"), label=Text("Which group?"), bare=True)


class Show(Command):
    path = "family"
    aliases = ("family show", "family list")
    description = Text("Show the larger group and the parts")
    title = Text("Larger group and parts")
    menu = Menu.MANAGE
    permission = Permission.OBSERVER
    read_only = True
    window = True
    example = "/family"


class Join(Command):
    path = "family join"
    description = Text("Become part of a larger group")
    title, submit = Text("Become part of a group"), Text("Send request")
    permission = Permission.COORDINATOR
    form = ("until",)
    example = Text('/family join Council until:"30 june"')

    larger: Annotated[
        OtherGroup,
        EntityParam(
            "other group",
            description=Text("the larger group"),
            label=Text("Which group?"),
            hint=Text("Its other parts will see your name and can ask you."),
            bare=True,
        ),
    ]
    until: Annotated[datetime | None, replace(_UNTIL, needs_name=True)] = None


class Agree(Command):
    path = "family accept"
    aliases = ("family agree",)
    description = Text("Agree that a group becomes your part")
    permission = Permission.COORDINATOR
    example = Text('/family agree "Drafting team"')

    part: Annotated[ParentLink, _PART]
    seen: Annotated[str, TextParam(description=Text("which text you have read"), hidden=True)] = ""


class Extend(Command):
    path = "family extend"
    description = Text("Change when a part's mandate ends")
    title, submit = Text("Extend mandate"), Text("Save")
    permission = Permission.COORDINATOR
    example = Text('/family extend "Drafting team" until:"31 december" reason:"Comments came late"')

    part: Annotated[ParentLink, _PART]
    until: Annotated[datetime, _UNTIL]
    reason: Annotated[str, _WHY]


class End(Command):
    path = "family end"
    aliases = ("family leave", "family decline")
    ends = True
    description = Text("End the link with another group")
    title = Text("End link")
    permission = Permission.COORDINATOR
    example = "/family end Council"

    other: Annotated[ParentLink, _PART]


class Follow(Command):
    path = "family follow"
    description = Text("A mandate ends")
    permission = Permission.CLOCK
    scope = Scope.NONE

    part: Annotated[ParentLink, _PART]
