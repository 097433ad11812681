"""Groups to begin a story with, and what stands in the database about their seats."""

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
    ana = world.person("ana")
    assert (await ana.says('/group create "Tea WG"')).ok
    return ana


@played_once
async def chartered(world: World, joining: JoinPolicy = JoinPolicy.APPROVED) -> Actor:
    """A group that is not forming any more, and where joining is so."""
    ana = await tea(world)
    await formed(world)
    assert (await ana.says(f"/group set joining:{joining.value}")).ok
    return ana


async def formed(world: World) -> None:
    """The group here is not forming any more, as if its first poll had closed."""

    def activate(tx: UnitOfWork) -> None:
        groups.get_row(tx, group_here(tx)).stage = GroupStatus.ACTIVE

    await world.app.store.write(activate)


def group_here(tx: UnitOfWork) -> int:
    at = groups.find_by_channel(tx, str(where("ana", MAIN)))
    assert at is not None
    return at.id


async def seats_of(world: World) -> dict[str, Member]:
    return await world.reads(
        lambda tx: {seat.name: seat for seat in memberships.list_current(tx, group_here(tx))}
    )


def record_of(tx: UnitOfWork) -> list[audit.AuditEntry]:
    return list(audit.entries(tx, group_here(tx)))
