"""Elections to several places at once, with the ballots and the winners that were published."""

from __future__ import annotations

from typing import Any

import pytest

from commands.polls.rules.elections import Elected, elect
from commands.polls.rules.methods import VotingMethod
from commands.polls.rules.poll_rules import PollRules, TallyMethod
from tests.support.published_elections import KUBERNETES, stored


def letters(picks: tuple[str, ...]) -> str:
    return "".join(chr(64 + int(pick[1:])) for pick in picks)


@pytest.mark.parametrize("year", KUBERNETES, ids=lambda year: str(year["name"]))
def test_those_are_elected_who_were(year: dict[str, Any]) -> None:
    rules = PollRules(VotingMethod.RANKED, counting=TallyMethod.SCHULZE, places=year["seats"])
    found = elect(rules, year["options"], year["voters"], stored(year["ballots"]))
    assert sorted(letters(found.winners)) == year["elected"]


def counted(ballots: str, drawn: tuple[int, ...] = (), **rules: Any) -> Elected:
    usual: dict[str, Any] = {"counting": TallyMethod.SCHULZE, "places": 3}
    return elect(PollRules(VotingMethod.RANKED, **usual | rules), "ABCDE", 9, stored(ballots), drawn)


@pytest.mark.parametrize("counting", [TallyMethod.SCHULZE, TallyMethod.SCOTTISH_STV])
def test_one_too_many_is_passed_over(counting: TallyMethod) -> None:
    ballots = "9*A>B>C>D>E 7*B>A>C>D>E 6*C>A>B>D>E 2*D>E E>D"
    found = counted(ballots, counting=counting, limits="1+2+3:2")
    assert (letters(found.winners), letters(found.others)) == ("ABD", "CE"), "the order ignores the limit"
    assert letters(counted(ballots, counting=counting, limits="1+2+3+4:1").winners) == "AE"
    assert letters(counted(ballots, counting=counting, withdrawn="1 2 3").winners) == "DE"


def test_equals_tie_only_where_it_matters() -> None:
    assert letters(counted("AB>C>DE").winners) == "ABC"
    assert letters(counted("A>B>CD>E").tied) == "CD"
    assert letters(counted("AB>C>D>E", limits="1+2:1").tied) == "AB"
    assert letters(counted("AB>C>D>E", (4, 3, 2, 1, 0), limits="1+2:1").winners) == "BCD"
