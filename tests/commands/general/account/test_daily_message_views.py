"""Views of the daily message and of the invitation to receive it."""

from __future__ import annotations

from commands.general.account.views import inbox as views
from tests.support.chat import expected_views
from tests.support.chat.expected_views import assert_matches_view
from tests.support.samples.sample_inbox_items import ACTION, GROUP, POLL, TURN, VALUES


def test_message_with_three_items_matches_expected_view() -> None:
    assert_matches_view(
        "daily", views.render_daily_message_blocks([POLL, ACTION, TURN], GROUP, has_footer=True, is_chat=True), **VALUES
    )


def test_message_with_one_item_has_no_heading() -> None:
    assert (
        expected_views.render_notation(
            views.render_daily_message_blocks([ACTION], GROUP, has_footer=True, is_chat=True)
        )[0]
        == "“Book the room in Nairobi” was due Fri 27 Nov."
    )
    assert views.format_push_notification_text([ACTION]) is None


def test_finished_message_does_not_claim_that_the_inbox_is_empty() -> None:
    blocks = views.render_daily_message_blocks([], GROUP, has_footer=False, is_chat=True)
    assert expected_views.render_notation(blocks) == ["# Nothing left to do here"]


def test_only_the_first_five_items_have_buttons() -> None:
    lines = expected_views.render_notation(
        views.render_daily_message_blocks([POLL] * 7, GROUP, has_footer=True, is_chat=True)
    )
    assert lines[0] == "# 7 items need your attention"
    assert (lines.count(lines[1]), lines.count(lines[2])) == (7, 5)
    assert lines[-3:] == ["[Open inbox]", f"-# {GROUP}", "[Settings]"]
