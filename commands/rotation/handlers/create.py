"""Starts and ends a rotation."""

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
"""Running rotations of one group."""
_BEFORE_MENTION = r"\s+(?:(?:{and}|&)\s+)?(?=<?@)"
SHOWN = 4
"""Turns that are shown before anybody is told."""


def create(ctx: CommandContext[UnitOfWork], command: Create) -> Reply:
    """A window first shows the turns. A typed line starts at once."""
    tx, group = ctx.tx, ctx.group
    rota, running = _new(ctx, command), rotations.list_active(tx, group.id)
    if len(running) >= MOST_ROTAS:
        raise CommandError(Text("This group has {most} rotations. End one of them first.", most=MOST_ROTAS))
    same = next((each for each in running if normalize_name(each.role) == normalize_name(rota.role)), None)
    if same is not None and not command.sure:
        text = Text("This role rotates already, {rhythm}.", rhythm=Recurrence(same.rule).words())
        anyway = Text("Start a second one"), "yes"
        raise CommandError(
            text, faults=(FieldError("sure", text, (anyway,)),), buttons=(views.ends(group.id, same.key),)
        )
    if ctx.request.source is RequestSource.FORM and not command.sure:
        draft = drafts.save_draft(ctx, get_signature(Create), {**ctx.request.given, "sure": "yes"})
        rota.seed = _seed(draft)  # A form on a page had no draft yet.
        rota.id = 0  # A preview is not stored. Queries need an id, and this one matches no turn.
        return Reply(views.preview(rota.role, _first_turns(ctx, rota), draft))
    rota.number = short_ids.next_number(tx, group.id, "rota")
    tx.save(rota)
    audit.log_event(
        ctx,
        "rota.created",
        rota,
        {
            "role": rota.role,
            "rule": rota.rule,
            "zone": group.zone,
            "first": format_timestamp(rota.anchor),
            "share": rota.share,
            "pool": [] if rota.people else list(command.pool),
            "holders": rota.holders,
            "seed": rota.seed,
            **({"people": [*rotations.numbers(rota.people)]} if rota.people else {}),
        },
    )
    update_turns(ctx, rota.id)
    speaks = not rota.people and bool(groups.list_open_stakeholders(tx, group.id))
    return Reply(views.started(rota, turns.of_rota(tx, rota.id)[:SHOWN], speaks=speaks))


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Without stakeholder groups it does not ask how they share. Where there are roles, one can move with the turns."""
    stakeholders = groups.list_open_stakeholders(ctx.tx, ctx.group.id)
    left_out = set() if stakeholders else {"share"}
    roles: tuple[FormField, ...] = ()
    if ctx.request.known.picks_roles:  # A window has room for five.
        left_out.add("share")
        roles = (FormField("badge roles", BADGE, FieldType.ROLES),)
    fields = tuple(field for field in form.fields if field.name not in left_out)
    return replace(form, fields=(*fields, *roles))


def _new(ctx: CommandContext[UnitOfWork], command: Create) -> Rotation:
    """The rotation as it would be stored. Raises CommandError."""
    zone, starts, every = ctx.group.zone, command.starts or ctx.now, command.every
    if command.starts:
        every = at_the_hour(every, starts, ctx.now, ctx.locale.zone, zone)
    anchor = first_time(every, zone, starts, ctx.now)
    if anchor is None:
        raise invalid_argument("every", Text("This date never comes."))
    draft = ctx.request.draft
    badge, badge_name = platform_role.chosen(ctx, command.badge)
    pool, people = _pool(ctx, command.pool)
    return Rotation(
        key=ctx.generate_key(),
        group_id=ctx.group.id,
        number=0,
        role=command.role,
        rule=anchor_recurrence(every, zone, anchor).rule,
        anchor=anchor,
        pool=joined(pool),
        people=joined(people),
        share=command.share,
        holders=command.holders,
        created_at=ctx.now,
        badge=badge,
        badge_name=badge_name,
        seed=_seed(draft) if draft else ctx.generate_seed(),
    )


def _seed(draft: str) -> str:
    """What was shown in a window is what starts: the lot is the same."""
    return sha256(draft.encode()).hexdigest()[:32]


def _pool(ctx: CommandContext[UnitOfWork], names: tuple[str, ...]) -> tuple[list[int], list[int]]:
    """The ids of the stakeholder groups that take part, or the numbers of the people who do. Raises CommandError."""
    stakeholders, people = dict[int, None](), dict[int, None]()
    for name in (each for typed in names for each in compile_localized(_BEFORE_MENTION).split(typed)):
        found = _who(ctx, name)
        if isinstance(found, Member):
            if not found.votes or found.role is Role.OBSERVER or not found.is_present:
                raise invalid_argument(
                    "pool", Text("{name} cannot vote here, and so takes no turns.", name=found.name)
                )
            people[found.number] = None
        else:
            stakeholders[found.id] = None
    if stakeholders and people:
        raise invalid_argument("pool", Text("Name people or stakeholder groups, not both."))
    return [*stakeholders], [*people]


def _who(ctx: CommandContext[UnitOfWork], name: str) -> StakeholderGroup | Member:
    """A stakeholder group is found by a part of its name, too. So a member of exactly this name comes first."""
    tx, group = ctx.tx, ctx.group
    own = f"#{ctx.membership.number}" if normalize_name(name) in ME else name
    is_stakeholder = any(
        each.folded == normalize_name(name) for each in groups.list_open_stakeholders(tx, group.id)
    )
    rows = (
        ()
        if is_stakeholder
        else tx.find_named(group.id, own, ctx.request.known.mentions.get(name), member=True)
    )
    if len(rows) > 1:
        raise invalid_argument("pool", several_called(ctx, name, rows))
    if rows and (seat := memberships.find_member(tx, rows[0].seat_id or 0)) is not None:
        return seat
    if rows or not groups.list_open_stakeholders(tx, group.id):
        raise invalid_argument(
            "pool", Text("{name} is not a member of {group}.", name=name, group=group.name)
        )
    try:
        stakeholder: StakeholderGroup = ctx.registry.entities["stakeholder"].find(ctx, name, False)
    except CommandError as refusal:
        raise invalid_argument("pool", refusal.text) from refusal
    return stakeholder


def _first_turns(ctx: CommandContext[UnitOfWork], rota: Rotation) -> list[views.First]:
    """The first turns, and who would have them."""
    state, dates = read_state(ctx.tx, rota, ctx.now), [rota.anchor]
    while len(dates) <= SHOWN:
        after = find_next_occurrence(Recurrence(rota.rule), ctx.group.zone, dates[-1], rota.anchor)
        if after is None:
            break
        dates.append(after)
    ahead = [
        FutureTurn(starts=starts, busy=busy(state.beside(starts, ends))) for starts, ends in pairwise(dates)
    ]
    return [
        (turn.starts, tuple(state.members[holder.number].name for holder in assigned.holders))
        for turn, assigned in zip(ahead, state.planned(ahead), strict=True)
    ]


def end(ctx: CommandContext[UnitOfWork], command: End) -> Reply:
    rota, tx, at = command.rota, ctx.tx, ctx.now
    must_run(ctx, rota)
    written = turns.of_rota(tx, rota.id)
    answered = {AssigneeStatus.CONFIRMED, AssigneeStatus.DECLINED}.intersection(
        each.state for turn in written for each in turn.people
    )
    if ctx.is_undo and answered:
        raise undo_expired_error(Text("Somebody has answered."), views.ends(rota.group_id, rota.key))
    seq = audit.log_event(ctx, "rota.ended", rota, reason=command.reason)
    rota.ended = True
    for turn in written:
        if turn.is_ahead:
            cancel_timers(ctx, turn)
            turns.to_change(tx, turn.id, at).state = TurnStatus.CANCELLED
        elif turn.state == TurnStatus.RUNNING:
            outbox.cancel_jobs(tx, FINISH_JOB, turn.key)
            row = turns.to_change(tx, turn.id, at)
            row.state, row.ends_at = TurnStatus.OVER, at
            audit.log_event(ctx, "turn.ended", turn, by=None)
    update_roles(ctx, rota.group_id)
    if ctx.is_undo:
        return Reply.of(Text("This rotation has ended."))
    stopped = [turn for turn in written if turn.is_ahead or turn.state == TurnStatus.RUNNING]
    asked = {
        each.participant for turn in stopped if turn.state != TurnStatus.PLANNED for each in turn.holders
    }
    change_notices.add_change_notice(
        ctx, seq, rota.role, notifications.list_person_ids(tx, rota.group_id, asked)
    )
    undo = make_undo_buttons(
        ctx, End, rota=rota.id, seq=seq, turns=[(turn.id, turn.state, turn.ends_at) for turn in stopped]
    )
    what = Text("{role}, {rhythm}.", role=verbatim(rota.role), rhythm=Recurrence(rota.rule).words())
    return Reply(render_ended(Text("This rotation has ended."), what, command.reason, undo))


def resume(ctx: CommandContext[UnitOfWork], before: Mapping[str, Any]) -> Reply:
    """**Undo**: all have their turns again, with their answers."""
    tx, rota = ctx.tx, rotations.get_by_id(ctx.tx, before["rota"])
    if any(
        each.created_at > ctx.now - UNDO_PERIOD and each.role == rota.role
        for each in rotations.list_active(tx, rota.group_id)
    ):
        raise undo_conflict_error()
    rota.ended = False
    audit.log_event(ctx, "rota.resumed", rota)
    for turn_id, state, ends_at in before["turns"]:
        row = turns.to_change(tx, turn_id, ctx.now)
        row.state, row.ends_at = TurnStatus(state), datetime.fromisoformat(ends_at)
        turn = turns.get_by_id(tx, turn_id)
        if state == TurnStatus.RUNNING:
            outbox.schedule_job(tx, FINISH_JOB, turn.key, turn.ends_at)
            continue
        outbox.schedule_job(tx, START_JOB, turn.key, turn.starts_at)
        asks_at = (
            turn.starts_at - ASKED
            if state == TurnStatus.PLANNED
            else backup_asked(turn.starts_at, ctx.now, turn.zone)
        )
        outbox.schedule_job(tx, OFFER_JOB, turn.key, max(asks_at, ctx.now))
    update_turns(ctx, rota.id)
    update_roles(ctx, rota.group_id)
    change_notices.retract_change_notice(tx, rota.group_id, before["seq"], ctx.now)
    return Reply.of(Text("The rotation goes on."))
