"""Declarations of the subgroup commands."""

from dataclasses import replace
from datetime import datetime
from typing import Annotated, Final

from bot.framework.commands import Command, Confirm, ConfirmWhen, FormSpec, Menu, MenuItem, Modal, Permission
from bot.framework.params import DateTimeParam, EntityParam, LongTextParam, TextParam
from bot.i18n import Text
from storage.groups.subgroups import LiaisonTargetGroup, ParentLink

# The kinds of jobs. They are stored in the database, so changing one needs a migration.
ANNOUNCE_MANDATE_END_JOB: Final = "subgroup mandate_end"


_UNTIL_PARAM = DateTimeParam(
    description=Text("when the mandate ends"), label=Text("Mandate until"), date_only=True
)
_REASON_PARAM = LongTextParam(description=Text("why"), label=Text("Why?"), max_length=500)
_LINK_PARAM = EntityParam(
    "family link", description=Text("which group"), label=Text("Which group?"), bare=True
)


class ListRelatedGroups(Command):
    path = "family"
    aliases = ("family show", "family list")
    description = Text("Show the larger group and the parts")
    title = Text("Larger group and parts")
    permission = Permission.OBSERVER
    read_only = True
    example = "/family"
    entry_points = (MenuItem(Menu.MANAGE), Modal())


class ApplyToParentGroup(Command):
    path = "family join"
    description = Text("Become part of a larger group")
    title = Text("Become part of a group")
    permission = Permission.COORDINATOR
    example = Text('/family join Council until:"30 june"')
    form = FormSpec(Text("Send request"), ("until",))

    larger: Annotated[
        LiaisonTargetGroup,
        EntityParam(
            "other group",
            description=Text("the larger group"),
            label=Text("Which group?"),
            hint=Text("Its other parts will see your name and can ask you."),
            bare=True,
        ),
    ]
    until: Annotated[datetime | None, replace(_UNTIL_PARAM, is_keyword_only=True)] = None


class ApproveSubgroup(Command):
    path = "family accept"
    aliases = ("family agree",)
    description = Text("Agree that a group becomes your part")
    permission = Permission.COORDINATOR
    example = Text('/family agree "Drafting team"')

    part: Annotated[ParentLink, _LINK_PARAM]
    seen: Annotated[str, TextParam(description=Text("which text you have read"), hidden=True)] = ""


class ExtendMandate(Command):
    path = "family extend"
    description = Text("Change when a part's mandate ends")
    title = Text("Extend mandate")
    permission = Permission.COORDINATOR
    example = Text('/family extend "Drafting team" until:"31 december" reason:"Comments came late"')
    form = FormSpec(Text("Save"))

    part: Annotated[ParentLink, _LINK_PARAM]
    until: Annotated[datetime, _UNTIL_PARAM]
    reason: Annotated[str, _REASON_PARAM]


class EndSubgroupLink(Command):
    path = "family end"
    aliases = ("family leave", "family decline")
    description = Text("End the link with another group")
    title = Text("End link")
    permission = Permission.COORDINATOR
    example = "/family end Council"
    confirm = Confirm(when=ConfirmWhen.BATCH)

    other: Annotated[ParentLink, _LINK_PARAM]
