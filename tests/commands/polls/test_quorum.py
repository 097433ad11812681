"""The default quorum: half the group decides at once, fewer after three working days, and nobody alone."""

from __future__ import annotations

from datetime import UTC, datetime

import pytest

from bot.errors import ErrorCode
from bot.models.interactions import FieldType, Form, UserLocale
from bot.rendering.formatter import PlainMarkup, format_text
from tests.support.harness import Actor, World
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, PRIVATE, facts, in_a_row, seated
from tests.support.snapshot import played_once

HOUR, DAYS = 'closes:"in 1 hour"', 'closes:"in {} days"'
ADVICE = "{} This is advice: {} votes decide."
SILENCE = "Nobody replied. This is no decision."


@played_once
async def members(world: World, number: int) -> list[Actor]:
    """Create a group of the given size whose first poll has closed."""
    people = world.people(*(f"m{index}" for index in range(1, number + 1)))
    assert (await people[0].says('/group create "Tea" stakeholders:none')).ok
    await in_a_row(world, ((member, "/join") for member in people[1:]))
    assert (await people[0].says(f'/poll "Shall we begin?" {HOUR}')).ok
    await world.passes(hours=1)
    return people


async def result(world: World, number: int, line: str, votes: str, at: datetime | None = None) -> str:
    """Open a poll as the first member, cast the votes in order ("-" skips a member), and return the outcome."""
    people = await members(world, number)
    if at is not None:
        await world.passes_until(at)
    response = await people[0].says(line)
    assert response.ok, response.text
    choices = zip(people, votes.split(), strict=False)
    await in_a_row(world, ((person, f"/vote P-2 {choice}") for person, choice in choices if choice != "-"))
    return (await world.passes(days=8)).outcome()


@pytest.mark.parametrize(
    ("number", "line", "votes", "opens_at", "expected_outcome"),
    [
        (5, f'/poll "Adopt?" {HOUR}', "yes yes no", None, "Passed. Yes: 2. No: 1."),
        (5, f'/poll "Adopt?" {HOUR}', "yes", None, ADVICE.format("In favour. Yes: 1. No: 0.", 3)),
        (5, '/call "Adopt?" "in 1 hour"', "", datetime(2026, 12, 24, 22, tzinfo=UTC), SILENCE),
        (12, '/call "Adopt?" "in 7 days"', "- agree", None, "Passed. 1 agreed. Nobody objects."),
        (12, '/call "Adopt?" "in 7 days"', "", None, SILENCE),
        (
            40,
            f'/poll "Adopt?" {DAYS.format(7)}',
            "yes yes yes no",
            None,
            ADVICE.format("In favour. Yes: 3. No: 1.", 9),
        ),
        (13, f'/poll "Adopt?" {DAYS.format(7)}', "yes yes yes no", None, "Passed. Yes: 3. No: 1."),
        (
            12,
            f'/poll "Adopt?" {DAYS.format(3)}',
            "yes yes yes",
            datetime(2026, 12, 4, 17, tzinfo=UTC),
            ADVICE.format("In favour. Yes: 3. No: 0.", 6),
        ),
    ],
    ids=[
        "five friends",
        "alone",
        "christmas eve",
        "one agrees",
        "silence",
        "forty",
        "thirteen",
        "over a weekend",
    ],
)
async def test_votes_or_time(
    world: World, number: int, line: str, votes: str, opens_at: datetime | None, expected_outcome: str
) -> None:
    assert expected_outcome in await result(world, number, line, votes, opens_at)


@pytest.mark.parametrize(
    ("strangers", "hours", "line", "expected_outcome"),
    [
        (["mal"], 17.6, f'/poll "Adopt?" {HOUR}', ADVICE.format("In favour. Yes: 1. No: 0.", 7)),
        (
            ["mal", "mel", "mil"],
            0,
            f'/poll "Adopt?" {DAYS.format(4)}',
            ADVICE.format("In favour. Yes: 3. No: 0.", 6),
        ),
    ],
    ids=["one at 3:36", "three"],
)
async def test_strangers_decide_nothing_among_themselves(
    world: World, strangers: list[str], hours: float, line: str, expected_outcome: str
) -> None:
    await members(world, 12)
    await world.passes(hours=hours)
    people = world.people(*strangers)
    for actor in people:
        assert (await actor.says("/join")).ok
    assert (await people[0].says(line)).ok
    for actor in people:
        assert (await actor.says("/vote P-2 yes")).ok
    posts = (await world.passes(days=7)).posts
    assert any(expected_outcome in post for post in posts), posts
    assert not await facts(world, "decision.adopted")


async def test_card_and_details_name_the_same_number(world: World) -> None:
    ana, *_ = await members(world, 12)
    await world.person("zoe").says("/join")
    await ana.says(f'/poll "Adopt?" {DAYS.format(7)}')
    assert "4 needed" in (await world.person("zoe").says("/vote P-2 yes")).post()
    assert "At least 4 people must vote." in (await ana.says("/poll P-2")).text


async def test_a_call_under_the_rules_of_an_igf_initiative_needs_a_reply(world: World) -> None:
    ana, *_ = await seated(world, ana=GOVERNMENT, ben=GOVERNMENT, cleo=PRIVATE, dan=CIVIL, eve=CIVIL)
    assert (await ana.says("/group charter propose igf-nri")).ok
    assert (await ana.says('/call "Adopt?" "in 7 days"')).ok
    assert (await world.passes(days=7)).outcome().startswith(SILENCE)


# Messages


async def test_who_asks_reads_that_more_time_needs_fewer_votes(world: World) -> None:
    people = await members(world, 12)
    response = await people[0].says(f'/poll "Adopt?" {HOUR}')
    assert "6 must vote, because it is short.\nFrom Fri 4 Dec on, 3 are enough." in response.text
    assert "0 of 12 voted, 6 needed." in response.post()
    assert "0 of 12 voted, 3 needed." in (await people[0].presses("More days")).post()
    (extended,) = await facts(world, "poll.extended")
    assert extended["closes"] == "2026-12-04T10:00:00.000000Z"


@pytest.mark.parametrize("parts", ["", 'parts:"Names | Votes"'])
async def test_more_time_that_is_undone_needs_the_votes_of_before(world: World, parts: str) -> None:
    ana, *others = await members(world, 12)
    await ana.says(f'/poll "Adopt?" {HOUR} {parts}')
    await ana.says(f'/poll P-2{".1" if parts else ""} edit "Salaries"')
    await ana.says('/poll P-2 until "in 7 days" "It came late"')
    assert (await ana.presses("Undo")).ok
    for actor in others[:3]:
        await actor.says("/vote P-2 yes")
    assert (await world.passes(hours=1)).outcome().startswith("In favour.")


async def test_no_translation_hides_that_a_poll_is_about_the_rules(world: World) -> None:
    ana, *_ = await members(world, 5)
    await ana.says("/group charter propose consent")
    assert "says what will be done" in (await ana.says('/poll P-2 translate english "Pizza?"')).text


async def test_friends_read_nothing_of_it(world: World) -> None:
    people = await members(world, 6)
    response = await people[0].says(f'/poll "Pizza tonight?" {HOUR}')
    assert (
        response.text
        == "Posted: Pizza tonight?\n6 people can vote until Tue 1 Dec, 11:00.\n[1] Undo  [2] Edit"
    )


async def test_nobody_decides_alone_in_a_group_of_two(world: World) -> None:
    ana, ben = await members(world, 2)
    for voter, expected_outcome in ((ana, "2 votes decide."), (ben, "Passed")):
        await ana.says(f'/poll "Adopt?" {HOUR} again:yes')
        await voter.presses("Yes")
        assert expected_outcome in (await world.passes(hours=1)).outcome()


async def test_who_is_alone_decides_alone(world: World) -> None:
    (ana,) = await members(world, 1)
    await ana.says(f'/poll "Adopt?" {HOUR}')
    await ana.presses("Yes")
    assert (await world.passes(hours=1)).outcome().startswith("Passed")


async def test_a_vote_that_the_asker_entered_for_somebody_does_not_help(world: World) -> None:
    """Otherwise a coordinator could import names and vote for them."""
    ana, *_ = await members(world, 3)
    await ana.says('/member import "Xena | Yann | Zoe"')
    await ana.says(f'/poll "Adopt?" {HOUR}')
    await ana.presses("Yes")
    for name in ("Xena", "Yann", "Zoe"):
        response = await ana.says(f"/vote P-2 yes for:{name}")
        assert response.ok, response.text
    assert "Yes: 4. No: 0. This is advice: 6 votes decide." in (await world.passes(hours=1)).outcome()


async def test_few_secret_votes_are_never_shown(world: World) -> None:
    people = await members(world, 12)
    await people[0].says(f'/poll "Adopt?" {HOUR} secret:yes')
    for person in people[:2]:
        await person.presses("Yes")
    assert "No result. 2 of 12 voted, 6 decide." in (await world.passes(hours=1)).outcome()
    (*_, closed) = await facts(world, "poll.closed")
    assert "counts" not in str(closed).replace("'counts': 'withheld'", "")


async def test_advice_never_reads_as_a_decision(world: World) -> None:
    people = await members(world, 5)
    await people[0].says(f'/poll "What do we eat?" Pizza, Sushi {HOUR} binding:no')
    for person, choice in zip(people, ("Pizza", "Pizza", "Sushi", "Pizza"), strict=False):
        await person.presses(choice)
    response = await world.passes(hours=1)
    assert response.outcome() == "Pizza leads. Pizza 3, Sushi 1. This is advice."
    minutes = (await people[0].says("/poll P-2 minutes")).text
    assert "The group was asked: “What do we eat?” Pizza leads. Pizza 3, Sushi 1." in " ".join(
        minutes.split()
    )
    week = (await people[1].says("/digest now")).text
    assert week.startswith("This week\nNot decided: Shall we begin? No result.\nWhat do we eat? Pizza leads.")


# Closing early


async def test_a_poll_can_close_once_no_missing_vote_changes_the_result(world: World) -> None:
    ana, ben, cleo, *_ = await members(world, 5)
    await ana.says('/poll "Adopt?"')
    for voter in (ana, ben, cleo):
        await voter.presses("Yes")
    early = await ana.says("/poll P-2 close")
    assert early.text.startswith("2 people have not voted yet.")
    await world.passes(days=1)
    assert "Close now" in (await ana.presses("Details", on="Adopt?")).text
    assert (await ana.says("/poll P-2 close")).outcome().startswith("Passed. Yes: 3. No: 0.")


async def test_what_a_group_decides_about_its_rules_nobody_holds_up(world: World) -> None:
    people = await members(world, 4)
    ana, ben, *_ = people
    assert (await ana.says("/member role @m2 coordinator")).ok
    assert (await ana.says("/group charter propose consent")).ok
    for line in ('/poll P-2 cancel "No need"', '/poll P-2 until "in 300 days" "Later"', "/poll P-2 close"):
        response = await ben.says(line)
        assert response.text.startswith("Only m1 can change this poll. Members decide"), response.text
    response = await ana.says('/poll P-2 edit "Tea at noon?"')
    assert response.text.startswith("The question says what will be done."), response.text
    for person in people:
        await person.presses("Yes", on="P-2")
    assert (await ana.says("/poll P-2 close")).text.startswith(
        "This poll changes something, so it stays open."
    )
    assert (await ben.says('/member remove @m1 "No"')).ok
    assert "Passed: Shall we use these rules: Consent?" in "\n".join((await world.passes(days=7)).posts)
    assert "Consent. Version 2" in (await ana.says("/group charter")).text


# Attempts to decide alone


async def test_a_question_that_was_changed_late_needs_half_of_the_group(world: World) -> None:
    """The lower quorum applies only to text that members had time to read."""
    people = await members(world, 9)
    proposer, *others = people
    assert (await proposer.says('/poll "Tea at noon?" closes:"in 7 days"')).ok
    await world.passes(days=5)
    changed = await proposer.says('/poll P-2 edit "Give m1 the budget?"')
    assert "0 of 9 voted, 5 needed." in changed.post()
    assert "3 needed." in (await proposer.says('/poll P-2 until "in 5 days" "Time to read"')).post()
    for actor in (proposer, *others[:2]):
        assert (await actor.says("/vote P-2 yes")).ok
    assert "Passed" in "\n".join((await world.passes(days=5)).posts)


async def test_who_asks_has_no_second_voice(world: World) -> None:
    people = await members(world, 9)
    ana, mal = people[0], people[1]
    for line in (
        "/member add @sock observer",
        "/member role @m2 facilitator",
        "/member import Kim Lee | Bo Ray | Li Wu | Al Fox",
    ):
        assert (await ana.says(line)).ok
    sock = world.person("sock")
    assert (await mal.says('/call "By a substitute" "in 7 days"')).ok
    assert (await ana.says('/poll "By entered votes" closes:"in 7 days"')).ok
    for name in ("Kim Lee", "Bo Ray", "Li Wu", "Al Fox"):
        assert (await mal.says(f'/poll vote P-3 yes for:"{name}"')).ok
    assert (await people[2].says('/poll "By a declaration" method:rough-consensus closes:"in 1 hour"')).ok
    assert (await people[2].says("/vote P-4 live")).ok
    await world.passes(hours=1)
    assert "No result. 1 of 13 voted, 7 were needed." in (await ana.says("/poll P-4")).text
    assert (await mal.says('/outcome P-4 consensus "I say so"')).why is ErrorCode.CONFLICT
    for actor, line in ((mal, "/member alternate @sock"), (sock, "/member alternate @m2 change:accept")):
        assert (await actor.says(line)).ok
    assert (await mal.says('/away until:"in 20 days"')).ok
    assert (await mal.says('/call "By a substitute again" "in 7 days"')).ok
    assert (await sock.says("/vote P-5 agree")).ok
    await world.passes(days=8)
    assert not await facts(world, "decision.adopted")
    assert not await facts(world, "decision.determined")


@pytest.mark.parametrize("line", ["/member role @{} observer", '/member remove @{} "Bye"'])
async def test_nobody_is_alone_because_they_sent_the_others_away(world: World, line: str) -> None:
    people = await members(world, 5)
    for actor in people[1:]:
        assert (await people[0].says(line.format(actor.name))).ok
    assert (await people[0].says(f'/poll "Am I king?" {HOUR}')).ok
    assert (await people[0].says("/vote P-2 yes")).ok
    assert "Yes: 1. No: 0. This is advice." in (await world.passes(hours=1)).outcome()
    await world.passes(days=7)
    assert (await people[0].says(f'/poll "Do I go on alone?" {HOUR}')).ok
    assert (await people[0].says("/vote P-3 yes")).ok
    assert "Passed" in (await world.passes(hours=1)).outcome()


async def test_a_long_list_holds_up_questions_and_keeps_no_coordinator_in_office(world: World) -> None:
    ana, ben, *_ = await members(world, 5)
    assert (await ana.says("/member import " + " | ".join(f"Nobody {n}" for n in range(50)))).ok
    assert "0 of 55 voted, 11 needed." in (await ben.says(f'/poll "Adopt?" {DAYS.format(7)}')).post()
    assert "0 of 5 voted, 3 needed." in (await ben.says("/member replace @m1 by:@m2")).post()


def window(world: World) -> Form:
    assert isinstance(world.answer, Form)
    return world.answer


async def test_members_change_how_many_must_vote(world: World) -> None:
    ana, *others = await members(world, 16)
    assert "After 3 days, 4 are enough." in (await ana.says("/group charter")).text
    await ana.presses("Change number")
    labels = [
        format_text(field.label, UserLocale(), PlainMarkup()) for field in window(world).fields[0].choices
    ]
    assert labels == ["The usual number: 4", "Half", "Three people", "Another number"]
    await ana.fills(window(world), turnout="another")
    second = window(world)
    assert [member.input for member in second.fields] == [FieldType.TEXT]
    assert "a number from 3 on" in (await ana.fills(second, turnout="2")).text
    await ana.fills(second, turnout="6")
    assert "After 3 days, 6 are enough." in (await ana.presses("Ask the group")).post()
    for choice in (ana, *others[:8]):
        assert (await choice.says("/vote P-2 yes")).ok
    await world.passes(days=8)
    rules = (await others[0].says("/group charter")).text
    assert "More yes than no decides." in rules
    assert "After 3 days, 6 are enough." in rules
    assert "Change number" not in rules, "only coordinators can ask for that"
    assert "6 needed" in (await ana.says(f'/poll "Adopt?" {DAYS.format(7)}')).post()


async def test_a_group_starts_with_a_number_of_its_own(world: World) -> None:
    (ana,) = world.people("ana")
    await ana.says("/group create")
    await ana.fills(window(world), name="Tea", rules="balanced", turnout="another", zone="Nowhere at all")
    await ana.presses("Edit")
    assert "zone" in [field.name for field in window(world).fields], "a wrong city can be mended"
    await ana.fills(window(world), name="Tea", rules="balanced", turnout="another", zone="Lima")
    assert [field.name for field in window(world).fields] == [
        "stakeholders",
        "stakeholders others",
        "turnout",
    ]
    assert (await ana.fills(window(world), stakeholders="government | youth", turnout="15")).ok
    assert "15 members must vote." in (await ana.says("/group charter")).text
    assert "Half of the members must vote." in (await ana.says("/group charter turnout half")).text
    assert (await ana.presses("Undo")).ok
    assert "15 members must vote." in (await ana.says("/group charter")).text
    assert (await ana.says("/group charter propose debian")).ok
    assert "say themselves how many must vote" in (await ana.says("/group charter turnout three")).text


async def test_a_refused_role_can_be_mended_after_another_number(world: World) -> None:
    (ana,) = world.people("ana")
    await ana.says("/group create")
    await ana.fills(
        window(world), name="Tea", rules="majority", zone="Lima", turnout="another", stakeholders="@nobody"
    )
    assert "There is no role" in (await ana.fills(window(world), turnout="15")).text
    await ana.presses("Edit")
    fields = {field.name: field.value for field in window(world).fields}
    assert (fields["name"], fields["turnout"]) == ("Tea", "15")


async def test_the_number_of_a_group_is_shown_and_stays_under_other_rules(world: World) -> None:
    (ana,) = world.people("ana")
    await ana.says('/group create "Tea" turnout:15')
    await ana.says("/group charter turnout another")
    assert window(world).fields[0].value == "15"
    await ana.says("/group charter preset:consent")
    assert "15 members must vote." in (await ana.presses("Use these rules")).text
