"""The commands about reports, as people type them."""

from enum import StrEnum
from typing import Annotated

from bot.framework.commands import (
    A_YEAR,
    BoolParam,
    ChoiceParam,
    Command,
    EntityParam,
    LongTextParam,
    Menu,
    Permission,
    Scope,
    TextParam,
)
from bot.i18n import Text
from storage.digests.schedules import Digest

_PERIOD = TextParam(
    description=Text("which time, such as 2027 or july to september"),
    label=Text("Which time?"),
    max_length=100,
)
_ANSWER = LongTextParam(
    description=Text("your answer to a question of the receiver"), label=Text("Your answer"), max_length=1500
)
ANSWERS = ("first", "second", "third", "fourth", "fifth")
"""The parameters for answers. A window on Discord has five fields."""


class Show(Command):
    path = "report show"
    aliases = ("report",)
    menu = Menu.MORE
    title = Text("Report")
    description = Text("Show the report for any time")
    permission = Permission.ANYONE
    read_only = True
    long_running = True
    window = True
    pages = ("report", A_YEAR)
    example = '/report show "this quarter"'

    period: Annotated[str, _PERIOD] = ""
    plain: Annotated[bool, BoolParam(description=Text("yes: as text to copy"), hidden=True)] = False


class Balance(Command):
    path = "report balance"
    aliases = (
        "balance",
        "digest balance",
    )
    title = Text("Balance")
    description = Text("Compare how much each stakeholder group takes part")
    permission = Permission.OBSERVER
    read_only = True
    long_running = True
    window = True
    example = "/report balance"

    period: Annotated[str, _PERIOD] = ""


class Every(StrEnum):
    NEVER = "never"
    QUARTER = "quarter"
    YEAR = "year"


class Schedule(Command):
    path = "report schedule"
    aliases = ("report set", "report every")
    menu = Menu.MANAGE
    title, submit = Text("Report"), Text("Save")
    description = Text("Set who gets a report, and how often")
    permission = Permission.COORDINATOR
    form = ("every", "receiver", "questions")
    example = Text('/report schedule quarter questions:"What do you need from us?"')

    every: Annotated[
        Every,
        ChoiceParam(
            description=Text("never, quarter or year"),
            label=Text("How often?"),
            choices=Every,
            labels=(
                (Every.NEVER, Text("Never")),
                (Every.QUARTER, Text("Every 3 months")),
                (Every.YEAR, Text("Every year")),
            ),
            aliases=(
                (Every.NEVER, "no, none, off, stop"),
                (
                    Every.QUARTER,
                    "quarterly, every quarter, each quarter, 3 months, three months, every three months",
                ),
                (Every.YEAR, "yearly, annually, annual, each year, once a year"),
            ),
        ),
    ]
    receiver: Annotated[
        str | None,
        TextParam(
            description=Text("a group, an e-mail address, or nobody"),
            label=Text("Who receives it?"),
            hint=Text("A group, or an e-mail address."),
            max_length=254,
        ),
    ] = None
    questions: Annotated[
        str | None,
        LongTextParam(
            description=Text("their questions"),
            label=Text("Their questions"),
            hint=Text("One per line."),
            max_length=1100,
        ),
    ] = None


class Write(Command):
    path = "report write"
    aliases = ("report send",)
    title, submit = Text("Write report"), Text("Send report")
    description = Text("Answer the receiver’s questions, and send the report")
    permission = Permission.FACILITATOR
    long_running = True
    form = ("first",)
    example = Text('/report write "We need two more editors."')

    first: Annotated[str, _ANSWER]
    second: Annotated[str, _ANSWER] = ""
    third: Annotated[str, _ANSWER] = ""
    fourth: Annotated[str, _ANSWER] = ""
    fifth: Annotated[str, _ANSWER] = ""
    period: Annotated[str, _PERIOD] = ""
    asked: Annotated[str, TextParam(description=Text("which questions were shown"), hidden=True)] = ""


class Due(Command):
    path = "report due"
    description = Text("A report is due, or late")
    permission = Permission.CLOCK
    scope = Scope.NONE

    digest: Annotated[Digest, EntityParam("digest", description=Text("which"))]
