"""Rotations: starting one, accepting, declining, swapping and assigning turns, and ending it."""

from __future__ import annotations

from datetime import timedelta

from bot.errors import ErrorCode
from storage.rotation import rotations, turns
from storage.session import UnitOfWork
from tests.support.harness import Heard, World
from tests.support.scenarios.poll_group import entries, facts
from tests.support.scenarios.rotations import CREATE, DAY, FIRST, WEEK, begun, four, holders, waits


def posts(response: Heard) -> list[str]:
    """List the posts about turns, except the pinned card and digests."""
    return [
        text
        for text in response.posts
        if "Facilitator until" in text and not text.startswith(("This week", "Your week", "Tea\n"))
    ]


# Starting


async def test_a_typed_line_starts_at_once_and_undo_ends_it(world: World) -> None:
    people = await four(world)
    response = await people["zed"].says(CREATE)
    order = await holders(world)
    assert sorted(order[:4]) == ["ana", "ben", "cleo", "dan"], "each stakeholder group once"
    assert order[4:] == order[:2], "and round again"
    assert (
        f"Facilitator from Tue 8 Dec: {order[0]}. Then: {order[1]}, {order[2]} and {order[3]}."
        in response.text
    )
    assert not response.posts, "nobody is told before it is time"
    assert (await people["ben"].says("/rota next")).text.startswith(
        f"Who facilitates\n{order[0]} from Tue 8 Dec"
    )
    assert (await people["zed"].presses("Undo")).text == "Undone. This rotation has ended."
    assert not any("facilitator" in post.casefold() for post in (await world.passes(days=30)).posts)


async def test_a_window_shows_the_turns_first(world: World) -> None:
    people = await four(world)
    form = await people["zed"].opens("/rota create")
    shown = await people["zed"].fills(form, role="facilitator", every="every monday", share="equal")
    assert "Mon 7 Dec" in shown.text
    assert "There is no rotation yet." in (await people["ana"].says("/rota next")).text
    assert (await people["zed"].presses("Start rotation")).ok
    order = await holders(world)
    previewed = [line.split()[-1] for line in shown.text.splitlines() if "Dec" in line]
    assert previewed == order[:4], "what was shown is what starts"


async def test_what_was_typed_finds_a_rotation_again(world: World) -> None:
    people = await four(world)
    zed, ben = people["zed"], people["ben"]
    assert (await zed.says('/rota create "Chair" every:monday')).ok
    assert (await zed.says('/rota create "Note taker" every:tuesday')).ok
    for text in ("chair", "CHAIRS", "facilitator", "R-1", "1"):
        assert (await ben.says(f"/rota next {text}")).text.startswith("Who facilitates"), text
    assert "Note taker\n" in (await ben.says('/rota next "note taker"')).text
    assert (await ben.says("/rota next timekeeper")).why is ErrorCode.NOT_FOUND
    assert (await ben.says("/rota show T-1")).ok
    response = await zed.says('/rota create "chair" "every friday"')
    assert response.text.startswith("This role rotates already, every Monday")
    assert (await zed.presses("Start a second one")).text.startswith("Started: ")
    assert (await zed.says("/rota end chair")).text.startswith("Which one do you mean, R-1 and R-3?")


# Accepting and declining


async def test_who_says_yes_is_reminded_and_then_facilitates(world: World) -> None:
    _, (first, *_) = await begun(world)
    assert "Can you facilitate from Tue 8 Dec?" in await waits(first)
    assert (await first.presses("Yes, I can")).text.startswith(
        "Thank you. You get a reminder the day before."
    )
    await world.passes_until(FIRST - 3 * DAY)
    assert "facilitate" not in await waits(first)
    (reminder,) = (await world.passes_until(FIRST - DAY)).told(first.name)
    assert reminder.startswith("You facilitate from Tue 8 Dec to Mon 14 Dec.")
    assert (await first.says('/poll open "Too early?"')).why is ErrorCode.NOT_ALLOWED
    response = await world.passes_until(FIRST + timedelta(minutes=1))
    assert response.post().startswith(f"Tea\nFacilitator until Mon 14 Dec: {first.name}.")
    assert all(post.edited for post in response.step.posts), "the pinned card says it, and nothing else"
    assert "You facilitate now, until Mon 14 Dec. You can post polls." in await waits(first)
    (start_message,) = (await world.passes(days=1)).told(first.name)
    assert start_message.startswith("You facilitate now, until Mon 14 Dec."), "in the next daily message"
    assert (await first.says('/poll open "Now?"')).ok
    await world.restarts()
    await world.passes_until(FIRST + WEEK)
    assert (await first.says('/poll open "Too late?"')).why is ErrorCode.NOT_ALLOWED
    assert await entries(world, "T-1") == ["turn.given", "turn.confirmed", "turn.began", "turn.ended"]


async def test_who_says_no_is_replaced_and_may_undo_it(world: World) -> None:
    people, (first, *_) = await begun(world)
    response = await first.says('/turn no T-1 reason:"I travel"')
    (new, *rest) = await holders(world)
    assert response.text.startswith(f"No problem. {new} is asked now.")
    assert first.name in rest[:3], "who says no comes soon again"
    assert "Can you facilitate" in await waits(people[new])
    assert (await first.presses("Undo")).ok
    assert (await holders(world))[0] == first.name
    assert (await first.says("/rota decline T-1")).ok
    assert (await people[(await holders(world))[0]].says("/rota confirm T-1")).ok
    assert (await first.says("/rota confirm T-1")).why is ErrorCode.CONFLICT, "the next has answered"
    assert await facts(world, "turn.declined") == [{}, {}], "the reason is nobody's business but theirs"


async def test_who_is_silent_keeps_the_turn_unless_the_backup_says_yes(world: World) -> None:
    _, (first, second, third, _) = await begun(world)
    assert (await second.says("/rota confirm T-1")).why is ErrorCode.CONFLICT, "it is too early"
    response = await world.passes_until(FIRST - 2 * DAY)
    question = f"{first.name} has not answered. Can you facilitate from Tue 8 Dec?"
    assert [question in text for text in response.told(second.name)] == [True], "on Friday"
    assert question in await waits(second)
    assert (await second.says("/turn no T-1")).text == f"No problem. {first.name} keeps the turn."
    assert "has not answered" in await waits(third), "there is another backup"
    assert (await third.says("/turn yes T-1")).ok
    assert (await holders(world))[0] == third.name
    assert f"Facilitator from Tue 8 Dec: {third.name}. It is not your turn." in await waits(first)
    assert (
        f"{first.name} did not answer, and {third.name} was the backup."
        in (await first.says("/rota show T-1")).text
    )


async def test_who_was_asked_late_has_a_day_to_answer(world: World) -> None:
    """The rotation is created on a Friday, and its first turn starts on Monday."""
    people = await four(world)
    await world.passes(days=3)
    await people["zed"].says('/rota create "facilitator" "every monday 14:00"')
    asked_members = [name for name in people if "Can you facilitate" in await waits(people[name])]
    assert asked_members == (await holders(world))[:1]
    for name in people:
        assert "has not answered" not in await waits(people[name])
    await world.passes_until(FIRST - DAY - timedelta(hours=2))
    assert any(["has not answered" in await waits(people[name]) for name in people]), "on Monday at noon"


async def test_silence_alone_changes_nothing(world: World) -> None:
    _, (first, *_) = await begun(world)
    await world.passes_until(FIRST + timedelta(minutes=1))
    assert (await first.says('/poll open "May I?"')).ok


async def test_when_nobody_can_a_coordinator_chooses(world: World) -> None:
    people, order = await begun(world)
    for actor in order[1:]:
        assert (await actor.says("/rota leave R-1")).ok
    assert (await order[0].says("/turn no T-1")).text.startswith("No problem. A coordinator is asked now.")
    assert "Nobody can facilitate from Tue 8 Dec." in await waits(people["zed"])
    assert (await people["zed"].presses("Choose somebody")).why is ErrorCode.INCOMPLETE
    assert (await people["zed"].says(f'/rota override T-1 @{order[1].name} "Nobody else is there"')).ok
    assert (await holders(world))[0] == order[1].name


# Swaps


async def test_a_swap_changes_nothing_until_both_agree(world: World) -> None:
    _, (first, second, *_) = await begun(world)
    form = await first.opens("/rota swap T-1")
    (menu,) = (field for field in form.fields if field.name == "who")
    assert {choice.value for choice in menu.choices} == set(await holders(world)) - {first.name}
    assert (await first.fills(form, who=second.name)).text.startswith(f"{second.name} is asked now.")
    assert (await holders(world))[:2] == [first.name, second.name]
    question = f"{first.name} wants to swap. Your turn: from Tue 8 Dec. For {first.name}: from Tue 15 Dec."
    assert question in await waits(second)
    agreed = await second.presses("Yes, I can")
    assert agreed.text == f"Swapped: Your turn: from Tue 8 Dec. For {first.name}: from Tue 15 Dec."
    assert (await holders(world))[:2] == [second.name, first.name]
    assert "You facilitate from Tue 15 Dec to Mon 21 Dec." in await waits(first)
    assert (await facts(world, "turn.swapped"))[0]["for"] == "T-2"


async def test_a_turn_far_ahead_can_be_swapped(world: World) -> None:
    _, (_, _, third, fourth) = await begun(world)
    assert (await third.says(f"/rota swap T-3 @{fourth.name}")).ok
    assert f"{third.name} wants to swap." in await waits(fourth)


async def test_a_turn_of_another_rotation_is_nothing_in_return(world: World) -> None:
    people, (first, *_) = await begun(world)
    assert (await people["zed"].says('/rota create "scribe" every:monday')).ok

    def get_scribe_turn(tx: UnitOfWork) -> tuple[str, str]:
        """Return a turn in the second rotation that someone else holds, and that holder's name."""
        rotation = rotations.by_number(tx, 1, 2)
        assert rotation is not None
        assignments = (
            (turn.short, holder.name) for turn in turns.of_rota(tx, rotation.id) for holder in turn.holders
        )
        return next((turn, name) for turn, name in assignments if name != first.name)

    turn, name = await world.reads(get_scribe_turn)
    response = await first.says(f"/rota swap T-1 @{name} for:{turn}")
    assert response.text.startswith(f"{turn} is in another rotation.")
    assert "wants to swap" not in await waits(world.person(name))


async def test_a_swap_can_be_refused_and_only_by_who_was_asked(world: World) -> None:
    _, (first, second, third, _) = await begun(world)
    assert (await first.says(f"/turn swap @{second.name}")).ok, "the next turn is meant"
    assert (await third.says("/rota confirm T-1")).why is ErrorCode.CONFLICT
    assert (await second.says("/turn no T-1")).text == f"No problem. {first.name} keeps the turn."
    assert (await holders(world))[:2] == [first.name, second.name]


# Assigning turns and ending a rotation


async def test_a_coordinator_chooses_somebody_for_a_reason(world: World) -> None:
    people, (first, _, third, _) = await begun(world)
    response = await people["zed"].says(f'/rota override T-1 @{third.name} "Somebody is ill"')
    assert response.text == f"Changed: Facilitator from Tue 8 Dec: {third.name}."
    assert f"A coordinator chose {third.name}: Somebody is ill" in (await first.says("/rota show T-1")).text
    await world.passes_until(FIRST + timedelta(minutes=1))
    response = await people["zed"].says(f'/rota override T-1 @{first.name} "The line broke down"')
    assert f"Facilitator until Mon 14 Dec: {first.name}." in response.post()
    assert (await first.says('/poll open "Shall we go on?"')).ok
    assert (await third.says('/poll open "And me?"')).why is ErrorCode.NOT_ALLOWED


async def test_a_turn_can_be_left_out_when_the_group_does_not_meet(world: World) -> None:
    people, (_, second, third, _) = await begun(world)
    response = await people["zed"].says('/rota override T-2 nobody "Holidays"')
    assert response.text == "Changed: no turn from Tue 15 Dec to Mon 21 Dec."
    assert (await holders(world))[:3] == [(await holders(world))[0], "", second.name], (
        "they come a week later"
    )
    await world.passes_until(FIRST + WEEK + timedelta(minutes=1))
    assert not await waits(people["zed"]) or "Nobody can" not in await waits(people["zed"])
    assert "Holidays" in (await third.says("/rota show T-2")).text


async def test_a_rotation_ends_and_its_turns_with_it(world: World) -> None:
    people, (first, *_) = await begun(world)
    await world.passes_until(FIRST + timedelta(minutes=1))
    assert (await people["zed"].says("/rota end R-1")).ok
    assert (await first.says('/poll open "Still me?"')).why is ErrorCode.NOT_ALLOWED
    later = await world.passes(days=40)
    assert all(
        post.edited or post.text.startswith("Rotation ended: facilitator") for post in later.step.posts
    ), "who had a turn hears of it"
    assert (await first.says("/rota confirm T-5")).why is ErrorCode.CONFLICT
    assert (await people["zed"].says("/rota end R-1")).why is ErrorCode.CONFLICT


async def test_who_may_do_what(world: World) -> None:
    _, (first, *_) = await begun(world)
    for line in (
        '/rota create "scribe" "every monday"',
        '/rota override T-1 @ana "why not"',
        "/rota end R-1",
    ):
        assert (await first.says(line)).why is ErrorCode.NOT_ALLOWED, line
    assert (await world.person("eve").says("/rota next")).ok, "everybody can look"
    ida = world.person("ida")
    await ida.says('/group create "Coffee"', "#coffee")
    assert (await ida.says("/rota show R-1", "#coffee")).why is ErrorCode.NOT_FOUND


async def test_what_was_missed_while_the_bot_was_down_is_told_to_nobody(world: World) -> None:
    """After three weeks of downtime, the announced turn counts as served and the others are skipped."""
    people, _ = await begun(world)
    world.stage.clock.move_to(FIRST + 3 * WEEK + timedelta(hours=1))
    response = await world.restarts()
    assert not any("facilitat" in text.casefold() for text in response.told("zed"))
    assert len(posts(response)) <= 1
    states = await world.reads(lambda tx: [turn.state for turn in turns.of_rota(tx, 1)])
    assert states[:3] == ["over", "skipped", "skipped"]
    assert "Nobody can" not in await waits(people["zed"])


async def test_a_group_without_stakeholder_groups_rotates_among_its_members(world: World) -> None:
    ana, ben, cleo = world.people("ana", "ben", "cleo")
    await ana.says('/group create "Tea" rules:majority')
    for actor in (ben, cleo):
        await actor.says("/join")
    form = await ana.opens("/rota create")
    assert [field.name for field in form.fields] == ["role", "every", "starts", "pool"]
    names = {"ana", "ben", "cleo"}
    started = (await ana.says('/rota create "facilitator" "every monday"')).text
    assert all(name in started for name in names)
    await world.passes(days=7)
    current = (await ana.says("/rota next")).text
    assert all(name in current for name in names), "one facilitates, one is the backup, one comes then"
    explanation = (await ana.says("/rota show R-1")).text
    assert "Next is the person with the fewest turns." in explanation
    assert "()" not in explanation
