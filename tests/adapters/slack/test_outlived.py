"""Tests that rotations and action items in Slack survive a crash."""

from __future__ import annotations
import signal
import pytest
from tests.adapters.slack.conftest import Bot
from tests.adapters.slack.fake_server import Loopback
from tests.adapters.slack.test_life import card
from tests.adapters.slack.test_life import deliver
from tests.adapters.slack.test_life import founded
from tests.adapters.slack.test_life import posted
from tests.adapters.slack.test_life import restarted
from tests.adapters.slack.users import Deliver
from tests.adapters.slack.users import member
from tests.support.scenarios.rotations import people

__all__ = ["deliver"]


@pytest.mark.slow
async def test_turns_and_action_items_survive_a_kill(slack: Loopback, bot: Bot, deliver: Deliver) -> None:
    ana, ben = (member(slack, deliver, name) for name in ("ana", "ben"))
    await founded(ana, ben)
    await ana.types('rota create "scribe" "every tuesday 14:00"')
    await ana.types('poll open "Tea?"')
    poll_card = await card(slack, "Tea?")
    form = await ben.uses("action add", poll_card)
    assert "Book the room" in (await ben.submits(form, {"text": "Book the room."})).text
    left_open = await ana.uses("action add", poll_card)
    turn = await ana.types("rota next")
    assert "Scribe" in turn.text
    await bot.ends(signal.SIGKILL)
    await restarted(slack, bot)
    added = await ana.submits(left_open, {"text": "Bring cups."})
    assert "Bring cups" in added.text, "a modal opened before the restart is accepted"
    assert "Done: Book the room." in (await ben.types("action done A-1")).text
    assert "Bring cups" in (await ana.types("action list")).text
    assert people((await ana.types("rota next")).text) == people(turn.text), "turn assignments are unchanged"
    posts = [message.words for message in posted(slack, "Tea?")]
    assert len(posts) == len(set(posts)), "no message is posted twice"
