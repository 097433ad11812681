"""Account linking: confirmation, one membership and one ballot per person, and unlinking."""

from __future__ import annotations

import asyncio
import json

import pytest

from adapters.console.simulation import account
from bot.addresses import AccountRef, ChannelRef
from bot.errors import ErrorCode
from bot.models.interactions import PlatformInfo, Request, RequestSource
from storage.account import linking as stored
from storage.account.linking import CODE
from storage.engine.idempotency import REQUEST
from storage.members.people import find_person_id
from storage.session import UnitOfWork
from tests.support.harness import Actor, World, text_of
from tests.support.scenarios.linked_accounts import cast, code_of, links
from tests.support.scenarios.new_groups import seats_of
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, PRIVATE, entries, seated

pytestmark = pytest.mark.postgres

NOT_GOOD = "This code is wrong or too old."


def flat(text: str) -> str:
    return " ".join(text.split())


async def persons(world: World, *names: str) -> list[int | None]:
    """Return the id of the person behind each account, or None if there is none."""
    return await world.reads(lambda tx: [find_person_id(tx, account(name)) for name in names])


async def intact(actor: Actor) -> bool:
    return "fit together" in (await actor.says("/record verify")).text


# Linking


async def test_it_is_shown_and_asked_before_and_told_after(world: World) -> None:
    ana, ben, cleo = await seated(world, ana=GOVERNMENT, ben=PRIVATE, cleo="")
    assert (await ana.says('/group create "Water" zone:"Nairobi"', "#water")).ok
    assert (await cleo.says("/member join civil society", "#water")).ok
    assert (await ben.says("/settings zone:Tokyo")).ok
    assert (await cleo.says("/settings zone:Nairobi")).ok
    issued = await ben.whispers("/member link")
    assert not issued.posts, "a code is told to nobody else"
    code = flat(issued.text).split("Your code: ")[1].split()[0]
    assert f"/wg member link {code}" in flat(issued.text)
    before = await entries(world)

    response = await cleo.whispers(f"/member link {code.lower().replace('-', ' ')}")
    shown = flat(response.text)
    assert "Join these two accounts?" in shown
    assert "console/local/ben: ben. Member of: Tea" in shown
    assert "console/local/cleo: cleo. Member of: Water" in shown
    first, second = await persons(world, "ben", "cleo")
    assert first != second, "it was only shown"

    joined = await cleo.presses("Join them")
    assert joined.ok, joined.text
    assert "console/local/cleo and console/local/ben are linked" in flat(joined.text)
    (notification,) = joined.told("ben")
    assert "cleo used your code: console/local/cleo is linked with you" in flat(notification)
    assert not joined.told("cleo")
    first, second = await persons(world, "ben", "cleo")
    assert first == second

    for actor in (ben, cleo):
        assert "Time zone: Tokyo" in (await actor.whispers("/settings")).text
        inbox = (await actor.whispers("/me")).text
        assert "Tea" in inbox
        assert "Water" in inbox
    assert await entries(world) == before, "nothing of the group has changed"
    assert await intact(ana)


async def test_a_code_works_once_for_ten_minutes_and_the_newest_alone(world: World) -> None:
    ana, ben, cleo = await seated(world, ana=GOVERNMENT, ben="", cleo="")
    older, newer = await code_of(ana), await code_of(ana)
    errors = [await ben.whispers(f"/member link {older}"), await ben.whispers("/member link AAAA-BBBB-CCCC")]
    await world.passes(minutes=10)
    errors.append(await ben.whispers(f"/member link {newer} confirm:yes"))
    assert (await links(ana, cleo)).ok
    used = await code_of(ana)
    assert (await cleo.whispers(f"/member link {used}")).text.startswith("This is a code of your own")
    assert (await world.person("dan").whispers(f"/member link {used} confirm:yes")).ok
    errors.append(await ben.whispers(f"/member link {used}"))
    assert {response.why for response in errors} == {ErrorCode.NOT_FOUND}
    assert len({response.text for response in errors}) == 1
    assert flat(errors[0].text).startswith(NOT_GOOD)


async def test_guessing_has_an_end(world: World) -> None:
    ana, ben = await seated(world, ana=GOVERNMENT, ben="")
    for _ in range(5):
        assert NOT_GOOD in (await ben.whispers("/member link AAAA-BBBB-CCCC")).text
    code = await code_of(ana)
    stopped = await ben.whispers(f"/member link {code}")
    assert "5 wrong codes in a row" in flat(stopped.text)
    assert (await world.person("cleo").whispers(f"/member link {code}")).ok, "it counts for each account"
    await world.passes(minutes=10)
    assert NOT_GOOD in (await ben.whispers("/member link AAAA-BBBB-CCCC")).text
    assert (await links(ana, ben)).ok, "what counts begins anew"


async def test_only_a_hash_of_a_code_is_stored(world: World) -> None:
    (ana,) = await seated(world, ana=GOVERNMENT)
    request = ana.request("/member link", id="the same")
    first, again = text_of(await world.sends(request)), text_of(await world.sends(request))
    assert "Your code:" in first
    assert "You have seen the code already." in flat(again)
    code = first.split("Your code: ")[1].split()[0]

    def query(tx: UnitOfWork) -> str:
        return json.dumps([*list(tx.exec(CODE.select())), *list(tx.exec(REQUEST.select()))], default=str)

    assert code not in await world.reads(query)
    assert (await world.person("ben").whispers(f"/member link {code} confirm:yes")).ok
    await world.passes(days=3)
    await code_of(ana)
    await world.app.jobs.purge_expired(world.now)
    assert await world.reads(lambda tx: len(list(tx.exec(CODE.select())))) == 1
    await world.app.jobs.purge_expired(world.now.replace(year=2027))
    assert not await world.reads(lambda tx: list(tx.exec(CODE.select())))


async def test_what_comes_twice_is_done_once(world: World) -> None:
    ana, ben, _ = await seated(world, ana=GOVERNMENT, ben=PRIVATE, cleo=CIVIL)
    other = world.person("ben2")
    code = await code_of(ben)
    request = other.request(f"/member link {code} confirm:yes", id="twice")
    first = text_of(await world.sends(request))
    await world.restarts()
    assert text_of(await world.sends(request)) == first
    assert "are linked" in flat(first)
    assert await stored_accounts(world, "ben") == ["ben", "ben2"]
    unlink_request = ben.request("/member unlink ben2", id="gone")
    assert text_of(await world.sends(unlink_request)) == text_of(await world.sends(unlink_request))
    assert await stored_accounts(world, "ben") == ["ben"]
    assert await intact(ana)


async def stored_accounts(world: World, name: str) -> list[str]:
    def query(tx: UnitOfWork) -> list[str]:
        person_id = find_person_id(tx, account(name))
        assert person_id is not None
        return [linked.user for linked in stored.list_accounts(tx, person_id)]

    return await world.reads(query)


async def test_both_may_do_it_at_the_same_moment(world: World) -> None:
    _, ben, cleo = await seated(world, ana=GOVERNMENT, ben=PRIVATE, cleo="")
    bens, cleos = await code_of(ben), await code_of(cleo)
    responses = await asyncio.gather(
        world.sends(cleo.request(f"/member link {bens} confirm:yes")),
        world.sends(ben.request(f"/member link {cleos} confirm:yes")),
    )
    texts = [flat(text_of(response)) for response in responses]
    assert sum("are linked." in text for text in texts) == 1, texts
    first, second = await persons(world, "ben", "cleo")
    assert first == second is not None
    assert "private sector" in (await cleo.whispers("/member show")).text


async def test_both_may_do_it_at_two_instances_of_the_bot(postgres_url: str) -> None:
    """Each instance has its own writer, so only the database can serialise them."""
    here, there = World(postgres_url), World(postgres_url)
    await here.stage.open()
    await there.stage.open()
    _, ben = await seated(here, ana=GOVERNMENT, ben=PRIVATE)
    zoe = there.person("zoe")
    assert (await zoe.says('/group create "Water"', "#water")).ok
    zoes, bens = await code_of(zoe), await code_of(ben)
    responses = await asyncio.gather(
        here.sends(ben.request(f"/member link {zoes} confirm:yes")),
        there.sends(zoe.request(f"/member link {bens} confirm:yes")),
    )
    texts = [flat(text_of(response)) for response in responses]
    assert sum("are linked." in text for text in texts) == 1, texts
    first, second = await persons(here, "ben", "zoe")
    assert first == second is not None
    inbox = (await zoe.whispers("/me")).text
    assert "Tea" in inbox
    assert "Water" in inbox
    await here.stage.close()
    await there.stage.close()


async def test_there_may_be_three(world: World) -> None:
    ana, ben = await seated(world, ana=GOVERNMENT, ben=PRIVATE)
    two, three, four = world.people("ben2", "ben3", "ben4")
    assert (await links(ben, two)).ok
    third = await links(two, three)
    assert third.ok
    assert len(third.told("ben")) == len(third.told("ben2")) == 1, "its maker, and the first of all"
    assert (await four.whispers("/settings zone:Tokyo")).ok
    rejected = await two.whispers(f"/member link {await code_of(four)}")
    assert "one of several that are linked already" in flat(rejected.text)
    assert await stored_accounts(world, "ben3") == ["ben", "ben2", "ben3"]
    assert (await ana.says('/poll open "Open?"')).ok
    for actor in (ben, two, three):
        assert (await actor.says("/poll vote P-1 yes")).ok
    assert await cast(world, "P-1") == 1
    missing = await three.whispers("/member unlink carrier-pigeon")
    assert "console/local/ben2 and console/local/ben3" in flat(missing.text)
    assert (await two.whispers("/member unlink console:local/ben3")).ok
    assert await stored_accounts(world, "ben") == ["ben", "ben2"]
    assert "You are in no group yet." in (await three.whispers("/me")).text


# One membership, one ballot


async def test_two_seats_in_one_group_are_refused(world: World) -> None:
    ana, ben, zoe = await seated(world, ana=GOVERNMENT, ben=PRIVATE, zoe=CIVIL)
    rejected = await zoe.whispers(f"/member link {await code_of(ben)}")
    assert "Both accounts are members of Tea" in flat(rejected.text)
    assert (await zoe.says("/member leave")).ok
    assert (await links(ben, zoe)).ok
    assert "private sector" in (await zoe.whispers("/member show")).text
    assert (await ana.says("/member list")).text.count("zoe") == 0
    # The current membership counts, not the latest one. Rejoining reuses one of the two participant numbers.
    assert (await zoe.says("/member join civil society")).ok
    assert {name: membership.number for name, membership in (await seats_of(world)).items()} == {
        "ana": 1,
        "ben": 2,
    }
    await world.passes(hours=1)
    assert (await ben.says("/member leave")).ok
    assert (await zoe.says("/member join civil society")).ok
    assert {name: membership.number for name, membership in (await seats_of(world)).items()} == {
        "ana": 1,
        "zoe": 2,
    }
    assert await intact(ana)


async def test_whoever_is_on_a_roll_twice_waits_until_the_poll_is_over(world: World) -> None:
    ana, ben, zoe = await seated(world, ana=GOVERNMENT, ben=PRIVATE, zoe=CIVIL)
    assert (await ana.says('/poll open "Adopt?" closes:"in 2 days"')).ok
    assert (await ben.says("/poll vote P-1 yes")).ok
    assert (await zoe.says("/poll vote P-1 no")).ok
    assert (await zoe.says("/member leave")).ok
    rejected = await zoe.whispers(f"/member link {await code_of(ben)} confirm:yes")
    assert "Both accounts can vote on P-1 (Tea)" in flat(rejected.text)
    closed = await world.passes(days=2)
    assert closed.posts
    shown = (await ana.says("/poll show P-1")).text
    assert (await links(ben, zoe)).ok
    assert (await ana.says("/poll show P-1")).text == shown, "a result stays as it was"


async def test_in_a_closed_group_the_second_seat_ends_without_a_word(world: World) -> None:
    ana, ben, zoe = await seated(world, ana=GOVERNMENT, ben=PRIVATE, zoe=CIVIL)
    assert (await ana.says("/group close reason:Done sure:yes")).ok
    before = await entries(world)
    assert (await links(ben, zoe)).ok
    assert set(await seats_of(world)) == {"ana", "ben"}
    assert await entries(world) == before


# Linking evades no sanction and grants no privilege


async def test_a_removal_is_not_escaped(world: World) -> None:
    ana, ben, zoe, eve = await seated(world, ana=GOVERNMENT, ben=PRIVATE, zoe=CIVIL, eve=CIVIL)
    assert (await ana.says('/member remove @zoe "Spam"')).ok
    assert (await ben.says("/member leave")).ok
    assert (await links(ben, zoe)).ok
    back = await ben.says("/member join private sector")
    assert "asked to let you in" in back.text, "though this account left by itself"
    assert (await seats_of(world))["ben"].pending
    # An account that was removed and erased is linked to an unknown account.
    assert (await ana.says('/member remove @eve "Spam"')).ok
    assert (await eve.whispers("/privacy erase sure:yes")).ok
    fresh = world.person("fresh")
    assert (await links(fresh, eve)).ok
    assert (await fresh.says("/member join civil society")).ok
    assert (await seats_of(world))["fresh"].pending
    # An account is unlinked after a removal.
    other = world.person("other")
    assert (await ana.says("/member add @gus civil society")).ok
    assert (await links(world.person("gus"), other)).ok
    assert (await ana.says('/member remove @gus "Spam"')).ok
    assert (await other.whispers("/member unlink other")).ok
    assert (await other.says("/member join civil society")).ok
    assert (await seats_of(world))["other"].pending


async def test_undoing_gives_back_what_came_and_nothing_else(world: World) -> None:
    ana, ben, zoe = await seated(world, ana=GOVERNMENT, ben=PRIVATE, zoe=CIVIL)
    assert (await zoe.says('/group create "Water"', "#water")).ok
    assert (await zoe.says("/member leave")).ok
    assert (await links(ben, zoe)).ok
    assert (await ben.says('/poll open "Now?"', "#water")).ok, "the role came with the seat"
    rejected = await zoe.whispers("/member unlink ben")
    assert "Your first one stays" in flat(rejected.text)
    unlinked = await ben.whispers("/member unlink zoe")
    assert unlinked.ok, unlinked.text
    assert "went with it: Water" in flat(unlinked.text)
    first, second = await persons(world, "ben", "zoe")
    assert first != second
    assert "Water" not in (await ben.whispers("/me")).text
    inbox = (await zoe.whispers("/me")).text
    assert "Water" in inbox
    assert "Tea" not in inbox
    assert (await zoe.says("/poll vote P-1 yes", "#water")).ok
    assert not (await ben.says("/poll vote P-1 yes", "#water")).ok
    assert not (await ben.presses("Undo")).ok
    assert (await ben.whispers("/settings zone:Tokyo")).ok
    assert "Time zone: Tokyo" not in (await zoe.whispers("/settings")).text
    assert await intact(ana)


async def test_who_has_two_numbers_is_erased_under_both(world: World) -> None:
    ana, ben, zoe = await seated(world, ana=GOVERNMENT, ben=PRIVATE, zoe=CIVIL)
    assert (await zoe.says("/member leave")).ok
    assert (await links(ben, zoe)).ok
    erased = await zoe.whispers("/privacy erase sure:yes")
    assert erased.ok, erased.text
    assert await persons(world, "ben", "zoe") == [None, None]
    assert (await entries(world)).count("member.erased") == 2
    assert (await entries(world)).count("member.left") == 2
    assert "Convenor keeps nothing about you" in (await ben.whispers("/privacy")).text
    assert await intact(ana)


# Direct messages


def on_slack(line: str, id: str) -> Request:
    """Build a request from Ben's account on Slack, for which no adapter is running."""
    ben = AccountRef("slack", "T1", "U2")
    return Request(
        id=id,
        actor=ben,
        channel=ChannelRef.private(ben),
        source=RequestSource.LINE,
        line=line,
        known=PlatformInfo(name="Ben B."),
    )


async def test_private_messages_go_where_they_are_wanted(world: World) -> None:
    _ana, ben = await seated(world, ana=GOVERNMENT, ben=PRIVATE)
    issued = flat(text_of(await world.sends(on_slack("/member link", "1"))))
    code = issued.split("Your code: ")[1].split()[0]
    assert (await ben.whispers(f"/member link {code} confirm:yes")).ok
    # The account that issued the code is primary and names the person. The membership keeps its name.
    assert "ben" in await seats_of(world)
    here = await ben.whispers("/member link messages:yes")
    assert here.ok
    assert "Private messages go to the first" in flat((await ben.whispers("/member link")).text)
    # Unlinking that account sends direct messages back to the one that issued the code.
    assert (await ben.whispers("/member unlink console")).ok
    assert "Tea" in (await ben.whispers("/me")).text, "it took its seat along"
