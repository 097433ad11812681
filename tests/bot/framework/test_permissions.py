"""The permission of every command, checked for every kind of user."""

from __future__ import annotations

from dataclasses import replace

import pytest

from bot.errors import CommandError, ErrorCode
from bot.framework.commands import Command, Permission, Scope
from bot.framework.context import CommandContext
from bot.framework.permissions import require_permission
from bot.framework.signature import get_signature
from bot.models.interactions import Request
from storage.session import UnitOfWork
from tests.support.harness import World

FREE = {Permission.ANYONE}
SEATED = FREE | {Permission.OBSERVER}
VOTING = SEATED | {Permission.MEMBER}
FACILITATING = VOTING | {Permission.FACILITATOR}
COORDINATING = FACILITATING | {Permission.COORDINATOR}
MEMBERS_ASK = {"poll open", "call", "meeting open"}
"""Commands that members may also use while the group lets them open polls and schedule meetings."""


ADMINISTERS = {"manage", "group home", "member role", "member list", "member show"}
"""Commands that a workspace administrator needs to free a channel or appoint a coordinator."""


@pytest.mark.parametrize(
    ("name", "membership", "permissions"),
    [
        ("stranger", "", FREE),
        ("observer", "role:observer", SEATED),
        ("member", "civil society", VOTING),
        ("facilitator", "civil society role:facilitator", FACILITATING),
        ("coordinator", "civil society role:coordinator", COORDINATING),
        ("clerk", "role:facilitator vote:no", FACILITATING),
        ("secretary", "role:coordinator vote:no", COORDINATING),
    ],
)
async def test_each_command_is_for_whom_it_says(
    world: World, name: str, membership: str, permissions: set[Permission]
) -> None:
    ana, user = world.people("ana", name)
    assert (await ana.says('/group create "Tea"')).ok
    if membership:
        result = await ana.says(f"/member add @{name} {membership}")
        assert result.ok, result.text
    permitted, declared = await allowed(world, user.request("/help"), permissions)
    by_policy = MEMBERS_ASK if Permission.MEMBER in permissions else set()
    resigns = {"member role"} if Permission.FACILITATOR in permissions else set()
    assert permitted == declared | by_policy | resigns


async def allowed(world: World, asked: Request, permissions: set[Permission]) -> tuple[set[str], set[str]]:
    """Return the commands that the caller may use, and those declared for `permissions`."""

    def read(tx: UnitOfWork) -> tuple[set[str], set[str]]:
        ctx = world.app.engine.make_context(tx, asked, {})
        commands = [handler.command for handler in ctx.registry.commands.values()]
        return (
            {command.path for command in commands if _lets(ctx, command)},
            {command.path for command in commands if _declared(command, permissions)},
        )

    return await world.reads(read)


def _declared(command: type[Command], permissions: set[Permission]) -> bool:
    return command.permission in permissions or (
        command.scope not in (Scope.GROUP, Scope.OWN) and command.permission.of_people
    )


def _lets(ctx: CommandContext[UnitOfWork], command: type[Command]) -> bool:
    try:
        require_permission(ctx, get_signature(command), {})
    except CommandError:
        return False
    return True


async def test_who_waits_to_be_let_in_may_do_what_anybody_may(world: World) -> None:
    ana, eve = world.people("ana", "eve")
    assert (await ana.says('/group create "Tea"')).ok
    assert (await ana.says("/group set joining:approved")).ok
    assert "asked to let you in" in (await eve.says("/join civil society")).text
    permitted, declared = await allowed(world, eve.request("/help"), FREE)
    assert permitted == declared
    await ana.says('/poll "Tea?"')
    assert (await eve.says('/object P-1 "Too hot" kind:concern')).ok, "as everybody who reads it"
    for line in ("/member list", "/vote P-1 yes", '/object P-1 "Too hot"'):
        assert (await eve.says(line)).text.startswith("A coordinator has not let you in yet."), line
    assert (await eve.says("/join")).text.startswith("You wait to be let in to Tea.")
    assert (await eve.says("/join none")).text.startswith("You have left Tea.")
    assert "Only members can do this." in (await eve.says("/member list")).text


async def test_an_administrator_frees_a_channel_and_appoints_a_coordinator(world: World) -> None:
    ana, boss = world.people("ana", "boss")
    assert (await ana.says('/group create "Tea"')).ok
    request = boss.request("/help")
    request = replace(request, known=replace(request.known, administrator=True))
    permitted, declared = await allowed(world, request, FREE)
    assert permitted == declared | ADMINISTERS


async def test_staff_facilitate_and_coordinate_without_a_vote(world: World) -> None:
    """Staff are not on the voter roll, in the quorum or in rotations."""
    sec, ana, ben = world.people("sec", "ana", "ben")
    assert (await sec.says('/group create "Tea"')).ok
    assert (await sec.says("/member role @sec coordinator vote:no")).ok
    for member in (ana, ben):
        assert (await member.says("/member join civil society")).ok
    turns = await sec.says('/rota create "facilitator" "every monday"')
    assert turns.text.startswith("Started: ")
    assert "sec" not in turns.text
    assert "2 people can vote" in (await sec.says('/poll "Tea?"')).text
    refused = await sec.presses("Yes")
    assert refused.text == "You have no vote in this group. You can add a comment.\n[1] Add a comment"
    assert (await sec.presses("Add a comment")).why is ErrorCode.INCOMPLETE
