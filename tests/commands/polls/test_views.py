"""Poll cards and results, compared with the expected views."""

from __future__ import annotations

from typing import Any

import pytest

from bot.addresses import ChannelRef
from bot.errors import DeliveryFailure
from bot.framework.delivery_status import with_unposted
from bot.models.interactions import Reply
from bot.ports import PendingDelivery
from tests.support.expected_views import as_in_book, written
from tests.support.harness import World
from tests.support.scenarios.twelve_members import DRAFT, PLACES, twelve, vote

ALL: dict[str, Any] = {"closes": "Tue 8 Dec, 09:00", "m": 12, "name": "ana", "id": "P-1"}
ACCESS = "Adopt the draft on rural access?"
NEEDED = {"voted.": "voted, 3 needed."}
"""The change to a card that has not yet reached the quorum of three for a week-long poll."""


async def test_yes_or_no(world: World) -> None:
    people = await twelve(world)
    await people[0].says(f'/poll "{DRAFT}"')
    await vote(people, *["Yes"] * 7)
    as_in_book("poll-yesno", world.card("P-1"), question=DRAFT, n=7, **ALL)


async def test_posted_means_posted(world: World) -> None:
    people = await twelve(world)
    await people[0].says(f'/poll "{DRAFT}"')
    assert isinstance(world.answer, Reply)
    pending = PendingDelivery(str(ChannelRef("slack", "T1", "wsis")), world.now, DeliveryFailure.SHUT_OUT)
    shown = with_unposted(
        world.answer, [pending], (), world.now, world.app.store.capabilities, everywhere=True
    )
    as_in_book("waits", shown, question=DRAFT)


async def test_balanced_between_stakeholder_groups(world: World) -> None:
    people = await twelve(world, "balanced")
    await people[0].says(f'/poll "{DRAFT}"')
    await vote(people, *["Yes"] * 6)
    stakeholders = "civil society and youth"
    as_in_book("poll-balanced", world.card("P-1"), question=DRAFT, n=6, seats=stakeholders, **ALL)


async def test_one_of_several(world: World) -> None:
    people = await twelve(world)
    await people[0].says(f'/poll "Where do we meet?" options:"{PLACES}"')
    await vote(people, "Nairobi", "Nairobi", "Lima")
    as_in_book("poll-one", world.card("P-1"), n=3, **ALL)


@pytest.mark.parametrize(
    ("surface", "question", "options", "method"),
    [
        ("poll-several", "Which days suit you?", "Monday, Tuesday, Thursday", "approval"),
        ("poll-ranked", "Where do we meet?", PLACES, "ranked"),
        ("poll-score", "Which topic comes first?", "Rural access, Prices, Spectrum", "score"),
    ],
)
async def test_what_takes_a_window(
    world: World, surface: str, question: str, options: str, method: str
) -> None:
    people = await twelve(world)
    await people[0].says(f'/poll "{question}" options:"{options}" method:{method}')
    for voter in people[:3]:
        assert (await voter.says("/vote P-1 abstain")).ok
    as_in_book(surface, world.card("P-1"), n=3, **ALL)


async def test_meeting_times(world: World) -> None:
    people = await twelve(world)
    times = "9 dec 13:00 | 10 dec 7:00 | 10 dec 19:00"
    await people[0].says(f'/poll "When do we talk about the budget?" options:"{times}" method:availability')
    as_in_book("poll-times", world.card("P-1"), n=0, **ALL)


async def test_secret(world: World) -> None:
    people = await twelve(world)
    await people[0].says('/poll "Who facilitates until summer?" options:"Ben, Fay" secret:yes')
    as_in_book("poll-secret", world.card("P-1"), n=0, change=NEEDED, **ALL)


async def test_consent_with_an_objection(world: World) -> None:
    people = await twelve(world, "consent")
    await people[0].says(f'/poll "{ACCESS}"')
    await people[6].says('/objection raise P-1 "The chapter on prices is missing."')
    reason = "The chapter on prices is missing."
    as_in_book("poll-consent", world.card("P-1"), proposal=ACCESS, who="chloé", reason=reason, n=1, **ALL)


async def test_a_call_for_consensus(world: World) -> None:
    people = await twelve(world, "consent")
    await people[0].says(f'/call "{ACCESS}"')
    assert "Nobody has agreed yet." in " ".join(written(world.card("P-1")))
    await vote(people[1:], "Agree")
    as_in_book("poll-call", world.card("P-1"), proposal=ACCESS, **ALL)


async def test_a_planned_one(world: World) -> None:
    people = await twelve(world)
    response = await people[0].says(f'/poll "{DRAFT}" opens:thursday')
    assert not response.posts
    later = await world.passes(days=3)
    assert DRAFT in later.post()


OVER: dict[str, Any] = {"question": DRAFT, "closed": "Tue 8 Dec", "id": "P-1"}


async def test_passed(world: World) -> None:
    people = await twelve(world)
    await people[0].says(f'/poll "{DRAFT}"')
    await vote(people, *["Yes"] * 7, "No", "No", "Abstain")
    response = await world.passes(days=7)
    as_in_book("poll-passed", world.card("10 of 12"), **OVER)
    assert "Passed: Send" in response.post()


async def test_the_one_reply(world: World) -> None:
    people = await twelve(world, "balanced")
    await people[0].says(f'/poll "{DRAFT}"')
    await vote(people, *["Yes"] * 4, "Yes", "Abstain", "No", "No")
    await world.passes(days=7)
    as_in_book("result-reply-failed", world.card("Did not pass:"), question=DRAFT)


async def test_a_tie_is_broken_or_asked_again(world: World) -> None:
    people = await twelve(world)
    await people[0].says('/poll "Where do we meet?" Nairobi, Geneva')
    await vote(people, *["Nairobi"] * 5, *["Geneva"] * 5)
    await world.passes(days=7)
    as_in_book("result-reply-tie", world.card("Tie:"), question="Where do we meet?")
    assert "Ask again" in (await people[1].says("/poll P-1")).text, "every member can post polls here"
    await people[0].says("/poll P-1")
    assert "such as a lottery" in " ".join((await people[0].presses("Break the tie")).text.split())


async def test_no_majority_in_a_stakeholder_group(world: World) -> None:
    people = await twelve(world, "balanced")
    await people[0].says(f'/poll "{DRAFT}"')
    await vote(people, *["Yes"] * 5, "Abstain", "No", "No")
    await world.passes(days=7)
    change = {
        "7 of 12": "8 of 12",
        "Yes: 5. No: 2.": "Yes: 5. No: 2. Abstained: 1.",
        "Government: 2 yes": "Government: 3 yes",
        "Private sector: 2 yes": "Private sector: 2 yes, 1 abstained",
        "Civil society: 1 yes, 2 no": "Civil society: 2 no",
    }
    as_in_book("poll-failed", world.card("8 of 12"), change=change, **OVER)


async def test_blocked(world: World) -> None:
    people = await twelve(world, "consent")
    await people[0].says(f'/poll "{ACCESS}"')
    await vote(people, *["Agree"] * 6)
    reason = "The chapter on prices is missing."
    await people[6].says(f'/objection raise P-1 "{reason}"')
    await vote(people[7:], *["Agree"] * 3)
    await world.passes(days=7)
    values: dict[str, Any] = {
        "proposal": ACCESS,
        "who": "chloé",
        "reason": reason,
        "closed": "Tue 8 Dec",
        "id": "P-1",
    }
    as_in_book("poll-blocked", world.card("10 of 12"), **values)


async def test_too_few(world: World) -> None:
    people = await twelve(world)
    await people[0].says(f'/poll "{DRAFT}" quorum:1/2')
    await vote(people, "Yes", "Yes")
    await world.passes(days=7)
    as_in_book("poll-noquorum", world.card("2 of 12"), **OVER)


async def test_too_few_for_a_decision(world: World) -> None:
    people = await twelve(world)
    await people[0].says(f'/poll "{DRAFT}" closes:"in 2 days"')
    as_in_book("posted-soon", world.answer, question=DRAFT, closes="Thu 3 Dec, 09:00", until="Fri 4 Dec")
    await vote(people, "Yes", "Yes", "No")
    await world.passes(days=2)
    as_in_book("poll-advice", world.card("3 of 12"), **{**OVER, "closed": "Thu 3 Dec"})


async def test_cancelled(world: World) -> None:
    people = await twelve(world)
    await people[0].says(f'/poll "{DRAFT}"')
    reason = "The board meets later. We ask again in January."
    await people[0].says(f'/poll withdraw P-1 "{reason}"')
    values: dict[str, Any] = {
        "question": DRAFT,
        "name": "ana",
        "closed": "Tue 1 Dec",
        "id": "P-1",
    }
    as_in_book("poll-cancelled", world.card("P-1"), reason=reason, **values)
    assert reason in (await people[1].says("/poll P-1")).text


async def test_asking(world: World) -> None:
    people = await twelve(world)
    as_in_book("new-poll", await people[0].opens("/poll"))
    await people[0].says(f'/poll "{DRAFT}" quorum:1/2')
    as_in_book("posted", world.answer, question=DRAFT, m=12, closes="Tue 8 Dec, 09:00")


async def test_polls_that_close_together_share_a_reply(world: World) -> None:
    people = await twelve(world)
    for number, question in enumerate(("Tea?", "Coffee?"), 1):
        await people[0].says(f'/poll "{question}" closes:friday')
        await vote(people, "Yes", "Yes", "Yes", on=f"P-{number}")
    await people[0].says('/poll "Cake?" closes:saturday')
    posts = (await world.passes(days=4)).posts
    assert [post for post in posts if post.startswith("✓ Passed")] == ["✓ Passed: Tea?\n✓ Passed: Coffee?"]


async def test_undo_takes_the_card_away(world: World) -> None:
    people = await twelve(world)
    await people[0].says(f'/poll "{DRAFT}"')
    assert (await people[0].presses("Undo")).ok
    with pytest.raises(AssertionError):
        world.card("P-1")
