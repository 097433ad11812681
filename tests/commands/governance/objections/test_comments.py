"""Anyone who can read a proposal can comment and gets a response (RFC 2026, 6.1.2; RFC 7282, 3)."""

from __future__ import annotations

from bot.errors import ErrorCode
from tests.support.harness import Actor, World
from tests.support.scenarios.consensus_group import IETF
from tests.support.scenarios.new_groups import formed
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, PRIVATE, TECHNICAL, facts, seated
from tests.support.snapshot import played_once

COMMENTS = '/object P-1 "Clocks drift" kind:comment'


@played_once
async def last_call(world: World) -> list[Actor]:
    """Open P-1 as a last call chaired by Ana. Ben, Cleo and Dan are members, and Zoe is not."""
    members = await seated(world, ana=TECHNICAL, ben=GOVERNMENT, cleo=PRIVATE, dan=CIVIL)
    assert (await members[0].says(f"/group charter propose {IETF}")).ok
    await formed(world)
    response = await members[0].says('/poll "Publish the draft?" kind:last-call closes:"in 14 days"')
    assert response.ok, response.text
    return [*members, world.person("zoe")]


async def test_a_comment_from_outside_reaches_the_chair_and_gets_an_answer(world: World) -> None:
    ana, ben, *_, zoe = await last_call(world)
    await ben.says("/vote P-1 live")
    assert "Add a comment" in (await zoe.says('/object P-1 "Clocks drift"')).text
    assert (await zoe.presses("Add a comment")).why is ErrorCode.INCOMPLETE, "a window asks for it"
    response = await zoe.says(COMMENTS)
    assert response.text.startswith(
        "Comment posted: “Clocks drift”\nana is asked to answer.\nIt does not block."
    )
    assert "zoe ⟦guest⟧ comments on “Publish the draft?”\nClocks drift" in (await ana.whispers("/me")).text
    await world.passes(days=14)
    determine = '/outcome P-1 "rough consensus" "Nobody objects."'
    assert "A comment has no answer yet.\n[1] Answer" in (await ana.says(determine)).text
    assert (await ana.says('/object O-1 answer "Section 4 says how." stays')).ok
    assert (
        "zoe ⟦guest⟧ comments: Clocks drift\nAnswer from ana: Section 4 says how."
        in (await zoe.says("/object O-1 show")).text
    )
    assert (await zoe.says("/object O-1 resolved")).text == "Resolved. Thank you.\nClocks drift\n[1] Undo"
    assert (await ana.says(determine)).ok


async def test_who_comments_from_outside_has_no_other_right(world: World) -> None:
    ana, *_, zoe = await last_call(world)
    assert (await zoe.says(COMMENTS)).ok
    assert "zoe" not in (await ana.says("/member list")).text
    assert (await zoe.says("/vote P-1 live")).why is ErrorCode.NOT_ALLOWED
    assert (await zoe.says("/member list")).why is ErrorCode.NOT_ALLOWED
    await world.passes(days=14)
    for name in ("eve", "fay", "gus", "hal", "ida"):
        assert (await world.person(name).says("/join civil society")).ok
    assert "asked to let you in" in (await zoe.says("/join civil society")).text, "a comment opens no door"


async def test_a_comment_is_treated_as_an_objection_of_its_author(world: World) -> None:
    ana, ben, *_, zoe = await last_call(world)
    assert (await zoe.says(COMMENTS)).ok
    assert (await ben.says('/object P-1 "Good work" kind:comment')).ok
    assert (await ben.says("/object O-1 treat")).why is ErrorCode.NOT_ALLOWED
    assert (await ana.says("/object O-2 treat")).text == "ben can vote, so only they can object."
    assert "Treat as objection" in (await ana.says("/object O-1 show")).text
    assert (await ana.presses("Treat as objection")).text == "This is an objection of zoe now."
    await world.passes(days=14)
    assert (await facts(world, "poll.closed"))[0]["objections"] == {"standing": ["O-1"], "settled": []}


async def test_support_from_elsewhere_is_the_reason_of_the_chair(world: World) -> None:
    ana, *_ = await last_call(world)
    await world.passes(days=14)
    response = await ana.says('/outcome P-1 "rough consensus" "Twelve people supported it on the list."')
    assert response.ok, response.text


async def test_who_was_removed_cannot_comment(world: World) -> None:
    ana, *_, dan, _ = await last_call(world)
    assert (await ana.says('/member remove @dan "Spam"')).ok
    assert (await dan.says(COMMENTS)).text == "A coordinator removed you from Tea, so you cannot comment."
