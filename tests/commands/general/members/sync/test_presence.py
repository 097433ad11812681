"""Member sync: members who leave or return to the group's channel."""

from __future__ import annotations

from bot.models.interactions import Form
from tests.support.expected_views import as_in_book
from tests.support.harness import World
from tests.support.scenarios.poll_group import GOVERNMENT, entries, seated

EIGHT = ("ana", "ben", "cleo", "dan", "eve", "fay", "gil", "hana")
OUT = "You are no longer in the channel of Tea."


async def test_nobody_waits_for_who_is_gone_and_their_vote_stays(world: World) -> None:
    ana, ben, cleo, dan, eve, fay, *_ = await seated(world, **dict.fromkeys(EIGHT, GOVERNMENT))
    await ana.says('/action add "Minutes" who:@eve due:friday')
    assert "0 of 8 voted, 6 needed." in (await ana.says('/poll "Adopt?" quorum:2/3')).post()
    await eve.presses("Yes", on="P-1")
    assert not (await eve.leaves()).posts, "she has voted"
    assert "1 of 7 voted, 5 needed." in (await ben.leaves()).post()
    await cleo.leaves()
    assert "1 of 5 voted, 4 needed." in (await dan.leaves()).post()
    assert not (await fay.leaves()).posts, "a poll needs at least two thirds of what it needed at first"

    for rejected in (
        await eve.presses("No", on="P-1"),
        await eve.whispers("/poll list"),
        await eve.says("/join"),
    ):
        assert rejected.text == OUT
    inbox = (await eve.whispers("/inbox")).text
    assert OUT in inbox
    assert "Adopt?" not in inbox
    assert "5 members left during the vote." in (await ana.presses("Details", on="P-1")).text

    assert "1 of 6 voted, 4 needed." in (await dan.returns()).post()
    assert "2 of 6 voted" in (await dan.presses("No", on="P-1")).post()
    await eve.returns()
    assert "Changed: you now vote no." in (await eve.presses("No", on="P-1")).text
    assert (await entries(world, "#5"))[-2:] == ["place.gone", "place.back"]


async def test_closing_waits_for_nobody_who_is_gone_or_away_and_the_quorum_keeps_its_floor(
    world: World,
) -> None:
    ana, ben, cleo, dan, _, fay, gil, hana = await seated(world, **dict.fromkeys(EIGHT, GOVERNMENT))
    await hana.says('/away until:"in 30 days"')
    assert "7 needed" in (await ana.says('/poll "Adopt?" quorum:all "in 9 days"')).post()
    await ana.presses("Yes")
    await ben.leaves()
    await cleo.says("/member leave sure:yes")
    await dan.whispers("/privacy erase")
    assert (await dan.presses("Erase my data")).ok
    assert (await ana.says('/member remove @eve "Left the ministry"')).ok
    await fay.says('/away until:"in 30 days"')
    await gil.says('/away until:"in 2 days"')
    assert "1 person has not voted yet." in (await ana.says("/poll close P-1")).text, "he is back in time"
    assert "2 of 6 voted, 5 needed." in (await gil.presses("Yes", on="P-1")).post()
    assert "Close" in (await ana.presses("Details", on="P-1")).text
    assert "Everybody has voted." in (await ana.says("/poll remind P-1")).text
    assert (await ana.says("/poll close P-1 sure:yes")).ok


async def test_coordinators_read_one_line_and_after_a_month_the_membership_ends(world: World) -> None:
    ana, ben, cleo, dan, *_ = await seated(world, **dict.fromkeys(EIGHT, GOVERNMENT))
    await ana.says('/action add "Minutes" who:@ben due:friday')
    for actor in (ben, cleo, dan):
        await actor.leaves()
    (notification,) = (await world.passes(days=1)).told("ana")
    assert "3 members left the channel: ben, cleo and dan." in notification
    message = world.card("They cannot read", "dm:ana").blocks
    as_in_book("gone", message[:2], who="ben", who2="cleo", who3="dan")
    await ana.presses("Remove them")
    assert isinstance(world.answer, Form)
    await ana.fills(world.answer, reason="They left.")
    assert "Removed: ben, cleo and dan." in (await ana.presses("Remove 3 people")).text
    assert (await ana.presses("Undo")).ok
    await cleo.returns()
    week = await world.passes(days=35)
    assert "2 people were gone for a month, and are no longer members." in "".join(week.told("ana"))
    assert "Minutes" in (await ana.says("/action list @ana")).text, "it went back to who added it"
    assert "ben" not in (await ana.says("/member list")).text
    assert "cleo" in (await ana.says("/member list")).text


async def test_facilitators_coordinate_while_no_coordinator_is_there(world: World) -> None:
    ana, ben, cleo = await seated(world, ana=GOVERNMENT, ben=GOVERNMENT, cleo=GOVERNMENT)
    await ana.says("/member role @ben facilitator")
    assert not (await ben.says("/group set name:Coffee")).ok
    await ana.leaves()
    assert "Nobody coordinates Tea now. You can." in (await ben.whispers("/inbox")).text
    assert "1 member left the channel: ana." in (await ben.whispers("/inbox")).text
    assert (await ben.says("/group set name:Coffee")).ok
    assert not (await cleo.says("/group set name:Cake")).ok
    await ana.returns()
    assert not (await ben.says("/group set name:Cake")).ok
    assert "coordinates" not in (await ben.whispers("/inbox")).text


async def test_who_waits_to_be_let_in_reads_nothing_in_private(world: World) -> None:
    ana, ben = world.people("ana", "ben")
    await ana.says('/group create "Tea" rules:majority')
    await ana.says("/group set joining:approved")
    await ana.says('/poll "Adopt?"')
    await ben.says("/join")
    for line in ("/poll list", "/poll show P-1", "/record show", "/member list"):
        assert (await ben.whispers(line)).text == "A coordinator has not let you in yet."
    inbox = (await ben.whispers("/inbox")).text
    assert "You wait to be let in to Tea." in inbox
    assert "poll" not in inbox


async def test_who_left_their_only_group_goes_on_reading_its_language(world: World) -> None:
    ana, ben = await seated(world, ana=GOVERNMENT, ben=GOVERNMENT)
    await ana.says("/group set language:fr zone:Nairobi")
    await ana.says('/member remove @ben "Autre poste"')
    (message,) = (await world.passes(days=1)).told("ben")
    assert "Vous n’êtes plus membre" in message
    assert "Nairobi" in (await ben.whispers("/settings")).text


async def test_a_first_question_closes_by_the_clock_of_its_new_group(world: World) -> None:
    (ana,) = world.people("ana")
    assert (await ana.says('/group create "Tea" zone:Nairobi ask:"Adopt?"')).ok
    assert "18:00 in Nairobi" in (await ana.says("/poll show P-1")).text
