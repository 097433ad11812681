"""Guarantees that the dispatcher gives every command, tested with the sample feature on both databases."""

import asyncio
import logging
import re
from dataclasses import replace

import pytest
from sqlmodel import col

from bot.addresses import AccountRef
from bot.contracts.interactions import Reply, Request, RequestSource
from bot.domain.members import Role
from bot.errors import ErrorCode
from bot.framework.payloads import ENTITY_KEY_PREFIX
from storage.groups import groups
from storage.groups.tables import Person
from storage.session import UnitOfWork
from tests.support.harness import START, Actor, Expectation, World, format_response
from tests.support.samples import sample_feature
from tests.support.scenarios.liaisons import LIAISON_REQUEST_LINE, TEAM, approve_subgroup
from tests.support.scenarios.sample_group import get_sample_group_id, list_sample_audit_kinds

pytestmark = pytest.mark.threads


async def count_cups(world: World) -> int:
    group = await get_sample_group_id(world)
    return await world.read_db(lambda tx: sample_feature.count_cups(tx, group))


# Idempotency


async def test_duplicate_request_runs_once_and_gets_the_same_reply(
    sample_world: World, sample_group: list[Actor]
) -> None:
    ana, _ = sample_group
    request = ana.make_request("/tea cup", id="the same")
    first = await sample_world.dispatch(request)
    assert await sample_world.dispatch(request) == first
    assert "C-1" in format_response(first)
    assert await count_cups(sample_world) == 1


@pytest.mark.postgres
async def test_duplicate_request_after_a_restart_runs_once(sample_world: World, sample_group: list[Actor]) -> None:
    ana, _ = sample_group
    request = ana.make_request("/tea cup", id="the same")
    first = await sample_world.dispatch(request)
    await sample_world.restart()
    assert await sample_world.dispatch(request) == first
    await ana.send("/tea cup")
    assert await sample_world.dispatch(request) == first
    assert await count_cups(sample_world) == 2


@pytest.mark.postgres
async def test_concurrent_duplicate_requests_run_once(sample_world: World, sample_group: list[Actor]) -> None:
    ana, ben = sample_group
    one, other = ana.make_request("/tea cup", id="one"), ben.make_request("/tea cup", id="other")
    replies = await asyncio.gather(*(sample_world.dispatch(request) for request in [one, other] * 10))
    assert await count_cups(sample_world) == 2
    assert len({format_response(reply) for reply in replies[0::2]}) == 1
    assert len({format_response(reply) for reply in replies[1::2]}) == 1
    assert format_response(replies[0]) != format_response(replies[1])


async def test_reply_is_stored_for_a_week(sample_world: World, sample_group: list[Actor]) -> None:
    ana, _ = sample_group
    request = ana.make_request("/tea cup", id="the same")
    await sample_world.dispatch(request, expect="success")
    await sample_world.advance(days=6, hours=23)
    await sample_world.app.job_queue.purge_expired(sample_world.now)
    await sample_world.dispatch(request, expect="success")
    assert await count_cups(sample_world) == 1


async def test_rejected_request_can_be_retried_with_the_same_id(sample_world: World, sample_group: list[Actor]) -> None:
    ana, ben = sample_group
    request = ben.make_request("/tea drink C-1", id="the same")
    refused = await sample_world.dispatch(request)
    assert isinstance(refused, Reply)
    assert refused.error_code is ErrorCode.NOT_FOUND
    await ana.send("/tea cup")
    assert format_response(await sample_world.dispatch(request)) == "Drunk: C-1"


# Permissions


def list_roles_from(min_role: Role) -> list[Role]:
    return [role for role in Role if role.rank >= min_role.rank]


async def test_permissions_follow_the_role(sample_world: World) -> None:
    await sample_world.get_actor("ana").send("/tea house Ceylon")
    for role in Role:
        await sample_world.get_actor(f"one{role}").send(f"/tea sit {role}")
        await sample_world.get_actor(f"waiting{role}").send(f"/tea sit {role} pending:yes")
    for path, roles in (
        ("tea hello", list(Role)),
        ("tea watch", list(Role)),
        ("tea sip", list_roles_from(Role.MEMBER)),
        ("tea pour", list_roles_from(Role.FACILITATOR)),
        ("tea shut", list_roles_from(Role.COORDINATOR)),
    ):
        for_outsiders: Expectation = "success" if path == "tea hello" else "refusal"
        for role in Role:
            member = sample_world.get_actor(f"one{role}")
            result = await member.send(f"/{path}", expect="success" if role in roles else "refusal")
            assert result.error_code == (None if role in roles else ErrorCode.NOT_ALLOWED), (path, role)
            await sample_world.get_actor(f"waiting{role}").send(f"/{path}", expect=for_outsiders)
        stranger = await sample_world.get_actor("zoe").send(f"/{path}", expect=for_outsiders)
        if not stranger.ok:
            assert stranger.text == "Only members can do this.", path


async def test_forbidden_command_is_not_audited(sample_world: World, sample_group: list[Actor]) -> None:
    _, ben = sample_group
    await ben.send("/tea shut", expect="refusal")
    assert await list_sample_audit_kinds(sample_world) == ["tea.founded", "tea.seated"]


@pytest.mark.usefixtures("sample_group")
async def test_pending_member_is_told_that_approval_is_needed(sample_world: World) -> None:
    zoe = sample_world.get_actor("zoe")
    await zoe.send("/tea sit coordinator pending:yes")
    assert (
        "Your membership has not yet been approved by a coordinator"
        in (await zoe.send("/tea sip", expect="refusal")).text
    )


async def test_command_without_a_group_explains_the_problem(sample_world: World, sample_group: list[Actor]) -> None:
    ana, _ = sample_group
    result = await ana.send("/tea sip", "#elsewhere", expect="refusal")
    assert result.error_code is ErrorCode.NOT_FOUND
    assert result.text == "This channel is not linked to a group."
    result = await sample_world.get_actor("zoe").send_dm("/tea sip", expect="refusal")
    assert result.error_code is ErrorCode.NOT_FOUND
    assert "You are not a member of any group yet." in result.text


async def test_private_command_defaults_to_the_only_group(sample_world: World, sample_group: list[Actor]) -> None:
    ana, ben = sample_group
    await ben.send_dm("/tea sip")
    await ana.send("/tea house Assam", "#assam")
    await ben.send("/tea sit member", "#assam")
    result = await ben.send_dm("/tea sip", expect="refusal")
    assert result.error_code is ErrorCode.NOT_FOUND
    assert result.text == "Which group do you mean?\n[1] Assam  [2] Ceylon"
    await ben.send_dm("/tea sip group:assam")
    assert (await list_sample_audit_kinds(sample_world, "assam"))[-1] == "tea.sip"


async def test_member_can_name_their_group_from_any_channel(sample_world: World, sample_group: list[Actor]) -> None:
    _, ben = sample_group
    zoe = sample_world.get_actor("zoe")
    await zoe.send("/tea house Assam", "#assam")
    await ben.send("/tea sip group:CEYLON", "#assam")
    result = await ben.send("/tea sip group:Assam", expect="refusal")
    assert result.error_code is ErrorCode.NOT_FOUND
    assert "Assam" in result.text
    assert await list_sample_audit_kinds(sample_world, "assam") == ["tea.founded"]


# Buttons


async def click_forged_button(world: World, name: str, path: str, **given: str) -> Reply:
    """Send a button click for any path and arguments, whether or not such a button exists."""
    actor = AccountRef("console", "local", name)
    channel = sample_feature.make_channel("@" + name)
    request = Request(
        world.simulation.users.make_request_id(),
        actor,
        channel,
        RequestSource.CLICK,
        path=path,
        arguments=given,
    )
    reply = await world.dispatch(request)
    assert isinstance(reply, Reply), format_response(reply)
    return reply


async def test_button_acts_on_its_own_entity(sample_group: list[Actor]) -> None:
    ana, _ = sample_group
    await ana.send("/tea cup")
    await ana.send("/tea cup")
    result = await ana.click("Drink", on="C-1")
    assert result.text == "Drunk: C-1"


async def test_forged_button_cannot_reach_another_group(sample_world: World, sample_group: list[Actor]) -> None:
    ana, _ = sample_group
    await ana.send("/tea cup")
    ceylon = await get_sample_group_id(sample_world)
    zoe = sample_world.get_actor("zoe")
    await zoe.send("/tea house Assam", "#assam")
    assam = await get_sample_group_id(sample_world, "assam")
    # Zoe names the other group's cup: first in her own group, then in the group she is not a member of.
    forged = await click_forged_button(
        sample_world, "zoe", "tea drink", group=str(assam), cup=sample_feature.Cup(ceylon, 1).key
    )
    assert forged.error_code is ErrorCode.NOT_FOUND
    forged = await click_forged_button(
        sample_world, "zoe", "tea drink", group=str(ceylon), cup=sample_feature.Cup(ceylon, 1).key
    )
    assert forged.error_code is ErrorCode.NOT_FOUND
    # The error is the same as for an entity that does not exist.
    missing = await click_forged_button(
        sample_world, "zoe", "tea drink", group=str(assam), cup=sample_feature.Cup(assam, 1).key
    )
    assert missing.error_code is ErrorCode.NOT_FOUND


@pytest.mark.usefixtures("sample_group")
async def test_forged_button_cannot_reveal_a_private_group(
    sample_world: World,
) -> None:
    ceylon = await get_sample_group_id(sample_world)
    # Unless the group is public, only its members and people in its channel can see it.
    assert (await click_forged_button(sample_world, "ben", "tea hello", group=str(ceylon))).is_successful
    await sample_world.get_actor("zoe").send("/tea hello")
    assert (
        await click_forged_button(sample_world, "zoe", "tea hello", group=str(ceylon))
    ).error_code is ErrorCode.NOT_FOUND
    assert (
        await click_forged_button(sample_world, "zoe", "tea sit", group=str(ceylon), role="coordinator")
    ).error_code is ErrorCode.NOT_FOUND

    def publish(tx: UnitOfWork) -> None:
        groups.get_group_row(tx, ceylon).public_from = START

    await sample_world.app.store.write(publish)
    assert (await click_forged_button(sample_world, "zoe", "tea hello", group=str(ceylon))).is_successful


@pytest.mark.usefixtures("sample_group")
async def test_forged_group_id_is_rejected(sample_world: World) -> None:
    # Ben is in only one group, so a private command without a group would default to it.
    for group in ("99", "99999999999999999999", "-1", "0", "one", "1 ", "²", ENTITY_KEY_PREFIX + "1"):
        forged = await click_forged_button(sample_world, "ben", "tea sip", group=group)
        assert forged.error_code in (ErrorCode.NOT_FOUND, ErrorCode.MALFORMED), (
            group,
            format_response(forged),
        )


@pytest.mark.usefixtures("sample_group")
async def test_forged_path_is_rejected(sample_world: World) -> None:
    for path in ("tea whistle", "tea nothing", "", "edit", "TEA SIP"):
        forged = await click_forged_button(sample_world, "ben", path, cup=sample_feature.Cup(1, 1).key, draft="x")
        assert forged.error_code in (ErrorCode.UNKNOWN_COMMAND, ErrorCode.NOT_FOUND), path


# Errors


async def test_command_error_rolls_back_earlier_writes(sample_world: World, sample_group: list[Actor]) -> None:
    _, ben = sample_group
    result = await ben.send("/tea spill how:late-refuse", expect="refusal")
    assert (result.ok, result.error_code, result.text) == (False, ErrorCode.CONFLICT, "Mind the carpet.")
    assert await count_cups(sample_world) == 0
    assert await list_sample_audit_kinds(sample_world) == ["tea.founded", "tea.seated"]


@pytest.mark.parametrize("how", ["fault", "late-fault"])
@pytest.mark.logs_errors("fault")
async def test_internal_error_is_logged_with_a_reference_and_rolled_back(
    sample_world: World, sample_group: list[Actor], caplog: pytest.LogCaptureFixture, how: str
) -> None:
    _, ben = sample_group
    request = ben.make_request(f"/tea spill how:{how}", id="the same")
    with caplog.at_level(logging.ERROR):
        reply = await sample_world.dispatch(request)
    assert isinstance(reply, Reply)
    assert reply.error_code is ErrorCode.INTERNAL_ERROR
    reference = re.search(r"Reference: (\w+)", format_response(reply))
    assert reference is not None
    (logged,) = [entry for entry in caplog.records if reference[1] in entry.getMessage()]
    assert logged.exc_info is not None
    assert "the handle came off" in caplog.text
    assert "Traceback" in caplog.text
    assert await count_cups(sample_world) == 0
    assert await list_sample_audit_kinds(sample_world) == ["tea.founded", "tea.seated"]
    # The error reply is not stored, so the same request id can be retried.
    assert isinstance(again := await sample_world.dispatch(replace(request, line="/tea cup")), Reply)
    assert again.is_successful


async def test_failing_command_does_not_affect_concurrent_ones(sample_world: World, sample_group: list[Actor]) -> None:
    _ana, ben = sample_group
    lines = [
        "/tea cup",
        "/tea spill late-fault",
        "/tea cup",
        "/tea spill how:late-refuse",
        "/tea spill refuse",
    ] * 6
    replies = await asyncio.gather(*(sample_world.dispatch(ben.make_request(line)) for line in lines))
    cups = [format_response(reply) for reply, line in zip(replies, lines, strict=True) if line == "/tea cup"]
    assert len(set(cups)) == 12
    assert await count_cups(sample_world) == 12
    assert (await list_sample_audit_kinds(sample_world)).count("tea.cup") == 12
    assert "tea.spilt" not in await list_sample_audit_kinds(sample_world)


@pytest.mark.logs_errors("locale_lookup_failed", "store_unavailable", "suggest_failed")
async def test_unavailable_store_produces_an_error_reply(
    sample_world: World, sample_group: list[Actor], caplog: pytest.LogCaptureFixture
) -> None:
    _, ben = sample_group
    sample_world.app.store.close()
    for line in ("/tea cup", "/tea hello", "/tea brew", "/tea cup “open", "/nothing"):
        reply = await sample_world.dispatch(ben.make_request(line))
        assert isinstance(reply, Reply)
        assert reply.error_code in (ErrorCode.BUSY, ErrorCode.MALFORMED, ErrorCode.UNKNOWN_COMMAND)
    assert await ben.autocomplete("tea drink", "cup") == []


@pytest.mark.usefixtures("sample_group")
async def test_unknown_user_is_not_stored(sample_world: World) -> None:
    before = await sample_world.read_db(list_person_names)
    await sample_world.get_actor("zoe").send("/tea hello")
    await sample_world.get_actor("zoe").send("/tea sip", expect="refusal")
    assert await sample_world.read_db(list_person_names) == before


def list_person_names(tx: UnitOfWork) -> list[str]:
    import sqlalchemy as sa

    return list(tx.scalars(sa.select(col(Person.name)).order_by(col(Person.name))))


# Echoed input


async def test_invalid_input_is_kept_for_editing(sample_group: list[Actor]) -> None:
    _, ben = sample_group
    result = await ben.send("/tea brew 9 A title that took long to think of", expect="refusal")
    assert result.error_code is ErrorCode.MALFORMED
    assert "from 1 to 5" in result.text
    result = await ben.click("Edit", expect="refusal")
    assert result.error_code is ErrorCode.INCOMPLETE
    assert "A title that took long to think of" in result.text


async def test_control_characters_are_never_echoed(sample_world: World, sample_group: list[Actor]) -> None:
    _, ben = sample_group
    for line in ('/tea cup "\x1b[31mred"', "/tea\x1b]0;x\x07", "/tea cup “\x9b", "/tea cup \ud800"):
        result = await ben.send(line, expect="refusal")
        assert not set(result.text) & set("\x1b\x07\x9b\ud800")
    assert await count_cups(sample_world) == 0


async def test_key_marker_cannot_be_typed(sample_world: World, sample_group: list[Actor]) -> None:
    ana, _ = sample_group
    await ana.send("/tea cup")
    marked = ENTITY_KEY_PREFIX + sample_feature.Cup(await get_sample_group_id(sample_world), 1).key
    for line in (f'/tea drink "{marked}"', f"/tea drink {marked}"):
        result = await ana.send(line, expect="refusal")
        assert result.error_code is ErrorCode.MALFORMED
        assert "control characters" in result.text
    assert "tea.drunk" not in await list_sample_audit_kinds(sample_world)


async def test_only_one_of_two_conflicting_requests_from_two_groups_succeeds(world: World) -> None:
    ana, _, dan, _ = await approve_subgroup(world)
    await ana.send(LIAISON_REQUEST_LINE)
    replies = await asyncio.gather(
        world.dispatch(ana.make_request("/liaison withdraw Q-1")),
        world.dispatch(dan.make_request("/liaison decline Q-1", TEAM)),
    )
    assert sum(isinstance(reply, Reply) and reply.is_successful for reply in replies) == 1
    assert (await ana.send("/liaison Q-1")).text == (await dan.send("/liaison Q-1", TEAM)).text
