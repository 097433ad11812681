"""Serialisation of poll results for storage and for the audit log."""

from dataclasses import replace

from hypothesis import given
from hypothesis import strategies as st

from bot.domain.audit_chain import to_canonical_json
from bot.domain.polls.poll_rules import PollRules, RollSize
from commands.polls.domain.counting.verdict import count_poll
from commands.polls.selectors import audit_facts
from tests.support.samples.poll_cases import (
    OPTIONS,
    aggregate_ballots,
    ballots_strategy,
    roll_strategy,
    rules_strategy,
    store_and_load_result,
)


@given(st.data(), rules_strategy(), roll_strategy())
def test_result_round_trips_through_json(
    data: st.DataObject, rules: PollRules, voter_roll: tuple[RollSize, ...]
) -> None:
    options = OPTIONS if rules.method.has_custom_options else ()
    rules = replace(rules, is_secret=data.draw(st.booleans()))
    result = count_poll(
        rules, options, voter_roll, aggregate_ballots(data.draw(ballots_strategy(rules.method, voter_roll)))
    )
    assert store_and_load_result(result) == result
    assert to_canonical_json(audit_facts.make_full_result_facts(result))
