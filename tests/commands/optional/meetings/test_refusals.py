"""Who may change a meeting, its agenda and its attendance."""

from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.refusals import assert_refused
from tests.support.snapshot import cached_setup


@cached_setup
async def schedule_meeting(world: World) -> list[Actor]:
    actors = await create_group(world)
    await actors[0].send('/meeting schedule "tomorrow 09:00"')
    return actors


async def test_member_cannot_move_a_meeting(world: World) -> None:
    _, ben, *_ = await schedule_meeting(world)
    await assert_refused(ben, "/meeting edit M-1 16:00", "Only the organiser or a facilitator")


async def test_member_cannot_reorder_the_agenda_or_change_another_members_item(world: World) -> None:
    _, ben, cleo, _ = await schedule_meeting(world)
    await ben.send('/agenda add M-1 "Budget"')
    await assert_refused(ben, "/agenda edit M-1 Budget position:1", "Only a facilitator or coordinator")
    for line in ("/agenda edit M-1 Budget minutes:5", "/agenda remove M-1 Budget"):
        await assert_refused(cleo, line, "Only ben or a facilitator can change this agenda item.")


async def test_member_cannot_send_apologies_for_another(world: World) -> None:
    _, ben, *_ = await schedule_meeting(world)
    await assert_refused(ben, "/meeting rsvp M-1 apologies @cleo", "on behalf of others")


async def test_guest_can_ask_to_speak_only_for_themselves(world: World) -> None:
    await schedule_meeting(world)
    await world.advance(days=1)
    zoe = world.get_actor("zoe")
    await zoe.send("/meeting speak M-1")
    await assert_refused(zoe, "/meeting speak M-1 who:@ben", "Only members can do this.")


async def test_applicant_cannot_speak_as_a_guest(world: World) -> None:
    ana, *_ = await schedule_meeting(world)
    await ana.send("/group settings joining:approved")
    zoe = world.get_actor("zoe")
    await zoe.send("/join government")
    await world.advance(days=1)
    await assert_refused(zoe, "/meeting speak M-1", "has not yet been approved")


async def test_removed_member_cannot_speak_as_a_guest(world: World) -> None:
    ana, ben, *_ = await schedule_meeting(world)
    await ana.send('/member remove @ben "Spam" confirmed:yes')
    await world.advance(days=1)
    await assert_refused(ben, "/meeting speak M-1", "Only members can do this.")
