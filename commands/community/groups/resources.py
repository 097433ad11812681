"""The queries that serve groups and their settings to pages and to the API."""

from datetime import datetime
from functools import partial

from bot.domain.members import GroupStatus, JoinPolicy
from bot.domain.schemas import Filters, SinglePage, make_breaks
from bot.framework import hooks
from bot.framework.calls import button_for, unparsed
from bot.framework.commands import Menu
from bot.framework.modules import Module
from bot.framework.permissions import list_allowed_actions, list_allowed_create_menu_items, list_menu_buttons
from bot.framework.resources import Mutation, Query, make_action
from bot.i18n import Text, verbatim_text
from bot.rendering.phrases import format_charter_title
from commands.common.context import Context
from commands.common.roster_seats import find_roster_seats
from commands.community.groups import commands, domain, schemas, selectors
from commands.community.groups.views import configuration
from storage import audit_queries
from storage.audit_kinds import GroupAudit
from storage.charters import charters
from storage.groups import groups
from storage.integrations.recipients import list_recipients
from storage.members import memberships
from storage.members.references import get_stakeholder_group_refs
from storage.polls import voter_rolls
from storage.services import activity

PUBLIC_GROUPS_PER_PAGE = 10
"""Anyone can request this list, so its pages are short."""


def _find_closing_time(ctx: Context) -> datetime | None:
    if ctx.group.status is not GroupStatus.CLOSED:
        return None
    entry = audit_queries.find_latest_of_kind(ctx.tx, ctx.group.id, "", GroupAudit.CLOSED)  # Erasures can follow it.
    return entry.created_at if entry else None


def get_group(ctx: Context, command: commands.ShowGroup) -> schemas.Group:
    """Get a group."""
    group = ctx.group
    voters = voter_rolls.count_eligible_voters(ctx.tx, group.id)
    seats = find_roster_seats(ctx.tx, group.id, ctx.now)
    represented = seats.split_by_stakeholder() if seats else voters
    return schemas.Group(
        id=group.id,
        address=group.address,
        name=ctx.localize(verbatim_text(group.name)),
        status=group.status,
        is_public=group.was_public_at(ctx.now),
        timezone=group.timezone,
        description=groups.get_group_row(ctx.tx, group.id).description or None,
        language=group.language,
        modules=sorted(group.modules.intersection(ctx.registry.modules)),
        voter_count=voters.total(),
        seats=seats.to_schema(ctx) if seats else None,
        represented_stakeholder_group_count=sum(1 for name in represented if name),
        facilitator_names=activity.list_facilitator_names(ctx.tx, group.id),
        holidays=make_breaks(selectors.list_holidays(ctx)),
        closed_at=_find_closing_time(ctx),
    )


def get_overview(ctx: Context, command: commands.ShowGroup) -> schemas.GroupOverview:
    """Get what the viewer may create in a group, and what features add to its overview."""
    sources = ctx.registry.get_hooks(hooks.group_page_section_hook)
    return schemas.GroupOverview(
        actions=[
            schemas.NewMenuEntry(
                command=path,
                label=ctx.localize(item.title),
                description=ctx.localize(item.description),
                section=ctx.localize(item.section) if item.section else None,
                arguments=dict(item.values),
            )
            for path, item in list_allowed_create_menu_items(ctx)
        ],
        sections=[section for list_sections in sources for section in list_sections(ctx)],
        checklist=_describe_checklist(ctx),
        rules_title=ctx.localize(format_charter_title(charters.get_current(ctx.tx, ctx.group.id).rules)),
        facilitator_offices={
            member.name: ctx.localize(verbatim_text(member.office_title))
            for member in memberships.list_facilitators(ctx.tx, ctx.group.id)
            if member.office_title
        },
    )


def _describe_checklist(ctx: Context) -> schemas.SetupChecklist | None:
    checklist = selectors.find_checklist(ctx)
    if checklist is None:
        return None
    hide = button_for(Text("Hide checklist"), partial(commands.UpdateGroupSettings, checklist=False), ctx.group.id)
    return schemas.SetupChecklist(
        introduction=ctx.localize(checklist.introduction),
        progress_label=ctx.localize(checklist.progress_label),
        tasks=[
            schemas.SetupTask(
                title=ctx.localize(item.title),
                description=ctx.localize(item.description),
                is_done=item.is_done,
                action=make_action(item.button, ctx.localize),
            )
            for item in checklist.items
        ],
        hide=make_action(hide, ctx.localize),
    )


def list_groups(ctx: Context, command: commands.ListGroups, filters: Filters) -> schemas.GroupList:
    """List the public groups by name, and the caller's own groups."""
    public = groups.list_public_groups(ctx.tx, ctx.now, PUBLIC_GROUPS_PER_PAGE + 1, filters.cursor)
    joined = [] if ctx.person.id is None else activity.list_group_activity(ctx.tx, ctx.person.id, ctx.now)
    return schemas.GroupList(
        items=[
            schemas.GroupSummary(address=group.slug, name=group.name, description=group.description or None)
            for group in public[:PUBLIC_GROUPS_PER_PAGE]
        ],
        next_cursor=str(public[PUBLIC_GROUPS_PER_PAGE - 1].id) if len(public) > PUBLIC_GROUPS_PER_PAGE else None,
        joined=[
            schemas.GroupSummary(address=group.address, name=group.group_name, description=None)
            for group in joined
            if group.is_active
        ],
    )


def get_settings(ctx: Context, command: commands.ShowManageMenu) -> schemas.GroupSettings:
    """Get a group's settings. Only members can read them."""
    group = ctx.group
    voters = voter_rolls.count_eligible_voters(ctx.tx, group.id)
    roster_seats = find_roster_seats(ctx.tx, group.id, ctx.now)
    seats = roster_seats.split_by_stakeholder() if roster_seats else {}
    refs = get_stakeholder_group_refs(ctx)
    add_list = button_for(
        Text("Add a mailing list"),
        partial(commands.ManageChannels, change=commands.ChannelChangeChoice.ADD),
        group.id,
        open_form=True,
    )
    join_labels = dict(configuration.JOIN_POLICY_LABELS)
    if charters.get_current(ctx.tx, group.id).rules.has_seats:
        join_labels |= configuration.JOIN_POLICY_LABELS_WITH_SEATS
    if not groups.has_chat_channel(ctx.tx, group.id):
        join_labels[JoinPolicy.OPEN] = Text("people join by invitation, or with a coordinator’s approval")
    buttons = {
        "general": [button_for(Text("Change settings"), commands.UpdateGroupSettings, group.id, open_form=True)],
        "joining": [
            button_for(label, partial(commands.UpdateGroupSettings, joining=policy), group.id)
            for policy, label in join_labels.items()
        ],
        "channels": [add_list] if ctx.web_links and ctx.web_links.can_send_email else [],
        "public": [
            button_for(
                Text("Remove public page"),
                partial(commands.UpdateGroupSettings, public=False),
                group.id,
                open_form=True,
            )
            if group.public_from
            else button_for(
                Text("Make group public"), partial(commands.UpdateGroupSettings, public=True), group.id, open_form=True
            )
        ],
        "more": [
            button
            for button in list_menu_buttons(ctx, Menu.MANAGE)
            if (item := ctx.registry.commands[button.path].command.find_menu_item(Menu.MANAGE))
            and not item.has_own_page
        ],
    }
    return schemas.GroupSettings(
        public_from=group.public_from,
        stakeholder_groups=[
            schemas.StakeholderGroupSize(
                **dict(refs[stakeholder_id]),
                voter_count=voters[name],
                seats=seats[name].to_schema(ctx) if name in seats else None,
            )
            for stakeholder_id, name in groups.list_open_stakeholder_ids_and_names(ctx.tx, group.id)
        ],
        coordinator_settings=_get_coordinator_settings(ctx) if ctx.is_coordinator else None,
        actions={section: list_allowed_actions(ctx, offered) for section, offered in buttons.items()},
    )


def _get_coordinator_settings(ctx: Context) -> schemas.CoordinatorSettings:
    channels = []
    group_channels = selectors.list_group_channels(ctx)
    for channel in group_channels:
        remove = button_for(
            Text("Remove"),
            partial(
                commands.ManageChannels,
                change=commands.ChannelChangeChoice.REMOVE,
                channel=unparsed(channel.button_key),
            ),
            ctx.group.id,
        )
        buttons = [remove] if domain.can_remove_channel(ctx.group, channel.channel_ref, len(group_channels)) else []
        channels.append(schemas.Channel(label=ctx.localize(channel.label), actions=list_allowed_actions(ctx, buttons)))
    return schemas.CoordinatorSettings(
        join_policy=ctx.group.join_policy,
        votes_need_approval=charters.get_current(ctx.tx, ctx.group.id).rules.has_seats,
        channels=channels,
        recipient_count=len(list_recipients(ctx.tx, ctx.group.id)),
    )


def list_modules(ctx: Context, command: commands.ShowManageMenu) -> SinglePage[schemas.GroupModule]:
    """List the optional modules, and whether each is switched on. Only members can read them."""
    return SinglePage[schemas.GroupModule](
        items=[_describe_module(ctx, module) for module in selectors.list_modules(ctx)]
    )


def _describe_module(ctx: Context, module: Module) -> schemas.GroupModule:
    is_on = module.name in ctx.group.modules
    if is_on:
        obligation = module.find_obligation(ctx)
        button = button_for(Text("Switch off"), partial(commands.SwitchModules, off=(module.name,)), ctx.group.id)
    else:
        obligation = None
        button = button_for(Text("Switch on"), partial(commands.SwitchModules, on=(module.name,)), ctx.group.id)
    return schemas.GroupModule(
        name=module.name,
        title=ctx.localize(module.title),
        description=ctx.localize(module.description),
        is_on=is_on,
        obligation=ctx.localize(obligation) if obligation else None,
        actions=[] if obligation else list_allowed_actions(ctx, [button]),
    )


RESOURCES = (
    Query("", commands.ShowGroup, get_group),
    Query("overview", commands.ShowGroup, get_overview),
    Query("settings", commands.ShowManageMenu, get_settings),
    Query("modules", commands.ShowManageMenu, list_modules),
    Query("/groups", commands.ListGroups, list_groups, Filters),
    Mutation("/groups", commands.CreateGroup, returns="", summary="Create a group"),
)
