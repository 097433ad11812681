"""Creating, ending and resuming a rotation."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from datetime import datetime
from hashlib import sha256
from itertools import pairwise
from typing import Any

from bot.dates.recurrence import Recurrence, anchor_recurrence, find_next_occurrence
from bot.errors import CommandError, FieldError, invalid_argument
from bot.framework import drafts
from bot.framework.buttons import undo_expired_error
from bot.framework.context import CommandContext
from bot.framework.signature import get_signature
from bot.framework.undo import UNDO_PERIOD, make_undo_buttons, render_ended, undo_conflict_error
from bot.i18n import Text, verbatim
from bot.i18n.input_words import compile_localized
from bot.models.audit_chain import format_timestamp
from bot.models.interactions import FieldType, Form, FormField, Reply, RequestSource
from bot.models.members import Role
from bot.parse.matchers import ME
from bot.parse.member_names import several_called
from commands.rotation import views
from commands.rotation.commands import BADGE, Create, End
from commands.rotation.handlers import platform_role
from commands.rotation.handlers.participants import update_roles
from commands.rotation.handlers.planning import (
    FINISH_JOB,
    OFFER_JOB,
    START_JOB,
    busy,
    cancel_timers,
    first_time,
    read_state,
    update_turns,
)
from commands.rotation.permissions import must_run
from commands.rotation.rules.confirmation import ASKED, backup_asked
from commands.rotation.rules.order import FutureTurn
from commands.rotation.rules.role_input import at_the_hour
from storage import audit
from storage.account import change_notices, notifications
from storage.db import short_ids
from storage.db.normalize import normalize_name
from storage.engine import outbox
from storage.groups import groups
from storage.groups.groups import StakeholderGroup
from storage.members import memberships
from storage.members.memberships import Member
from storage.rotation import rotations, turns
from storage.rotation.rotations import Rotation, joined
from storage.rotation.turns import AssigneeStatus, TurnStatus
from storage.session import UnitOfWork

MOST_ROTAS = 20
"""The maximum number of active rotations in one group."""
_BEFORE_MENTION = r"\s+(?:(?:{and}|&)\s+)?(?=<?@)"
SHOWN = 4
"""The number of turns that the preview and the confirmation of a new rotation show."""


def create(ctx: CommandContext[UnitOfWork], command: Create) -> Reply:
    """Create a rotation and plan its first turns.

    A submitted form first shows a preview of the turns. A typed command starts the rotation at once.

    Raises:
        CommandError: The group has too many rotations, or the role already rotates and the caller has not
            confirmed a second one.
    """
    tx, group = ctx.tx, ctx.group
    rotation, active = _new(ctx, command), rotations.list_active(tx, group.id)
    if len(active) >= MOST_ROTAS:
        raise CommandError(Text("This group has {most} rotations. End one of them first.", most=MOST_ROTAS))
    duplicate = next(
        (other for other in active if normalize_name(other.role) == normalize_name(rotation.role)), None
    )
    if duplicate is not None and not command.sure:
        text = Text("This role rotates already, {rhythm}.", rhythm=Recurrence(duplicate.rule).words())
        anyway = Text("Start a second one"), "yes"
        raise CommandError(
            text,
            faults=(FieldError("sure", text, (anyway,)),),
            buttons=(views.ends(group.id, duplicate.key),),
        )
    if ctx.request.source is RequestSource.FORM and not command.sure:
        draft = drafts.save_draft(ctx, get_signature(Create), {**ctx.request.given, "sure": "yes"})
        rotation.seed = _seed(draft)  # A web form had no draft until now.
        rotation.id = 0  # A preview is not stored. Queries need an id, and this one matches no turn.
        return Reply(views.preview(rotation.role, _first_turns(ctx, rotation), draft))
    rotation.number = short_ids.next_number(tx, group.id, "rota")
    tx.save(rotation)
    audit.log_event(
        ctx,
        "rota.created",
        rotation,
        {
            "role": rotation.role,
            "rule": rotation.rule,
            "zone": group.zone,
            "first": format_timestamp(rotation.anchor),
            "share": rotation.share,
            "pool": [] if rotation.people else list(command.pool),
            "holders": rotation.holders,
            "seed": rotation.seed,
            **({"people": [*rotations.numbers(rotation.people)]} if rotation.people else {}),
        },
    )
    update_turns(ctx, rotation.id)
    has_stakeholders = not rotation.people and bool(groups.list_open_stakeholders(tx, group.id))
    return Reply(views.started(rotation, turns.of_rota(tx, rotation.id)[:SHOWN], speaks=has_stakeholders))


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Adapt the form for a new rotation to the group and the platform.

    The sharing rule is left out if there are no stakeholder groups. On platforms with a role picker, a
    field for the platform role takes its place.
    """
    stakeholders = groups.list_open_stakeholders(ctx.tx, ctx.group.id)
    omitted = set() if stakeholders else {"share"}
    role_fields: tuple[FormField, ...] = ()
    if ctx.request.known.picks_roles:  # A modal has room for only five fields.
        omitted.add("share")
        role_fields = (FormField("badge roles", BADGE, FieldType.ROLES),)
    fields = tuple(field for field in form.fields if field.name not in omitted)
    return replace(form, fields=(*fields, *role_fields))


def _new(ctx: CommandContext[UnitOfWork], command: Create) -> Rotation:
    """Build an unsaved rotation from the command's arguments, raising `CommandError` if they are invalid."""
    timezone, starts, recurrence = ctx.group.zone, command.starts or ctx.now, command.every
    if command.starts:
        recurrence = at_the_hour(recurrence, starts, ctx.now, ctx.locale.zone, timezone)
    anchor = first_time(recurrence, timezone, starts, ctx.now)
    if anchor is None:
        raise invalid_argument("every", Text("This date never comes."))
    draft = ctx.request.draft
    role_address, role_name = platform_role.chosen(ctx, command.badge)
    stakeholder_ids, participants = _pool(ctx, command.pool)
    return Rotation(
        key=ctx.generate_key(),
        group_id=ctx.group.id,
        number=0,
        role=command.role,
        rule=anchor_recurrence(recurrence, timezone, anchor).rule,
        anchor=anchor,
        pool=joined(stakeholder_ids),
        people=joined(participants),
        share=command.share,
        holders=command.holders,
        created_at=ctx.now,
        badge=role_address,
        badge_name=role_name,
        seed=_seed(draft) if draft else ctx.generate_seed(),
    )


def _seed(draft: str) -> str:
    """Derive the seed from the draft's key, so that the rotation starts in the order that was previewed."""
    return sha256(draft.encode()).hexdigest()[:32]


def _pool(ctx: CommandContext[UnitOfWork], names: tuple[str, ...]) -> tuple[list[int], list[int]]:
    """Resolve names to stakeholder group ids and participant numbers. At least one list is empty."""
    stakeholders, participants = dict[int, None](), dict[int, None]()
    for name in (part for text in names for part in compile_localized(_BEFORE_MENTION).split(text)):
        candidate = _who(ctx, name)
        if isinstance(candidate, Member):
            if not candidate.votes or candidate.role is Role.OBSERVER or not candidate.is_present:
                raise invalid_argument(
                    "pool", Text("{name} cannot vote here, and so takes no turns.", name=candidate.name)
                )
            participants[candidate.number] = None
        else:
            stakeholders[candidate.id] = None
    if stakeholders and participants:
        raise invalid_argument("pool", Text("Name people or stakeholder groups, not both."))
    return [*stakeholders], [*participants]


def _who(ctx: CommandContext[UnitOfWork], name: str) -> StakeholderGroup | Member:
    """Resolve a name to a member or a stakeholder group.

    Stakeholder groups also match on part of their name, so a member takes precedence over a partial match.
    """
    tx, group = ctx.tx, ctx.group
    search_name = f"#{ctx.membership.number}" if normalize_name(name) in ME else name
    is_stakeholder = any(
        candidate.folded == normalize_name(name) for candidate in groups.list_open_stakeholders(tx, group.id)
    )
    rows = (
        ()
        if is_stakeholder
        else tx.find_named(group.id, search_name, ctx.request.known.mentions.get(name), member=True)
    )
    if len(rows) > 1:
        raise invalid_argument("pool", several_called(ctx, name, rows))
    if rows and (member := memberships.find_member(tx, rows[0].seat_id or 0)) is not None:
        return member
    if rows or not groups.list_open_stakeholders(tx, group.id):
        raise invalid_argument(
            "pool", Text("{name} is not a member of {group}.", name=name, group=group.name)
        )
    try:
        stakeholder: StakeholderGroup = ctx.registry.entities["stakeholder"].find(ctx, name, False)
    except CommandError as refusal:
        raise invalid_argument("pool", refusal.text) from refusal
    return stakeholder


def _first_turns(ctx: CommandContext[UnitOfWork], rota: Rotation) -> list[views.PreviewTurn]:
    """Return the start times and holders of the first turns, without storing anything."""
    state, dates = read_state(ctx.tx, rota, ctx.now), [rota.anchor]
    while len(dates) <= SHOWN:
        after = find_next_occurrence(Recurrence(rota.rule), ctx.group.zone, dates[-1], rota.anchor)
        if after is None:
            break
        dates.append(after)
    upcoming = [
        FutureTurn(starts=starts, busy=busy(state.beside(starts, ends))) for starts, ends in pairwise(dates)
    ]
    return [
        (turn.starts, tuple(state.members[holder.number].name for holder in assigned.holders))
        for turn, assigned in zip(upcoming, state.planned(upcoming), strict=True)
    ]


def end(ctx: CommandContext[UnitOfWork], command: End) -> Reply:
    """End a rotation: cancel its upcoming turns, finish the current one, and notify their holders."""
    rotation, tx, now = command.rota, ctx.tx, ctx.now
    must_run(ctx, rotation)
    all_turns = turns.of_rota(tx, rotation.id)
    answered = {AssigneeStatus.CONFIRMED, AssigneeStatus.DECLINED}.intersection(
        assignee.state for turn in all_turns for assignee in turn.people
    )
    if ctx.is_undo and answered:
        raise undo_expired_error(Text("Somebody has answered."), views.ends(rotation.group_id, rotation.key))
    audit_seq = audit.log_event(ctx, "rota.ended", rotation, reason=command.reason)
    rotation.ended = True
    for turn in all_turns:
        if turn.is_ahead:
            cancel_timers(ctx, turn)
            turns.to_change(tx, turn.id, now).state = TurnStatus.CANCELLED
        elif turn.state == TurnStatus.RUNNING:
            outbox.cancel_jobs(tx, FINISH_JOB, turn.key)
            row = turns.to_change(tx, turn.id, now)
            row.state, row.ends_at = TurnStatus.OVER, now
            audit.log_event(ctx, "turn.ended", turn, by=None)
    update_roles(ctx, rotation.group_id)
    if ctx.is_undo:
        return Reply.of(Text("This rotation has ended."))
    stopped = [turn for turn in all_turns if turn.is_ahead or turn.state == TurnStatus.RUNNING]
    asked = {
        assignee.participant
        for turn in stopped
        if turn.state != TurnStatus.PLANNED
        for assignee in turn.holders
    }
    change_notices.add_change_notice(
        ctx, audit_seq, rotation.role, notifications.list_person_ids(tx, rotation.group_id, asked)
    )
    undo = make_undo_buttons(
        ctx,
        End,
        rota=rotation.id,
        seq=audit_seq,
        turns=[(turn.id, turn.state, turn.ends_at) for turn in stopped],
    )
    description = Text(
        "{role}, {rhythm}.", role=verbatim(rotation.role), rhythm=Recurrence(rotation.rule).words()
    )
    return Reply(render_ended(Text("This rotation has ended."), description, command.reason, undo))


def resume(ctx: CommandContext[UnitOfWork], before: Mapping[str, Any]) -> Reply:
    """Undo the end of a rotation, restoring its turns with their holders and confirmations.

    Raises:
        CommandError: A new rotation has been created for the same role in the meantime.
    """
    tx, rotation = ctx.tx, rotations.get_by_id(ctx.tx, before["rota"])
    if any(
        other.created_at > ctx.now - UNDO_PERIOD and other.role == rotation.role
        for other in rotations.list_active(tx, rotation.group_id)
    ):
        raise undo_conflict_error()
    rotation.ended = False
    audit.log_event(ctx, "rota.resumed", rotation)
    for turn_id, state, ends_at in before["turns"]:
        row = turns.to_change(tx, turn_id, ctx.now)
        row.state, row.ends_at = TurnStatus(state), datetime.fromisoformat(ends_at)
        turn = turns.get_by_id(tx, turn_id)
        if state == TurnStatus.RUNNING:
            outbox.schedule_job(tx, FINISH_JOB, turn.key, turn.ends_at)
            continue
        outbox.schedule_job(tx, START_JOB, turn.key, turn.starts_at)
        offer_at = (
            turn.starts_at - ASKED
            if state == TurnStatus.PLANNED
            else backup_asked(turn.starts_at, ctx.now, turn.zone)
        )
        outbox.schedule_job(tx, OFFER_JOB, turn.key, max(offer_at, ctx.now))
    update_turns(ctx, rotation.id)
    update_roles(ctx, rotation.group_id)
    change_notices.retract_change_notice(tx, rotation.group_id, before["seq"], ctx.now)
    return Reply.of(Text("The rotation goes on."))
