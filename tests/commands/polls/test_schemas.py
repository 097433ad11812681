"""The figures that pages derive from the read models of polls."""

import pytest

from commands.polls.schemas import ChoiceTotal, Count, GroupResult, Result, Round, RoundEntry, Side


def make_round(votes: dict[str, float], *, excluded: str | None = None, quota: float | None = None) -> Round:
    entries = [
        RoundEntry(option=option, votes=total, is_elected=False, is_excluded=option == excluded)
        for option, total in votes.items()
    ]
    return Round(number=1, action="exclusion", transferred=[], quota=quota, exhausted_votes=0, entries=entries)


def make_count(*rounds: Round) -> Count:
    return Count(rounds=list(rounds), pairs=[], file=None)


def test_option_gains_transferred_votes_but_not_by_giving_up_its_surplus() -> None:
    count = make_count(make_round({"#1": 3}), make_round({"#1": 5.5}), make_round({"#1": 4}))
    assert [progress.gain for progress in count.list_progress("#1")] == [0, 2.5, 0]


@pytest.mark.parametrize(("excluded", "expected"), [("#2", [True, False, False]), (None, [False, True, False])])
def test_exclusion_is_shown_in_one_round(excluded: str | None, expected: list[bool]) -> None:
    count = make_count(make_round({"#1": 3, "#2": 1}, excluded=excluded), make_round({"#1": 4}), make_round({"#1": 4}))
    assert [progress.is_excluded for progress in count.list_progress("#2")] == expected


@pytest.mark.parametrize(("quota", "scale"), [(None, 5), (4, 5), (6, 6)])
def test_scale_has_room_for_all_votes_and_the_quota(quota: float | None, scale: float) -> None:
    assert make_count(make_round({"#1": 3}, quota=quota), make_round({"#1": 5})).scale == scale


def test_votes_are_added_up_by_side_unless_they_are_withheld() -> None:
    sides = {"agree": Side.IN_FAVOUR, "stand-aside": Side.NEUTRAL, "abstain": Side.NEUTRAL}
    choices = [ChoiceTotal(key=key, label=key, side=side, total=None, is_winner=False) for key, side in sides.items()]
    row = GroupResult(stakeholder_groups=[None], voted=7, eligible=9, totals=[4, 2, 1], position=None)
    result = Result(unit="votes", choices=choices, by_stakeholder_group=[row])
    assert result.count_by_side(row) == {Side.IN_FAVOUR: 4, Side.NEUTRAL: 3}
    assert not result.count_by_side()
