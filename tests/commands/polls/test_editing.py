"""Editing, extending, closing and cancelling an open poll, and reminding its voters."""

from __future__ import annotations

from bot.errors import ErrorCode
from bot.models.interactions import Form
from tests.support.harness import Actor, Heard, World
from tests.support.scenarios.poll_group import entries, facts, four
from tests.support.snapshot import played_once


def told_of_the_week(response: Heard) -> bool:
    """Return whether nothing was posted except the digest and the pinned card."""
    return all(post.startswith(("Tea\n", "Your week")) for post in response.posts)


@played_once
async def one_poll(world: World) -> list[Actor]:
    """Add four members and let Ana open P-1."""
    ana, *_ = actors = await four(world)
    assert (await ana.says('/poll open "Adopt?"')).ok
    return actors


async def test_before_the_first_vote_a_question_is_simply_another_one(world: World) -> None:
    ana, ben, *_ = await four(world)
    await ana.says('/poll open "Adopt?" text:first')
    response = await ana.says('/poll amend P-1 question:"Adopt it?" text:-')
    assert response.text == "Changed: Adopt it?"
    assert "Adopt it?" in response.post()
    assert "The question changed" not in response.post()
    for voter in (ana, ben):
        assert (await voter.says("/poll vote P-1 yes")).ok
    assert (await world.passes(days=7)).outcome().startswith("Passed.")


async def test_what_is_told_with_a_question_is_kept_shown_and_edited(world: World) -> None:
    ana, ben, *_ = await four(world)
    arguments = 'text:"It costs 100 euros." link:https://example.org/draft'
    assert (await ana.says(f'/poll open "Adopt?" {arguments}')).ok
    assert "It costs 100 euros.\nLink: https://example.org/draft" in (await ben.says("/poll P-1")).text
    assert (await ana.says("/poll amend P-1 link:https://example.org/annex")).ok
    details = (await ben.says("/poll P-1")).text
    assert "It costs 100 euros.\nLink: https://example.org/annex" in details
    (opened,), (amended,) = await facts(world, "poll.opened"), await facts(world, "poll.amended")
    assert (opened["text"], opened["link"]) == ("It costs 100 euros.", "https://example.org/draft")
    assert (amended["text"], amended["link"]) == ("It costs 100 euros.", "https://example.org/annex")


async def test_a_changed_question_asks_for_a_new_vote(world: World) -> None:
    ana, ben, cleo, dan = await one_poll(world)
    await ben.says("/poll vote P-1 yes")
    await cleo.says('/poll vote P-1 no reason:"too long"')
    response = await ana.says('/poll amend P-1 question:"Adopt with annex?" reason:"the annex was missing"')
    assert response.text == "Changed: Adopt with annex?\n2 people who voted are asked to vote again."
    assert "0 of 4 voted" in response.post()
    assert "The question changed after you voted. Please vote again." in (await ben.says("/poll P-1")).text
    assert (await cleo.says("/poll vote P-1 no")).ok
    assert "“too long”" in (await cleo.says("/poll P-1")).text, "the reason stays"
    await dan.says("/poll vote P-1 yes")
    messages = (await world.passes(days=7)).told("ben")
    assert ["please vote again" in text for text in messages] == [True, True], (
        "at once, and the day before it closes"
    )
    assert "Yes: 1. No: 1" in (await ana.says("/poll P-1")).text
    first, second = [(await facts(world, kind))[0]["digest"] for kind in ("poll.opened", "poll.amended")]
    assert [vote["digest"] for vote in await facts(world, "ballot.cast")] == [first, first, second, second]


async def test_new_answers_ask_for_a_new_vote(world: World) -> None:
    ana, ben, *_ = await four(world)
    await ana.says('/poll "Where?" "Geneva, Nairobi" friday')
    await ben.says("/vote P-1 Nairobi")
    prompt = await ana.says('/poll P-1 edit options:"Nairobi, Lima"')
    assert prompt.text.startswith("Who has voted is asked to vote again. Change the answers?")
    response = await ana.presses("Change answers")
    assert response.text == "Changed: Where?\n1 person who voted is asked to vote again."
    assert "[1] Nairobi  [2] Lima" in response.post()
    assert "0 of 4 voted" in response.post()
    assert (await ben.says("/vote P-1 Lima")).ok
    await ana.says('/poll "Adopt?" friday')
    await ana.says('/poll P-2 edit options:"A, B"')
    assert (await ana.presses("Change answers")).text.startswith("People answer yes or no here.")


async def test_a_new_question_leaves_time_to_read_it(world: World) -> None:
    """This applies even without votes, because a single accomplice could pass the new question."""
    ana, *_ = await one_poll(world)
    await world.passes(days=6, hours=1)
    response = await ana.says("/poll amend P-1 question:Other?")
    assert response.why is ErrorCode.CONFLICT
    assert "That is too soon for a new question." in response.text
    assert (await ana.says('/poll extend P-1 "in 3 days" "to edit it"')).ok
    assert (await ana.says("/poll amend P-1 question:Other?")).ok


async def test_the_notice_of_the_charter_begins_again_with_a_new_question(world: World) -> None:
    """With a seven-day minimum, a ten-day poll needs five days left and a twenty-day poll needs seven."""
    ana, *_ = await four(world)
    assert (await ana.says('/group charter propose roberts-majority overrides:"minimum=7 days"')).ok
    for poll, closes, elapsed_days in (("P-1", 10, 4), ("P-2", 20, 12)):
        assert (await ana.says(f'/poll open "Adopt?" closes:"in {closes} days"')).ok
        await world.passes(days=elapsed_days)
        assert (await ana.says(f"/poll amend {poll} question:Adopted?")).ok
        await world.passes(days=2)
        assert (await ana.says(f"/poll amend {poll} question:Bought?")).why is ErrorCode.CONFLICT
        await world.passes(days=closes)


async def test_silence_assents_to_nothing_that_came_late(world: World) -> None:
    ana, *_ = await four(world)
    await ana.says('/call "Serve tea?" closes:"in 10 days"')
    await world.passes(days=4)
    assert (await ana.says('/poll amend P-1 question:"Serve green tea?"')).ok
    await world.passes(days=2)
    assert (await ana.says('/poll amend P-1 question:"Give Ana the budget?"')).why is ErrorCode.CONFLICT


async def test_what_changes_nothing_is_said(world: World) -> None:
    ana, *_ = await one_poll(world)
    assert (await ana.says("/poll amend P-1")).text == "This changes nothing. Write the new question."


async def test_half_can_be_asked_to_vote_until_somebody_has(world: World) -> None:
    ana, ben, *_ = await one_poll(world)
    assert (await ana.says("/poll amend P-1 quorum:1/2")).text == "Changed: At least 2 people must vote."
    assert "At least 2 people must vote." in (await ben.says("/poll P-1")).text
    await ben.says("/poll vote P-1 yes")
    assert (await ana.says("/poll amend P-1 quorum:1")).why is ErrorCode.MALFORMED


async def test_a_changed_secret_poll_is_voted_on_anew(world: World) -> None:
    ana, ben, *_ = await four(world)
    await ana.says('/poll open "Adopt?" secret:yes')
    await ben.says("/poll vote P-1 yes")
    response = await ana.says("/poll amend P-1 question:Other?")
    assert "1 person who voted is asked to vote again" in response.text
    assert "You have not voted yet" in (await ben.says("/poll P-1")).text
    assert "0 of 4 voted" in response.post()


async def test_more_time_counts_from_the_date_that_is_there(world: World) -> None:
    ana, *_ = await four(world)
    await ana.says('/poll open "Adopt?" opens:friday closes:thursday')
    assert "10 December 2026" in (await ana.says("/poll P-1")).text
    await ana.says('/action add "Draft the summary" 10 december')
    assert (await ana.says("/action A-1 due by 2 days")).text.startswith("New date: Sat 12 Dec.")
    assert (await ana.says("/action A-1 due another week")).text.startswith("New date: Sat 19 Dec.")
    assert (await ana.says("/action A-1 due friday")).text.startswith("New date: Fri 4 Dec.")


async def test_a_poll_gets_more_time_once_for_a_reason(world: World) -> None:
    ana, ben, *_ = await one_poll(world)
    assert (await ana.says('/poll extend P-1 "in 6 days" "more time"')).why is ErrorCode.MALFORMED
    assert (await ana.says('/poll extend P-1 "in 500 days" "more time"')).why is ErrorCode.MALFORMED
    assert (await ana.says('/poll extend P-1 "in 9 days"')).why is ErrorCode.INCOMPLETE
    response = await ana.says('/poll extend P-1 "in 9 days" "the text came late"')
    assert response.text.startswith("New date: Thu 10 Dec, 09:00.\n")
    assert response.text.endswith("\nSaved: “the text came late”\n[1] Undo")
    assert "Closes Thu 10 Dec, 09:00" in response.post()
    again = await ana.says('/poll extend P-1 "in 12 days" "even more time"')
    assert again.text == "This poll got more time already. That is possible once."
    await world.passes(days=8)
    for voter in (ana, ben):
        assert (await voter.says("/poll vote P-1 yes")).ok
    assert (await world.passes(days=1)).outcome().startswith("Passed")
    (extended,) = await facts(world, "poll.extended")
    assert extended == {"from": "2026-12-08T09:00:00.000000Z", "closes": "2026-12-10T09:00:00.000000Z"}


async def test_a_poll_closes_early_only_when_all_have_voted(world: World) -> None:
    ana, ben, cleo, dan = await one_poll(world)
    for actor in (ana, ben, cleo):
        await actor.says("/poll vote P-1 yes")
    assert (await ana.says("/poll close P-1")).why is ErrorCode.CONFLICT
    await dan.says("/poll vote P-1 no")
    response = await ana.says("/poll close P-1")
    assert response.ok
    assert response.outcome().startswith("Passed")
    assert (await ana.says("/poll close P-1")).why is ErrorCode.CONFLICT
    assert told_of_the_week(await world.passes(days=8))


async def test_a_cancelled_poll_keeps_its_votes_on_the_record(world: World) -> None:
    ana, ben, *_ = await one_poll(world)
    await ben.says("/poll vote P-1 no")
    response = await ana.says('/poll cancel P-1 reason:"asked too early"')
    assert response.text == "Cancelled: Adopt?\nSaved: “asked too early”\n[1] Undo  [2] Ask again"
    assert response.outcome() == "Cancelled. ana cancelled it.   ana: asked too early"
    assert "asked too early" in (await ben.says("/poll P-1")).text
    assert await facts(world, "poll.withdrawn") == [{}], "it can open again, so nobody may look"
    assert "By stakeholder group" not in (await ana.says("/poll P-1")).text
    assert (await ben.says("/poll vote P-1 yes")).text.startswith("This poll was cancelled.")
    assert (await ben.says("/poll P-1 votes")).text == "This poll was cancelled.", "it will not close"
    (message,) = (await world.passes(days=1)).told("ben")
    assert "asked too early" in message, "he had voted"
    (counted,) = await facts(world, "poll.counted")
    assert isinstance(counted["tally"], dict)
    assert counted["tally"]["overall"]["voted"] == 1
    assert "By stakeholder group" in (await ana.says("/poll P-1")).text
    assert told_of_the_week(await world.passes(days=7))


async def test_a_cancelled_poll_is_opened_again_with_its_votes(world: World) -> None:
    ana, ben, *_ = await one_poll(world)
    await ben.says("/poll vote P-1 no")
    assert "Only ana or a facilitator" in (await ben.says("/poll P-1 cancel")).text
    assert (await ana.says("/poll P-1 cancel")).text.startswith("Cancelled: Adopt?")
    assert "Only ana or a facilitator" in (await ben.says("/poll P-1 reopen")).text
    reopened = await ana.presses("Undo")
    assert reopened.text == "Undone: Adopt?"
    assert any("1 of" in post and "Cancelled" not in post for post in reopened.posts)
    assert (await ana.says("/poll P-1 reopen")).text.startswith("This poll was not cancelled.")
    assert "Yes: 0. No: 1" in (await world.passes(days=8)).outcome()


async def test_after_an_hour_a_cancelled_poll_stays_cancelled(world: World) -> None:
    ana, *_ = await one_poll(world)
    await ana.says("/poll P-1 cancel")
    await world.passes(hours=1)
    assert (await ana.presses("Undo")).text == "Too late to undo this. An hour has passed.\n[1] Ask again"
    assert "New poll" in (await ana.presses("Ask again")).text


async def test_a_poll_that_cannot_close_yet_says_why_also_where_nobody_names_it(world: World) -> None:
    ana, *_ = await one_poll(world)
    await ana.says('/poll P-1 cancel "too early"')
    await ana.says('/poll open "Adopt?"')
    named = await ana.says("/poll P-2 close")
    assert named.text.startswith("4 people have not voted yet.")
    assert (await ana.says("/poll close")).text == named.text


async def test_a_poll_is_not_undone_once_somebody_has_voted(world: World) -> None:
    ana, ben, *_ = await one_poll(world)
    await ben.says("/poll vote P-1 yes")
    assert "Too late to undo this. Somebody has voted." in (await ana.presses("Undo")).text
    assert (await ana.presses("Cancel poll")).why is ErrorCode.INCOMPLETE, "it asks first"


async def test_what_is_cancelled_before_the_first_vote_leaves_no_numbers(world: World) -> None:
    ana, *_ = await four(world)
    await ana.says('/poll open "Adopt?" opens:"in 2 days"')
    assert (await ana.says('/poll withdraw P-1 reason:"not needed"')).ok
    assert await facts(world, "poll.withdrawn") == [{}]
    assert told_of_the_week(await world.passes(days=10))
    assert await entries(world, "P-1") == ["poll.scheduled", "poll.withdrawn"]


async def test_only_who_looks_after_it_changes_a_poll(world: World) -> None:
    _, ben, *_ = await one_poll(world)
    for line in ("amend P-1 question:Other?", 'extend P-1 "in 9 days" late', "close P-1", "nudge P-1"):
        response = await ben.says(f"/poll {line}")
        assert (response.why, response.text) == (
            ErrorCode.NOT_ALLOWED,
            "Only ana or a facilitator can change this poll.",
        )


# Reminders in the channel


async def test_the_channel_is_reminded_when_somebody_asks_for_it(world: World) -> None:
    ana, ben, *_ = await one_poll(world)
    await ben.says("/poll vote P-1 yes")
    response = await ana.says("/poll nudge P-1")
    assert response.text == "Reminded: the channel sees this poll again."
    assert [post.channel for post in response.step.posts] == ["#main"], "nobody gets a private message"
    assert response.post() == "Closes Tue 8 Dec, 09:00 (in 7 days): Adopt?"
    again = await ana.says("/poll nudge P-1")
    assert again.why is ErrorCode.CONFLICT
    assert "The channel was reminded" in again.text
    await world.passes(days=2)
    assert (await ana.says("/poll nudge P-1")).ok
    assert len(reminders(world)) == 1, "the one before goes"
    await world.passes(days=7)
    assert not reminders(world), "it goes when the poll closes"


def reminders(world: World) -> list[str]:
    return [text for text in shown(world) if text.startswith("Closes ")]


def shown(world: World) -> list[str]:
    return [message.text for message in world.stage.recorder.messages.values()]


async def test_no_timer_reminds_the_channel(world: World) -> None:
    ana, *_ = await four(world)
    assert "Reminders to vote are private." in (await ana.says("/group set reminders:names")).text
    await ana.says('/call "Agreed?"')
    assert (await world.passes(days=6)).told("ben")
    assert not reminders(world)
    assert (await ana.says("/poll remind P-1")).post().endswith("If you do not reply, you count as agreeing.")


async def test_a_question_is_edited_and_a_poll_cancelled_in_a_window(world: World) -> None:
    ana, ben, *_ = await four(world)
    await ana.says('/poll "Adopt?"')
    edit = await ana.presses("Edit")
    assert edit.why is ErrorCode.INCOMPLETE
    assert "question:Adopt?" in edit.text, "as it is now"
    await ben.says("/vote P-1 yes")
    await ana.says("/poll P-1")
    assert (await ana.presses("Edit question")).why is ErrorCode.INCOMPLETE
    await ana.says("/poll P-1")
    await ana.presses("Cancel poll")
    form = world.answer
    assert isinstance(form, Form)
    assert "Cancelled." in (await ana.fills(form, reason="Asked too early")).post()
    assert "Asked too early" in (await ana.says("/poll P-1")).text


async def test_only_a_running_poll_is_handed_over(world: World) -> None:
    ana, *_ = await four(world)
    await ana.says("/member role @ben facilitator")
    await ana.says('/poll "Adopt?"')
    assert "Hand over" in (await ana.says("/poll P-1")).text
    await world.passes(days=7)
    assert "Hand over" not in (await ana.says("/poll P-1")).text
    assert (await ana.says("/poll P-1 to @ben")).text.startswith("Too late: this poll closed")
