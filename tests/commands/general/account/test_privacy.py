"""Personal data: the privacy notice, export, erasure, and rejoining after erasure."""

from __future__ import annotations
import json
import pytest
from adapters.console.simulation import account
from bot.errors import ErrorCode
from bot.models.interactions import Reply
from bot.models.interactions import RequestSource
from storage.account import erased_accounts
from tests.support.harness import Actor
from tests.support.harness import Heard
from tests.support.harness import World
from tests.support.sample_member_lists import civil
from tests.support.scenarios.charter_group import tea
from tests.support.scenarios.charter_group import votes
from tests.support.scenarios.personal_data import SAID
from tests.support.scenarios.personal_data import lived
from tests.support.scenarios.personal_data import traces
from tests.support.scenarios.poll_group import CIVIL
from tests.support.scenarios.poll_group import GOVERNMENT
from tests.support.scenarios.poll_group import PRIVATE
from tests.support.scenarios.poll_group import entries
from tests.support.scenarios.poll_group import facts
from tests.support.scenarios.poll_group import seated
from tests.support.scenarios.rotations import CREATE
from tests.support.scenarios.rotations import begun
from tests.support.scenarios.rotations import holders

pytestmark = pytest.mark.postgres


def flat(response: Heard) -> str:
    return " ".join(response.text.split())


async def erases(actor: Actor) -> Heard:
    response = await actor.says("/privacy erase")
    assert "This cannot be undone." in flat(response)
    return await actor.presses("Erase my data")


async def test_nothing_leads_to_somebody_who_was_erased(world: World) -> None:
    ana, zoe = await lived(world)
    found = await traces(world, "zoe", *SAID)
    assert {word for _, word in found} == {"zoe", *SAID}
    exported = await whole_export(zoe)
    assert all(word in exported for word in ("zoe", *SAID)), "and all of it is exported"
    assert "for the test" not in exported, "not what somebody else said of others"

    response = await erases(zoe)
    assert "Erased. Nothing here leads to you now" in flat(response)
    assert "You have left Tea." in response.text
    remaining = await traces(world, "zoe", *SAID)
    assert remaining == {("roll_entry", "Leafwise"), ("roll_entry", "Polynesia")}, (
        "which the open polls may count by"
    )
    assert any("From participant 2." in post for post in response.posts), "the cards are redrawn"
    assert "New for you: Wash cups." in (await ana.says("/me")).text, "what the group has to do stays"
    assert "Dry cups" in (await ana.says("/action list state:done")).text
    assert response.told("zoe") == []
    assert "fit together" in (await ana.says("/record verify")).text

    shown = flat(await ana.says("/objection show O-1"))
    assert "participant 2" in shown
    assert "(the text was erased)" in shown
    card = (await world.passes(days=9)).post()
    assert "Green tea?" in card
    (closed, _) = await facts(world, "poll.closed")
    assert "no" in json.dumps(closed["result"])
    assert await traces(world, "zoe", *SAID) == set()
    roll = (await ana.says("/poll show P-1 part:voters")).text
    assert "participant 2" in roll
    await world.restarts()
    await world.passes(days=60)
    assert "fit together" in (await ana.says("/record verify")).text


async def whole_export(actor: Actor) -> str:
    """Return the text of all pages of the export."""
    response = await actor.whispers("/privacy export")
    pages = [flat(response)]
    while "Next page" in response.text:
        response = await actor.presses("Next page")
        assert response.ok, response.text
        pages.append(flat(response))
    assert "page 1 of" in pages[0]
    return " ".join(pages)


async def test_a_card_is_redrawn_without_what_they_wrote_on_it(world: World) -> None:
    ana, ben = await seated(world, ana=GOVERNMENT, ben=GOVERNMENT)
    assert (await ana.says("/member role @ben facilitator")).ok
    assert (await ana.says('/poll open "Black tea?"')).ok
    assert "ben cancelled it." in (await ben.says('/poll withdraw P-1 "The kettle is broken"')).post()
    assert "kettle" in (await ana.says("/poll P-1")).text
    card = "\n".join((await erases(ben)).posts)
    assert "Cancelled." in card
    assert "ben" not in card
    assert "kettle" not in card
    assert "kettle" not in (await ana.says("/poll P-1")).text


async def test_of_several_groups_and_rows_only_ones_own_are_exported_and_redrawn(world: World) -> None:
    """Participant numbers are per group: Zoe is 3 in Tea and 2 in Coffee, where Ana is 3."""
    ana, ben, zoe = await seated(world, ana=GOVERNMENT, ben=CIVIL, zoe=CIVIL)
    dan = world.person("dan")
    assert (await dan.says('/group create "Coffee"', "#coffee")).ok
    for actor in (zoe, ana):
        assert (await actor.says('/member join "civil society"', "#coffee")).ok
    for actor, line, channel in (
        (ana, '/action add "Wash cups" who:@ben', "#main"),
        (ana, '/action add "Buy tea" who:@zoe', "#main"),
        (dan, '/action add "Grind beans" who:@zoe', "#coffee"),
        (dan, '/action add "Heat water" who:@ana', "#coffee"),
    ):
        assert (await actor.says(line, channel)).ok, line
    exported = await whole_export(zoe)
    assert exported.count('{"action_item": "A-') == 2
    assert exported.count('{"action_item": "A-2", "participant": 3}') == 1, "in Tea"
    assert exported.count('{"action_item": "A-1", "participant": 2}') == 1, "in Coffee"
    response = await erases(zoe)
    assert "Buy tea. ana" in response.post()
    assert "Grind beans. dan" in response.post("#coffee")
    assert "Wash cups. ben" in response.post()
    assert (await ben.says("/privacy")).ok


async def test_long_and_odd_words_are_exported_whole(world: World) -> None:
    ana, ben = await seated(world, ana=GOVERNMENT, ben=CIVIL)
    assert (await ana.says('/poll open "Adopt?" method:consent')).ok
    odd = "*_`<&>~|" * 120 + "the end"
    assert (await ben.says(f'/poll vote P-1 object reason:"{odd}"')).ok
    exported = await whole_export(ben)
    assert "".join(exported.split()).count("theend") >= 1
    assert (await ben.says("/privacy export page:99")).why is ErrorCode.MALFORMED


# The privacy notice


async def test_a_stranger_has_no_data(world: World) -> None:
    await seated(world, ana=GOVERNMENT, ben=CIVIL)
    eve = world.person("eve")
    assert "Convenor keeps nothing about you." in (await eve.says("/privacy")).text
    assert (await eve.says("/privacy export")).text == (await eve.says("/privacy erase sure:yes")).text


async def test_looking_at_what_goes_changes_nothing(world: World) -> None:
    *_, ben = await seated(world, ana=GOVERNMENT, ben=CIVIL)
    before = await entries(world)
    for line in ("/privacy erase", "/privacy erase sure:no"):
        response = await ben.says(line)
        assert response.why is ErrorCode.INCOMPLETE
        assert "This cannot be undone." in flat(response)
    assert (await ben.presses("Keep it")).ok
    assert await entries(world) == before
    assert (await ben.says("/privacy erase sure:yes")).ok
    assert (await entries(world))[len(before) :] == ["member.left", "member.erased"]


# The only coordinator


async def test_the_last_coordinator_hands_over_first(world: World) -> None:
    ana, ben = await seated(world, ana=GOVERNMENT, ben=CIVIL)
    response = await ana.says("/privacy erase")
    assert response.why is ErrorCode.CONFLICT, "she is not asked first"
    assert "You are the only coordinator of Tea. Choose another one" in flat(response)
    assert (await ana.says("/me")).text.count("Tea")
    assert (await ana.says("/member role @ben coordinator")).ok
    assert (await erases(ana)).ok
    assert "participant 1" in (await ben.says("/record show")).text


async def test_a_closed_group_keeps_nobody_and_its_record(world: World) -> None:
    ana, ben = await seated(world, ana=GOVERNMENT, ben=CIVIL)
    assert (await ana.says('/group close "Done." sure:yes')).ok
    before = await entries(world)
    for actor in (ana, ben):
        assert (await erases(actor)).ok
    assert await entries(world) == before
    assert not await traces(world, "console:local/ana", "console:local/ben", "Done.")


# Polls


async def test_a_secret_poll_counts_who_voted_and_was_erased(world: World) -> None:
    names = dict.fromkeys(("ana", "ben", "cleo", "dan", "eve", "fay"), GOVERNMENT)
    ana, ben, *others = await seated(world, **names, zoe=CIVIL)
    assert (await ana.says('/poll open "Who leads?" secret:yes options:"Ada | Bob" closes:"in 3 days"')).ok
    for actor in (ben, *others):
        assert (await actor.says("/poll vote P-1 Ada")).ok
    *_, zoe = others
    assert (await erases(zoe)).ok
    response = await zoe.says("/poll vote P-1 Bob")
    assert response.why is ErrorCode.NOT_ALLOWED
    shown = flat(await ana.says("/poll show P-1"))
    assert "Civil society 1 of 1" in shown
    closed = flat(await world_closes(world))
    assert "6 of 7" in closed
    assert "fit together" in (await ana.says("/record verify")).text


async def world_closes(world: World) -> Heard:
    await world.passes(days=3)
    return await world.person("ana").says("/poll show P-1")


async def test_a_cap_on_affiliations_counts_as_before_until_the_poll_is_over(world: World) -> None:
    """Three ballots from one affiliation count as one, although one of the voters is erased."""
    actors = await tea(world, "w3c-vote")
    assert (await actors["ana"].says('/poll open "Adopt the draft?"')).ok
    await votes(actors, "P-1", yes="cleo carl cora dan dora", no="cid")
    assert (await erases(actors["cora"])).ok
    assert any(table == "roll_entry" for table, _ in await traces(world, "leaf"))
    await world.passes(days=20)
    assert "Yes: 3. No: 1." in flat(await actors["ana"].says("/poll show P-1"))


async def test_whose_night_it_is_counts_until_the_poll_is_over(world: World) -> None:
    """In Anchorage, 10:00 UTC is 01:00 and 20:00 UTC is 11:00."""
    ana, zoe = await seated(world, ana=GOVERNMENT, zoe=CIVIL)
    slots = "3 march 2027 10:00 | 3 march 2027 20:00"
    assert (await ana.says(f'/poll open "When?" method:availability options:"{slots}"')).ok
    assert (await zoe.says("/settings zone:America/Anchorage")).ok
    for actor in (ana, zoe):
        response = await actor.says("/poll vote P-1 yes, yes")
        assert response.ok, response.text
    assert (await erases(zoe)).ok
    assert await traces(world, "America/Anchorage") == {("person", "America/Anchorage")}
    message = (await world.passes(days=7)).post()
    assert message.startswith("✓ Wed 3 Mar 2027, 20:00: When?")
    assert not await traces(world, "America/Anchorage")


async def test_what_was_answered_for_the_group_stays_without_a_name(world: World) -> None:
    ana, ben, cleo = await seated(world, ana=GOVERNMENT, ben=GOVERNMENT, cleo=PRIVATE)
    assert (await ana.says("/member role @ben facilitator")).ok
    assert (await ana.says('/poll open "Adopt?" method:consent')).ok
    assert (await cleo.says('/poll vote P-1 object reason:"No budget"')).ok
    assert (await ben.says('/objection rule O-1 "Page four has it"')).ok
    assert (await erases(ben)).ok
    shown = flat(await ana.says("/objection show O-1"))
    assert "Page four has it" in shown
    assert "No budget" in shown
    assert "participant 2" in shown


# Turns and objections


async def test_turns_pass_on_as_when_somebody_leaves(world: World) -> None:
    _, (first, *_) = await begun(world)
    assert (await first.says("/rota confirm T-1")).ok
    await erases(first)
    (new, *_) = await holders(world)
    assert new != first.name
    assert first.name not in await holders(world)


async def test_past_turns_do_not_tell_the_region(world: World) -> None:
    (zed,) = await seated(world, zed="")
    zoe = world.person("zoe")
    assert (await zoe.says('/member join "civil society" region:Polynesia')).ok
    assert (await zed.says(CREATE)).ok
    await world.passes(days=16)
    assert "zoe" in await holders(world)
    assert ("turn_assignment", "Polynesia") in await traces(world, "Polynesia")
    await erases(zoe)
    assert await traces(world, "Polynesia", "zoe") == set()


async def test_an_objection_stands_without_its_words_and_can_be_ruled_on(world: World) -> None:
    ana, ben, cleo = await seated(world, ana=GOVERNMENT, ben=GOVERNMENT, cleo=PRIVATE)
    assert (await ana.says("/member role @ben facilitator")).ok
    assert (await ana.says('/poll open "Adopt?" method:consent')).ok
    assert (await cleo.says('/poll vote P-1 object reason:"No budget"')).ok
    response = await erases(cleo)
    assert "No budget" not in response.post()
    assert "participant 3 objects" in response.post()
    ruled = await ben.says('/objection rule O-1 "Nobody can say any more what it was"')
    assert ruled.ok, ruled.text


# Rejoining


async def test_a_list_does_not_bring_back_who_was_erased(world: World) -> None:
    ana, *_ = await seated(world, ana=GOVERNMENT, ben=GOVERNMENT)
    assert (await ana.says_of('/member add @civil "civil society"', civil("dan", "zoe"))).ok
    zoe = world.person("zoe")
    assert (await zoe.says("/settings zone:Nairobi")).ok
    assert (await erases(zoe)).ok
    await world.restarts()
    filled = flat(await ana.says_of('/member add @civil "civil society"', civil("dan", "zoe", "eve")))
    assert "Left out: zoe" in filled
    listed = (await ana.says("/member list")).text
    assert "eve" in listed
    assert "zoe" not in listed
    assert await traces(world, "zoe") <= {("handled_request", "zoe")}, (
        "what others typed later is known for an hour"
    )
    erased = await world.reads(lambda tx: erased_accounts.among(tx, [account("zoe"), account("dan")]))
    assert erased == {account("zoe")}

    assert (await ana.says('/member add @zoe "civil society"')).ok, "a coordinator adds her by hand"
    assert "zoe" in (await ana.says("/member list")).text
    assert "fit together" in (await ana.says("/record verify")).text


async def test_who_comes_back_is_somebody_new(world: World) -> None:
    ana, zoe = await lived(world)
    assert (await erases(zoe)).ok
    notice = flat(await zoe.says("/privacy"))
    assert "Convenor keeps nothing about you. You erased your data once." in notice
    assert (await zoe.says("/privacy erase sure:yes")).ok, "twice is once"
    response = await zoe.says('/member join "civil society"')
    assert response.ok, response.text
    assert "participant 2" not in (await zoe.says("/member list")).text
    response = await zoe.says("/poll vote P-1 yes")
    assert response.why is ErrorCode.NOT_ALLOWED
    assert "opened before you joined" in flat(response)
    assert "A mark of your account is left" in flat(await zoe.says("/privacy"))
    assert "A keyed hash" not in flat(await ana.says("/privacy"))
    exported = await whole_export(zoe)
    assert not [word for word in SAID if word in exported]
    found = await facts(world, "member.joined")
    assert found[-1]["participant"] == 6
    assert "zoe" in (await ana.says("/member list")).text


async def test_erasing_is_no_way_round_a_removal(world: World) -> None:
    ana, ben, cleo = await seated(world, ana=GOVERNMENT, ben=CIVIL, cleo=CIVIL)
    assert (await ana.says('/member remove @ben "unkind"')).ok
    for actor in (ben, cleo):
        assert (await actor.says("/privacy erase sure:yes")).ok
    assert not await traces(world, "ben", "cleo", "unkind")
    assert "asked to let you in" in flat(await ben.says('/member join "civil society"'))
    assert "Welcome to Tea." in flat(await cleo.says('/member join "civil society"'))
    assert "Welcome to Coffee." in flat(await founded(world, ben))


async def founded(world: World, actor: Actor) -> Heard:
    """Create a second, unrelated group and let the actor join it."""
    assert (await world.person("dan").says('/group create "Coffee"', "#coffee")).ok
    return await actor.says('/member join "civil society"', "#coffee")


async def test_the_same_request_twice_erases_once(world: World) -> None:
    *_, ben = await seated(world, ana=GOVERNMENT, ben=CIVIL)
    request = ben.request("/privacy erase sure:yes", id="again and again")
    assert request.source is RequestSource.LINE
    first = await world.sends(request)
    assert isinstance(first, Reply)
    assert first.accepted
    assert (await ben.says('/member join "civil society"')).ok
    assert await world.sends(request) == first
    assert "Tea" in (await ben.says("/me")).text, "who came back meanwhile is not erased again"


async def test_answers_are_private_wherever_they_are_asked_for(world: World) -> None:
    _, ben = await seated(world, ana=GOVERNMENT, ben=CIVIL)
    for line in ("/privacy", "/privacy export", "/privacy erase"):
        for response in (await ben.says(line), await ben.whispers(line), await ben.says(line, "#elsewhere")):
            assert response.ok == (line != "/privacy erase"), response.text
            assert response.posts == [], line
