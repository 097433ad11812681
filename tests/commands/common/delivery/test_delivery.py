"""Notices of deadlines and results arrive when they were promised, and the delivery log says why if they do not."""

import asyncio
import logging
import re
from collections.abc import AsyncIterator
from datetime import timedelta

import pytest

from bot.delivery_failures import DeliveryFailure
from bot.domain.delivery_log import DeliveryReason, DeliveryState, NotificationKind
from bot.errors import GatewayError
from bot.ids import PersonId
from storage.account import delivery_log, planner_jobs
from storage.services import personal_data
from storage.session import UnitOfWork
from tests.support.chat.flaky_gateway import make_outage_error
from tests.support.scenarios.chat_and_email import ChatAndEmailWorld, open_chat_and_email_world
from tests.support.scenarios.december import (
    advance_to,
    make_december_time,
    open_tea_group,
    pass_poll,
    read_outcomes,
)
from tests.support.scenarios.groups import GOVERNMENT, create_group

pytestmark = pytest.mark.threads


@pytest.fixture
async def tea(pooled_database_url: str) -> AsyncIterator[ChatAndEmailWorld]:
    async with open_tea_group(pooled_database_url) as tea:
        yield tea


def make_permanent_error(failure: DeliveryFailure) -> GatewayError:
    """Build the error for a delivery that has failed permanently."""
    return GatewayError("refused", permanent=True, failure=failure)


# Deadlines


async def test_weekly_recipient_is_notified_and_reminded_of_an_action_item(tea: ChatAndEmailWorld) -> None:
    await tea.send("ben", "/settings messages:weekly")
    await tea.send("ana", '/action add "Draft" who:@ben due:"18 december"')
    await advance_to(tea, 29)
    assert tea.list_times("ben", "Draft") == ["Mon 7 09:00", "Mon 14 09:00", "Mon 21 09:00", "Mon 28 09:00"]
    assert ["Overdue" in message.text for message in tea.list_messages("ben", "Draft")] == [False, False, True, True]


async def test_weekly_recipient_who_extends_a_poll_is_reminded_of_its_new_deadline(tea: ChatAndEmailWorld) -> None:
    await tea.send("ben", "/settings messages:weekly")
    await tea.send("ben", '/poll open "Adopt?" closes:"8 december 12:00"')
    await advance_to(tea, 7, 15)
    await tea.send("ben", '/poll extend P-1 until:"11 december 12:00" reason:"More time"')
    await advance_to(tea, 11, 11)
    assert tea.list_times("ben", "Adopt?") == ["Mon 7 09:00", "Thu 10 09:00"]


async def test_another_action_item_does_not_displace_a_reminder(tea: ChatAndEmailWorld) -> None:
    await tea.send("ana", '/action add "Draft" who:@ben due:"13 december"')
    await advance_to(tea, 9, 10)
    await tea.send("ana", '/action add "Other" who:@ben')
    await advance_to(tea, 13, 23)
    assert tea.list_times("ben", "Draft") == ["Tue 1 10:02", "Fri 11 09:00"]
    assert tea.list_times("ben", "Other") == ["Wed 9 10:02"]


async def test_a_deadline_after_todays_message_gets_a_new_message(tea: ChatAndEmailWorld) -> None:
    await advance_to(tea, 3, 9)
    await tea.send("ana", '/action add "First" who:@ben')
    await advance_to(tea, 3, 10)
    await tea.send("ana", '/action add "Draft" who:@ben due:"sunday 8:00"')
    await advance_to(tea, 6, 8)
    assert tea.list_times("ben", "Draft") == ["Thu 3 10:02", "Fri 4 09:00"]


async def test_a_task_that_is_given_on_tuesday_for_thursday_has_a_reminder(tea: ChatAndEmailWorld) -> None:
    await tea.send("ana", '/action add "Draft" who:@ben due:thursday')
    await advance_to(tea, 3, 23)
    assert tea.list_times("ben", "Draft") == ["Tue 1 10:02", "Wed 2 09:00"]


async def test_whoever_assigned_a_task_hears_when_its_date_moves(tea: ChatAndEmailWorld) -> None:
    for name in ("cleo", "dan"):
        await tea.send(name, "/member join government")
    await tea.send("dan", '/action add "Draft" who:@cleo due:"11 december"')
    await tea.send("ana", "/action assign A-1 @ben")
    await advance_to(tea, 2, 10)
    await tea.send("ben", '/action edit A-1 due:"18 december"')
    await advance_to(tea, 4)
    heard = {name: tea.list_times(name, "is now due Fri 18 Dec") for name in ("ana", "ben", "cleo", "dan")}
    assert heard == {"ana": ["Thu 3 09:00"], "ben": [], "cleo": [], "dan": ["Thu 3 09:00"]}


@pytest.mark.parametrize("hours_away", [0, 2])
async def test_an_assignee_who_left_and_came_back_has_not_declined(tea: ChatAndEmailWorld, hours_away: int) -> None:
    for name in ("cleo", "dan"):
        await tea.send(name, "/member join government")
    await tea.send("dan", '/action add "Shared" who:"@ben, @cleo"')
    await tea.send("dan", '/action add "Alone" who:@ben')
    await tea.send("ben", "/member leave confirmed:yes")
    await tea.world.advance(hours=hours_away)
    await tea.send("ana", "/member add @ben")
    await tea.world.advance(hours=1)
    await tea.send("dan", '/action add "Later" who:@ben')
    await tea.send("ben", "/action decline A-3")
    inbox = (await tea.send("dan", "/inbox")).text
    assert (inbox.count("has since come back."), inbox.count("ben has declined it.")) == (2, 1)


async def test_weekly_recipient_is_notified_of_a_monday_meeting_on_friday(tea: ChatAndEmailWorld) -> None:
    await tea.send("ben", "/settings messages:weekly")
    await tea.send("ana", '/meet "Sync" "14 december 9:30"')
    await advance_to(tea, 15)
    assert tea.list_times("ben", "Sync") == ["Mon 7 09:00", "Fri 11 09:00"]


async def test_a_postponed_meeting_is_announced_before_its_former_time(tea: ChatAndEmailWorld) -> None:
    await tea.send("ana", '/meet "Sync" "7 december 8:00"')
    await advance_to(tea, 5, 15)
    await tea.send("ana", '/meeting edit M-1 when:"12 december 8:00"')
    await advance_to(tea, 7, 8)
    assert tea.list_times("ben", "Moved to") == ["Sat 5 15:00"]


@pytest.mark.slow
@pytest.mark.parametrize(("polls", "messages"), [(6, 1), (23, 2)])
async def test_reminders_name_every_closing_poll(tea: ChatAndEmailWorld, polls: int, messages: int) -> None:
    for number in range(polls):
        await tea.send("ana", f'/poll open "Question {number}?" closes:"4 december 12:00" binding:no quorum:1')
    await advance_to(tea, 4, 11)
    assert all(tea.list_times("ben", f"Question {number}?") == ["Thu 3 09:00"] for number in range(polls))
    assert len(tea.list_messages("ben")) == messages


async def test_more_action_items_than_the_inbox_shows_are_all_announced(tea: ChatAndEmailWorld) -> None:
    for number in range(12):
        await tea.send("ana", f'/action add "Task {number}" who:@ben due:"18 december"')
    await advance_to(tea, 18)
    for number in range(12):
        assert tea.list_times("ben", f"Task {number}\nDue") == ["Tue 1 10:02", "Thu 17 09:00"]


async def test_a_poll_of_a_day_or_less_has_no_reminder(tea: ChatAndEmailWorld) -> None:
    await tea.send("ana", '/poll open "Adopt?" closes:"tomorrow 10:00"')
    await tea.send("ben", "/settings at:7:00")  # This makes the planner run for Ben.
    await advance_to(tea, 3)
    assert tea.list_times("ben", "Adopt?") == ["Tue 1 10:00"], "only its announcement"


async def test_a_change_of_settings_moves_a_held_reminder(tea: ChatAndEmailWorld) -> None:
    await tea.send("ana", '/poll open "Adopt?" closes:"4 december 12:00" binding:no quorum:1')
    await tea.send("ben", "/settings at:7:00")
    await tea.send("ana", '/settings zone:"Asia/Tokyo"')
    await advance_to(tea, 4)
    assert (tea.list_times("ben", "Adopt?"), tea.list_times("ana", "Adopt?")) == (
        ["Thu 3 07:00"],
        ["Thu 3 00:00"],
    )


async def test_a_new_deadline_gets_a_new_reminder(tea: ChatAndEmailWorld) -> None:
    await tea.send("ana", '/poll open "Adopt?" closes:"11 december 12:00" binding:no quorum:1')
    await advance_to(tea, 10, 12)
    await tea.send("ana", '/poll extend P-1 until:"12 december 12:00" reason:"More time"')
    await advance_to(tea, 12, 11)
    assert tea.list_times("ben", "Adopt?") == ["Thu 10 09:00", "Fri 11 09:00"]


async def test_notifications_held_for_an_absence_are_replanned_on_early_return(
    tea: ChatAndEmailWorld,
) -> None:
    await tea.send("ben", '/away until:"20 december"')
    await tea.send("ana", '/action add "Draft" who:@ben due:"11 december"')
    await advance_to(tea, 7, 15)
    assert await read_outcomes(tea, "ben", "A-1") == [("new", "held", "away")]
    await tea.send("ben", "/member back")
    await advance_to(tea, 11)
    assert tea.list_times("ben", "Draft") == ["Mon 7 15:02", "Thu 10 09:00"]


async def test_member_who_withdraws_a_vote_is_reminded(tea: ChatAndEmailWorld) -> None:
    await tea.send("ana", '/poll open "Adopt?" closes:"11 december 12:00" binding:no quorum:1')
    await tea.send("ben", "/poll vote P-1 yes")
    await advance_to(tea, 8)
    await tea.send("ben", "/poll vote P-1 withdraw")
    await advance_to(tea, 11)
    assert tea.list_times("ben", "Adopt?") == ["Thu 10 09:00"]


async def test_manual_action_item_reminder_reaches_the_assignee_but_not_at_night(
    tea: ChatAndEmailWorld,
) -> None:
    await tea.send("ben", '/action add "Draft" due:"28 december"')
    await advance_to(tea, 2, 23)
    await tea.send("ana", "/action remind A-1")
    await tea.send("ben", '/settings quiet:"sunday"')  # Replanning must not reduce the urgency.
    await advance_to(tea, 3, 15)
    await tea.send("ana", "/action remind A-1")
    await advance_to(tea, 5)
    assert tea.list_times("ben", "Draft") == ["Thu 3 09:00", "Thu 3 15:02"]


async def test_repeated_changes_before_a_deadline_cause_three_messages_and_then_a_warning(
    tea: ChatAndEmailWorld,
) -> None:
    reply = await tea.send("ana", '/meet "Sync" "1 december 17:00"')
    for minute in range(1, 6):
        reply = await tea.send("ana", f'/meeting edit M-1 "1 december 17:0{minute}"')
        await tea.world.advance(minutes=5)
    await advance_to(tea, 1, 16)
    assert tea.list_times("ben", "Sync") == ["Tue 1 10:00", "Tue 1 10:02", "Tue 1 10:07"]
    assert "ben will not be notified in time." in reply.text


async def test_an_action_item_is_announced_after_long_downtime(tea: ChatAndEmailWorld) -> None:
    await tea.send("ana", '/action add "Draft" who:@ben')
    await tea.simulate_downtime(timedelta(days=13))
    await advance_to(tea, 28)
    assert tea.list_times("ben", "Draft") == ["Mon 14 10:00"]


@pytest.mark.parametrize(
    ("before", "day", "after"),
    [
        ("messages:weekly", 6, 'quiet:"monday, tuesday, wednesday, thursday"'),
        ("messages:off", 10, "messages:daily"),
    ],
)
async def test_a_change_of_settings_loses_no_announcement(
    tea: ChatAndEmailWorld, before: str, day: int, after: str
) -> None:
    await tea.send("ben", f"/settings {before}")
    await tea.send("ana", '/action add "Draft" who:@ben')
    await advance_to(tea, day, 10)
    await tea.send("ben", f"/settings {after}")
    await advance_to(tea, 28)
    assert len(tea.list_times("ben", "Draft")) == 1


async def test_the_confirmation_of_an_action_item_names_an_absent_assignee(tea: ChatAndEmailWorld) -> None:
    await tea.send("ben", '/away until:"20 december"')
    for line in ('/action add "Draft" who:@ben due:"11 december"', "/action remind A-1"):
        assert "ben is away until Sun 20 Dec." in (await tea.send("ana", line)).text


# Offices


async def test_a_nominee_is_asked_at_once_and_reminded_until_they_answer(tea: ChatAndEmailWorld) -> None:
    await tea.send("cleo", '/member join "government"')
    await tea.invite("ana", "eve")
    await tea.send("ana", '/election open "Who?" facilitator until:2028-12-31 closes:"11 december 12:00"')
    for name in ("cleo", "eve"):
        assert f"{name} will be notified." in (await tea.send("ben", f"/election nominate @{name}")).text
    await advance_to(tea, 7)
    await tea.send("cleo", "/election withdraw P-1")
    await advance_to(tea, 14)
    assert tea.list_times("cleo", "nominated you") == ["Tue 1 10:02"]
    weekly_digest = "Mon 7 09:00"
    assert tea.list_times("eve", "nominated you") == ["Tue 1 10:02", weekly_digest, "Thu 10 09:00"]


@pytest.mark.parametrize(
    ("line", "warning"),
    [
        ("/settings messages:off", "ben cannot be reached."),
        ('/away until:"20 december"', "ben will not be notified in time."),
    ],
)
async def test_a_nominator_is_told_if_the_nominee_gets_no_message(
    tea: ChatAndEmailWorld, line: str, warning: str
) -> None:
    await tea.send("ben", line)
    await tea.send("ana", '/election open "Who?" facilitator until:2028-12-31 closes:"11 december 12:00"')
    assert warning in (await tea.send("ana", "/election nominate @ben")).text


async def test_a_recall_is_announced_at_once_to_its_parties_and_daily_to_all_voters(
    tea: ChatAndEmailWorld,
) -> None:
    for name in ("cleo", "dan", "fay"):
        await tea.send(name, '/member join "government"')
    await advance_to(tea, 21, 10)
    await tea.send("ana", "/member role @dan observer")
    await tea.send("ben", "/member recall @ana by:@cleo")
    await advance_to(tea, 27)
    for name in ("ana", "cleo"):
        assert tea.list_times(name, "Should cleo") == ["Mon 21 10:02", "Fri 25 09:00"]
    for name in ("dan", "fay"):
        assert tea.list_times(name, "Should cleo") == ["Tue 22 09:00", "Fri 25 09:00"]


async def test_non_voting_office_holder_is_notified_of_their_recall(tea: ChatAndEmailWorld) -> None:
    await tea.send("zoe", '/member join "government"')
    await tea.send("ana", "/member role @zoe coordinator vote:no")
    await advance_to(tea, 21, 10)
    await tea.send("ben", "/member recall @zoe")
    await advance_to(tea, 27)
    assert tea.list_times("zoe", "Should ben replace zoe as coordinator?") == ["Mon 21 10:02"]


# Email members


async def test_poll_opened_on_saturday_is_emailed_on_monday(tea: ChatAndEmailWorld) -> None:
    await tea.invite("ana", "eve")
    await advance_to(tea, 5, 10)
    await tea.send("ana", '/poll open "Adopt?" closes:"18 december 12:00"')
    await tea.send("ana", '/action add "Draft" who:@ben')
    await advance_to(tea, 7, 10)
    assert tea.list_times("eve", "Adopt?") == ["Mon 7 09:00"]
    assert tea.list_times("ben", "Draft") == ["Mon 7 09:00"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("settings", "times"),
    [
        ("at:18:00", ["Mon 7 18:00", "Mon 14 18:00"]),
        ("at:7:00 messages:weekly", ["Mon 7 07:00", "Mon 14 07:00"]),
        ('zone:"Asia/Tokyo"', ["Mon 7 00:00", "Mon 14 00:00"]),
        ('zone:"America/Los_Angeles"', ["Mon 7 17:00", "Mon 14 17:00"]),
    ],
)
async def test_the_weekly_digest_is_emailed_at_the_readers_hour(
    tea: ChatAndEmailWorld, settings: str, times: list[str]
) -> None:
    await tea.invite("ana", "eve")
    await tea.send("eve", f"/settings {settings}")
    await tea.send("ana", '/poll open "Adopt?" closes:"10 december 12:00"')
    await advance_to(tea, 22)
    assert tea.list_times("eve", "Your week in") == times


async def test_the_first_weekly_digest_covers_those_missed_during_an_absence(tea: ChatAndEmailWorld) -> None:
    await tea.invite("ana", "eve")
    await tea.send("eve", '/away until:"20 december"')
    await advance_to(tea, 2)
    await pass_poll(tea, "Adopt?")
    await advance_to(tea, 29)
    (digest,) = tea.list_messages("eve", "Adopt?")
    assert "Tue 1 Dec to Mon 21 Dec" in digest.text


async def test_a_late_weekly_digest_does_not_wait_for_the_end_of_a_holiday(tea: ChatAndEmailWorld) -> None:
    await tea.invite("ana", "eve")
    await tea.send("ana", '/poll open "Adopt?" closes:"4 december 12:00"')
    await tea.send("ana", '/group pause "8 december to 13 december"')
    await tea.send("eve", '/away until:"7 december"')
    await advance_to(tea, 9)
    assert tea.list_times("eve", "Your week in") == ["Tue 8 09:00"]


async def test_an_earlier_email_on_monday_does_not_move_the_weekly_digest(tea: ChatAndEmailWorld) -> None:
    await tea.invite("ana", "eve")
    await advance_to(tea, 7, 7)
    await tea.send("ana", '/poll open "Adopt?" closes:"7 december 10:00"')
    await advance_to(tea, 9)
    assert tea.list_times("eve", "Adopt?")[0] == "Mon 7 07:02"
    assert tea.list_times("eve", "Your week in") == ["Mon 7 09:00"]


async def test_a_poll_after_a_silent_week_causes_no_late_weekly_digest(tea: ChatAndEmailWorld) -> None:
    await tea.invite("ana", "eve")
    await advance_to(tea, 7, 15)
    await tea.send("ana", '/poll open "Adopt?" closes:"11 december 12:00"')
    await advance_to(tea, 10)
    assert tea.list_times("eve", "Adopt?") == ["Mon 7 15:02"]
    assert tea.list_times("eve", "Your week in") == []


async def test_confirmations_name_the_members_who_get_no_email(tea: ChatAndEmailWorld) -> None:
    await tea.invite("ana", "eve")
    await tea.invite("ana", "fay", accepts=False)
    await tea.invite("ana", "gus")
    await tea.send("gus", "/settings messages:channel")
    assert "gus cannot be reached." in (await tea.send("ana", '/poll open "Adopt?" closes:"in 5 days"')).text
    assert "gus cannot be reached." in (await tea.send("ana", '/meet "Sync" "14 december 9:30"')).text
    assert "gus cannot be reached." in (await tea.send("ana", '/action add "Draft" who:@gus')).text


async def test_member_who_accepts_an_invitation_late_is_still_reminded(tea: ChatAndEmailWorld) -> None:
    await tea.invite("ana", "eve", accepts=False)
    await tea.send("ana", '/poll open "Adopt?" closes:"11 december 12:00"')
    await advance_to(tea, 4, 15)
    await tea.accept("eve")
    await advance_to(tea, 11)
    announcement, weekly_digest, reminder = "Tue 1 10:02", "Mon 7 09:00", "Thu 10 09:00"
    assert tea.list_times("eve", "Adopt?") == [announcement, weekly_digest, reminder]


async def test_a_rotation_leaves_out_people_who_cannot_be_reached(tea: ChatAndEmailWorld) -> None:
    for name in ("eve", "gus", "hal"):
        await tea.invite("ana", name)
    await tea.invite("ana", "fay", accepts=False)
    await tea.send("gus", "/settings messages:channel")
    tea.email.queue_failures(
        make_permanent_error(DeliveryFailure.RECIPIENT_REFUSED), channel=f"@{tea.email_accounts['hal'].user}"
    )
    await tea.send("hal", '/remind "Agenda" tomorrow')
    await advance_to(tea, 3)
    await tea.send("ana", '/rotation create "facilitator" "every monday 9:00"')
    order = (await tea.send("ana", "/rotation show section:order")).text
    assert [f": {name} (" in order for name in ("eve", "fay", "gus", "hal")] == [True, False, False, False], order
    assert "gus and hal cannot be reached" in order
    await tea.send("gus", "/settings messages:daily")
    assert ": gus (" in (await tea.send("ana", "/rotation show section:order")).text


# Failures


async def test_a_blocked_reminder_is_logged_and_kept_in_the_inbox(tea: ChatAndEmailWorld) -> None:
    tea.chat.queue_failures(make_permanent_error(DeliveryFailure.RECIPIENT_REFUSED), channel="@ben")
    await tea.send("ben", '/remind "Agenda" wednesday')
    await tea.send("ana", '/poll open "Adopt?" closes:"4 december 12:00" binding:no quorum:1')
    await advance_to(tea, 3, 10)
    assert await read_outcomes(tea, "ben") == [
        ("requested", "failed", "blocked"),
        ("requested", "sent", "fallback"),
        ("reminder", "dropped", "not_needed"),
    ]
    assert "Agenda\nReminder" in (await tea.send("ben", "/inbox")).text
    assert (
        "Convenor cannot currently send you direct messages" in (await tea.send("ben", '/remind "Slides" monday')).text
    )
    await tea.send("ben", "/settings messages:daily")
    await advance_to(tea, 4, 11)
    assert tea.list_times("ben", "Adopt?") == ["Fri 4 09:00"], "what he missed is planned again"


async def test_a_bounced_address_is_logged(tea: ChatAndEmailWorld) -> None:
    await tea.invite("ana", "eve")
    tea.email.queue_failures(
        make_permanent_error(DeliveryFailure.RECIPIENT_REFUSED), channel=f"@{tea.email_accounts['eve'].user}"
    )
    await tea.send("ana", '/poll open "Adopt?" closes:"11 december 12:00"')
    await advance_to(tea, 11)
    assert await read_outcomes(tea, "eve", "P-1") == [
        ("new", "failed", "bounced"),
        ("reminder", "dropped", "bounced"),
    ]


async def test_a_message_without_a_shared_server_takes_the_next_route(tea: ChatAndEmailWorld) -> None:
    tea.chat.queue_failures(make_permanent_error(DeliveryFailure.NO_SHARED_SERVER), channel="@ben")
    await tea.send("ana", '/action add "Draft" who:@ben')
    await advance_to(tea, 1, 11)
    assert await read_outcomes(tea, "ben") == [("new", "failed", "no_shared_server"), ("new", "sent", "fallback")]


@pytest.mark.slow
async def test_nothing_is_lost_or_repeated_when_a_platform_is_down_for_days(tea: ChatAndEmailWorld) -> None:
    await tea.send("ana", '/action add "Draft" who:@ben')
    await tea.send("ana", '/poll open "Too late?" closes:"3 december 12:00" binding:no quorum:1')
    await tea.send("ana", '/poll open "In time?" closes:"5 december 12:00" binding:no quorum:1')
    await tea.send("ben", '/remind "Agenda" wednesday')
    await tea.send("ben", '/remind "Report" wednesday to:group')
    tea.chat.outage = make_outage_error()
    await advance_to(tea, 4, 14)
    assert {state for _, state, _ in await read_outcomes(tea, "ben")} == {"queued"}
    tea.chat.outage = None
    await advance_to(tea, 5)
    counts = [len(tea.list_messages("ben", text)) for text in ("Draft", "Agenda", "In time?", "Too late?")]
    assert counts == [1, 1, 1, 0]
    assert not any(message.is_silent for message in tea.list_messages("ben"))
    assert len(tea.list_messages("#main", "Report")) == 1
    outcomes = {entry.short_id: (entry.state, entry.reason) for entry in await tea.read_log("ben")}
    assert outcomes.pop("P-1") == ("dropped", "outage")
    assert outcomes == dict.fromkeys(("A-1", "P-2", "N-1", "N-2"), ("sent", "outage"))


async def test_only_requested_messages_are_sent_when_downtime_ends_at_night(
    tea: ChatAndEmailWorld,
) -> None:
    await tea.send("ben", "/settings messages:weekly")
    await tea.send("ana", '/action add "Draft" who:@ben')
    await tea.send("ana", '/poll open "Missed?" closes:"7 december 20:00" binding:no quorum:1')
    await tea.send("ben", '/remind "Agenda" saturday')
    await advance_to(tea, 4)
    await tea.simulate_downtime(make_december_time(8, 2) - tea.now)
    await advance_to(tea, 9)
    assert (tea.list_times("ben", "Agenda"), tea.list_times("ben", "Draft")) == (
        ["Tue 8 02:00"],
        ["Tue 8 09:00"],
    )
    outcomes = {entry.short_id: (entry.state, entry.reason) for entry in await tea.read_log("ben")}
    assert outcomes == {
        "P-1": ("dropped", "downtime"),
        "N-1": ("sent", "downtime"),
        "A-1": ("sent", "downtime"),
    }


async def test_the_log_names_the_downtime_that_made_a_reminder_urgent(tea: ChatAndEmailWorld) -> None:
    await tea.send("ana", '/poll open "Adopt?" closes:"4 december 10:00" binding:no quorum:1')
    await tea.simulate_downtime(make_december_time(4, 2) - tea.now)
    assert await read_outcomes(tea, "ben", "P-1") == [
        ("reminder", "dropped", "downtime"),
        ("reminder", "sent", "deadline_near"),
    ]


async def test_the_log_names_the_outage_if_somebody_votes_before_a_delayed_reminder(
    tea: ChatAndEmailWorld,
) -> None:
    await tea.send("ana", '/poll open "Adopt?" closes:"11 december 12:00" binding:no quorum:1')
    await advance_to(tea, 10, 8)
    tea.chat.outage = make_outage_error()
    await advance_to(tea, 10, 15)
    await tea.send("ben", "/poll vote P-1 yes")
    tea.chat.outage = None
    await advance_to(tea, 11)
    assert await read_outcomes(tea, "ben", "P-1") == [("reminder", "dropped", "outage")]


async def test_crash_between_planning_and_sending_loses_nothing(tea: ChatAndEmailWorld) -> None:
    await tea.send("ana", '/action add "Draft" who:@ben')
    await tea.send("ben", '/remind "Agenda" wednesday')
    tea.world.simulation.clock.advance_to(make_december_time(2, 9))
    await tea.world.app.scheduler.run_due_jobs()
    await tea.simulate_downtime(timedelta(minutes=1))
    await advance_to(tea, 8)
    assert tea.list_times("ben", "Draft") == tea.list_times("ben", "Agenda") == ["Wed 2 09:01"]


@pytest.mark.slow
async def test_two_instances_send_each_notification_once(postgres_url: str) -> None:
    async with open_chat_and_email_world(postgres_url, make_december_time(1, 10)) as tea:
        await create_group(tea.world, members={"ana": GOVERNMENT})
        await tea.publish_page("ana", "tea")
        names = [f"member{number}" for number in range(12)]
        for name in names:
            await tea.send(name, '/member join "civil society"')
            await tea.send(name, '/remind "Agenda" monday')
        await tea.send("ana", '/poll open "Adopt?" closes:"8 december 12:00" binding:no quorum:1')
        await advance_to(tea, 7, 8)

        def wake_again(tx: UnitOfWork) -> None:
            for second in range(1, 4):
                planner_jobs.schedule_member_notification_planning(
                    tx, 1, make_december_time(7, 9) + timedelta(seconds=second)
                )

        await tea.world.app.store.write(wake_again)
        other = tea.build_app(postgres_url, {"console": tea.chat}, tea.world.simulation.clock)
        tea.world.simulation.clock.advance_to(make_december_time(7, 9, 1))
        await asyncio.gather(other.scheduler.run_until_idle(), tea.world.app.scheduler.run_until_idle())
        await other.close()
        await advance_to(tea, 8)
        for name in names:
            assert tea.list_times(name, "Adopt?") == tea.list_times(name, "Agenda") == ["Mon 7 09:01"]
        assert len(tea.list_messages("ana", "Your week in Tea")) == 1


# The delivery log


async def test_settings_show_the_latest_ten_delivery_log_entries(tea: ChatAndEmailWorld) -> None:
    for number in range(11):
        await tea.send("ben", f'/remind "Task {number}" saturday')
    await tea.send("ana", '/poll open "Adopt?" closes:"5 december 12:00" binding:no quorum:1')
    text = (await tea.send("ben", "/settings")).text
    assert (
        "Reminder about “Adopt?”: on hold until Fri 4 Dec, 09:00 (with the last scheduled message before"
        " the day of the deadline)" in text
    )
    assert text.count("Your reminder “Task ") == 9
    await tea.send("ben", "/poll vote P-1 yes")
    assert "Reminder about “Adopt?”: not sent (no longer needed)" in (await tea.send("ben", "/settings")).text


async def test_delivery_log_is_purged_after_thirty_days_except_held_entries(tea: ChatAndEmailWorld) -> None:
    await tea.send("ben", '/remind "Agenda" wednesday')
    await tea.send("ben", '/remind "Slides" "1 march 2027"')
    for days, short_ids in ((30, ["N-1", "N-2"]), (2, ["N-2"])):
        await tea.world.advance(days=days)
        await tea.world.app.scheduler.purge_expired()
        assert [entry.short_id for entry in await tea.read_log("ben")] == short_ids


async def test_delivery_log_is_exported_and_erased_with_the_person(tea: ChatAndEmailWorld) -> None:
    await tea.send("ben", '/remind "Agenda" wednesday')
    await advance_to(tea, 3)
    (entry,) = await tea.read_log("ben")
    assert (entry.kind, entry.state) == (NotificationKind.REQUESTED, DeliveryState.SENT)
    holdings = await tea.world.read_db(
        lambda tx: [*personal_data.export_personal_data(tx, PersonId(entry.person_id or 0))]
    )
    assert [
        DeliveryReason.SCHEDULED in holding.values_json for holding in holdings if holding.table_name == "notification"
    ] == [True]
    await tea.send("ben", "/member leave confirmed:yes")
    await tea.send("ben", "/privacy erase confirmed:yes")
    assert (
        await tea.world.read_db(lambda tx: delivery_log.list_latest_for_person(tx, PersonId(entry.person_id or 0), 10))
        == []
    )


async def test_each_delivery_step_is_logged_without_names_or_texts(
    tea: ChatAndEmailWorld, caplog: pytest.LogCaptureFixture
) -> None:
    with caplog.at_level(logging.INFO):
        await tea.send("ben", '/remind "Agenda" wednesday')
        await advance_to(tea, 3)
    assert [
        (record.message, vars(record).get("kind") or vars(record)["command"], vars(record)["outcome"])
        for record in caplog.records
    ] == [
        ("notification", "requested", "held"),
        ("command", "reminder add", "ok"),
        ("notification", "requested", "queued"),
        ("job", "reminder due", "ok"),
        ("notification", "requested", "sent"),
        ("delivery", "reminder message", "posted"),
    ]
    assert not re.search(r"\b(Agenda|[Bb]en)\b", str([vars(record) for record in caplog.records]))
