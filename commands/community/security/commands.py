"""Declarations of the account security commands."""

from typing import Annotated

from bot.contracts.auth import AuthLevel
from bot.framework.commands import (
    Command,
    Confirm,
    ConfirmWhen,
    FormSpec,
    GroupScope,
    Menu,
    MenuItem,
    Permission,
)
from bot.framework.params import TextParam
from bot.i18n import Text


class SignOutEverywhere(Command):
    path = "account signout"
    title = Text("Sign out everywhere")
    form = FormSpec(title)
    description = Text("Revoke all your sessions, sign-in links and API tokens")
    permission = Permission.ANYONE
    scope = GroupScope.NONE
    example = "/account signout"
    confirm = Confirm(
        Text(
            "Sign out everywhere? This will revoke your browser sessions, email links, calendar"
            " subscriptions and API tokens."
        ),
        cancel_label=Text("No"),
        when=ConfirmWhen.ALWAYS,
    )
    entry_points = (MenuItem(Menu.MORE),)


class ChangeEmail(Command):
    """The command that confirms a new email address.

    The address is not a parameter. It comes with the request, from the link that proves it.
    """

    path = "account email"
    title = Text("Use this address")
    form = FormSpec(title)
    description = Text("Confirm your new email address")
    min_auth = AuthLevel.SESSION
    permission = Permission.ANYONE
    scope = GroupScope.NONE
    example = "/account email"


class RevertEmailChange(Command):
    """The command that reverses an email change. Only the web adapter sends it, after verifying the link."""

    path = "account revert"
    description = Text("Reverse a change of email address")
    permission = Permission.PLATFORM
    scope = GroupScope.NONE

    change: Annotated[str, TextParam(description=Text("the change of email address to reverse"))]
