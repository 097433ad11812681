"""Module."""

from __future__ import annotations

from bot.errors import CommandError
from bot.framework.context import CommandContext
from bot.i18n import Code, Text, join_and
from storage.groups import groups
from storage.members import memberships
from storage.session import UnitOfWork


def may_erase(ctx: CommandContext[UnitOfWork]) -> None:
    """Raises CommandError where a group that lives would be without a coordinator."""
    mine = groups.list_for_person(ctx.tx, ctx.person.id) if ctx.person.id is not None else ()
    alone = [
        each.name
        for each in mine
        if each.coordinates and len(memberships.list_coordinators(ctx.tx, each.id)) == 1
    ]
    if alone:
        raise CommandError(
            Text(
                "Nothing was erased. You are the only coordinator of {groups}. Choose another"
                " one: {role}. Or close the group: {close}",
                groups=join_and(*alone),
                role=Code("/member role @name coordinator"),
                close=Code("/group close"),
            )
        )
