"""Declarations of the account security commands."""

from typing import Annotated

from bot.framework.buttons import CHANGE_EMAIL, REVERT_EMAIL, SIGN_OUT
from bot.framework.commands import Command, Confirm, ConfirmWhen, FormSpec, Menu, MenuItem, Permission, Scope
from bot.framework.params import TextParam
from bot.i18n import Text
from bot.models.auth import AuthLevel


class SignOut(Command):
    path = SIGN_OUT
    title = Text("Sign out everywhere")
    form = FormSpec(title)
    description = Text("End all your sessions, links and API tokens")
    min_auth = AuthLevel.DELEGATED
    permission = Permission.ANYONE
    scope = Scope.NONE
    example = "/account signout"
    confirm = Confirm(
        Text(
            "Sign out everywhere? This ends your browser sessions, email links, calendar subscriptions and API tokens."
        ),
        cancel_label=Text("No"),
        when=ConfirmWhen.ALWAYS,
    )
    entry_points = (MenuItem(Menu.MORE),)


class ChangeEmail(Command):
    """The command that confirms a new email address.

    The address is not a parameter. It comes with the request, from the link that proves it.
    """

    path = CHANGE_EMAIL
    title = Text("Use this address")
    form = FormSpec(title)
    description = Text("Confirm your new email address")
    min_auth = AuthLevel.SESSION
    permission = Permission.ANYONE
    scope = Scope.NONE
    example = "/account email"


class RevertEmail(Command):
    """The command that reverses an email change. Only the web adapter sends it, after verifying the link."""

    path = REVERT_EMAIL
    description = Text("Reverse a change of email address")
    permission = Permission.PLACE
    scope = Scope.NONE

    change: Annotated[str, TextParam(description=Text("which change"))]
