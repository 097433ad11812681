"""Finding other groups and the links to them. An unrelated private group is treated as if it did not exist."""

import re
from collections.abc import Sequence

from bot.addresses import ChannelRef
from bot.contracts.form_fields import Suggestion
from bot.contracts.interactions import SystemActor
from bot.domain.members import GroupProfile, GroupStatus
from bot.errors import CommandError, ErrorCode, not_found_error
from bot.framework.feature import SuggestionFilter
from bot.framework.form_limits import MAX_MENU_OPTIONS
from bot.i18n import Code, Text, join_or, verbatim_text
from bot.normalize import normalize_name
from commands.common.context import Context
from storage.db.base import copy_row
from storage.db.normalize import filter_matches
from storage.groups import groups
from storage.members import people
from storage.optional import liaisons, subgroups
from storage.optional.subgroups import LiaisonTargetGroup, ParentLink, ParentLinkStatus

_PAGE_URL = re.compile(r"(?:(?:https?://[^/]+)?/)?([a-z0-9-]{2,40})/?")


def _list_known_groups(ctx: Context) -> list[LiaisonTargetGroup]:
    """List related groups, the caller's other groups, and groups with which liaison requests were exchanged."""
    tx = ctx.tx
    group_id = ctx.group.id
    own_groups = groups.list_joined_groups(tx, ctx.person.id) if ctx.person.id is not None else []
    joined = (
        people.get_group(tx, own_group.group_id)
        for own_group in own_groups
        if own_group.is_active and own_group.group_status is not GroupStatus.CLOSED
    )
    related = {
        group.id: group for group in (*subgroups.list_related_groups(tx, group_id), *joined) if group.id != group_id
    }
    partners = [group for group in liaisons.list_previously_contacted_groups(tx, group_id) if group.id not in related]
    known = [*related.values(), *partners]
    names = [normalize_name(group.name) for group in known]
    return [
        LiaisonTargetGroup(
            group,
            group.name if names.count(name) == 1 else _format_unique_reference(ctx, group),
            is_related_or_joined=group.id in related,
        )
        for group, name in zip(known, names, strict=True)
    ]


def get_other_group(ctx: Context, text: str, *, is_key: bool) -> LiaisonTargetGroup:
    """Return another group by its name, its key or the address of its page.

    Known groups take precedence over public ones, so nobody can divert their requests by taking their name.

    Raises:
        CommandError: No visible group matches, or several do.
    """
    tx = ctx.tx
    name = normalize_name(text)
    page = _PAGE_URL.fullmatch(text.strip().casefold())
    page_owner = groups.find_by_channel(tx, ChannelRef.for_page(page[1])) if page else None
    known = _list_known_groups(ctx) if ctx.membership_or_none else []
    matches = [other for other in known if name == normalize_name(other.group.name) or text == other.group.key]
    if not matches:
        candidates = {
            group.id: group for group in (*groups.list_by_name_or_key(tx, text), *([page_owner] if page_owner else []))
        }
        by_id = {other.group.id: other for other in known}
        matches = [
            by_id.get(group.id)
            or LiaisonTargetGroup(group, _format_unique_reference(ctx, group), is_related_or_joined=False)
            for group in candidates.values()
            if group.id != ctx.group.id and _is_public(ctx, group)
        ]
    if len(matches) > 1:
        alternatives = join_or(*(Code(other.unique_name) for other in matches[:5]))
        message = Text("Several groups are called “{name}”. Enter {names} instead.", name=text, names=alternatives)
        raise CommandError(message, ErrorCode.MALFORMED)
    if matches:
        return matches[0]
    if name == normalize_name(ctx.group.name):
        raise not_found_error(Text("That is your own group. Choose a different group."))
    message = Text(
        "No group called “{name}” was found. If the group has no public page, only its members can find it.",
        name=text,
    )
    raise not_found_error(message)


def _format_unique_reference(ctx: Context, group: GroupProfile) -> str:
    return f"/{group.slug}" if _is_public(ctx, group) else group.key


def _is_public(ctx: Context, group: GroupProfile) -> bool:
    return group.was_public_at(ctx.now) and group.status is not GroupStatus.CLOSED


def suggest_other_groups(ctx: Context, text: str, is_suitable: SuggestionFilter) -> Sequence[Suggestion]:
    """Suggest the known groups whose name matches the text."""
    known = _list_known_groups(ctx) if ctx.membership_or_none else []
    matches = filter_matches(known, text, is_suitable, lambda other: other.group.name)
    return [Suggestion(other.unique_name, verbatim_text(other.group.name)) for other in matches[:MAX_MENU_OPTIONS]]


def list_visible_links(ctx: Context) -> list[tuple[ParentLink, GroupProfile]]:
    """List the group's links, each with the group at its other end.

    The public sees neither applications, nor private groups, nor a reason that was given in private.
    """
    links = subgroups.list_parent_and_subgroup_links(ctx.tx, ctx.group.id, ctx.now)
    others = subgroups.get_groups(ctx.tx, [link.get_other_group_id(ctx.group.id) for link in links]) if links else {}
    visible = []
    for link in links:
        other = others[link.get_other_group_id(ctx.group.id)]
        parent = other if other.id == link.parent_id else ctx.group
        if not ctx.sees_only_public_content:
            visible.append((link, other))
        elif link.state == ParentLinkStatus.AGREED and other.was_public_at(ctx.now):
            reason = link.reason if parent.was_public_at(link.changed_at) else ""
            visible.append((copy_row(link, reason=reason), other))
    return visible


def _list_links(ctx: Context) -> list[ParentLink]:
    return subgroups.list_parent_and_subgroup_links(ctx.tx, ctx.group.id, ctx.now) if ctx.membership_or_none else []


def get_parent_or_subgroup_link(ctx: Context, text: str, *, is_key: bool) -> ParentLink:
    """Return a link by the other group's name, or by its key for buttons and jobs.

    Raises:
        CommandError: No link matches, or several do.
    """
    if ctx.request.actor is SystemActor.SCHEDULER:
        subgroup_id, parent_id = map(int, text.split("/"))
        matches = [*filter(None, [subgroups.find_link(ctx.tx, subgroup_id, parent_id)])]
    else:
        group_id = ctx.group.id
        matches = [
            link
            for link in _list_links(ctx)
            if text == link.key or normalize_name(text) == normalize_name(link.get_other_group_name(group_id))
        ]
    if len(matches) > 1:
        raise not_found_error(
            Text(
                "Several groups have this name. Run {list} and use the buttons there.",
                list=Code("/subgroup list"),
            )
        )
    if not matches:
        raise not_found_error(
            Text(
                "That group is not linked to this one. To view related groups, use {list}",
                list=Code("/subgroup list"),
            )
        )
    return matches[0]


def suggest_parent_or_subgroup_links(ctx: Context, text: str, is_suitable: SuggestionFilter) -> Sequence[Suggestion]:
    """Suggest the links whose other group's name matches the text."""
    matches = filter_matches(_list_links(ctx), text, is_suitable, lambda link: link.get_other_group_name(ctx.group.id))
    return [
        Suggestion(link.key, verbatim_text(link.get_other_group_name(ctx.group.id)))
        for link in matches[:MAX_MENU_OPTIONS]
    ]
