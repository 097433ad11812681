"""Views of the daily message and of the invitation to receive it."""

from __future__ import annotations

from bot.models.notifications import NotificationSchedule, invitation
from commands.general.account.views import inbox as views
from tests.support import expected_views
from tests.support.expected_views import as_in_book
from tests.support.sample_inbox_items import ACTION, GROUP, POLL, TURN, VALUES


def test_three_things_stand_in_one_message() -> None:
    as_in_book("daily", views.daily([POLL, ACTION, TURN], GROUP, has_foot=True), **VALUES)


def test_one_thing_needs_no_heading() -> None:
    assert (
        expected_views.written(views.daily([ACTION], GROUP, has_foot=True))[0]
        == "**Book the room in Nairobi** was due Fri 27 Nov."
    )
    assert views.push([ACTION]) is None


def test_five_things_have_buttons_and_the_others_are_named() -> None:
    lines = expected_views.written(views.daily([POLL] * 7, GROUP, has_foot=True))
    assert lines[0] == "# 7 things wait for you"
    assert (lines.count(lines[1]), lines.count(lines[2])) == (7, 5)
    assert lines[-3:] == ["[Open inbox]", f"-# {GROUP}", "[Settings]"]


def test_who_has_voted_on_discord_is_asked_for_messages_first() -> None:
    assert expected_views.written(invitation(NotificationSchedule("Africa/Nairobi"))) == [
        "Do you want one message a day, at 9:00 in Nairobi, when something waits for you?",
        "[Yes, message me] [Other time] [No]",
    ]
