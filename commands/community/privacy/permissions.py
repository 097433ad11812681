"""Permission checks for erasing personal data."""

from __future__ import annotations

from bot.errors import CommandError
from bot.i18n import Code, Text, join_and
from commands.common.context import Context
from storage.groups import groups
from storage.members import memberships


def require_can_erase_own_data(ctx: Context) -> None:
    """Check that the caller's data can be erased.

    Raises:
        CommandError: They are the only coordinator of an active group.
    """
    own_groups = groups.list_joined_groups(ctx.tx, ctx.person.id) if ctx.person.id is not None else ()
    group_names = [
        group.group_name
        for group in own_groups
        if group.is_coordinator and len(memberships.list_coordinators(ctx.tx, group.group_id)) == 1
    ]
    if group_names:
        raise CommandError(
            Text(
                "Your data cannot be erased yet, because you are the only coordinator of {groups}. First appoint"
                " another coordinator with {role}, or close the group with {close}",
                groups=join_and(*group_names),
                role=Code("/member role @name coordinator"),
                close=Code("/group close"),
            )
        )
