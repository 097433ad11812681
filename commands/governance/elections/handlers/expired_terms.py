"""Terms that are over. A date alone ends nothing: the group reads it, until somebody follows or they are let go."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from datetime import datetime
from typing import Any

from bot.blocks import Block, Facts, button
from bot.errors import Refusal
from bot.framework import buttons as offers
from bot.framework.commands import Need
from bot.framework.feature import Call, MembersChanged, passes
from bot.framework.summaries import Item, ReportContext
from bot.framework.undo import changed_since, undo_step
from bot.i18n import Text, Words
from bot.models.interactions import Reply
from bot.models.members import Group, Role, Stage
from bot.rendering.phrases import lines, of_group
from bot.rendering.role_labels import terms_ended
from commands.governance.elections import views
from commands.governance.elections.commands import Release, TermsEnd
from commands.governance.elections.handlers.candidacy import last_poll
from storage import audit, elections
from storage.account import change_notices, delivery_log
from storage.digests import pinned_card
from storage.groups import groups, seat_limits
from storage.members import memberships, offices, people, terms_of_office
from storage.members.offices import Authority
from storage.members.terms_of_office import Position
from storage.session import Session


def release(call: Call[Session], command: Release) -> Reply:
    """Facilitators are members afterwards, and members are observers. Coordinators stay until members have voted."""
    tx, group = call.tx, call.group
    going = terms_of_office.to_release(tx, group.id, call.at)
    staying = [seat.name for seat in terms_of_office.over(tx, group.id, call.at) if seat not in going]
    if not going and staying:
        raise Refusal(views.stay(staying), buttons=(views.elect_button(group.id),))
    if not going:
        raise Refusal(Text("No term is over."))
    # Terms that are at stake end with the election. If there are no others, the first one explains that.
    going = [seat for seat in going if passes(offices.require_not_party, call, seat)] or going
    before = []
    for seat in going:
        after = Position.after_term(seat)
        offices.change_office(call, seat, after, Authority.TERM_END)
        seq = _add_entry(call, "member.released", seat.number, after)
        change_notices.tell(call, seq, seat.name, [seat.person_id])
        was = {"role": seat.role, "votes": seat.votes, "terms": seat.terms}
        before.append({"seat": seat.id, "seq": seq, "now": after.role, "until": seat.term_until, "was": was})
    call.emit(MembersChanged(tuple(seat.number for seat in going)))
    return views.released(going, staying, group.id, undo_step(call, Release, seats=before))


def take_back(call: Call[Session], before: Mapping[str, Any]) -> Reply:
    """**Undo**, unless one of them has another role or term by now."""
    tx, found = call.tx, []
    for each in before["seats"]:
        seat = memberships.seat(tx, each["seat"])
        if seat is None or seat.until or seat.term_until or seat.role != each["now"]:
            raise changed_since()
        found.append((seat, each))
    for seat, each in found:
        was = Position(Role(each["was"]["role"]), datetime.fromisoformat(each["until"]), each["was"]["votes"])
        offices.restore_term(call, seat, was, each["was"]["terms"])
        _add_entry(call, "member.kept", seat.number, was)
        change_notices.take_back(tx, seat.group_id, each["seq"], call.at)
    pinned_card.refresh(tx, call.group.id)
    call.emit(MembersChanged(tuple(seat.number for seat, _ in found)))
    return Reply.of(Text("They have their places again."))


def _add_entry(call: Call[Session], kind: str, number: int, position: Position) -> int:
    about = audit.NewThing(call.group.id, f"#{number}")
    entry = audit.note(call, kind, about, {"participant": number, **position.facts})
    offices.announce(call, entry)
    return entry


def end(call: Call[Session], command: TermsEnd) -> Reply:
    """A timer. The term may have been renewed meanwhile."""
    tx, group = call.tx, command.terms_of
    if group.stage is not Stage.CLOSED and terms_of_office.over(tx, group.id, call.at):
        pinned_card.refresh(tx, group.id)
        delivery_log.wake_coordinators(tx, group.id, call.at)
    return Reply(())


def find_group(call: Call[Session], typed: str, is_key: bool) -> Group:
    return people.group_of(call.tx, int(typed))


def needs(call: Call[Session]) -> Iterable[Need]:
    """For coordinators. Not of a role for which an election is under way."""
    tx = call.tx
    for mine in groups.groups_of(tx, call.person.id or 0):
        over = terms_of_office.over(tx, mine.id, call.at) if mine.coordinates else []
        elected = _being_elected(tx, mine.id, call.at) if over else set()
        if over := [seat for seat in over if seat.role not in elected]:
            can_go = any(seat.role is not Role.COORDINATOR for seat in over)
            buttons = (
                *((button(Text("Let them go"), "election release", mine.id),) if can_go else ()),
                views.elect_button(mine.id),
            )
            text = Text(
                "{said} {sentence}",
                said=terms_ended(seat.term_until for seat in over),
                sentence=views.names(over),
            )
            elsewhere = groups.elsewhere(tx, call.group_or_none, mine.id)
            yield Need(
                of_group(elsewhere, text), buttons, key=f"terms {mine.id}", page=offers.members(mine.id)
            )


def _being_elected(tx: Session, group_id: int, at: datetime) -> set[Role]:
    return {
        each.gives for each in elections.current(tx, group_id, at) if not last_poll(tx, each.key).ended_at
    }


def on_pinned_card(context: ReportContext[Session]) -> Iterable[Item]:
    if over := terms_of_office.over(context.tx, context.group.id, context.at):
        yield Item(context.at, terms_ended(seat.term_until for seat in over))


def on_group_page(call: Call[Session]) -> Iterable[Block]:
    """Who coordinates and until when, terms that are over, and free places."""
    tx, group = call.tx, call.group
    if group.stage is Stage.CLOSED:
        return ()
    rows: list[tuple[Words, Words]] = []
    if coordinators := memberships.coordinators(tx, group.id):
        rows.append((Text("Who coordinates"), lines(*map(views.holder, coordinators))))
    if over := terms_of_office.over(tx, group.id, call.at):
        rows.append((Text("Terms", context="of office"), terms_ended(seat.term_until for seat in over)))
    rows += ((Text("Places"), free) for free in seat_limits.free(tx, group.id, call.at))
    return (Facts(tuple(rows)),) if rows else ()
