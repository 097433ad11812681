"""Custom labels for the gradients of agreement."""

from __future__ import annotations

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.domain.polls.methods import AGREEMENT_GRADIENT_STEPS, BallotType, VotingMethod
from bot.domain.polls.poll_rules import PollRules
from commands.polls.domain.ballots import parse_choice
from commands.polls.domain.options import InvalidOptionsError, validate_options


@given(st.lists(st.text("abcde 18f,-'", min_size=1, max_size=9), min_size=8, max_size=8))
def test_custom_labels_match_their_steps(labels: list[str]) -> None:
    try:
        validate_options(labels, BallotType.FIXED_CHOICE)
    except InvalidOptionsError:
        return
    for step, label in zip(AGREEMENT_GRADIENT_STEPS, labels, strict=True):
        assert parse_choice(PollRules(VotingMethod.GRADIENTS), labels, f" {label.upper()} ") == step
        assert parse_choice(PollRules(VotingMethod.GRADIENTS), labels, step) == step
        assert parse_choice(PollRules(VotingMethod.GRADIENTS), labels, step.removeprefix("step-")) == step


@pytest.mark.parametrize("label", ["8", "#8", "step-8", "Step 8"])
def test_label_resembling_a_step_number_is_rejected(label: str) -> None:
    with pytest.raises(InvalidOptionsError):
        validate_options([label, *"abcdefg"], BallotType.FIXED_CHOICE)
