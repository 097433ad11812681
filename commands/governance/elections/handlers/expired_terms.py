"""Terms that are over. A date alone ends nothing: the group reads it, until somebody follows or they are let go."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime
from typing import Any

from bot.errors import CommandError
from bot.framework.context import CommandContext
from bot.framework.events import MembersChanged
from bot.framework.feature import passes_guard
from bot.framework.undo import make_undo_buttons, undo_conflict_error
from bot.i18n import Text
from bot.models.interactions import Reply
from bot.models.members import Role
from commands.governance.elections import views
from commands.governance.elections.commands import Release
from storage import audit
from storage.account import change_notices
from storage.digests import pinned_card
from storage.members import memberships, offices, terms_of_office
from storage.members.offices import Authority
from storage.members.terms_of_office import Office
from storage.session import UnitOfWork


def release(ctx: CommandContext[UnitOfWork], command: Release) -> Reply:
    """Facilitators are members afterwards, and members are observers. Coordinators stay until members have voted."""
    tx, group = ctx.tx, ctx.group
    going = terms_of_office.to_release(tx, group.id, ctx.now)
    staying = [seat.name for seat in terms_of_office.over(tx, group.id, ctx.now) if seat not in going]
    if not going and staying:
        raise CommandError(views.stay(staying), buttons=(views.elect_button(group.id),))
    if not going:
        raise CommandError(Text("No term is over."))
    # Terms that are at stake end with the election. If there are no others, the first one explains that.
    going = [seat for seat in going if passes_guard(offices.require_not_party, ctx, seat)] or going
    before = []
    for seat in going:
        after = Office.after_term(seat)
        offices.change_office(ctx, seat, after, Authority.TERM_END)
        seq = _add_entry(ctx, "member.released", seat.number, after)
        change_notices.add_change_notice(ctx, seq, seat.name, [seat.person_id])
        was = {"role": seat.role, "votes": seat.votes, "terms": seat.terms}
        before.append({"seat": seat.id, "seq": seq, "now": after.role, "until": seat.term_until, "was": was})
    ctx.emit(MembersChanged(tuple(seat.number for seat in going)))
    return views.released(going, staying, group.id, make_undo_buttons(ctx, Release, seats=before))


def take_back(ctx: CommandContext[UnitOfWork], before: Mapping[str, Any]) -> Reply:
    """**Undo**, unless one of them has another role or term by now."""
    tx, found = ctx.tx, []
    for each in before["seats"]:
        seat = memberships.find_member(tx, each["seat"])
        if seat is None or seat.until or seat.term_until or seat.role != each["now"]:
            raise undo_conflict_error()
        found.append((seat, each))
    for seat, each in found:
        was = Office(Role(each["was"]["role"]), datetime.fromisoformat(each["until"]), each["was"]["votes"])
        offices.restore_term(ctx, seat, was, each["was"]["terms"])
        _add_entry(ctx, "member.kept", seat.number, was)
        change_notices.retract_change_notice(tx, seat.group_id, each["seq"], ctx.now)
    pinned_card.refresh(tx, ctx.group.id)
    ctx.emit(MembersChanged(tuple(seat.number for seat, _ in found)))
    return Reply.of(Text("They have their places again."))


def _add_entry(ctx: CommandContext[UnitOfWork], kind: str, number: int, position: Office) -> int:
    about = audit.NewEntity(ctx.group.id, f"#{number}")
    entry = audit.log_event(ctx, kind, about, {"participant": number, **position.facts})
    offices.announce(ctx, entry)
    return entry
