"""The end of a group's forming stage, and queries for its memberships and audit log."""

from adapters.console.simulation import MAIN_CHANNEL, make_console_channel
from bot.domain.members import GroupStatus, JoinPolicy
from storage import audit_queries, audit_tables
from storage.groups import groups
from storage.members import memberships
from storage.members.memberships import Member
from storage.session import UnitOfWork
from tests.support.harness import World
from tests.support.snapshot import cached_setup


@cached_setup
async def activate_group(world: World, *, join_policy: JoinPolicy | None = None) -> None:
    """End the forming stage of the group in `#main`, as if it had made its first decision.

    Ana then sets the join policy, if one is given.
    """

    def activate(tx: UnitOfWork) -> None:
        groups.get_group_row(tx, get_main_group_id(tx)).status = GroupStatus.ACTIVE

    await world.app.store.write(activate)
    if join_policy:
        await world.get_actor("ana").send(f"/group settings joining:{join_policy.value}")


def get_main_group_id(tx: UnitOfWork) -> int:
    """Return the id of the group in `#main`."""
    group = groups.find_by_channel(tx, make_console_channel("ana", MAIN_CHANNEL))
    assert group is not None
    return group.id


async def read_memberships(world: World) -> dict[str, Member]:
    """Return the current memberships of the group in `#main`, by name."""
    return await world.read_db(
        lambda tx: {membership.name: membership for membership in memberships.list_current(tx, get_main_group_id(tx))}
    )


def list_audit_entries(tx: UnitOfWork) -> list[audit_tables.AuditEntry]:
    """List the audit entries of the group in `#main`."""
    return list(audit_queries.iter_entries(tx, get_main_group_id(tx)))
