"""What people are told about memberships: who waits to be let in, and who added or removed them."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace

from bot.blocks import Paragraph, StatusLine
from bot.framework.context import CommandContext, MessageContext
from bot.framework.inbox import InboxItem
from bot.i18n import Bold, Text
from bot.models.delivery_log import NEW_WINDOW
from bot.models.interactions import MessageContent
from bot.models.members import Group
from commands.general.members.handlers import admission, pending_invitations
from commands.general.members.handlers.newcomer_guide import guide_for
from commands.general.members.views import members as views
from storage import audit
from storage.account import delivery_log
from storage.engine import outbox
from storage.groups import groups
from storage.members import memberships, people
from storage.members.memberships import Member
from storage.session import UnitOfWork

APPOINTED = "coordinator appointed"
"""Tells the channels what nobody should do in silence. Its subject: the group, the entry, the participant."""
NEVER_BELONGED = "members voided"
"""The same about people whose votes were taken out. Its subject: the group, who did it, and the participants."""
TOLD_FOR = NEW_WINDOW
"""How long somebody is told that they were removed."""


def about_waiting(ctx: CommandContext[UnitOfWork], number: int) -> list[str]:
    """Each coordinator hears that somebody wants to join. Returns their names."""
    coordinators = [
        each for each in memberships.list_coordinators(ctx.tx, ctx.group.id) if each.number != number
    ]
    for coordinator in coordinators:
        delivery_log.wake(ctx.tx, coordinator.person_id, ctx.now)
    return [each.name for each in coordinators]


def post(ctx: CommandContext[UnitOfWork], kind: str, number: int, entry: int) -> None:
    """In all channels of the group: about a participant, with what the entry of the record holds."""
    for home in groups.list_channel_addresses(ctx.tx, ctx.group.id):
        outbox.enqueue_message(ctx.tx, kind, f"{ctx.group.id}/{entry}/{number}", home, ctx.now)


def never_belonged(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    group_id, *numbers = map(int, context.subject.split("/"))
    found = (memberships.find_latest_by_number(context.tx, group_id, number) for number in numbers)
    by, *names = (seat.name for seat in found if seat is not None)
    group = people.get_group(context.tx, group_id)
    text = Text("{by} removed {names}, who never belonged here.", by=by, names=views.some(names))
    counted = Text("Open polls are counted without these votes.")
    return MessageContent((StatusLine(text, counted),), group.reader)


def coordinator_appointed(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    group, name, by = _about_participant(context, "administrator")
    if name is None or by is None:
        return None
    text = Text(
        "{who} coordinates {group} now. {by}, an administrator, decided this.",
        who=Bold(name),
        group=group.name,
        by=by,
    )
    return MessageContent((Paragraph(text),), group.reader)


def _about_participant(
    context: MessageContext[UnitOfWork], field: str
) -> tuple[Group, str | None, str | None]:
    """The group, the name of the participant, and the `field` of the entry in the record. None: it was erased."""
    group_id, entry, number = map(int, context.subject.split("/"))
    who = memberships.find_latest_by_number(context.tx, group_id, number)
    value = audit.find_personal_value(context.tx, group_id, entry, field)
    return people.get_group(context.tx, group_id), who.name if who else None, value


def needs(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """People who want to join the groups that the person coordinates, and what others did with the person's own
    membership."""
    tx, person_id = ctx.tx, ctx.person.id
    if person_id is None:
        return
    own = groups.list_for_person(tx, person_id)
    for mine in own:
        if mine.coordinates:
            yield from admission.needs(ctx, mine)
            yield from pending_invitations.unreached(ctx, mine)
    for seat in memberships.changed_by_others(tx, person_id, ctx.now - TOLD_FOR):
        group = people.get_group(tx, seat.group_id)
        if seat.until is not None and any(mine.id == group.id and mine.is_present for mine in own):
            continue  # They are back.
        if seat.until is not None:
            ended = audit.latest_of_kind(tx, group.id, f"#{seat.number}", "member.removed")
            reason = audit.find_personal_value(tx, group.id, ended.seq, "reason") if ended else None
            if seat.pending:
                yield InboxItem(Text("{group} did not let you in.", group=Bold(group.name)), page=None)
                continue
            gone = Text(
                "You are no longer a member of {group}: {reason}", group=Bold(group.name), reason=reason or ""
            )
            yield InboxItem(gone, page=None)
        elif seat.answered_at is not None:
            need = views.was_answered(group, seat)
            yield _with_guide(tx, seat, need) if seat.since > ctx.now - TOLD_FOR else need
        else:
            by = memberships.find_by_number(tx, seat.group_id, seat.added_by)
            yield _with_guide(tx, seat, views.was_added(group, by.name if by else ""))


def _with_guide(tx: UnitOfWork, seat: Member, need: InboxItem) -> InboxItem:
    guide = guide_for(tx, seat.group_id, seat.number)
    return replace(need, text=Text("{said} {sentence}", said=need.text, sentence=guide)) if guide else need
