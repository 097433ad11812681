"""Guarantees that the dispatcher gives every command, tested with the sample feature on both databases."""

from __future__ import annotations

import asyncio
import logging
import re
from dataclasses import replace

import pytest

from bot.addresses import AccountRef
from bot.errors import ErrorCode
from bot.framework.payloads import KEY_MARK
from bot.models.interactions import Reply, Request, RequestSource
from bot.models.members import Role
from storage.groups import groups
from storage.session import UnitOfWork
from tests.support import sample_feature
from tests.support.harness import START, World, text_of
from tests.support.scenarios.liaisons import ASK, TEAM, family
from tests.support.scenarios.sample_group import house, kinds, open_house

pytestmark = [pytest.mark.postgres, pytest.mark.threads]


async def shelf(world: World) -> int:
    group = await house(world)
    return await world.reads(lambda tx: sample_feature.cups(tx, group))


# Idempotency


async def test_a_request_that_comes_again_is_done_once_and_answered_alike(tearoom: World) -> None:
    ana, _ = await open_house(tearoom)
    request = ana.request("/tea cup", id="the same")
    first = await tearoom.sends(request)
    assert await tearoom.sends(request) == first
    assert "C-1" in text_of(first)
    assert await shelf(tearoom) == 1


async def test_a_request_that_comes_again_after_a_restart_is_done_once(tearoom: World) -> None:
    ana, _ = await open_house(tearoom)
    request = ana.request("/tea cup", id="the same")
    first = await tearoom.sends(request)
    await tearoom.restarts()
    assert await tearoom.sends(request) == first
    await ana.says("/tea cup")
    assert await tearoom.sends(request) == first
    assert await shelf(tearoom) == 2


async def test_a_request_that_comes_many_times_at_once_is_done_once(tearoom: World) -> None:
    ana, ben = await open_house(tearoom)
    one, other = ana.request("/tea cup", id="one"), ben.request("/tea cup", id="other")
    replies = await asyncio.gather(*(tearoom.sends(request) for request in [one, other] * 10))
    assert await shelf(tearoom) == 2
    assert len({text_of(reply) for reply in replies[0::2]}) == 1
    assert len({text_of(reply) for reply in replies[1::2]}) == 1
    assert text_of(replies[0]) != text_of(replies[1])


async def test_an_answer_is_kept_for_a_week(tearoom: World) -> None:
    ana, _ = await open_house(tearoom)
    request = ana.request("/tea cup", id="the same")
    await tearoom.sends(request)
    await tearoom.passes(days=6, hours=23)
    await tearoom.app.jobs.purge_expired(tearoom.now)
    await tearoom.sends(request)
    assert await shelf(tearoom) == 1


async def test_a_refusal_changes_nothing_and_may_be_mended(tearoom: World) -> None:
    ana, ben = await open_house(tearoom)
    request = ben.request("/tea drink C-1", id="the same")
    refused = await tearoom.sends(request)
    assert isinstance(refused, Reply)
    assert refused.why is ErrorCode.NOT_FOUND
    await ana.says("/tea cup")
    assert text_of(await tearoom.sends(request)) == "Drunk: C-1"


# Permissions


def may(least: Role) -> list[Role]:
    return [role for role in Role if role.rank >= least.rank]


async def test_rights_by_role(tearoom: World) -> None:
    await tearoom.person("ana").says("/tea house Ceylon")
    for role in Role:
        await tearoom.person(f"one{role}").says(f"/tea sit {role}")
        await tearoom.person(f"waiting{role}").says(f"/tea sit {role} pending:yes")
    for path, roles in (
        ("tea hello", list(Role)),
        ("tea watch", list(Role)),
        ("tea sip", may(Role.MEMBER)),
        ("tea pour", may(Role.FACILITATOR)),
        ("tea shut", may(Role.COORDINATOR)),
    ):
        for role in Role:
            result = await tearoom.person(f"one{role}").says(f"/{path}")
            assert result.ok == (role in roles), (path, role, result.text)
            assert result.why == (None if role in roles else ErrorCode.NOT_ALLOWED), (path, role)
            result = await tearoom.person(f"waiting{role}").says(f"/{path}")
            assert result.ok == (path == "tea hello"), (path, role, result.text)
        stranger = await tearoom.person("zoe").says(f"/{path}")
        assert stranger.ok == (path == "tea hello"), path
        if not stranger.ok:
            assert stranger.text == "Only members can do this.", path


async def test_what_was_not_allowed_is_not_on_the_record(tearoom: World) -> None:
    _, ben = await open_house(tearoom)
    assert not (await ben.says("/tea shut")).ok
    assert await kinds(tearoom) == ["tea.founded", "tea.seated"]


async def test_a_seat_that_waits_is_told_so(tearoom: World) -> None:
    await open_house(tearoom)
    zoe = tearoom.person("zoe")
    await zoe.says("/tea sit coordinator pending:yes")
    assert "has not let you in yet" in (await zoe.says("/tea sip")).text


async def test_a_channel_without_a_group_says_what_to_do(tearoom: World) -> None:
    ana, _ = await open_house(tearoom)
    result = await ana.says("/tea sip", "#elsewhere")
    assert result.why is ErrorCode.NOT_FOUND
    assert result.text == "No group meets in this channel."
    result = await tearoom.person("zoe").whispers("/tea sip")
    assert result.why is ErrorCode.NOT_FOUND
    assert "You are in no group yet." in result.text


async def test_in_private_a_command_means_the_only_group(tearoom: World) -> None:
    ana, ben = await open_house(tearoom)
    assert (await ben.whispers("/tea sip")).ok
    await ana.says("/tea house Assam", "#assam")
    await ben.says("/tea sit member", "#assam")
    result = await ben.whispers("/tea sip")
    assert result.why is ErrorCode.NOT_FOUND
    assert result.text == "Which group do you mean?\n[1] Assam  [2] Ceylon"
    assert (await ben.whispers("/tea sip group:assam")).ok
    assert (await kinds(tearoom, "assam"))[-1] == "tea.sip"


async def test_a_group_is_named_from_anywhere_by_those_who_sit_in_it(tearoom: World) -> None:
    _, ben = await open_house(tearoom)
    zoe = tearoom.person("zoe")
    await zoe.says("/tea house Assam", "#assam")
    assert (await ben.says("/tea sip group:CEYLON", "#assam")).ok
    result = await ben.says("/tea sip group:Assam")
    assert result.why is ErrorCode.NOT_FOUND
    assert "Assam" in result.text
    assert await kinds(tearoom, "assam") == ["tea.founded"]


# Buttons


async def press(world: World, name: str, path: str, **given: str) -> Reply:
    """Send a button click for any path and arguments, whether or not such a button exists."""
    actor = AccountRef("console", "local", name)
    channel = sample_feature.channel("@" + name)
    request = Request(
        world.stage.callers.next_id(), actor, channel, RequestSource.PRESS, path=path, given=given
    )
    reply = await world.sends(request)
    assert isinstance(reply, Reply), text_of(reply)
    return reply


async def test_a_button_acts_on_what_it_was_made_for(tearoom: World) -> None:
    ana, _ = await open_house(tearoom)
    await ana.says("/tea cup")
    await ana.says("/tea cup")
    result = await ana.presses("Drink", on="C-1")
    assert result.text == "Drunk: C-1"


async def test_a_button_of_another_group_cannot_reach_this_one(tearoom: World) -> None:
    ana, _ = await open_house(tearoom)
    await ana.says("/tea cup")
    ceylon = await house(tearoom)
    zoe = tearoom.person("zoe")
    await zoe.says("/tea house Assam", "#assam")
    assam = await house(tearoom, "assam")
    # Zoe names the other group's cup: first in her own group, then in the group she is not a member of.
    forged = await press(tearoom, "zoe", "tea drink", group=str(assam), cup=sample_feature.Cup(ceylon, 1).key)
    assert forged.why is ErrorCode.NOT_FOUND
    forged = await press(
        tearoom, "zoe", "tea drink", group=str(ceylon), cup=sample_feature.Cup(ceylon, 1).key
    )
    assert forged.why is ErrorCode.NOT_FOUND
    # The error is the same as for an entity that does not exist.
    missing = await press(tearoom, "zoe", "tea drink", group=str(assam), cup=sample_feature.Cup(assam, 1).key)
    assert missing.why is ErrorCode.NOT_FOUND


async def test_a_forged_button_shows_nothing_of_a_group_that_cannot_be_seen_from_there(
    tearoom: World,
) -> None:
    await open_house(tearoom)
    ceylon = await house(tearoom)
    # Unless the group is public, only its members and people in its channel can see it.
    assert (await press(tearoom, "ben", "tea hello", group=str(ceylon))).accepted
    assert (await tearoom.person("zoe").says("/tea hello")).ok
    assert (await press(tearoom, "zoe", "tea hello", group=str(ceylon))).why is ErrorCode.NOT_FOUND
    assert (
        await press(tearoom, "zoe", "tea sit", group=str(ceylon), role="coordinator")
    ).why is ErrorCode.NOT_FOUND

    def publish(tx: UnitOfWork) -> None:
        groups.get_row(tx, ceylon).public_from = START

    await tearoom.app.store.write(publish)
    assert (await press(tearoom, "zoe", "tea hello", group=str(ceylon))).accepted


async def test_a_forged_group_is_no_group(tearoom: World) -> None:
    # Ben is in only one group, so a private command without a group would default to it.
    await open_house(tearoom)
    for group in ("99", "99999999999999999999", "-1", "0", "one", "1 ", "²", KEY_MARK + "1"):
        forged = await press(tearoom, "ben", "tea sip", group=group)
        assert forged.why in (ErrorCode.NOT_FOUND, ErrorCode.MALFORMED), (group, text_of(forged))


async def test_a_forged_path_is_refused(tearoom: World) -> None:
    await open_house(tearoom)
    for path in ("tea whistle", "tea nothing", "", "edit", "TEA SIP"):
        forged = await press(tearoom, "ben", path, cup=sample_feature.Cup(1, 1).key, draft="x")
        assert forged.why in (ErrorCode.UNKNOWN_COMMAND, ErrorCode.NOT_FOUND), path


# Errors


async def test_a_refusal_after_a_write_takes_the_write_back(tearoom: World) -> None:
    _, ben = await open_house(tearoom)
    result = await ben.says("/tea spill how:late-refuse")
    assert (result.ok, result.why, result.text) == (False, ErrorCode.CONFLICT, "Mind the carpet.")
    assert await shelf(tearoom) == 0
    assert await kinds(tearoom) == ["tea.founded", "tea.seated"]


@pytest.mark.parametrize("how", ["fault", "late-fault"])
@pytest.mark.logs_errors("fault")
async def test_a_fault_of_ours_has_a_reference_and_changes_nothing(
    tearoom: World, caplog: pytest.LogCaptureFixture, how: str
) -> None:
    _, ben = await open_house(tearoom)
    request = ben.request(f"/tea spill how:{how}", id="the same")
    with caplog.at_level(logging.ERROR):
        reply = await tearoom.sends(request)
    assert isinstance(reply, Reply)
    assert reply.why is ErrorCode.FAULT
    reference = re.search(r"Reference: (\w+)", text_of(reply))
    assert reference is not None
    (logged,) = [entry for entry in caplog.records if reference[1] in entry.getMessage()]
    assert logged.exc_info is not None
    assert "the handle came off" in caplog.text
    assert "Traceback" in caplog.text
    assert await shelf(tearoom) == 0
    assert await kinds(tearoom) == ["tea.founded", "tea.seated"]
    # The error reply is not stored, so the same request id can be retried.
    assert isinstance(again := await tearoom.sends(replace(request, line="/tea cup")), Reply)
    assert again.accepted


async def test_one_that_fails_costs_the_others_nothing(tearoom: World) -> None:
    _ana, ben = await open_house(tearoom)
    lines = [
        "/tea cup",
        "/tea spill late-fault",
        "/tea cup",
        "/tea spill how:late-refuse",
        "/tea spill refuse",
    ] * 6
    replies = await asyncio.gather(*(tearoom.sends(ben.request(line)) for line in lines))
    cups = [text_of(reply) for reply, line in zip(replies, lines, strict=True) if line == "/tea cup"]
    assert len(set(cups)) == 12
    assert await shelf(tearoom) == 12
    assert (await kinds(tearoom)).count("tea.cup") == 12
    assert "tea.spilt" not in await kinds(tearoom)


@pytest.mark.logs_errors("reader_unknown", "store_unavailable", "suggest_failed")
async def test_when_the_store_is_gone_the_person_is_told_to_try_again(
    tearoom: World, caplog: pytest.LogCaptureFixture
) -> None:
    _, ben = await open_house(tearoom)
    tearoom.app.store.close()
    for line in ("/tea cup", "/tea hello", "/tea brew", "/tea cup “open", "/nothing"):
        reply = await tearoom.sends(ben.request(line))
        assert isinstance(reply, Reply)
        assert reply.why in (ErrorCode.BUSY, ErrorCode.MALFORMED, ErrorCode.UNKNOWN_COMMAND)
    assert await ben.wonders("tea drink", "cup") == []


async def test_who_is_nobody_yet_is_no_row(tearoom: World) -> None:
    await open_house(tearoom)
    before = await tearoom.reads(people_known)
    await tearoom.person("zoe").says("/tea hello")
    await tearoom.person("zoe").says("/tea sip")
    assert await tearoom.reads(people_known) == before


def people_known(tx: UnitOfWork) -> list[str]:
    import sqlalchemy as sa

    from storage.groups.tables import PERSON

    return list(tx.scalars(sa.select(PERSON.c.name).order_by(PERSON.c.name)))


# Echoed input


async def test_what_was_typed_is_kept(tearoom: World) -> None:
    _, ben = await open_house(tearoom)
    result = await ben.says("/tea brew 9 A title that took long to think of")
    assert result.why is ErrorCode.MALFORMED
    assert "from 1 to 5" in result.text
    result = await ben.presses("Edit")
    assert result.why is ErrorCode.INCOMPLETE
    assert "A title that took long to think of" in result.text


async def test_control_characters_never_come_back(tearoom: World) -> None:
    _, ben = await open_house(tearoom)
    for line in ('/tea cup "\x1b[31mred"', "/tea\x1b]0;x\x07", "/tea cup “\x9b", "/tea cup \ud800"):
        result = await ben.says(line)
        assert not result.ok
        assert not set(result.text) & set("\x1b\x07\x9b\ud800")
    assert await shelf(tearoom) == 0


async def test_the_mark_of_a_key_cannot_be_typed(tearoom: World) -> None:
    ana, _ = await open_house(tearoom)
    await ana.says("/tea cup")
    marked = KEY_MARK + sample_feature.Cup(await house(tearoom), 1).key
    for line in (f'/tea drink "{marked}"', f"/tea drink {marked}"):
        result = await ana.says(line)
        assert result.why is ErrorCode.MALFORMED
        assert "control characters" in result.text
    assert "tea.drunk" not in await kinds(tearoom)


async def test_two_groups_press_at_once_and_one_of_them_wins(world: World) -> None:
    ana, _, dan, _ = await family(world)
    await ana.says(ASK)
    replies = await asyncio.gather(
        world.sends(ana.request("/request withdraw Q-1")),
        world.sends(dan.request("/request decline Q-1", TEAM)),
    )
    assert sum(isinstance(reply, Reply) and reply.accepted for reply in replies) == 1
    assert (await ana.says("/request Q-1")).text == (await dan.says("/request Q-1", TEAM)).text
