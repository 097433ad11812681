"""Turns and actions in Slack, before and after the bot is killed."""

from __future__ import annotations

import signal

import pytest

from tests.adapters.slack.conftest import Bot
from tests.adapters.slack.fake_server import Loopback
from tests.adapters.slack.test_life import card, deliver, founded, posted, restarted
from tests.adapters.slack.users import Deliver, member
from tests.support.scenarios.rotations import people

__all__ = ["deliver"]


@pytest.mark.slow
async def test_turns_and_actions_outlive_a_kill(slack: Loopback, bot: Bot, deliver: Deliver) -> None:
    ana, ben = (member(slack, deliver, name) for name in ("ana", "ben"))
    await founded(ana, ben)
    await ana.types('rota create "scribe" "every tuesday 14:00"')
    await ana.types('poll open "Tea?"')
    announced = await card(slack, "Tea?")
    form = await ben.uses("action add", announced)
    assert "Book the room" in (await ben.submits(form, {"text": "Book the room."})).text
    left_open = await ana.uses("action add", announced)
    turn = await ana.types("rota next")
    assert "Scribe" in turn.text
    await bot.ends(signal.SIGKILL)
    await restarted(slack, bot)
    added = await ana.submits(left_open, {"text": "Bring cups."})
    assert "Bring cups" in added.text, "the form of before is taken"
    assert "Done: Book the room." in (await ben.types("action done A-1")).text
    assert "Bring cups" in (await ana.types("action list")).text
    assert people((await ana.types("rota next")).text) == people(turn.text), (
        "turns stay with whom they were given to"
    )
    said = [one.words for one in posted(slack, "Tea?")]
    assert len(said) == len(set(said)), "nothing is said twice"
