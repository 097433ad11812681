"""A result that is kept reads back exactly, and its facts are fit for the record."""

from __future__ import annotations

from dataclasses import replace

from hypothesis import given
from hypothesis import strategies as st

from bot.models.audit_chain import canonical
from commands.polls.handlers.closing import result_json
from commands.polls.rules.counting import tally
from commands.polls.rules.poll_rules import PollRules, RollSize
from tests.support.poll_cases import OPTIONS, ballots_on, rolls, rows, rules_of


@given(st.data(), rules_of(), rolls())
def test_what_is_written_is_read_back(
    data: st.DataObject, rules: PollRules, on: tuple[RollSize, ...]
) -> None:
    options = OPTIONS if rules.method.has_options else ()
    rules = replace(rules, secret=data.draw(st.booleans()))
    result = tally(rules, options, on, rows(data.draw(ballots_on(rules.method, on))))
    assert result_json.load_result(result_json.dump_result(result)) == result
    assert canonical(result_json.to_audit_facts(result))
