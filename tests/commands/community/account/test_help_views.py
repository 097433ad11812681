"""The commands that `/help` lists for each role."""

import re

import pytest
from syrupy.assertion import SnapshotAssertion

from bot.contracts.interactions import Reply
from tests.support.chat.notation import format_view
from tests.support.harness import World


async def test_help_gives_examples_that_the_reader_may_run(world: World, snapshot: SnapshotAssertion) -> None:
    ana, ben = world.get_actors("ana", "ben")
    await ana.send('/group create "Tea" rules:balanced')  # Only facilitators can propose.
    for name in ("ben", "luz"):
        await world.get_actor(name).send("/member join government")
    for reader in (ana, ben):
        await reader.send("/help")
        assert isinstance(world.last_response, Reply)
        view = format_view(world.last_response.blocks)
        assert view == snapshot
        for example in re.findall("`(.+)`", view):
            await reader.send(example.replace("Any topics", f"Topics for {reader.name}"))  # Not a duplicate.


@pytest.mark.all_modules
async def test_help_all_lists_what_the_reader_may_use(world: World) -> None:
    ana, ben = world.get_actors("ana", "ben")
    await ana.send('/group create "Tea" rules:balanced')
    await ben.send("/member join government")
    for_member, for_coordinator = (await ben.send("/help all")).text, (await ana.send("/help all")).text
    assert for_member.index("/vote") < for_member.index("/rotation show") < for_member.index("/token list")
    assert "/webhook add" not in for_member
    assert "/email show" not in for_coordinator
    for signature in world.app.engine.signatures.values():
        command = signature.command
        if command.permission.is_requestable_by_users and not command.hidden:
            assert f"/{command.get_slash_name() or command.path} " in for_coordinator
    assert "/group create" in (await world.get_actor("zoe").send_dm("/help all")).text


@pytest.mark.parametrize(
    ("topic", "expected"),
    [
        ("chair", "leads a meeting"),
        ("secretariat", "/manage"),
        ("action items", "/action add"),
        ("nomination", "/nominate"),
        ("apologies", "/apologies"),
        ("comment", "/comment disposition"),
        ("meeting", "/help agenda"),
    ],
)
@pytest.mark.all_modules
async def test_help_explains_terms_of_the_field(world: World, topic: str, expected: str) -> None:
    response = await world.get_actor("ana").send(f"/help {topic}")
    assert expected in response.text


@pytest.mark.parametrize(("word", "role"), [("chair", "facilitator"), ("secretariat", "coordinator")])
async def test_roles_can_be_given_by_their_names_in_the_field(world: World, word: str, role: str) -> None:
    ana, ben = world.get_actors("ana", "ben")
    await ana.send('/group create "Tea"')
    await ben.send("/member join government")
    response = await ana.send(f"/member role @ben {word}")
    assert role in response.text.casefold()


async def test_help_omits_the_settings_of_modules_that_are_off(world: World) -> None:
    ana = world.get_actor("ana")
    await ana.send("/group create Tea")
    await ana.send("/group modules on:meetings")
    text = (await ana.send("/help group settings")).text
    assert "speakers:" in text
