"""What a digest lists."""

from base64 import urlsafe_b64encode
from datetime import UTC, datetime

import pytest

from tests.commands.digests.test_digests import list_digests, open_weekly_poll
from tests.support.harness import World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, create_group


async def test_first_digest_includes_decisions_made_at_group_creation(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/group create "New"', "#new")
    await ana.send('/poll "Tea?"', "#new")
    for line in ("/vote yes", "/poll close P-1"):
        await ana.send(line, "#new")
    assert ["Tea? · Passed" in text for text in list_digests(await world.advance(days=7))] == [True]


async def test_more_than_five_entries_are_counted_and_paginated(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    for number in range(7):
        await open_weekly_poll(ana, f"Question {number}?", "in 1 day")
    await world.advance(days=2)
    first, second = (
        (await ben.send("/digest show")).text,
        (await ben.send("/digest show page:1")).text,
    )
    assert "Question 4?" in first
    assert "and 2 more" in first
    assert "Question 5?" not in first
    assert "Question 6?" in second


async def test_group_is_unheard_after_two_proposals_and_while_it_has_members(world: World) -> None:
    ana, _, _, dan = await create_group(world)  # Only Dan represents civil society.
    await open_weekly_poll(ana, "Tea?", "in 1 day")
    await ana.send("/vote P-1 yes")
    assert "short of a quorum" in (await ana.send("/digest show")).text
    await ana.send('/agreed "Rent the hall" present:@ana @ben @cleo')
    await world.advance(days=2)
    assert "not being heard" not in (await ana.send("/digest show")).text
    await world.advance(days=3)
    warning = "Civil society is not being heard: 0% took part in “Tea?” and the meeting on Tue 1 Dec, against 67%"
    assert warning in (await ana.send("/digest show")).text
    await dan.send("/member leave confirmed:yes")
    await world.get_actor("zoe").send("/join government")
    digest = (await ana.send("/digest show")).text
    assert "not being heard" not in digest
    assert "zoe (government) joined.\ndan left." in digest


async def test_undecided_proposal_needs_the_coordinator_until_it_is_asked_again(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await open_weekly_poll(ana, "Tea?", "in 1 day")
    await ana.send('/poll "Lunch?" options:"Soup | Rice" closes:"in 1 day"')
    await world.advance(days=2)
    digest = (await ana.send("/digest show")).text
    assert ("Repeat poll" in digest, "Lunch?" in digest) == (True, False)
    assert "Repeat poll" not in (await ben.send("/digest show")).text
    await open_weekly_poll(ana, "Tea?", "in 9 days")
    assert "Repeat poll" not in (await ana.send("/digest show")).text


async def test_own_series_and_moved_meeting_appear_once(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send("/group modules on:meetings")
    await ben.send('/action add "Water the plants" who:@ana every:"every day"')
    await ana.send("/member role @ben facilitator")
    await ben.send('/meet "17 december 15:00" about:Plenary')
    await world.advance(days=1)
    await ben.send('/meeting edit M-1 "18 december 15:00"')
    (digest,) = list_digests(await world.advance(days=5))
    assert [digest.count(text) for text in ("Water the plants", "Plenary", "Moved to", "1 thing needs")] == [1, 1, 0, 1]


async def test_tie_is_listed_as_not_decided(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    for options in ("Nairobi | Geneva", "Tea | Coffee"):
        await ana.send(f'/poll "{options}?" options:"{options}" binding:yes closes:"in 2 days"')
    for line in ("P-1 Nairobi", "P-2 Tea"):
        await ana.send(f"/vote {line}")
    for line in ("P-1 Geneva", "P-2 Tea"):
        await ben.send(f"/vote {line}")
    await world.advance(days=3)
    digest = (await ben.send("/digest show")).text
    assert "1 decision made." in digest


@pytest.mark.parametrize(("votes", "informed"), [("", ["dm:ana", "dm:ben"]), ("votes:secret", [])])
async def test_digest_names_an_outvoted_stakeholder_group_unless_that_reveals_a_secret_vote(
    world: World, votes: str, informed: list[str]
) -> None:
    ana, ben, cleo = await create_group(world, members={"ana": GOVERNMENT, "ben": GOVERNMENT, "cleo": CIVIL})
    await ben.send("/digest subscribe")
    await ana.send('/digest schedule "every monday 9:00" to:channel')
    await ana.send(f'/poll open "Tea?" closes:friday {votes}')
    for voter, choice in ((ana, "yes"), (ben, "yes"), (cleo, "no")):
        await voter.send(f"/vote P-1 {choice}")
    await world.advance_to(datetime(2026, 12, 7, 8, tzinfo=UTC))

    monday = await world.advance(hours=1)

    digests = {channel: monday.get_post(channel) for channel in ("dm:ana", "dm:ben", "#main")}
    assert all("2 to 1" in text for text in digests.values())
    assert [channel for channel, text in digests.items() if CIVIL in text.lower()] == informed


@pytest.mark.all_modules
async def test_digest_lists_a_later_meeting_when_it_is_new_and_when_it_is_near(world: World) -> None:
    ana, *_ = await create_group(world)
    days = ("16 Dec", "18 Dec", "30 Dec")
    for day in days:
        await ana.send(f'/meet "{day} 10:00"')

    first, second = list_digests(await world.advance(days=14))

    assert [day in first for day in days] == [True, True, True]
    assert [day in second for day in days] == [True, True, False]


async def test_digest_reports_progress(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/digest schedule "every monday 9:00" to:channel')
    await ana.send('/action "Draft the survey" @ben friday')
    await ana.send('/action "Book a room" @cleo "10 december"')
    await ana.send('/action "Print the report" @cleo "20 december"')
    await ana.send('/rotation create role:scribe every:"every thursday" starts:"10 december" pool:@ben')
    await world.advance_to(datetime(2026, 12, 4, 15, tzinfo=UTC))
    await ben.send('/action done A-1 note:"It is in the shared folder"')

    monday = await world.advance(days=3)

    (digest,) = monday.list_dms("ana")
    assert "Draft the survey · ben" in digest
    assert (digest.count("Draft the survey"), digest.count("shared folder")) == (1, 1)
    assert "Thu 10 Dec · Book a room (cleo)" in digest
    assert "Print the report" not in digest
    assert "Thu 10 Dec · Scribe: ben (government)" in digest
    (public,) = (post for post in monday.posts if "Digest for" in post)
    assert "Draft the survey · Fri 4 Dec" in public
    assert not any(words in public for words in ("shared folder", "cleo"))


async def test_digest_includes_the_whole_daily_message_of_that_morning(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/digest schedule "every monday 8:00"')
    await world.advance_to(datetime(2026, 12, 5, 12, tzinfo=UTC))
    for number in range(7):
        await ben.send(f'/action add "Task {number}" who:@ana due:"{20 + number} december"')
    await open_weekly_poll(ana, "Tea?", "in 9 days")

    (digest,) = (await world.advance(days=2)).list_dms("ana")

    assert digest.startswith("Your week in")
    assert [digest.count(f"Task {number}") for number in range(7)] == [1] * 7


async def test_balance_shows_votes_and_contributions_as_percentages(world: World) -> None:
    ana, ben, cleo, dan = await create_group(world)
    await open_weekly_poll(ana, "Tea?", "in 3 days")
    for actor in (ana, ben, cleo):
        await actor.send("/poll vote P-1 yes")
    await dan.send('/object P-1 "It is too late."')
    await world.advance(days=20)
    shown = (await ana.send("/report show")).text
    rows = {line.split("  ")[0]: line.split()[-2:] for line in shown.splitlines() if line.endswith("%")}
    assert rows["government"] == ["50%", "0%"]
    assert rows["civil society"][1] == "100%"


async def test_inbox_and_digest_count_many_duties_alike(world: World) -> None:
    ana, *_ = await create_group(world)
    for number in range(12):
        await ana.send(f'/action add "Task {number}" due:tomorrow')
    assert (await ana.send("/digest show")).text.count("Task ") == 12
    assert "12 things need you" in (await ana.send("/inbox")).text


async def test_notices_do_not_need_the_reader(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send("/member role @ben facilitator")
    await ana.send("/member add @zoe")
    for reader, notice in ((ben, "Your role in Tea"), (world.get_actor("zoe"), "Welcome to Tea")):
        assert f"For your information\n{notice}" in (await reader.send("/inbox")).text
        assert "Nothing needs you" in (await reader.send("/digest show")).text


async def test_digest_prints_the_hash_as_verification_does(world: World) -> None:
    ana, *_ = await create_group(world)
    saved = (await ana.send("/digest show")).text.split()[-1]
    assert saved in (await ana.send("/audit verify")).text.split()

    number, hexadecimal = saved.split("-")
    as_in_old_digests = f"{number}.{urlsafe_b64encode(bytes.fromhex(hexadecimal)).decode().rstrip('=')}"
    for form in (saved, as_in_old_digests):
        assert "has not been altered" in (await ana.send(f"/audit verify hash:{form}")).text
        await ana.send(f"/audit verify hash:{form[:-1]}", expect="refusal")


async def test_last_two_answers_are_quoted_once_and_never_in_the_channel(world: World) -> None:
    ana, *others = await create_group(world)
    await ana.send('/digest schedule "every monday 9:00" to:channel')
    await ana.send('/ask "What is new?" "in 10 days"')
    for actor in others:
        await actor.send(f'/answer P-1 "News from {actor.name}"')
    weeks = await world.advance(days=14)
    assert "3 of 4 answered.\ndan: News from dan\ncleo: News from cleo\n" in list_digests(weeks)[0]
    assert list_digests(weeks)[0].count("What is new?") == 1, "Ana has yet to answer"
    assert "".join(list_digests(weeks)).count("News from") == 2
    assert not any("News from" in post for post in weeks.posts if "Digest for" in post)
