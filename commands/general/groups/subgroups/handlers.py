"""Linking a subgroup to a parent group once both agree, and managing its mandate."""

from __future__ import annotations
from collections.abc import Mapping
from dataclasses import replace
from datetime import datetime
from datetime import timedelta
from typing import Any
from bot.blocks import Block
from bot.blocks import ButtonRow
from bot.blocks import Heading
from bot.blocks import Paragraph
from bot.blocks import make_button
from bot.errors import CommandError
from bot.errors import permission_denied
from bot.errors import require_change
from bot.framework.context import CommandContext
from bot.framework.undo import make_undo_buttons
from bot.framework.undo import undo_conflict_error
from bot.i18n import ShortDay
from bot.i18n import Text
from bot.models import audit_chain
from bot.models.audit_chain import AuditValue
from bot.models.interactions import FieldType
from bot.models.interactions import Form
from bot.models.interactions import Reply
from bot.parse.due_dates import resolve_due_date
from commands.general.groups.subgroups import views
from commands.general.groups.subgroups.commands import MANDATE_END_JOB
from commands.general.groups.subgroups.commands import Agree
from commands.general.groups.subgroups.commands import End
from commands.general.groups.subgroups.commands import Extend
from commands.general.groups.subgroups.commands import Join
from commands.general.groups.subgroups.commands import Show
from storage import audit
from storage.digests import pinned_card
from storage.engine import outbox
from storage.groups import subgroups
from storage.groups.subgroups import LinkBase
from storage.groups.subgroups import ParentLink
from storage.groups.subgroups import ParentLinkStatus
from storage.members import memberships
from storage.session import UnitOfWork
from commands.general.groups.subgroups.notifications import MANDATE_WARNING
from commands.general.groups.subgroups.notifications import notify_group
from commands.general.groups.subgroups.permissions import may_agree
from commands.general.groups.subgroups.permissions import may_extend

PROPOSAL_COOLDOWN = timedelta(days=30)
"""How long an unrelated group must wait before it applies to the same parent again."""
WEEK = timedelta(days=7)
MOST_PARTS = 24
"""Subgroups of one group. Together with the parent, they fit into a menu."""
MOST_PROPOSED = 5
"""Applications that a group can receive in a week before unrelated groups are turned away."""


def join(ctx: CommandContext[UnitOfWork], command: Join) -> Reply:
    """Apply to become a subgroup, optionally with an end date for the mandate.

    The date can be changed until the parent approves. An unrelated group can apply once a month, because
    each application adds an entry to the parent's audit log.
    """
    tx, group, parent = ctx.tx, ctx.group, command.larger.group
    current_link = subgroups.upward(tx, group.id)
    if (
        current_link is not None
        and current_link.state == ParentLinkStatus.AGREED
        and current_link.larger_id == parent.id
    ):
        text = Text(
            "Your group is part of {group} already. Only that group can change the mandate.",
            group=parent.name,
        )
        raise permission_denied(text)
    if current_link is not None and current_link.larger_id != parent.id:
        text = Text(
            "{said} A group is part of one other group at most.", said=views.stands(current_link, ctx.now)
        )
        raise CommandError(text, buttons=views.buttons(current_link, group.id))
    _must_not_circle(tx, group.id, parent.id)
    if not command.larger.is_close:
        earlier = subgroups.between(tx, group.id, parent.id)
        if earlier is not None and (retry_at := earlier.changed_at + PROPOSAL_COOLDOWN) > ctx.now:
            raise CommandError(
                Text("You can ask {group} again from {day}.", group=parent.name, day=ShortDay(retry_at))
            )
        if subgroups.proposed_since(tx, parent.id, ctx.now - WEEK) >= MOST_PROPOSED:
            text = Text(
                "Many new groups have asked {group} this week. Try again next week, or join it first.",
                group=parent.name,
            )
            raise CommandError(text)
    until = resolve_due_date(ctx, "until", command.until, parent.zone) if command.until else None
    link = _announce(ctx, subgroups.propose(tx, group.id, parent.id, until, ctx.now), "family.proposed")
    coordinates_parent = any(
        coordinator.person_id == ctx.person.id for coordinator in memberships.list_coordinators(tx, parent.id)
    )
    buttons = (
        *(views.buttons(link, parent.id)[:1] if coordinates_parent else ()),
        *views.buttons(link, group.id),
    )
    notice = Paragraph(
        Text("A coordinator there has to agree. Then its other parts see your name and can ask you.")
    )
    return Reply((Paragraph(views.stands(link, ctx.now)), notice, ButtonRow(buttons)))


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Make the parent group a text field, because public groups are not offered in a menu."""
    return form.map_fields(
        lambda field: replace(field, input=FieldType.TEXT, most=200) if field.name == "larger" else field
    )


def _must_not_circle(tx: UnitOfWork, part_id: int, larger_id: int) -> None:
    ancestor_link = subgroups.find_parent_link(tx, larger_id)
    while ancestor_link is not None:
        if ancestor_link.larger_id == part_id:
            raise CommandError(Text("A group cannot be part of one of its own parts."))
        ancestor_link = subgroups.find_parent_link(tx, ancestor_link.larger_id)


def agree(ctx: CommandContext[UnitOfWork], command: Agree) -> Reply:
    """Approve a group's application to become a subgroup.

    Raises:
        CommandError: The proposed date changed after the caller read it, the parent has too many subgroups,
            or the link would form a cycle.
    """
    link = command.part
    may_agree(ctx, link)
    if command.seen not in ("", views.version(link)):
        text = Text("The date has changed. {said}", said=views.stands(link, ctx.now))
        raise CommandError(text, buttons=views.buttons(link, ctx.group.id))
    _must_have_room(ctx.tx, link)
    row = subgroups.to_change(ctx.tx, link, ctx.group.id, ctx.now)
    row.state = ParentLinkStatus.AGREED
    link = _announce(ctx, row, "family.agreed")
    return Reply((Paragraph(views.stands(link, ctx.now)), ButtonRow(views.buttons(link, ctx.group.id))))


def _must_have_room(tx: UnitOfWork, link: ParentLink) -> None:
    _must_not_circle(tx, link.group_id, link.larger_id)
    if (
        sum(other.state == ParentLinkStatus.AGREED for other in subgroups.parts(tx, link.larger_id))
        >= MOST_PARTS
    ):
        raise CommandError(Text("A group has {most} parts at most. End a link first.", most=MOST_PARTS))


def extend(ctx: CommandContext[UnitOfWork], command: Extend) -> Reply:
    """Change the end of a subgroup's mandate, with a reason that both groups see, as W3C does for charters."""
    may_extend(ctx, command.part)
    until = resolve_due_date(ctx, "until", command.until, ctx.group.zone)
    require_change(command.part.until, until, views.stands(command.part, ctx.now))
    row = subgroups.to_change(ctx.tx, command.part, ctx.group.id, ctx.now)
    row.until, row.reason = until, command.reason
    return _reply_with_undo(ctx, Extend, command.part, _announce(ctx, row, "family.extended"))


def end(ctx: CommandContext[UnitOfWork], command: End) -> Reply:
    """End, decline or withdraw a link, from either side. Open liaison requests are not affected."""
    row = subgroups.to_change(ctx.tx, command.other, ctx.group.id, ctx.now)
    row.state = ParentLinkStatus.ENDED
    return _reply_with_undo(ctx, End, command.other, _announce(ctx, row, "family.ended"))


def _reply_with_undo(
    ctx: CommandContext[UnitOfWork], command: type[Extend | End], before: ParentLink, after: ParentLink
) -> Reply:
    previous = before.model_dump(include={"group_id", "parent_id", "state", "ends_at", "reason"})
    return Reply(
        (
            Paragraph(views.stands(after, ctx.now)),
            ButtonRow(make_undo_buttons(ctx, command, was=previous, at=ctx.now)),
        )
    )


def restore(ctx: CommandContext[UnitOfWork], before: Mapping[str, Any]) -> Reply:
    """Restore a link to its state before it was extended or ended.

    Raises:
        CommandError: The link has changed since, or an ended link can no longer be established.
    """
    previous, tx = before["was"], ctx.tx
    link, current_link = (
        subgroups.between(tx, previous["group_id"], previous["parent_id"]),
        subgroups.upward(tx, previous["group_id"]),
    )
    if link is None or (link.changed_by, link.changed_at) != (
        ctx.group.id,
        datetime.fromisoformat(before["at"]),
    ):
        raise undo_conflict_error()
    if link.state == ParentLinkStatus.ENDED:
        if current_link is not None:
            raise undo_conflict_error()
        _must_have_room(tx, link)
    row = subgroups.to_change(tx, link, ctx.group.id, ctx.now)
    row.state, row.reason = ParentLinkStatus(previous["state"]), previous["reason"]
    row.until = datetime.fromisoformat(previous["ends_at"]) if previous["ends_at"] else None
    return Reply.of(views.stands(_announce(ctx, row, "family.undone"), ctx.now))


def _announce(ctx: CommandContext[UnitOfWork], new: LinkBase, entry: str) -> ParentLink:
    """Log a changed link in both groups, notify the other group's coordinators, and reschedule its jobs."""
    tx, group_id = ctx.tx, ctx.group.id
    link = subgroups.between(tx, new.group_id, new.larger_id)
    assert link is not None, "it was just written"
    facts: dict[str, AuditValue] = {"part": link.part, "larger": link.larger}
    if link.until is not None:
        facts["until"] = audit_chain.format_timestamp(link.until)
    if entry == "family.extended":
        facts["reason"] = link.reason
    audit.append_entry(tx, group_id, entry, ctx.now, by=ctx.membership.number, facts=facts)
    audit.append_entry(
        tx, link.other(group_id), entry, ctx.now, by=None, facts={**facts, audit.BY_OTHER_GROUP: "yes"}
    )
    notify_group(ctx, link.other(group_id))
    pinned_card.refresh(tx, link.group_id)
    outbox.cancel_jobs(tx, MANDATE_END_JOB, link.key)
    if link.state == ParentLinkStatus.AGREED and link.until is not None:
        for due_at in (link.until - MANDATE_WARNING, link.until):
            if due_at > ctx.now:
                outbox.schedule_job(tx, MANDATE_END_JOB, link.key, due_at)
    return link


def show(ctx: CommandContext[UnitOfWork], command: Show) -> Reply:
    """List the group's parent and subgroups, including pending applications."""
    group_id, blocks = ctx.group.id, list[Block]()
    links = subgroups.of_group(ctx.tx, group_id, ctx.now)
    for link in links:
        blocks.append(Paragraph(views.stands(link, ctx.now)))
        if ctx.is_coordinator:
            blocks.append(ButtonRow(views.buttons(link, group_id)))
    if not links:
        blocks.append(Paragraph(Text("This group is not part of another one, and has no parts.")))
    buttons = [make_button(Text("Show requests"), "request list", group_id)]
    if ctx.is_coordinator and all(link.group_id != group_id for link in links):
        buttons.append(make_button(Text("Become part of a group"), Join.path, group_id))
    return Reply((Heading(Text("Larger group and parts")), *blocks, ButtonRow(tuple(buttons))))
