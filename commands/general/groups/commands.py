"""The commands about groups, as people type them."""

from datetime import datetime
from enum import StrEnum
from typing import Annotated

from bot.addresses import ChannelRef
from bot.framework.commands import (
    BoolParam,
    ChoiceParam,
    Command,
    DateTimeParam,
    EntityParam,
    IntParam,
    ListParam,
    LongTextParam,
    Menu,
    Permission,
    Scope,
    TextParam,
)
from bot.i18n import Text
from bot.models.auth import AuthLevel
from bot.models.charter_values import QuorumRule
from bot.models.members import JoinPolicy, SpeakerOrder
from bot.parse import preferences
from bot.parse import quorum as turnout_field
from bot.parse.member_lists import without_passwords

NAME, ABOUT, STAKEHOLDER, STAKEHOLDERS, ADDRESS = 80, 500, 60, 20, 40
"""At most: characters of a name, of a description, of a stakeholder group's name; stakeholder groups; characters
of an address on the web."""

QUESTION, PASTED = 300, 64_000
"""Characters of a first question, and of a pasted list of people."""

HOME = "home"
"""The kind of record that a group channel is."""

WHAT_FOR = Text("What is the group for?")
CITY_HINT = Text("For example Nairobi. Deadlines follow its clock.")
_ZONE = Text("time zone, such as Nairobi")
_public = BoolParam(about=Text("can everybody on the web read what it decides?"))
_language = preferences.language(Text("language of the group's messages"))


class Manage(Command):
    path = "manage"
    short = "manage"
    about = Text("Manage the group, or start one here")
    right = Permission.ANYONE
    scope = Scope.MAYBE
    reads = True
    example = "/manage"


class Rules(StrEnum):
    """How a new group decides: our own charters, by their names."""

    MAJORITY = "majority"
    CONSENT = "consent"
    BALANCED = "balanced"


class Create(Command):
    path = "group create"
    about = Text("Start a group in this channel")
    title = Text("Set up this channel")
    submit = Text("Create group")
    right = Permission.ANYONE
    scope = Scope.NONE
    form = ("rules", "zone")
    example = Text('/group create "Internet Access WG" zone:Nairobi')
    name: Annotated[
        str, TextParam(about=Text("name of the group"), label=Text("Name of the group"), most=NAME, bare=True)
    ]
    rules: Annotated[
        Rules | None,
        ChoiceParam(
            about=Text("how it decides"),
            label=Text("How do you decide?"),
            hint=Text("You can change this later."),
            of=Rules,
            labels=(
                (Rules.MAJORITY, Text("Simple majority")),
                (Rules.CONSENT, Text("Consent")),
                (Rules.BALANCED, Text("Balanced between stakeholder groups")),
            ),
            notes=(
                (Rules.MAJORITY, Text("More yes than no. Good for most questions.")),
                (Rules.CONSENT, Text("It passes unless somebody objects and says why.")),
                (Rules.BALANCED, Text("Each stakeholder group that votes needs a majority.")),
            ),
        ),
    ] = None
    stakeholders: Annotated[
        tuple[str, ...],
        ListParam(
            about=Text("stakeholder groups, separated by |, or roles: @delegates"),
            most=STAKEHOLDERS,
            each=2 * STAKEHOLDER + 3,
            roles=True,
        ),
    ] = ()
    turnout: Annotated[QuorumRule | None, turnout_field.PARAMETER] = None
    language: Annotated[str, _language] = ""
    zone: Annotated[str, preferences.zone(_ZONE, Text("City"))] = ""
    public: Annotated[bool, _public] = False
    channel: Annotated[str, TextParam(about=Text("where it meets, if not here"), most=100, hidden=True)] = ""
    about_: Annotated[str, LongTextParam(about=Text("what the group is for"), most=ABOUT, hidden=True)] = ""
    ask: Annotated[str, TextParam(about=Text("the first question"), most=QUESTION, hidden=True)] = ""
    people: Annotated[
        str,
        LongTextParam(
            about=Text("who is invited, one per line"), most=PASTED, hidden=True, stored=without_passwords
        ),
    ] = ""
    send: Annotated[bool, BoolParam(about=Text("yes, once you have seen who is invited"), hidden=True)] = (
        False
    )


class Show(Command):
    path = "group show"
    about = Text("See what this group is and does")
    right = Permission.ANYONE
    reads = True
    pages = ("/",)
    example = "/group show"


class List(Command):
    path = "group list"
    title = Text("All groups")
    about = Text("See your groups, and public ones")
    right = Permission.ANYONE
    scope = Scope.NONE
    reads = True
    pages = ("/",)
    example = "/group list"

    page: Annotated[int, IntParam(about=Text("page of a long list"), least=1, most=1000)] = 1


class Set(Command):
    path = "group set"
    also = ("manage reminders", "manage settings")
    menu = Menu.MANAGE
    title = Text("Settings of the group")
    submit = Text("Save")
    about = Text("Change the settings of the group")
    right = Permission.COORDINATOR
    form = ("name", "language", "zone", "stakeholders", "places")
    example = "/group set zone:Paris joining:approved"
    name: Annotated[str, TextParam(about=Text("new name"), label=Text("Name"), most=NAME)] = ""
    language: Annotated[str, _language] = ""
    zone: Annotated[str, preferences.zone(_ZONE)] = ""
    stakeholders: Annotated[
        tuple[str, ...],
        ListParam(
            about=Text("all stakeholder groups, separated by |, and “old > new” to rename one"),
            label=Text("Stakeholder groups"),
            hint=Text("One per line."),
            most=STAKEHOLDERS,
            each=2 * STAKEHOLDER + 3,
        ),
    ] = ()
    places: Annotated[
        str,
        TextParam(
            about=Text("most members of stakeholder groups, such as government 25, youth 10%"),
            label=Text("Places"),
            hint=Text("Such as: government 25, youth 10%"),
        ),
    ] = ""
    reminders: Annotated[str, TextParam(about=Text("not needed: reminders to vote are private"))] = ""
    speakers: Annotated[
        SpeakerOrder | None,
        ChoiceParam(
            about=Text("in which order people speak in meetings"),
            of=SpeakerOrder,
            labels=(
                (SpeakerOrder.FAIR, Text("fair order")),
                (SpeakerOrder.ASKED, Text("order of asking")),
            ),
        ),
    ] = None
    joining: Annotated[
        JoinPolicy | None,
        ChoiceParam(
            about=Text("can everybody join, or does a coordinator let people in?"),
            of=JoinPolicy,
            labels=(
                (JoinPolicy.OPEN, Text("everybody in the channel can join")),
                (JoinPolicy.APPROVED, Text("a coordinator lets people in")),
                (JoinPolicy.EVERYBODY, Text("everybody can join, also on the web")),
                (JoinPolicy.ROLES, Text("only who has one of the roles")),
            ),
            also=(
                (JoinPolicy.OPEN, "free"),
                (JoinPolicy.APPROVED, "approval"),
                (JoinPolicy.EVERYBODY, "anybody, anyone, everyone"),
            ),
        ),
    ] = None
    about_: Annotated[str, LongTextParam(about=Text("what the group is for"), label=WHAT_FOR, most=ABOUT)] = (
        ""
    )
    public: Annotated[bool | None, _public] = None
    address: Annotated[
        str, TextParam(about=Text("address of its public page"), label=Text("Address"), most=ADDRESS)
    ] = ""
    part_of: Annotated[str, TextParam(about=Text("the larger group, or none"), most=200)] = ""
    until: Annotated[
        datetime | None, DateTimeParam(about=Text("when the mandate ends"), day=True, needs_name=True)
    ] = None


class Change(StrEnum):
    ADD = "add"
    REMOVE = "remove"


class Home(Command):
    path = "group home"
    also = ("manage channels",)
    menu = Menu.MANAGE
    title = Text("Channels")
    about = Text("See, add or remove group channels")
    right = Permission.COORDINATOR
    example = "/group home add"
    change: Annotated[
        Change | None,
        ChoiceParam(
            about=Text("add this channel, or remove one"),
            of=Change,
            labels=((Change.ADD, Text("add this channel")), (Change.REMOVE, Text("remove a channel"))),
        ),
    ] = None
    home: Annotated[
        ChannelRef | None,
        EntityParam(HOME, about=Text("which channel to remove, or the address of a mailing list"), bare=True),
    ] = None


class Allow(Command):
    path = "group allow"
    min_auth = AuthLevel.LINK
    about = Text("Let a group post on a mailing list")
    title, submit = Text("Post on this list?"), Text("Allow")
    right = Permission.ANYONE
    scope = Scope.NONE
    form = ("code",)
    example = "/group allow 9xtw2pv8ch"
    code: Annotated[
        str, TextParam(about=Text("the code that came to the list"), label=Text("Code"), bare=True)
    ]


class Resend(Command):
    path = "group resend"
    about = Text("Post again what could not be posted")
    right = Permission.COORDINATOR
    example = "/group resend"


class Close(Command):
    path = "group close"
    also = ("manage close",)
    menu = Menu.MANAGE
    about = Text("Close the group for good")
    right = Permission.COORDINATOR
    title = submit = Text("Close group")
    asks = Text("Nobody can join, vote or decide here after that. The record stays. This cannot be undone.")
    always_asks = True
    example = Text('/group close "The report is out."')
    reason: Annotated[str, LongTextParam(about=Text("why the group ends"), most=1000)] = ""
