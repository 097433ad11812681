"""Publicly verifiable random selection (RFC 3797)."""

from __future__ import annotations

from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.domain.random_draw import (
    MAX_POOL_SIZE,
    compute_required_entropy_bits,
    draw_picks,
    draw_random_order,
    make_draw_key,
    normalize_source_numbers,
    parse_pool,
)
from bot.errors import CommandError
from tests.support.samples.poll_cases import load_examples
from tests.support.samples.tally_cases import format_error


def test_draw_reproduces_published_results() -> None:
    cases: list[dict[str, Any]] = load_examples("draws")
    assert len(cases) == 2
    for case in cases:
        key = make_draw_key(" ".join(source) for source in case["sources"])
        assert key == case["key"]
        picks = draw_picks(key, case["pool"], len(case["rows"]))
        assert [(pick.index, pick.md5, pick.divisor, pick.selected) for pick in picks] == [
            (row["index"], row["md5"], row["div"], row["selected"]) for row in case["rows"]
        ]


@pytest.mark.parametrize(
    ("text", "canonical"),
    [
        ("9319", "9319./"),
        ("08285182", "8285182./"),  # leading zero
        ("2 5 12 8 10", "2.5.8.10.12./"),
        ("2,5, 12,8,10", "2.5.8.10.12./"),
        ("9,18,26,34,41,45", "9.18.26.34.41.45./"),
        ("10 9", "9.10./"),  # sorted numerically
        ("0", "0./"),
        ("0.0", "0./"),
        ("7.0", "7./"),
        ("013.", "13./"),
        (".420", "0.42/"),
        ("1.5 1.25", "1.251.5/"),
        ("7 7", "7.7./"),
    ],
)
def test_source_is_canonicalized(text: str, canonical: str) -> None:
    assert normalize_source_numbers(text) == canonical


@pytest.mark.parametrize(
    "text", ["", " ", "twelve", "1 x", "-3", "1e3", "3/2", "٣", "1,2,x", "1" * 50, "nan", "1 " * 2000]
)
def test_invalid_source_is_rejected(text: str) -> None:
    with pytest.raises(CommandError):
        normalize_source_numbers(text)


@pytest.mark.parametrize("text", ["90,193,202", "1,000"])
def test_ambiguous_comma_in_a_source_is_rejected(text: str) -> None:
    with pytest.raises(CommandError) as raised:
        normalize_source_numbers(text)
    assert "one number or several" in str(raised.value)


def test_required_entropy_matches_the_rfc() -> None:
    """Compare with the table in section 3.3, for ten selections."""
    table = {20: 18, 25: 22, 30: 25, 35: 28, 40: 30, 50: 34, 60: 37, 75: 40, 100: 44, 120: 47}
    assert {pool: compute_required_entropy_bits(pool, 10) for pool in table} == table
    assert compute_required_entropy_bits(5, 5) == 0


@given(st.integers(1, 60), st.integers(0, 60), st.lists(st.integers(0, 999), min_size=1, max_size=4))
def test_nobody_is_drawn_twice(pool: int, picks: int, numbers: list[int]) -> None:
    key = make_draw_key(map(str, numbers))
    if picks > pool:
        with pytest.raises(ValueError, match="of"):
            draw_picks(key, pool, picks)
        return
    drawn = [pick.selected for pick in draw_picks(key, pool, picks)]
    assert len(set(drawn)) == picks
    assert set(drawn) <= set(range(1, pool + 1))


@given(st.integers(1, 40), st.integers(1, 40))
def test_the_first_picks_do_not_depend_on_how_many_follow(pool: int, picks: int) -> None:
    order = draw_random_order(("4 8 15", "16"), pool)
    assert sorted(order) == list(range(1, pool + 1))
    few = draw_picks(make_draw_key(("15 8 4", "016")), pool, min(picks, pool))
    assert tuple(pick.selected for pick in few) == order[: len(few)]


def test_order_of_sources_affects_the_draw() -> None:
    assert draw_random_order(("1", "2"), 30) != draw_random_order(("2", "1"), 30)


def test_pool_is_parsed_and_validated() -> None:
    assert parse_pool("Ana\r\n\n  Ben  Okri \nÇelik") == ("Ana", "Ben Okri", "Çelik")
    with pytest.raises(CommandError, match="names"):
        parse_pool("\n \n")
    with pytest.raises(ValueError, match="of"):
        draw_picks("1./", MAX_POOL_SIZE + 1, 1)


def test_duplicate_name_in_a_pool_is_rejected() -> None:
    with pytest.raises(CommandError) as raised:
        parse_pool("Ana\nBen\nAna\n")
    assert format_error(raised.value) == (
        "Line 3: Ana already appears on line 1. Make the two names distinct, or remove one."
    )
