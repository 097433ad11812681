"""Declarations of the audit log commands."""

from typing import Annotated

from bot.framework.commands import Command, Menu, MenuItem, Page, Permission
from bot.framework.params import BoolParam, IntParam, TextParam
from bot.i18n import Text


class ShowAuditLog(Command):
    path = "audit show"
    title = Text("Audit log")
    description = Text("View the group’s audit log")
    permission = Permission.OBSERVER
    read_only = True
    example = "/audit show P-1"
    entry_points = (MenuItem(Menu.MORE),)

    subject: Annotated[
        str, TextParam(description=Text("an ID such as P-1, or a participant number"), max_length=20)
    ] = ""
    before: Annotated[
        int | None, IntParam(description=Text("show only entries before this entry number"), min_value=1)
    ] = None


class VerifyAuditLog(Command):
    path = "audit verify"
    description = Text("Verify the audit log")
    permission = Permission.OBSERVER
    read_only = True
    long_running = True
    title = Text("Audit log")
    example = "/audit verify"
    entry_points = (Page("audit"),)

    hash: Annotated[
        str,
        TextParam(
            description=Text(
                "a hash (verification code) that you saved earlier, to check that the audit log still contains it"
            ),
            max_length=300,
        ),
    ] = ""
    file: Annotated[bool, BoolParam(description=Text("yes to download the audit log"), hidden=True)] = False
