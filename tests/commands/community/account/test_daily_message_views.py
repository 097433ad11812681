"""Views of the daily message and of the invitation to receive it."""

from dataclasses import replace

import pytest
from syrupy.assertion import SnapshotAssertion

from bot.blocks import Divider
from bot.contracts.interactions import UserLocale
from bot.framework.inbox import NotificationPolicy, format_subject
from bot.rendering.button_limit import fit_buttons
from bot.rendering.formatter import format_plain_text
from commands.common.delivery import policies
from commands.community.account.views import daily_message as views
from tests.support.chat.notation import format_view, render_notation
from tests.support.harness import START
from tests.support.samples.sample_inbox_items import ACTION, GROUP, POLL, TURN


def test_message_with_three_items_matches_approved_view(snapshot: SnapshotAssertion) -> None:
    assert (
        format_view(views.render_chat_message([POLL, ACTION, TURN], START) + views.render_first_message_footer(GROUP))
        == snapshot
    )


def test_subject_names_the_most_important_item_without_its_time() -> None:
    vote = replace(POLL, policy=policies.POLL)
    subjects = [format_subject(items, START) for items in ([ACTION, vote, TURN], [ACTION], [TURN])]
    assert [format_plain_text(subject, UserLocale(now=START)) for subject in subjects] == [
        "Vote by Wed 2 Dec: Send the draft report to the board? (and 2 more)",
        "Overdue: Book the room in Nairobi",
        "Can you facilitate from Mon 7 Dec?",
    ]


@pytest.mark.parametrize("policy", [policies.PROPOSAL, policies.POLL, policies.TIME_POLL])
def test_subject_names_any_request_to_vote_before_a_chosen_time(policy: NotificationPolicy) -> None:
    meeting = replace(TURN, policy=policies.CHOSEN_TIME, is_optional=True)
    result = replace(ACTION, policy=policies.RESULT)
    subject = format_subject([result, meeting, replace(POLL, policy=policy)], START)
    assert format_plain_text(subject, UserLocale(now=START)).startswith("Vote by")


def test_finished_message_does_not_claim_that_the_inbox_is_empty() -> None:
    blocks = views.render_chat_message([], START)
    assert render_notation(blocks) == ["# Nothing left to do here"]


def test_single_request_keeps_its_full_form_above_the_news() -> None:
    notice = replace(TURN, policy=policies.NOTICE)
    assert views.render_chat_message([notice, POLL], START) == (
        *POLL.render_alone(START),
        Divider(),
        *notice.render_row(START),
    )


def test_items_beyond_the_limit_on_buttons_are_answered_in_the_inbox() -> None:
    lines = render_notation(fit_buttons(views.render_chat_message([TURN] * 14, START), ()))
    assert (lines.count(lines[1]), lines.count(lines[2]), lines[-1]) == (14, 12, "[My inbox]")
