"""Finding deactivated members and deleted platform roles."""

from bot.errors import not_found_error
from bot.i18n import Text
from bot.ids import MembershipId
from commands.common.context import Context
from storage.members import memberships, role_mappings
from storage.members.memberships import Member
from storage.members.role_mappings import RoleMapping


def get_deactivated_member(ctx: Context, text: str, *, is_key: bool) -> Member:
    """Return a deactivated member by membership id, which is how jobs refer to them.

    Raises:
        CommandError: The member is active again, or the membership has ended.
    """
    member = memberships.find_member(ctx.tx, MembershipId(int(text))) if text.isdecimal() else None
    if member is None or member.deactivated_at is None or member.ended_at is not None:
        raise not_found_error(Text("This member is not marked as inactive."))
    return member


def get_deleted_role_mapping(ctx: Context, text: str, *, is_key: bool) -> RoleMapping:
    """Return the mapping of a deleted platform role by the role's id or name.

    Raises:
        CommandError: The group has no such mapping.
    """
    deleted = (mapping for mapping in role_mappings.list_for_group(ctx.tx, ctx.group.id) if mapping.is_deleted)
    match = next((mapping for mapping in deleted if text in (mapping.platform_role_id, mapping.name)), None)
    if match is None:
        raise not_found_error(Text("None of the deleted chat roles linked to this group has that name."))
    return match
