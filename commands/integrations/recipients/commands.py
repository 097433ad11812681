"""Declarations of the recipient commands."""

from typing import Annotated, Final

from bot.framework.commands import Command, FormSpec, Menu, MenuItem, Permission
from bot.framework.params import EntityParam
from bot.i18n import Text
from storage.integrations.recipients import ExternalRecipient

RECIPIENT_ENTITY: Final = "recipient"


class ListRecipients(Command):
    path = "recipient list"
    aliases = ("recipient", "recipients")
    title = Text("External recipients")
    description = Text("View where the group’s data is sent")
    permission = Permission.COORDINATOR
    read_only = True
    example = "/recipient list"
    entry_points = (MenuItem(Menu.MANAGE),)


class ResumeRecipient(Command):
    path = "recipient resume"
    title = Text("Resume")
    form = FormSpec(title)
    description = Text("Resume delivery to a paused external recipient")
    permission = Permission.COORDINATOR
    example = "/recipient resume example.org"

    recipient: Annotated[
        ExternalRecipient,
        EntityParam(
            RECIPIENT_ENTITY,
            description=Text("the webhook’s host name, or the recipient’s email address or name"),
            label=Text("Recipient"),
            bare=True,
        ),
    ]
