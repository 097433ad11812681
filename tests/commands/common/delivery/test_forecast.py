"""What senders and members are told about who will be notified, when and how."""

from __future__ import annotations

import pytest

from commands.common.delivery import forecast
from tests.support.harness import World
from tests.support.scenarios.adopted_report import run_query
from tests.support.scenarios.groups import create_group


@pytest.mark.parametrize(
    ("limit", "promise", "form_warns"), [(3, "2 people will be notified by", True), (2, "Up to 3 people", False)]
)
async def test_forecast_is_exact_up_to_its_limit(
    world: World, monkeypatch: pytest.MonkeyPatch, limit: int, promise: str, form_warns: bool
) -> None:
    monkeypatch.setattr(forecast, "MAX_RECIPIENTS", limit)
    ana, ben, *_ = await create_group(world)
    await ben.send("/settings messages:off")
    reply = await ana.send('/poll "Tea?"')
    assert promise in reply.text
    assert "ben cannot be reached." in reply.text
    form = await ana.open_form("/action add")
    assert [field.name for field in form.fields if "cannot be reached" in repr(field.hint)] == ["who"] * form_warns


@pytest.mark.parametrize(
    ("who", "promise"),
    [
        ("@ben", "ben will be notified by Wed 9 Dec, 09:00"),
        ("@ben @cleo", "cleo will be notified within two minutes."),
        ("@ben @cleo @dan", "2 people will be notified within two minutes."),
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
