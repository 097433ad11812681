"""Drafts, the preview of an amendment, and keeping a vote."""

from bot.contracts.interactions import Form
from tests.support.harness import World
from tests.support.scenarios.groups import create_group


async def test_observer_sees_a_draft_in_the_inbox_but_is_not_notified(world: World) -> None:
    ana, ben = await create_group(world, members={"ana": "government", "ben": "government role:observer"})
    await ana.send('/poll open "Fund travel?" draft:yes')
    await ben.send("/settings at:10:00")  # This runs his planner.

    assert not (await world.advance(days=2)).list_dms("ben")
    assert "Comment on a draft" in (await ben.send("/inbox")).text


async def test_draft_takes_only_comments_until_voting_starts(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    assert "Draft. Voting has not started." in (await ana.send('/poll open "Fund travel?" draft:yes')).get_post()
    assert "Comment on a draft" in (await world.advance(days=1)).list_dms("ben")[0]
    await world.advance(days=8)
    for line in ("/vote P-1 yes", '/object P-1 "Too dear"'):
        assert "This is a draft" in (await ben.send(line, expect="refusal")).text
    await ben.send('/comment P-1 "Add visas"')
    await ana.send('/poll edit P-1 question:"Fund travel and visas?"')
    await ana.send('/poll cancel P-1 reason:"Not yet"')
    await ana.send("/poll reopen P-1")
    await ben.send("/poll start P-1", expect="refusal")
    assert "Closes Thu 17 Dec" in (await ana.send_dm("/poll start P-1")).text
    assert "already started" in (await ana.send("/poll start P-1", expect="refusal")).text
    assert "Add visas" in (await ben.send("/poll P-1")).text
    assert (await ben.click("Read version 1")).text.startswith("Fund travel?\nVersion 1 of 2")
    assert "Fund travel and visas?" in (await world.advance(days=1)).list_dms("ben")[0]


async def test_stale_button_never_confirms_an_unseen_text(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/poll open "Adopt?" text:"Run three pilots in May."')
    await ben.send('/vote P-1 no reason:"Too dear"')
    preview = await ana.send('/poll edit P-1 text:"Run two pilots in May."', expect="refusal")
    assert "Run ⟦-three⟧ ⟦+two⟧ pilots in May.\n! 1 vote stops counting" in preview.text
    await ana.click("Publish")
    await world.advance(minutes=3)
    await ana.send('/poll edit P-1 text:"Run two pilots in June." confirmed:yes')
    stale = await ben.click("Keep my vote", expect="refusal")
    assert "Run ⟦-three⟧ ⟦+two⟧ pilots in ⟦-May.⟧ ⟦+June.⟧" in stale.text
    await ben.click("Keep my vote")
    assert "You voted No: “Too dear”" in (await ben.send("/poll P-1")).text


async def test_second_of_two_edits_is_refused_and_keeps_its_text(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/poll open "Adopt?" text:"Three pilots"')
    await ana.click("Edit", expect="any")
    form = world.last_response
    assert isinstance(form, Form)
    await ana.send('/poll edit P-1 text:"Two pilots"')
    refusal = await ana.submit_form(form, text="Four pilots", expect="refusal")
    assert "version 2 appeared while you were editing.\n⟦-Three⟧ ⟦+Two⟧ pilots" in refusal.text
    await ana.click("Keep editing", expect="any")
    form = world.last_response
    assert isinstance(form, Form)
    assert form.get_value("text") == "Four pilots"
    await ana.submit_form(form, text="Four pilots")


async def test_vote_cannot_be_kept_after_other_options_or_in_secret(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/poll open "Where?" options:"Lima, Oslo" binding:yes')
    await ana.send('/poll open "Adopt?" votes:never')
    for poll, vote, edit in (("P-1", "Lima", 'options:"Oslo, Rome"'), ("P-2", "yes", 'text:"With annex"')):
        await ben.send(f"/vote {poll} {vote}")
        assert "1 person must vote again." in (await ana.send(f"/poll edit {poll} {edit}", expect="refusal")).text
        await ana.click("Publish")
    assert "Keep my vote" not in (await ben.send("/inbox")).text


async def test_long_difference_is_read_before_the_vote_is_kept(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    old, new = (" ".join(f"{number} {word}" for number in range(600)) for word in "ab")
    await ana.send(f'/poll open "Adopt?" text:"{old}"')
    await ben.send("/vote P-1 yes")
    await ana.send(f'/poll edit P-1 text:"{new}"', expect="refusal")
    await ana.click("Publish")
    (message,) = (await world.advance(minutes=3)).list_dms("ben")
    assert "Keep my vote" not in message
    await ben.click("Read and vote")
    await ben.click("Keep my vote")


async def test_comment_on_a_draft_is_announced(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/poll open "Fund travel?" draft:yes')
    await world.advance(minutes=1)
    assert "1 comment. Proposed by" in str(await ben.send('/comment P-1 "Add visas"'))
    assert "ben commented: Add visas" in (await world.advance(days=1)).list_dms("ana")[0]
    assert "ana shared this draft" in (await ben.send("/poll P-1")).text


async def test_holiday_lengthens_the_vote_on_a_draft_once(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/group pause "3 dec to 4 dec"')
    await ana.send('/poll open "Fund travel?" draft:yes')
    assert "Closes Thu 10 Dec" in (await ana.send_dm("/poll start P-1")).text


async def test_channel_is_told_when_a_quick_draft_opens(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/poll open "Where?" options:"Lima, Oslo" draft:yes')
    assert "Where?\nVote by" in (await ana.send("/poll start P-1")).get_post()
