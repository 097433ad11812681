"""Who may perform a command: by the role of their seat, in a group that is there and not closed."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace

from bot.addresses import AccountRef
from bot.blocks import Button
from bot.errors import CommandError, MembershipRequiredError, permission_denied
from bot.framework import hooks
from bot.framework.buttons import page_link
from bot.framework.commands import Command, Menu, NewMenuItem, Permission, Scope
from bot.framework.context import CommandContext
from bot.framework.error_replies import no_group_error, role_needed, unknown_command_error, way_out
from bot.framework.signature import GROUP, CommandSignature, get_signature
from bot.i18n import Code, RelativeTime, Text, join_and
from bot.models.auth import REVERT_PERIOD, AuthLevel
from bot.models.calendar_event import CalendarEvent
from bot.models.interactions import SystemActor
from bot.models.members import Group, GroupStatus, JoinPolicy, Role
from bot.ports import T
from bot.rendering.role_labels import gone_words

_LEAST = {
    Permission.MEMBER: Role.MEMBER,
    Permission.FACILITATOR: Role.FACILITATOR,
    Permission.COORDINATOR: Role.COORDINATOR,
}


_WITHOUT_ROLE = ("member leave", "member replace", "poll vote")
"""What remains after the loss of a platform role: leaving, and votes about an office, which check their roll."""
NOT_LET_IN = Text("A coordinator has not let you in yet.")


def can_see(right: Permission, who: AccountRef | SystemActor) -> bool:
    """Whether this person can see such a command at all."""
    return right.of_people or who is SystemActor.PLACE


def only_roles(ctx: CommandContext[T]) -> CommandError:
    """For somebody who has none of the roles that give a vote."""
    roles = ctx.tx.voting_roles(ctx.group.id)
    return permission_denied(Text("Only {roles} can vote here.", roles=join_and(*roles)))


def membership_required_error(ctx: CommandContext[T], command: type[Command]) -> CommandError:
    """For somebody who is not in the group, or waits to be let in."""
    if ctx.person.waits:
        return MembershipRequiredError(NOT_LET_IN)
    if ctx.person.gone:
        return permission_denied(gone_words(ctx.group.name, lost_role=ctx.person.lost_role))
    if ctx.group.joining is JoinPolicy.ROLES:
        return only_roles(ctx)
    join = way_out(ctx, Text("Join"), "member join", ("group", str(ctx.group.id)))
    return MembershipRequiredError(ctx.registry.commands[command.path].join_prompt.refusal, *join)


def can_use(ctx: CommandContext[T], spec: CommandSignature) -> bool:
    """Whether the command may be offered to the person."""
    try:
        require_permission(ctx, spec, {})
    except CommandError:
        return False
    return True


def in_menu(ctx: CommandContext[T], menu: Menu) -> tuple[Button, ...]:
    """The commands of a menu that the person may use, as buttons."""
    group = (("group", str(ctx.group_or_none.id)),) if ctx.group_or_none else ()
    buttons = []
    for handles in ctx.registry.commands.values():
        command, spec = handles.command, get_signature(handles.command)
        if (item := command.find_menu_item(menu)) and can_use(ctx, spec):
            values = group if GROUP in spec.by_name else ()
            buttons.append(Button(item.label or command.title or command.description, command.path, values))
    return tuple(buttons)


def to_begin(ctx: CommandContext[T]) -> list[tuple[str, NewMenuItem]]:
    """The entries of **New** for this person, each with the path of its command. Only members begin something."""
    commands = (handler.command for handler in ctx.registry.commands.values() if ctx.membership_or_none)
    entries = (
        (command.path, item)
        for command in commands
        for item in command.list_entry_points(NewMenuItem)
        if can_use(ctx, get_signature(command))
    )
    return sorted(entries, key=lambda entry: entry[1].order)


def can_read_pages(ctx: CommandContext[T]) -> bool:
    """Whether this person can see the pages of the group."""
    since = ctx.group_or_none.public_from if ctx.group_or_none else None
    return ctx.membership_or_none is not None or (since is not None and since <= ctx.now)


def _must_have_come_in(ctx: CommandContext[T], command: type[Command]) -> None:
    """Raises CommandError for who is gone. Who waits to be let in reads only what stands in the channel, or what
    everybody can read."""
    person = ctx.person
    reads_in_channel = command.read_only and ctx.request.known.is_here and not ctx.request.channel.is_private
    if person.gone and not reads_in_channel and not (person.lost_role and command.path in _WITHOUT_ROLE):
        raise permission_denied(gone_words(ctx.group.name, lost_role=person.lost_role))
    if ctx.person.waits and command.read_only and ctx.request.channel.is_private and not can_read_pages(ctx):
        raise permission_denied(NOT_LET_IN)


def _get_min_auth(command: type[Command]) -> AuthLevel:
    if command.read_only:
        return command.min_auth
    # Coordinators grant roles and send data outside. Both would outlast a revoked token or link.
    is_privileged = command.permission is Permission.COORDINATOR
    return max(command.min_auth, AuthLevel.LINK if is_privileged else AuthLevel.WRITE_TOKEN)


def require_auth(ctx: CommandContext[T], needed: AuthLevel) -> None:
    """Check that the caller's credential is at least as strong as `needed`.

    Raises:
        CommandError: It is weaker, or `VERIFIED` is needed while a change of the account's address can be reversed.
    """
    # The account can lower the level only to DELEGATED, so votes are spared its query.
    level = ctx.auth if needed > AuthLevel.DELEGATED else ctx.request.known.auth
    if level < needed:
        raise permission_denied(_explain_auth(level, needed))
    # Otherwise a thief could move the account to their own mailbox, and sign in from there.
    if needed is AuthLevel.VERIFIED and (changed_at := ctx.tx.find_email_changed_at(ctx.account, ctx.now)):
        text = Text(
            "Your email address was changed recently, and the change can still be reversed. Try again after {when}.",
            when=RelativeTime(changed_at + REVERT_PERIOD),
        )
        raise permission_denied(text)


def _explain_auth(level: AuthLevel, needed: AuthLevel) -> Text:
    match level:
        case AuthLevel.READ_TOKEN if needed is AuthLevel.WRITE_TOKEN:
            return Text(
                "This token can only read. To make changes, create a token with {scope}.",
                scope=Code("scope:write"),
            )
        case AuthLevel.READ_TOKEN | AuthLevel.WRITE_TOKEN:
            return Text("A token cannot do this. Do it yourself, in a chat or in the browser.")
        case AuthLevel.DELEGATED:
            return Text(
                "A link from a coordinator cannot do this, because the coordinator can open it too."
                " Ask a coordinator to add your email address, or to do this for you."
            )
        case _:
            return Text(
                "This needs a new sign-in link, because our other emails can be forwarded. {link}, then try again.",
                link=page_link(Text("Get your link"), "in"),
            )


def require_permission(ctx: CommandContext[T], spec: CommandSignature, given: Mapping[str, str]) -> None:
    """Raises CommandError. `given` is what was typed or chosen: it may name a group that is not there."""
    command = spec.command
    if not can_see(command.permission, ctx.request.actor):
        raise unknown_command_error(spec.path)
    require_auth(ctx, _get_min_auth(command))
    if ctx.is_public:
        is_hidden = command.scope is Scope.GROUP and not can_read_pages(ctx)
        if not command.list_pages() or (is_hidden and not ctx.registry.permits(ctx, spec.path)):
            raise unknown_command_error(spec.path)
        return
    if command.permission is Permission.PLACE:
        return
    if command.scope not in (Scope.GROUP, Scope.OWN):
        return
    if ctx.group_or_none is None:
        named = given.get(GROUP, "")
        if command.scope is Scope.OWN and ctx.request.channel.is_private and not named:
            return  # In all of them.
        raise no_group_error(ctx, named)
    _must_have_come_in(ctx, command)
    if ctx.group.stage is GroupStatus.CLOSED and not command.read_only:
        raise CommandError(
            Text(
                "{group} is closed. You can still read its record: {record}",
                group=ctx.group.name,
                record=Code("/record show"),
            )
        )
    if command.permission is Permission.ANYONE:
        return
    seat, least = ctx.membership_or_none, _LEAST.get(command.permission)
    if seat is not None and (least is None or seat.acts_as.rank >= least.rank):
        return
    if ctx.registry.permits(ctx, spec.path):
        return
    if seat is None or least is None:
        raise membership_required_error(ctx, command)
    raise permission_denied(role_needed(ctx, least))


def readable_dates(ctx: CommandContext[T]) -> tuple[Group, list[CalendarEvent]] | None:
    """The group where somebody asks, and its calendar. None if they may not read it."""
    group, since = ctx.group_or_none, ctx.begins if ctx.group_or_none else None
    if group is None or since is None or not can_read_pages(ctx):
        return None
    calendars = ctx.registry.get_hooks(hooks.calendar_events)
    entries = (entry for calendar in calendars for entry in calendar(ctx.tx, group.id, since))
    readable = [entry for entry in entries if entry.began >= since]
    if ctx.is_outside:  # Strangers do not come into the call.
        readable = [replace(entry, place="") for entry in readable]
    return group, readable
