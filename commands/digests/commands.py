"""Command declarations for digests."""

from datetime import datetime
from enum import StrEnum
from typing import Annotated

from bot.dates.recurrence import Recurrence, parse_recurrence
from bot.dates.rrule import Frequency
from bot.errors import ParseError
from bot.framework.commands import Command, FormSpec, Menu, MenuItem, Modal, Permission
from bot.framework.params import (
    BoolParam,
    ChoiceParam,
    Cleared,
    CustomParam,
    DateTimeParam,
    IntParam,
    PickerOption,
    ValueSyntax,
)
from bot.framework.series import BREAK_PARAM, REMOVED_BREAK_PARAM
from bot.i18n import Code, Text, join_or

DEFAULT_RECURRENCE = Recurrence("FREQ=WEEKLY;BYDAY=MO;BYHOUR=9;BYMINUTE=0")
"""The recurrence of a new group's digests: Mondays at 09:00."""


class DigestAudience(StrEnum):
    """The recipients of a digest: the group's chat channels, or its coordinators and subscribers."""

    CHANNEL = "channel"
    COORDINATORS = "coordinators"


def parse_digest_schedule(text: str) -> Recurrence:
    """Parse how often a digest is sent.

    Raises:
        ParseError: The text is not a recurrence, or recurs more than once a day.
    """
    recurrence = parse_recurrence(text)
    rule = recurrence.parsed_rule
    if rule.freq is Frequency.HOURLY or len(rule.times_of_day) > 1:
        raise ParseError(
            Text(
                "The digest cannot be sent more than once a day. Try {example}.",
                example=Code(Text("every monday 9:00")),
            )
        )
    return recurrence


_AUDIENCE_PARAM = ChoiceParam(
    description=Text("the recipients: coordinators or channel"),
    label=Text("Recipients"),
    choices=DigestAudience,
    labels=(
        (DigestAudience.CHANNEL, Text("Group channel")),
        (DigestAudience.COORDINATORS, Text("Coordinators")),
    ),
    aliases=((DigestAudience.CHANNEL, "home, group"),),
)


class ScheduleDigest(Command):
    path = "digest schedule"
    aliases = (
        "digest {every}",
        "digest set",
        "digest time",
        "digest set time",
        "digest off {to} every:never",
        "digest stop {to} every:never",
        "digest disable {to} every:never",
    )
    description = Text("Change how often the digest is sent")
    title = Text("Digest schedule")
    permission = Permission.COORDINATOR
    example = Text('/digest schedule "every monday 9:00"')
    form = FormSpec(Text("Save"), ("every", "to"))

    every: Annotated[
        Recurrence | Cleared,
        CustomParam(
            description=Text("the schedule, such as every monday 9:00, or never"),
            label=Text("How often?"),
            parse=parse_digest_schedule,
            list_examples=lambda: (Text("every monday 9:00"), Text("every month"), Text("never")),
            hint=Text("Try {examples}.", examples=join_or(Code(Text("every monday 9:00")), Code(Text("never")))),
            syntax=ValueSyntax.RECURRENCE,
            is_clearable=True,
        ),
    ]
    to: Annotated[DigestAudience, _AUDIENCE_PARAM, PickerOption()] = DigestAudience.COORDINATORS


class PauseDigest(Command):
    path = "digest pause"
    description = Text("Add a break in which no digest is sent")
    title = Text("Pause digest")
    permission = Permission.COORDINATOR
    example = Text("/digest pause 21 dec to 3 jan")
    form = FormSpec(Text("Save"), ("days", "to"))

    days: Annotated[str, BREAK_PARAM]
    to: Annotated[DigestAudience, _AUDIENCE_PARAM] = DigestAudience.COORDINATORS


class ResumeDigest(Command):
    path = "digest resume"
    description = Text("Remove one of the digest’s breaks")
    permission = Permission.COORDINATOR
    example = "/digest resume"

    days: Annotated[str, REMOVED_BREAK_PARAM] = ""
    to: Annotated[DigestAudience, _AUDIENCE_PARAM] = DigestAudience.COORDINATORS


class ShowDigest(Command):
    path = "digest show"
    aliases = (
        "manage digest",
        "digest now",
        "digest preview",
        "digest today",
        "digest send",
        "digest this week",
        "digest last week",
        "weekly report",
    )
    title = Text("Digest")
    description = Text("View a summary of recent activity")
    permission = Permission.OBSERVER
    read_only = True
    long_running = True
    example = "/digest show"
    entry_points = (MenuItem(Menu.FEATURES), MenuItem(Menu.MORE), MenuItem(Menu.MANAGE, has_own_page=True), Modal())

    page: Annotated[
        int, IntParam(description=Text("the page number, to show more decisions and polls"), max_value=1000)
    ] = 0
    full: Annotated[
        bool,
        BoolParam(description=Text("whether to show each stakeholder group’s votes"), is_keyword_only=True),
    ] = False
    since: Annotated[
        datetime | None, DateTimeParam(description=Text("the start of the period"), is_past=True, hidden=True)
    ] = None


class SubscribeToDigest(Command):
    path = "digest subscribe"
    aliases = ("digest on", "digest enable")
    description = Text("Receive the group’s digest")
    permission = Permission.OBSERVER
    example = "/digest subscribe"


class UnsubscribeFromDigest(Command):
    path = "digest unsubscribe"
    aliases = ("digest off", "digest stop", "digest disable", "digest mute")
    description = Text("End your subscription to the digest")
    permission = Permission.OBSERVER
    example = "/digest unsubscribe"
