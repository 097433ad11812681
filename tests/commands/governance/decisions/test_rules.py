"""Determination rules: permitted designations, deadlines and appeal stages."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta

import pytest

from bot.models.charter_values import AppealStage
from commands.governance.decisions.rules import (
    ANSWER_WITHIN,
    OUTCOMES,
    Cause,
    answer_within,
    bodies,
    deadline,
    find_outcome,
    why_excluded,
)
from commands.polls.api.results import determination
from tests.support.table_cases import each_row

GNSO = (
    "full consensus",
    "consensus",
    "strong support but significant opposition",
    "divergence",
    "minority view",
)
W3C = ("unanimity", "consensus", "dissent")
IETF = ("rough consensus", "no rough consensus")


def weighed(
    favour: int | None = 0,
    against: int | None = 0,
    *,
    neutral: int = 0,
    seats: int = 10,
    assents: bool = False,
    standing: int = 0,
    overruled: int = 0,
    unanswered: int = 0,
) -> determination.Evidence:
    known = favour is not None and against is not None
    return determination.Evidence(
        in_favour=favour,
        against=against,
        seats=seats,
        voted=(favour or 0) + (against or 0) + neutral if known else 5,
        silent=seats - ((favour or 0) + (against or 0) + neutral if known else 5),
        assents=assents,
        open_objections=standing,
        overruled=overruled,
        unanswered=unanswered,
    )


def carried(among: tuple[str, ...], held: determination.Evidence) -> list[str]:
    """Return the designations that are consistent with the evidence."""
    return [designation for designation in among if why_excluded(designation, among, held) is None]


@each_row(
    ("designations", "evidence", "expected"),
    [
        (GNSO, weighed(8, 0), ["full consensus", "consensus"]),
        (GNSO, weighed(8, 1), ["consensus", "strong support but significant opposition", "divergence"]),
        (GNSO, weighed(8, 0, standing=1), GNSO[1:4]),
        (GNSO, weighed(8, 0, overruled=1), GNSO[1:4]),
        (GNSO, weighed(4, 4), ["divergence", "minority view"]),
        (GNSO, weighed(0, 5), ["divergence"]),
        (GNSO, weighed(0, 0), ["divergence"]),
        # Silence counts as agreement, and eight members were silent.
        (GNSO, weighed(1, 1, assents=True), GNSO[1:4]),
        (GNSO, weighed(0, 0, assents=True), ["full consensus", "consensus"]),
        # A hum has no votes for or against, so only an objection excludes a designation.
        (GNSO, weighed(None, None), GNSO),
        (GNSO, weighed(None, None, standing=1), GNSO[1:]),
        (W3C, weighed(10, 0), ["unanimity", "consensus"]),
        (W3C, weighed(9, 0, neutral=1), ["consensus"]),
        (W3C, weighed(9, 1, standing=1), ["dissent"]),
        (W3C, weighed(9, 1, overruled=1), ["dissent"]),
        # A vote against without a reason is not a sustained objection.
        (W3C, weighed(9, 1), ["consensus"]),
        (W3C, weighed(0, 0), []),
        (IETF, weighed(1, 9), IETF),
        (IETF, weighed(0, 0), IETF),  # The chair may cite support from elsewhere.
        # RFC 7282: all issues are addressed.
        (IETF, weighed(9, 1, standing=1), IETF),
        (IETF, weighed(9, 1, standing=1, unanswered=1), ["no rough consensus"]),
        (OUTCOMES, weighed(3, 4), ["rough consensus", "strong support", "no consensus"]),
        (("good enough", "not yet"), weighed(0, 9), ["good enough", "not yet"]),
    ],
)
def test_what_the_evidence_can_carry(
    designations: tuple[str, ...], evidence: determination.Evidence, expected: list[str]
) -> None:
    assert carried(designations, evidence) == list(expected)


def test_why_it_cannot() -> None:
    assert why_excluded("full consensus", GNSO, weighed(8, 1)) is Cause.OPPOSED
    assert why_excluded("unanimity", W3C, weighed(9, 0)) is Cause.NOT_ALL
    assert why_excluded("consensus", W3C, weighed(9, 1, standing=1)) is Cause.SUSTAINED
    assert why_excluded("consensus", GNSO, weighed(3, 4)) is Cause.FEW
    assert why_excluded("minority view", GNSO, weighed(4, 3)) is Cause.MOST


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("consensus", "consensus"),
        ("Full-Consensus", "full consensus"),
        ("strong_support", "strong support but significant opposition"),
        ("min", "minority view"),
        ("sugar", None),
        ("", None),
    ],
)
def test_a_designation_is_known_by_its_beginning(text: str, expected: str | None) -> None:
    assert find_outcome(text, GNSO) == expected


def test_what_could_be_two_is_none() -> None:
    assert find_outcome("no", ("no consensus", "not yet")) is None


def test_a_deadline_is_a_whole_minute_and_never_shorter() -> None:
    week, now = timedelta(days=7), datetime(2026, 12, 1, 9, 0, tzinfo=UTC)
    assert deadline(now, week) == now + week
    assert deadline(now + timedelta(seconds=1), week) == now + week + timedelta(minutes=1)


def test_the_first_step_of_a_ladder_answers_and_the_others_rule() -> None:
    chairs, director = AppealStage("the chairs", timedelta(days=3)), AppealStage("the area director")
    assert bodies((chairs, director)) == (director,)
    assert bodies((chairs,)) == bodies(()) == (AppealStage(""),)
    assert answer_within((chairs, director)) == timedelta(days=3)
    assert answer_within(()) == answer_within((director,)) == ANSWER_WITHIN
