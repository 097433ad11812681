"""A group that uses the sample feature."""

from storage import audit_queries
from storage.session import UnitOfWork
from tests.support.harness import World
from tests.support.samples import sample_feature


async def get_sample_group_id(world: World, channel: str = "main") -> int:
    """Return the id of the group in a channel."""

    def query(tx: UnitOfWork) -> int:
        group = tx.load_caller_info(None, sample_feature.make_channel(channel), None).group
        assert group is not None
        return group.id

    return await world.read_db(query)


async def list_sample_audit_kinds(world: World, channel: str = "main") -> list[str]:
    """List the kinds of the audit entries of the group in a channel."""
    group = await get_sample_group_id(world, channel)
    return [entry.kind for entry in await world.read_db(lambda tx: list(audit_queries.iter_entries(tx, group)))]
