"""Declarations of the recipient commands."""

from typing import Annotated, Final

from bot.framework.commands import Command, EntityParam, Menu, Permission
from bot.i18n import Text
from storage.integrations.recipients import Recipient

KIND: Final = "recipient"


class List(Command):
    path = "recipient list"
    aliases = ("recipient", "recipients")
    title = Text("Outside recipients")
    description = Text("See where the group’s data is sent")
    menu = Menu.MANAGE
    permission = Permission.COORDINATOR
    read_only = True
    example = "/recipient list"


class Resume(Command):
    path = "recipient resume"
    title = submit = Text("Resume")
    description = Text("Resume a paused webhook, mailing list or report")
    permission = Permission.COORDINATOR
    example = "/recipient resume example.org"

    recipient: Annotated[
        Recipient,
        EntityParam(KIND, description=Text("its host, address or name"), label=Text("Recipient"), bare=True),
    ]
