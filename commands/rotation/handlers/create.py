"""Starts and ends a rotation."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from datetime import datetime
from hashlib import sha256
from itertools import pairwise
from typing import Any

from bot.dates.recurrence import Rhythm, following, settled
from bot.engine import drafts
from bot.errors import Fault, Refusal, malformed
from bot.framework.buttons import too_late
from bot.framework.feature import Call
from bot.framework.signature import spec_of
from bot.framework.undo import UNDO_FOR, changed_since, ended, undo_step
from bot.i18n import Text, verbatim
from bot.i18n.input_words import pattern
from bot.models.audit_chain import stamp
from bot.models.interactions import Door, Field, Form, Input, Reply
from bot.models.members import Role
from bot.parse.matchers import ME
from bot.parse.member_names import several_called
from commands.rotation import views
from commands.rotation.commands import BADGE, Create, End
from commands.rotation.handlers import platform_role
from commands.rotation.handlers.participants import must_run, update_roles
from commands.rotation.handlers.planning import busy, cancel_timers, first_time, read_state, update_turns
from commands.rotation.rules.confirmation import ASKED, backup_asked
from commands.rotation.rules.order import FutureTurn
from commands.rotation.rules.role_input import at_the_hour
from storage import audit
from storage.account import change_notices, notifications
from storage.db import short_ids
from storage.db.normalize import folded
from storage.engine import outbox
from storage.groups import groups
from storage.groups.groups import Stakeholder
from storage.members import memberships
from storage.members.memberships import MemberSeat
from storage.rotation import rotations, turns
from storage.rotation.rotations import Rota, joined
from storage.rotation.turns import HolderState, State
from storage.session import Session

MOST_ROTAS = 20
"""Running rotations of one group."""
_BEFORE_MENTION = r"\s+(?:(?:{and}|&)\s+)?(?=<?@)"
SHOWN = 4
"""Turns that are shown before anybody is told."""


def create(call: Call[Session], command: Create) -> Reply:
    """A window first shows the turns. A typed line starts at once."""
    tx, group = call.tx, call.group
    rota, running = _new(call, command), rotations.running(tx, group.id)
    if len(running) >= MOST_ROTAS:
        raise Refusal(Text("This group has {most} rotations. End one of them first.", most=MOST_ROTAS))
    same = next((each for each in running if folded(each.role) == folded(rota.role)), None)
    if same is not None and not command.sure:
        text = Text("This role rotates already, {rhythm}.", rhythm=Rhythm(same.rule).words())
        anyway = Text("Start a second one"), "yes"
        raise Refusal(
            text, faults=(Fault("sure", text, (anyway,)),), buttons=(views.ends(group.id, same.key),)
        )
    if call.request.door is Door.FORM and not command.sure:
        draft = drafts.keep(call, spec_of(Create), {**call.request.given, "sure": "yes"})
        rota.seed = _seed(draft)  # A form on a page had no draft yet.
        rota.id = 0  # A preview is not stored. Queries need an id, and this one matches no turn.
        return Reply(views.preview(rota.role, _first_turns(call, rota), draft))
    rota.number = short_ids.next_number(tx, group.id, "rota")
    tx.save(rota)
    audit.note(call, "rota.created", rota, {
        "role": rota.role, "rule": rota.rule, "zone": group.zone, "first": stamp(rota.anchor), "share": rota.share,
        "pool": [] if rota.people else list(command.pool), "holders": rota.holders, "seed": rota.seed,
        **({"people": [*rotations.numbers(rota.people)]} if rota.people else {}),
    })  # fmt: skip
    update_turns(call, rota.id)
    speaks = not rota.people and bool(groups.open_stakeholders(tx, group.id))
    return Reply(views.started(rota, turns.of_rota(tx, rota.id)[:SHOWN], speaks=speaks))


def window(call: Call[Session], known: Mapping[str, Any], form: Form) -> Form:
    """Without stakeholder groups it does not ask how they share. Where there are roles, one can move with the turns."""
    stakeholders = groups.open_stakeholders(call.tx, call.group.id)
    left_out = set() if stakeholders else {"share"}
    roles: tuple[Field, ...] = ()
    if call.request.known.picks_roles:  # A window has room for five.
        left_out.add("share")
        roles = (Field("badge roles", BADGE, Input.ROLES),)
    fields = tuple(field for field in form.fields if field.name not in left_out)
    return replace(form, fields=(*fields, *roles))


def _new(call: Call[Session], command: Create) -> Rota:
    """The rotation as it would be stored. Raises Refusal."""
    zone, starts, every = call.group.zone, command.starts or call.at, command.every
    if command.starts:
        every = at_the_hour(every, starts, call.at, call.reader.zone, zone)
    anchor = first_time(every, zone, starts, call.at)
    if anchor is None:
        raise malformed("every", Text("This date never comes."))
    draft, (badge, badge_name) = call.request.draft, platform_role.chosen(call, command.badge)
    pool, people = _pool(call, command.pool)
    return Rota(
        key=call.key(),
        group_id=call.group.id,
        number=0,
        role=command.role,
        rule=settled(every, zone, anchor).rule,
        anchor=anchor,
        pool=joined(pool),
        people=joined(people),
        share=command.share,
        holders=command.holders,
        created_at=call.at,
        badge=badge,
        badge_name=badge_name,
        seed=_seed(draft) if draft else call.chance(),
    )


def _seed(draft: str) -> str:
    """What was shown in a window is what starts: the lot is the same."""
    return sha256(draft.encode()).hexdigest()[:32]


def _pool(call: Call[Session], names: tuple[str, ...]) -> tuple[list[int], list[int]]:
    """The ids of the stakeholder groups that take part, or the numbers of the people who do. Raises Refusal."""
    stakeholders, people = dict[int, None](), dict[int, None]()
    for name in (each for typed in names for each in pattern(_BEFORE_MENTION).split(typed)):
        found = _who(call, name)
        if isinstance(found, MemberSeat):
            if not found.votes or found.role is Role.OBSERVER or not found.is_present:
                raise malformed(
                    "pool", Text("{name} cannot vote here, and so takes no turns.", name=found.name)
                )
            people[found.number] = None
        else:
            stakeholders[found.id] = None
    if stakeholders and people:
        raise malformed("pool", Text("Name people or stakeholder groups, not both."))
    return [*stakeholders], [*people]


def _who(call: Call[Session], name: str) -> Stakeholder | MemberSeat:
    """A stakeholder group is found by a part of its name, too. So a member of exactly this name comes first."""
    tx, group = call.tx, call.group
    own = f"#{call.seat.number}" if folded(name) in ME else name
    is_stakeholder = any(each.folded == folded(name) for each in groups.open_stakeholders(tx, group.id))
    rows = (
        ()
        if is_stakeholder
        else tx.find_named(group.id, own, call.request.known.mentions.get(name), member=True)
    )
    if len(rows) > 1:
        raise malformed("pool", several_called(call, name, rows))
    if rows and (seat := memberships.seat(tx, rows[0].seat_id or 0)) is not None:
        return seat
    if rows or not groups.open_stakeholders(tx, group.id):
        raise malformed("pool", Text("{name} is not a member of {group}.", name=name, group=group.name))
    try:
        stakeholder: Stakeholder = call.registry.records["stakeholder"].find(call, name, False)
    except Refusal as refusal:
        raise malformed("pool", refusal.text) from refusal
    return stakeholder


def _first_turns(call: Call[Session], rota: Rota) -> list[views.First]:
    """The first turns, and who would have them."""
    state, dates = read_state(call.tx, rota, call.at), [rota.anchor]
    while len(dates) <= SHOWN:
        after = following(Rhythm(rota.rule), call.group.zone, dates[-1], rota.anchor)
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


def end(call: Call[Session], command: End) -> Reply:
    rota, tx, at = command.rota, call.tx, call.at
    must_run(call, rota)
    written = turns.of_rota(tx, rota.id)
    answered = {HolderState.CONFIRMED, HolderState.DECLINED}.intersection(
        each.state for turn in written for each in turn.people
    )
    if call.is_undo and answered:
        raise too_late(Text("Somebody has answered."), views.ends(rota.group_id, rota.key))
    seq = audit.note(call, "rota.ended", rota, reason=command.reason)
    rota.ended = True
    for turn in written:
        if turn.is_ahead:
            cancel_timers(call, turn)
            turns.to_change(tx, turn.id, at).state = State.CANCELLED
        elif turn.state == State.RUNNING:
            outbox.cancel_timers(tx, "rota finish", turn.key)
            row = turns.to_change(tx, turn.id, at)
            row.state, row.ends_at = State.OVER, at
            audit.note(call, "turn.ended", turn, by=None)
    update_roles(call, rota.group_id)
    if call.is_undo:
        return Reply.of(Text("This rotation has ended."))
    stopped = [turn for turn in written if turn.is_ahead or turn.state == State.RUNNING]
    asked = {each.participant for turn in stopped if turn.state != State.PLANNED for each in turn.holders}
    change_notices.tell(call, seq, rota.role, notifications.persons_of(tx, rota.group_id, asked))
    undo = undo_step(
        call, End, rota=rota.id, seq=seq, turns=[(turn.id, turn.state, turn.ends_at) for turn in stopped]
    )
    what = Text("{role}, {rhythm}.", role=verbatim(rota.role), rhythm=Rhythm(rota.rule).words())
    return Reply(ended(Text("This rotation has ended."), what, command.reason, undo))


def resume(call: Call[Session], before: Mapping[str, Any]) -> Reply:
    """**Undo**: all have their turns again, with their answers."""
    tx, rota = call.tx, rotations.by_id(call.tx, before["rota"])
    if any(
        each.created_at > call.at - UNDO_FOR and each.role == rota.role
        for each in rotations.running(tx, rota.group_id)
    ):
        raise changed_since()
    rota.ended = False
    audit.note(call, "rota.resumed", rota)
    for turn_id, state, ends_at in before["turns"]:
        row = turns.to_change(tx, turn_id, call.at)
        row.state, row.ends_at = State(state), datetime.fromisoformat(ends_at)
        turn = turns.by_id(tx, turn_id)
        if state == State.RUNNING:
            outbox.add_timer(tx, "rota finish", turn.key, turn.ends_at)
            continue
        outbox.add_timer(tx, "rota start", turn.key, turn.starts_at)
        asks_at = (
            turn.starts_at - ASKED
            if state == State.PLANNED
            else backup_asked(turn.starts_at, call.at, turn.zone)
        )
        outbox.add_timer(tx, "rota ask", turn.key, max(asks_at, call.at))
    update_turns(call, rota.id)
    update_roles(call, rota.group_id)
    change_notices.take_back(tx, rota.group_id, before["seq"], call.at)
    return Reply.of(Text("The rotation goes on."))
