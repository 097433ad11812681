"""Parameter types: how each field of a command is parsed, validated and shown in a form."""

from __future__ import annotations

from collections.abc import Callable
from enum import Enum, StrEnum
from typing import Any

from bot.addresses import AccountRef
from bot.dates import DayBoundary
from bot.frozen import frozen
from bot.i18n import Text
from bot.i18n.catalog import fold_text
from bot.i18n.input_words import meanings, normalize_input, to_english_keywords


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
