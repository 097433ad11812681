"""Poll detail views: open and closed polls, voters, votes, the text for minutes, and management."""

from __future__ import annotations

from bot.models.interactions import Form
from tests.support import expected_views
from tests.support.expected_views import as_in_book, written
from tests.support.harness import World
from tests.support.scenarios.twelve_members import DRAFT, twelve, vote

MANAGE = "Edit question; Add translation; More time; Close now; Remind voters; Hand over; Cancel poll"


async def test_while_it_is_open(world: World) -> None:
    people = await twelve(world, "balanced")
    ana = people[0]
    await ana.says('/poll "Shall we begin?" "in 1 hour"')
    await world.passes(hours=1)  # New members can vote until the first poll has closed.
    await ana.says(f'/poll "{DRAFT}" text:"It has 12 pages."')
    await vote(people, *["Yes"] * 8, on="P-2")
    await ana.presses("Details", on="P-2")
    as_in_book(
        "details-open",
        world.answer,
        question=DRAFT,
        background="It has 12 pages.",
        n=8,
        m=12,
        name="ana",
        closes="Tuesday 8 December 2026, 10:00 UTC",
        change={
            "Government 2 of 3": "Government 3 of 3",
            "Private sector 2 of 3": "Private sector 3 of 3",
            "Civil society 3 of 4": "Civil society 2 of 4",
            "[Add reason] [See voters]": "[Add reason] [Take my vote back] [See voters]",
            "Close now; ": "",  # Not everybody has voted.
        },
    )


async def test_only_who_may_manages_it(world: World) -> None:
    people = await twelve(world)
    ana, ben, *_ = people
    await ana.says("/member role @kofi facilitator")
    await ana.says(f'/poll "{DRAFT}"')
    menu = f"[[Manage this poll|{MANAGE.replace('Close now; ', '')}]]"
    for person, is_shown in ((ana, True), (people[3], True), (ben, False)):
        await person.says("/poll P-1")
        assert (menu in written(world.answer)) is is_shown
    await vote(people, *["Yes"] * 12)
    await ana.says("/poll P-1")
    assert f"[[Manage this poll|{MANAGE.replace('Remind voters; ', '')}]]" in written(world.answer)


async def test_a_question_is_translated(world: World) -> None:
    ana, *_ = await twelve(world)
    await ana.says('/poll "Where do we meet?" Geneva, Lima')
    await ana.says("/poll P-1")
    await ana.presses("Add translation")
    form = world.answer
    assert isinstance(form, Form)
    as_in_book("translate-window", form, question="Where do we meet?")
    assert "Geneva\nLima" in [field.value for field in form.fields], "to write over"
    await ana.fills(form, language="français", question="Où nous voyons-nous ?", options="Genève\nLima")
    values: dict[str, object] = {
        "question": "Où nous voyons-nous ?",
        "language": "français",
        "answers": "Genève and Lima",
    }
    as_in_book("translated", world.answer, change={}, **values)


async def test_when_it_has_closed(world: World) -> None:
    people = await twelve(world, "balanced")
    await people[0].says(f'/poll "{DRAFT}"')
    await vote(people, "Yes", "Yes")
    await people[3].says("/vote P-1 yes")
    await people[4].says("/vote P-1 yes")
    await people[6].says("/vote P-1 yes")
    await people[7].says("/vote P-1 no")
    await people[8].says('/vote P-1 no "It is too long."')
    await world.passes(days=7)
    await people[0].says("/poll P-1")
    manage_menu = written(world.answer)[-1]
    assert manage_menu.startswith("[[Manage this poll|Ask again")
    as_in_book(
        "details-closed",
        world.answer,
        question=DRAFT,
        who="omar",
        reason="It is too long.",
        closed="Tuesday 8 December 2026, 09:00 UTC",
        change={
            "[[Manage this poll|Ask again; Break the tie; Set review date; Replace]]": manage_menu,
        },
    )


async def test_the_text_for_the_minutes(world: World) -> None:
    people = await twelve(world, "balanced")
    await people[0].says('/poll "Send the draft report to the board?"')
    for number, choice in ((0, "yes"), (1, "yes"), (3, "yes"), (4, "yes"), (6, "yes"), (7, "no"), (8, "no")):
        await people[number].says(f"/vote P-1 {choice}")
    await world.passes(days=7)
    await people[1].says("/poll P-1")
    await people[1].presses("Text for minutes")
    (text,) = expected_views.surfaces()["minutes"].lines
    assert written(world.answer) == [text.replace("8 Dec", "Tuesday 8 Dec")]


async def test_who_can_vote_and_who_voted_what(world: World) -> None:
    people = await twelve(world)
    ana, ben, *_ = people
    await ana.says(f'/poll "{DRAFT}"')
    await ben.says('/vote P-1 no "It is too long."')
    await ana.says("/poll P-1")
    await ana.presses("See voters")
    assert written(world.answer) == [
        "# Who can vote",
        "**Civil society:** chloé, ines, maya and omar",
        "**Government:** ana, ben and hla",
        "**Private sector:** fay, kofi and lea",
        "**Youth:** noor and tom",
    ]
    assert (await ana.says("/poll show P-1 part:votes")).text.startswith("Names are shown after it closes")
    await world.passes(days=7)
    await ana.says("/poll P-1")
    await ana.presses("See votes")
    assert written(world.answer) == ["# Votes", "**ben:** no: “It is too long.”"]
