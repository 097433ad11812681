"""A pasted list of people: lines that somebody typed, a table from a spreadsheet, or the *To* line of an e-mail.

The exports of two other tools are taken as they are: the memberships of Loomio, and the participants of OpenSlides.
"""

from __future__ import annotations

import csv
import io
import re
from collections.abc import Callable, Sequence
from contextlib import suppress
from itertools import takewhile
from typing import Final

from bot.addresses import QUOTES, mail_address
from bot.errors import CommandError
from bot.frozen import frozen
from bot.i18n import Code, Text, join_and
from bot.i18n.catalog import find_language, fold_text
from bot.i18n.input_words import compile_localized, matches_text, meanings, to_english_keywords
from bot.models.members import OFFERED_STAKEHOLDERS, ROLE_WORDS, Role
from bot.parse.table_columns import ADDRESS, STATUS, find_column, identify_columns, is_heading, is_inactive
from bot.rendering.role_labels import format_role

MOST_LINES = 2000
_LONGEST_LINE = 1000
_LONGEST_TO = 64_000
"""Characters of a line, and of one with many addresses."""
_LONGEST = {"name": 100, "stakeholder": 100, "region": 60, "affiliation": 100, "until": 60}
"""Characters of each value."""
_IN_ORDER = ("name", "stakeholder", "role", "region", "affiliation", "until")
"""What the values of a line mean where no heading says it."""
_MAX_TITLE_LINES: Final = 3
_SAMPLE_LINES: Final = 50
_OPENSLIDES: Final = {"admin": "coordinator", "staff": "facilitator", "default": "observer"}
"""Its usual groups. All others, such as its delegates, are members."""
_LOOMIO: Final = re.compile(r"(?i)group(?:.id)?.user(?:.id)?.user.name.user.email")
_PASSWORDS: Final = re.compile(r"(?i)(?:default|initial).password")
_BLANK: Final = " \t\r,;"
_NO: Final = ("0", "false", "no")
_YES: Final = ("1", "true", "yes")
_EACH: Final = re.compile(rf".*?{ADDRESS.pattern}|.+$")
"""The people in a value, where only blanks part them."""
_HAN: Final = re.compile(r"[\u3400-\u9fff]+")
"""Chinese names have the family name first, and no space."""
_TO: Final = r"\s*\b(?:{to}|{at}|cc|{bcc})\s*:\s*"

IsStakeholder = Callable[[str], bool]
"""Whether the group has such a stakeholder group."""


@frozen
class ListedPerson:
    """What a pasted list says of somebody."""

    who: str
    stakeholder: str = ""
    role: Role = Role.MEMBER
    region: str = ""
    affiliation: str = ""
    address: str = ""
    """Their e-mail address."""
    language: str = ""
    until: str = ""
    """The last day of their term, as it was written."""
    inactive: str = ""
    """Why the table excludes them, such as "deactivated". Empty if it does not."""


class PastedList:
    """`lines` have their numbers, as an editor counts; without the heading and empty ones. In one line, `|` parts
    them."""

    def __init__(self, pasted: str) -> None:
        self._pasted = pasted = pasted.removeprefix("\ufeff")
        rows = _of_loomio([*enumerate(pasted.split("\n" if "\n" in pasted else "|"), 1)])
        self.lines = [(number, line) for number, line in rows if line.strip(_BLANK)]
        self._separator = ""
        """Of a table with a heading."""
        self._columns: tuple[str, ...] = ()
        self.unused: tuple[str, ...] = ()
        """The headings of the columns that are ignored."""
        if (start := _find_heading(self.lines)) is not None:
            self._heading = self.lines[start][1]
            self._separator = _separator_of(self._heading)
            self.lines = _whole_rows(self.lines[start + 1 :], self._separator)
            heading, *cells = _split_rows([self._heading, *(line for _, line in self.lines[:MOST_LINES])])
            self._columns = identify_columns(heading, cells)
            self.unused = tuple(
                cell for cell, column in zip(heading, self._columns, strict=True) if cell and not column
            )

    @property
    def is_table(self) -> bool:
        """Whether it has a heading, or comes from a spreadsheet."""
        return bool(self._columns) or any("\t" in line for _, line in self.lines)

    def without_passwords(self) -> str:
        """The list as it may be kept. OpenSlides exports first passwords."""
        if "password" not in self._columns or not self.lines:
            # A table that has lost its lines or its heading cannot be taken apart.
            return "" if "password" in self._columns or _PASSWORDS.search(self._pasted) else self._pasted
        at = self._columns.index("password")
        kept = io.StringIO()
        writer = csv.writer(kept, delimiter=self._separator, lineterminator="\n")
        for _, line in self.lines:
            fields = _fields(line[:_LONGEST_TO], self._separator)
            moved = max(0, len(fields) - len(self._columns))  # By a separator too many.
            writer.writerow("" if at <= place <= at + moved else value for place, value in enumerate(fields))
        return f"{self._heading}\n{kept.getvalue()}"

    def people(self, line: str, is_stakeholder: IsStakeholder = lambda name: False) -> list[ListedPerson]:
        """Who stands in a line: one person, or several with an e-mail address each. Raises CommandError."""
        most = _LONGEST_LINE if line.count("@") < 2 else _LONGEST_TO
        fields = (
            _fields(compile_localized(_TO).sub("", line, count=1), self._separator)
            if len(line) <= most
            else []
        )
        if not fields or max(map(len, fields)) > _LONGEST_LINE:
            raise CommandError(Text("The line is longer than {most} characters.", most=_LONGEST_LINE))
        if self._columns:
            return [self._by_heading(fields, is_stakeholder)]
        # Outlook repeats the address as the display name: 'ana@example.org' <ana@example.org>.
        return [*dict.fromkeys(_by_order(each, is_stakeholder) for each in _apart(fields, is_stakeholder))]

    def _by_heading(self, fields: Sequence[str], is_stakeholder: IsStakeholder) -> ListedPerson:
        if any(fields[len(self._columns) :]):
            raise CommandError(Text("There are more than {most} values.", most=len(self._columns)))
        values = dict(zip(self._columns, fields, strict=False))
        name, address = _parted(values.pop("name", ""))
        address = _parted(values.pop("address", ""))[1] or address
        name = _join_name(values.get("first", ""), name, values.get("last", ""))
        name = name or values.get("nickname") or values.get("username", "")
        if inactive := self._find_exclusion(fields):
            return ListedPerson((name or address)[: _LONGEST["name"]], inactive=inactive)
        groups = [each.strip() for each in values.get("groups", "").split(",") if each.strip()]
        roles = [_OPENSLIDES.get(each.casefold(), "member") for each in groups]
        roles += ["coordinator"] if values.get("admin", "").casefold() in _YES else []
        values["role"] = values.get("role") or max(roles, key=lambda role: Role(role).rank, default="")
        named = (each for each in groups if each.casefold() not in _OPENSLIDES and is_stakeholder(each))
        values["stakeholder"] = values.get("stakeholder") or next(named, "")
        return _person(name, address, **{key: values.get(key, "") for key in (*_IN_ORDER[1:], "language")})

    def _find_exclusion(self, fields: Sequence[str]) -> str:
        heading = _fields(self._heading[:_LONGEST_LINE], self._separator)
        for label, column, value in zip(heading, self._columns, fields, strict=False):
            if column in (STATUS, "role", "active") and is_inactive(value):
                return value.casefold()
            if column == "active" and value.casefold() in _NO:
                return "deactivated"
            if column == "locked" and value.casefold() in _YES:
                return label.replace("_", " ").casefold()
        return ""


def _join_name(first: str, name: str, last: str) -> str:
    """Join the name columns. Beside only one of the others, "name" is the rest of the name, or all of it."""
    if first and last:
        return last + first if _HAN.fullmatch(last + first) else f"{first} {last}"
    is_whole = (first or last) in name.split()
    return name if is_whole else " ".join(filter(None, (first, name, last)))


Rows = list[tuple[int, str]]


def _of_loomio(rows: Rows) -> Rows:
    """Loomio exports all of a group in one file, with a table for each kind of thing. Only that of memberships is kept,
    without those in subgroups. Other lists stay as they are."""
    first = next((at for at, (_, line) in enumerate(rows) if _LOOMIO.match(line)), None)
    if first is None:
        return rows
    heading, *table = takewhile(lambda row: row[1].strip(_BLANK), rows[first:])
    groups = [_fields(line[:_LONGEST_LINE], _separator_of(heading[1]))[0] for _, line in table]
    return [heading, *(row for row, group in zip(table, groups, strict=True) if group == groups[0])]


def _whole_rows(rows: Rows, separator: str) -> Rows:
    """A value in quotes may have several lines, such as a comment."""
    whole: Rows = []
    is_open = False
    for number, line in rows:
        if is_open:
            whole[-1] = whole[-1][0], f"{whole[-1][1].rstrip()} {line}"
        else:
            whole.append((number, line))
        so_far = whole[-1][1]
        is_open = so_far.count('"') % 2 == 1 and f'{separator}"' in so_far and len(so_far) <= _LONGEST_LINE
    return whole


def _find_heading(rows: Rows) -> int | None:
    """Return the index of the heading, which may stand below a title. None: the list has no heading."""
    lines = [line for _, line in rows[:_SAMPLE_LINES]]
    found = None
    for index, line in enumerate(lines[: _MAX_TITLE_LINES + 1]):
        cells, *below = _split_rows(lines[index:])
        if "@" in line:
            break
        known = sum(bool(find_column(cell)) for cell in cells)
        # A list without a heading may begin with somebody who has no address.
        is_person = not known and any(map(_is_role_or_stakeholder, cells))
        if not is_person and is_heading(cells, below) and (index == 0 or len(cells) > 1):
            found = index
            if known > 1:
                break
    return found


def _is_role_or_stakeholder(cell: str) -> bool:
    return _is_role(cell) or any(fold_text(cell) in meanings(each.source) for each in OFFERED_STAKEHOLDERS)


def _split_rows(lines: Sequence[str]) -> list[list[str]]:
    """Split lines into cells, by the separator of the first."""
    separator = _separator_of(lines[0])
    return [_fields(line[:_LONGEST_LINE], separator) for line in lines]


def _separator_of(line: str) -> str:
    """Tabs part the values of a line, else semicolons, else commas, also those of other scripts."""
    return next((each for each in "\t;；؛,，、،" if each in line), ",")


def _fields(line: str, separator: str = "") -> list[str]:
    """Values may be in quotes, as in spreadsheets."""
    read = csv.reader(
        [line.strip("\r\n ")], delimiter=separator or _separator_of(line), skipinitialspace=True
    )
    return [field.strip() for field in next(read, [""])] or [""]


def _parted(field: str) -> tuple[str, str]:
    """Name and e-mail address: "Kaja Petersen <kaja@pano.example>". "Petersen, Kaja" is turned round. Raises
    CommandError."""
    found = ADDRESS.search(field)
    if found is None:
        return field, ""
    try:
        address = mail_address(found[1])
    except ValueError as odd:
        raise CommandError(Text("{address} is no e-mail address.", address=found[1])) from odd
    name = (field[: found.start()] + field[found.end() :]).strip(f" (){QUOTES}")
    last, comma, first = name.partition(",")
    return f"{first.strip()} {last}" if comma else name, address


def _apart(fields: Sequence[str], is_stakeholder: IsStakeholder) -> list[Sequence[str]]:
    """The values of each person. Several people in one line have an address each, and nothing behind it."""
    if sum(field.count("@") for field in fields) < 2:
        return [fields]
    pieces = [piece[0].strip() for field in fields for piece in _EACH.finditer(field)]
    people: list[Sequence[str]] = []
    start = 0
    for end, piece in enumerate(pieces, 1):
        if ADDRESS.search(piece):
            people.append(pieces[start:end])
            start = end
    if len(people) < 2:
        return [fields]
    if any(pieces[start:]) or any(len(each) > 2 or is_stakeholder(each[0]) for each in people):
        raise CommandError(Text("Each person needs a line, or a {bar} before the next.", bar=Code("|")))
    return people


def _by_order(fields: Sequence[str], is_stakeholder: IsStakeholder) -> ListedPerson:
    """Name or @mention, stakeholder group, role, region, organisation, until: all but the name may be left out. An
    e-mail address stands anywhere."""
    place = next((at for at, field in enumerate(fields) if "@" in field and ADDRESS.search(field)), None)
    values, address = [*fields], ""
    if place is not None:
        name, address = _parted(values.pop(place))
        if name and place == 1:  # "Petersen, Kaja <kaja@pano.example>"
            values[0] = f"{name} {values[0]}"
        elif name or (place == 0 and (not values or not values[0] or is_stakeholder(values[0]))):
            values.insert(place, name)
    if len(values) > len(_IN_ORDER):
        raise CommandError(Text("There are more than {most} values.", most=len(_IN_ORDER)))
    name, *others = values
    if others and not is_stakeholder(others[0]) and _is_role(others[0]):
        others.insert(0, "")
    return _person(name, address, **dict(zip(_IN_ORDER[1:], others, strict=False)))


def _person(name: str, address: str, *, role: str = "", language: str = "", **values: str) -> ListedPerson:
    """Who has only an address is called like it. Raises CommandError."""
    name = name or " ".join(re.split(r"[._]+", address.partition("@")[0])).title()
    if not name:
        raise CommandError(Text("There is no name."))
    for field, value in {"name": name, **values}.items():
        if len(value) > _LONGEST[field]:
            raise CommandError(
                Text("The {field} is longer than {most} characters.", field=Code(field), most=_LONGEST[field])
            )
    return ListedPerson(
        name, role=_role(role), address=address, language=find_language(language) or "", **values
    )


def _is_role(typed: str) -> bool:
    try:
        return bool(typed and _role(typed))
    except CommandError:
        return False


def _role(typed: str) -> Role:
    """By its name in any of our languages, or what else people call it."""
    called = typed.casefold() or Role.MEMBER.value
    for role in Role:
        if matches_text(called, format_role(role).source):
            return role
    for each in (called, *to_english_keywords(called)):
        if each in ROLE_WORDS or each in {*Role}:
            return ROLE_WORDS.get(each) or Role(each)
    roles = join_and(*map(format_role, Role))
    raise CommandError(Text("There is no role “{role}”, only {roles}.", role=typed, roles=roles))


def without_passwords(pasted: str) -> str:
    """What a draft may keep of a pasted list."""
    return PastedList(pasted).without_passwords()


def stakeholders_in(pasted: str) -> list[str]:
    """The stakeholder groups of those who are invited, each once: a group that begins with this list has them."""
    usual = {called for each in OFFERED_STAKEHOLDERS for called in meanings(each.source)}
    listed, named = PastedList(pasted), dict[str, str]()
    for _, line in listed.lines:
        with suppress(CommandError):  # Somebody is told of it when people are invited.
            for person in listed.people(line, lambda name: fold_text(name) in usual):
                if person.address and person.stakeholder:
                    named.setdefault(fold_text(person.stakeholder), person.stakeholder)
    return [*named.values()]
