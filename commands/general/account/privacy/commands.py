"""The commands about what is stored of oneself, as people type them."""

from typing import Annotated

from bot.framework.commands import Command, EntityParam, IntParam, Menu, Permission, Scope
from bot.i18n import Text
from bot.models.auth import AuthLevel
from storage.account import retention
from storage.members.memberships import Member


class Privacy(Command):
    path = "privacy"
    menu = Menu.MORE
    title = Text("My data")
    description = Text("See what is kept about you")
    permission = Permission.ANYONE
    scope = Scope.NONE
    read_only = True
    example = "/privacy"


class Export(Command):
    path = "privacy export"
    description = Text("Get a copy of your data")
    permission = Permission.ANYONE
    scope = Scope.NONE
    read_only = True
    example = "/privacy export"

    page: Annotated[int, IntParam(description=Text("which page"), min_value=1)] = 1


class Erase(Command):
    path = "privacy erase"
    min_auth = AuthLevel.VERIFIED
    description = Text("Erase your data for good")
    permission = Permission.ANYONE
    scope = Scope.NONE
    long_running = True
    asks = Text(
        "Your name, accounts and reasons go. Votes, polls and actions stay, with a number in place of your name."
        " This cannot be undone."
    )
    always_asks = True
    submit = Text("Erase my data")
    example = "/privacy erase"


OFFLINE_MEMBER = "member without an account"


class Anonymize(Command):
    path = "privacy anonymise"
    title, submit = Text("Erase a member"), Text("Erase their data")
    description = Text("Erase a member who has neither email nor chat")
    menu = Menu.MANAGE
    permission = Permission.COORDINATOR
    long_running = True
    asks = Text(
        "They leave the group, and a number replaces their name. Their votes stay. This cannot be undone."
    )
    always_asks = True
    example = '/privacy anonymise "Kofi"'

    member: Annotated[
        Member,
        EntityParam(
            OFFLINE_MEMBER,
            description=Text("the name of a current or former member"),
            label=Text("Who?"),
            bare=True,
        ),
    ]


class Keep(Command):
    path = "privacy keep"
    title = submit = Text("Keep my data")
    description = Text("Keep your data though you are in no group")
    permission = Permission.ANYONE
    scope = Scope.NONE
    example = "/privacy keep"


# Timers, where the operator has set CONVENOR_FORGET

SUBJECT = "privacy subject"


class OfPerson(Command):
    permission = Permission.CLOCK
    scope = Scope.NONE

    person: Annotated[str, EntityParam(SUBJECT, description=Text("who"))]


class Sweep(OfPerson):
    path = retention.SWEEP
    description = Text("Who has long been in no group is warned")
    long_running = True


class Warned(OfPerson):
    path = "privacy warned"
    description = Text("The warning has arrived")


class Forget(OfPerson):
    path = "privacy forget"
    description = Text("Who was warned is erased")
    long_running = True
