"""The daily message: its timing, its content, and the fallback mention in the channel."""

from __future__ import annotations

from datetime import UTC, date, datetime, time, timedelta
from zoneinfo import ZoneInfo

import pytest
import sqlalchemy as sa

from storage.account import delivery_log, notifications
from storage.engine.outbox import OUTBOX
from storage.session import UnitOfWork
from tests.support.expected_views import written
from tests.support.harness import World
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, seated

FRIDAY = datetime(2026, 12, 4, 15, tzinfo=UTC)
TUESDAY = "8 december 18:00"
PARIS = ZoneInfo("Europe/Paris")
_KEPT = sa.select(OUTBOX.c.kind)


async def noted(world: World, name: str, *, urgent: bool = False) -> None:
    """Schedule a notification for a member, as a feature would."""

    def wake(tx: UnitOfWork) -> None:
        person_id = tx.find_named(1, name, None)[0].person_id
        assert person_id is not None
        delivery_log.wake(tx, person_id, world.now, urgent=urgent)

    await world.app.store.write(wake)


async def asked(world: World, question: str = "Send it?", closes: str = "tomorrow 12:00") -> None:
    await world.person("ana").says(f'/poll open "{question}" closes:"{closes}"')


async def test_news_come_at_nine_on_a_working_day_in_one_message(world: World) -> None:
    await seated(world, ana=GOVERNMENT, ben=CIVIL)
    await asked(world, "Send it?", TUESDAY)
    await asked(world, "Meet weekly?", TUESDAY)
    await asked(world, "Next year?", "18 december")  # Announced on the day before it closes.
    await world.passes_until(FRIDAY)
    await noted(world, "ben")
    assert (await world.passes(days=2)).told("ben") == []  # The weekend is quiet.
    (message,) = (await world.passes(hours=18)).told("ben")
    assert "2 things wait for you" in message
    assert "Send it?" in message
    assert "Meet weekly?" in message
    # Nothing is new, so no further message is sent.
    assert (await world.passes(days=3)).told("ben") == []


@pytest.mark.parametrize(
    ("opens", "closes", "sent_on"),
    [
        (date(2026, 12, 1), "3 december 12:00", date(2026, 12, 2)),
        (date(2026, 12, 1), "4 december 23:00", date(2026, 12, 3)),
        (date(2026, 12, 3), "7 december 12:00", date(2026, 12, 4)),  # Closes on a Monday, so sent on Friday.
        (date(2026, 12, 1), "3 december 10:00", date(2026, 12, 2)),
    ],
)
async def test_a_poll_is_told_in_the_message_of_the_day_before_it_closes(
    world: World, opens: date, closes: str, sent_on: date
) -> None:
    await seated(world, ana=GOVERNMENT, ben=CIVIL)
    await world.passes_until(datetime.combine(opens, time(10), UTC))
    await asked(world, "Send it?", closes)
    nine = datetime.combine(sent_on, time(9), UTC)
    assert not (await world.passes_until(nine - timedelta(minutes=1))).told("ben")
    assert "Send it?" in (await world.passes(minutes=1)).told("ben")[0]


async def test_who_wants_one_message_a_week_hears_of_a_poll_the_day_before_it_closes(world: World) -> None:
    _, ben = await seated(world, ana=GOVERNMENT, ben=CIVIL)
    await ben.says("/settings messages:weekly")
    await asked(world, "Send it?", "thursday 12:00")
    assert not (await world.passes(hours=23)).told("ben")
    assert "Send it?" in (await world.passes(hours=1)).told("ben")[0]


async def test_of_many_people_each_hears_of_a_poll_though_they_are_noted_some_at_a_time(
    world: World, monkeypatch: pytest.MonkeyPatch
) -> None:
    people = await seated(world, **dict.fromkeys(("ana", "ben", "cleo", "dan", "eve"), GOVERNMENT))
    monkeypatch.setattr(delivery_log, "WAKE_BATCH_SIZE", 2)
    await asked(world, closes="3 december 12:00")
    response = await world.passes(days=1)
    assert [len(response.told(actor.name)) for actor in people] == [1] * 5


async def test_of_old_messages_nothing_is_kept(world: World) -> None:
    """Older messages stay where they were posted, and only the latest one is ever edited."""
    await seated(world, ana=GOVERNMENT, ben=CIVIL)
    for day in (3, 4, 5):
        await asked(world, f"Meet on the {day}th?", f"{day} december 12:00")
    response = await world.passes(days=3)
    assert len(response.told("ben")) == 2
    rows = await world.reads(lambda tx: list(tx.exec(_KEPT)))
    assert sorted(kind for (kind,) in rows if kind == notifications.DAILY) == [notifications.DAILY] * 2, (
        "one for each"
    )


async def test_a_day_with_a_message_is_followed_by_one_without(world: World) -> None:
    ana, _ = await seated(world, ana=GOVERNMENT, ben=CIVIL)
    await asked(world, "Send it?", "thursday 12:00")
    await asked(world, "Meet weekly?", "friday 10:00")
    (wednesday,) = (await world.passes(days=1)).told("ben")
    assert "Meet weekly?" in wednesday, "it comes along"
    assert "Settings" in wednesday
    await asked(world, "Next year?", "saturday 18:00")
    await world.passes(hours=20)
    await ana.says('/action add "Book the room" who:@ben')
    assert not (await world.passes(hours=24)).told("ben")
    (friday,) = (await world.passes(hours=4)).told("ben")
    assert "2 things wait for you" in friday
    assert "Settings" not in friday, "the first message had that"


@pytest.mark.parametrize("closes", ["friday 10:00", "friday 23:00"])
async def test_what_cannot_wait_comes_on_a_day_of_rest(world: World, closes: str) -> None:
    """Nobody should first learn of a poll on the day it closes."""
    await seated(world, ana=GOVERNMENT, ben=CIVIL)
    await asked(world, "Send it?", "thursday 12:00")
    await world.passes(days=1)
    await asked(world, "Meet weekly?", closes)
    (thursday,) = (await world.passes(days=1)).told("ben")
    assert "Meet weekly?" in thursday


async def test_a_message_makes_a_sound_only_with_something_to_press(world: World) -> None:
    ana, ben = await seated(world, ana=GOVERNMENT, ben=CIVIL)
    await asked(world, "Send it?", "18 december")
    await ben.says("/vote P-1 yes")
    await ana.says('/poll cancel P-1 "Not needed"')
    await world.passes(days=1)
    assert world.card("Not needed", "dm:ben").is_silent
    await asked(world, "Meet weekly?", "friday 18:00")
    await world.passes(days=2)
    assert not world.card("Meet weekly?", "dm:ben").is_silent


async def test_a_call_says_in_the_message_that_no_reply_counts(world: World) -> None:
    await seated(world, ana=GOVERNMENT, ben=CIVIL)
    await world.person("ana").says('/call "Adopt the draft" thursday')
    (message,) = (await world.passes(days=1)).told("ben")
    assert "If you do not reply, you count as agreeing." in message


async def test_each_thing_is_told_once(world: World) -> None:
    ana, _ = await seated(world, ana=GOVERNMENT, ben=CIVIL)
    await ana.says('/action add "Book the room" who:@ben due:"18 december"')
    assert "Book the room" in (await world.passes(days=1)).told("ben")[0]
    await world.passes(hours=20)
    await ana.says('/action add "Order tea" who:@ben due:"18 december"')
    (message,) = (await world.passes(hours=28)).told("ben")
    assert "Order tea" in message
    assert "Book the room" not in message
    # A manual reminder makes the item appear again.
    await ana.says("/action remind A-1")
    (message,) = (await world.passes(days=3)).told("ben")
    assert "Book the room" in message


@pytest.mark.parametrize("friday", [date(2027, 3, 26), date(2027, 10, 29)])
async def test_nine_stays_nine_when_clocks_change(world: World, friday: date) -> None:
    world.stage.clock.move_to(datetime.combine(friday, time(5), UTC))
    ana, ben = await seated(world, ana=GOVERNMENT, ben=CIVIL)
    await ben.says("/settings zone:Paris")
    for day in (friday, friday + timedelta(days=3)):
        await world.passes_until(datetime.combine(day, time(5), UTC))
        await ana.says('/action add "Book the room" who:@ben')
        nine = datetime.combine(day, time(9), PARIS).astimezone(UTC)
        assert not (await world.passes_until(nine - timedelta(minutes=1))).told("ben")
        assert (await world.passes(minutes=1)).told("ben")


async def test_what_was_dealt_with_meanwhile_is_no_news(world: World) -> None:
    await seated(world, ana=GOVERNMENT, ben=CIVIL)
    await asked(world)
    await noted(world, "ben")
    await world.person("ben").says("/poll vote P-1 yes")
    assert (await world.passes(days=2)).told("ben") == []


async def test_what_is_due_before_the_next_message_goes_at_once(world: World) -> None:
    ana, _ = await seated(world, ana=GOVERNMENT, ben=CIVIL)
    for text, due in (("Book the room", "today 16:00"), ("Order tea", "today 18:00")):
        response = await ana.says(f'/action add "{text}" who:@ben due:"{due}"')
        (message,) = (post for post in response.step.posts if post.channel == "dm:ben")
        assert (text in message.text, message.edited) == (True, False)
    assert not (await ana.says('/action add "Send the report" who:@ben')).told("ben"), "that can wait"


async def test_a_thing_shrinks_to_one_line_after_a_press(world: World) -> None:
    await seated(world, ana=GOVERNMENT, ben=CIVIL)
    await asked(world, closes="3 december 12:00")
    await world.passes(days=1)
    message = world.card("Send it?", "dm:ben")
    assert "[Yes] [No] [Abstain]" in written(message)
    await world.person("ben").presses("Yes", on="Send it?")
    await world.passes(minutes=1)
    assert written(world.card("Send it?", "dm:ben"))[0] == "You voted **yes**: Send it?"


async def test_who_wants_none_is_named_on_the_pinned_card(world: World) -> None:
    ana, ben = await seated(world, ana=GOVERNMENT, ben=CIVIL)
    await ben.says("/settings messages:channel")
    await ana.says('/action add "Book the room" who:@ben due:tomorrow')
    await noted(world, "ben", urgent=True)
    response = await world.passes(minutes=2)
    assert response.told("ben") == []
    assert "something waits for you." in response.post()
    assert all(post.edited for post in response.step.posts)


async def test_the_names_go_from_the_channel_once_nothing_waits_for_them(world: World) -> None:
    ana, ben = await seated(world, ana=GOVERNMENT, ben=CIVIL)
    await ben.says("/settings messages:channel")
    await ana.says('/action add "Book the room" who:@ben due:tomorrow')
    await world.passes(minutes=2)
    await world.passes(days=1)
    assert written(world.card("something waits for you"))[-2:] == [
        "@Ben, something waits for you.",
        "[My inbox] [Join]",
    ]
    await ben.says("/action A-1 done")
    with pytest.raises(AssertionError, match="nothing in #main"):
        world.card("something waits for you")


async def test_a_coordinator_gets_the_digest_and_the_daily_message_separately(world: World) -> None:
    await seated(world, ana=GOVERNMENT, ben=CIVIL)
    await asked(world, closes=TUESDAY)
    await world.passes_until(FRIDAY)
    digest, daily = (await world.passes(days=2, hours=18)).told("ana")
    assert digest.startswith("Your week in Tea")
    assert daily.startswith("Send it?")
