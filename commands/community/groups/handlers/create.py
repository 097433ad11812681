"""Creating a group, in at most two forms."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from datetime import timedelta
from functools import partial
from typing import Any

from bot.addresses import GROUP_ID_LINK_PREFIX, ChannelRef
from bot.blocks import ListItem
from bot.contracts.interactions import FieldType, Form, FormField, PlatformUserGroup, Reply, RequestSource, Suggestion
from bot.domain.charters import GROUP_OVERRIDE_CITATION, Charter, CharterOverride
from bot.domain.members import (
    DEFAULT_STAKEHOLDER_NAMES,
    SELECTABLE_STAKEHOLDER_NAMES,
    GroupProfile,
    GroupStatus,
    JoinMethod,
    JoinPolicy,
    Role,
    get_personal_timezone,
)
from bot.domain.notifications import DAY
from bot.errors import (
    CommandError,
    FieldError,
    FormRequired,
    invalid_argument_error,
    permission_denied_error,
    require_valid_fields,
)
from bot.framework.events import GroupCreated
from bot.framework.member_events import RoleMappingAdded
from bot.framework.router import CommandRouter
from bot.framework.steps import (
    BATCH_SIZE,
    INTERRUPTION_DELAY,
    AdaptedStepRunner,
    StepRunner,
    StepsRequired,
    add_role_holders_in_batches,
)
from bot.i18n import Code, Text, verbatim_text
from bot.i18n.catalog import negotiate_language, translate_text
from bot.ids import FOUNDER_NUMBER
from bot.parse import quorum
from bot.parse.member_lists import MAX_UNUSED_COLUMNS_LISTED, PastedMemberList, list_invited_stakeholders
from bot.rendering.phrases import join_with_overflow_count
from bot.rendering.role_labels import capitalize_first
from bot.rendering.user_groups import explain_lookup_failure
from commands.common.context import Context
from commands.common.delivery.mentions import render_opt_in_offer
from commands.common.offices import office_changes
from commands.community.groups import views
from commands.community.groups.checklist import find_checklist
from commands.community.groups.commands import (
    MAX_STAKEHOLDER_GROUPS,
    MAX_STAKEHOLDER_NAME_LENGTH,
    TIMEZONE_CITY_HINT,
    CharterPresetChoice,
    CreateGroup,
    UpdateGroupSettings,
)
from commands.community.groups.domain import plan_stakeholder_changes
from commands.community.groups.handlers import create_on_web
from commands.community.groups.handlers.settings import (
    update_group_settings,
    validate_group_name,
)
from commands.community.groups.permissions import require_usable_channel
from storage.audit import append_entry
from storage.audit_kinds import GroupAudit, MemberAudit
from storage.charters import charters
from storage.db.normalize import normalize_name
from storage.digests import pinned_card
from storage.groups import groups
from storage.members import memberships, people, sync_requests
from storage.polls import voter_rolls
from storage.session import UnitOfWork

router = CommandRouter()


MAX_GROUPS_CREATED_PER_DAY = 3
"""Groups that one person can create in 24 hours."""
_ROLES_HINT = Text("Choose chat roles that only moderators can assign, or leave blank to let anyone join.")


def customize_create_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Build the first or the second form for creating a group.

    The first asks for the name, the rules, the quorum and, if the platform reports no time zone, a city.
    The second asks for the stakeholder groups under balanced rules, and for a quorum that the menu does not
    offer.
    """
    if create_on_web.is_request_from_browser(ctx):
        planned = CreateGroup(
            name="",
            rules=arguments.get("rules"),
            stakeholders=arguments.get("stakeholders") or (),
            people=arguments.get("people") or "",
            columns=arguments.get("columns") or "",
        )
        names = _resolve_stakeholders(ctx, planned, negotiate_language(ctx.locale.language), [])
        return create_on_web.customize_web_form(ctx, arguments, form, names)
    can_pick_channel = _can_pick_channel(ctx)
    channel = arguments.get("channel", "")
    if channel or not can_pick_channel:
        _check_channel_available(_use_picked_channel(ctx, channel))
    name = arguments.get("name", "")
    is_city_invalid = bool(ctx.request.arguments.get("zone")) and not arguments.get("zone")
    # The second form can correct neither the name nor the city.
    is_first_step_valid = bool(name) and not validate_group_name(ctx, name) and not is_city_invalid
    raw_quorum = ctx.request.arguments.get("quorum", "")
    quorum_fields = (
        (quorum.make_custom_quorum_field(raw_quorum),) if quorum.needs_custom_quorum_field(raw_quorum) else ()
    )
    if (
        is_first_step_valid
        and arguments.get("rules") is CharterPresetChoice.BALANCED
        and not arguments.get("stakeholders")
    ):
        return replace(form, title=Text("Stakeholder groups"), fields=(*_make_stakeholder_fields(ctx), *quorum_fields))
    # If the quorum is valid, the error is in a field of the first form.
    if is_first_step_valid and quorum_fields and arguments.get("quorum") in (None, quorum.CUSTOM_QUORUM_PLACEHOLDER):
        return replace(form, fields=quorum_fields)
    timezone = get_personal_timezone(ctx.person, ctx.request.platform_info)
    fields = tuple(_prefill_field(ctx, field) for field in form.fields if field.name != "zone" or not timezone)
    fields = (
        *(field for field in fields if field.name != "quorum"),
        *(quorum_fields or (quorum.make_quorum_menu_field(arguments.get("quorum")),)),
    )
    if ctx.request.platform_info.has_role_picker:
        fields = (
            *fields,
            FormField("stakeholders roles", Text("Who can vote?"), FieldType.ROLES, hint=_ROLES_HINT),
        )
    if can_pick_channel:
        fields = (
            FormField("channel", Text("Channel"), FieldType.CHANNEL, required=True, value=channel),
            *fields,
        )
    return replace(form, fields=fields)


@router.command(customize_form=customize_create_form)
def create_group(ctx: Context, command: CreateGroup) -> Reply:
    """Create a group, with the caller as its coordinator.

    The language and time zone default to the caller's. Without `rules:` and `stakeholders:`, the group has
    the four default stakeholder groups and decides by simple majority. The holders of large platform roles
    are added in batches.

    Raises:
        CommandError: An argument is invalid, or the caller cannot create a group here.
        FormRequired: The second form has to ask for the stakeholder groups or the quorum.
    """
    holder_count = sum(len(role.accounts) for role in _resolve_roles(ctx, command, []))
    # A first poll or a list of people can be refused, and no group must be left behind then.
    if holder_count > BATCH_SIZE and not (command.ask or command.people):
        raise StepsRequired(partial(_create_in_batches, command))
    ctx = _make_target_context(ctx, command)
    group, roles = _save_group(ctx, command)
    _map_roles(_enter_group(ctx, group), roles, timedelta())
    return _finish_creation(ctx, command, group)


async def _create_in_batches(command: CreateGroup, steps: StepRunner[UnitOfWork]) -> Callable[[Context], Reply]:
    def create(ctx: Context) -> tuple[GroupProfile, list[PlatformUserGroup]]:
        ctx = _make_target_context(ctx, command)
        group, roles = _save_group(ctx, command)
        _map_roles(_enter_group(ctx, group), [replace(role, accounts={}) for role in roles], INTERRUPTION_DELAY)
        return group, roles

    group, roles = await steps.write(create)
    group_steps = AdaptedStepRunner(steps, lambda ctx: _enter_group(_use_picked_channel(ctx, command.channel), group))
    for role in roles:
        await add_role_holders_in_batches(group_steps, role)

    def finish(ctx: Context) -> Reply:
        reply = _finish_creation(_use_picked_channel(ctx, command.channel), command, group)
        sync_requests.request_group_sync(ctx.tx, group.id, ctx.now)
        return reply

    return finish


def _enter_group(ctx: Context, group: GroupProfile) -> Context:
    """Return the founder's context in the new group."""
    caller = ctx.tx.load_caller_info(ctx.account, ctx.request.channel, group.id)
    return replace(ctx, person=caller.person or ctx.person).for_group(caller)


def _map_roles(ctx: Context, roles: Sequence[PlatformUserGroup], sync_delay: timedelta) -> None:
    for role in roles:
        ctx.emit_event(RoleMappingAdded(role, role.name.removeprefix("@"), sync_delay=sync_delay))


def _save_group(ctx: Context, command: CreateGroup) -> tuple[GroupProfile, list[PlatformUserGroup]]:
    """Validate and save a group with its founder, and return it with the platform roles that are to be mapped."""
    tx = ctx.tx
    origin = ctx.request.channel
    closed_group = _check_channel_available(ctx)
    errors = validate_group_name(ctx, command.name)
    if command.quorum == quorum.CUSTOM_QUORUM_PLACEHOLDER and not errors:
        raise FormRequired(CreateGroup.path, {**ctx.request.arguments, "quorum": "another"})
    # The locale's time zone may come from another group, so it is not used.
    timezone = command.zone or get_personal_timezone(ctx.person, ctx.request.platform_info) or "UTC"
    language = command.language or negotiate_language(ctx.locale.language)
    roles = _resolve_roles(ctx, command, errors)
    stakeholders = _resolve_stakeholders(ctx, command, language, errors)
    require_valid_fields(errors)
    _require_creation_quota(ctx)

    person_id = tx.get_or_create_person(ctx.account, ctx.person.name, ctx.now)
    key = ctx.generate_key()
    join_policy = JoinPolicy.ROLES if roles else JoinPolicy.OPEN
    group_id = groups.create_group(tx, key, command.name, timezone, language, ctx.now)
    channel = origin.without_thread
    if closed_group is not None:
        groups.remove_channel(tx, closed_group.id, channel)
    if not groups.add_channel(tx, group_id, channel, ctx.now, ctx.request.platform_info.channel_name):
        raise CommandError(Text("Someone else has just created a group in this channel."))
    for position, name in enumerate(stakeholders):
        groups.add_stakeholder(tx, group_id, name, position)
    charter: Charter = ctx.registry.entities["preset"].get(
        ctx, command.rules or CharterPresetChoice.MAJORITY, is_key=False
    )
    modules = sorted(ctx.registry.initial_modules.union(charter.modules))
    overrides: tuple[CharterOverride, ...] = ()
    if command.quorum not in (None, quorum.DEFAULT_QUORUM):
        charter = charter.with_setting("", "decision_quorum", command.quorum, GROUP_OVERRIDE_CITATION)
        overrides = (CharterOverride("decision_quorum", str(command.quorum)),)
    founder_name = ctx.request.platform_info.name or ctx.person.name
    join_method = JoinMethod.FOUNDER
    office_changes.appoint_founder(
        tx,
        memberships.add_membership(
            tx, group_id, person_id, FOUNDER_NUMBER, founder_name, Role.MEMBER, ctx.now, join_method=join_method
        ),
    )
    charters.add_first_charter(tx, ctx.generate_key(), group_id, charter, overrides, ctx.now)
    append_entry(
        tx,
        group_id,
        GroupAudit.CREATED,
        ctx.now,
        actor=FOUNDER_NUMBER,
        facts={
            "name": command.name,
            "zone": timezone,
            "language": language,
            "joining": join_policy.value,
            "channel": str(channel),
            "stakeholders": list(stakeholders),
            "charter": charter.to_json(),
            "modules": [*modules],
        },
    )
    append_entry(
        tx,
        group_id,
        MemberAudit.JOINED,
        ctx.now,
        actor=FOUNDER_NUMBER,
        subject="participant 1",
        facts={"participant": 1, "stakeholder": "", "role": Role.COORDINATOR.value, "state": "confirmed"},
        personal={"name": (ctx.generate_key(), founder_name)},
    )
    if roles:
        groups.get_group_row(tx, group_id).join_policy = join_policy
    ctx.emit_event(GroupCreated(group_id, timezone))
    for channel_address in groups.list_channel_addresses(tx, group_id):
        pinned_card.enqueue_pinned_card(tx, group_id, channel_address, ctx.now)
    address = origin.channel if create_on_web.is_request_from_browser(ctx) else ""
    row = groups.get_group_row(tx, group_id)
    row.slug = address
    row.module_names = tuple(modules)
    group = GroupProfile(
        group_id,
        key,
        command.name,
        timezone,
        language,
        GroupStatus.FORMING,
        join_policy,
        ctx.now,
        slug=address,
        module_names=row.module_names,
    )
    if command.public or command.about_:
        membership = tx.load_caller_info(ctx.account, origin, group_id).membership
        initial_settings = UpdateGroupSettings(public=command.public or None, about_=command.about_)
        update_group_settings(replace(ctx, group_or_none=group, membership_or_none=membership), initial_settings)
    return group, roles


def _finish_creation(ctx: Context, command: CreateGroup, group: GroupProfile) -> Reply:
    ctx = _enter_group(ctx, group)
    has_roles = group.join_policy is JoinPolicy.ROLES
    voter_count = voter_rolls.count_eligible_voters(ctx.tx, group.id).total() if has_roles else None
    reply = views.render_group_created(group, ctx.request.platform_info, voter_count, find_checklist(ctx))
    reply = create_on_web.open_first_poll_and_invite(ctx, command) or reply
    return replace(
        reply.followed_by(render_opt_in_offer(ctx)),
        locale=ctx.locale,
        list_item=ListItem(f"{GROUP_ID_LINK_PREFIX}{group.id}", verbatim_text(group.name), verbatim_text(""), ctx.now),
    )


def _make_target_context(ctx: Context, command: CreateGroup) -> Context:
    """Return a context whose channel is the one in which the group will be created."""
    if create_on_web.is_request_from_browser(ctx):
        return create_on_web.make_context_for_new_group_page(ctx, command.name)
    return _use_picked_channel(ctx, command.channel)


def _use_picked_channel(ctx: Context, channel: str) -> Context:
    """Return a context for the channel that was picked in a direct message, or `ctx` if none was."""
    if not channel or not _can_pick_channel(ctx):
        return ctx
    if not ctx.request.platform_info.can_use_picked_channel:
        text = Text(
            "Convenor could not confirm that you can post in that channel. Enter {line} there instead.",
            line=Code("/manage"),
        )
        raise invalid_argument_error("channel", text)
    picked = ChannelRef(ctx.request.channel.platform, ctx.request.platform_info.channel_picker_workspace, channel)
    return replace(ctx, request=replace(ctx.request, channel=picked))


def _can_pick_channel(ctx: Context) -> bool:
    return ctx.request.channel.is_private and bool(ctx.request.platform_info.channel_picker_workspace)


def _require_creation_quota(ctx: Context) -> None:
    created_count = (
        0 if ctx.person.id is None else groups.count_created_by_person_since(ctx.tx, ctx.person.id, ctx.now - DAY)
    )
    if created_count >= MAX_GROUPS_CREATED_PER_DAY and ctx.registry.enforces_quotas:
        raise CommandError(
            Text("You have reached the daily limit of {n} new groups. Try again tomorrow.", n=created_count)
        )


def _check_channel_available(ctx: Context) -> GroupProfile | None:
    """Check that a group can be created in the channel, and return the closed group that had it, if any."""
    origin = ctx.request.channel
    if origin.is_private:
        raise CommandError(
            Text(
                "A group needs a channel. Enter {line} in the channel that you want to use.",
                line=Code("/manage"),
            )
        )
    owner = groups.find_by_channel(ctx.tx, origin.without_thread)
    if owner is None and (shared_group_id := people.find_shared_channel_group_id(ctx.tx, origin)) is not None:
        raise CommandError(
            Text(
                "This channel is already used by {group}.",
                group=people.get_group(ctx.tx, shared_group_id).name,
            )
        )
    if owner is not None and owner.status is not GroupStatus.CLOSED:
        raise CommandError(
            Text(
                "This channel is already used by {group}. Create your group in a different channel.",
                group=owner.name,
            )
        )
    if not ctx.request.platform_info.can_create_group:
        raise permission_denied_error(Text("Only people who can manage this channel can create a group here."))
    require_usable_channel(ctx)
    return owner


def _resolve_roles(ctx: Context, command: CreateGroup, errors: list[FieldError]) -> list[PlatformUserGroup]:
    """Return the platform roles and user groups named as stakeholder groups. Only their members can vote."""
    user_groups = ctx.request.platform_info.user_groups
    roles = list[PlatformUserGroup]()
    for name in _split_stakeholder_names(command):
        role = user_groups.get(name)
        if role is not None and (failure := explain_lookup_failure(role)):
            errors.append(FieldError("stakeholders", failure))
        elif role is not None and role.platform_role_id:
            roles.append(role)
        elif name.startswith("@"):
            errors.append(FieldError("stakeholders", Text("No role or user group called {name} was found.", name=name)))
    return roles


def _split_stakeholder_names(command: CreateGroup) -> tuple[str, ...]:
    return tuple(name.strip() for item in command.stakeholders for name in item.split(",") if name.strip())


def _resolve_stakeholders(ctx: Context, command: CreateGroup, language: str, errors: list[FieldError]) -> list[str]:
    """Return the names of the new group's stakeholder groups.

    Raises:
        FormRequired: The second form has to ask for them.
    """
    wanted = tuple(name.removeprefix("@") for name in _split_stakeholder_names(command))
    invitees = PastedMemberList(command.people, command.columns)
    if headings := [column.heading for column in invitees.unanswered_columns]:  # One may hold the stakeholder groups.
        text = Text(
            "Some columns were not recognised: {columns}. Choose what each one contains, or remove it.",
            columns=join_with_overflow_count(headings, MAX_UNUSED_COLUMNS_LISTED),
        )
        errors.append(FieldError("people", text))
    wanted = wanted or tuple(list_invited_stakeholders(invitees)[:MAX_STAKEHOLDER_GROUPS])
    if not wanted and command.rules in (CharterPresetChoice.MAJORITY, CharterPresetChoice.CONSENT):
        return []
    can_open_form = ctx.request.source is RequestSource.FORM and not create_on_web.is_request_from_browser(ctx)
    if not wanted and command.rules is CharterPresetChoice.BALANCED and can_open_form and not errors:
        raise FormRequired(CreateGroup.path, ctx.request.arguments)
    changes = plan_stakeholder_changes(
        (),
        {},
        wanted or [translate_text(default.source, language) for default in DEFAULT_STAKEHOLDER_NAMES],
        normalize_name,
        MAX_STAKEHOLDER_NAME_LENGTH,
    )
    errors += [FieldError("stakeholders", message) for message in changes.errors]
    return [stakeholder.name for stakeholder in changes.resulting_stakeholders]


# Forms


def _prefill_field(ctx: Context, field: FormField) -> FormField:
    match field.name:
        case "name":
            return replace(
                field,
                value=field.value or _suggest_group_name(ctx.request.channel, ctx.request.platform_info.channel_name),
            )
        case "rules":
            return replace(field, value=field.value or CharterPresetChoice.MAJORITY.value, required=True)
        case _:
            return replace(field, required=True, hint=TIMEZONE_CITY_HINT)


def _suggest_group_name(origin: ChannelRef, channel_name: str) -> str:
    """Derive a group name from a channel's name, such as "Wsis follow up" from #wsis-follow-up."""
    words = channel_name.replace("-", " ").replace("_", " ").strip()
    return "" if origin.is_private else capitalize_first(words)


def _make_stakeholder_fields(ctx: Context) -> tuple[FormField, ...]:
    language = negotiate_language(ctx.locale.language)
    choices = tuple(
        Suggestion(translate_text(name.source, language).lower(), name) for name in SELECTABLE_STAKEHOLDER_NAMES
    )
    return (
        FormField(
            "stakeholders",
            Text("Which stakeholder groups take part?"),
            FieldType.CHECKBOXES,
            required=True,
            choices=choices,
        ),
        FormField(
            "stakeholders others",
            Text("Other stakeholder groups"),
            hint=Text("Separate the names with commas."),
        ),
    )
