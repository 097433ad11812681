"""Creating, ending and resuming a rotation."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from datetime import datetime
from hashlib import sha256
from typing import Any

from bot.blocks import ListItem, Paragraph
from bot.dates.series_phrase import parse_series_phrase
from bot.dates.timezones import to_local_date
from bot.errors import CommandError, FieldError, invalid_argument_error
from bot.framework import drafts
from bot.framework.buttons import undo_expired_error
from bot.framework.router import CommandRouter
from bot.framework.signature import get_signature
from bot.framework.undo import UNDO_PERIOD, make_undo_buttons, render_undoable_change, undo_conflict_error
from bot.frozen import frozen
from bot.i18n import Plural, StakeholderName, Text, verbatim_text
from bot.i18n.input_words import compile_localized_pattern, make_keyword_set
from bot.models.arguments import join_list
from bot.models.form_previews import FormPreview
from bot.models.interactions import FieldType, Form, FormField, Reply, RequestSource, Suggestion
from bot.models.members import Role
from bot.parse.matchers import SELF_KEYWORDS
from bot.parse.member_names import format_ambiguous_name
from bot.parse.series import get_next_occurrence, make_series
from bot.rendering.reply_json import serialize_text
from commands.context import Context
from commands.delivery import forecast
from commands.rotation import views
from commands.rotation.commands import PLATFORM_ROLE_FIELD_LABEL, CreateRotation, EndRotation
from commands.rotation.handlers import platform_role
from commands.rotation.handlers.dates import add_turn
from commands.rotation.handlers.planning import replanning
from commands.rotation.handlers.preview import make_rotation_preview, plan_first_turns
from commands.rotation.notifications import render_holder_warnings
from commands.rotation.permissions import require_active_rotation
from commands.rotation.rules.role_input import FACILITATOR_ROLE_NAME, apply_start_hour
from commands.rotation.rules.schedule import TurnPeriod, TurnSchedule
from storage import audit, reminders
from storage.account import change_notices, notifications
from storage.audit_kinds import RotationAudit
from storage.db import short_ids
from storage.db.normalize import normalize_name
from storage.groups import groups
from storage.groups.tables import StakeholderGroup
from storage.members import memberships
from storage.members.memberships import Member
from storage.members.references import get_stakeholder_group_refs
from storage.polls import voter_rolls
from storage.rotation import rotations, turns
from storage.rotation.rotations import Rotation, format_numbers
from storage.rotation.turns import AssigneeStatus, TurnStatus

router = CommandRouter(Rotation)


MAX_ACTIVE_ROTATIONS = 20
"""The maximum number of active rotations in one group."""
_MENTION_SEPARATOR = r"\s+(?:(?:{and}|&)\s+)?(?=<?@)"
_EVERYONE_KEYWORDS = make_keyword_set("everyone all")
EVERYONE_CHOICE = "everyone"
_USUAL_RULE = "every week"
PREVIEW_TURN_COUNT = 4
"""The number of turns that the preview and the confirmation of a new rotation show."""


def customize_rotation_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Adapt the form for a new rotation to the group and the platform.

    The sharing rule is left out if there are no stakeholder groups. On platforms with a role picker, a
    field for the platform role takes its place.
    """
    stakeholders = groups.list_open_stakeholder_groups(ctx.tx, ctx.group.id)
    if form.is_full:
        return _add_preview(ctx, arguments, offer_participants(ctx, arguments.get("pool", ()), form))
    omitted = set() if stakeholders else {"share"}
    role_fields: tuple[FormField, ...] = ()
    if ctx.request.platform_info.has_role_picker:  # A modal has room for only five fields.
        omitted.add("share")
        role_fields = (FormField("platform_role roles", PLATFORM_ROLE_FIELD_LABEL, FieldType.ROLES),)
    fields = tuple(field for field in form.fields if field.name not in omitted)
    return replace(form, fields=(*fields, *role_fields))


def offer_participants(ctx: Context, pool: tuple[str, ...], form: Form) -> Form:
    """Offer the stakeholder groups that have voters as checkboxes, and a picker for people instead of them."""
    counts = voter_rolls.count_eligible_voters(ctx.tx, ctx.group.id)
    refs = get_stakeholder_group_refs(ctx)
    choices = tuple(
        Suggestion(
            row.name,
            Text("{name}", name=StakeholderName(row.name)),
            Plural("{n} member", "{n} members", n=counts[row.name]),
            stakeholder_group=refs[row.id],
        )
        for row in groups.list_open_stakeholder_groups(ctx.tx, ctx.group.id)
        if counts[row.name]
    )
    hint = Text("Leave blank to include everyone.")
    names = join_list(name for name in pool if name not in counts and name != EVERYONE_CHOICE)
    if not choices:
        return form.remove_fields("share").update_field("pool", field_type=FieldType.PEOPLE, hint=hint, value=names)
    form = form.update_field("pool", field_type=FieldType.CHECKBOXES, choices=choices, hint=hint, value=join_list(pool))
    people = FormField("pool people", Text("Only these people"), FieldType.PEOPLE, value=names, is_advanced=True)
    return replace(form, fields=(*form.fields, people))


def _add_preview(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Show the first turns beside a full form. Its seed stays the same until the rotation starts with it."""
    defaults = {"role": FACILITATOR_ROLE_NAME, "every": parse_series_phrase(_USUAL_RULE), "seed": ctx.generate_key()}
    values: dict[str, Any] = {**defaults, **arguments}
    command = CreateRotation(**values)
    try:
        preview = make_rotation_preview(ctx, *_make_rotation(ctx, command))
    except CommandError as error:
        preview = FormPreview(problem=error.text, turns=())
    form = form.with_initial_values({"role": ctx.localize(Text("facilitator")), "every": _USUAL_RULE})
    return replace(
        form.update_field("every", start_field="starts").update_field("role", hint=None),
        submit_label=Text("Start rotation"),
        hidden_values=(("seed", command.seed),),
        preview=preview,
    )


@router.command(customize_form=customize_rotation_form)
def create_rotation(ctx: Context, command: CreateRotation) -> Reply:
    """Create a rotation and plan its first turns.

    A form that had no preview of the turns is followed by one. A typed command starts the rotation at once.

    Raises:
        CommandError: The schedule, pool or platform role is invalid, the group has too many rotations, or
            the role already rotates and the caller has not confirmed a second one.
    """
    tx = ctx.tx
    group = ctx.group
    rotation, immediate = _make_rotation(ctx, command)
    active = rotations.list_active(tx, group.id)
    if len(active) >= MAX_ACTIVE_ROTATIONS:
        raise CommandError(
            Text(
                "This group has reached the limit of {maximum} rotations. End one before setting up another.",
                maximum=MAX_ACTIVE_ROTATIONS,
            )
        )
    duplicate = next((other for other in active if normalize_name(other.role) == normalize_name(rotation.role)), None)
    if duplicate is not None and not command.confirmed:
        text = Text(
            "A rotation for this role already exists. A new turn starts {recurrence}.",
            recurrence=duplicate.series.recurrence.describe(),
        )
        anyway = Text("Start another rotation"), "yes"
        raise CommandError(
            text,
            field_errors=(FieldError("confirmed", text, (anyway,)),),
            buttons=(views.make_edit_button(duplicate), views.make_end_button(group.id, duplicate.key)),
        )
    if ctx.request.source is RequestSource.FORM and not (command.confirmed or command.seed):
        draft = drafts.save_draft(ctx, get_signature(CreateRotation), {**ctx.request.arguments, "confirmed": "yes"})
        rotation.tiebreak_seed = _derive_seed(draft)
        planned = plan_first_turns(ctx, rotation, immediate, PREVIEW_TURN_COUNT)
        named = [(starts_at, tuple(holder.name for holder in holders)) for starts_at, holders in planned]
        return Reply(views.render_preview(rotation.role, named, draft))
    rotation.number = short_ids.allocate_number(tx, group.id, "rotation")
    tx.save(rotation)
    platform_role.reserve_platform_role(ctx, rotation)
    audit.log_event(
        ctx,
        RotationAudit.CREATED,
        rotation,
        {
            "role": rotation.role,
            "series": rotation.series.serialize(),
            "zone": group.timezone,
            "share": rotation.turn_sharing,
            "pool": [] if rotation.participant_numbers else list(command.pool),
            "holders": rotation.holders_per_turn,
            "seed": rotation.tiebreak_seed,
            **({"people": [*rotation.named_numbers]} if rotation.participant_numbers else {}),
        },
    )
    with replanning(ctx):
        if immediate:
            add_turn(ctx, rotation, immediate)
    has_stakeholders = not rotation.participant_numbers and bool(groups.list_open_stakeholder_groups(tx, group.id))
    first_turns = turns.list_for_rotation(tx, rotation.id)[:PREVIEW_TURN_COUNT]
    return Reply(
        views.render_rotation_started(rotation, first_turns, has_stakeholders=has_stakeholders),
        list_item=ListItem(
            short_id=rotation.short_id,
            title=verbatim_text(rotation.role),
            text=rotation.series.recurrence.describe(),
            created_at=ctx.now,
        ),
    ).followed_by(*render_holder_warnings(ctx, first_turns))


def _make_rotation(ctx: Context, command: CreateRotation) -> tuple[Rotation, TurnPeriod | None]:
    """Build an unsaved rotation, and its first turn if that starts now. Invalid arguments raise `CommandError`."""
    timezone = ctx.group.timezone
    phrase = command.every
    first_day = None
    if command.starts:
        recurrence = apply_start_hour(phrase.recurrence, command.starts, ctx.now, ctx.locale.timezone, timezone)
        # A start with a time is an instant, which may be on another day for the group.
        first_day = to_local_date(command.starts, ctx.locale.timezone if recurrence == phrase.recurrence else timezone)
        phrase = replace(phrase, recurrence=recurrence)
    series = make_series(ctx, phrase, timezone, field="every", first_day=first_day)
    if not (command.starts or phrase.starts) and (first := series.find_first(timezone)):
        # A rotation whose first day is today starts at once, which nobody has asked for.
        series = replace(series, first_day=series.get_day(first, timezone))
    get_next_occurrence(series, ctx.now, timezone, ctx.group.holiday, field="every")
    preview_key = command.seed or ctx.request.draft_key
    role_address, role_name = platform_role.resolve_platform_role(ctx, command.platform_role)
    stakeholder_ids, participants = resolve_pool(ctx, command.pool)
    rotation = Rotation(
        key=ctx.generate_key(),
        group_id=ctx.group.id,
        number=0,
        role=command.role,
        series=series,
        announces_handovers=command.announce,
        stakeholder_group_ids=format_numbers(stakeholder_ids),
        participant_numbers=format_numbers(participants),
        turn_sharing=command.share,
        holders_per_turn=command.holders,
        created_at=ctx.now,
        platform_role_address=role_address,
        platform_role_name=role_name,
        tiebreak_seed=_derive_seed(preview_key) if preview_key else ctx.generate_key(),
    )
    schedule = TurnSchedule(series, timezone, ctx.group.holiday)
    return rotation, find_immediate_period(ctx, schedule) if command.starts or phrase.starts else None


def find_immediate_period(ctx: Context, schedule: TurnSchedule) -> TurnPeriod | None:
    """Return a first turn that starts now, if the first day is the caller's today and no turn is still due on it."""
    today = to_local_date(ctx.now, ctx.locale.timezone)
    if schedule.series.first_day != today or schedule.is_omitted(ctx.now):
        return None
    due_at = schedule.make_period(ctx.now - datetime.resolution).ends_at
    return schedule.make_period(ctx.now) if to_local_date(due_at, ctx.locale.timezone) > today else None


def _derive_seed(preview_key: str) -> str:
    """Derive the seed from a preview's key, so that the rotation starts in the order that was previewed."""
    return sha256(preview_key.encode()).hexdigest()[:32]


def resolve_pool(ctx: Context, names: tuple[str, ...]) -> tuple[list[int], list[int]]:
    """Resolve names to stakeholder group ids and participant numbers. At least one list is empty."""
    if len(names) == 1 and normalize_name(names[0]) in _EVERYONE_KEYWORDS:
        return [], []
    stakeholders = dict[int, None]()
    participants = dict[int, None]()
    for name in (part for text in names for part in compile_localized_pattern(_MENTION_SEPARATOR).split(text)):
        candidate = _resolve_name(ctx, name)
        if isinstance(candidate, Member):
            if not candidate.can_vote or candidate.role is Role.OBSERVER or not candidate.is_active:
                raise invalid_argument_error(
                    "pool",
                    Text(
                        "{name} cannot take part in the rotation, because they are not a voting member.",
                        name=candidate.name,
                    ),
                )
            participants[candidate.participant_number] = None
        else:
            stakeholders[candidate.id] = None
    if stakeholders and participants:
        raise invalid_argument_error("pool", Text("Enter either people or stakeholder groups, not both."))
    return [*stakeholders], [*participants]


def _resolve_name(ctx: Context, name: str) -> StakeholderGroup | Member:
    """Resolve a name to a member or a stakeholder group.

    Stakeholder groups also match on part of their name, so a member takes precedence over a partial match.
    """
    tx = ctx.tx
    group = ctx.group
    search_name = f"#{ctx.membership.participant_number}" if normalize_name(name) in SELF_KEYWORDS else name
    is_stakeholder = any(
        candidate.normalized_name == normalize_name(name)
        for candidate in groups.list_open_stakeholder_groups(tx, group.id)
    )
    rows = (
        ()
        if is_stakeholder
        else tx.list_matching_people(
            group.id, search_name, ctx.request.platform_info.mentions.get(name), members_only=True
        )
    )
    if len(rows) > 1:
        raise invalid_argument_error("pool", format_ambiguous_name(ctx, name, rows))
    membership_id = rows[0].membership_id if rows else None
    if membership_id is not None and (member := memberships.find_member(tx, membership_id)):
        return member
    if rows or not groups.list_open_stakeholder_groups(tx, group.id):
        raise invalid_argument_error("pool", Text("{name} is not a member of {group}.", name=name, group=group.name))
    try:
        stakeholder: StakeholderGroup = ctx.registry.entities["stakeholder"].get(ctx, name, is_key=False)
    except CommandError as error:
        raise invalid_argument_error("pool", error.text) from error
    return stakeholder


@frozen
class EndedRotation:
    """What Undo needs to resume a rotation."""

    rotation_id: int
    seq: int
    turns: list[tuple[int, TurnStatus, datetime]]
    """The id, status and end of each turn that was stopped."""


def undo_end_rotation(ctx: Context, saved: EndedRotation) -> Reply:
    """Undo the end of a rotation, restoring its turns with their holders and confirmations.

    Raises:
        CommandError: A new rotation has been created for the same role in the meantime.
    """
    tx = ctx.tx
    rotation = rotations.get_by_id(tx, saved.rotation_id)
    if any(
        other.created_at > ctx.now - UNDO_PERIOD and other.role == rotation.role
        for other in rotations.list_active(tx, rotation.group_id)
    ):
        raise undo_conflict_error()
    audit.log_event(ctx, RotationAudit.RESUMED, rotation)
    with replanning(ctx):
        rotation.has_ended = False
        for turn_id, state, ends_at in saved.turns:
            row = turns.get_row_for_edit(tx, turn_id, ctx.now)
            row.state = state
            row.ends_at = ends_at
    change_notices.retract_change_notice(tx, rotation.group_id, saved.seq, ctx.now)
    return Reply.from_text(Text("The rotation has been resumed."))


@router.command(guards={"rotation": require_active_rotation}, undo=undo_end_rotation)
def end_rotation(ctx: Context, command: EndRotation) -> Reply:
    """End a rotation: cancel its upcoming turns, finish the current one, and notify their holders.

    The authors of reminders for its holders are told too. Their reminders are kept, so that they can readdress them.

    Raises:
        CommandError: It has already ended, or this is an Undo of its creation and somebody has answered.
    """
    rotation = command.rotation
    tx = ctx.tx
    all_turns = turns.list_for_rotation(tx, rotation.id)
    answered = {AssigneeStatus.CONFIRMED, AssigneeStatus.DECLINED}.intersection(
        assignee.state for turn in all_turns for assignee in turn.assignees
    )
    if ctx.is_undo and answered:
        raise undo_expired_error(
            Text("This cannot be undone, because a member has already accepted or declined a turn in the rotation."),
            views.make_end_button(rotation.group_id, rotation.key),
        )
    audit_seq = audit.log_event(ctx, RotationAudit.ENDED, rotation, reason=command.reason)
    with replanning(ctx):
        rotation.has_ended = True
    platform_role.sync_platform_roles(ctx, rotation.group_id)
    warnings = _notify_reminder_authors(ctx, rotation, audit_seq)
    if ctx.is_undo:
        return Reply((Paragraph(Text("This rotation has ended.")), *warnings))
    stopped = [turn for turn in all_turns if turn.is_unfinished]
    asked = {assignee.participant for turn in stopped if turn.state != TurnStatus.PLANNED for assignee in turn.holders}
    asked |= {turn.backup_number for turn in stopped}
    person_ids = notifications.list_person_ids_for_participants(tx, rotation.group_id, asked)
    change_notices.add_change_notice(ctx, audit_seq, rotation.role, person_ids)
    undo = make_undo_buttons(
        ctx,
        EndRotation,
        EndedRotation(
            rotation_id=rotation.id, seq=audit_seq, turns=[(turn.id, turn.state, turn.ends_at) for turn in stopped]
        ),
    )
    blocks = render_undoable_change(Text("Rotation ended:"), verbatim_text(rotation.role), command.reason, undo)
    return Reply.from_parts(*blocks, *warnings, *forecast.render_warnings(ctx, person_ids))


def _notify_reminder_authors(ctx: Context, rotation: Rotation, audit_seq: int) -> tuple[Paragraph, ...]:
    """Tell the authors of reminders for an ended rotation, and return the caller's own warning, if any."""
    authors = reminders.list_authors_for_rotation(ctx.tx, rotation.group_id, rotation.id)
    text = Text(
        "The rotation “{role}” has ended, so your reminders for it reach no one. Edit or cancel them.",
        role=rotation.role,
    )
    person_ids = notifications.list_person_ids_for_participants(ctx.tx, rotation.group_id, authors)
    change_notices.add_change_notice(ctx, audit_seq, rotation.role, person_ids, headline=serialize_text(text))
    return (Paragraph(text),) if ctx.person_id in person_ids else ()
