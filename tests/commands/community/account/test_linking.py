"""Account linking: confirmation, one membership and one ballot per person, and unlinking."""

import asyncio
import json

import pytest

from adapters.console.simulation import make_console_account
from bot.addresses import AccountRef, ChannelRef
from bot.contracts.interactions import Request, RequestSource
from bot.contracts.platform_info import PlatformInfo
from bot.errors import ErrorCode
from bot.ids import PersonId
from storage.account import linking as stored
from storage.account.linking import LinkCode
from storage.db.base import get_table
from storage.engine.idempotency import HandledRequest
from storage.members.people import find_person_id
from storage.session import UnitOfWork
from tests.support.harness import Actor, World, format_response
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, create_group
from tests.support.scenarios.linked_accounts import confirm_account_link, count_stored_ballots, request_link_code
from tests.support.scenarios.new_groups import read_memberships
from tests.support.scenarios.poll_group import list_audit_kinds

INVALID_CODE_MESSAGE = "This code is invalid or has expired."


def collapse_spaces(text: str) -> str:
    return " ".join(text.split())


async def list_person_ids(world: World, *names: str) -> list[PersonId | None]:
    """Return the id of the person behind each account, or None if there is none."""
    return await world.read_db(lambda tx: [find_person_id(tx, make_console_account(name)) for name in names])


async def is_audit_log_intact(actor: Actor) -> bool:
    return "The audit log is intact" in (await actor.send("/audit verify")).text


# Linking


@pytest.mark.postgres
async def test_linking_asks_for_confirmation_and_notifies_the_other_account(world: World) -> None:
    ana, ben = await create_group(world, members={"ana": GOVERNMENT, "ben": PRIVATE})
    cleo = world.get_actor("cleo")
    await ana.send('/group create "Water" zone:"Nairobi"', "#water")
    await cleo.send("/member join civil society", "#water")
    await ben.send("/settings zone:Tokyo")
    await cleo.send("/settings zone:Nairobi")
    issued = await ben.send_dm("/account link")
    assert not issued.posts, "a code is told to nobody else"
    code = collapse_spaces(issued.text).split("Your code: ")[1].split()[0]
    assert f"/wg account link {code}" in collapse_spaces(issued.text)
    before = await list_audit_kinds(world)

    response = await cleo.send_dm(f"/account link {code.lower().replace('-', ' ')}")
    shown = collapse_spaces(response.text)
    assert "Link these two accounts?" in shown
    assert "console/local/ben: ben. Member of: Tea" in shown
    assert "console/local/cleo: cleo. Member of: Water" in shown
    first, second = await list_person_ids(world, "ben", "cleo")
    assert first != second, "it was only shown"

    joined = await cleo.click("Link accounts")
    assert "console/local/cleo and console/local/ben are now linked" in collapse_spaces(joined.text)
    (notification,) = joined.list_dms("ben")
    assert "cleo has used your code to link console/local/cleo to your account" in collapse_spaces(notification)
    assert not joined.list_dms("cleo")
    first, second = await list_person_ids(world, "ben", "cleo")
    assert first == second

    for actor in (ben, cleo):
        assert "Time zone: Tokyo" in (await actor.send_dm("/settings")).text
        inbox = (await actor.send_dm("/inbox")).text
        assert "Tea" in inbox
        assert "Water" in inbox
    assert await list_audit_kinds(world) == before, "nothing of the group has changed"
    assert await is_audit_log_intact(ana)


async def test_code_is_single_use_expires_and_is_replaced_by_a_newer_one(world: World) -> None:
    (ana,) = await create_group(world, members={"ana": GOVERNMENT})
    ben, cleo = world.get_actors("ben", "cleo")
    older, newer = await request_link_code(ana), await request_link_code(ana)
    errors = [
        await ben.send_dm(f"/account link {older}", expect="refusal"),
        await ben.send_dm("/account link AAAA-BBBB-CCCC", expect="refusal"),
    ]
    await world.advance(minutes=10)
    errors.append(await ben.send_dm(f"/account link {newer} confirm:yes", expect="refusal"))
    await confirm_account_link(ana, cleo)
    used = await request_link_code(ana)
    assert (await cleo.send_dm(f"/account link {used}", expect="refusal")).text.startswith(
        "This code was issued to the"
    )
    await world.get_actor("dan").send_dm(f"/account link {used} confirm:yes")
    errors.append(await ben.send_dm(f"/account link {used}", expect="refusal"))
    assert {response.error_code for response in errors} == {ErrorCode.NOT_FOUND}
    assert len({response.text for response in errors}) == 1
    assert collapse_spaces(errors[0].text).startswith(INVALID_CODE_MESSAGE)


async def test_wrong_codes_are_rate_limited(world: World) -> None:
    (ana,) = await create_group(world, members={"ana": GOVERNMENT})
    ben = world.get_actor("ben")
    for _ in range(5):
        assert INVALID_CODE_MESSAGE in (await ben.send_dm("/account link AAAA-BBBB-CCCC", expect="refusal")).text
    code = await request_link_code(ana)
    stopped = await ben.send_dm(f"/account link {code}", expect="refusal")
    assert "5 incorrect codes in a row" in collapse_spaces(stopped.text)
    await world.get_actor("cleo").send_dm(f"/account link {code}")  # It counts for each account.
    await world.advance(minutes=10)
    assert INVALID_CODE_MESSAGE in (await ben.send_dm("/account link AAAA-BBBB-CCCC", expect="refusal")).text
    await confirm_account_link(ana, ben)  # The count begins anew.


async def test_only_the_hash_of_a_code_is_stored(world: World) -> None:
    (ana,) = await create_group(world, members={"ana": GOVERNMENT})
    request = ana.make_request("/account link", id="the same")
    first, again = (
        format_response(await world.dispatch(request)),
        format_response(await world.dispatch(request)),
    )
    assert "Your code:" in first
    assert "This code cannot be shown again." in collapse_spaces(again)
    code = first.split("Your code: ")[1].split()[0]

    def query(tx: UnitOfWork) -> str:
        return json.dumps(
            [*list(tx.exec(get_table(LinkCode).select())), *list(tx.exec(get_table(HandledRequest).select()))],
            default=str,
        )

    assert code not in await world.read_db(query)
    await world.get_actor("ben").send_dm(f"/account link {code} confirm:yes")
    await world.advance(days=3)
    await request_link_code(ana)
    await world.app.job_queue.purge_expired(world.now)
    assert await world.read_db(lambda tx: len(list(tx.exec(get_table(LinkCode).select())))) == 1
    await world.app.job_queue.purge_expired(world.now.replace(year=2027))
    assert not await world.read_db(lambda tx: list(tx.exec(get_table(LinkCode).select())))


async def test_repeated_link_and_unlink_requests_are_idempotent(world: World) -> None:
    ana, ben, _ = await create_group(world, members={"ana": GOVERNMENT, "ben": PRIVATE, "cleo": CIVIL})
    other = world.get_actor("ben2")
    code = await request_link_code(ben)
    request = other.make_request(f"/account link {code} confirm:yes", id="twice")
    first = format_response(await world.dispatch(request))
    await world.restart()
    assert format_response(await world.dispatch(request)) == first
    assert "are now linked" in collapse_spaces(first)
    assert await list_linked_accounts(world, "ben") == ["ben", "ben2"]
    unlink_request = ben.make_request("/account unlink ben2", id="gone")
    assert format_response(await world.dispatch(unlink_request)) == format_response(
        await world.dispatch(unlink_request)
    )
    assert await list_linked_accounts(world, "ben") == ["ben"]
    assert await is_audit_log_intact(ana)


async def list_linked_accounts(world: World, name: str) -> list[str]:
    def query(tx: UnitOfWork) -> list[str]:
        person_id = find_person_id(tx, make_console_account(name))
        assert person_id is not None
        return [linked.user for linked in stored.list_accounts(tx, person_id)]

    return await world.read_db(query)


async def test_concurrent_mutual_linking_succeeds_once(world: World) -> None:
    _, ben = await create_group(world, members={"ana": GOVERNMENT, "ben": PRIVATE})
    cleo = world.get_actor("cleo")
    bens, cleos = await request_link_code(ben), await request_link_code(cleo)
    responses = await asyncio.gather(
        world.dispatch(cleo.make_request(f"/account link {bens} confirm:yes")),
        world.dispatch(ben.make_request(f"/account link {cleos} confirm:yes")),
    )
    texts = [collapse_spaces(format_response(response)) for response in responses]
    assert sum("are now linked." in text for text in texts) == 1, texts
    first, second = await list_person_ids(world, "ben", "cleo")
    assert first == second is not None
    assert "private sector" in (await cleo.send_dm("/member show")).text


async def test_concurrent_linking_on_two_instances_succeeds_once(postgres_url: str) -> None:
    """Each instance has its own writer, so only the database can serialise them."""
    here, there = World(postgres_url), World(postgres_url)
    await here.simulation.open()
    await there.simulation.open()
    _, ben = await create_group(here, members={"ana": GOVERNMENT, "ben": PRIVATE})
    zoe = there.get_actor("zoe")
    await zoe.send('/group create "Water"', "#water")
    zoes, bens = await request_link_code(zoe), await request_link_code(ben)
    responses = await asyncio.gather(
        here.dispatch(ben.make_request(f"/account link {zoes} confirm:yes")),
        there.dispatch(zoe.make_request(f"/account link {bens} confirm:yes")),
    )
    texts = [collapse_spaces(format_response(response)) for response in responses]
    assert sum("are now linked." in text for text in texts) == 1, texts
    first, second = await list_person_ids(here, "ben", "zoe")
    assert first == second is not None
    inbox = (await zoe.send_dm("/inbox")).text
    assert "Tea" in inbox
    assert "Water" in inbox
    await here.simulation.close()
    await there.simulation.close()


async def test_three_accounts_can_be_linked_and_share_one_ballot(world: World) -> None:
    ana, ben = await create_group(world, members={"ana": GOVERNMENT, "ben": PRIVATE})
    two, three, four = world.get_actors("ben2", "ben3", "ben4")
    await confirm_account_link(ben, two)
    third = await confirm_account_link(two, three)
    assert len(third.list_dms("ben")) == len(third.list_dms("ben2")) == 1, "its maker, and the first of all"
    await four.send_dm("/settings zone:Tokyo")
    rejected = await two.send_dm(f"/account link {await request_link_code(four)}", expect="refusal")
    assert "already has a linked account" in collapse_spaces(rejected.text)
    assert await list_linked_accounts(world, "ben3") == ["ben", "ben2", "ben3"]
    await ana.send('/poll open "Open?"')
    for actor in (ben, two, three):
        await actor.send("/poll vote P-1 yes")
    assert await count_stored_ballots(world, "P-1") == 1
    missing = await three.send_dm("/account unlink carrier-pigeon", expect="refusal")
    assert "console/local/ben2 and console/local/ben3" in collapse_spaces(missing.text)
    await two.send_dm("/account unlink console:local/ben3")
    assert await list_linked_accounts(world, "ben") == ["ben", "ben2"]
    assert "You are not a member of any group yet." in (await three.send_dm("/inbox")).text


# One membership, one ballot


async def test_accounts_with_memberships_in_the_same_group_cannot_be_linked(world: World) -> None:
    ana, ben, zoe = await create_group(world, members={"ana": GOVERNMENT, "ben": PRIVATE, "zoe": CIVIL})
    rejected = await zoe.send_dm(f"/account link {await request_link_code(ben)}", expect="refusal")
    assert "These accounts cannot be linked, because both are members of Tea" in collapse_spaces(rejected.text)
    await zoe.send("/member leave")
    await confirm_account_link(ben, zoe)
    assert "private sector" in (await zoe.send_dm("/member show")).text
    assert (await ana.send("/member list")).text.count("zoe") == 0
    # The current membership counts, not the latest one. Rejoining reuses one of the two participant numbers.
    await zoe.send("/member join civil society")
    assert {name: membership.participant_number for name, membership in (await read_memberships(world)).items()} == {
        "ana": 1,
        "ben": 2,
    }
    await world.advance(hours=1)
    await ben.send("/member leave")
    await zoe.send("/member join civil society")
    assert {name: membership.participant_number for name, membership in (await read_memberships(world)).items()} == {
        "ana": 1,
        "zoe": 2,
    }
    assert await is_audit_log_intact(ana)


async def test_accounts_on_the_same_voter_roll_cannot_be_linked_until_the_poll_closes(world: World) -> None:
    ana, ben, zoe = await create_group(world, members={"ana": GOVERNMENT, "ben": PRIVATE, "zoe": CIVIL})
    await ana.send('/poll open "Adopt?" closes:"in 2 days"')
    await ben.send("/poll vote P-1 yes")
    await zoe.send("/poll vote P-1 no")
    await zoe.send("/member leave")
    rejected = await zoe.send_dm(f"/account link {await request_link_code(ben)} confirm:yes", expect="refusal")
    assert "These accounts cannot be linked yet, because each has its own vote in P-1 (Tea)" in collapse_spaces(
        rejected.text
    )
    closed = await world.advance(days=2)
    assert closed.posts
    shown = (await ana.send("/poll show P-1")).text
    await confirm_account_link(ben, zoe)
    assert (await ana.send("/poll show P-1")).text == shown, "a result stays as it was"


async def test_linking_silently_ends_a_duplicate_membership_in_a_closed_group(world: World) -> None:
    ana, ben, zoe = await create_group(world, members={"ana": GOVERNMENT, "ben": PRIVATE, "zoe": CIVIL})
    await ana.send("/group close reason:Done confirmed:yes")
    before = await list_audit_kinds(world)
    await confirm_account_link(ben, zoe)
    assert set(await read_memberships(world)) == {"ana", "ben"}
    assert await list_audit_kinds(world) == [*before, "audit.rows_changed"]


# Linking evades no sanction and grants no privilege


async def test_linking_does_not_evade_a_removal(world: World) -> None:
    ana, ben, zoe, eve = await create_group(
        world, members={"ana": GOVERNMENT, "ben": PRIVATE, "zoe": CIVIL, "eve": CIVIL}
    )
    await ana.send('/member remove @zoe "Spam"')
    await ben.send("/member leave")
    await confirm_account_link(ben, zoe)
    back = await ben.send("/member join private sector")
    assert "asked to approve your request to join" in back.text, "though this account left by itself"
    assert (await read_memberships(world))["ben"].is_pending_approval
    # An account that was removed and erased is linked to an unknown account.
    await ana.send('/member remove @eve "Spam"')
    await eve.send_dm("/privacy erase confirmed:yes")
    fresh = world.get_actor("fresh")
    await confirm_account_link(fresh, eve)
    await fresh.send("/member join civil society")
    assert (await read_memberships(world))["fresh"].is_pending_approval
    # An account is unlinked after a removal.
    other = world.get_actor("other")
    await ana.send("/member add @gus civil society")
    await confirm_account_link(world.get_actor("gus"), other)
    await ana.send('/member remove @gus "Spam"')
    await other.send_dm("/account unlink other")
    await other.send("/member join civil society")
    assert (await read_memberships(world))["other"].is_pending_approval


async def test_unlinking_returns_only_the_accounts_own_memberships(world: World) -> None:
    ana, ben, zoe = await create_group(world, members={"ana": GOVERNMENT, "ben": PRIVATE, "zoe": CIVIL})
    await zoe.send('/group create "Water"', "#water")
    await zoe.send("/member leave")
    await confirm_account_link(ben, zoe)
    await ben.send('/poll open "Now?"', "#water")  # The role came with the seat.
    rejected = await zoe.send_dm("/account unlink ben", expect="refusal")
    assert "Your original account cannot be unlinked" in collapse_spaces(rejected.text)
    unlinked = await ben.send_dm("/account unlink zoe")
    assert "The unlinked account remains a member of Water" in collapse_spaces(unlinked.text)
    first, second = await list_person_ids(world, "ben", "zoe")
    assert first != second
    assert "Water" not in (await ben.send_dm("/inbox")).text
    inbox = (await zoe.send_dm("/inbox")).text
    assert "Water" in inbox
    assert "Tea" not in inbox
    await zoe.send("/poll vote P-1 yes", "#water")
    await ben.send("/member list", "#water", expect="refusal")
    await ben.click("Unlink", expect="refusal")
    await ben.send_dm("/settings zone:Tokyo")
    assert "Time zone: Tokyo" not in (await zoe.send_dm("/settings")).text
    assert await is_audit_log_intact(ana)


async def test_erasure_covers_both_participant_numbers(world: World) -> None:
    ana, ben, zoe = await create_group(world, members={"ana": GOVERNMENT, "ben": PRIVATE, "zoe": CIVIL})
    await zoe.send("/member leave")
    await confirm_account_link(ben, zoe)
    await zoe.send_dm("/privacy erase confirmed:yes")
    assert await list_person_ids(world, "ben", "zoe") == [None, None]
    assert (await list_audit_kinds(world)).count("member.erased") == 2
    assert (await list_audit_kinds(world)).count("member.left") == 2
    assert "Convenor does not store any data about you" in (await ben.send_dm("/privacy")).text
    assert await is_audit_log_intact(ana)


# Direct messages


def make_slack_request(line: str, id: str) -> Request:
    """Build a request from Ben's account on Slack, for which no adapter is running."""
    ben = AccountRef("slack", "T1", "U2")
    return Request(
        id=id,
        actor=ben,
        channel=ChannelRef.for_private_conversation(ben),
        source=RequestSource.LINE,
        line=line,
        platform_info=PlatformInfo(name="Ben B."),
    )


async def test_account_for_direct_messages_can_be_chosen(world: World) -> None:
    _ana, ben = await create_group(world, members={"ana": GOVERNMENT, "ben": PRIVATE})
    issued = collapse_spaces(format_response(await world.dispatch(make_slack_request("/account link", "1"))))
    code = issued.split("Your code: ")[1].split()[0]
    await ben.send_dm(f"/account link {code} confirm:yes")
    # The account that issued the code is primary and names the person. The membership keeps its name.
    assert "ben" in await read_memberships(world)
    await ben.send_dm("/account link messages:yes")
    assert "Direct messages are sent to the first of these" in collapse_spaces(
        (await ben.send_dm("/account link")).text
    )
    # Unlinking that account sends direct messages back to the one that issued the code.
    await ben.send_dm("/account unlink console")
    assert "Tea" in (await ben.send_dm("/inbox")).text, "it took its seat along"
