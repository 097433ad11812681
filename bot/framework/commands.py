"""How a command is declared: a frozen dataclass whose fields carry parameter kinds.

    class Vote(Command):
        path = "poll vote"
        about = Text("Cast or change your ballot")
        right = Right.MEMBER
        poll: Annotated[Poll, Record("poll", about=Text("which poll"))]
        choice: Annotated[str, Line(about=Text("your choice"))]
        reason: Annotated[str, Lines(about=Text("why"))] = ""

Each subclass becomes a frozen, slotted, keyword-only dataclass by itself.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field, fields, replace
from datetime import datetime, timedelta
from enum import Enum, StrEnum
from typing import Any, ClassVar, dataclass_transform

from bot.addresses import AccountRef
from bot.blocks import Button, ListItem
from bot.dates import DayBoundary
from bot.frozen import frozen
from bot.i18n import LazyText, Text, source_of, verbatim
from bot.i18n.catalog import fold_text
from bot.i18n.input_words import meanings, normalize_input, to_english_keywords
from bot.models.auth import AuthLevel
from bot.models.calendar_event import CalendarEvent
from bot.rendering.phrases import join_lines, split_lines


class Permission(Enum):
    """Who may perform a command; checked inside the transaction."""

    ANYONE = "anyone"
    """Everybody who can see the channel."""
    OBSERVER = "seated"
    """Everybody in the group, observers included."""
    MEMBER = "member"
    FACILITATOR = "facilitator"
    COORDINATOR = "coordinator"
    CLOCK = "clock"
    """Only time itself: a timer's command. Never listed, never typed."""
    PLACE = "place"
    """Only a platform itself, which tells what happened there. Never listed, never typed."""

    @property
    def of_people(self) -> bool:
        """Whether people can ask for the command at all."""
        return self not in (Permission.CLOCK, Permission.PLACE)


class Scope(Enum):
    """Whether a command is about a group."""

    GROUP = "group"
    OWN = "own"
    """The same, but in a private message it concerns all groups of the person."""
    MAYBE = "maybe"
    """About the group of the channel, or the person's only one, if there is one."""
    NONE = "none"


@frozen
class MisfirePolicy:
    """What a timer's command does if it is late, because we were down. It is left out after `skip_after`. None: it
    always runs, as a poll closes also three days late."""

    skip_after: timedelta | None = None


RUN = MisfirePolicy()


A_YEAR = "2000"
"""Among `Command.pages`: any year, quarter or month, such as 2027, 2027-q3 and 2027-07."""


class Menu(Enum):
    """A menu in which a command is offered, beside its buttons."""

    MANAGE = "manage"
    """Of `/manage`: for those who run the group."""
    MORE = "more"
    """**More commands** in `/help`: for everybody."""
    PAGES = "pages"
    """At the top of each page of the group on the web; under **Take part**, if it changes something."""


class Syntax(Enum):
    """How a value is written in a typed line (docs/grammar.md). Each kind of parameter has a default."""

    TEXT = "text"
    """Any words that are saved. They need quotes."""
    LIST = "list"
    """Items that are saved: single words with commas, or quoted texts."""
    WORDS = "words"
    """Words that are looked up or checked, and therefore need no quotes. Declare them with `bare=True`."""
    NAME = "name"
    """A name that is looked up, and that needs quotes if it has several words."""
    ID = "id"
    PEOPLE = "people"
    DATE = "date"
    RECURRENCE = "recurrence"
    SCHEDULE = "schedule"
    """A date or a recurrence."""
    DURATION = "duration"
    NUMBER = "number"
    CHOICE = "choice"
    FLAG = "flag"
    LINK = "link"
    KEYWORD = "keyword"
    """Whatever `CustomParam.parse` accepts, such as the name of a language."""


@frozen(kw_only=True)
class BaseParam:
    """What every kind of parameter says of itself. The kind decides the sort of its field in a window."""

    description: Text
    """What it is, in lists of parameters."""
    label: Text | None = None
    """What a window asks, at most 45 characters (Discord). None: the name of the parameter."""
    hint: Text | None = None
    """Shown below its field, at most 100 characters (Discord)."""
    hidden: bool = False
    """Only buttons carry it: people do not read of it."""
    bare: bool = False
    """Its words need no quotes, because they are looked up or checked: a stakeholder group, a vote, a code."""
    needs_name: bool = False
    """A line must give it as `name:value`, because a value without a name would be taken for another parameter."""
    syntax: Syntax | None = None
    """Overrides how its values are recognised in a line."""


@frozen(kw_only=True)
class TextParam(BaseParam):
    """One line of text, at most `most` characters. With `keep=False` it may be a secret, and is never stored in a
    draft."""

    max_length: int = 300
    keep: bool = True


@frozen(kw_only=True)
class LongTextParam(BaseParam):
    """Text of several lines, at most `most` characters."""

    max_length: int = 4000
    stored: Callable[[str], str] = str
    """What a draft may keep of it."""


@frozen(kw_only=True)
class ListParam(BaseParam):
    """A list, separated by `|`, by lines or by commas. The value is a tuple of strings."""

    max_items: int = 20
    """Items at most."""
    max_length: int = 100
    """Characters of one item at most."""
    roles: bool = False
    """Roles and user groups of the platform are taken, too: `@delegates`."""


@frozen(kw_only=True)
class IntParam(BaseParam):
    min_value: int = 0
    max_value: int = 1_000_000


@frozen(kw_only=True)
class ChoiceParam(BaseParam):
    """One of a few values; the value is a member of the enum (a StrEnum) that is given. With `several` it is a
    tuple of them."""

    choices: type[StrEnum]
    labels: tuple[tuple[StrEnum, Text], ...] = ()
    notes: tuple[tuple[StrEnum, Text], ...] = ()
    """Shown below some of them in a window, at most 75 characters (Slack)."""
    aliases: tuple[tuple[StrEnum, str], ...] = ()
    """Other words for some of them, with commas: in small letters, without accents and hyphens."""
    multiple: bool = False
    usual: Text | None = None
    """Words for leaving it out: the first entry of its menu. People may type `usual`, too."""

    def meant(self, typed: str) -> StrEnum | None:
        """The value that a word means, in any of our languages. Case, accents, blanks and hyphens do not matter. None
        where it means none."""
        plain = _plain(typed.removeprefix("@"))
        for word in (plain, *to_english_keywords(plain)):
            for member in self.choices:
                if _plain(member.value) == word:
                    return member
            for member, words in self.aliases:
                if word in words.split(", "):
                    return member
        english = [(member, label.source, label.context) for member, label in self.labels]
        english += [(member, member.value.replace("-", " ").capitalize(), "") for member in self.choices]
        english += [(member, word, "") for member, words in self.aliases for word in words.split(", ")]
        sought = fold_text(normalize_input(typed))
        return next((member for member, *words in english if sought in meanings(*words)), None)  # `jamais`


def _plain(word: str) -> str:
    return normalize_input(word).replace("_", " ").replace("-", " ")


@frozen(kw_only=True)
class BoolParam(BaseParam):
    """yes or no; the value is a bool."""

    tick: Text | None = None
    """In a window it is a tick with these words. Ticks with the same label share a field."""


@frozen(kw_only=True)
class DurationParam(BaseParam):
    """How long something lasts: `90`, `1h30`, `half an hour`. The value is in minutes."""

    min_value: int = 1
    max_value: int = 24 * 60


@frozen(kw_only=True)
class DateTimeParam(BaseParam):
    """A date or time, as people type it. The value is an aware UTC datetime, read in the person's zone."""

    after: str = ""
    """The parameter for the beginning, if this is an end: "since:monday until:friday" means the Friday after that
    Monday."""
    moves: str = ""
    """The attribute of the command's thing with its present date. What people leave out stays as it is: "15:00" keeps
    the day, and "one hour later" counts from there (`bot.dates.rescheduling`)."""
    purpose: DayBoundary = DayBoundary.END
    """What a day, a week or a morning means: its end for a deadline, its beginning for a reminder."""
    day: bool = False
    """A window asks for the day only, without an hour."""
    lasts: DurationParam | None = None
    """Its length may be said with it: "14:00-15:30". So may how often it comes. The value is a `Schedule`. A thing that
    `moves` has its minutes in an attribute of this name."""
    multiple: bool = False
    """With `lasts`: several times are taken, too, and the value is a tuple."""
    no_end: Text | None = None
    """The answer to "never" and "when everybody has voted"."""


@frozen(kw_only=True)
class PersonParam(BaseParam):
    """A mention, or the name of a member. The value is a `Named`."""

    multiple: bool = False
    """Several people are taken, too, and the value is a tuple. So is a user group of the platform: a `UserGroup`."""
    nobody: bool = False
    """"Nobody" is taken, too, and the value is None."""
    role: bool = False
    """A user group or role is taken, too, and the value is a `UserGroup`."""
    guests: bool = False
    """Names that nobody has here are taken, too: `Named` has nothing but the name. With `several` the value is always a
    tuple."""


@frozen(kw_only=True)
class CustomParam(BaseParam):
    """Anything with a grammar of its own."""

    parse: Callable[[str], Any]
    """Turns what was typed into the value. Raises ValueError; then `hint` says what would be read."""
    hint: Text
    max_length: int = 300
    bare: bool = True


@frozen
class EntityParam(BaseParam):
    """A thing of the group that a feature can find (`Lookup`): `P-12`. One without a short id is `bare`."""

    kind: str
    multiple: bool = False
    """Several are taken, and the value is a tuple."""
    letter: str = ""
    """Only ids with this letter are taken without a name: `action "Draft it" D-1.7`."""


ParamType = (
    TextParam
    | LongTextParam
    | ListParam
    | IntParam
    | ChoiceParam
    | BoolParam
    | DurationParam
    | DateTimeParam
    | PersonParam
    | CustomParam
    | EntityParam
)


@frozen
class PersonRef:
    """A person as somebody named them. `person_id` is None for an account that we never met."""

    name: str
    account: AccountRef | None = None
    person_id: int | None = None
    seat_id: int | None = None


@frozen(kw_only=True)
class Shortcut:
    """A command that platforms offer outside of lines and cards: in a menu of their own (Slack, Discord)."""

    name: Text
    """At most 24 characters (Slack)."""
    description: Text
    message: str = ""
    """The parameter that takes the text of a message, for a shortcut that is used on one."""


@frozen
class NewMenuItem:
    """An entry of the menu **New** on a group's pages. It leads to the form of its command."""

    title: Text
    """The thing that people begin: "Meeting"."""
    description: Text
    """One short sentence below it."""
    values: tuple[tuple[str, str], ...] = ()
    """Parameters that this entry has chosen already."""
    order: int = 100
    """Small numbers stand first."""


@dataclass_transform(kw_only_default=True, frozen_default=True)
class Command:
    """Base of all declarations. A parameter that is called like one of these attributes ends in `_`: `title_`."""

    path: ClassVar[str]
    """Its one name inside: buttons, forms, web addresses and the record use it."""
    description: ClassVar[Text]
    short: ClassVar[str] = ""
    """What platforms list it as: "vote" for /vote. Empty: it is reached by buttons, menus and typed lines."""
    aliases: ClassVar[tuple[str, ...]] = ()
    """Other paths that people type: ("poll cancel",), perhaps with values: "comment kind:comment". Never listed."""
    sentences: ClassVar[tuple[str, ...]] = ()
    """Templates of lines whose text needs no quotes: "{who} to {text} by {due}" (`bot.parse.sentences`)."""
    menu: ClassVar[Menu | None] = None
    begins: ClassVar[tuple[NewMenuItem, ...]] = ()
    """Its entries under **New**, for people who may use it. Subclasses do not inherit them."""
    managed: ClassVar[Text | None] = None
    """Its entry in the menu of `/manage`, if it is in both menus."""
    title: ClassVar[Text | None] = None
    """The title of its window, and its entry in a menu; without one, `about`."""
    submit: ClassVar[Text | None] = None
    """The button of its window."""
    asks: ClassVar[Text | None] = None
    """A press first shows this question with two buttons; its effect cannot be undone."""
    keep: ClassVar[Text] = Text("Keep it")
    """On the button that changes nothing."""
    always_asks: ClassVar[bool] = False
    """A typed line is asked this, too, unless it says `sure:yes`."""
    ends: ClassVar[bool] = False
    """Ends something. So its text always needs quotes, and it asks before it ends several things."""
    pages: ClassVar[tuple[str, ...]] = ()
    """Its addresses on the web, below that of the group: "decisions", "D-" for D-14, "/" for the group itself. If the
    group is public, everybody can read what has an address."""
    window: ClassVar[bool] = False
    """On Slack the answer opens in a window."""
    min_auth: ClassVar[AuthLevel] = AuthLevel.READ_TOKEN
    """The weakest credential that may execute it. Writing, and writing as a coordinator, always need more."""
    permission: ClassVar[Permission] = Permission.MEMBER
    for_members: ClassVar[Text] = Text("Only members can do this.")
    """The refusal for people who are not members."""
    waits: ClassVar[Text] = Text("What you asked for waits for that.")
    """For people who join by it, where a coordinator lets them in."""
    scope: ClassVar[Scope] = Scope.GROUP
    read_only: ClassVar[bool] = False
    """Changes nothing: performed on a reader's connection."""
    long_running: ClassVar[bool] = False
    """May take long: performed in a transaction of its own, outside batches; what reads, one after the other."""
    late: ClassVar[MisfirePolicy] = RUN
    """For commands of the clock."""
    form: ClassVar[tuple[str, ...]] = ()
    """The parameters that its window asks for, the most important first, at most five. Required ones that are not
    named here come before them."""
    example: ClassVar[str | Text] = ""
    """One line that works, for the help."""
    shortcut: ClassVar[Shortcut | None] = None

    def __init_subclass__(cls) -> None:
        super().__init_subclass__()
        cls.begins = vars(cls).get("begins", ())
        dataclass(frozen=True, kw_only=True)(cls)
        if hidden := vars(Command).keys() & {each.name for each in fields(cls)}:  # type: ignore[arg-type]
            raise TypeError(f"{cls.__name__} hides what each command has: {hidden}")


@frozen
class InboxItem:
    """Something that waits for a person: for the inbox, the daily message, digests and suggestions."""

    text: LazyText
    buttons: tuple[Button, ...] = ()
    due: datetime | None = None
    """When it closes or is due. Needs are sorted by it, and those without it are last."""
    names: bool = False
    """The channel names the person for it where no private message reaches them: for actions, turns and objections,
    never for a missing vote."""
    trouble: bool = False
    """Something is broken. It comes before all else."""
    push: LazyText | None = None
    """The line for phones, and the subject of an e-mail, where it is the only need: what to do by when. None:
    `text`."""
    at_once: bool = True
    """Announce it privately when it is new, and again when its text changes."""
    has_reminder: bool = False
    """Remind the person before `due`. The feature must list it, and wake the planner, `REMINDER_WINDOW` ahead."""
    has_card: bool = False
    """A channel's card announces it. Members by email see no cards, so they are always told when it is new."""
    expires: datetime | None = None
    """When it disappears by itself. It is announced before then, and is never overdue."""
    revision: str = ""
    """What counts as a change instead of the text, where the text also changes for other reasons."""
    as_reminder: InboxItem | None = None
    """What its reminder shows, if that differs."""
    key: str = ""
    """The key of the record that it is about, if its first button is about another one."""
    date: CalendarEvent | None = None
    """What it invites to."""
    is_minor: bool = False
    """Its announcement gets no email of its own, but may join another."""
    page: str | ListItem | Button | None = field(kw_only=True)
    """Where its first line leads on the web: the short id of its thing, or else the button that shows it. An entry
    brings words of its own, and perhaps buttons. None: the reader can look at it nowhere."""

    def on_page(self, now: datetime, address: str = "") -> ListItem:
        """In a list on the web. Each button says what it is about. `address`: of its group, if the list has several."""
        title, *rest = split_lines(self.text)
        entry = ListItem("", title, join_lines(*rest or (verbatim(""),)), now)
        match self.page:
            case ListItem():
                entry = self.page
            case str():
                entry = replace(entry, id=self.page)
            case _:
                entry = replace(entry, shown_by=self.page)
        buttons = (replace(each, about=each.about or entry.title) for each in entry.buttons or self.buttons)
        return replace(entry, buttons=tuple(buttons), address=address)

    @property
    def short_id(self) -> str:
        """The id of its entity, such as P-3, or "" if there is none."""
        return (
            self.page.id
            if isinstance(self.page, ListItem)
            else self.page
            if isinstance(self.page, str)
            else ""
        )

    @property
    def urgency(self) -> tuple[bool, bool, float]:
        """A key to sort needs by: what should be done first is the smallest."""
        return not self.trouble, self.due is None, self.due.timestamp() if self.due else 0.0

    @property
    def thing(self) -> str:
        """Identifies what it is about: the key of a record, or else the path and the group of its first button."""
        if self.key:
            return self.key
        values = [(name, value) for button in self.buttons for name, value in button.values]
        keys = [value for name, value in values if name != "group"]
        if keys:
            return keys[0]
        return f"{self.buttons[0].path} {self.group}" if self.buttons else source_of(self.text)

    @property
    def group(self) -> int | None:
        """The id of the group that it concerns."""
        ids = [value for button in self.buttons for name, value in button.values if name == "group"]
        return int(ids[0]) if ids else None
