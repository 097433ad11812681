"""Ending the terms of office that have expired.

The end date alone removes nobody. The group sees that the term has expired until a successor is elected or
a coordinator ends it.
"""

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
    """End all expired terms: facilitators become members, and members become observers.

    Coordinators remain in office until members have voted.
    """
    tx, group = ctx.tx, ctx.group
    outgoing = terms_of_office.to_release(tx, group.id, ctx.now)
    coordinators = [
        member.name for member in terms_of_office.over(tx, group.id, ctx.now) if member not in outgoing
    ]
    if not outgoing and coordinators:
        raise CommandError(views.stay(coordinators), buttons=(views.elect_button(group.id),))
    if not outgoing:
        raise CommandError(Text("No term is over."))
    # Terms that are up for election end with its result. If there are no others, changing the first one
    # raises the error that explains this.
    outgoing = [
        member for member in outgoing if passes_guard(offices.require_not_party, ctx, member)
    ] or outgoing
    before = []
    for member in outgoing:
        after = Office.after_term(member)
        offices.change_office(ctx, member, after, Authority.TERM_END)
        seq = _add_entry(ctx, "member.released", member.number, after)
        change_notices.add_change_notice(ctx, seq, member.name, [member.person_id])
        previous = {"role": member.role, "votes": member.votes, "terms": member.terms}
        before.append(
            {"seat": member.id, "seq": seq, "now": after.role, "until": member.term_until, "was": previous}
        )
    ctx.emit(MembersChanged(tuple(member.number for member in outgoing)))
    return views.released(outgoing, coordinators, group.id, make_undo_buttons(ctx, Release, seats=before))


def take_back(ctx: CommandContext[UnitOfWork], before: Mapping[str, Any]) -> Reply:
    """Restore the ended terms, unless one of the members has since left or got another role or term."""
    tx, restorable = ctx.tx, []
    for saved in before["seats"]:
        member = memberships.find_member(tx, saved["seat"])
        if member is None or member.until or member.term_until or member.role != saved["now"]:
            raise undo_conflict_error()
        restorable.append((member, saved))
    for member, saved in restorable:
        office = Office(
            Role(saved["was"]["role"]), datetime.fromisoformat(saved["until"]), saved["was"]["votes"]
        )
        offices.restore_term(ctx, member, office, saved["was"]["terms"])
        _add_entry(ctx, "member.kept", member.number, office)
        change_notices.retract_change_notice(tx, member.group_id, saved["seq"], ctx.now)
    pinned_card.refresh(tx, ctx.group.id)
    ctx.emit(MembersChanged(tuple(member.number for member, _ in restorable)))
    return Reply.of(Text("They have their places again."))


def _add_entry(ctx: CommandContext[UnitOfWork], kind: str, number: int, position: Office) -> int:
    entity = audit.NewEntity(ctx.group.id, f"#{number}")
    entry = audit.log_event(ctx, kind, entity, {"participant": number, **position.facts})
    offices.announce(ctx, entry)
    return entry
