"""A multipart poll and its items open, change and close together."""

from __future__ import annotations

import pytest

from bot.contracts.interactions import UserLocale
from bot.errors import ErrorCode
from bot.rendering.plain_text import render_plain_text
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, create_group, publish_group
from tests.support.scenarios.multipart_polls import open_multipart_poll
from tests.support.scenarios.text_versions import KEEP, PUBLISH, count_current_votes

THREE_ITEMS = 'items:"Names | Addresses | Votes"'


async def open_call_without_quorum(world: World) -> list[Actor]:
    people = await create_group(world)
    await people[0].send("/charter propose gnso-working-group")
    await people[0].send(f'/call "{KEEP}" {THREE_ITEMS}')
    return people


def read_poll_card(world: World) -> str:
    return render_plain_text(world.get_message("P-1").blocks, UserLocale())


async def test_editing_the_heading_requires_new_votes_on_all_items(world: World) -> None:
    ana, ben, cleo, dan = await open_multipart_poll(world, f'/poll "{KEEP}" {THREE_ITEMS}')
    for voter in (ana, ben, cleo):
        await voter.send("/vote P-1 yes")
    await dan.send("/vote P-1.2 yes")
    assert "4 people must vote" in (await ana.send(f'/poll P-1 edit "{PUBLISH}" confirmed:yes')).text
    assert "⟦-Keep" in (await dan.send("/inbox")).text
    await ben.send("/vote P-1.1 yes")
    assert "New text, vote by" in (await ben.send("/inbox")).text, "two parts still wait"
    await world.advance(days=7)
    assert "No result" in read_poll_card(world)
    assert "D-1" not in (await ana.send("/decision list")).text


async def test_edited_item_loses_only_its_own_votes(world: World) -> None:
    people = await open_multipart_poll(world, f'/call "{KEEP}" {THREE_ITEMS}')
    ana, ben, cleo, dan = people
    await ben.send("/vote P-1 agree")
    await cleo.send("/vote P-1 agree 1, 2")
    await dan.click("Read and vote")
    response = await ana.send('/poll P-1.3 edit "Salaries" confirmed:yes')
    assert "Item 3 was edited" in response.get_post()
    assert "on item 3 no longer count" in (await ben.send("/inbox")).text
    assert "Earlier votes still count" in (await cleo.send("/inbox")).text
    assert (await dan.click("Agree to all", expect="refusal")).error_code is ErrorCode.CONFLICT, (
        "he has not seen this part"
    )
    assert [await count_current_votes(ana, poll) for poll in ("P-1", "P-1.1", "P-1.3")] == [2, 2, 0]
    await ana.send('/poll P-1.3 edit "Votes" confirmed:yes')
    assert await count_current_votes(ana, "P-1.3") == 0, "a restored text revives no vote"


async def test_item_edited_late_needs_the_higher_quorum(world: World) -> None:
    ana, ben, cleo, dan = await open_multipart_poll(world, f'/poll "{KEEP}" {THREE_ITEMS}')
    for name in "efghijkl":
        await world.get_actor(name).send("/join government")
    await world.advance(days=15)
    await ana.send(f'/poll "{PUBLISH}" {THREE_ITEMS}')
    await world.advance(days=5, hours=12)
    await ana.send('/poll P-2.3 edit "Salaries" confirmed:yes')
    await dan.send("/poll recuse P-2 confirmed:yes")  # The recusal applies to every item.
    for voter in (ana, ben, cleo):
        await voter.send("/vote P-2 yes")
    await world.advance(days=2)
    await ana.send("/decision show D-1.1")
    await ana.send("/decision show D-1.2")
    await ana.send("/decision show D-1.3", expect="refusal")


async def test_call_cannot_close_early_right_after_an_item_changes(world: World) -> None:
    people = await open_call_without_quorum(world)
    ana, ben, *_ = people
    await ana.send("/poll P-1.2 cancel")
    for voter in people:
        await voter.send("/vote P-1 agree 1")
    await ana.send('/poll P-1.3 edit "Salaries" confirmed:yes')
    await ben.send("/vote P-1.3 agree")
    assert (await ana.send("/poll P-1 close", expect="refusal")).text.startswith(
        "Item 3 has changed. Voters have until"
    )
    await ana.send("/poll P-1.2 reopen")
    await ana.send("/poll P-1.3 cancel")
    assert (await ana.send("/poll P-1 close", expect="refusal")).text.startswith("Item 2 has changed.")
    for voter in people:
        await voter.send("/vote P-1 agree")
    await ana.send("/poll P-1 close")


async def test_mixed_votes_are_not_shown_as_yes(world: World) -> None:
    people = await open_multipart_poll(world, f'/poll "{KEEP}" {THREE_ITEMS}')
    ana, ben, *_ = people
    for voter in people:
        await voter.send("/vote P-1 yes")
    await ben.send("/vote P-1.2 no")
    assert "You voted item by item." in (await ben.send("/poll P-1")).text
    await ana.send("/poll P-1 close")
    table = " ".join((await ana.send("/poll P-1 votes")).text.split())
    assert "ana yes ben item by item" in table


async def test_score_reply_uses_the_items_current_title(world: World) -> None:
    ana, ben, *_ = await open_multipart_poll(world, f'/poll "{KEEP}" {THREE_ITEMS} method:score')
    await ana.send('/poll P-1.3 edit "Salaries" confirmed:yes')
    assert "Salaries 4" in (await ben.send("/vote P-1.3 4")).text
    await world.advance(days=7)
    assert "Export ballots" not in (await ben.send("/poll P-1")).text


async def test_objection_survives_an_edit_and_agree_to_all(world: World) -> None:
    ana, ben, *_ = await open_multipart_poll(world, f'/call "{KEEP}" {THREE_ITEMS}')
    await ben.send('/object P-1.2 "Too much"')
    for edit in ('/poll P-1.2 edit "Streets" confirmed:yes', f'/poll P-1 edit "{PUBLISH}" confirmed:yes'):
        await ana.send(edit)
        response = await ben.click_on_ballot("Agree to all", on="P-1")
        assert response.text.startswith("You agreed to 2 of the items. Your earlier vote on 1 other item is unchanged.")
        assert "Item with an objection: 2." in read_poll_card(world)
    await world.advance(days=7)
    assert "No consensus: item 2." in read_poll_card(world)


async def test_canceled_item_blocks_nothing_and_keeps_its_votes(world: World) -> None:
    ana, ben, cleo, dan = await open_multipart_poll(world, f'/call "{KEEP}" {THREE_ITEMS}')
    for voter in (ana, ben, cleo):
        await voter.send("/vote P-1 agree")
    await ben.send('/object P-1.2 "Too much"')
    canceled = await ana.send("/poll P-1.2 cancel")
    assert "1 objection to this item remains on record but no longer needs a response." in canceled.text
    assert "with an objection" not in read_poll_card(world)
    await dan.send("/vote P-1 agree")
    await ana.click("Undo")
    assert "Item with an objection: 2." in read_poll_card(world)
    assert await count_current_votes(ana, "P-1.2") == 3
    assert KEEP in (await dan.send("/inbox")).text, "he has not seen this part"

    await ana.send("/poll P-1.2 cancel")
    await ana.send("/poll P-1 cancel")
    assert (await ana.send("/poll P-1.1 reopen", expect="refusal")).text.startswith("This poll has been cancelled.")
    await ana.send("/poll P-1 reopen")
    await ben.send("/vote P-1.1 agree")
    await ben.send("/vote P-1.2 agree", expect="refusal")
    await ben.send("/vote P-1.3 agree")
    await ana.send("/poll P-1 close")
    assert (await ana.send("/poll P-1.2 reopen", expect="refusal")).text.startswith(
        "This poll is no longer open. It closed"
    )
    assert "Cancelled" in (await ben.send("/poll P-1.2")).text
    assert "Too much" in (await ben.send("/poll P-1.2")).text
    await ana.send("/decision show D-1.1")
    await ana.send("/decision show D-1.2", expect="refusal")
    await ana.send("/decision show D-1.3")


async def test_canceled_item_is_not_pending_and_the_last_item_cannot_be_canceled(world: World) -> None:
    ana, ben, *_ = await open_multipart_poll(world, f'/poll "{KEEP}" {THREE_ITEMS}')
    await ben.send("/vote P-1 yes 1, 2")
    assert "You have not voted on all items yet." in (await ben.send("/poll P-1")).text
    await ana.send("/poll P-1.3 cancel")
    assert KEEP not in (await ben.send("/inbox")).text
    await ana.send("/poll P-1.2 cancel")
    assert (await ana.send("/poll P-1.1 cancel", expect="refusal")).text.startswith(
        "This is the only item left in the poll."
    )


async def test_recusal_from_an_item_survives_new_members_joining(world: World) -> None:
    ana, ben, cleo, _ = await open_multipart_poll(world, f'/call "{KEEP}" {THREE_ITEMS}')
    await ben.send("/vote P-1 agree")
    await ben.send("/poll recuse P-1.2 confirmed:yes")
    await world.get_actor("zoe").send("/join government")
    assert "Turnout: 0 of 4" in (await ana.send("/poll P-1.2")).text
    assert "Turnout: 1 of 5" in (await ana.send("/poll P-1.3")).text
    await cleo.send("/vote P-1.1 agree")
    await cleo.send('/object P-1.3 "Too much"')
    await cleo.send("/poll recuse P-1 confirmed:yes")
    assert [await count_current_votes(ana, f"P-1.{item}") for item in (1, 3)] == [1, 1], "her votes are void"
    assert "with an objection" not in read_poll_card(world)


@pytest.mark.all_modules
async def test_comments_on_items_need_responses_after_closing(world: World) -> None:
    ana, ben = await create_group(world, members={"ana": GOVERNMENT, "ben": CIVIL})
    await publish_group(ana)
    await ana.send(f'/call "{KEEP}" asks:comments {THREE_ITEMS}')
    for item in (1, 2, 3):
        await ben.send(f'/comment P-1.{item} "Point {item}"')
    await ana.send("/poll P-1.3 cancel")
    await world.advance(days=7)
    await ben.send('/comment P-1.1 "Late"', expect="refusal")
    again = f'/call "{KEEP}" like:P-1 {THREE_ITEMS}'
    assert (await ana.send(again, expect="refusal")).text.startswith("2 comments are still awaiting a response.")
    for comment in ("O-1", "O-2"):
        await ana.send(f'/objection respond {comment} "Thank you." unchanged')
    await ana.send(again)


async def test_poll_closes_early_only_when_every_item_is_certain(world: World) -> None:
    ana, ben, cleo, _ = await create_group(world)
    await ana.send('/poll "Adopt?" items:"1. Tea | 2. Cake" closes:"in 4 days"')
    for member in (ana, ben, cleo):
        await member.send("/vote P-1 yes")
    await cleo.send("/vote P-1.2 no")
    await world.advance(days=2)
    assert "1 person has not voted yet" in (await ana.send("/poll P-1 close", expect="refusal")).text
    await cleo.send("/vote P-1.2 yes")
    await ana.send("/poll P-1 close")


async def test_call_with_a_quorum_reminds_of_unanswered_items(world: World) -> None:
    ana, ben, cleo, _ = await open_multipart_poll(
        world, f'/poll "{KEEP}" {THREE_ITEMS} method:call-for-consensus quorum:1/2'
    )
    await ben.send("/vote P-1 agree 1")
    await cleo.send("/vote P-1 agree 1, 2")
    await ana.send("/poll P-1.3 cancel")
    await world.advance(days=2)
    later = await world.advance(days=4, hours=23)
    reminded = {post.channel_name for post in later.step.posts if KEEP in post.text}
    assert "dm:ben" in reminded
    assert "dm:cleo" not in reminded


async def test_call_without_a_quorum_needs_no_answer_to_every_item(world: World) -> None:
    _, ben, *_ = await open_call_without_quorum(world)
    await ben.send("/vote P-1 agree 1")
    assert KEEP not in (await ben.send("/inbox")).text


async def test_vote_on_all_items_is_understood_in_another_language(world: World) -> None:
    _, ben, *_ = await open_multipart_poll(world, f'/poll "{KEEP}" {THREE_ITEMS}')
    assert "abstain on all 3 items" in (await ben.send('/vote P-1 "me abstengo"')).text


async def test_agreeing_to_a_named_item_withdraws_the_objection(world: World) -> None:
    _, ben, *_ = await open_multipart_poll(world, f'/call "{KEEP}" {THREE_ITEMS}')
    for item in (1, 2):
        await ben.send(f'/object P-1.{item} "Too much"')
    assert "Your objection has been withdrawn." in (await ben.send("/vote P-1 agree 2, 3")).text
    await world.advance(days=7)
    assert "No consensus: item 1." in read_poll_card(world)
