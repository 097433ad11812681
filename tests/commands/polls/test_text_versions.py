"""Text versions: a vote counts only for the text that the voter read, whatever is edited afterwards."""

from __future__ import annotations

import pytest

from bot.contracts.interactions import Form
from bot.errors import ErrorCode
from commands.polls.domain.spelling import find_option_corrections, find_spelling_corrections
from storage.polls import ballots
from tests.support.harness import World
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.poll_group import list_audit_kinds
from tests.support.scenarios.text_versions import KEEP, PUBLISH, count_current_votes


async def test_voter_is_told_what_changed_and_must_confirm_a_restored_version(world: World) -> None:
    ana, ben, cleo, dan = await create_group(world)
    await ana.send(f'/poll "{KEEP}" text:"It costs nothing."')
    assert (await ben.send("/vote P-1 yes")).text.endswith(KEEP), "a typed vote repeats the question"
    await ana.send(f'/poll P-1 edit "{PUBLISH}" confirmed:yes')
    await cleo.send("/vote P-1 yes")
    await ana.send('/poll P-1 edit text:"It costs much." confirmed:yes')
    (message,) = (await world.advance(days=1)).list_dms("ben")
    assert "⟦-Keep" in message
    assert "It costs ⟦-nothing.⟧ ⟦+much.⟧" in message
    inbox = (await cleo.send("/inbox")).text
    assert "It costs ⟦-nothing.⟧ ⟦+much.⟧" in inbox
    assert "⟦-Keep" not in inbox

    await dan.send("/vote P-1 no")
    await ana.send(f'/poll P-1 edit "{KEEP}" text:"It costs nothing." confirmed:yes')
    assert await count_current_votes(ana) == 0
    assert "The text has been changed back to the version that you responded to." in (await ben.send("/inbox")).text
    await ben.click_on_ballot("Keep my vote")
    assert KEEP not in (await ben.send("/inbox")).text
    assert await count_current_votes(ana) == 1


async def test_restored_option_does_not_revive_its_votes(world: World) -> None:
    ana, ben, cleo, _ = await create_group(world)
    await ana.send('/poll "Where?" Geneva, Nairobi, Lima')
    await ben.send("/vote P-1 Lima")
    await cleo.send("/vote P-1 Geneva")
    await ana.send("/poll remove P-1 Lima")
    await ana.send("/poll add P-1 Lima")
    assert [count.choice for count in await world.read_db(lambda tx: ballots.count_votes(tx, 1))] == ["#1"]


async def test_ballot_form_is_rejected_after_the_options_change(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/poll "Where?" Geneva, Nairobi, Lima method:ranked binding:yes')
    await ben.send('/vote P-1 "Geneva > Lima"')
    stale_form = await ben.open_form("/vote P-1")
    await ana.send('/poll P-1 edit options:"Lima, Nairobi, Geneva" confirmed:yes', expect="refusal")
    await ana.click("Change options")
    assert (await ben.submit_form(stale_form, **{"choice 1": "#1"}, expect="refusal")).error_code is ErrorCode.CONFLICT
    assert not any(field.value for field in (await ben.open_form("/vote P-1")).fields), "his first is Lima's place now"
    await ben.send("/vote")
    await ana.send('/poll P-1 edit text:"Lima is full." confirmed:yes')
    assert "The question has changed since you voted." in (await ben.click("Rank options", expect="refusal")).text
    assert await count_current_votes(ana) == 0


async def test_pending_vote_of_a_non_member_is_not_cast_after_an_edit(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send(f'/poll "{KEEP}"')
    zoe = world.get_actor("zoe")
    await zoe.send('/remind me "Dentist" tomorrow')
    await zoe.send("/member leave")  # A former member is asked before joining again.
    await zoe.send("/vote P-1 yes", expect="refusal")
    await ana.send(f'/poll P-1 edit "{PUBLISH}" confirmed:yes')
    assert "The question has just changed." in (await zoe.click("Government", expect="refusal")).text
    assert await count_current_votes(ana) == 0


async def test_call_cannot_be_hidden_by_repeated_cancellation(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send(f'/call "{PUBLISH}" closes:"in 2 days"')
    await world.advance(hours=45)
    for is_back in (True, False):
        await ana.send("/poll P-1 cancel")
        await world.advance(minutes=55)
        await ana.send("/poll P-1 reopen", expect="success" if is_back else "refusal")


@pytest.mark.parametrize("step", ['edit "Fire her?" spelling:yes', "cancel"])
async def test_extension_cannot_be_undone_after_a_change_that_relied_on_it(world: World, step: str) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/poll "Hire her?"')
    await ben.send("/vote P-1 yes")
    await ana.send("/member role @ben facilitator")
    await world.advance(days=6, hours=23)
    await ana.send('/poll P-1 until "in 9 days" "It came late"')
    await ben.send(f"/poll P-1 {step}")
    if step == "cancel":
        await ben.send("/poll P-1 reopen")
    assert (
        "Undoing this action would overwrite a change that was made afterwards."
        in (await ana.click("Undo", expect="refusal")).text
    )


async def test_call_shows_an_edit_notice_even_without_votes(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/call "Keep teh data secret"')
    assert "changed" not in (await ana.send(f'/poll P-1 edit "{KEEP}" confirmed:yes')).get_post()
    await world.advance(days=1)
    assert "The question was edited" in (await ana.send(f'/poll P-1 edit "{PUBLISH}" confirmed:yes')).get_post()


async def test_secret_votes_are_not_restored(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/poll "Adpot the draft?" votes:secret')
    await ben.send("/vote P-1 yes")
    await ana.send('/poll P-1 edit "Adopt the draft?" spelling:yes')
    assert await count_current_votes(ana) == 1
    assert "“Adpot” changed to “Adopt”" in (await ben.send("/inbox")).text
    await ana.send('/poll P-1 edit "Reject the draft?" confirmed:yes')
    assert "⟦+Reject⟧ the draft?" in (await ben.send("/inbox")).text
    await ana.send('/poll P-1 edit "Adopt the draft?" confirmed:yes')
    assert await count_current_votes(ana) == 0, "they are gone for good"


# Spelling corrections


async def test_spelling_correction_keeps_votes_and_is_announced(world: World) -> None:
    people = await create_group(world)
    ana, ben, *_ = people
    await ana.send('/poll "Hire the auditor?"')
    for voter in people:
        await voter.send("/vote P-1 yes")
    await ana.click("Edit", expect="prompt")
    form = world.last_response
    assert isinstance(form, Form)
    response = await ana.submit_form(form, **{"question": "Fire the auditor?", "+spelling": "spelling"})
    assert "4 responses still count." in response.text
    assert "Spelling corrected on Tue 1 Dec. Existing votes still count." in response.get_post()
    assert (await ana.send("/poll P-1 close", expect="refusal")).text.startswith(
        "The spelling in this poll has been corrected. Voters have"
    )
    (message,) = (await world.advance(days=1)).list_dms("ben")
    assert "The spelling was corrected: “Hire” changed to “Fire”." in message
    assert (await ben.click("No")).text.startswith("Your vote has been changed to No.")

    # The second edit only looks small because of the earlier correction.
    for further in ("Do not fire the auditor?", "Firm the auditor?"):
        prompt = await ana.send(f'/poll P-1 edit "{further}" spelling:yes', expect="refusal")
        assert prompt.text.startswith("This is more than a spelling correction.")
    await world.advance(days=5, hours=1)
    assert (
        ", so voters would not have enough time to consider"
        in (await ana.send('/poll P-1 edit "Hire the auditor?" spelling:yes', expect="refusal")).text
    )
    await world.advance(days=1)
    details = (await ben.send("/poll P-1")).text
    assert "Passed, 3 to 1." in details
    assert (
        "Tue 1 Dec, ana: The spelling was corrected: “Hire” changed to “Fire”.\nExisting votes were not affected."
    ) in details
    assert "poll.corrected" in await list_audit_kinds(world, "P-1")


async def test_substantive_correction_is_saved_as_an_edit(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send(f'/poll "{KEEP}"')
    await ben.send("/vote")
    await ana.send(f'/poll P-1 edit "{KEEP}s" spelling:yes')
    assert (await ben.click("Yes", expect="refusal")).error_code is ErrorCode.CONFLICT, (
        "without votes there is nothing to keep"
    )
    await ben.click("Yes")
    await ana.send(f'/poll P-1 edit "{PUBLISH}" spelling:yes', expect="refusal")
    await ana.click("Review as an edit", expect="refusal")
    assert "1 person must vote again." in (await ana.click("Publish")).text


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
def test_spelling_changes_are_distinguished_from_changes_of_meaning(before: str, after: str, is_spelling: bool) -> None:
    assert (find_spelling_corrections(before, after) is not None) == is_spelling


def test_option_cannot_be_corrected_into_another_option() -> None:
    assert find_option_corrections(("Genva", "Lima"), ("Geneva", "Lima")) == [("Genva", "Geneva")]
    assert find_option_corrections(("Ana", "Ann"), ("Ann", "Ana")) is None
