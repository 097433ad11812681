"""Text versions: a vote counts only for the text that the voter read, whatever is edited afterwards."""

import re

import pytest

from bot.domain.polls.edits import PollEdit
from storage.polls import ballots, poll_changes, polls
from storage.polls.states import PollChangeKind
from tests.support.harness import World
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.text_versions import KEEP, PUBLISH, count_current_votes


async def test_voter_is_told_what_changed_and_must_confirm_a_restored_version(world: World) -> None:
    ana, ben, cleo, dan = await create_group(world)
    await ana.send(f'/poll "{KEEP}" text:"It costs nothing."')
    assert (await ben.send("/vote P-1 yes")).text.endswith(KEEP), "a typed vote repeats the question"
    await ana.send(f'/poll P-1 edit "{PUBLISH}" confirmed:yes')
    await cleo.send_and_confirm("/vote P-1 yes")
    await ana.send('/poll P-1 edit text:"It costs much." confirmed:yes')
    (message,) = (await world.advance(days=1)).list_dms("ben")
    assert "⟦-Keep" in message
    assert "It costs ⟦-nothing.⟧ ⟦+much.⟧" in message
    inbox = (await cleo.send("/inbox")).text
    assert "It costs ⟦-nothing.⟧ ⟦+much.⟧" in inbox
    assert "⟦-Keep" not in inbox

    await dan.send_and_confirm("/vote P-1 no")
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
    refusal = await ben.submit_form(stale_form, **{"choice 1": "#1"}, expect="refusal")
    assert re.search("Confirm: (1. )?Geneva", refusal.text), "his ranking is offered as he meant it"
    digest = (await world.read_db(lambda tx: polls.find_by_number(tx, 1, 1))).current_text_digest
    form = await ben.open_form(f"/vote P-1 hash:{digest}")
    assert not any(field.value for field in form.fields), "his first is Lima's place now"
    await ben.send("/vote")
    await ana.send('/poll P-1 edit text:"Lima is full." confirmed:yes')
    assert "The poll has changed since you voted." in (await ben.click("Rank options", expect="refusal")).text
    assert await count_current_votes(ana) == 0


async def test_pending_vote_of_a_non_member_is_not_cast_after_an_edit(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send(f'/poll "{KEEP}"')
    zoe = world.get_actor("zoe")
    await zoe.send('/remind me "Dentist" tomorrow')
    await zoe.send("/member leave")  # A former member is asked before joining again.
    await zoe.send("/vote P-1 yes", expect="refusal")
    await ana.send(f'/poll P-1 edit "{PUBLISH}" confirmed:yes')
    assert "Your vote has not been counted yet" in (await zoe.click("Government", expect="refusal")).text
    assert await count_current_votes(ana) == 0


async def test_call_cannot_be_hidden_by_repeated_cancellation(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send(f'/call "{PUBLISH}" closes:"in 2 days"')
    await world.advance(hours=45)
    for is_back in (True, False):
        await ana.send("/poll P-1 cancel")
        await world.advance(minutes=55)
        await ana.send("/poll P-1 reopen", expect="success" if is_back else "refusal")


@pytest.mark.parametrize("step", ['edit "Fire her?" confirmed:yes', "cancel"])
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
    await ana.send('/poll "Adopt the draft?" votes:secret')
    await ben.send("/vote P-1 yes")
    await ana.send('/poll P-1 edit "Reject the draft?" confirmed:yes')
    assert "⟦+Reject⟧ the draft?" in (await ben.send("/inbox")).text
    await ana.send('/poll P-1 edit "Adopt the draft?" confirmed:yes')
    assert await count_current_votes(ana) == 0, "they are gone for good"


@pytest.mark.parametrize("text", ["No, more funding", "No mere funding", "no more funding"])
async def test_smallest_edit_needs_new_votes(world: World, text: str) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/poll "No more funding"')
    await ben.send("/vote P-1 yes")
    await ana.send(f'/poll P-1 edit "{text}"', expect="refusal")
    await ana.click("Publish")
    assert await count_current_votes(ana) == 0
    await ben.send("/inbox")
    await ben.click_on_ballot("Keep my vote")
    assert await count_current_votes(ana) == 1


async def test_correction_by_an_earlier_release_is_still_reported(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/poll "Fire the auditor?" votes:secret')
    await ben.send("/vote P-1 yes")

    def store_correction(tx):
        poll = polls.find_by_number(tx, 1, 1)
        poll.corrected_at = world.now
        edit = PollEdit(previous_values={"question": "Hire the auditor?"}, corrected_words=(("Hire", "Fire"),))
        poll_changes.add_change(tx, poll, 1, PollChangeKind.CORRECTED, poll.proposer_number, edit)

    await world.app.store.write(store_correction)
    for line in ("/inbox", "/poll P-1"):
        assert "“Hire” changed to “Fire”" in (await ben.send(line)).text
    assert await count_current_votes(ana) == 1
