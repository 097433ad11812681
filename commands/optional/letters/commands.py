"""Declarations of the commands for sign-on letters."""

from typing import Annotated

from bot.framework.commands import Confirm, ConfirmWhen, FormSpec, Menu, MenuItem, Permission
from bot.framework.params import LongTextParam, TextParam
from bot.i18n import Text
from commands.polls.commands.params import PollCommand


class VerifySignature(PollCommand):
    path = "signature verify"
    description = Text("Verify an organisation’s signature on a letter")
    title = Text("Verify signature")
    permission = Permission.FACILITATOR
    allows_api_tokens = True
    example = Text('/signature verify P-1 "Harbour Co-op"')
    form = FormSpec(Text("Confirm"))
    entry_points = (MenuItem(Menu.POLL),)

    organisation: Annotated[
        str,
        TextParam(
            description=Text("the name of the organisation"),
            label=Text("Organisation name"),
            hint=Text(
                "First confirm the signature with the organisation. You will be named as the person who verified it."
            ),
            max_length=100,
        ),
    ]


class RemoveSignature(PollCommand):
    path = "signature remove"
    description = Text("Remove a signature from a sign-on letter")
    title = Text("Remove signature")
    permission = Permission.FACILITATOR
    allows_api_tokens = True
    example = Text('/signature remove P-1 "Harbour Co-op" "This organisation does not exist"')
    form = FormSpec(Text("Remove"))
    entry_points = (MenuItem(Menu.POLL),)
    confirm = Confirm(when=ConfirmWhen.BATCH)

    name: Annotated[
        str,
        TextParam(description=Text("the organisation or person who signed"), label=Text("Signatory"), max_length=100),
    ]
    reason: Annotated[
        str,
        LongTextParam(
            description=Text("the reason"),
            label=Text("Reason"),
            hint=Text("The reason will be visible to everyone."),
            max_length=300,
        ),
    ]
