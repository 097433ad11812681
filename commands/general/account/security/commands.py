"""Declarations of the account commands."""

from typing import Annotated

from bot.framework.buttons import CHANGE_EMAIL, REVERT_EMAIL, SIGN_OUT
from bot.framework.commands import Command, Menu, Permission, Scope, TextParam
from bot.i18n import Text
from bot.models.auth import AuthLevel


class SignOut(Command):
    path = SIGN_OUT
    title = submit = Text("Sign out everywhere")
    description = Text("End all your sessions, links and API tokens")
    asks = Text(
        "Sign out everywhere? This ends your browser sessions, email links, calendar subscriptions and API tokens."
    )
    keep = Text("No")
    always_asks = True
    menu = Menu.MORE
    min_auth = AuthLevel.DELEGATED
    permission = Permission.ANYONE
    scope = Scope.NONE
    example = "/account signout"


class ChangeEmail(Command):
    """The address is no parameter: it comes from the link that proves it (`PlatformInfo.mail`)."""

    path = CHANGE_EMAIL
    title = submit = Text("Use this address")
    description = Text("Confirm your new email address")
    min_auth = AuthLevel.SESSION
    permission = Permission.ANYONE
    scope = Scope.NONE
    example = "/account email"


class RevertEmail(Command):
    """Only the web adapter can send it, after it has checked the signature of the link."""

    path = REVERT_EMAIL
    description = Text("Reverse a change of email address")
    permission = Permission.PLACE
    scope = Scope.NONE

    change: Annotated[str, TextParam(description=Text("which change"))]
