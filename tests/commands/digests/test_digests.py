"""The coordinators' digest: its schedule, its content, and when it is skipped."""

from base64 import urlsafe_b64encode
from datetime import UTC, datetime, timedelta
from zoneinfo import ZoneInfo

import pytest

from bot.errors import ErrorCode
from tests.support.harness import Actor, InteractionResult, World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, create_group
from tests.support.scenarios.poll_group import list_audit_facts


def list_digests(response: InteractionResult, name: str = "ana") -> list[str]:
    return [text for text in response.list_dms(name) if "Your week in" in text]


def local_to_utc(timezone: str, *date_parts: int) -> datetime:
    year, month, day, hour, minute = date_parts
    return datetime(year, month, day, hour, minute, tzinfo=ZoneInfo(timezone)).astimezone(UTC)


async def open_weekly_poll(actor: Actor, question: str, closes: str) -> None:
    await actor.send(f'/poll open "{question}" closes:"{closes}"')


@pytest.mark.ci
@pytest.mark.postgres
async def test_digest_is_sent_on_monday_at_nine_only_if_there_is_activity(world: World) -> None:
    ana, *_ = await create_group(world)  # It is Tuesday 1 December, and Ana is the coordinator.
    quiet = await world.advance_to(local_to_utc("UTC", 2026, 12, 14, 8, 0))
    assert not list_digests(quiet, "ana")
    await open_weekly_poll(ana, "Tea?", "in 10 days")
    assert not list_digests(await world.advance(minutes=59))
    reply = await world.advance(minutes=1)
    assert len(list_digests(reply, "ana")) == 1
    assert not list_digests(reply, "ben"), "he does not coordinate"
    response = await world.advance_to(local_to_utc("UTC", 2026, 12, 28, 9, 0))
    assert [("Vote by" in text, "Tea?\nNo result" in text) for text in list_digests(response)] == [
        (True, False),
        (False, True),
    ]
    assert not list_digests(await world.advance(days=30)), "what was told is not told again"


async def test_first_digest_includes_decisions_made_at_group_creation(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/group create "New"', "#new")
    await ana.send('/poll "Tea?"', "#new")
    for line in ("/vote yes", "/poll close P-1"):
        await ana.send(line, "#new")
    assert ["Tea? · Passed" in text for text in list_digests(await world.advance(days=7))] == [True]


async def test_digests_missed_during_downtime_are_sent_as_one(world: World) -> None:
    ana, *_ = await create_group(world)
    await open_weekly_poll(ana, "Tea?", "in 60 days")
    world.simulation.clock.advance(timedelta(days=30))
    response = await world.restart()
    messages = [*response.list_dms("ana"), *(await world.advance(minutes=1)).list_dms("ana")]
    assert [text.splitlines()[0] for text in messages if "Audit log hash" in text] == [
        "Digest for Tea · Tue 1 Dec to Thu 31 Dec"
    ]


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


async def test_items_without_a_date_cause_no_digest(world: World) -> None:
    ana, *_ = await create_group(world)
    for task in ("Update the website", "Buy cups"):
        await ana.send(f'/action "{task}" @ben')
    assert not list_digests(await world.advance(days=7))
    assert "2 action items have no date.\nOldest: Update the website (ben)" in (await ana.send("/digest show")).text


async def test_news_that_a_digest_reports_is_not_sent_again_after_the_weekend(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/digest schedule "every sunday 9:00"')
    await open_weekly_poll(ana, "Tea?", "5 december 12:00")
    await ana.send('/action add "Buy cups" who:@ben due:"20 december"')
    await world.advance_to(local_to_utc("UTC", 2026, 12, 5, 13, 0))
    await ben.send("/action done A-1")
    (digest,) = (await world.advance(days=1)).list_dms("ana")
    assert (digest.count("Tea?\nNo result"), digest.count("Buy cups")) == (1, 1)
    assert not (await world.advance(days=2)).list_dms("ana")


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


async def test_overdue_item_is_news_only_once(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/action "Draft" @ana tomorrow')
    (digest,) = list_digests(await world.advance(days=21))
    assert digest.count("Draft") == 1
    assert "Overdue: Draft" in (await ana.send("/digest show")).text


@pytest.mark.parametrize(
    ("line", "news"),
    [
        ('/action note A-1 "Halfway."', "Halfway."),
        ("/action done A-1", "1 action item done"),
        ('/rotation create role:scribe every:"every thursday" pool:@ben', "Scribe: ben"),
    ],
)
async def test_one_piece_of_news_is_enough_for_a_digest(world: World, line: str, news: str) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/action "Draft the survey" @ben "20 january"')
    assert not list_digests(await world.advance(days=7))

    await ana.send(line)

    assert [news in text for text in list_digests(await world.advance(days=7))] == [True]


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


async def test_only_coordinators_see_who_is_not_notified(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send("/member import Rui Paz, government")
    digest = (await ana.send("/digest show")).text
    assert "1 member gets no notifications." in digest
    assert "Nothing needs you" in digest, "it can stay so for years"
    digest = (await ana.click("Full digest")).text
    assert "Rui Paz\nUnreachable" in digest
    assert "Add address" in digest
    assert "Rui Paz" not in (await ben.send("/digest show full:yes")).text


async def test_coordinator_can_reschedule_or_disable_the_digest(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await open_weekly_poll(ana, "Tea?", "in 60 days")
    response = await ana.send('/digest schedule "every thursday 9:00"')
    assert response.text.splitlines() == [
        "Schedule saved for coordinators and subscribers. Your next digest is due Thu 3 Dec, 09:00.",
        "[1] Undo  [2] Pause digest",
    ]
    assert len(list_digests(await world.advance(days=2))) == 1
    await open_weekly_poll(ana, "Coffee?", "in 10 days")
    assert len(list_digests(await world.advance(days=7))) == 1
    assert (await ana.send("/digest schedule never")).text.startswith("Digest turned off for all")
    assert not list_digests(await world.advance(days=7))
    assert (await ben.send("/digest schedule never", expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    assert [fact["every"] for fact in await list_audit_facts(world, "digest.scheduled")][-1] == "never"


@pytest.mark.parametrize(
    "text", ["hourly", "FREQ=DAILY;BYHOUR=9,17", "whenever", "FREQ=YEARLY;BYMONTH=2;BYMONTHDAY=30"]
)
async def test_invalid_recurrence_is_rejected(world: World, text: str) -> None:
    ana, *_ = await create_group(world)
    assert (await ana.send(f'/digest schedule "{text}"', expect="refusal")).error_code is ErrorCode.MALFORMED


async def test_closed_group_sends_no_digest(world: World) -> None:
    ana, *_ = await create_group(world)
    await open_weekly_poll(ana, "Tea?", "in 10 days")
    await ana.send('/poll cancel P-1 "A mistake."')
    await ana.send('/group close "Done." confirmed:yes')
    assert not (await world.advance(days=30)).posts


@pytest.mark.postgres
async def test_member_gets_the_digest_while_subscribed(world: World) -> None:
    ana, ben, cleo, dan = await create_group(world)
    await ana.send("/digest unsubscribe")
    for actor in (ana, ben, ben, cleo, dan):
        await actor.send("/digest subscribe")
    await cleo.send("/digest unsubscribe")
    await dan.leave_workspace()
    await open_weekly_poll(ana, "Tea?", "in 9 days")
    week = await world.advance(days=7)
    assert [len(list_digests(week, name)) for name in ("ana", "ben", "cleo", "dan")] == [1, 1, 0, 0]


async def test_digest_off_offers_a_coordinator_to_stop_it_for_everyone(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send("/digest schedule weekly to:channel")
    await ana.send("/digest off")
    await ana.click("Turn off in the channel")
    remaining = (await ana.send("/digest off")).text
    assert "Turn off for everyone" in remaining
    assert "Turn off in the channel" not in remaining


async def test_channel_gets_the_digest_until_it_is_turned_off(world: World) -> None:
    ana, *_ = await create_group(world)
    await open_weekly_poll(ana, "Tea?", "in 9 days")
    await ana.send('/digest schedule "every thursday 9:00" to:channel')
    assert (await world.advance(days=2)).get_post().startswith("Digest for Tea · Tue 1 Dec to Thu 3 Dec\n")
    await ana.send("/digest schedule never to:channel")
    assert not any("Digest for" in post for post in (await world.advance(days=7)).posts)


async def test_coordinator_gets_one_digest_per_group(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/group create "Coffee"', "#coffee")
    await open_weekly_poll(ana, "Tea?", "8 december 18:00")
    await ana.send('/poll open "Beans?" closes:"8 december 18:00"', "#coffee")
    messages = (await world.advance_to(local_to_utc("UTC", 2026, 12, 7, 9, 1))).list_dms("ana")
    titles = [message.partition("\n")[0].partition(" ·")[0] for message in messages]
    assert titles == ["Your week in Tea", "Your week in Coffee"]
    assert [("Tea?" in message, "Beans?" in message) for message in messages] == [(True, False), (False, True)]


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


async def test_first_digest_after_an_hour_names_that_hour(world: World) -> None:
    await world.advance_to(datetime(2026, 12, 7, 8, tzinfo=UTC))
    ana = world.get_actor("ana")
    await ana.send("/group create Tea")
    await ana.send('/poll "Adopt?"')
    titles = [text.splitlines()[0] for text in (await world.advance(hours=1)).list_dms("ana")]
    assert "Digest for Tea · Mon 7 Dec, 08:00–09:00" in titles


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
