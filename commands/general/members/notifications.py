"""What people are told about memberships: who waits to be let in, and who added or removed them."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace

from bot.blocks import Paragraph, State
from bot.framework.commands import Need
from bot.framework.feature import Call, MessageContext
from bot.i18n import Bold, Text
from bot.models.delivery_log import NEW_WINDOW
from bot.models.interactions import View
from bot.models.members import Group
from commands.general.members.handlers import admission, pending_invitations
from commands.general.members.handlers.newcomer_guide import guide_for
from commands.general.members.views import members as views
from storage import audit
from storage.account import delivery_log
from storage.engine import outbox
from storage.groups import groups
from storage.members import memberships, people
from storage.members.memberships import MemberSeat
from storage.session import Session

APPOINTED = "coordinator appointed"
"""Tells the channels what nobody should do in silence. Its subject: the group, the entry, the participant."""
NEVER_BELONGED = "members voided"
"""The same about people whose votes were taken out. Its subject: the group, who did it, and the participants."""
TOLD_FOR = NEW_WINDOW
"""How long somebody is told that they were removed."""


def about_waiting(call: Call[Session], number: int) -> list[str]:
    """Each coordinator hears that somebody wants to join. Returns their names."""
    coordinators = [
        each for each in memberships.coordinators(call.tx, call.group.id) if each.number != number
    ]
    for coordinator in coordinators:
        delivery_log.wake(call.tx, coordinator.person_id, call.at)
    return [each.name for each in coordinators]


def post(call: Call[Session], kind: str, number: int, entry: int) -> None:
    """In all channels of the group: about a participant, with what the entry of the record holds."""
    for home in groups.homes(call.tx, call.group.id):
        outbox.post(call.tx, kind, f"{call.group.id}/{entry}/{number}", home, call.at)


def never_belonged(context: MessageContext[Session]) -> View | None:
    group_id, *numbers = map(int, context.subject.split("/"))
    found = (memberships.last_of(context.tx, group_id, number) for number in numbers)
    by, *names = (seat.name for seat in found if seat is not None)
    group = people.group_of(context.tx, group_id)
    text = Text("{by} removed {names}, who never belonged here.", by=by, names=views.some(names))
    counted = Text("Open polls are counted without these votes.")
    return View((State(text, counted),), group.reader)


def coordinator_appointed(context: MessageContext[Session]) -> View | None:
    group, name, by = _about_participant(context, "administrator")
    if name is None or by is None:
        return None
    text = Text(
        "{who} coordinates {group} now. {by}, an administrator, decided this.",
        who=Bold(name),
        group=group.name,
        by=by,
    )
    return View((Paragraph(text),), group.reader)


def _about_participant(context: MessageContext[Session], field: str) -> tuple[Group, str | None, str | None]:
    """The group, the name of the participant, and the `field` of the entry in the record. None: it was erased."""
    group_id, entry, number = map(int, context.subject.split("/"))
    who = memberships.last_of(context.tx, group_id, number)
    value = audit.opening(context.tx, group_id, entry, field)
    return people.group_of(context.tx, group_id), who.name if who else None, value


def needs(call: Call[Session]) -> Iterable[Need]:
    """People who want to join the groups that the person coordinates, and what others did with the person's own
    membership."""
    tx, person_id = call.tx, call.person.id
    if person_id is None:
        return
    own = groups.groups_of(tx, person_id)
    for mine in own:
        if mine.coordinates:
            yield from admission.needs(call, mine)
            yield from pending_invitations.unreached(call, mine)
    for seat in memberships.changed_by_others(tx, person_id, call.at - TOLD_FOR):
        group = people.group_of(tx, seat.group_id)
        if seat.until is not None and any(mine.id == group.id and mine.is_present for mine in own):
            continue  # They are back.
        if seat.until is not None:
            ended = audit.latest_of_kind(tx, group.id, f"#{seat.number}", "member.removed")
            reason = audit.opening(tx, group.id, ended.seq, "reason") if ended else None
            if seat.pending:
                yield Need(Text("{group} did not let you in.", group=Bold(group.name)), page=None)
                continue
            gone = Text(
                "You are no longer a member of {group}: {reason}", group=Bold(group.name), reason=reason or ""
            )
            yield Need(gone, page=None)
        elif seat.answered_at is not None:
            need = views.was_answered(group, seat)
            yield _with_guide(tx, seat, need) if seat.since > call.at - TOLD_FOR else need
        else:
            by = memberships.by_number(tx, seat.group_id, seat.added_by)
            yield _with_guide(tx, seat, views.was_added(group, by.name if by else ""))


def _with_guide(tx: Session, seat: MemberSeat, need: Need) -> Need:
    guide = guide_for(tx, seat.group_id, seat.number)
    return replace(need, text=Text("{said} {sentence}", said=need.text, sentence=guide)) if guide else need
