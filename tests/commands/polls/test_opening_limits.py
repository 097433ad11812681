"""What a member who may not propose can post, and the settings that are refused because they have no effect."""

import pytest

from bot.errors import ErrorCode
from storage.polls.polls import Poll
from tests.support.harness import World
from tests.support.scenarios.groups import create_group


@pytest.mark.parametrize("charter", ["balanced", "roberts-majority", "w3c-consensus", "ietf-rough-consensus"])
async def test_any_member_can_post_what_decides_nothing(world: World, charter: str) -> None:
    _, ben, *_ = await create_group(world, charter=charter)
    await ben.send('/poll "Where?" Accra, Lima')
    await ben.send('/poll "When?" method:availability options:"20 dec 10:00 | 21 dec 10:00"')
    assert (await ben.send('/poll "Adopt?"', expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    await ben.click("Post as quick poll")
    assert not await world.read_db(lambda tx: any(tx.get_one(Poll, number).is_proposal for number in (1, 2, 3)))


async def test_member_who_cannot_propose_is_offered_no_proposal_or_meeting(world: World) -> None:
    ana, ben, *_ = await create_group(world, charter="balanced")
    await ana.send("/group modules on:meetings")
    menu = (await ben.send("/new")).text
    assert "Quick poll" in menu
    assert "Consensus" not in menu
    for line in ('/meet "Call" "friday 15:00"', '/agreed "Rent the hall" present:all'):
        assert (await ben.send(line, expect="refusal")).error_code is ErrorCode.NOT_ALLOWED


async def test_setting_without_effect_is_refused_with_its_reason(world: World) -> None:
    ana, *_ = await create_group(
        world, members=dict.fromkeys(("ana", "ben", "cleo", "dan", "eve"), ""), stakeholders="none"
    )
    date_poll = 'method:availability options:"20 dec 10:00 | 21 dec 10:00"'
    await ana.send('/poll "Adopt?" quorum:4')
    await ana.send(f'/poll "When?" {date_poll}')
    for line, reason in [
        ('/poll "Meet?" quorum:2', "already has a quorum of 3"),
        ('/poll edit P-1 "Adopt it?" quorum:3', "already has a quorum of 4"),
        ("/poll edit P-2 quorum:3", "does not pass or fail"),
        (f'/poll "Meet?" {date_poll} quorum:3', "does not pass or fail"),
        (f'/poll "Meet?" {date_poll} group_quorum:1/2', "does not pass or fail"),
        ('/poll "Meet?" method:rough-consensus groups:2', "does not pass or fail"),
        ('/poll "Meet?" group_threshold:1/2', "has no stakeholder groups"),
        ('/poll "Meet?" Accra, Lima method:ranked publish:yes', "Only a secret ranked vote"),
    ]:
        assert reason in (await ana.send(line, expect="refusal")).text


async def test_new_group_takes_no_quorum_if_its_chair_determines_consensus(world: World) -> None:
    refusal = await world.get_actor("ana").send("/group create Tea rules:w3c-consensus quorum:5", expect="refusal")
    assert "would have no effect" in refusal.text
