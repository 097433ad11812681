"""The course of a meeting: beginning, taking up items, adjourning and approving the minutes."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta

from bot.blocks import Paragraph
from bot.errors import CommandError, ErrorCode, invalid_argument
from bot.framework import visibility
from bot.framework.buttons import undo_expired_error
from bot.framework.context import CommandContext
from bot.i18n import Code, Text
from bot.models import audit_chain
from bot.models.interactions import Reply
from bot.models.members import Group
from bot.rendering.formatter import PlainMarkup, format_text
from commands.governance.meetings.commands import END, TakeUpItem
from commands.governance.meetings.handlers import agenda, approval
from commands.governance.meetings.handlers.attendance import attend
from commands.governance.meetings.handlers.in_session import (
    get_current_meeting,
    read_running,
    render_chair_controls,
)
from commands.governance.meetings.handlers.minutes import minutes_for, read_minutes
from commands.governance.meetings.handlers.scheduling import MOST, plan_next, set_timer
from commands.governance.meetings.handlers.speaker_queue import DONE
from commands.governance.meetings.models import OVER
from commands.governance.meetings.rules.timing import find_automatic_end
from commands.governance.meetings.views.cards import ANYTHING_ELSE, undo_of
from commands.governance.meetings.views.in_session import Running
from commands.governance.meetings.views.minutes_text import read
from storage import audit
from storage.account import delivery_log
from storage.db.normalize import normalize_name
from storage.groups import groups
from storage.meetings import agenda_items, meetings, speakers
from storage.meetings.agenda_items import AgendaItem, TopicRow
from storage.meetings.meetings import Meeting, MeetingStatus
from storage.members import memberships
from storage.session import UnitOfWork

MAILED_AFTER = timedelta(minutes=10)
"""The delay before minutes are emailed, since an adjournment can be undone and an email cannot."""


def begin_meeting(ctx: CommandContext[UnitOfWork], group: Group, meeting: Meeting) -> None:
    """Begin a meeting and freeze its agenda.

    Earlier minutes are approved first, before the items that those meetings did not reach are carried over.
    """
    for earlier in meetings.list_past(ctx.tx, group.id, MOST):
        if earlier.approved_at is None:
            approve_minutes(ctx, group, earlier)
    agenda.fix(ctx, group, meeting)
    seq = audit.log_event(ctx, "meeting.began", meeting, by=None)
    meeting.state, meeting.began_at, meeting.began_seq = MeetingStatus.RUNNING, ctx.now, seq
    meetings.mark_changed(ctx.tx, meeting, ctx.now)
    set_timer(ctx, meeting)


def end_meeting(ctx: CommandContext[UnitOfWork], meeting: Meeting) -> None:
    """Adjourn a meeting, queue its minutes for email, and schedule the next one of its series."""
    tx, items = ctx.tx, agenda_items.list_for_meeting(ctx.tx, meeting.id)
    speakers.forget_waiting(tx, meeting.id)
    seq = audit.log_event(ctx, OVER, meeting, {"members": memberships.count_members(tx, meeting.group_id)})
    meeting.state, meeting.ended_at, meeting.ended_seq = MeetingStatus.ENDED, ctx.now, seq
    meetings.mark_changed(tx, meeting, ctx.now)
    set_timer(ctx, meeting)
    tx.write_deferred()  # The minutes are compiled from the audit log.
    minutes = read_minutes(ctx.registry, tx, meeting)
    if not minutes.is_led:  # Its items are carried over only if it did not take place.
        for item in items:
            tx.get_one(TopicRow, item.id).taken_at = None if minutes.is_empty else item.taken_at or ctx.now
    if not minutes.is_empty:
        delivery_log.wake_email_members(tx, meeting.group_id, ctx.now + MAILED_AFTER)
    plan_next(ctx, meeting)


def approve_minutes(ctx: CommandContext[UnitOfWork], group: Group, meeting: Meeting) -> None:
    """Approve and store a meeting's minutes, and add their hash to the audit log.

    If the public version differs, only members see the hash of theirs. Anyone could otherwise use it to
    find out by trial who sent apologies.
    """
    complete = read_minutes(ctx.registry, ctx.tx, meeting)
    if not complete.is_empty:
        public = visibility.as_public(ctx, group)
        is_public = group.public_from is not None and visibility.is_visible(public, "meeting", meeting)
        redacted = minutes_for(public, meeting) if is_public else replace(complete, excused=())
        versions = [
            replace(version, approved=approval.dated(version.parts())) for version in (complete, redacted)
        ]
        approval.keep(ctx.tx, meeting, *(version.approved for version in versions))
        members_hash, public_hash = (
            audit_chain.hash_entry(format_text(version.text(), group.reader, PlainMarkup()))
            for version in versions
        )
        members = {"sha256": members_hash} if is_public and members_hash != public_hash else None
        audit.log_event(
            ctx,
            "meeting.approved",
            meeting,
            {"sha256": public_hash if is_public else members_hash},
            by=None,
            members=members,
        )
    meeting.approved_at = ctx.now
    meetings.mark_changed(ctx.tx, meeting, ctx.now)
    set_timer(ctx, meeting)


def take(ctx: CommandContext[UnitOfWork], command: TakeUpItem) -> Reply:
    """Take up the given or next agenda item, or adjourn the meeting.

    If two chairs click at once, the second is only shown the current state.
    """
    if ctx.is_undo and command.meeting is not None:
        return _resume(ctx, command.meeting)
    tx, meeting = ctx.tx, get_current_meeting(ctx, command.meeting)
    session = read_running(tx, ctx.group, meeting)
    if command.after not in (0, session.topic.place):
        return Reply((Paragraph(DONE), *render_chair_controls(ctx, meeting)))
    chosen = _chosen(session, command.topic)
    if chosen == session.topic:
        return Reply(render_chair_controls(ctx, meeting))
    if session.floor.waiting and not command.anyway:
        return Reply(session.still_wait(str(chosen.place) if chosen else END), ErrorCode.INCOMPLETE)
    attend(ctx, meeting, ctx.membership.number)
    if chosen is None:
        end_meeting(ctx, meeting)
        resume = undo_of(meeting, TakeUpItem.path, topic=str(session.topic.place))
        if groups.has_chat(tx, meeting.group_id):
            return Reply.of(Text("The meeting is over. The minutes are in the channel."), *resume)
        return Reply.of(
            Text("The meeting is over. Members get the minutes by e-mail."), read(meeting), *resume
        )
    speakers.forget_waiting(tx, meeting.id)
    tx.get_one(TopicRow, chosen.id).taken_at = ctx.now
    audit.log_event(ctx, "meeting.moved", meeting, {"topic": chosen.place})
    meetings.refresh_card(tx, meeting)
    return Reply(render_chair_controls(ctx, meeting))


def _resume(ctx: CommandContext[UnitOfWork], meeting: Meeting) -> Reply:
    """Undo an adjournment, continuing with the same agenda item."""
    ends_at = find_automatic_end(meeting)
    if meeting.state != MeetingStatus.ENDED or meeting.approved_at or ends_at is None or ends_at <= ctx.now:
        raise undo_expired_error(Text("Its time is over."))
    meeting.state, meeting.ended_at, meeting.ended_seq = MeetingStatus.RUNNING, None, 0
    meetings.mark_changed(ctx.tx, meeting, ctx.now)
    item = read_running(ctx.tx, ctx.group, meeting).topic
    audit.log_event(ctx, "meeting.moved", meeting, {"topic": item.place})
    set_timer(ctx, meeting)
    return Reply(render_chair_controls(ctx, meeting))


def _chosen(running: Running, typed: str) -> AgendaItem | None:
    """Return the agenda item with the given number or name, or None to adjourn."""
    items, wanted = running.topics, normalize_name(typed)
    if wanted == END:
        return None
    if wanted in ("", "next"):
        remaining = [item for item in items if item.taken_at is None]
        if not remaining:
            text = Text("This is the last topic. To end the meeting: {line}", line=Code("/meeting take end"))
            raise CommandError(text)
        return remaining[0]
    if wanted.isdecimal() and 0 < int(wanted) <= len(items):
        return items[int(wanted) - 1]
    matches = [item for item in items if wanted in normalize_name(item.text or ANYTHING_ELSE.source)]
    if not matches and wanted.partition(" ")[0] == END:  # `end thanks everyone`, but also `end in 10 minutes`
        raise invalid_argument("topic", Text("End the meeting now?"), (Text("End meeting"), END))
    if len(matches) != 1:
        raise invalid_argument("topic", Text("Write a number from 1 to {n}, or end.", n=len(items)))
    return matches[0]
