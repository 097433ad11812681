"""Membership and group rules that need no database."""

from __future__ import annotations

from contextlib import suppress
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from itertools import pairwise

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.errors import CommandError
from bot.models.members import Role
from bot.parse.member_lists import ListedPerson, PastedList
from commands.general.groups import rules as group_rules
from commands.general.groups.rules import Plan, address_of, is_address
from commands.general.members import rules
from commands.general.members.rules import Span, fitting, taken_back, united, without
from storage.db.normalize import normalize_name
from storage.groups.groups import StakeholderGroup

NOON = datetime(2026, 12, 1, 12, 0, tzinfo=UTC)


# Joining


@pytest.mark.parametrize(
    ("days", "days_left"), [(None, None), (0, 90), (1, 89), (89, 1), (90, None), (91, None)]
)
def test_one_stays_90_days_after_a_change(days: int | None, days_left: int | None) -> None:
    moved_at = None if days is None else NOON - timedelta(days=days)
    again = rules.moves_again(moved_at, NOON)
    assert again == (None if days_left is None else NOON + timedelta(days=days_left))


def test_a_second_less_than_90_days_is_too_soon() -> None:
    assert rules.moves_again(NOON - timedelta(days=90) + timedelta(seconds=1), NOON) is not None


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("government", [0]),
        ("gov", [0]),
        ("civil", [1, 2]),
        ("civil society", [1]),
        ("civil society abroad", [2]),
        ("society", []),
        ("", []),
    ],
)
def test_the_beginning_of_a_name_is_enough_where_only_one_begins_so(text: str, expected: list[int]) -> None:
    assert fitting(text, ["government", "civil society", "civil society abroad"]) == expected


# Absences


def hour(n: int) -> datetime:
    return NOON + timedelta(hours=n)


def span(since: int, until: int) -> Span:
    return hour(since), hour(until)


def hours_of(spans: list[Span]) -> set[datetime]:
    return {
        since + timedelta(hours=n)
        for since, until in spans
        for n in range(int((until - since).total_seconds() // 3600))
    }


spans = st.tuples(st.integers(0, 60), st.integers(1, 20)).map(lambda pair: span(pair[0], pair[0] + pair[1]))


@given(st.lists(spans, max_size=12))
def test_absences_unite_to_spans_that_lie_apart(declared: list[Span]) -> None:
    merged: list[Span] = []
    for absence in declared:
        merged = united(merged, absence)
    assert hours_of(merged) == hours_of(declared)
    assert all(first[1] < second[0] for first, second in pairwise(merged))


@given(st.lists(spans, max_size=8), spans)
def test_taking_back_leaves_all_else(declared: list[Span], withdrawn: Span) -> None:
    merged: list[Span] = []
    for absence in declared:
        merged = united(merged, absence)
    rest = without(merged, withdrawn)
    assert hours_of(rest) == hours_of(merged) - hours_of([withdrawn])
    assert all(since < until for since, until in rest)


def test_absences_that_touch_become_one() -> None:
    assert united([span(0, 2)], span(2, 3)) == [span(0, 3)]


def test_taking_back_a_last_day_takes_its_last_minute_too() -> None:
    until = datetime(2026, 12, 7, 23, 59, tzinfo=UTC)
    assert taken_back((NOON, until), "UTC") == (NOON, until + timedelta(minutes=1))
    assert taken_back((NOON, hour(3)), "UTC") == (NOON, hour(3))


# Pasted lists


@pytest.mark.parametrize(
    "pasted",
    [
        "@ana, government\nBen Okri, civil society, facilitator, Africa, ACME",
        "@ana; government\nBen Okri; civil society; facilitator; Africa; ACME",
        "@ana\tgovernment\nBen Okri\tcivil society\tfacilitator\tAfrica\tACME",
        "@ana, government | Ben Okri, civil society, facilitator, Africa, ACME",
        '"@ana", "government"\n"Ben Okri", civil society, FACILITATOR, Africa, "ACME"',
    ],
)
def test_a_pasted_list_is_read_however_it_is_separated(pasted: str) -> None:
    assert read(pasted) == [
        ListedPerson("@ana", "government"),
        ListedPerson("Ben Okri", "civil society", Role.FACILITATOR, "Africa", "ACME"),
    ]


def read(pasted: str) -> list[ListedPerson]:
    """Parse a list for a group whose only stakeholder group is civil society."""
    member_list = PastedList(pasted)
    return [
        person
        for _, line in member_list.lines
        for person in member_list.people(line, lambda name: name == "civil society")
    ]


KAJA = ListedPerson("Kaja Petersen", "civil society", address="kaja@pano.example")
HLA = ListedPerson("Hla", address="hla@gov.example")


@pytest.mark.parametrize(
    ("pasted", "people"),
    [
        ("Kaja Petersen <kaja@pano.example>, civil society", [KAJA]),
        ("Kaja Petersen, kaja@pano.example, civil society", [KAJA]),
        ("kaja@pano.example, Kaja Petersen, civil society", [KAJA]),
        ("Petersen, Kaja <kaja@pano.example>, civil society", [KAJA]),
        ("kaja.petersen@pano.example, civil society", [replace(KAJA, address="kaja.petersen@pano.example")]),
        ("kaja@pano.example\tcivil society\tfacilitator", [replace(KAJA, who="Kaja", role=Role.FACILITATOR)]),
        ("To: Kaja Petersen <kaja@pano.example>, hla@gov.example", [replace(KAJA, stakeholder=""), HLA]),
        ('"Petersen, Kaja" <kaja@pano.example>; <hla@gov.example>;', [replace(KAJA, stakeholder=""), HLA]),
        ("Petersen, Kaja <kaja@pano.example>, hla@gov.example", [replace(KAJA, stakeholder=""), HLA]),
        ("hla@gov.example kaja@pano.example", [HLA, replace(KAJA, who="Kaja", stakeholder="")]),
        (
            "Mail;Phone;Last name;First name;Language\nkaja@pano.example;12;Petersen;Kaja;french",
            [replace(KAJA, stakeholder="", language="fr")],
        ),
        ("Role,Stakeholder,E-mail\n,civil society,kaja@pano.example", [replace(KAJA, who="Kaja")]),
        ("E-mail\nhla@gov.example", [HLA]),
        ("'hla@gov.example'", [HLA]),
        ("“hla@gov.example”", [HLA]),
        ("« hla@gov.example »", [HLA]),
        ('Hla <"hla@gov.example">', [HLA]),
        ("'hla@gov.example' <hla@gov.example>", [HLA]),
        ("<mailto:hla@gov.example>", [HLA]),
        ("'mailto:hla@gov.example'", [HLA]),
        ("‘Kaja Petersen’ <'kaja@pano.example'>, civil society", [KAJA]),
        ("o'neill@gov.example", [ListedPerson("O'Neill", address="o'neill@gov.example")]),
    ],
)
def test_e_mail_addresses_are_understood_however_they_are_written(
    pasted: str, people: list[ListedPerson]
) -> None:
    assert read(pasted) == people


def test_headings_and_empty_lines_are_left_out_and_lines_keep_their_numbers() -> None:
    member_list = PastedList("Name,Stakeholder group,Role\n\nana,government\n\nben,\n")
    assert member_list.lines == [(3, "ana,government"), (5, "ben,")]
    assert member_list.people("ben,") == [ListedPerson("ben")], "a stakeholder group may follow later"


def test_a_spreadsheet_quotes_commas() -> None:
    assert read('"Okri, Ben", government') == [ListedPerson("Okri, Ben", "government")]


@pytest.mark.parametrize(
    "line",
    [
        ", government",
        "ana, government, boss",
        "ana, government, member, Africa, ACME, 2028-12-31, more",
        "a" * 101 + ", government",
        "ana, " + "g" * 101,
        "ana, government, member, " + "r" * 61,
        "ana, government, member, Africa, " + "a" * 101,
        "a" * 200_000,
        "kaja@pano, government",
        "kaja..petersen@pano.example",
        ".kaja@pano.example",
        "kaja@-pano.example",
        "kaja@@pano.example",
        "kaja@pano.example@gov.example",
        "kaja@ pano.example",
        "kaja@pano.example, civil society, hla@gov.example, government",
    ],
)
def test_a_faulty_line_is_refused(line: str) -> None:
    with pytest.raises(CommandError):
        read(line)


@given(st.text(st.characters(exclude_characters="\r"), max_size=400))
def test_whatever_is_pasted_gives_lines_or_refusals(pasted: str) -> None:
    member_list = PastedList(pasted)
    for _, line in member_list.lines:
        with suppress(CommandError):
            assert all(person.who for person in member_list.people(line))


# The list of stakeholder groups

GOVERNMENT = StakeholderGroup(1, "Government", "government", closed=False, seats=3)
CIVIL = StakeholderGroup(2, "Civil society", "civil society", closed=False, seats=0)
OLD = StakeholderGroup(3, "Press", "press", closed=True, seats=0)
STANDING = (GOVERNMENT, CIVIL, OLD)


def plan(*requested: str) -> Plan:
    return group_rules.plan(STANDING, requested, normalize_name, 20)


@pytest.mark.parametrize(
    ("requested", "names", "dropped"),
    [
        (("government", "Civil society"), ["government", "Civil society"], []),
        (("Government", "Academia"), ["Government", "Academia"], ["Civil society"]),
        (("Government > States",), ["States"], ["Civil society"]),
        (("Press", "Government"), ["Press", "Government"], ["Civil society"]),
        (("government > GOVERNMENT",), ["GOVERNMENT"], ["Civil society"]),
    ],
)
def test_a_new_list_replaces_the_old(
    requested: tuple[str, ...], names: list[str], dropped: list[str]
) -> None:
    planned = plan(*requested)
    assert not planned.faults
    assert [stakeholder.name for stakeholder in planned.placed] == names
    assert [stakeholder.name for stakeholder in planned.dropped] == dropped


@pytest.mark.parametrize(
    "requested",
    [
        (),
        ("Academia",),  # Government has three members.
        ("Government", "GOVERNMENT"),
        ("Government", "a" * 21),
        ("Government", "Media > Press"),
        ("Government > Civil society",),
        ("Government > ",),
        ("> States", "Government"),
        ("Government > States > Nations",),
    ],
)
def test_a_list_that_would_lose_or_confuse_somebody_is_refused(requested: tuple[str, ...]) -> None:
    assert plan(*requested).faults


# Group creation


def test_an_address_on_the_web_is_made_from_the_name() -> None:
    assert address_of("Réseau d’Été: WG 2") == "reseau-d-ete-wg-2"
    assert is_address(address_of("Harmattan"))
    assert not any(map(is_address, ("", "a", "inbox", "-tea", "Tea", "x" * 41)))
