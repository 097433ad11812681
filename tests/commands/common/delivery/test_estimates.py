"""What senders and members are told about who will be notified, when and how."""

import re
from datetime import UTC, datetime, timedelta
from random import Random  # noqa: TID251 - with a seed

import pytest

from bot.domain.delivery_log import UNDO_DELAY
from commands.common.delivery import estimates
from tests.support.harness import START, World
from tests.support.scenarios.chat_and_email import open_chat_and_email_world
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.read_models import run_query


@pytest.mark.parametrize(("limit", "form_warns"), [(3, True), (2, False)])
async def test_estimate_is_exact_up_to_its_limit(
    world: World, monkeypatch: pytest.MonkeyPatch, limit: int, form_warns: bool
) -> None:
    monkeypatch.setattr(estimates, "MAX_RECIPIENTS", limit)
    ana, ben, *_ = await create_group(world)
    await ben.send("/settings messages:off")
    reply = await ana.send('/poll "Tea?"')
    assert "ben cannot be reached." in reply.text
    form = await ana.open_form("/action add")
    assert [field.name for field in form.fields if "cannot be reached" in repr(field.hint)] == ["who"] * form_warns


@pytest.mark.parametrize(
    ("who", "promise"),
    [
        ("@ben", "ben will be notified by Wed 9 Dec, 09:00"),
        ("@ben @cleo", "cleo will be notified."),
        ("@ben @cleo @dan", "2 people will be notified."),
    ],
)
async def test_absence_sets_the_time_only_for_a_sole_recipient(world: World, who: str, promise: str) -> None:
    ana, ben, *_ = await create_group(world)
    await ben.send('/away until:"8 december"')
    reply = await ana.send(f'/action "Draft" {who}')
    assert promise in reply.text
    assert "ben is away until" in reply.text


async def test_settings_name_the_route(world: World) -> None:
    _, ben, *_ = await create_group(world)
    for choice, label in (("channel", "Mention in the channel"), ("off", "Off"), ("daily", "Direct message")):
        await ben.send(f"/settings messages:{choice}")
        (shown,) = (await run_query(ben, "/me"))["notifications"]["state_labels"]
        assert label in shown


FEW_MINUTES = timedelta(minutes=15)


def parse_promise(reply: str, now: datetime) -> datetime:
    if "will be notified." in reply:
        return now + FEW_MINUTES
    match = re.search(r"notified by \w+ (\d+) Dec, (\d+):(\d+)", reply)
    assert match, reply
    day, hour, minute = map(int, match.groups())
    return datetime(2026, 12, day, hour, minute, tzinfo=UTC)


@pytest.mark.slow
@pytest.mark.seeds(4, fuzz=10)
async def test_promised_time_is_the_time_of_sending(pooled_database_url: str, seed: int) -> None:
    random = Random(seed)
    async with open_chat_and_email_world(pooled_database_url, START) as tea:
        world = tea.world
        ana, ben, *_ = await create_group(world)
        await ben.send(f"/settings messages:{random.choice(('immediately', 'daily', 'weekly'))}")
        await ben.send(f"/settings zone:{random.choice(('Europe/Paris', 'Asia/Kathmandu', 'America/Santiago'))}")
        if random.random() < 0.5:
            await ben.send('/away until:"2 december"')
        promises = {}
        after_deadlines = []
        untimed_receipts = []
        for number in range(10):
            await world.advance(minutes=random.choice((1, 7, 7, 7, 400, 1900)))
            due_at = world.now + timedelta(hours=random.choice((60, 100, 300)))
            after_deadlines.append(due_at + UNDO_DELAY)  # The planner then runs, and releases what the night held.
            reply = await ana.send(f'/action add "Chapter {number}" who:@ben due:"{due_at:%Y-%m-%d %H:%M} UTC"')
            if "will be notified." in reply.text:
                untimed_receipts.append(world.now)
            if "ben will not be notified in time" not in reply.text:  # Ana may have reached the sender's limit.
                promises[f"Chapter {number}"] = parse_promise(reply.text, world.now)
        await world.advance(days=8)

        for title, promised_at in promises.items():
            sent_at = tea.list_messages("ben", title)[0].received_at
            assert sent_at <= promised_at
            is_imminent = any(timedelta(0) <= sent_at - time <= FEW_MINUTES for time in untimed_receipts)
            assert is_imminent or sent_at in (*promises.values(), *after_deadlines), "only another item makes it early"
