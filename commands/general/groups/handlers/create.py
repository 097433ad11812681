"""`/group create`: starts a group in a channel, by two windows at most."""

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
    """The person who asks coordinates the group. What is left empty comes from their profile. Typed without
    `rules:` it has the four usual stakeholder groups and decides by simple majority."""
    ctx = _in_place(ctx, command)
    tx, where = ctx.tx, ctx.request.channel
    here = _must_be_free(ctx)
    faults = unused_name(ctx, command.name)
    if command.turnout == quorum.ANOTHER and not faults:
        raise FormRequired(Create.path, {**ctx.request.given, "turnout": "another"})
    zone = command.zone or own_zone(ctx.person, ctx.request.known) or "UTC"  # Not that of another group.
    language = command.language or negotiate_language(ctx.locale.language)
    roles = _roles(ctx, command, faults)
    stakeholders = _stakeholders(ctx, command, language, faults)
    refuse(faults)
    _must_have_group_left(ctx)

    person_id = tx.person_of(ctx.account, ctx.person.name, ctx.now)
    key, joining = ctx.generate_key(), JoinPolicy.ROLES if roles else JoinPolicy.OPEN
    group_id = groups.create(tx, key, command.name, zone, language, ctx.now)
    channel = str(where.home)
    if here is not None:
        groups.remove_home(tx, here.id, channel)
    if not groups.add_channel(tx, group_id, channel, ctx.now, ctx.request.known.channel):
        raise CommandError(Text("Somebody started a group in this channel just now."))
    for place, name in enumerate(stakeholders):
        groups.add_stakeholder(tx, group_id, name, place)
    rules: Charter = ctx.registry.entities["preset"].find(ctx, command.rules or Rules.MAJORITY, False)
    overrides = ""
    if command.turnout not in (None, quorum.USUAL):
        rules, overrides = (
            rules.changed("", "turnout", command.turnout, OVERRIDE),
            f"turnout={command.turnout}",
        )
    written = json.dumps(rules.to_json(), ensure_ascii=False, sort_keys=True)
    charters.begin(tx, ctx.generate_key(), group_id, rules.preset, overrides, written, ctx.now)
    own_name = ctx.request.known.name or ctx.person.name
    came = JoinMethod.FOUNDER
    offices.appoint_founder(
        tx,
        memberships.add_membership(tx, group_id, person_id, 1, own_name, Role.MEMBER, ctx.now, arrival=came),
    )
    append_entry(
        tx,
        group_id,
        "group.created",
        ctx.now,
        by=1,
        facts={
            "name": command.name,
            "zone": zone,
            "language": language,
            "joining": joining.value,
            "home": channel,
            "stakeholders": list(stakeholders),
            "charter": rules.to_json(),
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
        personal={"name": (ctx.generate_key(), own_name)},
    )
    if roles:
        groups.get_row(tx, group_id).joining = joining
    ctx.emit(GroupCreated(group_id, zone))
    for home in groups.list_channel_addresses(tx, group_id):
        pinned_card.post(tx, group_id, home, ctx.now)
    address = where.channel if create_on_web.is_on_web(ctx) else ""
    groups.get_row(tx, group_id).address = address
    group = Group(
        group_id, key, command.name, zone, language, GroupStatus.FORMING, joining, ctx.now, address=address
    )
    if command.public or command.about_:
        seat = tx.context(ctx.account, where, group_id).seat
        first = Set(public=command.public or None, about_=command.about_)
        set_settings(replace(ctx, group_or_none=group, membership_or_none=seat), first)
    seat = tx.context(ctx.account, where, group_id).seat
    for role in roles:
        named = RoleMappingAdded(role, role.name.removeprefix("@"))
        replace(ctx, group_or_none=group, membership_or_none=seat).emit(named)
    voters = voter_rolls.count_eligible_voters(tx, group_id).total() if roles else None
    answer = views.created(group, ctx.request.known, voters)
    context = tx.context(ctx.account, where, group_id)
    there = replace(ctx, person=context.person or ctx.person).within(context)
    return replace(create_on_web.first_steps(there, command) or answer, reader=there.locale)


def _in_place(ctx: CommandContext[UnitOfWork], command: Create) -> CommandContext[UnitOfWork]:
    """The same, asked where the group will be."""
    if create_on_web.is_on_web(ctx):
        return create_on_web.at_its_page(ctx, command.name)
    return _in_channel(ctx, command.channel)


def _in_channel(ctx: CommandContext[UnitOfWork], channel: str) -> CommandContext[UnitOfWork]:
    """The same, asked in the channel that was picked in a private conversation."""
    if not channel or not _picks(ctx):
        return ctx
    there = ChannelRef(ctx.request.channel.platform, ctx.request.known.picks_from, channel)
    return replace(ctx, request=replace(ctx.request, channel=there))


def _picks(ctx: CommandContext[UnitOfWork]) -> bool:
    return ctx.request.channel.is_private and bool(ctx.request.known.picks_from)


def _must_have_group_left(ctx: CommandContext[UnitOfWork]) -> None:
    started = 0 if ctx.person.id is None else groups.started_since(ctx.tx, ctx.person.id, ctx.now - DAY)
    if started >= STARTED and ctx.registry.has_budgets:
        raise CommandError(Text("You started {n} groups today. You can start more tomorrow.", n=started))


def _must_be_free(ctx: CommandContext[UnitOfWork]) -> Group | None:
    """The closed group that the channel belonged to, if any. Raises CommandError where no group can be started."""
    where = ctx.request.channel
    if where.is_private:
        raise CommandError(Text("A group meets in a channel. Type {line} there.", line=Code("/manage")))
    here = groups.find_by_channel(ctx.tx, str(where.home))
    if here is None and (shared := people.at_shared(ctx.tx, where)) is not None:
        raise CommandError(
            Text("{group} meets in this channel.", group=people.get_group(ctx.tx, shared).name)
        )
    if here is not None and here.stage is not GroupStatus.CLOSED:
        raise CommandError(
            Text("{group} meets in this channel. Start yours in another one.", group=here.name)
        )
    if not ctx.request.known.may_start:
        raise permission_denied(Text("Only people who can manage this channel can start a group here."))
    check_channel(ctx)
    return here


def _roles(ctx: CommandContext[UnitOfWork], command: Create, faults: list[FieldError]) -> list[UserGroup]:
    """The roles and user groups among the stakeholder groups. Who has one can vote, and nobody else."""
    known, roles = ctx.request.known.user_groups, list[UserGroup]()
    for name in _names(command):
        role = known.get(name)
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
    """Their names. Raises FormRequired where the second window asks for them."""
    wanted = tuple(name.removeprefix("@") for name in _names(command))
    wanted = wanted or tuple(stakeholders_in(command.people)[:STAKEHOLDERS])
    if not wanted and command.rules in (Rules.MAJORITY, Rules.CONSENT):
        return []
    has_window = ctx.request.source is RequestSource.FORM and not create_on_web.is_on_web(ctx)
    if not wanted and command.rules is Rules.BALANCED and has_window and not faults:
        raise FormRequired(Create.path, ctx.request.given)
    planned = plan(
        (),
        wanted or [translate(each.source, language) for each in DEFAULT_STAKEHOLDERS],
        normalize_name,
        STAKEHOLDER,
    )
    faults += [FieldError("stakeholders", words) for words in planned.faults]
    return [each.name for each in planned.placed]


# The two windows


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """First the name, the rules, how many must vote, and the city where the platform tells no time zone. Then the
    stakeholder groups, if they have a say, and a number that the menu does not have."""
    if create_on_web.is_on_web(ctx):
        return create_on_web.window(ctx, known, form)
    picks, channel = _picks(ctx), known.get("channel", "")
    if channel or not picks:
        _must_be_free(_in_channel(ctx, channel))
    name = known.get("name", "")
    is_city_wrong = bool(ctx.request.given.get("zone")) and not known.get("zone")
    # The second form can correct neither the name nor the city.
    goes_on = bool(name) and not unused_name(ctx, name) and not is_city_wrong
    typed = ctx.request.given.get("turnout", "")
    number = (quorum.number_field(typed),) if quorum.asks_for_number(typed) else ()
    if goes_on and known.get("rules") is Rules.BALANCED and not known.get("stakeholders"):
        return replace(form, title=Text("Stakeholder groups"), fields=(*_stakeholder_fields(ctx), *number))
    # With a good number something else was refused, which only the first window can mend.
    if goes_on and number and known.get("turnout") in (None, quorum.ANOTHER):
        return replace(form, fields=number)
    zone = own_zone(ctx.person, ctx.request.known)
    fields = tuple(_filled(ctx, each) for each in form.fields if each.name != "zone" or not zone)
    fields = (
        *(each for each in fields if each.name != "turnout"),
        *(number or (quorum.menu(known.get("turnout")),)),
    )
    if ctx.request.known.picks_roles:
        fields = (
            *fields,
            FormField("stakeholders roles", Text("Who can vote?"), FieldType.ROLES, hint=_BY_ROLE),
        )
    if picks:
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
    """A name for a group that meets in a channel of this name: "Wsis follow-up" in #wsis-follow-up."""
    words = channel.replace("-", " ").replace("_", " ").strip()
    return "" if where.is_private else words[:1].upper() + words[1:]


def _stakeholder_fields(ctx: CommandContext[UnitOfWork]) -> tuple[FormField, ...]:
    language = negotiate_language(ctx.locale.language)
    choices = tuple(
        Suggestion(translate(each.source, language).lower(), each) for each in OFFERED_STAKEHOLDERS
    )
    return (
        FormField("stakeholders", Text("Who has a say?"), FieldType.TICKS, required=True, choices=choices),
        FormField("stakeholders others", Text("Others"), hint=Text("Separate them by commas.")),
    )
