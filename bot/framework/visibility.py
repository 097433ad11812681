"""The one gate for what people outside may know of a group. Pages, feeds, files, search, agendas, minutes and calendars
all ask here.

They know of nothing from before the group was public, and of no single vote. A list asks `Call.begins`, a result is
made by `outcome_of(…, public=call.is_outside)`, and one thing that names another asks `shows_id`.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime

from bot.errors import CommandError
from bot.framework.context import CommandContext
from bot.framework.registry import Registry
from bot.models.interactions import SystemActor
from bot.models.members import Group, Person
from bot.ports import T


def is_visible(ctx: CommandContext[T], kind: str, thing: object) -> bool:
    """Whether the caller may know of a thing of this kind (`Lookup.kind`)."""
    if not ctx.is_outside:
        return True
    began = ctx.registry.entities[kind].began(thing)
    return not ctx.is_public if began is None else began >= ctx.begins  # A stakeholder group has no page.


def shows_id(ctx: CommandContext[T], short: str) -> bool:
    """The same by its short id, such as P-1. False for an id of nothing."""
    if not ctx.is_outside:
        return True
    kind, _ = ctx.registry.letters[short[0].casefold()]
    try:
        return is_visible(ctx, kind, ctx.registry.entities[kind].find(ctx, short, False))
    except CommandError:
        return False


def is_public(registry: Registry[T], group: Group, kind: str, thing: object, at: datetime) -> bool:
    """Whether everybody can open the page of a thing now: for messages, which nobody asked for."""
    began, since = registry.entities[kind].began(thing), group.public_from
    return bool(group.address) and since is not None and began is not None and since <= min(began, at)


def as_public(ctx: CommandContext[T], group: Group) -> CommandContext[T]:
    """The same call as if the public asked: for a text that is written now, and read by them later."""
    request = replace(ctx.request, actor=SystemActor.PUBLIC)
    return replace(
        ctx, request=request, person=Person(None, "", "", ""), group_or_none=group, membership_or_none=None
    )
