"""Which other groups a group can find. A private one that it has nothing to do with is like one that is not there."""

from __future__ import annotations

import re
from collections.abc import Sequence

from bot.addresses import ChannelRef
from bot.errors import CommandError, ErrorCode, not_found
from bot.framework.context import CommandContext
from bot.framework.feature import SuggestionFilter
from bot.i18n import Code, Text, join_or, verbatim
from bot.models.interactions import Suggestion, SystemActor
from bot.models.members import Group, GroupStatus
from storage import liaisons
from storage.db.normalize import filter_matches, normalize_name
from storage.groups import groups, subgroups
from storage.groups.subgroups import OtherGroup, ParentLink
from storage.members import people
from storage.session import UnitOfWork

SUGGESTED = 25
_ADDRESS = re.compile(r"(?:(?:https?://[^/]+)?/)?([a-z0-9-]{2,40})/?")


def _known(ctx: CommandContext[UnitOfWork]) -> list[OtherGroup]:
    """The family, the caller's other groups, and groups with which there were requests."""
    tx, own = ctx.tx, ctx.group.id
    mine = groups.list_for_person(tx, ctx.person.id) if ctx.person.id is not None else []
    joined = (
        people.get_group(tx, each.id)
        for each in mine
        if each.is_present and each.stage is not GroupStatus.CLOSED
    )
    close = {
        group.id: group for group in (*subgroups.list_related_groups(tx, own), *joined) if group.id != own
    }
    partners = [group for group in liaisons.partners(tx, own) if group.id not in close]
    every = [*close.values(), *partners]
    names = [normalize_name(group.name) for group in every]
    return [
        OtherGroup(
            group, group.name if names.count(name) == 1 else _unique(ctx, group), group.id in close, True
        )
        for group, name in zip(every, names, strict=True)
    ]


def find_group(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> OtherGroup:
    """By its name, or its page's address. Known groups come first: taking their name gets nobody their requests."""
    tx, name = ctx.tx, normalize_name(typed)
    page = _ADDRESS.fullmatch(typed.strip().casefold())
    on_page = groups.find_by_channel(tx, str(ChannelRef.for_page(page[1]))) if page else None
    known = _known(ctx) if ctx.membership_or_none else []
    found = [each for each in known if name == normalize_name(each.group.name) or typed == each.group.key]
    if not found:
        named = {group.id: group for group in (*groups.called(tx, typed), *([on_page] if on_page else []))}
        by_id = {each.group.id: each for each in known}
        found = [
            by_id.get(group.id) or OtherGroup(group, _unique(ctx, group), False, False)
            for group in named.values()
            if group.id != ctx.group.id and _is_public(ctx, group)
        ]
    if len(found) > 1:
        which = join_or(*(Code(each.typed) for each in found[:5]))
        text = Text("Several groups are called “{name}”. Write {which}.", name=typed, which=which)
        raise CommandError(text, ErrorCode.MALFORMED)
    if found:
        return found[0]
    if name == normalize_name(ctx.group.name):
        raise not_found(Text("This is your own group. Name another one."))
    text = Text(
        "I find no group “{name}”. To find a group without a public page, you must be in it.", name=typed
    )
    raise not_found(text)


def _unique(ctx: CommandContext[UnitOfWork], group: Group) -> str:
    return f"/{group.address}" if _is_public(ctx, group) else group.key


def _is_public(ctx: CommandContext[UnitOfWork], group: Group) -> bool:
    return group.was_public(ctx.now) and group.stage is not GroupStatus.CLOSED


def suggest_groups(
    ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter
) -> Sequence[Suggestion]:
    known = _known(ctx) if ctx.membership_or_none else []
    matches = filter_matches(known, typed, suits, lambda each: each.group.name)
    return [Suggestion(each.typed, verbatim(each.group.name)) for each in matches[:SUGGESTED]]


def _links(ctx: CommandContext[UnitOfWork]) -> list[ParentLink]:
    return subgroups.of_group(ctx.tx, ctx.group.id, ctx.now) if ctx.membership_or_none else []


def find_link(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> ParentLink:
    """By the name of the other group. Buttons and timers have its key."""
    if ctx.request.actor is SystemActor.CLOCK:
        part_id, larger_id = map(int, typed.split("/"))
        found = [*filter(None, [subgroups.between(ctx.tx, part_id, larger_id)])]
    else:
        own = ctx.group.id
        found = [
            each
            for each in _links(ctx)
            if typed == each.key or normalize_name(typed) == normalize_name(each.name_for(own))
        ]
    if len(found) > 1:
        raise not_found(
            Text("Several groups have this name. Use the buttons in {list}.", list=Code("/family"))
        )
    if not found:
        raise not_found(Text("There is no link with this group. To see all: {list}", list=Code("/family")))
    return found[0]


def suggest_links(
    ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter
) -> Sequence[Suggestion]:
    matches = filter_matches(_links(ctx), typed, suits, lambda each: each.name_for(ctx.group.id))
    return [Suggestion(each.key, verbatim(each.name_for(ctx.group.id))) for each in matches[:SUGGESTED]]
