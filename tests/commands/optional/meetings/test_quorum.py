"""The minutes say whether a call had its quorum."""

import pytest

from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group, make_first_decision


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


@pytest.mark.parametrize(
    ("line", "quorum"),
    [
        ("/minutes write M-1 who:@ana,@cleo,@dan confirmed:yes", "Quorum met"),
        ("/minutes write M-1 who:@ana,@ben,@cleo confirmed:yes", "Quorum not met: the rules need more voters from"),
        ("/meeting rsvp M-1 present @ana @ben @cleo", "Quorum not shown: the rules need more voters from"),
    ],
)
async def test_quorum_needs_the_stakeholder_groups_that_a_poll_needs(world: World, line: str, quorum: str) -> None:
    """Three stakeholder groups must take part. Ana and Ben are in the same one until after the call."""
    ana, *_ = await create_group(world, charter="balanced")
    await ana.send('/meet "Call" yesterday 15:00 confirmed:yes')
    await ana.send(line)

    await ana.send('/member edit @ben stakeholder:"technical community"')

    assert quorum in (await ana.send("/minutes M-1")).text


async def test_new_members_do_not_make_up_the_quorum(world: World) -> None:
    ana, ben, cleo, _ = await create_group(world)
    await make_first_decision(ana, ben, cleo)
    await world.advance(days=30)
    for name in ("eve", "fay"):
        await world.get_actor(name).send("/join government")
    await ana.send('/meet "Call" yesterday 15:00 confirmed:yes')

    for who, quorum in (("@ana,@eve,@fay", "Quorum not met: 4 needed."), ("@ana,@ben", "Quorum met: 2 needed.")):
        await ana.send(f"/minutes write M-1 who:{who} confirmed:yes")
        assert quorum in (await ana.send("/minutes M-1")).text


async def test_one_of_two_voters_is_no_quorum(world: World) -> None:
    ana, _ = await create_group(world, members={"ana": "", "ben": "government"})
    await ana.send('/meet "Call" yesterday 15:00 confirmed:yes')

    await ana.send("/minutes write M-1 who:@ana confirmed:yes")

    assert "Quorum not met: 2 needed." in (await ana.send("/minutes M-1")).text
