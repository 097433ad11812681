"""Command declarations for digests."""

from enum import StrEnum
from typing import Annotated

from bot.dates.recurrence import Recurrence, parse_recurrence
from bot.dates.rrule import Freq
from bot.errors import ParseError
from bot.framework.commands import Command, FormSpec, Menu, MenuItem, Modal, Permission
from bot.framework.params import ChoiceParam, CustomParam, IntParam, Syntax, TextParam
from bot.i18n import Code, Text, join_or
from bot.i18n.input_words import keyword_set

_NEVER = keyword_set("never no none stop")


class Audience(StrEnum):
    """The recipients of a digest: the group's channels, or its coordinators."""

    CHANNEL = "channel"
    COORDINATORS = "coordinators"


def read_every(typed: str) -> Recurrence | None:
    """Parse how often a digest is sent, and return None for "never".

    Raises:
        ParseError: The text is not a recurrence, or recurs more than once a day.
    """
    if typed.strip().casefold() in _NEVER:
        return None
    recurrence = parse_recurrence(typed)
    rule = recurrence.parts
    if rule.freq is Freq.HOURLY or len(rule.times) > 1:
        raise ParseError(
            Text("It comes once a day at most. Try {example}.", example=Code(Text("every monday 9:00")))
        )
    return recurrence


class Schedule(Command):
    path = "digest schedule"
    description = Text("Change how often the digest comes")
    title = Text("Change digest")
    permission = Permission.COORDINATOR
    example = Text('/digest schedule "every monday 9:00"')
    form = FormSpec(Text("Save"), ("every",))

    every: Annotated[
        Recurrence | None,
        CustomParam(
            description=Text("every monday 9:00, or never"),
            label=Text("How often?"),
            parse=read_every,
            hint=Text(
                "Try {examples}.", examples=join_or(Code(Text("every monday 9:00")), Code(Text("never")))
            ),
            syntax=Syntax.RECURRENCE,
        ),
    ]
    to: Annotated[
        Audience,
        ChoiceParam(
            description=Text("coordinators, or the channel"),
            choices=Audience,
            labels=((Audience.CHANNEL, Text("The channel")), (Audience.COORDINATORS, Text("Coordinators"))),
            aliases=((Audience.CHANNEL, "home, group"), (Audience.COORDINATORS, "me")),
        ),
    ] = Audience.COORDINATORS


class Now(Command):
    path = "digest now"
    aliases = ("manage digest", "digest show")
    title = Text("This week")
    description = Text("Show what happened this week")
    permission = Permission.OBSERVER
    read_only = True
    long_running = True
    example = "/digest now"
    entry_points = (MenuItem(Menu.MORE), MenuItem(Menu.MANAGE, Text("Digest")), Modal())

    period: Annotated[
        str, TextParam(description=Text("another time, such as 2027 or july to september"), max_length=100)
    ] = ""
    page: Annotated[
        int, IntParam(description=Text("further decisions and polls: 1, 2 …"), max_value=1000)
    ] = 0
