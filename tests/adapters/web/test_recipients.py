"""Webhooks, mailing lists and reports pause when the member who added them leaves a private group."""

from __future__ import annotations

import pytest

from tests.support.scenarios.invitations import letters
from tests.support.scenarios.poll_group import four
from tests.support.scenarios.recipients import BOARD, LIST, add_recipients
from tests.support.site import Site
from tests.support.webhook_receiver import Receiver, decides

pytestmark = pytest.mark.postgres


@pytest.mark.parametrize("departure", ["leaves", "is removed", "is erased", "leaves the chat"])
async def test_recipients_are_paused_until_a_coordinator_resumes_them(
    allowing: Site, receiver: Receiver, departure: str
) -> None:
    site = allowing
    ana, ben, *others = await four(site.world)
    assert (await ana.says("/member role @ben coordinator")).ok
    await add_recipients(site, ben, receiver.url)
    assert (await ana.says("/recipient list")).text.count("active, set up by ben") == 3

    outcome = await {
        "leaves": lambda: ben.says("/member leave sure:yes"),
        "is removed": lambda: ana.says('/member remove @ben "Changed employer."'),
        "is erased": lambda: ben.says("/privacy erase sure:yes"),
        "leaves the chat": ben.leaves,
    }[departure]()
    notices = [*outcome.told("ana"), *(await site.world.passes(days=1)).told("ana")]
    assert "has left the group. Should it continue?" in " ".join(notices)
    assert (await ana.says("/inbox")).text.count("Should it continue?") == 3

    await decides([ana, *others], "Green tea?", "P-1")
    site.world.card("Green tea?")  # The chat channel is not paused.
    assert "are paused" in (await ana.says('/report write "All is well."')).text
    assert "is paused" in (await ana.says("/webhook test 1")).text
    assert not await letters(site, days=1)
    assert not receiver.take()
    assert not (await others[0].says(f'/recipient resume "{LIST}"')).ok

    for name in ("127.0.0.1", LIST, BOARD):
        assert "resumed" in (await ana.says(f'/recipient resume "{name}"')).text
    assert (await ana.says('/report write "All is well."')).ok
    assert (await ana.says('/poll "Black tea?"')).ok
    emails = await letters(site)
    assert emails.keys() == {LIST, BOARD}
    assert "Green tea?" not in emails[LIST]["Subject"], "a mailing list does not get what it missed"
    assert [event["type"] for event in receiver.take()] == ["decision.made"], "the missed event follows"
    assert "Should it continue?" not in (await ana.says("/inbox")).text


async def test_the_recipients_of_a_public_group_go_on(allowing: Site, receiver: Receiver) -> None:
    ana, ben, *others = await four(allowing.world)
    for line in ("/member role @ben coordinator", "/group set public:yes"):
        assert (await ana.says(line)).ok
    await add_recipients(allowing, ben, receiver.url)
    await allowing.world.passes(hours=49)
    assert (await ben.says("/member leave sure:yes")).ok
    await decides([ana, *others], "Green tea?", "P-1")
    assert LIST in await letters(allowing)
    assert len(receiver.take()) == 1
