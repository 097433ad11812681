"""The minutes say whether a call had its quorum."""

import pytest

from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group


@pytest.fixture
async def ana(world: World) -> Actor:
    """The coordinator of four voters, of whom three were needed at yesterday's M-1."""
    ana, *_ = await create_group(world)
    await ana.send("/charter quorum 3")
    await ana.send('/meet "Call" yesterday 15:00 confirmed:yes')
    return ana


@pytest.mark.parametrize(
    ("line", "count", "quorum"),
    [
        ("/minutes write M-1 who:@ana,@ben,@cleo confirmed:yes", "\n3 of 4 members", "Quorum met: 3 needed."),
        ("/minutes write M-1 who:@ana,@ben confirmed:yes", "\n2 of 4 members", "Quorum not met: 3 needed."),
        ("/meeting rsvp M-1 present @ana @ben complete:yes", "\n2 of 4 members", "Quorum not met: 3 needed."),
        ("/meeting rsvp M-1 present @ben", "At least 1 of 4 members", "Quorum not shown: 3 needed"),
        ("/meeting rsvp M-1 present @ana @ben @cleo", "At least 3 of 4 members", "Quorum met: 3 needed."),
        ('/minutes add M-1 "It rained."', "No members were recorded", "Quorum not shown: 3 needed"),
    ],
)
async def test_only_a_complete_list_shows_a_missed_quorum(ana: Actor, line: str, count: str, quorum: str) -> None:
    await ana.send(line)

    minutes = (await ana.send("/minutes M-1")).text

    assert count in minutes
    assert quorum in minutes


async def test_everybody_is_counted_first_but_only_voters_make_the_quorum(ana: Actor) -> None:
    await ana.send('/minutes write M-1 who:@ana,@ben others:"Zoe Guest, Yan Guest" confirmed:yes')

    minutes = (await ana.send("/minutes M-1")).text

    assert "4 people were present, including 2 without a vote.\n2 of 4 members attended." in minutes
    assert "Quorum not met" in minutes


async def test_later_rules_leave_the_quorum_alone(ana: Actor) -> None:
    await ana.send("/charter quorum 4")
    await ana.send('/meet "Second call" yesterday 17:00 confirmed:yes')

    for short_id, quorum in (("M-1", "Quorum met: 3"), ("M-2", "Quorum not met: 4")):
        await ana.send(f"/minutes write {short_id} who:@ana,@ben,@cleo confirmed:yes")
        assert quorum in (await ana.send(f"/minutes {short_id}")).text


async def test_undo_makes_the_list_partial_again(ana: Actor) -> None:
    await ana.send("/meeting rsvp M-1 present")
    await ana.send("/minutes write M-1 who:@ana,@ben confirmed:yes")

    await ana.click("Undo")

    assert "Quorum not shown" in (await ana.send("/minutes M-1")).text
