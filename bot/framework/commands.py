"""Command declarations: frozen dataclasses whose fields are annotated with parameter types.

    class Vote(Command):
        path = "poll vote"
        description = Text("Cast or change your ballot")
        form = FormSpec(Text("Vote"), ("choice", "reason"))
        entry_points = (Slash("vote"),)

        poll: Annotated[Poll, EntityParam("poll", description=Text("which poll"))]
        choice: Annotated[str, TextParam(description=Text("your choice"))]
        reason: Annotated[str, LongTextParam(description=Text("why"))] = ""

Every subclass of `Command` becomes a frozen, keyword-only dataclass. The parameter types are in `bot.framework.params`.
"""

from __future__ import annotations

from dataclasses import dataclass, fields
from enum import Enum, Flag, auto
from typing import ClassVar, Final, TypeVar, dataclass_transform

from bot.frozen import frozen
from bot.i18n import Text
from bot.models.auth import AuthLevel


class Permission(Enum):
    """Who may perform a command; checked inside the transaction."""

    ANYONE = "anyone"
    """Everybody who can see the channel."""
    OBSERVER = "seated"
    """Everybody in the group, observers included."""
    MEMBER = "member"
    FACILITATOR = "facilitator"
    COORDINATOR = "coordinator"
    PLACE = "place"
    """Only a platform itself, which tells what happened there. Never listed, never typed."""

    @property
    def of_people(self) -> bool:
        """Whether people can ask for the command at all."""
        return self is not Permission.PLACE


class Scope(Enum):
    """Whether a command is about a group."""

    GROUP = "group"
    OWN = "own"
    """The same, but in a private message it concerns all groups of the person."""
    MAYBE = "maybe"
    """About the group of the channel, or the person's only one, if there is one."""
    NONE = "none"


A_YEAR = "2000"
"""As the address of a `Page`: any year, quarter or month, such as 2027, 2027-q3 and 2027-07."""


class Menu(Enum):
    """A menu in which a command is offered, beside its buttons."""

    MANAGE = "manage"
    """Of `/manage`: for those who run the group."""
    MORE = "more"
    """**More commands** in `/help`: for everybody."""
    PAGES = "pages"
    """At the top of each page of the group on the web; under **Take part**, if it changes something."""


@frozen
class Slash:
    """A slash command of its own, which platforms list: `Slash("vote")` for /vote."""

    name: str


@frozen
class Sentence:
    """A way to type the command in which its text needs no quotes (`bot.parse.sentences`)."""

    template: str
    """Keywords and parameter names, such as "{who} to {text} by {due}"."""


@frozen
class MenuItem:
    """An entry in a menu, shown to those who may use the command."""

    menu: Menu
    label: Text | None = None
    """Defaults to the command's title, or else its description."""


@frozen
class Page:
    """A web page that shows the command's reply. If the group is public, everybody can read it."""

    address: str
    """Relative to the group's address: "decisions", "D-" for D-14 and the like, or "/" for the group itself."""


@frozen
class Modal:
    """On Slack, the command's reply opens in a modal instead of appearing in the channel."""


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


EntryPoint = Slash | Sentence | MenuItem | NewMenuItem | Page | Modal | Shortcut
E = TypeVar("E", bound=EntryPoint)


@frozen
class FormSpec:
    """The form that asks for a command's arguments."""

    submit: Text | None = None
    """The label of the button that submits the form or confirms the command."""
    fields: tuple[str, ...] = ()
    """The names of the parameters to ask for, most important first. Other required parameters precede them."""


class ConfirmWhen(Flag):
    """The situations in which a command asks for confirmation. `sure:yes` skips the question in all of them."""

    NEVER = 0
    IMPLICIT = auto()
    """A button was clicked, or the engine supplied an omitted id."""
    EXPLICIT = auto()
    """The command was typed in full."""
    ALWAYS = IMPLICIT | EXPLICIT
    BATCH = auto()
    """One line names several entities. Declare this for every command that ends its entity."""


_KEEP_IT: Final = Text("Keep it")


@frozen
class Confirm:
    """The confirmation that precedes a command whose effect is hard to undo."""

    question: Text | None = None
    """It may be omitted for `ConfirmWhen.BATCH` alone, which lists the entities instead."""
    cancel_label: Text = _KEEP_IT
    """The label of the button that changes nothing."""
    when: ConfirmWhen = ConfirmWhen.IMPLICIT

    @property
    def ends_entity(self) -> bool:
        """Whether the command ends its entity. If so, an omitted id is never supplied silently beside a text."""
        return ConfirmWhen.BATCH in self.when


@dataclass_transform(kw_only_default=True, frozen_default=True)
class Command:
    """The base of all command declarations.

    A parameter that has the name of one of these attributes takes a trailing underscore: `title_`.

    Attributes:
        path: The canonical name, which buttons, forms, URLs and the API use.
        description: One line for lists of commands.
        title: The title of the form and the label in menus. Defaults to `description`.
        example: A line that works, for the help.
        aliases: Other paths that people may type, optionally with arguments: "comment kind:comment". Never listed.
        permission: The role that the caller needs.
        min_auth: The weakest credential that may execute it, whatever the caller's role. Writing, and writing as a
            coordinator, always need more than the default.
        scope: Whether it concerns a group.
        read_only: It changes nothing, and runs on a reading connection.
        long_running: It may take long, and runs in a transaction of its own instead of in a batch.
        form: The form that asks for its arguments.
        confirm: The confirmation that precedes it.
        entry_points: Where it is offered, besides buttons and its typed path.
    """

    path: ClassVar[str]
    description: ClassVar[Text]
    title: ClassVar[Text | None] = None
    example: ClassVar[str | Text] = ""
    aliases: ClassVar[tuple[str, ...]] = ()
    permission: ClassVar[Permission] = Permission.MEMBER
    min_auth: ClassVar[AuthLevel] = AuthLevel.READ_TOKEN
    scope: ClassVar[Scope] = Scope.GROUP
    read_only: ClassVar[bool] = False
    long_running: ClassVar[bool] = False
    form: ClassVar[FormSpec] = FormSpec()
    confirm: ClassVar[Confirm] = Confirm(when=ConfirmWhen.NEVER)
    entry_points: ClassVar[tuple[EntryPoint, ...]] = ()

    def __init_subclass__(cls) -> None:
        super().__init_subclass__()
        dataclass(frozen=True, kw_only=True)(cls)
        if hidden := vars(Command).keys() & {each.name for each in fields(cls)}:  # type: ignore[arg-type]
            raise TypeError(f"{cls.__name__} hides what each command has: {hidden}")

    @classmethod
    def list_entry_points(cls, kind: type[E]) -> list[E]:
        """Return the entry points of one type, in declared order."""
        return [entry for entry in cls.entry_points if isinstance(entry, kind)]

    @classmethod
    def find_entry_point(cls, kind: type[E]) -> E | None:
        """Return the first entry point of one type, or None if there is none."""
        return next(iter(cls.list_entry_points(kind)), None)

    @classmethod
    def get_slash_name(cls) -> str:
        """Return the name of its own slash command, or "" if it has none."""
        slash = cls.find_entry_point(Slash)
        return slash.name if slash else ""

    @classmethod
    def list_pages(cls) -> list[str]:
        """Return the addresses of its web pages, with the canonical one first."""
        return [page.address for page in cls.list_entry_points(Page)]

    @classmethod
    def find_menu_item(cls, menu: Menu) -> MenuItem | None:
        """Return its entry in a menu, or None if it has none there."""
        return next((item for item in cls.list_entry_points(MenuItem) if item.menu is menu), None)
