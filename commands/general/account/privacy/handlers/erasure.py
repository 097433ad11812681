"""`/privacy erase`: first the person leaves their groups, then their data is erased. All of it is one transaction."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from bot.errors import CommandError, permission_denied
from bot.framework.context import CommandContext
from bot.framework.events import MemberLeft, PollEnded
from bot.framework.member_events import MemberDeactivated
from bot.i18n import Text
from bot.models.interactions import Reply
from bot.models.members import GroupStatus
from bot.rendering.formatter import PlainMarkup, format_text
from commands.general.account.privacy import views
from commands.general.account.privacy.commands import Anonymize, Erase, Keep
from commands.general.account.privacy.handlers.show import was_erased
from commands.general.account.privacy.permissions import may_erase
from storage import audit
from storage.account import delegations, erasure, merging, personal_data, retention
from storage.account.personal_data import Part
from storage.account.retention import Forgetting
from storage.members import memberships, offices, people
from storage.members.memberships import Member
from storage.session import UnitOfWork

ERASED, LEFT, ANONYMIZED = "member.erased", "member.left", "member.anonymized"


def erase(ctx: CommandContext[UnitOfWork], command: Erase) -> Reply:
    if ctx.person.id is None:
        return views.nothing(erased=was_erased(ctx))
    merging.lock(ctx.tx, ctx.person.id)
    may_erase(ctx)
    return replace(views.done(erase_person(ctx, ctx.person.id, is_asked=True)), is_farewell=True)


def anonymize(ctx: CommandContext[UnitOfWork], command: Anonymize) -> Reply:
    """Erase a member at their request. A current member has the same protection as against removal."""
    tx, seat = ctx.tx, command.member
    merging.lock(tx, seat.person_id)
    if any(part.group_id != seat.group_id for part in personal_data.parts(tx, seat.person_id)):
        raise permission_denied(
            Text(
                "{name} is in other groups too. Add their email address, and they can erase their data.",
                name=seat.name,
            )
        )
    if seat.until is None:
        offices.require_can_remove(ctx, seat)
    facts = {"participant": seat.number}
    audit.append_entry(
        tx,
        seat.group_id,
        ANONYMIZED,
        ctx.now,
        by=ctx.membership.number,
        subject=f"#{seat.number}",
        facts=facts,
    )
    delegations.revoke(tx, seat.person_id, ctx.now)
    erase_person(ctx, seat.person_id, is_asked=False)
    return Reply.of(Text("The data of participant {number} is erased.", number=seat.number))


def erase_person(ctx: CommandContext[UnitOfWork], person_id: int, *, is_asked: bool) -> list[str]:
    """Returns the names of the groups that they leave by it. `is_asked`: by themselves. Else time does it, and lists
    can add them again."""
    tx = ctx.tx
    parts = personal_data.parts(tx, person_id)
    latest = _latest_seats(ctx, person_id, parts)
    current = {group_id: seat for group_id, seat in latest.items() if seat.until is None}
    removed = {group_id for group_id, seat in latest.items() if seat.removed}
    names = [part.group for part in parts if _is_of(part, current)]
    pseudonyms: dict[tuple[int, int], str] = {}
    for part in parts:
        group = people.get_group(tx, part.group_id)
        pseudonym = Text("participant {number}", number=part.number)
        pseudonyms[part.group_id, part.number] = format_text(pseudonym, group.reader, PlainMarkup())
        if group.stage is not GroupStatus.CLOSED:
            _leave_group(
                ctx, part, current[part.group_id] if _is_of(part, current) else None, is_asked=is_asked
            )
        elif _is_of(part, current):
            memberships.end_membership(tx, current[part.group_id].id, ctx.now)
    erasure.erase(tx, person_id, pseudonyms, removed, ctx.now, ctx.generate_key(), is_asked=is_asked)
    return names


def _is_of(part: Part, current: dict[int, Member]) -> bool:
    """Whether they sit there, under this number."""
    return part.group_id in current and current[part.group_id].number == part.number


def _latest_seats(
    ctx: CommandContext[UnitOfWork], person_id: int, parts: Sequence[Part]
) -> dict[int, Member]:
    """The seats that the person has now, or had last, by group."""
    latest = {part.group_id: memberships.find_latest(ctx.tx, part.group_id, person_id) for part in parts}
    return {group_id: seat for group_id, seat in latest.items() if seat is not None}


def _leave_group(ctx: CommandContext[UnitOfWork], part: Part, seat: Member | None, *, is_asked: bool) -> None:
    """The person leaves the group, if they sit there. The record says that nobody knows any more who it was."""
    tx, by = ctx.tx, part.number
    group = people.get_group(tx, part.group_id)  # Who has left it has no `context` there.
    there = ctx.within(
        replace(tx.context(ctx.account if is_asked else None, ctx.request.channel, group.id), group=group)
    )
    at, author = there.now, by if is_asked else None
    about = {"participant": by}
    if seat is not None:
        there.emit(MemberDeactivated(by))
        entry = audit.append_entry(tx, group.id, LEFT, at, by=author, subject=f"#{by}", facts=about)
        offices.end_membership(there, seat, entry)
        there.emit(MemberLeft(by))
    audit.append_entry(tx, group.id, ERASED, at, by=author, subject=f"#{by}", facts=about)


def poll_ended(ctx: CommandContext[UnitOfWork], event: PollEnded) -> None:
    """What it counted by, of people who were erased meanwhile, is needed no more."""
    erasure.forget_counted(ctx.tx, event.group_id)


def keep(ctx: CommandContext[UnitOfWork], command: Keep) -> Reply:
    if ctx.person.id is None or ctx.registry.forgets_after is None:
        raise CommandError(Text("Nothing of yours is about to be erased."))
    retention.keep(ctx.tx, Forgetting(person_id=ctx.person.id, is_kept=True, at=ctx.now, counted_at=ctx.now))
    return Reply.of(Text("I keep your data. I write to you again before I erase it."))
