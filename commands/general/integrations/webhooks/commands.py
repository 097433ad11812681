"""The commands about webhooks, as people type them."""

from typing import Annotated, Final

from bot.framework.commands import Command, EntityParam, Menu, Permission, Scope, TextParam
from bot.i18n import Text
from storage.integrations import webhooks
from storage.integrations.webhooks import Webhook

WEBHOOK, SUBJECT = "webhook", "webhook subject"
_WHICH: Final = EntityParam(
    WEBHOOK, description=Text("which one: its host, or its number"), label=Text("Receiver"), bare=True
)


class List(Command):
    path = "webhook"
    aliases = ("webhook list", "webhooks", "manage webhooks")
    title = Text("Webhooks")
    description = Text("See which other tools hear of decisions")
    menu = Menu.MANAGE
    permission = Permission.OBSERVER
    read_only = True
    example = "/webhook"


class Add(Command):
    path = "webhook add"
    title, submit = Text("Add webhook"), Text("Add webhook")
    description = Text("Send decisions to another tool")
    permission = Permission.COORDINATOR
    example = "/webhook add https://example.org/hooks/convenor"

    url: Annotated[
        str,
        TextParam(
            description=Text("where decisions are sent"),
            label=Text("Web address of the receiver"),
            hint=Text("It hears questions and outcomes, and no single vote."),
            max_length=500,
            keep=False,
            bare=True,
        ),
    ]


class OfWebhook(Command):
    permission = Permission.COORDINATOR

    webhook: Annotated[Webhook, _WHICH]


class Test(OfWebhook):
    path = "webhook test"
    title = Text("Send test")
    description = Text("Send a test to a receiver")
    example = "/webhook test example.org"


class Resend(OfWebhook):
    path = "webhook resend"
    title = Text("Send again")
    description = Text("Send again what has not arrived")
    example = "/webhook resend example.org"


class Remove(OfWebhook):
    path = "webhook remove"
    title, submit = Text("Remove webhook"), Text("Remove webhook")
    description = Text("Stop sending decisions to a tool")
    asks = Text("Remove this webhook? Its secret is deleted, and so is all that has not arrived.")
    ends = True
    example = "/webhook remove example.org"


class Compare(Command):
    path = webhooks.COMPARE
    description = Text("A decision may have changed")
    permission = Permission.CLOCK
    scope = Scope.NONE

    decision: Annotated[str, EntityParam(SUBJECT, description=Text("which decision"))]


class Check(Command):
    path = "webhook check"
    description = Text("A receiver may be failing")
    permission = Permission.CLOCK
    scope = Scope.NONE

    webhook: Annotated[str, EntityParam(SUBJECT, description=Text("which receiver"))]
