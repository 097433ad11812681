"""Entity lookups that several features share."""

from bot.domain.members import GroupProfile
from commands.common.context import Context
from storage.members import people


def get_group_of_job(ctx: Context, subject: str, *, is_key: bool) -> GroupProfile:
    """Return the group whose id is the subject of a job."""
    return people.get_group(ctx.tx, int(subject))
