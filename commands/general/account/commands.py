"""The commands about oneself, as people type them."""

from dataclasses import replace
from enum import StrEnum
from typing import Annotated

from bot.framework.commands import (
    ChoiceParam,
    Command,
    EntityParam,
    IntParam,
    Menu,
    Permission,
    Scope,
    Syntax,
    TextParam,
)
from bot.i18n import Text, verbatim
from bot.models.members import Group
from bot.models.notifications import NotificationFrequency
from bot.parse import preferences
from storage.account import delivery_log, notifications
from storage.account.delivery_log import WakeBatch
from storage.account.notifications import NotificationSettings

MAILBOX, CHANNELS, BATCH = "mailbox", "channels", "batch"
"""What timers find: a person's messages, a group whose channels name people, and people to wake."""


class Me(Command):
    path = "me"
    short = "inbox"
    about = Text("See what waits for you")
    right = Permission.ANYONE
    scope = Scope.MAYBE
    reads = True
    example = "/inbox"
    page: Annotated[int, IntParam(about=Text("which page"), least=1, most=100)] = 1


class Help(Command):
    path = "help"
    short = "help"
    window = True
    about = Text("What you can do, and how to type it")
    right = Permission.ANYONE
    scope = Scope.MAYBE
    reads = True
    form = ("topic",)
    example = "/help poll"
    topic: Annotated[str, TextParam(about=Text("a word of the list, or a command"), most=60)] = ""


class Undo(Command):
    path = "undo"
    about = Text("Take back what you did last in this group")
    title = Text("Undo")
    right = Permission.ANYONE
    scope = Scope.OWN
    example = "/undo"

    step: Annotated[str, TextParam(about=Text("what is taken back"), hidden=True)] = ""


class Weekday(StrEnum):
    MONDAY = "monday"
    TUESDAY = "tuesday"
    WEDNESDAY = "wednesday"
    THURSDAY = "thursday"
    FRIDAY = "friday"
    SATURDAY = "saturday"
    SUNDAY = "sunday"


class Hour(StrEnum):
    """When the daily message may come."""

    SEVEN = "7"
    EIGHT = "8"
    NINE = "9"
    TEN = "10"
    TWELVE = "12"
    EIGHTEEN = "18"


HOURS = tuple((hour, verbatim(f"{hour}:00")) for hour in Hour)
CLOCK = (
    (Hour.SEVEN, "7:00, 7h, 7am"),
    (Hour.EIGHT, "8:00, 8h, 8am"),
    (Hour.NINE, "9:00, 9h, 9am"),
    (Hour.TEN, "10:00, 10h, 10am"),
    (Hour.TWELVE, "12:00, 12h, 12pm, noon, midi"),
    (Hour.EIGHTEEN, "18:00, 18h, 6pm"),
)
WEEKDAYS = (
    (Weekday.MONDAY, Text("Monday")),
    (Weekday.TUESDAY, Text("Tuesday")),
    (Weekday.WEDNESDAY, Text("Wednesday")),
    (Weekday.THURSDAY, Text("Thursday")),
    (Weekday.FRIDAY, Text("Friday")),
    (Weekday.SATURDAY, Text("Saturday")),
    (Weekday.SUNDAY, Text("Sunday")),
)


class Settings(Command):
    """Without a value it shows them. `auto` follows the platform and the group."""

    path = "settings"
    about = Text("Choose your messages, language and time zone")
    title = Text("Settings")
    submit = Text("Save")
    menu = Menu.MORE
    window = True
    right = Permission.ANYONE
    scope = Scope.MAYBE
    example = "/settings at:8:00 zone:Nairobi"
    form = ("messages", "at", "quiet", "language", "zone")
    messages: Annotated[
        NotificationFrequency | None,
        ChoiceParam(
            about=Text("how often I write to you"),
            label=Text("Messages from me"),
            of=NotificationFrequency,
            labels=(
                (NotificationFrequency.DAILY, Text("Once a day")),
                (NotificationFrequency.WEEKLY, Text("Once a week")),
                (NotificationFrequency.CHANNEL, Text("Only in the channel")),
            ),
            also=(
                (NotificationFrequency.DAILY, "on, every day, yes"),
                (NotificationFrequency.WEEKLY, "every week"),
                (NotificationFrequency.CHANNEL, "off, never, none, no, mute"),
            ),
        ),
    ] = None
    at: Annotated[
        Hour | None,
        ChoiceParam(
            about=Text("when the message comes"),
            label=Text("At what time?"),
            of=Hour,
            labels=HOURS,
            also=CLOCK,
        ),
    ] = None
    quiet: Annotated[
        tuple[Weekday, ...],
        ChoiceParam(
            about=Text("days without messages"),
            label=Text("Quiet days"),
            of=Weekday,
            labels=WEEKDAYS,
            several=True,
        ),
    ] = ()
    language: Annotated[
        str | None, replace(preferences.language(Text("your language, or auto")), syntax=Syntax.KEYWORD)
    ] = None
    zone: Annotated[
        str | None, replace(preferences.zone(Text("your city or time zone, or auto")), syntax=Syntax.KEYWORD)
    ] = None


# Timers


class OfMailbox(Command):
    right = Permission.CLOCK
    scope = Scope.NONE
    person: Annotated[NotificationSettings, EntityParam(MAILBOX, about=Text("who"))]


class PlanUrgently(OfMailbox):
    path = delivery_log.PLAN_URGENTLY
    about = Text("Somebody has news")


class Plan(OfMailbox):
    path = delivery_log.PLAN
    about = Text("Somebody hears again of what is due")


class Refused(OfMailbox):
    path = notifications.REFUSED
    about = Text("A private message was refused")


class WakeMany(Command):
    path = delivery_log.WAKE_BATCH
    about = Text("Several people have news")
    right = Permission.CLOCK
    scope = Scope.NONE
    batch: Annotated[WakeBatch, EntityParam(BATCH, about=Text("who, and of what"))]


class CheckNamed(Command):
    path = "me called"
    about = Text("The channel names whom no private message reaches")
    right = Permission.CLOCK
    scope = Scope.NONE
    channels: Annotated[Group, EntityParam(CHANNELS, about=Text("whose"))]
