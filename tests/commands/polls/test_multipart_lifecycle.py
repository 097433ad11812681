"""A multipart poll and its items open, change and close together."""

from __future__ import annotations

from bot.errors import ErrorCode
from bot.models.interactions import UserLocale
from bot.rendering.plain_text import render_plain_text
from tests.support.harness import World
from tests.support.scenarios.multipart_polls import asked
from tests.support.scenarios.public_comment import public
from tests.support.scenarios.text_versions import KEEP, PUBLISH, votes

THREE = 'parts:"Names | Addresses | Votes"'


def card(world: World) -> str:
    return render_plain_text(world.card("P-1").blocks, UserLocale())


async def test_an_edited_heading_asks_for_all_votes_again(world: World) -> None:
    ana, ben, cleo, dan = await asked(world, f'/poll "{KEEP}" {THREE}')
    for voter in (ana, ben, cleo):
        await voter.says("/vote P-1 yes")
    await dan.says("/vote P-1.2 yes")
    assert "4 people who voted are asked" in (await ana.says(f'/poll P-1 edit "{PUBLISH}"')).text
    assert f"The question was: “{KEEP}”" in (await dan.says("/me")).text
    await ben.says("/vote P-1.1 yes")
    assert "It changed: please vote again." in (await ben.says("/me")).text, "two parts still wait"
    await world.passes(days=7)
    assert "No result" in card(world)
    assert "D-1" not in (await ana.says("/decision list")).text


async def test_an_edited_part_loses_only_its_own_votes(world: World) -> None:
    people = await asked(world, f'/call "{KEEP}" {THREE}')
    ana, ben, cleo, dan = people
    await ben.says("/vote P-1 agree")
    await cleo.says("/vote P-1 agree 1, 2")
    await dan.says("/vote")
    response = await ana.says('/poll P-1.3 edit "Salaries"')
    assert "Part 3 changed" in response.post()
    assert "Part 3 changed." in (await ben.says("/me")).text
    assert KEEP not in (await cleo.says("/me")).text
    assert (await dan.presses("Agree to all")).why is ErrorCode.CONFLICT, "he has not seen this part"
    assert [await votes(ana, poll) for poll in ("P-1", "P-1.1", "P-1.3")] == [2, 2, 0]
    await ana.says('/poll P-1.3 edit "Votes"')
    assert "Your vote counts." in (await ben.says("/me")).text
    assert await votes(ana, "P-1.3") == 1


async def test_few_votes_do_not_decide_a_part_that_came_late(world: World) -> None:
    ana, ben, cleo, dan = await asked(world, f'/poll "{KEEP}" {THREE}')
    for name in "efghijkl":
        await world.person(name).says("/join government")
    await world.passes(days=15)
    await ana.says(f'/poll "{PUBLISH}" {THREE}')
    await world.passes(days=5, hours=12)
    await ana.says('/poll P-2.3 edit "Salaries"')
    await dan.says("/poll recuse P-2 sure:yes")  # The recusal applies to every item.
    for voter in (ana, ben, cleo):
        await voter.says("/vote P-2 yes")
    await world.passes(days=2)
    assert [(await ana.says(f"/decision show D-1.{item}")).ok for item in (1, 2, 3)] == [True, True, False]


async def test_a_call_stays_open_until_all_could_see_a_changed_part(world: World) -> None:
    people = await asked(world, f'/call "{KEEP}" {THREE}')
    ana, ben, *_ = people
    await ana.says("/poll P-1.2 cancel")
    for voter in people:
        await voter.says("/vote P-1 agree 1")
    await ana.says('/poll P-1.3 edit "Salaries"')
    await ben.says("/vote P-1.3 agree")
    assert (await ana.says("/poll P-1 close")).text.startswith("Part 3 changed. Voters can check it until")
    await ana.says("/poll P-1.2 reopen")
    await ana.says("/poll P-1.3 cancel")
    assert (await ana.says("/poll P-1 close")).text.startswith("Part 2 changed.")
    for voter in people:
        await voter.says("/vote P-1 agree")
    assert (await ana.says("/poll P-1 close")).ok


async def test_who_said_no_to_one_part_did_not_vote_yes(world: World) -> None:
    people = await asked(world, f'/poll "{KEEP}" {THREE}')
    ana, ben, *_ = people
    for voter in people:
        await voter.says("/vote P-1 yes")
    await ben.says("/vote P-1.2 no")
    assert "You voted part by part." in (await ben.says("/poll P-1")).text
    await ana.says("/poll P-1 close")
    table = " ".join((await ana.says("/poll P-1 votes")).text.split())
    assert "ana yes ben part by part" in table


async def test_points_go_to_a_proposal_as_it_is_called_now(world: World) -> None:
    ana, ben, *_ = await asked(world, f'/poll "{KEEP}" {THREE} method:score')
    await ana.says('/poll P-1.3 edit "Salaries"')
    assert "Salaries 4" in (await ben.says("/vote P-1.3 4")).text
    await world.passes(days=7)
    assert "Votes as a file" not in (await ben.says("/poll P-1")).text


async def test_an_objection_stays_after_an_edit_and_a_press_for_all(world: World) -> None:
    ana, ben, *_ = await asked(world, f'/call "{KEEP}" {THREE}')
    await ben.says('/object P-1.2 "Too much"')
    for edit in ('/poll P-1.2 edit "Streets"', f'/poll P-1 edit "{PUBLISH}"'):
        await ana.says(edit)
        response = await ben.presses("Agree to all", on="P-1")
        assert response.text.startswith("You agree to 2 parts. What you said of 1 other stays.")
        assert "Objection to 2." in card(world)
    await world.passes(days=7)
    assert "Did not pass: 2." in card(world)


async def test_a_cancelled_part_holds_nothing_up_and_loses_nothing(world: World) -> None:
    ana, ben, cleo, dan = await asked(world, f'/call "{KEEP}" {THREE}')
    for voter in (ana, ben, cleo):
        await voter.says("/vote P-1 agree")
    await ben.says('/object P-1.2 "Too much"')
    canceled = await ana.says("/poll P-1.2 cancel")
    assert (
        "The other parts go on. 1 objection to it stays on the record, and needs no answer." in canceled.text
    )
    assert "Objection" not in card(world)
    await dan.says("/vote P-1 agree")
    await ana.presses("Undo")
    assert "Objection to 2." in card(world)
    assert await votes(ana, "P-1.2") == 3
    assert KEEP in (await dan.says("/me")).text, "he has not seen this part"

    await ana.says("/poll P-1.2 cancel")
    await ana.says("/poll P-1 cancel")
    assert (await ana.says("/poll P-1.1 reopen")).text.startswith("This poll was cancelled.")
    await ana.says("/poll P-1 reopen")
    assert [(await ben.says(f"/vote P-1.{item} agree")).ok for item in (1, 2, 3)] == [True, False, True]
    assert (await ana.says("/poll P-1 close")).ok
    assert (await ana.says("/poll P-1.2 reopen")).text.startswith("Too late: this poll closed")
    assert "Cancelled" in (await ben.says("/poll P-1.2")).text
    assert "Too much" in (await ben.says("/poll P-1.2")).text
    assert [(await ana.says(f"/decision show D-1.{item}")).ok for item in (1, 2, 3)] == [True, False, True]


async def test_who_voted_on_all_but_a_cancelled_part_has_voted(world: World) -> None:
    ana, ben, *_ = await asked(world, f'/poll "{KEEP}" {THREE}')
    await ben.says("/vote P-1 yes 1, 2")
    assert "Some parts wait for your vote." in (await ben.says("/poll P-1")).text
    await ana.says("/poll P-1.3 cancel")
    assert KEEP not in (await ben.says("/me")).text
    await ana.says("/poll P-1.2 cancel")
    assert (await ana.says("/poll P-1.1 cancel")).text.startswith("This is the last part.")


async def test_who_steps_aside_from_a_part_stays_so_when_others_come(world: World) -> None:
    ana, ben, cleo, _ = await asked(world, f'/call "{KEEP}" {THREE}')
    await ben.says("/vote P-1 agree")
    await ben.says("/poll recuse P-1.2 sure:yes")
    await world.person("zoe").says("/join government")
    assert "Votes so far: 0 of 4" in (await ana.says("/poll P-1.2")).text
    assert "Votes so far: 1 of 5" in (await ana.says("/poll P-1.3")).text
    await cleo.says("/vote P-1.1 agree")
    await cleo.says('/object P-1.3 "Too much"')
    await cleo.says("/poll recuse P-1 sure:yes")
    assert [await votes(ana, f"P-1.{item}") for item in (1, 3)] == [1, 1], "her votes are void"
    assert "Objection" not in card(world)


async def test_comments_on_parts_are_answered_after_the_close(world: World) -> None:
    ana, ben = await public(world)
    await ana.says(f'/call "{KEEP}" asks:comments {THREE}')
    for item in (1, 2, 3):
        assert (await ben.says(f'/comment P-1.{item} "Point {item}"')).ok
    await ana.says("/poll P-1.3 cancel")
    await world.passes(days=7)
    assert not (await ben.says('/comment P-1.1 "Late"')).ok
    again = f'/call "{KEEP}" like:P-1 {THREE}'
    assert (await ana.says(again)).text.startswith("2 comments have no answer yet.")
    for comment in ("O-1", "O-2"):
        assert (await ana.says(f'/objection answer {comment} "Thank you." stays')).ok
    assert (await ana.says(again)).ok
