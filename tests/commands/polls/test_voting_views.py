"""Vote confirmations, and the ballot forms for approval, ranked, scored and availability polls."""

from __future__ import annotations

from bot.errors import ErrorCode
from bot.models.interactions import Form
from tests.support.expected_views import as_in_book, written
from tests.support.harness import World
from tests.support.scenarios.twelve_members import DRAFT, PLACES, twelve

UNTIL = "Tue 8 Dec, 09:00"


async def test_a_vote_is_repeated(world: World) -> None:
    ana, ben, *_ = await twelve(world)
    await ana.says(f'/poll "{DRAFT}"')
    await ben.presses("Yes", on="P-1")
    as_in_book("voted", world.answer, closes=UNTIL)
    await ben.presses("Yes", on="P-1")
    assert written(world.answer) == ["Your vote is already **yes**.", "[Add reason]"]
    await ben.presses("No", on="P-1")
    assert written(world.answer) == ["Changed: you now vote **no**.", "[Add reason]"]


async def test_a_reason_is_a_part_of_the_vote(world: World) -> None:
    ana, ben, *_ = await twelve(world)
    await ana.says(f'/poll "{DRAFT}"')
    await ben.presses("Yes", on="P-1")
    await ben.presses("Add reason")
    form = world.answer
    assert isinstance(form, Form)
    as_in_book("reason-window", form)
    assert (await ben.fills(form, reason="It is short.")).text == "Saved: “It is short.”"
    response = await ben.says('/vote P-1 no "It is long."')
    assert response.text.splitlines()[:2] == ["Changed: you now vote no.", "Saved: “It is long.”"]
    assert "It is long" not in (await ana.says("/poll P-1")).text, "it appears when the vote does"
    await world.passes(days=7)
    assert "ben, no: It is long." in (await ana.says("/poll P-1")).text


async def test_a_secret_vote(world: World) -> None:
    ana, ben, *_ = await twelve(world)
    await ana.says('/poll "Who facilitates until summer?" options:"Ben, Fay" secret:yes')
    await ben.presses("Ben", on="P-1")
    assert written(world.answer) == ["Your secret vote is counted: **Ben**."]
    rejected = await ben.says('/vote P-1 Ben reason:"I know him."')
    assert rejected.why is ErrorCode.MALFORMED


async def test_several_answers(world: World) -> None:
    ana, ben, *_ = await twelve(world)
    await ana.says('/poll "Which days suit you?" options:"Monday, Tuesday, Thursday" method:approval')
    await ben.presses("Choose answers", on="P-1")
    form = world.answer
    assert isinstance(form, Form)
    as_in_book("vote-several", form)
    await ben.fills(form, choice="#1 | #3")
    assert written(world.answer) == [
        "Your answers: **Monday and Thursday**",
        f"You can change it until {UNTIL}. Names are shown after it closes.",
        "[Change] [Add reason]",
    ]
    await ben.presses("Change")
    again = world.answer
    assert isinstance(again, Form)
    assert again.fields[0].value == "#1 | #3", "it opens with what was chosen before"
    assert (await ben.says("/vote P-1 Tuesday, Monday")).ok


async def test_a_ranking(world: World) -> None:
    ana, ben, *_ = await twelve(world)
    await ana.says(f'/poll "Where do we meet?" options:"{PLACES}, Online" method:ranked')
    await ben.presses("Rank answers", on="P-1")
    form = world.answer
    assert isinstance(form, Form)
    as_in_book("vote-ranked", form)
    order = {"choice 1": "#1", "choice 2": "#2", "choice 3": "#3", "choice 4": ""}
    await ben.fills(form, **order)
    as_in_book("voted-ranked", world.answer, closes=UNTIL)
    await ben.fills(form, **{**order, "choice 1": "#2", "choice 3": "#2"})
    assert written(world.answer)[2] == "Geneva stood twice. It is number 1."
    assert (await ben.says("/vote P-1 2 1 3")).text.startswith("Your order: 1. Geneva 2. Nairobi 3. Lima")


async def test_a_long_ranking_goes_on(world: World) -> None:
    ana, ben, *_ = await twelve(world)
    await ana.says('/poll "Which first?" options:"A1, B2, C3, D4, E5, F6, G7" method:ranked')
    await ben.says("/vote P-1 B2, A1, C3, D4, E5")
    await ben.presses("Rank more")
    form = world.answer
    assert isinstance(form, Form)
    assert [field.name for field in form.fields] == ["choice 6", "choice 7"]
    assert [choice.value for choice in form.fields[0].choices] == ["#6", "#7"]
    response = await ben.fills(form, **{"choice 6": "#7", "choice 7": ""})
    assert response.text.startswith("Your order: 1. B2 2. A1 3. C3 4. D4 5. E5 6. G7")


async def test_points(world: World) -> None:
    ana, ben, *_ = await twelve(world)
    question = "Which topic comes first?"
    await ana.says(f'/poll "{question}" options:"Rural access, Prices, Spectrum" method:score')
    await ben.presses("Give points", on="P-1")
    form = world.answer
    assert isinstance(form, Form)
    as_in_book("vote-score", form)
    await ben.fills(form, **{"choice 1": "#1=5", "choice 2": "", "choice 3": "#3=2"})
    assert written(world.answer)[0] == "Your points: **Rural access 5 and Spectrum 2**"


async def test_points_for_many_answers(world: World) -> None:
    ana, ben, *_ = await twelve(world)
    topics = "Rural access, Prices, Spectrum, Schools, Health, Content, Youth"
    await ana.says(f'/poll "Which topic comes first?" options:"{topics}" method:score')
    await ben.presses("Give points", on="P-1")
    form = world.answer
    assert isinstance(form, Form)
    empty = {field.name: "" for field in form.fields}
    assert len(empty) == 5
    response = await ben.fills(form, **empty | {"choice 1": "#1=5", "choice 2": "#2=4"})
    assert "More answers follow." in response.text
    await ben.presses("Next")
    form = world.answer
    assert isinstance(form, Form)
    as_in_book("vote-score-many", form)
    response = await ben.fills(form, **{"choice 6": "#6=0", "choice 7": "#7=1"})
    assert response.text.startswith("Your points: Rural access 5, Prices 4 and Youth 1")
    assert "More answers follow." not in response.text

    await ben.presses("Change")
    form = world.answer
    assert isinstance(form, Form)
    response = await ben.fills(form, **empty | {"choice 1": "#1=0", "choice 2": "#2=4"})
    assert response.text.startswith("Your points: Prices 4 and Youth 1"), "the other page stays"
    assert (await ben.says("/vote P-1 Health=3")).text.startswith("Your points: Health 3\n"), (
        "a line says all"
    )


async def test_meeting_times(world: World) -> None:
    ana, ben, *_ = await twelve(world)
    times = "9 dec 13:00 | 10 dec 7:00 | 10 dec 19:00"
    await ana.says(f'/poll "When do we talk about the budget?" options:"{times}" method:availability')
    await ben.presses("Choose times", on="P-1")
    form = world.answer
    assert isinstance(form, Form)
    as_in_book("vote-times", form, change={"Nairobi": "UTC"})
    empty = await ben.fills(form, **{"choice yes": "", "choice maybe": "", "choice none": ""})
    assert "You chose nothing, so nothing was saved." in empty.text
    none = await ben.fills(form, **{"choice yes": "", "choice maybe": "", "choice none": "none"})
    assert none.text.startswith("Your times: none suits you")
    response = await ben.fills(form, **{"choice yes": "#1=yes", "choice maybe": "#1=maybe | #3=maybe"})
    assert response.text.startswith("Your times: Wed 9 Dec, 13:00 and Thu 10 Dec, 19:00 maybe")


async def test_vote_alone_shows_what_waits(world: World) -> None:
    ana, ben, *_ = await twelve(world)
    assert (await ben.says("/vote")).text.startswith("No poll waits for your vote.")
    await ana.says(f'/poll "{DRAFT}"')
    await ben.says("/vote")
    assert written(world.answer) == [f"**{DRAFT}** Closes {UNTIL}.", "[Yes] [No] [Abstain]"]
    await ben.presses("Yes")
    assert (await ben.says("/vote")).text.startswith("No poll waits for your vote.")


async def test_a_vote_is_taken_back(world: World) -> None:
    ana, ben, *_ = await twelve(world)
    await ana.says(f'/poll "{DRAFT}"')
    await ben.says("/vote P-1 yes")
    await ben.says("/poll P-1")
    retracted = await ben.presses("Take my vote back")
    assert retracted.text.startswith("Your vote is taken back. You can vote again until")
    assert "0 of 12 voted" in retracted.post()
    assert (await ben.says("/vote P-1 none")).text == "You have not voted on this yet."


async def test_an_old_button_shows_the_new_question(world: World) -> None:
    ana, ben, *_ = await twelve(world)
    await ana.says(f'/poll "{DRAFT}"')
    await ben.says("/vote")
    await ana.says('/poll P-1 edit "Send the second draft?"')
    response = await ben.presses("Yes")
    assert response.why is ErrorCode.CONFLICT
    assert written(world.answer) == [
        "# Send the second draft?",
        "The question has just changed. Please vote on this one.",
        "[Yes] [No] [Abstain]",
    ]
    assert (await ben.presses("Yes")).ok
    await ben.says("/poll P-1")
    await ben.presses("Add reason")
    form = world.answer
    assert isinstance(form, Form)
    await ana.says('/poll P-1 edit "Send the third draft?"')
    again = await ben.fills(form, reason="It is better.")
    assert again.why is ErrorCode.CONFLICT
    assert "The question changed after you voted. Please vote again." in again.text


async def test_the_channel_is_reminded(world: World) -> None:
    ana, ben, *_ = await twelve(world)
    await ana.says(f'/poll "{DRAFT}"')
    await ben.presses("Yes", on="P-1")
    await ana.says("/poll P-1 remind")
    as_in_book("channel-reminder", world.card(f": {DRAFT}"), question=DRAFT, soon="Tue 8 Dec, 09:00")
