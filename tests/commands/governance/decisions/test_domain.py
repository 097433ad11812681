"""Determination rules: permitted designations, deadlines and appeal stages."""

from datetime import UTC, datetime, timedelta

import pytest

from bot.domain.charter_values import DEFAULT_DETERMINATION_AND_APPEAL_TIME_LIMIT, AppealStage
from commands.governance.decisions.domain.outcomes import (
    DEFAULT_DESIGNATIONS,
    DesignationRuledOutMessages,
    compute_deadline,
    find_designation_by_name,
    find_designation_exclusion_reason,
    get_challenge_response_period,
    list_appeal_stages,
)
from commands.polls.domain.consensus import ConsensusEvidence

GNSO = (
    "full consensus",
    "consensus",
    "strong support but significant opposition",
    "divergence",
    "minority view",
)
W3C = ("unanimity", "consensus", "dissent")
IETF = ("rough consensus", "no rough consensus")


def make_evidence(
    in_favor: int | None = 0,
    against: int | None = 0,
    *,
    neutral: int = 0,
    seats: int = 10,
    assents: bool = False,
    open_objections: int = 0,
    overruled: int = 0,
    unanswered: int = 0,
) -> ConsensusEvidence:
    known = in_favor is not None and against is not None
    return ConsensusEvidence(
        in_favor_count=in_favor,
        against_count=against,
        eligible_count=seats,
        voted_count=(in_favor or 0) + (against or 0) + neutral if known else 5,
        silent_count=seats - ((in_favor or 0) + (against or 0) + neutral if known else 5),
        silence_is_consent=assents,
        open_objection_count=open_objections,
        overruled_objection_count=overruled,
        unanswered_objection_count=unanswered,
    )


def list_permitted_designations(designations: tuple[str, ...], evidence: ConsensusEvidence) -> list[str]:
    """Return the designations that are consistent with the evidence."""
    return [
        designation
        for designation in designations
        if find_designation_exclusion_reason(designation, designations, evidence) is None
    ]


@pytest.mark.parametrize(
    ("designations", "evidence", "expected"),
    [
        (GNSO, make_evidence(8, 0), ["full consensus", "consensus"]),
        (GNSO, make_evidence(8, 1), ["consensus", "strong support but significant opposition", "divergence"]),
        (GNSO, make_evidence(8, 0, open_objections=1), GNSO[1:4]),
        (GNSO, make_evidence(8, 0, overruled=1), GNSO[1:4]),
        (GNSO, make_evidence(4, 4), ["divergence", "minority view"]),
        (GNSO, make_evidence(0, 5), ["divergence"]),
        (GNSO, make_evidence(0, 0), ["divergence"]),
        # Silence counts as agreement, and eight members were silent.
        (GNSO, make_evidence(1, 1, assents=True), GNSO[1:4]),
        (GNSO, make_evidence(0, 0, assents=True), ["full consensus", "consensus"]),
        # A poll with options has no votes for or against, so only an objection excludes a designation.
        (GNSO, make_evidence(None, None), GNSO),
        (GNSO, make_evidence(None, None, open_objections=1), GNSO[1:]),
        (W3C, make_evidence(10, 0), ["unanimity", "consensus"]),
        (W3C, make_evidence(9, 0, neutral=1), ["consensus"]),
        (W3C, make_evidence(9, 1, open_objections=1), ["dissent"]),
        (W3C, make_evidence(9, 1, overruled=1), ["dissent"]),
        # A vote against without a reason is not a sustained objection.
        (W3C, make_evidence(9, 1), ["consensus"]),
        (W3C, make_evidence(0, 0), []),
        (IETF, make_evidence(1, 9), IETF),
        (IETF, make_evidence(0, 0), IETF),  # The chair may cite support from elsewhere.
        # RFC 7282: all issues are addressed.
        (IETF, make_evidence(9, 1, open_objections=1), IETF),
        (IETF, make_evidence(9, 1, open_objections=1, unanswered=1), ["no rough consensus"]),
        (DEFAULT_DESIGNATIONS, make_evidence(3, 4), ["rough consensus", "strong support", "no consensus"]),
        (("good enough", "not yet"), make_evidence(0, 9), ["good enough", "not yet"]),
    ],
)
def test_evidence_limits_the_permitted_designations(
    designations: tuple[str, ...], evidence: ConsensusEvidence, expected: list[str]
) -> None:
    assert list_permitted_designations(designations, evidence) == list(expected)


def test_excluded_designation_has_a_cause() -> None:
    assert (
        find_designation_exclusion_reason("full consensus", GNSO, make_evidence(8, 1))
        is DesignationRuledOutMessages.OPPOSED
    )
    assert (
        find_designation_exclusion_reason("unanimity", W3C, make_evidence(9, 0))
        is DesignationRuledOutMessages.NOT_UNANIMOUS
    )
    assert (
        find_designation_exclusion_reason("consensus", W3C, make_evidence(9, 1, open_objections=1))
        is DesignationRuledOutMessages.OBJECTION_SUSTAINED
    )
    assert (
        find_designation_exclusion_reason("consensus", GNSO, make_evidence(3, 4))
        is DesignationRuledOutMessages.NO_MAJORITY
    )
    assert (
        find_designation_exclusion_reason("minority view", GNSO, make_evidence(4, 3))
        is DesignationRuledOutMessages.MAJORITY
    )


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
def test_designation_is_matched_by_prefix(text: str, expected: str | None) -> None:
    assert find_designation_by_name(text, GNSO) == expected


def test_ambiguous_prefix_matches_nothing() -> None:
    assert find_designation_by_name("no", ("no consensus", "not yet")) is None


def test_deadline_is_rounded_up_to_a_whole_minute() -> None:
    week, now = timedelta(days=7), datetime(2026, 12, 1, 9, 0, tzinfo=UTC)
    assert compute_deadline(now, week) == now + week
    assert compute_deadline(now + timedelta(seconds=1), week) == now + week + timedelta(minutes=1)


def test_first_appeal_stage_responds_and_later_stages_decide() -> None:
    chairs, director = AppealStage("the chairs", timedelta(days=3)), AppealStage("the area director")
    assert list_appeal_stages((chairs, director)) == (director,)
    assert list_appeal_stages((chairs,)) == list_appeal_stages(()) == (AppealStage(""),)
    assert get_challenge_response_period((chairs, director)) == timedelta(days=3)
    assert (
        get_challenge_response_period(())
        == get_challenge_response_period((director,))
        == DEFAULT_DETERMINATION_AND_APPEAL_TIME_LIMIT
    )
