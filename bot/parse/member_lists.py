"""Parsing of pasted member lists: typed lines, a table from a spreadsheet, or the *To* line of an email.

Loomio's membership export and OpenSlides' participant export are accepted unchanged.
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
"""The limit in characters for a line with several addresses."""
_LONGEST = {"name": 100, "stakeholder": 100, "region": 60, "affiliation": 100, "until": 60}
"""In characters, by column."""
_IN_ORDER = ("name", "stakeholder", "role", "region", "affiliation", "until")
"""The columns of a list without a heading."""
_MAX_TITLE_LINES: Final = 3
_SAMPLE_LINES: Final = 50
_OPENSLIDES: Final = {"admin": "coordinator", "staff": "facilitator", "default": "observer"}
"""The roles for OpenSlides' default groups. People in any other group, such as delegates, become members."""
_LOOMIO: Final = re.compile(r"(?i)group(?:.id)?.user(?:.id)?.user.name.user.email")
_PASSWORDS: Final = re.compile(r"(?i)(?:default|initial).password")
_BLANK: Final = " \t\r,;"
_NO: Final = ("0", "false", "no")
_YES: Final = ("1", "true", "yes")
_EACH: Final = re.compile(rf".*?{ADDRESS.pattern}|.+$")
"""One person in a cell in which only spaces separate people."""
_HAN: Final = re.compile(r"[\u3400-\u9fff]+")
"""Chinese names have the family name first, and no space."""
_TO: Final = r"\s*\b(?:{to}|{at}|cc|{bcc})\s*:\s*"

IsStakeholder = Callable[[str], bool]
"""A test of whether the group has a stakeholder group of a given name."""


@frozen
class ListedPerson:
    """One person's details from a pasted list."""

    who: str
    """A name or an @mention."""
    stakeholder: str = ""
    role: Role = Role.MEMBER
    region: str = ""
    affiliation: str = ""
    address: str = ""
    language: str = ""
    until: str = ""
    """The last day of their term of office, unparsed."""
    inactive: str = ""
    """Why the table excludes them, such as "deactivated". Empty if it does not."""


class PastedList:
    """A pasted list of people, with or without a heading. In a single line, `|` separates the rows."""

    def __init__(self, pasted: str) -> None:
        self._pasted = pasted = pasted.removeprefix("\ufeff")
        rows = _of_loomio([*enumerate(pasted.split("\n" if "\n" in pasted else "|"), 1)])
        self.lines = [(number, line) for number, line in rows if line.strip(_BLANK)]
        """The non-empty rows below the heading, each with its line number from 1."""
        self._separator = ""
        """The cell separator of a table with a heading."""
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
        """Whether the list has a heading or comes from a spreadsheet."""
        return bool(self._columns) or any("\t" in line for _, line in self.lines)

    def without_passwords(self) -> str:
        """Return the list with its password column blanked. OpenSlides exports initial passwords."""
        if "password" not in self._columns or not self.lines:
            # Without its rows or heading, a table's passwords cannot be located.
            return "" if "password" in self._columns or _PASSWORDS.search(self._pasted) else self._pasted
        password_index = self._columns.index("password")
        output = io.StringIO()
        writer = csv.writer(output, delimiter=self._separator, lineterminator="\n")
        for _, line in self.lines:
            fields = _fields(line[:_LONGEST_TO], self._separator)
            # A stray separator shifts the password to the right.
            extra_cells = max(0, len(fields) - len(self._columns))
            writer.writerow(
                "" if password_index <= index <= password_index + extra_cells else value
                for index, value in enumerate(fields)
            )
        return f"{self._heading}\n{output.getvalue()}"

    def people(self, line: str, is_stakeholder: IsStakeholder = lambda name: False) -> list[ListedPerson]:
        """Parse a row, which holds one person, or several with an email address each.

        Raises:
            CommandError: The row is too long, or has too many or invalid values.
        """
        max_length = _LONGEST_LINE if line.count("@") < 2 else _LONGEST_TO
        fields = (
            _fields(compile_localized(_TO).sub("", line, count=1), self._separator)
            if len(line) <= max_length
            else []
        )
        if not fields or max(map(len, fields)) > _LONGEST_LINE:
            raise CommandError(Text("The line is longer than {most} characters.", most=_LONGEST_LINE))
        if self._columns:
            return [self._by_heading(fields, is_stakeholder)]
        # Outlook repeats the address as the display name: 'ana@example.org' <ana@example.org>.
        return [
            *dict.fromkeys(_by_order(values, is_stakeholder) for values in _apart(fields, is_stakeholder))
        ]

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
        groups = [group.strip() for group in values.get("groups", "").split(",") if group.strip()]
        roles = [_OPENSLIDES.get(group.casefold(), "member") for group in groups]
        roles += ["coordinator"] if values.get("admin", "").casefold() in _YES else []
        values["role"] = values.get("role") or max(roles, key=lambda role: Role(role).rank, default="")
        stakeholders = (
            group for group in groups if group.casefold() not in _OPENSLIDES and is_stakeholder(group)
        )
        values["stakeholder"] = values.get("stakeholder") or next(stakeholders, "")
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
    """Reduce a Loomio export to the memberships of its main group. Other lists are returned unchanged.

    Loomio exports a group as one file, with a table for each type of entity.
    """
    first = next((index for index, (_, line) in enumerate(rows) if _LOOMIO.match(line)), None)
    if first is None:
        return rows
    heading, *table = takewhile(lambda row: row[1].strip(_BLANK), rows[first:])
    groups = [_fields(line[:_LONGEST_LINE], _separator_of(heading[1]))[0] for _, line in table]
    return [heading, *(row for row, group in zip(table, groups, strict=True) if group == groups[0])]


def _whole_rows(rows: Rows, separator: str) -> Rows:
    """Join the lines of a row in which a quoted cell, such as a comment, contains line breaks."""
    joined: Rows = []
    is_open = False
    for number, line in rows:
        if is_open:
            joined[-1] = joined[-1][0], f"{joined[-1][1].rstrip()} {line}"
        else:
            joined.append((number, line))
        row = joined[-1][1]
        is_open = row.count('"') % 2 == 1 and f'{separator}"' in row and len(row) <= _LONGEST_LINE
    return joined


def _find_heading(rows: Rows) -> int | None:
    """Return the index of the heading, which may follow a title, or None if the list has none."""
    lines = [line for _, line in rows[:_SAMPLE_LINES]]
    heading_index = None
    for index, line in enumerate(lines[: _MAX_TITLE_LINES + 1]):
        cells, *below = _split_rows(lines[index:])
        if "@" in line:
            break
        known_count = sum(bool(find_column(cell)) for cell in cells)
        # A list without a heading may begin with somebody who has no address.
        is_person = not known_count and any(map(_is_role_or_stakeholder, cells))
        if not is_person and is_heading(cells, below) and (index == 0 or len(cells) > 1):
            heading_index = index
            if known_count > 1:
                break
    return heading_index


def _is_role_or_stakeholder(cell: str) -> bool:
    return _is_role(cell) or any(
        fold_text(cell) in meanings(stakeholder.source) for stakeholder in OFFERED_STAKEHOLDERS
    )


def _split_rows(lines: Sequence[str]) -> list[list[str]]:
    """Split lines into cells, by the separator of the first."""
    separator = _separator_of(lines[0])
    return [_fields(line[:_LONGEST_LINE], separator) for line in lines]


def _separator_of(line: str) -> str:
    """Return a line's cell separator: a tab, else a semicolon, else a comma, including those of other scripts."""
    return next((separator for separator in "\t;；؛,，、،" if separator in line), ",")


def _fields(line: str, separator: str = "") -> list[str]:
    """Split a line into cells, which may be quoted as in CSV."""
    rows = csv.reader(
        [line.strip("\r\n ")], delimiter=separator or _separator_of(line), skipinitialspace=True
    )
    return [field.strip() for field in next(rows, [""])] or [""]


def _parted(field: str) -> tuple[str, str]:
    """Split "Kaja Petersen <kaja@pano.example>" into name and address. "Petersen, Kaja" is reordered.

    Raises:
        CommandError: The address is malformed.
    """
    match = ADDRESS.search(field)
    if match is None:
        return field, ""
    try:
        address = mail_address(match[1])
    except ValueError as error:
        raise CommandError(Text("{address} is no e-mail address.", address=match[1])) from error
    name = (field[: match.start()] + field[match.end() :]).strip(f" (){QUOTES}")
    last, comma, first = name.partition(",")
    return f"{first.strip()} {last}" if comma else name, address


def _apart(fields: Sequence[str], is_stakeholder: IsStakeholder) -> list[Sequence[str]]:
    """Group the cells of a row by person. Several people in one row must each end with an address."""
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
    if any(pieces[start:]) or any(len(values) > 2 or is_stakeholder(values[0]) for values in people):
        raise CommandError(Text("Each person needs a line, or a {bar} before the next.", bar=Code("|")))
    return people


def _by_order(fields: Sequence[str], is_stakeholder: IsStakeholder) -> ListedPerson:
    """Parse cells in the order of `_DEFAULT_COLUMNS`. Only the name is required, and an address may be anywhere."""
    email_index = next(
        (index for index, field in enumerate(fields) if "@" in field and ADDRESS.search(field)), None
    )
    values, address = [*fields], ""
    if email_index is not None:
        name, address = _parted(values.pop(email_index))
        if name and email_index == 1:  # "Petersen, Kaja <kaja@pano.example>"
            values[0] = f"{name} {values[0]}"
        elif name or (email_index == 0 and (not values or not values[0] or is_stakeholder(values[0]))):
            values.insert(email_index, name)
    if len(values) > len(_IN_ORDER):
        raise CommandError(Text("There are more than {most} values.", most=len(_IN_ORDER)))
    name, *others = values
    if others and not is_stakeholder(others[0]) and _is_role(others[0]):
        others.insert(0, "")
    return _person(name, address, **dict(zip(_IN_ORDER[1:], others, strict=False)))


def _person(name: str, address: str, *, role: str = "", language: str = "", **values: str) -> ListedPerson:
    """Validate a person's values. A missing name is derived from the email address.

    Raises:
        CommandError: There is no name, a value is too long, or the role is unknown.
    """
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
    """Parse a role's name in any supported language, or one of its aliases. The default is member."""
    name = typed.casefold() or Role.MEMBER.value
    for role in Role:
        if matches_text(name, format_role(role).source):
            return role
    for word in (name, *to_english_keywords(name)):
        if word in ROLE_WORDS or word in {*Role}:
            return ROLE_WORDS.get(word) or Role(word)
    roles = join_and(*map(format_role, Role))
    raise CommandError(Text("There is no role “{role}”, only {roles}.", role=typed, roles=roles))


def without_passwords(pasted: str) -> str:
    """Return a pasted list without passwords, so that it can be stored in a draft."""
    return PastedList(pasted).without_passwords()


def stakeholders_in(pasted: str) -> list[str]:
    """List the distinct stakeholder groups of the people with an email address, for creating a group."""
    offered = {
        translation for stakeholder in OFFERED_STAKEHOLDERS for translation in meanings(stakeholder.source)
    }
    member_list, stakeholders = PastedList(pasted), dict[str, str]()
    for _, line in member_list.lines:
        with suppress(CommandError):  # Invalid rows are reported when the invitations are sent.
            for person in member_list.people(line, lambda name: fold_text(name) in offered):
                if person.address and person.stakeholder:
                    stakeholders.setdefault(fold_text(person.stakeholder), person.stakeholder)
    return [*stakeholders.values()]
