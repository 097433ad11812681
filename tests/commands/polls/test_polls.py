"""The poll life cycle: opening, voting, closing and results. See `test_views.py` for the cards."""

from datetime import timedelta

import pytest

from bot.contracts.interactions import Reply
from bot.errors import ErrorCode
from tests.support.chat.cards import read_turnout
from tests.support.harness import World, format_response
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, create_group
from tests.support.scenarios.poll_group import (
    list_audit_facts,
    list_audit_kinds,
    send_before_jobs,
)


@pytest.mark.ci
@pytest.mark.postgres
async def test_poll_runs_from_opening_to_result(world: World) -> None:
    ana, ben, cleo, dan = await create_group(world)
    opened = await ana.send('/poll "Adopt the draft?"')
    assert opened.text.startswith("Binding poll posted")
    assert read_turnout(opened.get_post()) == (0, 4)
    voted = await ben.click("Yes", on="P-1")
    assert [(post.is_edited, read_turnout(post.text) == (1, 4)) for post in voted.step.posts] == [(True, True)]
    for actor, line in ((cleo, "no"), (cleo, "oui"), (dan, "no")):
        await actor.send(f"/poll vote p1 {line}")
    *_, page, card, reply = (await world.advance(days=7)).step.posts
    assert "Adopt the draft?" not in page.text, "the pinned card looks ahead"
    assert card.is_edited
    assert "Passed. It needed a majority.\nYes: 2\nNo: 1" in card.text
    assert reply.text == "✓ Adopt the draft?\nPassed, 2 to 1. All 3 stakeholder groups voted."
    assert reply.parent_message_first_line.endswith("Adopt the draft?")
    assert await list_audit_kinds(world, "P-1") == ["poll.opened", *["ballot.cast"] * 4, "poll.closed"]
    assert "The audit log is intact (all 13 entries checked)" in (await ana.send("/audit verify")).text


async def test_quorum_counts_abstentions_and_excludes_absent_members(world: World) -> None:
    ana, ben, cleo, dan = await create_group(world)
    await dan.send('/away until:"in 20 days"')
    opened = await ana.send('/poll open "Adopt?" quorum:1')
    card = opened.get_post()
    assert read_turnout(card) == (0, 4)
    assert "at least 3 members" in card
    await ana.send("/poll vote P-1 yes")
    await ben.send("/poll vote P-1 abstain")
    assert "if at least 3 members vote." in (await cleo.send("/poll show P-1")).text
    await cleo.send("/poll vote P-1 abstain")
    assert "Passed. Yes: 1. No: 0. Abstained: 2." in (await world.advance(days=7)).get_poll_outcome()


async def test_absent_member_can_vote(world: World) -> None:
    ana, *_, dan = await create_group(world)
    await dan.send('/away until:"in 20 days"')
    await ana.send('/poll open "Adopt?"')
    await dan.send("/poll vote P-1 yes")


async def test_members_without_a_stakeholder_group_count_only_overall(world: World) -> None:
    ana, ben, cleo = await create_group(world, members={"ana": "", "ben": GOVERNMENT, "cleo": PRIVATE})
    await ana.send('/poll open "Adopt?" group_threshold:1/2')
    for actor, choice in ((ana, "no"), (ben, "yes"), (cleo, "yes")):
        await actor.send(f"/poll vote P-1 {choice}")
    assert (await world.advance(days=7)).get_poll_outcome().startswith("Passed")


async def test_group_threshold_lets_one_stakeholder_group_block_a_majority(world: World) -> None:
    actors = await create_group(world, members={"ana": GOVERNMENT, "ben": GOVERNMENT, "cleo": GOVERNMENT, "dan": CIVIL})
    await actors[0].send('/poll "Adopt?" group_threshold:1/2')
    for actor, choice in zip(actors, ("yes", "yes", "yes", "no"), strict=True):
        await actor.send(f"/poll vote P-1 {choice}")
    message = (await world.advance(days=7)).get_poll_outcome()
    assert message.startswith("Rejected: no majority in civil society.")


async def test_vote_still_counts_after_the_voter_leaves(world: World) -> None:
    ana, ben, cleo, dan = await create_group(world)
    await ana.send('/poll open "Adopt?"')
    await ana.send("/member role ben observer")
    for actor in (ben, cleo, dan):
        await actor.send("/poll vote P-1 yes")
    await dan.send("/member leave")
    await dan.send("/poll vote P-1 no", expect="refusal")
    await ana.send('/member remove cleo reason:"moved on"')
    assert "Yes: 3. No: 0." in (await world.advance(days=7)).get_poll_outcome()


async def test_vote_counts_until_just_before_the_closing_time(world: World) -> None:
    ana, ben, cleo, _ = await create_group(world)
    await ana.send('/poll open "Adopt?" closes:"in 2 hours"')
    close = world.now + timedelta(hours=2)
    await ben.send("/poll vote P-1 no")
    last = await send_before_jobs(world, close - timedelta(microseconds=1), ben, "/poll vote P-1 yes")
    assert isinstance(last, Reply)
    assert last.is_successful, format_response(last)
    late = await send_before_jobs(world, close, cleo, "/poll vote P-1 no")
    assert isinstance(late, Reply)
    assert late.error_code is ErrorCode.CONFLICT
    assert "Yes: 1. No: 0." in (await world.advance(hours=0)).get_poll_outcome()
    assert (await cleo.send("/poll vote P-1 no", expect="refusal")).error_code is ErrorCode.CONFLICT


async def test_audit_log_records_the_rules_and_the_voter_roll(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/poll open "Adopt?" quorum:50% group_threshold:2/3 binding:yes')
    (opened,) = await list_audit_facts(world, "poll.opened")
    assert opened["rules"] == {
        "method": "vote",
        "threshold": ">1/2 of voting",
        "quorum": "1/2",
        "decision_quorum": 2,
        "group_threshold": ">=2/3 of voting",
    }
    assert (opened["question"], opened["binding"]) == ("Adopt?", "yes")
    assert opened["roll"] == [
        {"stakeholder": "government", "participants": [1, 2]},
        {"stakeholder": "private sector", "participants": [3]},
        {"stakeholder": "civil society", "participants": [4]},
        {"stakeholder": "technical community", "participants": []},
    ]


async def test_facilitator_can_enter_a_vote_for_an_offline_member(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/member import "Amina, government"')
    await ana.send('/poll "Adopt the draft?"')
    rejected = await ben.send("/vote P-1 yes for:Amina", expect="refusal")
    assert rejected.text == "Only facilitators can enter a vote on another member’s behalf."
    response = await ana.send("/vote P-1 yes for:Amina")
    assert response.text == (
        "Vote recorded for Amina: Yes.\n! Amina cannot be reached. Please pass this on yourself.\nAdopt the draft?"
    )
    assert read_turnout(response.get_post()) == (1, 5)
    assert (await list_audit_kinds(world, "P-1"))[-1] == "ballot.entered"
    await ana.send("/vote P-1 no for:Amina")  # A slip can be mended.
    await ana.send('/poll "Who chairs?" Ben, Cleo votes:secret binding:yes')
    for line, expected in (
        (
            "/vote P-1 yes for:@ben",
            "You cannot record a vote for ben, who has a chat account and must use it to vote.",
        ),
        ("/vote P-2 yes for:Amina", "This is a secret ballot, so members must cast their own votes."),
    ):
        assert (await ana.send(line, expect="refusal")).text == expected


async def test_ineligible_voter_gets_an_error_instead_of_a_form(world: World) -> None:
    ana, *_, dan = await create_group(world)
    await ana.send("/member role @dan observer")
    await ana.send('/poll "Where?" Geneva, Lima method:ranked binding:yes')
    assert (await dan.click("Rank options", on="P-1", expect="refusal")).text.startswith(
        "Observers cannot vote in this poll, but you"
    )
    assert "you can add a comment" in (await dan.send("/object P-1", expect="refusal")).text
    await world.advance(days=7)
    assert (await ana.send("/vote P-1", expect="refusal")).text.startswith("This poll is no longer open. It closed")


async def test_imported_observer_does_not_keep_the_next_newcomer_out_of_the_first_poll(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/poll "Tea?"')
    await ana.send("/member import @hal, government, observer | @ivo, government")
    await world.get_actor("hal").send("/vote P-1 yes", expect="refusal")
    await world.get_actor("ivo").send("/vote P-1 yes")
