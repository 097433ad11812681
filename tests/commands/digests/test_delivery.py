"""A digest arrives when it was promised, and the delivery log says why if it does not."""

from collections.abc import AsyncIterator

import pytest

from tests.support.scenarios.chat_and_email import ChatAndEmailWorld
from tests.support.scenarios.december import (
    advance_to,
    make_december_time,
    open_tea_group,
    pass_poll,
    read_digest_outcomes,
)


@pytest.fixture
async def tea(pooled_database_url: str) -> AsyncIterator[ChatAndEmailWorld]:
    async with open_tea_group(pooled_database_url) as tea:
        yield tea


async def test_digest_is_sent_separately_at_its_scheduled_time(tea: ChatAndEmailWorld) -> None:
    await tea.send("ana", "/settings at:7:00")
    await tea.send("ana", '/poll open "Adopt?" closes:"8 december 12:00"')
    await advance_to(tea, 8)
    assert tea.list_times("ana", "Adopt?") == ["Mon 7 07:00", "Mon 7 09:00"]
    (digest,) = tea.list_messages("ana", "Your week in Tea")
    assert (digest.received_at, digest.is_silent) == (make_december_time(7, 9), False)


async def test_digest_is_sent_during_an_absence(tea: ChatAndEmailWorld) -> None:
    await advance_to(tea, 3, 10)
    await pass_poll(tea, "Adopt?")
    await advance_to(tea, 5, 10)
    await tea.send("ana", '/away until:"8 december"')
    await advance_to(tea, 22)
    assert tea.list_times("ana", "Adopt? · Passed") == ["Mon 7 09:00"]


@pytest.mark.slow
@pytest.mark.parametrize("count", [4, 7])
async def test_digest_lists_up_to_five_decisions(tea: ChatAndEmailWorld, count: int) -> None:
    await tea.send("ana", '/poll open "Still open?" closes:"8 december 12:00"')
    for number in range(count):
        await pass_poll(tea, f"Question {number}?")
    await advance_to(tea, 8)
    (digest,) = tea.list_messages("ana", "Your week in Tea")
    assert [f"Question {n}?" in digest.text for n in range(count)] == [n < 5 for n in range(count)]
    assert ("and 2 more" in digest.text) == (count == 7)


async def test_the_digest_names_more_than_three_polls_without_a_result(tea: ChatAndEmailWorld) -> None:
    for number in range(5):
        await tea.send("ana", f'/poll open "Question {number}?" closes:"4 december 12:00"')
    await advance_to(tea, 8)
    assert tea.list_messages("ana", "Your week in Tea")[0].text.count("No result.") == 5


async def test_result_at_the_digest_time_appears_in_exactly_one_digest(tea: ChatAndEmailWorld) -> None:
    await tea.send("ana", '/poll open "Just before?" closes:"7 december 9:00"')
    await advance_to(tea, 7, 9)
    await pass_poll(tea, "Just after?")
    await advance_to(tea, 22)
    assert tea.list_times("ana", "Just before?\nNo result") == ["Mon 7 09:00"]
    assert tea.list_times("ana", "Just after? · Passed") == ["Mon 14 09:00"]


async def test_digest_period_leaves_out_a_quiet_week(tea: ChatAndEmailWorld) -> None:
    await pass_poll(tea, "First?")
    await advance_to(tea, 16)
    await pass_poll(tea, "Second?")
    await advance_to(tea, 22)
    first, second = (message.text for message in tea.list_messages("ana", "Your week"))
    assert "Tue 1 Dec to Mon 7 Dec" in first
    assert "Mon 14 Dec to Mon 21 Dec" in second
    assert await read_digest_outcomes(tea, "ana") == [
        ("sent", "scheduled"),
        ("dropped", "nothing_to_report"),
        ("sent", "scheduled"),
    ]


async def test_a_digest_with_results_of_several_weeks_is_not_called_a_week(tea: ChatAndEmailWorld) -> None:
    await pass_poll(tea, "Adopt?")
    await tea.simulate_downtime(make_december_time(23, 12) - tea.now)
    (digest,) = tea.list_messages("ana", "Adopt? · Passed")
    assert digest.text.startswith("Digest for Tea")
    assert "Tue 1 Dec to Wed 23 Dec" in digest.text
    assert await read_digest_outcomes(tea, "ana") == [("sent", "downtime")]


async def test_a_monthly_digest_does_not_say_week(tea: ChatAndEmailWorld) -> None:
    result = await tea.send("ana", '/digest schedule "FREQ=MONTHLY;BYMONTHDAY=7;BYHOUR=9;BYMINUTE=0"')
    assert "Your next digest is due Mon 7 Dec, 09:00" in result.text
    await pass_poll(tea, "Adopt?")
    await advance_to(tea, 8)
    (digest,) = tea.list_messages("ana", "Adopt? · Passed")
    for text in (digest.text, digest.subject, (await tea.send("ana", "/digest show")).text):
        assert "week" not in text.lower()


async def test_digest_is_not_sent_to_a_member_who_disabled_direct_messages(tea: ChatAndEmailWorld) -> None:
    await tea.send("ana", "/settings messages:off")
    assert "ana will not receive the digest" in (await tea.send("ana", '/digest schedule "every friday 9:00"')).text
    await pass_poll(tea, "Adopt?")
    await advance_to(tea, 5)
    assert tea.list_messages("ana") == []
    assert await read_digest_outcomes(tea, "ana") == [("dropped", "opted_out")]


async def test_the_digest_follows_a_new_time_zone_of_the_group(tea: ChatAndEmailWorld) -> None:
    await pass_poll(tea, "Adopt?")
    await tea.send("ana", '/group settings zone:"Africa/Nairobi"')
    await advance_to(tea, 8)
    assert tea.list_times("ana", "Your week in Tea") == ["Mon 7 06:00"]
