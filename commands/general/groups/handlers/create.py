"""Creating a group, in at most two forms."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from bot.addresses import ChannelRef
from bot.errors import CommandError, FieldError, FormRequired, permission_denied
from bot.framework.context import CommandContext
from bot.framework.events import GroupCreated
from bot.framework.member_events import RoleMappingAdded
from bot.i18n import Code, Text
from bot.i18n.catalog import negotiate_language, translate
from bot.models.charters import OVERRIDE, Charter
from bot.models.interactions import FieldType, Form, FormField, Reply, RequestSource, Suggestion, UserGroup
from bot.models.members import (
    DEFAULT_STAKEHOLDERS,
    OFFERED_STAKEHOLDERS,
    Group,
    GroupStatus,
    JoinMethod,
    JoinPolicy,
    Role,
    own_zone,
)
from bot.models.notifications import DAY
from bot.parse import quorum
from bot.parse.member_lists import stakeholders_in
from commands.general.groups import views
from commands.general.groups.commands import CITY_HINT, STAKEHOLDER, STAKEHOLDERS, Create, Rules, Set
from commands.general.groups.handlers import create_on_web
from commands.general.groups.handlers.settings import refuse, set_settings, unused_name
from commands.general.groups.permissions import check_channel
from commands.general.groups.rules import plan
from storage.audit import append_entry
from storage.charters import charters
from storage.db.normalize import normalize_name
from storage.digests import pinned_card
from storage.groups import groups
from storage.members import memberships, offices, people
from storage.polls import voter_rolls
from storage.session import UnitOfWork

STARTED = 3
"""Groups that one person can create in 24 hours."""
_BY_ROLE = Text("Roles that only moderators give. Leave empty, and everybody can join.")


def create(ctx: CommandContext[UnitOfWork], command: Create) -> Reply:
    """Create a group, with the caller as its coordinator.

    The language and time zone default to the caller's. Without `rules:` and `stakeholders:`, the group has
    the four default stakeholder groups and decides by simple majority.

    Raises:
        CommandError: An argument is invalid, or the caller cannot create a group here.
        FormRequired: The second form has to ask for the stakeholder groups or the quorum.
    """
    ctx = _in_place(ctx, command)
    tx, origin = ctx.tx, ctx.request.channel
    closed_group = _must_be_free(ctx)
    errors = unused_name(ctx, command.name)
    if command.turnout == quorum.ANOTHER and not errors:
        raise FormRequired(Create.path, {**ctx.request.given, "turnout": "another"})
    # The locale's time zone may come from another group, so it is not used.
    timezone = command.zone or own_zone(ctx.person, ctx.request.known) or "UTC"
    language = command.language or negotiate_language(ctx.locale.language)
    roles = _roles(ctx, command, errors)
    stakeholders = _stakeholders(ctx, command, language, errors)
    refuse(errors)
    _must_have_group_left(ctx)

    person_id = tx.person_of(ctx.account, ctx.person.name, ctx.now)
    key, join_policy = ctx.generate_key(), JoinPolicy.ROLES if roles else JoinPolicy.OPEN
    group_id = groups.create(tx, key, command.name, timezone, language, ctx.now)
    channel = str(origin.home)
    if closed_group is not None:
        groups.remove_home(tx, closed_group.id, channel)
    if not groups.add_channel(tx, group_id, channel, ctx.now, ctx.request.known.channel):
        raise CommandError(Text("Somebody started a group in this channel just now."))
    for position, name in enumerate(stakeholders):
        groups.add_stakeholder(tx, group_id, name, position)
    charter: Charter = ctx.registry.entities["preset"].find(ctx, command.rules or Rules.MAJORITY, False)
    overrides = ""
    if command.turnout not in (None, quorum.USUAL):
        charter, overrides = (
            charter.changed("", "turnout", command.turnout, OVERRIDE),
            f"turnout={command.turnout}",
        )
    charter_json = json.dumps(charter.to_json(), ensure_ascii=False, sort_keys=True)
    charters.begin(tx, ctx.generate_key(), group_id, charter.preset, overrides, charter_json, ctx.now)
    founder_name = ctx.request.known.name or ctx.person.name
    join_method = JoinMethod.FOUNDER
    offices.appoint_founder(
        tx,
        memberships.add_membership(
            tx, group_id, person_id, 1, founder_name, Role.MEMBER, ctx.now, arrival=join_method
        ),
    )
    append_entry(
        tx,
        group_id,
        "group.created",
        ctx.now,
        by=1,
        facts={
            "name": command.name,
            "zone": timezone,
            "language": language,
            "joining": join_policy.value,
            "home": channel,
            "stakeholders": list(stakeholders),
            "charter": charter.to_json(),
        },
    )
    append_entry(
        tx,
        group_id,
        "member.joined",
        ctx.now,
        by=1,
        subject="participant 1",
        facts={"participant": 1, "stakeholder": "", "role": Role.COORDINATOR.value, "state": "confirmed"},
        personal={"name": (ctx.generate_key(), founder_name)},
    )
    if roles:
        groups.get_row(tx, group_id).joining = join_policy
    ctx.emit(GroupCreated(group_id, timezone))
    for channel_address in groups.list_channel_addresses(tx, group_id):
        pinned_card.post(tx, group_id, channel_address, ctx.now)
    address = origin.channel if create_on_web.is_on_web(ctx) else ""
    groups.get_row(tx, group_id).address = address
    group = Group(
        group_id,
        key,
        command.name,
        timezone,
        language,
        GroupStatus.FORMING,
        join_policy,
        ctx.now,
        address=address,
    )
    if command.public or command.about_:
        membership = tx.context(ctx.account, origin, group_id).seat
        initial_settings = Set(public=command.public or None, about_=command.about_)
        set_settings(replace(ctx, group_or_none=group, membership_or_none=membership), initial_settings)
    membership = tx.context(ctx.account, origin, group_id).seat
    for role in roles:
        event = RoleMappingAdded(role, role.name.removeprefix("@"))
        replace(ctx, group_or_none=group, membership_or_none=membership).emit(event)
    voter_count = voter_rolls.count_eligible_voters(tx, group_id).total() if roles else None
    reply = views.created(group, ctx.request.known, voter_count)
    group_context = tx.context(ctx.account, origin, group_id)
    group_ctx = replace(ctx, person=group_context.person or ctx.person).within(group_context)
    return replace(create_on_web.first_steps(group_ctx, command) or reply, reader=group_ctx.locale)


def _in_place(ctx: CommandContext[UnitOfWork], command: Create) -> CommandContext[UnitOfWork]:
    """Return a context whose channel is the one in which the group will be created."""
    if create_on_web.is_on_web(ctx):
        return create_on_web.at_its_page(ctx, command.name)
    return _in_channel(ctx, command.channel)


def _in_channel(ctx: CommandContext[UnitOfWork], channel: str) -> CommandContext[UnitOfWork]:
    """Return a context for the channel that was picked in a direct message, or `ctx` if none was."""
    if not channel or not _picks(ctx):
        return ctx
    picked = ChannelRef(ctx.request.channel.platform, ctx.request.known.picks_from, channel)
    return replace(ctx, request=replace(ctx.request, channel=picked))


def _picks(ctx: CommandContext[UnitOfWork]) -> bool:
    return ctx.request.channel.is_private and bool(ctx.request.known.picks_from)


def _must_have_group_left(ctx: CommandContext[UnitOfWork]) -> None:
    created_count = 0 if ctx.person.id is None else groups.started_since(ctx.tx, ctx.person.id, ctx.now - DAY)
    if created_count >= STARTED and ctx.registry.has_budgets:
        raise CommandError(
            Text("You started {n} groups today. You can start more tomorrow.", n=created_count)
        )


def _must_be_free(ctx: CommandContext[UnitOfWork]) -> Group | None:
    """Check that a group can be created in the channel, and return the closed group that had it, if any."""
    origin = ctx.request.channel
    if origin.is_private:
        raise CommandError(Text("A group meets in a channel. Type {line} there.", line=Code("/manage")))
    owner = groups.find_by_channel(ctx.tx, str(origin.home))
    if owner is None and (shared_group_id := people.at_shared(ctx.tx, origin)) is not None:
        raise CommandError(
            Text("{group} meets in this channel.", group=people.get_group(ctx.tx, shared_group_id).name)
        )
    if owner is not None and owner.stage is not GroupStatus.CLOSED:
        raise CommandError(
            Text("{group} meets in this channel. Start yours in another one.", group=owner.name)
        )
    if not ctx.request.known.may_start:
        raise permission_denied(Text("Only people who can manage this channel can start a group here."))
    check_channel(ctx)
    return owner


def _roles(ctx: CommandContext[UnitOfWork], command: Create, faults: list[FieldError]) -> list[UserGroup]:
    """Return the platform roles and user groups named as stakeholder groups. Only their members can vote."""
    user_groups, roles = ctx.request.known.user_groups, list[UserGroup]()
    for name in _names(command):
        role = user_groups.get(name)
        if role is not None and role.mark:
            roles.append(role)
        elif role is not None and role.lacks:
            text = Text(
                "I cannot see who is in {role}. Allow me: {permission}.", role=name, permission=role.lacks
            )
            faults.append(FieldError("stakeholders", text))
        elif name.startswith("@"):
            faults.append(
                FieldError("stakeholders", Text("There is no role or user group {name} here.", name=name))
            )
    return roles


def _names(command: Create) -> tuple[str, ...]:
    return tuple(name.strip() for item in command.stakeholders for name in item.split(",") if name.strip())


def _stakeholders(
    ctx: CommandContext[UnitOfWork], command: Create, language: str, faults: list[FieldError]
) -> list[str]:
    """Return the names of the new group's stakeholder groups.

    Raises:
        FormRequired: The second form has to ask for them.
    """
    wanted = tuple(name.removeprefix("@") for name in _names(command))
    wanted = wanted or tuple(stakeholders_in(command.people)[:STAKEHOLDERS])
    if not wanted and command.rules in (Rules.MAJORITY, Rules.CONSENT):
        return []
    can_open_form = ctx.request.source is RequestSource.FORM and not create_on_web.is_on_web(ctx)
    if not wanted and command.rules is Rules.BALANCED and can_open_form and not faults:
        raise FormRequired(Create.path, ctx.request.given)
    changes = plan(
        (),
        wanted or [translate(default.source, language) for default in DEFAULT_STAKEHOLDERS],
        normalize_name,
        STAKEHOLDER,
    )
    faults += [FieldError("stakeholders", message) for message in changes.faults]
    return [stakeholder.name for stakeholder in changes.placed]


# Forms


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Build the first or the second form for creating a group.

    The first asks for the name, the rules, the quorum and, if the platform reports no time zone, a city.
    The second asks for the stakeholder groups under balanced rules, and for a quorum that the menu does not
    offer.
    """
    if create_on_web.is_on_web(ctx):
        return create_on_web.window(ctx, known, form)
    can_pick_channel, channel = _picks(ctx), known.get("channel", "")
    if channel or not can_pick_channel:
        _must_be_free(_in_channel(ctx, channel))
    name = known.get("name", "")
    is_city_invalid = bool(ctx.request.given.get("zone")) and not known.get("zone")
    # The second form can correct neither the name nor the city.
    is_first_step_valid = bool(name) and not unused_name(ctx, name) and not is_city_invalid
    raw_quorum = ctx.request.given.get("turnout", "")
    quorum_fields = (quorum.number_field(raw_quorum),) if quorum.asks_for_number(raw_quorum) else ()
    if is_first_step_valid and known.get("rules") is Rules.BALANCED and not known.get("stakeholders"):
        return replace(
            form, title=Text("Stakeholder groups"), fields=(*_stakeholder_fields(ctx), *quorum_fields)
        )
    # If the quorum is valid, the error is in a field of the first form.
    if is_first_step_valid and quorum_fields and known.get("turnout") in (None, quorum.ANOTHER):
        return replace(form, fields=quorum_fields)
    timezone = own_zone(ctx.person, ctx.request.known)
    fields = tuple(_filled(ctx, field) for field in form.fields if field.name != "zone" or not timezone)
    fields = (
        *(field for field in fields if field.name != "turnout"),
        *(quorum_fields or (quorum.menu(known.get("turnout")),)),
    )
    if ctx.request.known.picks_roles:
        fields = (
            *fields,
            FormField("stakeholders roles", Text("Who can vote?"), FieldType.ROLES, hint=_BY_ROLE),
        )
    if can_pick_channel:
        fields = (
            FormField("channel", Text("Channel"), FieldType.CHANNEL, required=True, value=channel),
            *fields,
        )
    return replace(form, fields=fields)


def _filled(ctx: CommandContext[UnitOfWork], field: FormField) -> FormField:
    match field.name:
        case "name":
            return replace(
                field, value=field.value or name_for(ctx.request.channel, ctx.request.known.channel)
            )
        case "rules":
            return replace(field, value=field.value or Rules.MAJORITY.value, required=True)
        case _:
            return replace(field, required=True, hint=CITY_HINT)


def name_for(where: ChannelRef, channel: str) -> str:
    """Derive a group name from a channel's name, such as "Wsis follow up" from #wsis-follow-up."""
    words = channel.replace("-", " ").replace("_", " ").strip()
    return "" if where.is_private else words[:1].upper() + words[1:]


def _stakeholder_fields(ctx: CommandContext[UnitOfWork]) -> tuple[FormField, ...]:
    language = negotiate_language(ctx.locale.language)
    choices = tuple(
        Suggestion(translate(name.source, language).lower(), name) for name in OFFERED_STAKEHOLDERS
    )
    return (
        FormField("stakeholders", Text("Who has a say?"), FieldType.TICKS, required=True, choices=choices),
        FormField("stakeholders others", Text("Others"), hint=Text("Separate them by commas.")),
    )
