"""Personal data: the privacy notice, export, erasure, and rejoining after erasure."""

import json

import pytest

from adapters.console.simulation import make_console_account
from bot.contracts.interactions import Reply, RequestSource
from bot.errors import ErrorCode
from storage.account import erased_accounts
from tests.support.harness import Actor, InteractionResult, World
from tests.support.samples.sample_member_lists import make_civil_user_group
from tests.support.scenarios.charter_group import TEN_MEMBERS, cast_votes_by_choice
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, create_group, map_by_name
from tests.support.scenarios.personal_data import PERSONAL_WORDS, create_personal_data, list_data_traces
from tests.support.scenarios.poll_group import list_audit_facts, list_audit_kinds
from tests.support.scenarios.rotations import CREATE_ROTATION_LINE, list_turn_holders, start_rotation


def flatten_reply(response: InteractionResult) -> str:
    return " ".join(response.text.split())


async def erase_own_data(actor: Actor) -> InteractionResult:
    response = await actor.send("/privacy erase", expect="prompt")
    assert "This cannot be undone." in flatten_reply(response)
    return await actor.click("Erase my data")


async def test_erasure_leaves_no_personal_data(world: World) -> None:
    ana, zoe = await create_personal_data(world)
    found = await list_data_traces(world, "zoe", *PERSONAL_WORDS)
    assert {word for _, word in found} == {"zoe", *PERSONAL_WORDS}
    exported = await read_full_export(zoe)
    assert all(word in exported for word in ("zoe", *PERSONAL_WORDS)), "and all of it is exported"
    assert "for the test" not in exported, "not what somebody else said of others"

    response = await erase_own_data(zoe)
    assert "You can no longer be identified in Convenor" in flatten_reply(response)
    assert "You have left Tea." in response.text
    remaining = await list_data_traces(world, "zoe", *PERSONAL_WORDS)
    assert remaining == {("roll_entry", "Leafwise"), ("roll_entry", "Polynesia")}, "which the open polls may count by"
    assert any("Proposed by participant 2." in post for post in response.posts), "the cards are redrawn"
    assert "Wash cups\nNeeds an assignee" in (await ana.send("/inbox")).text, "what the group has to do stays"
    assert "Dry cups" in (await ana.send("/action list state:done")).text
    assert response.list_dms("zoe") == []
    assert "The audit log is intact (all 34 entries checked)" in (await ana.send("/audit verify")).text

    shown = flatten_reply(await ana.send("/objection show O-1"))
    assert "participant 2" in shown
    assert "(text erased)" in shown
    card = (await world.advance(days=9)).get_post()
    assert "Green tea?" in card
    (closed, _) = await list_audit_facts(world, "poll.closed")
    assert "no" in json.dumps(closed["result"])
    assert await list_data_traces(world, "zoe", *PERSONAL_WORDS) == set()
    roll = (await ana.send("/poll show P-1 section:voters")).text
    assert "participant 2" in roll
    await world.restart()
    await world.advance(days=60)
    assert "The audit log is intact (all 36 entries checked)" in (await ana.send("/audit verify")).text


async def read_full_export(actor: Actor) -> str:
    """Return the text of all pages of the export."""
    response = await actor.send_dm("/privacy export")
    pages = [flatten_reply(response)]
    while "Next page" in response.text:
        response = await actor.click("Next page")
        pages.append(flatten_reply(response))
    assert "page 1 of" in pages[0]
    return " ".join(pages)


async def test_erasure_removes_contributions_from_cards(world: World) -> None:
    ana, ben = await create_group(world, members={"ana": GOVERNMENT, "ben": GOVERNMENT})
    await ana.send("/member role @ben facilitator")
    await ana.send('/poll open "Black tea?"')
    assert "Cancelled. By ben." in (await ben.send('/poll cancel P-1 "The kettle is broken"')).get_post()
    assert "kettle" in (await ana.send("/poll P-1")).text
    card = "\n".join((await erase_own_data(ben)).posts)
    assert "Cancelled." in card
    assert "ben" not in card
    assert "kettle" not in card
    assert "kettle" not in (await ana.send("/poll P-1")).text


async def test_export_and_erasure_affect_only_own_rows_in_each_group(world: World) -> None:
    """Participant numbers are per group: Zoe is 3 in Tea and 2 in Coffee, where Ana is 3."""
    ana, ben, zoe = await create_group(world, members={"ana": GOVERNMENT, "ben": CIVIL, "zoe": CIVIL})
    dan = world.get_actor("dan")
    await dan.send('/group create "Coffee"', "#coffee")
    for actor in (zoe, ana):
        await actor.send('/member join "civil society"', "#coffee")
    for actor, line, channel in (
        (ana, '/action add "Wash cups" who:@ben', "#main"),
        (ana, '/action add "Buy tea" who:@zoe', "#main"),
        (dan, '/action add "Grind beans" who:@zoe', "#coffee"),
        (dan, '/action add "Heat water" who:@ana', "#coffee"),
    ):
        await actor.send(line, channel)
    exported = await read_full_export(zoe)
    assert exported.count('{"action_item": "A-') == 2
    assert exported.count('{"action_item": "A-2", "group": "Tea", "participant_number": 3,') == 1, "in Tea"
    assert exported.count('{"action_item": "A-1", "group": "Coffee", "participant_number": 2,') == 1, "in Coffee"
    response = await erase_own_data(zoe)
    assert "“Grind beans” is assigned to dan" in response.get_post("#coffee")
    assert "Buy tea\nNeeds an assignee" in (await ana.send("/inbox")).text
    assert "Wash cups\nTo do. Assigned by ana." in (await ben.send("/inbox")).text
    await ben.send("/privacy")


async def test_export_keeps_long_text_with_markup_complete(world: World) -> None:
    ana, ben = await create_group(world, members={"ana": GOVERNMENT, "ben": CIVIL})
    await ana.send('/poll open "Adopt?" method:consent')
    odd = "*_`<&>~|" * 120 + "the end"
    await ben.send(f'/poll vote P-1 object reason:"{odd}"')
    exported = await read_full_export(ben)
    assert "".join(exported.split()).count("theend") >= 1
    assert (await ben.send("/privacy export page:99", expect="refusal")).error_code is ErrorCode.MALFORMED


# The privacy notice


async def test_unknown_user_has_no_data(world: World) -> None:
    await create_group(world, members={"ana": GOVERNMENT, "ben": CIVIL})
    eve = world.get_actor("eve")
    assert "Convenor does not store any data about you." in (await eve.send("/privacy")).text
    assert (await eve.send("/privacy export")).text == (await eve.send("/privacy erase confirmed:yes")).text


async def test_unconfirmed_erasure_changes_nothing(world: World) -> None:
    *_, ben = await create_group(world, members={"ana": GOVERNMENT, "ben": CIVIL})
    before = await list_audit_kinds(world)
    for line in ("/privacy erase", "/privacy erase confirmed:no"):
        response = await ben.send(line, expect="prompt")
        assert response.error_code is ErrorCode.INCOMPLETE
        assert "This cannot be undone." in flatten_reply(response)
    await ben.click("Keep it")
    assert await list_audit_kinds(world) == before
    await ben.send("/privacy erase confirmed:yes")
    assert (await list_audit_kinds(world))[len(before) :] == ["member.left", "member.erased"]


# The only coordinator


async def test_last_coordinator_must_appoint_a_successor_before_erasure(world: World) -> None:
    ana, ben = await create_group(world, members={"ana": GOVERNMENT, "ben": CIVIL})
    response = await ana.send("/privacy erase", expect="refusal")
    assert response.error_code is ErrorCode.CONFLICT, "she is not asked first"
    assert ", because you are the only coordinator of Tea. First appoint another coordinator with" in flatten_reply(
        response
    )
    assert "cannot be erased yet" in (await ana.send("/privacy")).text
    assert (await ana.send("/inbox")).text.count("Tea")
    await ana.send("/member role @ben coordinator")
    await erase_own_data(ana)
    assert "participant 1" in (await ben.send("/audit show")).text


async def test_erasure_in_a_closed_group_logs_only_the_changed_rows(world: World) -> None:
    ana, ben = await create_group(world, members={"ana": GOVERNMENT, "ben": CIVIL})
    await ana.send('/group close "Done." confirmed:yes')
    before = await list_audit_kinds(world)
    for actor in (ana, ben):
        await erase_own_data(actor)
    assert await list_audit_kinds(world) == [*before, "audit.rows_changed", "audit.rows_changed"]
    assert not await list_data_traces(world, "console:local/ana", "console:local/ben", "Done.")


# Polls


@pytest.mark.postgres
async def test_secret_poll_counts_the_ballot_of_an_erased_voter(world: World) -> None:
    names = dict.fromkeys(("ana", "ben", "cleo", "dan", "eve", "fay"), GOVERNMENT)
    ana, ben, *others = await create_group(world, members={**names, "zoe": CIVIL})
    await ana.send('/poll open "Who leads?" votes:secret options:"Ada | Bob" binding:yes closes:"in 3 days"')
    for actor in (ben, *others):
        await actor.send("/poll vote P-1 Ada")
    *_, zoe = others
    await erase_own_data(zoe)
    response = await zoe.send("/poll vote P-1 Bob", expect="refusal")
    assert response.error_code is ErrorCode.NOT_ALLOWED
    shown = flatten_reply(await ana.send("/poll show P-1"))
    assert "Civil society: 1 of 1" in shown
    closed = flatten_reply(await show_poll_after_close(world))
    assert "6 of 7" in closed
    assert "The audit log is intact (all 15 entries checked)" in (await ana.send("/audit verify")).text


async def show_poll_after_close(world: World) -> InteractionResult:
    await world.advance(days=3)
    return await world.get_actor("ana").send("/poll show P-1")


async def test_affiliation_cap_still_applies_to_an_erased_voter(world: World) -> None:
    """Three ballots from one affiliation count as one, although one of the voters is erased."""
    actors = map_by_name(await create_group(world, members=TEN_MEMBERS, charter="w3c-vote"))
    await actors["ana"].send('/poll open "Adopt the draft?"')
    await cast_votes_by_choice(actors, "P-1", yes="cleo carl cora dan dora", no="cid")
    await erase_own_data(actors["cora"])
    assert any(table == "roll_entry" for table, _ in await list_data_traces(world, "leaf"))
    await world.advance(days=20)
    assert "Passed, 3 to 1." in flatten_reply(await actors["ana"].send("/poll show P-1"))


async def test_erased_voters_timezone_counts_until_the_poll_closes(world: World) -> None:
    """In Anchorage, 10:00 UTC is 01:00 and 20:00 UTC is 11:00."""
    ana, zoe = await create_group(world, members={"ana": GOVERNMENT, "zoe": CIVIL})
    slots = "3 march 2027 10:00 | 3 march 2027 20:00"
    await ana.send(f'/poll open "When?" method:availability options:"{slots}"')
    await zoe.send("/settings zone:America/Anchorage")
    for actor in (ana, zoe):
        await actor.send("/poll vote P-1 yes, yes")
    await erase_own_data(zoe)
    assert await list_data_traces(world, "America/Anchorage") == {("person", "America/Anchorage")}
    message = (await world.advance(days=7)).get_post()
    assert message.startswith("✓ When?\nWed 3 Mar 2027, 20:00.")
    assert not await list_data_traces(world, "America/Anchorage")


async def test_ruling_by_an_erased_facilitator_is_kept_anonymously(world: World) -> None:
    ana, ben, cleo = await create_group(
        world, members={"ana": GOVERNMENT, "ben": GOVERNMENT, "cleo": PRIVATE}, charter="consent"
    )
    await ana.send("/member role @ben facilitator")
    await ana.send('/poll open "Adopt?" method:consent')
    await cleo.send('/poll vote P-1 object reason:"No budget"')
    await ben.send('/objection overrule O-1 "Page four has it"')
    await erase_own_data(ben)
    shown = flatten_reply(await ana.send("/objection show O-1"))
    assert "Page four has it" in shown
    assert "No budget" in shown
    assert "participant 2" in shown


# Turns and objections


async def test_erasure_reassigns_turns(world: World) -> None:
    _, (first, *_) = await start_rotation(world)
    await first.send("/rotation accept T-1")
    await erase_own_data(first)
    (new, *_) = await list_turn_holders(world)
    assert new != first.name
    assert first.name not in await list_turn_holders(world)


async def test_erasure_removes_the_region_from_past_turns(world: World) -> None:
    (zed,) = await create_group(world, members={"zed": ""})
    zoe = world.get_actor("zoe")
    await zoe.send('/member join "civil society" region:Polynesia')
    await zed.send(CREATE_ROTATION_LINE)
    await world.advance(days=16)
    assert "zoe" in await list_turn_holders(world)
    assert ("turn_assignment", "Polynesia") in await list_data_traces(world, "Polynesia")
    await erase_own_data(zoe)
    assert await list_data_traces(world, "Polynesia", "zoe") == set()


async def test_objection_of_an_erased_member_loses_its_text_and_can_be_overruled(world: World) -> None:
    ana, ben, cleo = await create_group(
        world, members={"ana": GOVERNMENT, "ben": GOVERNMENT, "cleo": PRIVATE}, charter="consent"
    )
    await ana.send("/member role @ben facilitator")
    await ana.send('/poll open "Adopt?" method:consent')
    await cleo.send('/poll vote P-1 object reason:"No budget"')
    response = await erase_own_data(cleo)
    assert "No budget" not in response.get_post()
    assert "participant 3 has objected" in response.get_post()
    await ben.send('/objection overrule O-1 "Nobody can say any more what it was"')


# Rejoining


async def test_user_group_import_skips_erased_accounts(world: World) -> None:
    ana, *_ = await create_group(world, members={"ana": GOVERNMENT, "ben": GOVERNMENT})
    await ana.send_with_user_groups('/member add @civil "civil society"', make_civil_user_group("dan", "zoe"))
    zoe = world.get_actor("zoe")
    await zoe.send("/settings zone:Nairobi")
    await erase_own_data(zoe)
    await world.restart()
    filled = flatten_reply(
        await ana.send_with_user_groups(
            '/member add @civil "civil society"', make_civil_user_group("dan", "zoe", "eve")
        )
    )
    assert "Skipped: zoe" in filled
    listed = (await ana.send("/member list")).text
    assert "eve" in listed
    assert "zoe" not in listed
    assert await list_data_traces(world, "zoe") <= {("handled_request", "zoe")}, (
        "what others typed later is known for an hour"
    )
    erased = await world.read_db(
        lambda tx: erased_accounts.filter_erased_accounts(
            tx, [make_console_account("zoe"), make_console_account("dan")], None
        )
    )
    assert erased == {make_console_account("zoe")}

    await ana.send('/member add @zoe "civil society"')  # A coordinator adds her by hand.
    assert "zoe" in (await ana.send("/member list")).text
    assert "The audit log is intact (all 10 entries checked)" in (await ana.send("/audit verify")).text


@pytest.mark.slow
async def test_rejoining_after_erasure_creates_a_new_participant(world: World) -> None:
    ana, zoe = await create_personal_data(world)
    await erase_own_data(zoe)
    notice = flatten_reply(await zoe.send("/privacy"))
    assert "Convenor does not store any data about you. You previously erased your data." in notice
    await zoe.send("/privacy erase confirmed:yes")  # Twice is once.
    await zoe.send('/member join "civil society"')
    assert "participant 2" not in (await zoe.send("/member list")).text
    response = await zoe.send("/poll vote P-1 yes", expect="refusal")
    assert response.error_code is ErrorCode.NOT_ALLOWED
    assert "opened before you joined" in flatten_reply(response)
    assert (
        "Convenor keeps only a marker for your account, so that importing a member list does not add you again"
    ) in flatten_reply(await zoe.send("/privacy"))
    assert "keeps only a marker" not in flatten_reply(await ana.send("/privacy"))
    exported = await read_full_export(zoe)
    assert not [word for word in PERSONAL_WORDS if word in exported]
    found = await list_audit_facts(world, "member.joined")
    assert found[-1]["participant"] == 6
    assert "zoe" in (await ana.send("/member list")).text


async def test_erasure_does_not_evade_a_removal(world: World) -> None:
    ana, ben, cleo = await create_group(world, members={"ana": GOVERNMENT, "ben": CIVIL, "cleo": CIVIL})
    await ana.send('/member remove @ben "unkind"')
    for actor in (ben, cleo):
        await actor.send("/privacy erase confirmed:yes")
    assert not await list_data_traces(world, "ben", "cleo", "unkind")
    assert "asked to approve your request to join" in flatten_reply(await ben.send('/member join "civil society"'))
    assert "Welcome to Tea." in flatten_reply(await cleo.send('/member join "civil society"'))
    assert "Welcome to Coffee." in flatten_reply(await join_new_group(world, ben))


async def join_new_group(world: World, actor: Actor) -> InteractionResult:
    """Create a second, unrelated group and let the actor join it."""
    await world.get_actor("dan").send('/group create "Coffee"', "#coffee")
    return await actor.send('/member join "civil society"', "#coffee")


async def test_repeated_erasure_request_is_idempotent(world: World) -> None:
    *_, ben = await create_group(world, members={"ana": GOVERNMENT, "ben": CIVIL})
    request = ben.make_request("/privacy erase confirmed:yes", id="again and again")
    assert request.source is RequestSource.LINE
    first = await world.dispatch(request)
    assert isinstance(first, Reply)
    assert first.is_successful
    await ben.send('/member join "civil society"')
    assert await world.dispatch(request) == first
    assert "Tea" in (await ben.send("/inbox")).text, "who came back meanwhile is not erased again"


async def test_privacy_replies_are_private_in_every_channel(world: World) -> None:
    _, ben = await create_group(world, members={"ana": GOVERNMENT, "ben": CIVIL})
    for line in ("/privacy", "/privacy export", "/privacy erase"):
        for channel in ("#main", "dm", "#elsewhere"):
            response = await ben.send(line, channel, expect="prompt" if line == "/privacy erase" else "success")
            assert response.posts == [], line
