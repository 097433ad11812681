"""Showing and changing a group's settings."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import timedelta
from functools import partial
from typing import Any, Final

from bot.addresses import ChannelRef
from bot.blocks import Button
from bot.contracts.interactions import FieldType, Form, FormField, Reply, RequestSource
from bot.domain.audit_chain import AuditValue
from bot.domain.members import GroupProfile, JoinPolicy, RoleSyncMode, SpeakerOrder
from bot.errors import CommandError, ErrorCode, FieldError, FormRequired, NothingChanged, require_valid_fields
from bot.framework.calls import button_for, undo_buttons_for, unparsed
from bot.framework.events import GroupTimezoneChanged
from bot.framework.router import CommandRouter
from bot.i18n import Code, LazyText, ShortDay, Text, TimezoneCity, join_and, verbatim_text
from bot.i18n.catalog import get_native_language_name
from bot.parse.preferences import prefill_locale_field
from commands.common.context import Context
from commands.community.groups import views
from commands.community.groups.commands import (
    DESCRIPTION_LABEL,
    MAX_DESCRIPTION_LENGTH,
    MAX_STAKEHOLDER_NAME_LENGTH,
    UpdateGroupSettings,
)
from commands.community.groups.domain import (
    StakeholderChangePlan,
    is_valid_page_slug,
    make_page_slug,
    plan_stakeholder_changes,
)
from commands.community.groups.handlers import seat_limits
from commands.community.groups.notifications import VISIBILITY_CHANGED_MESSAGE
from storage.audit import append_entry
from storage.audit_kinds import GroupAudit
from storage.db.normalize import make_confusable_skeleton, normalize_name
from storage.digests import pinned_card
from storage.engine import outbox
from storage.groups import groups
from storage.offices.seat_limits import SeatLimit, list_seat_limits, replace_seat_limits

router = CommandRouter()


def validate_group_name(ctx: Context, name: str, group_id: int | None = None) -> list[FieldError]:
    """Return the errors in a group name, ignoring a clash with the group `group_id` itself.

    Names are unique within a workspace, because they identify groups in direct messages.
    """
    normalized = normalize_name(name)
    origin = ctx.request.channel
    if not normalized:
        return [FieldError("name", Text("The name must contain letters or numbers."))]
    if make_confusable_skeleton(name) == "convenor":
        return [FieldError("name", Text("This name could be confused with Convenor itself. Choose a different name."))]
    same_name = groups.list_by_name_in_workspace(ctx.tx, origin.whole_workspace, normalized)
    if any(group.id != group_id for group in same_name):
        message = Text("A group called “{name}” already exists here. Choose a different name.", name=name)
        return [FieldError("name", message)]
    return []


def customize_settings_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Prefill the form with the current settings. Making the group public has a form of its own.

    Raises:
        CommandError: The public page is to be removed, which needs confirmation.
    """
    group = ctx.group
    if arguments.get("public") is False and group.public_from is not None:
        warning = Text(
            "Remove the public page? Existing links to its content will stop working permanently, even if"
            " you make the group public again."
        )
        remove_button = button_for(Text("Remove public page"), partial(UpdateGroupSettings, public=False), group.id)
        raise CommandError(warning, ErrorCode.INCOMPLETE, buttons=(remove_button,))
    if arguments.get("public"):
        value = ctx.request.arguments.get("address") or group.slug or make_page_slug(group.name)
        return replace(
            form,
            title=Text("Public page"),
            submit_label=Text("Make group public"),
            fields=(FormField("address", Text("Page address"), required=True, value=value),),
            subtitle=views.format_public_page_notice(ctx.now + PUBLICATION_GRACE_PERIOD),
        )
    stakeholders = "\n".join(stakeholder.name for stakeholder in groups.list_open_stakeholder_groups(ctx.tx, group.id))
    current = {
        "name": group.name,
        "stakeholders": stakeholders,
        "seats": seat_limits.format_seat_limits_as_input(ctx),
    }
    fields = (
        replace(field, value=field.value or current[field.name], required=field.name == "name")
        if field.name in current
        else prefill_locale_field(field, group.language, group.timezone)
        for field in form.fields
        if stakeholders or field.name != "seats"
    )
    form = replace(form, title=Text("Group settings"), fields=tuple(fields))
    # A chat form has no room for the description.
    if not ctx.tx.capabilities.get(ctx.request.channel).renders_web_pages:
        return form
    description_field = FormField(
        "about",
        DESCRIPTION_LABEL,
        FieldType.LONG_TEXT,
        value=groups.get_group_row(ctx.tx, group.id).description,
        max_length=MAX_DESCRIPTION_LENGTH,
    )
    by_name = {field.name: field for field in form.fields}
    first = [by_name.pop(name) for name in ("name",) if name in by_name]
    return replace(form, fields=(*first, by_name.pop("about", description_field), *by_name.values()))


@router.command(customize_form=customize_settings_form)
def update_group_settings(ctx: Context, command: UpdateGroupSettings) -> Reply:
    """Change the given settings, or show the settings if none is given.

    Each changed setting gets its own audit entry.

    Raises:
        CommandError: A value is invalid, or opening the group to everybody has not been confirmed.
        NothingChanged: All given values are the current ones.
    """
    tx = ctx.tx
    group = ctx.group
    if command == UpdateGroupSettings():
        return views.render_group_settings(group, seat_limits.format_seat_limits(ctx))
    if command.address and command.public is None and group.public_from:
        command = replace(command, public=True)
    errors = validate_group_name(ctx, command.name, group.id) if command.name else []
    row = groups.get_group_row(tx, group.id)
    wanted = {
        "name": (command.name, group.name),
        "zone": (command.zone, group.timezone),
        "language": (command.language, group.language),
        "joining": (command.joining or "", group.join_policy.value),
        "speakers": (command.speakers or "", row.speaker_order.value),
        "about": (command.about_, row.description),
        "checklist": (_FLAG_VALUES[command.checklist], _FLAG_VALUES[row.checklist_hidden_at is None]),
    }
    changes = {name: (str(new), old) for name, (new, old) in wanted.items() if new not in ("", old)}
    stakeholder_plan = _plan_stakeholders(ctx, group, command.stakeholders, errors)
    limits = _parse_changed_limits(ctx, command.seats, errors)
    address = _resolve_page_slug(ctx, command, errors)
    if command.joining is JoinPolicy.ROLES and group.role_sync_mode is RoleSyncMode.OFF:
        example = Code("/member add @delegates")
        errors.append(
            FieldError(
                "joining",
                Text(
                    "No roles from your chat platform are linked to this group yet. Add one first, for"
                    " example {example}",
                    example=example,
                ),
            )
        )
    require_valid_fields(errors)
    is_public = group.public_from is not None
    changes_visibility = command.public not in (None, is_public) or address != group.slug
    if not changes and stakeholder_plan is None and limits is None and not changes_visibility:
        raise NothingChanged
    if changes.get("joining", ("",))[0] == JoinPolicy.EVERYBODY and ctx.request.source is not RequestSource.CLICK:
        confirm_button = button_for(
            Text("Allow anyone to join"), partial(UpdateGroupSettings, joining=JoinPolicy.EVERYBODY), group.id
        )
        text = Text(
            "If anyone can join, one person could join several times with different email addresses and"
            " vote more than once. Use this setting only for non-binding polls."
        )
        raise CommandError(text, ErrorCode.INCOMPLETE, buttons=(confirm_button,))
    for name, (new, _) in changes.items():
        _save_setting(ctx, name, new)
    if "zone" in changes:
        ctx.emit_event(GroupTimezoneChanged(command.zone))
    rows = [(_SETTING_LABELS[name], _format_setting(name, new)) for name, (new, _) in changes.items()]
    if stakeholder_plan is not None:
        names = _apply_stakeholder_plan(ctx, stakeholder_plan)
        listed = Text("{names}", names=join_and(*names)) if names else Text("none", context="groups")
        rows.append((Text("Stakeholder groups"), listed))
    if limits is not None:
        replace_seat_limits(tx, group.id, limits)
        _log_setting_change(ctx, "seats", seat_limits.format_seat_limits_as_input(ctx))
        rows.append((Text("Seats"), seat_limits.format_seat_limits(ctx) or Text("no limit")))
    if changes_visibility:
        rows.append((Text("Public page"), _update_visibility(ctx, address, public=bool(command.public))))
    pinned_card.refresh_pinned_card(tx, group.id)
    return views.render_saved_settings(rows, _make_revert_buttons(group, changes) if len(rows) == len(changes) else ())


def _parse_changed_limits(ctx: Context, text: str, errors: list[FieldError]) -> list[SeatLimit] | None:
    """Return the new seat limits, or None if they are unchanged."""
    is_given = text or ctx.request.arguments.get("seats") == ""  # An emptied form field removes all limits.
    if not is_given or text == seat_limits.format_seat_limits_as_input(ctx):
        return None
    limits = seat_limits.parse_seat_limits(ctx, text, errors)
    return None if limits == list_seat_limits(ctx.tx, ctx.group.id) else limits


_SETTING_LABELS: Final = {
    "name": Text("Name"),
    "zone": Text("Time zone"),
    "language": Text("Language"),
    "joining": Text("Who can join"),
    "speakers": Text("Speaking order"),
    "about": Text("About"),
    "checklist": Text("Checklist"),
}
_FLAG_VALUES: Final = {True: "yes", False: "no", None: ""}


_SPEAKER_ORDER_LABELS: Final = {
    SpeakerOrder.FAIR: Text("first-time speakers first"),
    SpeakerOrder.FIRST_COME: Text("first come, first served"),
}


def _format_setting(name: str, value: str) -> LazyText:
    match name:
        case "zone":
            return Text("{city}", city=TimezoneCity(value))
        case "language":
            return verbatim_text(get_native_language_name(value))
        case "joining":
            return views.JOIN_POLICY_LABELS[JoinPolicy(value)]
        case "speakers":
            return _SPEAKER_ORDER_LABELS[SpeakerOrder(value)]
        case "checklist":
            return Text("shown until it is complete") if value == "yes" else Text("hidden", context="checklist")
        case _:
            return verbatim_text(value)


def _save_setting(ctx: Context, name: str, value: str) -> None:
    row = groups.get_group_row(ctx.tx, ctx.group.id)
    match name:
        case "name":
            groups.rename_group(ctx.tx, row.id, value)
        case "zone":
            row.timezone = value
        case "language":
            row.language = value
        case "joining":
            row.join_policy = JoinPolicy(value)
        case "speakers":
            row.speaker_order = SpeakerOrder(value)
        case "about":
            row.description = value
        case "checklist":
            row.checklist_hidden_at = None if value == "yes" else ctx.now
        case "address":
            row.slug = value
        case _:
            raise ValueError(f"unknown setting: {name}")
    _log_setting_change(ctx, name, value)


def _log_setting_change(ctx: Context, setting: str, value: AuditValue) -> None:
    facts = {"setting": setting, "value": value}
    append_entry(
        ctx.tx,
        ctx.group.id,
        GroupAudit.SETTING_CHANGED,
        ctx.now,
        actor=ctx.membership.participant_number,
        facts=facts,
    )


def _make_revert_buttons(group: GroupProfile, changes: Mapping[str, tuple[str, str]]) -> tuple[Button, ...]:
    """Return a button that restores the previous values, unless one was empty or they do not fit a payload."""
    if not changes or any(old == "" for _, old in changes.values()):
        return ()
    previous_values = {name: unparsed(old) for name, (_, old) in changes.items()}
    return undo_buttons_for(partial(UpdateGroupSettings, **previous_values), group.id)


def _plan_stakeholders(
    ctx: Context, group: GroupProfile, wanted: Sequence[str], errors: list[FieldError]
) -> StakeholderChangePlan | None:
    """Return the changes to the stakeholder groups, or None if there are none. Errors are added to `errors`."""
    current = groups.list_stakeholders(ctx.tx, group.id)
    is_emptied = ctx.request.arguments.get("stakeholders") == ""  # The form field was cleared.
    if (not wanted and not is_emptied) or list(wanted) == [
        stakeholder.name for stakeholder in current if not stakeholder.is_closed
    ]:
        return None
    member_counts = groups.count_members_by_stakeholder_id(ctx.tx, group.id)
    changes = plan_stakeholder_changes(current, member_counts, wanted, normalize_name, MAX_STAKEHOLDER_NAME_LENGTH)
    errors += [FieldError("stakeholders", message) for message in changes.errors]
    return changes


def _apply_stakeholder_plan(ctx: Context, changes: StakeholderChangePlan) -> list[str]:
    """Store the changes to the stakeholder groups, and return their new names in order."""
    tx = ctx.tx
    group = ctx.group
    for stakeholder in changes.removed_stakeholders:
        stakeholder.is_closed = True
        stakeholder.position = len(changes.resulting_stakeholders)
    for position, wanted in enumerate(changes.resulting_stakeholders):
        existing = wanted.existing_stakeholder
        if existing is None:
            groups.add_stakeholder(tx, group.id, wanted.name, position)
            continue
        existing.is_closed = False
        existing.position = position
        if existing.name != wanted.name:
            facts = {"from": existing.name, "to": wanted.name}
            existing.name = wanted.name
            existing.normalized_name = normalize_name(wanted.name)
            append_entry(
                tx,
                group.id,
                GroupAudit.STAKEHOLDER_RENAMED,
                ctx.now,
                actor=ctx.membership.participant_number,
                facts=facts,
            )
    names = [stakeholder.name for stakeholder in changes.resulting_stakeholders]
    _log_setting_change(ctx, "stakeholders", [*names])
    return names


# The public page


PUBLICATION_GRACE_PERIOD = timedelta(hours=48)
"""The time between making a group public and the publication of its first item."""


def _resolve_page_slug(ctx: Context, command: UpdateGroupSettings, errors: list[FieldError]) -> str:
    """Return the slug for the public page: the requested one, the current one, or one derived from the name.

    If a requested slug is invalid or in use, an error is appended to `errors`.

    Raises:
        FormRequired: The request is a button click, so a form has to ask for the slug.
    """
    group = ctx.group
    if not command.public:
        return group.slug
    if ctx.request.source is RequestSource.CLICK:
        raise FormRequired(UpdateGroupSettings.path, ctx.request.arguments)
    wanted = (command.address or group.slug or make_page_slug(group.name)).casefold()
    owner = groups.find_by_channel(ctx.tx, ChannelRef.for_page(wanted))
    is_available = is_valid_page_slug(wanted) and (owner is None or owner.id == group.id)
    if not is_available and not command.address:
        return f"group-{group.id}"  # No address was given, so fall back instead of failing.
    if not is_valid_page_slug(wanted):
        errors.append(
            FieldError("address", Text("The page address must have 2 to 40 characters: letters, numbers or hyphens."))
        )
    elif not is_available:
        errors.append(
            FieldError("address", Text("Another group already uses this page address. Choose a different one."))
        )
    return wanted


def _update_visibility(ctx: Context, address: str, *, public: bool) -> LazyText:
    """Make the group public or private, or change its address, and return the new state for display.

    All channels are told of a change in visibility, and publication is delayed so that members can object.
    """
    tx = ctx.tx
    group = ctx.group
    public_from = group.public_from
    is_public = public_from is not None
    if public not in (None, is_public):
        public_from = ctx.now + PUBLICATION_GRACE_PERIOD if public else None
        _log_setting_change(ctx, "public", "yes" if public else "no")
        groups.get_group_row(tx, group.id).public_from = public_from
        groups.update_channel_public_listing(tx, group.id)
        for channel in groups.list_channel_addresses(tx, group.id):
            outbox.enqueue_message(tx, VISIBILITY_CHANGED_MESSAGE, group.key, channel, ctx.now)
    if public_from is None:
        return Text("none", context="public page")
    if address != group.slug:
        _save_setting(ctx, "address", address)
        # A group keeps its earlier addresses, so old URLs redirect and no other group can take them.
        groups.add_channel(tx, group.id, ChannelRef.for_page(address), ctx.now)
    return Text("{address}, public from {day}", address=address, day=ShortDay(public_from))


# Forms
