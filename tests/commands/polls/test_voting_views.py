"""Vote confirmations, and the ballot forms for approval, ranked, scored and availability polls."""

from syrupy.assertion import SnapshotAssertion

from bot.contracts.interactions import Form
from bot.errors import ErrorCode
from tests.support.chat.cards import read_turnout
from tests.support.chat.notation import format_view, render_notation
from tests.support.harness import Actor, World
from tests.support.scenarios.twelve_members import DRAFT, VENUES

CLOSING_TIME = "Tue 8 Dec, 09:00"

PRIVACY_NOTICE = "-# Members see your vote after the poll closes."


async def test_vote_is_confirmed_and_can_be_changed(
    world: World, twelve_members: list[Actor], snapshot: SnapshotAssertion
) -> None:
    ana, ben, *_ = twelve_members
    await ana.send(f'/poll "{DRAFT}"')
    await ben.click("Yes", on="P-1")
    assert format_view(world.last_response) == snapshot
    await ben.click("Yes", on="P-1")
    assert render_notation(world.last_response) == ["You have already voted **Yes**.", "[Add reason]"]
    await ben.click("No", on="P-1")
    assert render_notation(world.last_response) == ["Your vote has been changed to **No**.", "[Add reason]"]


async def test_reason_is_saved_with_the_vote_and_shown_after_closing(
    world: World, twelve_members: list[Actor], snapshot: SnapshotAssertion
) -> None:
    ana, ben, *_ = twelve_members
    await ana.send(f'/poll "{DRAFT}"')
    await ben.click("Yes", on="P-1")
    await ben.click("Add reason", expect="prompt")
    form = world.last_response
    assert isinstance(form, Form)
    assert format_view(form) == snapshot
    assert (await ben.submit_form(form, reason="It is short.")).text == "Saved: “It is short.”"
    response = await ben.send('/vote P-1 no "It is long."')
    assert response.text.splitlines()[0] == "Your vote has been changed to No. Saved: “It is long.”"
    assert "It is long" not in (await ana.send("/poll P-1")).text, "it appears when the vote does"
    await world.advance(days=7)
    assert "ben (no): It is long." in (await ana.send("/poll P-1")).text


async def test_secret_vote_is_confirmed_and_takes_no_reason(world: World, twelve_members: list[Actor]) -> None:
    ana, ben, *_ = twelve_members
    await ana.send('/poll "Who facilitates until summer?" options:"Ben, Fay" votes:secret binding:yes')
    await ben.click("Ben", on="P-1")
    assert render_notation(world.last_response) == ["Your secret vote has been recorded: **Ben**."]
    rejected = await ben.send('/vote P-1 Ben reason:"I know him."', expect="refusal")
    assert rejected.error_code is ErrorCode.MALFORMED


async def test_approval_form_saves_and_prefills_several_options(
    world: World, twelve_members: list[Actor], snapshot: SnapshotAssertion
) -> None:
    ana, ben, *_ = twelve_members
    await ana.send('/poll "Which days suit you?" options:"Monday, Tuesday, Thursday" method:approval binding:yes')
    await ben.click("Choose options", on="P-1", expect="prompt")
    form = world.last_response
    assert isinstance(form, Form)
    assert format_view(form) == snapshot
    await ben.submit_form(form, choice="#1 | #3")
    assert render_notation(world.last_response) == [
        f"Your choices: **Monday and Thursday**. You can change it until {CLOSING_TIME}.",
        "[Change] [Add reason]",
        PRIVACY_NOTICE,
    ]
    await ben.click("Change", expect="prompt")
    again = world.last_response
    assert isinstance(again, Form)
    assert again.fields[0].value == "#1 | #3", "it opens with what was chosen before"
    await ben.send("/vote P-1 Tuesday, Monday")


async def test_ranking_form_saves_the_order_and_drops_duplicates(
    world: World, twelve_members: list[Actor], snapshot: SnapshotAssertion
) -> None:
    ana, ben, *_ = twelve_members
    await ana.send(f'/poll "Where do we meet?" options:"{VENUES}, Online" method:ranked binding:yes')
    await ben.click("Rank options", on="P-1", expect="prompt")
    form = world.last_response
    assert isinstance(form, Form)
    assert format_view(form) == snapshot(name="vote-ranked")
    order = {"choice 1": "#1", "choice 2": "#2", "choice 3": "#3", "choice 4": ""}
    await ben.submit_form(form, **order)
    assert format_view(world.last_response) == snapshot(name="voted-ranked")
    assert (await ben.send("/vote P-1 2 1 3")).text.startswith("Your ranking: 1. Geneva 2. Nairobi 3. Lima")


async def test_long_ranking_continues_in_a_second_form(world: World, twelve_members: list[Actor]) -> None:
    ana, ben, *_ = twelve_members
    await ana.send('/poll "Which first?" options:"A1, B2, C3, D4, E5, F6, G7" method:ranked binding:yes')
    await ben.send("/vote P-1 B2, A1, C3, D4, E5")
    await ben.click("Rank more options", expect="prompt")
    form = world.last_response
    assert isinstance(form, Form)
    assert [field.name for field in form.fields] == ["choice 6", "choice 7"]
    assert [choice.value for choice in form.fields[0].choices] == ["#6", "#7"]
    response = await ben.submit_form(form, **{"choice 6": "#7", "choice 7": ""})
    assert response.text.startswith("Your ranking: 1. B2 2. A1 3. C3 4. D4 5. E5 6. G7")


async def test_score_form_saves_points(world: World, twelve_members: list[Actor], snapshot: SnapshotAssertion) -> None:
    ana, ben, *_ = twelve_members
    question = "Which topic comes first?"
    await ana.send(f'/poll "{question}" options:"Rural access, Prices, Spectrum" method:score binding:yes')
    await ben.click("Enter scores", on="P-1", expect="prompt")
    form = world.last_response
    assert isinstance(form, Form)
    assert format_view(form) == snapshot
    await ben.submit_form(form, **{"choice 1": "#1=5", "choice 2": "", "choice 3": "#3=2"})
    assert render_notation(world.last_response)[0].startswith("Your scores: **Rural access 5 and Spectrum 2**")


async def test_score_form_with_many_options_is_paginated(
    world: World, twelve_members: list[Actor], snapshot: SnapshotAssertion
) -> None:
    ana, ben, *_ = twelve_members
    topics = "Rural access, Prices, Spectrum, Schools, Health, Content, Youth"
    await ana.send(f'/poll "Which topic comes first?" options:"{topics}" method:score binding:yes')
    await ben.click("Enter scores", on="P-1", expect="prompt")
    form = world.last_response
    assert isinstance(form, Form)
    empty = {field.name: "" for field in form.fields}
    assert len(empty) == 5
    response = await ben.submit_form(form, **empty | {"choice 1": "#1=5", "choice 2": "#2=4"})
    assert "There are more options to score." in response.text
    await ben.click("Next", expect="prompt")
    form = world.last_response
    assert isinstance(form, Form)
    assert format_view(form) == snapshot
    response = await ben.submit_form(form, **{"choice 6": "#6=0", "choice 7": "#7=1"})
    assert response.text.startswith("Your scores: Rural access 5, Prices 4 and Youth 1")
    assert "There are more options to score." not in response.text

    await ben.click("Change", expect="prompt")
    form = world.last_response
    assert isinstance(form, Form)
    response = await ben.submit_form(form, **empty | {"choice 1": "#1=0", "choice 2": "#2=4"})
    assert response.text.startswith("Your scores: Prices 4 and Youth 1"), "the other page stays"
    assert (await ben.send("/vote P-1 Health=3")).text.startswith("Your scores: Health 3"), "a line says all"


async def test_availability_form_saves_yes_maybe_and_none(
    world: World, twelve_members: list[Actor], snapshot: SnapshotAssertion
) -> None:
    ana, ben, *_ = twelve_members
    times = "9 dec 13:00 | 10 dec 7:00 | 10 dec 19:00"
    await ana.send(f'/poll "When do we talk about the budget?" options:"{times}" method:availability')
    await ben.click("Choose times", on="P-1", expect="prompt")
    form = world.last_response
    assert isinstance(form, Form)
    assert format_view(form) == snapshot
    empty = await ben.submit_form(form, **{"choice yes": "", "choice maybe": "", "choice none": ""}, expect="refusal")
    assert "Your vote was not saved because nothing was selected." in empty.text
    none = await ben.submit_form(form, **{"choice yes": "", "choice maybe": "", "choice none": "none"})
    assert none.text.startswith("Your availability: none of these times")
    response = await ben.submit_form(form, **{"choice yes": "#1=yes", "choice maybe": "#1=maybe | #3=maybe"})
    assert response.text.startswith("Your availability: Wed 9 Dec, 13:00 and Thu 10 Dec, 19:00 maybe")


async def test_bare_vote_command_lists_pending_polls(world: World, twelve_members: list[Actor]) -> None:
    ana, ben, *_ = twelve_members
    assert (await ben.send("/vote")).text.startswith("There are no polls awaiting your vote.")
    await ana.send(f'/poll "{DRAFT}"')
    await ben.send("/vote")
    assert render_notation(world.last_response) == [
        f"**{DRAFT}**",
        f"Vote by {CLOSING_TIME}. Proposed by ana.",
        "[Yes] [No] [Abstain] [Details]",
        PRIVACY_NOTICE,
    ]
    await ben.click("Yes")
    assert (await ben.send("/vote")).text.startswith("There are no polls awaiting your vote.")


async def test_vote_can_be_retracted(twelve_members: list[Actor]) -> None:
    ana, ben, *_ = twelve_members
    await ana.send(f'/poll "{DRAFT}"')
    await ben.send("/vote P-1 yes")
    await ben.send("/poll P-1")
    retracted = await ben.click("Withdraw vote")
    assert retracted.text.startswith("Your vote has been withdrawn. You can vote again until")
    assert read_turnout(retracted.get_post()) == (0, 12)
    assert (await ben.send("/vote P-1 none", expect="refusal")).text == "You have not responded yet."


async def test_stale_button_shows_the_edited_question(world: World, twelve_members: list[Actor]) -> None:
    ana, ben, *_ = twelve_members
    await ana.send(f'/poll "{DRAFT}"')
    await ben.send("/vote")
    await ana.send('/poll P-1 edit "Send the second draft?" confirmed:yes')
    response = await ben.click("Yes", expect="refusal")
    assert response.error_code is ErrorCode.CONFLICT
    assert render_notation(world.last_response) == [
        "# Send the second draft?",
        "The poll has just changed. Please vote on the new wording.",
        "Send the ⟦-draft report?⟧ ⟦+second draft?⟧",
        "[Yes] [No] [Abstain]",
        PRIVACY_NOTICE,
    ]
    await ben.click("Yes")
    await ben.send("/poll P-1")
    await ben.click("Add reason", expect="prompt")
    form = world.last_response
    assert isinstance(form, Form)
    await ana.send('/poll P-1 edit "Send the third draft?" confirmed:yes')
    again = await ben.submit_form(form, reason="It is better.", expect="refusal")
    assert again.error_code is ErrorCode.CONFLICT
    assert "The poll has changed since you voted. Please vote again." in again.text
