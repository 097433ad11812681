"""Text versions: a vote counts only for the text that the voter read, whatever is edited afterwards."""

from __future__ import annotations

import pytest

from bot.errors import ErrorCode
from bot.models.interactions import Form
from commands.polls.rules.spelling import corrected_answers, corrections
from tests.support.harness import World
from tests.support.scenarios.poll_group import entries, four
from tests.support.scenarios.public_comment import public
from tests.support.scenarios.text_versions import KEEP, PUBLISH, votes


async def test_who_has_voted_is_told_what_changed_and_when_their_text_is_back(world: World) -> None:
    ana, ben, cleo, dan = await four(world)
    await ana.says(f'/poll "{KEEP}" text:"It costs nothing."')
    assert (await ben.says("/vote P-1 yes")).text.endswith(KEEP), "a typed vote repeats the question"
    await ana.says(f'/poll P-1 edit "{PUBLISH}"')
    await cleo.says("/vote P-1 yes")
    await ana.says('/poll P-1 edit text:"It costs much."')
    (message,) = (await world.passes(days=1)).told("ben")
    assert f"The question was: “{KEEP}”\nThe background changed." in message
    inbox = (await cleo.says("/me")).text
    assert ("The background changed." in inbox, "The question was" in inbox) == (True, False)

    await dan.says("/vote P-1 no")
    restored = await ana.says(f'/poll P-1 edit "{KEEP}" text:"It costs nothing."')
    assert "1 person who voted is asked to vote again. 1 person answered this text before." in restored.text
    assert "It is an earlier text, and its votes count again." in restored.post()
    (message,) = (await world.passes(days=2)).told("ben")
    assert "Your vote counts.\nThe text that you answered is back." in message
    assert (await ben.says("/vote P-1 yes")).text.startswith("Your vote is already yes.")
    assert KEEP not in (await ben.says("/me")).text
    assert await votes(ana) == 1


async def test_a_window_is_for_the_answers_that_it_showed(world: World) -> None:
    ana, ben, *_ = await four(world)
    await ana.says('/poll "Where?" Geneva, Nairobi, Lima method:ranked')
    await ben.says('/vote P-1 "Geneva > Lima"')
    stale_form = await ben.opens("/vote P-1")
    await ana.says('/poll P-1 edit options:"Lima, Nairobi, Geneva"')
    await ana.presses("Change answers")
    assert (await ben.fills(stale_form, **{"choice 1": "#1"})).why is ErrorCode.CONFLICT
    assert not any(field.value for field in (await ben.opens("/vote P-1")).fields), (
        "his first is Lima's place now"
    )
    await ben.says("/vote")
    await ana.says('/poll P-1 edit text:"Lima is full."')
    assert "The question changed after you voted." in (await ben.presses("Rank answers")).text
    assert await votes(ana) == 0


async def test_a_vote_that_waits_for_its_voter_to_join_is_for_the_text_of_then(world: World) -> None:
    ana, *_ = await four(world)
    await ana.says(f'/poll "{KEEP}"')
    zoe = world.person("zoe")
    await zoe.says("/vote P-1 yes")
    await ana.says(f'/poll P-1 edit "{PUBLISH}"')
    assert "The question has just changed." in (await zoe.presses("Government")).text
    assert await votes(ana) == 0


async def test_nobody_hides_a_call_by_cancelling_it_until_it_is_too_late_to_object(world: World) -> None:
    ana, *_ = await four(world)
    await ana.says(f'/call "{PUBLISH}" closes:"in 2 days"')
    await world.passes(hours=45)
    for is_back in (True, False):
        await ana.says("/poll P-1 cancel")
        await world.passes(minutes=55)
        assert (await ana.says("/poll P-1 reopen")).ok == is_back


@pytest.mark.parametrize("step", ['edit "Fire her?" spelling:yes', "cancel"])
async def test_more_time_is_not_undone_after_what_needed_it(world: World, step: str) -> None:
    ana, ben, *_ = await four(world)
    await ana.says('/poll "Hire her?"')
    await ben.says("/vote P-1 yes")
    await ana.says("/member role @ben facilitator")
    await world.passes(days=6, hours=23)
    await ana.says('/poll P-1 until "in 9 days" "It came late"')
    assert (await ben.says(f"/poll P-1 {step}")).ok
    await ben.says("/poll P-1 reopen")
    assert "It has changed since." in (await ana.presses("Undo")).text


async def test_a_call_tells_of_an_edit_though_all_were_silent(world: World) -> None:
    ana, *_ = await four(world)
    await ana.says('/call "Keep teh data secret"')
    assert "changed" not in (await ana.says(f'/poll P-1 edit "{KEEP}"')).post()
    await world.passes(days=1)
    assert "The question changed" in (await ana.says(f'/poll P-1 edit "{PUBLISH}"')).post()


async def test_nobody_edits_what_a_meeting_agreed_on(world: World) -> None:
    ana, *_ = await four(world)
    await ana.says('/meet "in 2 hours"')
    await world.passes(hours=2, minutes=1)
    assert (await ana.says(f'/meeting decide "{KEEP}"')).ok
    await world.passes(hours=1)
    for line in (f'edit "{PUBLISH}"', f'translate english "{PUBLISH}"'):
        assert (await ana.says(f"/poll P-1 {line}")).text.startswith("A meeting agreed on these words.")


# Translations


async def test_a_translation_that_goes_takes_the_votes_of_its_readers_only(world: World) -> None:
    ana, ben, cleo, dan = await four(world)
    for french_reader in (ben, dan):
        await french_reader.says("/settings français")
    await ana.says(f'/poll "{PUBLISH}"')
    await dan.says("/vote P-1 non")  # Cast before any translation exists.
    expected = '/poll P-1 translate french "Garder les données secrètes"'
    await ana.says(expected)
    await ben.says("/vote P-1 oui")
    await cleo.says("/vote")
    assert "1 person who voted is asked to vote again." in (await ana.presses("Undo")).text
    assert (await cleo.presses("Yes")).ok, "nothing has changed for her"
    assert await votes(ana) == 2
    assert "français" in (await ben.says("/me")).text

    assert "That counts again." in (await ana.says(expected)).text
    await ana.says('/poll P-1 translate french "Publier les données"')
    assert await votes(ana) == 2
    await ben.says("/vote P-1 non")
    await world.passes(days=6, hours=1)
    assert "That is too soon" in (await ana.says("/poll P-1 translate french question:-")).text, (
        "nobody drops votes late"
    )


async def test_a_translation_on_the_card_is_read_by_everybody(world: World) -> None:
    ana, ben, *_ = await four(world)
    await ben.says("/settings español")
    await ana.says('/poll "Publier les données"')
    card = (await ana.says(f'/poll P-1 translate english "{KEEP}"')).post()
    assert "Translated from: “Publier les données”" in " ".join(card.split())
    await ana.says('/poll P-1 translate spanish "Publicar los datos"')
    await ben.presses("Yes", on="P-1")
    await ana.says(f'/poll P-1 translate english "{PUBLISH}"')
    assert await votes(ana) == 0
    await world.passes(days=6, hours=1)
    assert "That is too soon" in (await ana.says(f'/poll P-1 translate english "{KEEP}"')).text


async def test_no_other_text_comes_on_the_card_with_another_language_of_the_group(world: World) -> None:
    ana, *_ = await four(world)
    await ana.says(f'/poll "{PUBLISH}"')
    await ana.says('/poll P-1 translate french "Garder les données secrètes"')
    assert "Voters would read another text of P-1." in (await ana.says("/group set language:fr")).text
    assert (await ana.says("/poll P-1 cancel")).ok
    assert not (await ana.says("/group set language:fr")).ok, "it can open again"
    await world.passes(hours=1)
    assert (await ana.says("/group set language:fr")).ok


async def test_secret_votes_keep_no_language(world: World) -> None:
    ana, ben, *_ = await four(world)
    await ana.says('/poll "Adpot the draft?" secret:yes')
    await ana.says('/poll P-1 translate french "Adopter ?"')
    await ben.says("/vote P-1 yes")
    assert (await ana.presses("Undo")).text.startswith("People have answered what they read.")
    await ana.says('/poll P-1 edit "Adopt the draft?" spelling:yes')
    assert await votes(ana) == 1
    assert "“Adpot” is now “Adopt”" in (await ben.says("/me")).text
    await ana.says('/poll P-1 edit "Reject the draft?"')
    assert "The question was: “Adopt the draft?”" in (await ben.says("/me")).text
    await ana.says('/poll P-1 edit "Adopt the draft?"')
    assert await votes(ana) == 0, "they are gone for good"


# Spelling corrections


async def test_a_correction_keeps_the_votes_and_everybody_sees_it(world: World) -> None:
    people = await four(world)
    ana, ben, *_ = people
    await ana.says('/poll "Hire the auditor?"')
    for voter in people:
        await voter.says("/vote P-1 yes")
    await ana.presses("Edit")
    form = world.answer
    assert isinstance(form, Form)
    response = await ana.fills(form, **{"question": "Fire the auditor?", "+spelling": "spelling"})
    assert "4 people have answered. That stays, and they are told." in response.text
    assert "Spelling corrected Tue 1 Dec. Votes were kept." in response.post()
    assert (await ana.says("/poll P-1 close")).text.startswith(
        "The spelling was corrected. Voters can check it"
    )
    (message,) = (await world.passes(days=1)).told("ben")
    assert "The spelling was corrected: “Hire” is now “Fire”." in message
    assert (await ben.presses("No")).text.startswith("Changed: you now vote no.")

    # The second edit only looks small because of the earlier correction.
    for further in ("Do not fire the auditor?", "Firm the auditor?"):
        prompt = await ana.says(f'/poll P-1 edit "{further}" spelling:yes')
        assert prompt.text.startswith("This changes more than the spelling.")
    await world.passes(days=5, hours=1)
    assert "That is too soon" in (await ana.says('/poll P-1 edit "Hire the auditor?" spelling:yes')).text
    await world.passes(days=1)
    details = (await ben.says("/poll P-1")).text
    assert "Yes: 3. No: 1." in details
    assert "Tue 1 Dec, ana: The spelling was corrected: “Hire” is now “Fire”.\nVotes were kept." in details
    assert "poll.corrected" in await entries(world, "P-1")


async def test_more_than_the_spelling_is_saved_as_an_edit(world: World) -> None:
    ana, ben, *_ = await four(world)
    await ana.says(f'/poll "{KEEP}"')
    await ben.says("/vote")
    await ana.says(f'/poll P-1 edit "{KEEP}s" spelling:yes')
    assert (await ben.presses("Yes")).why is ErrorCode.CONFLICT, "without votes there is nothing to keep"
    await ben.presses("Yes")
    await ana.says(f'/poll P-1 edit "{PUBLISH}" spelling:yes')
    assert "1 person who voted is asked to vote again." in (await ana.presses("Save and ask again")).text


@pytest.mark.parametrize(
    ("before", "after", "is_spelling"),
    [
        ("Meet in Genva", "Meet in Geneva?", True),
        ("we recieve teh colour", "We receive the color", True),
        ("Acomodation a Geneve", "Accommodation à Genève", True),
        ("Adopt the the report", "Adopt the report", True),
        ("Adopt thereport", "Adopt the report", True),
        ("通过报吿", "通过报告", True),
        ("通过报告", "不通过报告", False),
        ("It is legal", "It is illegal", False),
        ("Increase fees", "Decrease fees", False),
        ("We can publish", "We can't publish", False),
        ("Publish it now", "Publish it not", False),
        ("Pay 1.000 €", "Pay 1,000 €", False),
        ("Pay 100 €", "Pay 100 $", False),
        ("Change by 5", "Change by -5", False),
        ("Pay two million", "Pay two billion", False),
        ("Take option A", "Take option B", False),
        ("Ana pays Ben", "Ben pays Ana", False),
    ],
)
def test_what_is_only_spelling(before: str, after: str, is_spelling: bool) -> None:
    assert (corrections(before, after) is not None) == is_spelling


def test_no_answer_is_corrected_into_another_one() -> None:
    assert corrected_answers(("Genva", "Lima"), ("Geneva", "Lima")) == [("Genva", "Geneva")]
    assert corrected_answers(("Ana", "Ann"), ("Ann", "Ana")) is None


# Sign-on letters


async def test_a_signature_is_for_the_letter_that_was_read(world: World) -> None:
    ana, ben = await public(world)
    await ana.says('/call "Keep teh net open" asks:signatures')
    await ben.says('/poll sign P-1 organisation "The Harbour Co-operative of the Northern Islands"')
    await ana.says('/poll P-1 edit "Keep the net open" spelling:yes')
    assert "Signed: 1 organisation" in (await ana.says("/poll P-1")).text
    assert "“teh” is now “the”.\nYour signature counts." in (await ben.says("/me")).text
    zoe = world.person("zoe")
    await zoe.presses("Sign", on="P-1")
    form = world.answer
    assert isinstance(form, Form)
    await ana.says('/poll P-1 edit "Close the net"')
    assert (await zoe.fills(form, whom="myself")).text.startswith("The letter has just changed.")
    assert "Nobody has signed yet." in (await ana.says("/poll P-1")).text
    assert "The question was: “Keep the net open”" in (await ben.says("/me")).text
    await ana.says('/poll P-1 edit "Close the harbour"')
    assert not (await ben.presses("Sign again")).ok
    await ben.says("/me")
    assert "You signed for The Harbour Co-operative" in (await ben.presses("Sign again")).text
