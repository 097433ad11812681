"""A guest who can read a proposal can comment and gets a response (RFC 2026, 6.1.2; RFC 7282, 3)."""

from __future__ import annotations

from bot.errors import ErrorCode
from storage.account import delivery_log
from tests.support.harness import Actor, World
from tests.support.scenarios.consensus_group import IETF
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, TECHNICAL, create_group
from tests.support.scenarios.new_groups import activate_group
from tests.support.scenarios.poll_group import list_audit_facts
from tests.support.snapshot import cached_setup

COMMENT_COMMAND = '/object P-1 "Clocks drift" kind:comment'


@cached_setup
async def open_last_call(world: World) -> list[Actor]:
    """Open P-1 as a last call chaired by Ana. Ben, Cleo and Dan are members, and Zoe is not."""
    members = await create_group(world, members={"ana": TECHNICAL, "ben": GOVERNMENT, "cleo": PRIVATE, "dan": CIVIL})
    await members[0].send(f"/charter propose {IETF}")
    await activate_group(world)
    await members[0].send('/poll "Publish the draft?" kind:last-call closes:"in 14 days"')
    return [*members, world.get_actor("zoe")]


async def test_guest_comment_reaches_the_chair_and_needs_a_response(world: World) -> None:
    ana, ben, *_, zoe = await open_last_call(world)
    await ben.send("/vote P-1 live")
    assert "Only members can object." in (await zoe.send('/object P-1 "Clocks drift"', expect="refusal")).text
    response = await zoe.send(COMMENT_COMMAND)
    assert response.text.startswith(
        "Comment posted: “Clocks drift” ana has been asked to respond. "
        "At least one comment needs a response before the outcome is determined."
    )
    assert "zoe ⟦guest⟧ has commented." in (await ana.send_dm("/inbox")).text
    await world.advance(days=14)
    determine = '/outcome P-1 "rough consensus" "Nobody objects."'
    assert (
        "At least one comment needs a response before the outcome is determined.\n[1] Respond"
        in (await ana.send(determine, expect="refusal")).text
    )
    await ana.send('/objection respond O-1 "Section 4 says how." unchanged')
    assert "Overdue" not in (await zoe.send_dm("/inbox")).text
    assert (
        "zoe ⟦guest⟧ commented: Clocks drift\nResponse from ana: Section 4 says how."
        in (await zoe.send("/object O-1 show")).text
    )
    assert (await zoe.send("/object O-1 resolved")).text == "Marked as resolved: “Clocks drift”\n[1] Undo"
    await ana.send(determine)


async def test_commenting_gives_a_guest_no_other_permissions(world: World) -> None:
    ana, *_, zoe = await open_last_call(world)
    await zoe.send(COMMENT_COMMAND)
    assert "zoe" not in (await ana.send("/member list")).text
    assert (await zoe.send("/vote P-1 live", expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    assert (await zoe.send("/member list", expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    await world.advance(days=14)
    for name in ("eve", "fay", "gus", "hal", "ida"):
        await world.get_actor(name).send("/join civil society")
    assert "asked to approve your request to join" in (await zoe.send("/join civil society")).text, (
        "a comment opens no door"
    )


async def test_guest_comment_can_be_escalated_to_an_objection(world: World) -> None:
    ana, ben, *_, zoe = await open_last_call(world)
    await zoe.send(COMMENT_COMMAND)
    assert "A comment does not block" in (await ana.send('/object O-1 overrule "No"', expect="refusal")).text
    await ben.send('/object P-1 "Good work" kind:comment')
    assert (await ben.send("/comment escalate O-1", expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    assert (await ana.send("/comment escalate O-2", expect="refusal")).text == (
        "You cannot turn this comment into an objection, because ben is eligible to vote and can raise an"
        " objection themselves."
    )
    assert "Treat as objection" in (await ana.send("/object O-1 show")).text
    assert (await ana.click("Treat as objection")).text == "The comment from zoe will now be treated as an objection."
    await world.advance(days=14)
    assert (await list_audit_facts(world, "poll.closed"))[0]["objections"] == {
        "open": ["O-1"],
        "settled": [],
    }


async def test_escalating_an_answered_comment_notifies_its_author(world: World) -> None:
    ana, *_, zoe = await open_last_call(world)
    start = world.now
    await zoe.send(COMMENT_COMMAND)
    for line in ('/objection respond O-1 "See section 4." unchanged', "/comment escalate O-1"):
        await ana.send(line)
        await world.advance(days=1)
    entries = await world.read_db(lambda tx: delivery_log.list_log_entries(tx, start))
    assert [entry.notification.short_id for entry in entries if entry.person_name == "zoe"] == ["O-1", "O-1"]


async def test_chair_can_cite_outside_support_for_rough_consensus(world: World) -> None:
    ana, *_ = await open_last_call(world)
    await world.advance(days=14)
    await ana.send('/outcome P-1 "rough consensus" "Twelve people supported it on the list."')


async def test_removed_member_cannot_comment(world: World) -> None:
    ana, *_, dan, _ = await open_last_call(world)
    await ana.send('/member remove @dan "Spam"')
    assert (
        await dan.send(COMMENT_COMMAND, expect="refusal")
    ).text == "You cannot comment because a coordinator has removed you from Tea."


async def test_guest_who_objects_to_a_counted_vote_is_offered_a_comment(world: World) -> None:
    ana, *_ = await create_group(world)
    await activate_group(world)
    await ana.send('/poll "Adopt?"')
    zoe = world.get_actor("zoe")
    await zoe.send('/object P-1 "Clocks drift"', expect="refusal")
    await zoe.click("Add a comment", expect="prompt")
