"""Joins a group to a larger one once both agree, and keeps its mandate."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from datetime import datetime, timedelta
from typing import Any

from bot.blocks import Block, ButtonRow, Heading, Paragraph, make_button
from bot.errors import CommandError, permission_denied, require_change
from bot.framework.context import CommandContext
from bot.framework.undo import make_undo_buttons, undo_conflict_error
from bot.i18n import ShortDay, Text
from bot.models import audit_chain
from bot.models.audit_chain import AuditValue
from bot.models.interactions import FieldType, Form, Reply
from bot.parse.due_dates import resolve_due_date
from commands.general.groups.subgroups import views
from commands.general.groups.subgroups.commands import MANDATE_END_JOB, Agree, End, Extend, Join, Show
from commands.general.groups.subgroups.notifications import MANDATE_WARNING, notify_group
from commands.general.groups.subgroups.permissions import may_agree, may_extend
from storage import audit
from storage.digests import pinned_card
from storage.engine import outbox
from storage.groups import subgroups
from storage.groups.subgroups import LinkBase, ParentLink, ParentLinkStatus
from storage.members import memberships
from storage.session import UnitOfWork

PROPOSAL_COOLDOWN = timedelta(days=30)
"""How long an unrelated group must wait before it applies to the same parent again."""
WEEK = timedelta(days=7)
MOST_PARTS = 24
"""Subgroups of one group. Together with the parent, they fit into a menu."""
MOST_PROPOSED = 5
"""Applications that a group can receive in a week before unrelated groups are turned away."""


def join(ctx: CommandContext[UnitOfWork], command: Join) -> Reply:
    """The part proposes it, with the end of its mandate. Until the larger group agrees it can propose another date.
    Strangers propose once a month: each time is an entry in the other group's record."""
    tx, group, larger = ctx.tx, ctx.group, command.larger.group
    present = subgroups.upward(tx, group.id)
    if present is not None and present.state == ParentLinkStatus.AGREED and present.larger_id == larger.id:
        text = Text(
            "Your group is part of {group} already. Only that group can change the mandate.",
            group=larger.name,
        )
        raise permission_denied(text)
    if present is not None and present.larger_id != larger.id:
        text = Text("{said} A group is part of one other group at most.", said=views.stands(present, ctx.now))
        raise CommandError(text, buttons=views.buttons(present, group.id))
    _must_not_circle(tx, group.id, larger.id)
    if not command.larger.is_close:
        earlier = subgroups.between(tx, group.id, larger.id)
        if earlier is not None and (again := earlier.changed_at + PROPOSAL_COOLDOWN) > ctx.now:
            raise CommandError(
                Text("You can ask {group} again from {day}.", group=larger.name, day=ShortDay(again))
            )
        if subgroups.proposed_since(tx, larger.id, ctx.now - WEEK) >= MOST_PROPOSED:
            text = Text(
                "Many new groups have asked {group} this week. Try again next week, or join it first.",
                group=larger.name,
            )
            raise CommandError(text)
    until = resolve_due_date(ctx, "until", command.until, larger.zone) if command.until else None
    link = _announce(ctx, subgroups.propose(tx, group.id, larger.id, until, ctx.now), "family.proposed")
    coordinates = any(
        seat.person_id == ctx.person.id for seat in memberships.list_coordinators(tx, larger.id)
    )
    buttons = (*(views.buttons(link, larger.id)[:1] if coordinates else ()), *views.buttons(link, group.id))
    waits = Paragraph(
        Text("A coordinator there has to agree. Then its other parts see your name and can ask you.")
    )
    return Reply((Paragraph(views.stands(link, ctx.now)), waits, ButtonRow(buttons)))


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """A public group is in no menu, so its name can be typed."""
    return form.map_fields(
        lambda field: replace(field, input=FieldType.TEXT, most=200) if field.name == "larger" else field
    )


def _must_not_circle(tx: UnitOfWork, part_id: int, larger_id: int) -> None:
    above = subgroups.find_parent_link(tx, larger_id)
    while above is not None:
        if above.larger_id == part_id:
            raise CommandError(Text("A group cannot be part of one of its own parts."))
        above = subgroups.find_parent_link(tx, above.larger_id)


def agree(ctx: CommandContext[UnitOfWork], command: Agree) -> Reply:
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
        sum(each.state == ParentLinkStatus.AGREED for each in subgroups.parts(tx, link.larger_id))
        >= MOST_PARTS
    ):
        raise CommandError(Text("A group has {most} parts at most. End a link first.", most=MOST_PARTS))


def extend(ctx: CommandContext[UnitOfWork], command: Extend) -> Reply:
    """With a reason that both groups read, as W3C does for charters."""
    may_extend(ctx, command.part)
    until = resolve_due_date(ctx, "until", command.until, ctx.group.zone)
    require_change(command.part.until, until, views.stands(command.part, ctx.now))
    row = subgroups.to_change(ctx.tx, command.part, ctx.group.id, ctx.now)
    row.until, row.reason = until, command.reason
    return _reply_with_undo(ctx, Extend, command.part, _announce(ctx, row, "family.extended"))


def end(ctx: CommandContext[UnitOfWork], command: End) -> Reply:
    """Either group ends it. Open requests stay."""
    row = subgroups.to_change(ctx.tx, command.other, ctx.group.id, ctx.now)
    row.state = ParentLinkStatus.ENDED
    return _reply_with_undo(ctx, End, command.other, _announce(ctx, row, "family.ended"))


def _reply_with_undo(
    ctx: CommandContext[UnitOfWork], command: type[Extend | End], before: ParentLink, after: ParentLink
) -> Reply:
    was = before.model_dump(include={"group_id", "larger_id", "state", "until", "reason"})
    return Reply(
        (
            Paragraph(views.stands(after, ctx.now)),
            ButtonRow(make_undo_buttons(ctx, command, was=was, at=ctx.now)),
        )
    )


def restore(ctx: CommandContext[UnitOfWork], before: Mapping[str, Any]) -> Reply:
    was, tx = before["was"], ctx.tx
    link, present = (
        subgroups.between(tx, was["group_id"], was["larger_id"]),
        subgroups.upward(tx, was["group_id"]),
    )
    if link is None or (link.changed_by, link.changed_at) != (
        ctx.group.id,
        datetime.fromisoformat(before["at"]),
    ):
        raise undo_conflict_error()
    if link.state == ParentLinkStatus.ENDED:
        if present is not None:
            raise undo_conflict_error()
        _must_have_room(tx, link)
    row = subgroups.to_change(tx, link, ctx.group.id, ctx.now)
    row.state, row.reason = ParentLinkStatus(was["state"]), was["reason"]
    row.until = datetime.fromisoformat(was["until"]) if was["until"] else None
    return Reply.of(views.stands(_announce(ctx, row, "family.undone"), ctx.now))


def _announce(ctx: CommandContext[UnitOfWork], new: LinkBase, entry: str) -> ParentLink:
    """Log a changed link in both groups, notify the other group's coordinators, and reset its timers."""
    tx, own = ctx.tx, ctx.group.id
    link = subgroups.between(tx, new.group_id, new.larger_id)
    assert link is not None, "it was just written"
    facts: dict[str, AuditValue] = {"part": link.part, "larger": link.larger}
    if link.until is not None:
        facts["until"] = audit_chain.format_timestamp(link.until)
    if entry == "family.extended":
        facts["reason"] = link.reason
    audit.append_entry(tx, own, entry, ctx.now, by=ctx.membership.number, facts=facts)
    audit.append_entry(
        tx, link.other(own), entry, ctx.now, by=None, facts={**facts, audit.BY_OTHER_GROUP: "yes"}
    )
    notify_group(ctx, link.other(own))
    pinned_card.refresh(tx, link.group_id)
    outbox.cancel_jobs(tx, MANDATE_END_JOB, link.key)
    if link.state == ParentLinkStatus.AGREED and link.until is not None:
        for at in (link.until - MANDATE_WARNING, link.until):
            if at > ctx.now:
                outbox.schedule_job(tx, MANDATE_END_JOB, link.key, at)
    return link


def show(ctx: CommandContext[UnitOfWork], command: Show) -> Reply:
    own, blocks = ctx.group.id, list[Block]()
    links = subgroups.of_group(ctx.tx, own, ctx.now)
    for link in links:
        blocks.append(Paragraph(views.stands(link, ctx.now)))
        if ctx.is_coordinator:
            blocks.append(ButtonRow(views.buttons(link, own)))
    if not links:
        blocks.append(Paragraph(Text("This group is not part of another one, and has no parts.")))
    buttons = [make_button(Text("Show requests"), "request list", own)]
    if ctx.is_coordinator and all(link.group_id != own for link in links):
        buttons.append(make_button(Text("Become part of a group"), Join.path, own))
    return Reply((Heading(Text("Larger group and parts")), *blocks, ButtonRow(tuple(buttons))))
