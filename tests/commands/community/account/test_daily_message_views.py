"""Views of the daily message and of the invitation to receive it."""

from __future__ import annotations

from dataclasses import replace

from syrupy.assertion import SnapshotAssertion

from bot.rendering.button_limit import fit_buttons
from commands.common.delivery import policies
from commands.community.account.views import daily_message as views
from tests.support.chat.notation import format_view, render_notation
from tests.support.samples.sample_inbox_items import ACTION, GROUP, POLL, TURN


def test_message_with_three_items_matches_approved_view(snapshot: SnapshotAssertion) -> None:
    assert (
        format_view(views.render_chat_message([POLL, ACTION, TURN]) + views.render_first_message_footer(GROUP))
        == snapshot
    )


def test_message_with_one_item_has_no_heading() -> None:
    assert render_notation(views.render_chat_message([ACTION]))[0] == "“Book the room in Nairobi” was due Fri 27 Nov."
    assert views.format_push_notification_text([ACTION]) == ACTION.text


def test_finished_message_does_not_claim_that_the_inbox_is_empty() -> None:
    blocks = views.render_chat_message([])
    assert render_notation(blocks) == ["# Nothing left to do here"]


def test_every_item_has_its_buttons() -> None:
    lines = render_notation(views.render_chat_message([POLL] * 7))
    assert lines[0] == "# 7 items need your attention"
    assert (lines.count(lines[1]), lines.count(lines[2])) == (7, 7)


def test_information_comes_last_and_is_not_counted() -> None:
    lines = render_notation(views.render_chat_message([replace(TURN, policy=policies.NOTICE), POLL]))
    assert (lines[0], lines[3]) == ("# 1 item needs your attention", "-# **For your information**")


def test_items_beyond_the_limit_on_buttons_are_answered_in_the_inbox() -> None:
    lines = render_notation(fit_buttons(views.render_chat_message([POLL] * 12), ()))
    assert (lines.count(lines[1]), lines.count(lines[2]), lines[-1]) == (12, 8, "[My inbox]")
