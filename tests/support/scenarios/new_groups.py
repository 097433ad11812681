"""Minimal groups to start a test with, and queries for their memberships and audit log."""

from __future__ import annotations

from adapters.console.simulation import MAIN, where
from bot.models.members import GroupStatus, JoinPolicy
from storage import audit
from storage.groups import groups
from storage.members import memberships
from storage.members.memberships import Member
from storage.session import UnitOfWork
from tests.support.harness import Actor, World
from tests.support.snapshot import played_once


@played_once
async def tea(world: World) -> Actor:
    """Create the group "Tea WG" and return its coordinator Ana."""
    ana = world.person("ana")
    assert (await ana.says('/group create "Tea WG"')).ok
    return ana


@played_once
async def chartered(world: World, joining: JoinPolicy = JoinPolicy.APPROVED) -> Actor:
    """Create a group that is past its forming stage and has a given join policy. Return Ana."""
    ana = await tea(world)
    await formed(world)
    assert (await ana.says(f"/group set joining:{joining.value}")).ok
    return ana


async def formed(world: World) -> None:
    """End the forming stage of the group in `#main`, as if its first poll had closed."""

    def activate(tx: UnitOfWork) -> None:
        groups.get_row(tx, group_here(tx)).stage = GroupStatus.ACTIVE

    await world.app.store.write(activate)


def group_here(tx: UnitOfWork) -> int:
    """Return the id of the group in `#main`."""
    group = groups.find_by_channel(tx, str(where("ana", MAIN)))
    assert group is not None
    return group.id


async def seats_of(world: World) -> dict[str, Member]:
    """Return the current memberships of the group in `#main`, by name."""
    return await world.reads(
        lambda tx: {
            membership.name: membership for membership in memberships.list_current(tx, group_here(tx))
        }
    )


def record_of(tx: UnitOfWork) -> list[audit.AuditEntry]:
    """List the audit entries of the group in `#main`."""
    return list(audit.entries(tx, group_here(tx)))
