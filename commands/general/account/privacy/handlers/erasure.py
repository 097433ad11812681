"""Erasing a person: they leave their groups, and their data is erased, in one transaction."""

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
    """Erase the caller's personal data.

    Raises:
        CommandError: The caller is the only coordinator of a group.
    """
    if ctx.person.id is None:
        return views.nothing(erased=was_erased(ctx))
    merging.lock(ctx.tx, ctx.person.id)
    may_erase(ctx)
    return replace(views.done(erase_person(ctx, ctx.person.id, is_asked=True)), is_farewell=True)


def anonymize(ctx: CommandContext[UnitOfWork], command: Anonymize) -> Reply:
    """Erase an offline member at their request. A current member has the same protection as against removal."""
    tx, member = ctx.tx, command.member
    merging.lock(tx, member.person_id)
    if any(
        participation.group_id != member.group_id
        for participation in personal_data.parts(tx, member.person_id)
    ):
        raise permission_denied(
            Text(
                "{name} is in other groups too. Add their email address, and they can erase their data.",
                name=member.name,
            )
        )
    if member.until is None:
        offices.require_can_remove(ctx, member)
    facts = {"participant": member.number}
    audit.append_entry(
        tx,
        member.group_id,
        ANONYMIZED,
        ctx.now,
        by=ctx.membership.number,
        subject=f"#{member.number}",
        facts=facts,
    )
    delegations.revoke(tx, member.person_id, ctx.now)
    erase_person(ctx, member.person_id, is_asked=False)
    return Reply.of(Text("The data of participant {number} is erased.", number=member.number))


def erase_person(ctx: CommandContext[UnitOfWork], person_id: int, *, is_asked: bool) -> list[str]:
    """End a person's memberships, replace their name by pseudonyms, and return the names of the groups they left.

    If `is_self_requested` is false, a coordinator or the retention period caused the erasure, and member
    lists can add the person again.
    """
    tx = ctx.tx
    participations = personal_data.parts(tx, person_id)
    latest = _latest_seats(ctx, person_id, participations)
    current = {group_id: member for group_id, member in latest.items() if member.until is None}
    removed_from = {group_id for group_id, member in latest.items() if member.removed}
    left_group_names = [
        participation.group for participation in participations if _is_of(participation, current)
    ]
    pseudonyms: dict[tuple[int, int], str] = {}
    for participation in participations:
        group = people.get_group(tx, participation.group_id)
        pseudonym = Text("participant {number}", number=participation.number)
        pseudonyms[participation.group_id, participation.number] = format_text(
            pseudonym, group.reader, PlainMarkup()
        )
        if group.stage is not GroupStatus.CLOSED:
            _leave_group(
                ctx,
                participation,
                current[participation.group_id] if _is_of(participation, current) else None,
                is_asked=is_asked,
            )
        elif _is_of(participation, current):
            memberships.end_membership(tx, current[participation.group_id].id, ctx.now)
    erasure.erase(tx, person_id, pseudonyms, removed_from, ctx.now, ctx.generate_key(), is_asked=is_asked)
    return left_group_names


def _is_of(part: Part, current: dict[int, Member]) -> bool:
    """Return whether the person is currently a member of that group under that participant number."""
    return part.group_id in current and current[part.group_id].number == part.number


def _latest_seats(
    ctx: CommandContext[UnitOfWork], person_id: int, parts: Sequence[Part]
) -> dict[int, Member]:
    """Return the person's current or most recent membership in each group, by group id."""
    latest = {
        participation.group_id: memberships.find_latest(ctx.tx, participation.group_id, person_id)
        for participation in parts
    }
    return {group_id: member for group_id, member in latest.items() if member is not None}


def _leave_group(ctx: CommandContext[UnitOfWork], part: Part, seat: Member | None, *, is_asked: bool) -> None:
    """End the person's membership if they have one, and record the erasure in the group's audit log."""
    tx, participant = ctx.tx, part.number
    group = people.get_group(tx, part.group_id)  # A former member's context does not include the group.
    group_ctx = ctx.within(
        replace(tx.context(ctx.account if is_asked else None, ctx.request.channel, group.id), group=group)
    )
    now, actor = group_ctx.now, participant if is_asked else None
    facts = {"participant": participant}
    if seat is not None:
        group_ctx.emit(MemberDeactivated(participant))
        entry_number = audit.append_entry(
            tx, group.id, LEFT, now, by=actor, subject=f"#{participant}", facts=facts
        )
        offices.end_membership(group_ctx, seat, entry_number)
        group_ctx.emit(MemberLeft(participant))
    audit.append_entry(tx, group.id, ERASED, now, by=actor, subject=f"#{participant}", facts=facts)


def poll_ended(ctx: CommandContext[UnitOfWork], event: PollEnded) -> None:
    """Delete the data about erased voters that was kept only for counting the group's polls."""
    erasure.forget_counted(ctx.tx, event.group_id)


def keep(ctx: CommandContext[UnitOfWork], command: Keep) -> Reply:
    """Stop the countdown to the automatic erasure of the caller's data.

    Raises:
        CommandError: The caller is unknown, or no retention period is configured.
    """
    if ctx.person.id is None or ctx.registry.forgets_after is None:
        raise CommandError(Text("Nothing of yours is about to be erased."))
    retention.keep(ctx.tx, Forgetting(person_id=ctx.person.id, is_kept=True, at=ctx.now, counted_at=ctx.now))
    return Reply.of(Text("I keep your data. I write to you again before I erase it."))
