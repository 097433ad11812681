"""A change of time zone skips no regular message, even if its hour has passed on the new clock."""

from collections.abc import AsyncIterator
from datetime import UTC, datetime

import pytest

from tests.support.harness import START
from tests.support.scenarios.chat_and_email import ChatAndEmailWorld, open_chat_and_email_world
from tests.support.scenarios.groups import create_group


def on_december(day: int, hour: int) -> datetime:
    return datetime(2026, 12, day, hour, tzinfo=UTC)


@pytest.fixture
async def mixed(pooled_database_url: str) -> AsyncIterator[ChatAndEmailWorld]:
    async with open_chat_and_email_world(pooled_database_url, START) as mixed:
        await create_group(mixed.world)
        yield mixed


@pytest.mark.parametrize(
    ("before", "hour", "after", "sent_at"),
    [
        ("messages:daily", 6, "Lima", "Mon 7 14:00"),
        ("messages:daily", 6, "Athens", "Mon 7 07:00"),
        ("messages:daily", 6, "Tokyo", "Mon 7 09:00"),  # The hour has passed there, so the message keeps its time.
        ("messages:weekly", 6, "Tokyo", "Mon 7 09:00"),
        ("messages:weekly zone:Lima", 6, "Tokyo", "Tue 8 00:00"),  # That time would be at night.
        ("messages:weekly zone:Lima", 11, "auto", "Mon 7 14:00"),
    ],
)
async def test_regular_message_is_not_skipped(
    mixed: ChatAndEmailWorld, before: str, hour: int, after: str, sent_at: str
) -> None:
    await mixed.send("ben", f"/settings {before}", expect="any")
    await mixed.world.advance_to(on_december(6, 12))
    await mixed.send("ana", '/poll open "Tea?" closes:"in 30 days"')
    await mixed.world.advance_to(on_december(7, hour))

    await mixed.send("ben", f"/settings zone:{after}")
    await mixed.world.advance(days=9)

    assert mixed.list_times("ben", "Tea?") == [sent_at]


@pytest.mark.slow
@pytest.mark.parametrize("frequency", ["daily", "weekly"])
async def test_weekly_digest_by_email_is_not_skipped(mixed: ChatAndEmailWorld, frequency: str) -> None:
    await mixed.publish_page("ana", "tea")
    await mixed.invite("ana", "luz")
    await mixed.send("luz", f"/settings messages:{frequency}")
    await mixed.send("ana", '/poll open "Tea?" closes:"in 3 days"')
    await mixed.world.advance_to(on_december(7, 6))

    await mixed.send("luz", "/settings zone:Tokyo")
    await mixed.world.advance(days=3)

    assert len(mixed.list_messages("luz", "Audit log hash")) == 1


async def test_repeating_reminder_is_not_skipped(mixed: ChatAndEmailWorld) -> None:
    await mixed.world.advance(hours=1)
    await mixed.send("ben", '/remind "Stretch" "every day 9:00"')
    for day, hour, zone in ((3, 6, "Tokyo"), (5, 3, "Lima")):
        await mixed.world.advance_to(on_december(day, hour))
        await mixed.send("ben", f"/settings zone:{zone}")
    await mixed.world.advance_to(on_december(7, 0))
    assert mixed.list_times("ben", "Reminder: Stretch") == [
        "Wed 2 09:00",
        "Thu 3 09:00",
        "Fri 4 00:00",
        "Sat 5 00:00",
        "Sun 6 14:00",
    ]
