"""A meeting goes on: it begins and ends by time, and facilitators take its topics."""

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
"""Nobody can take an e-mail back, and the end of a meeting can be undone."""


def begin_meeting(ctx: CommandContext[UnitOfWork], group: Group, meeting: Meeting) -> None:
    """Earlier minutes are approved, before the topics that they did not reach move here."""
    for earlier in meetings.list_past(ctx.tx, group.id, MOST):
        if earlier.approved_at is None:
            approve_minutes(ctx, group, earlier)
    agenda.fix(ctx, group, meeting)
    seq = audit.log_event(ctx, "meeting.began", meeting, by=None)
    meeting.state, meeting.began_at, meeting.began_seq = MeetingStatus.RUNNING, ctx.now, seq
    meetings.mark_changed(ctx.tx, meeting, ctx.now)
    set_timer(ctx, meeting)


def end_meeting(ctx: CommandContext[UnitOfWork], meeting: Meeting) -> None:
    tx, known = ctx.tx, agenda_items.list_for_meeting(ctx.tx, meeting.id)
    speakers.forget_waiting(tx, meeting.id)
    seq = audit.log_event(ctx, OVER, meeting, {"members": memberships.count_members(tx, meeting.group_id)})
    meeting.state, meeting.ended_at, meeting.ended_seq = MeetingStatus.ENDED, ctx.now, seq
    meetings.mark_changed(tx, meeting, ctx.now)
    set_timer(ctx, meeting)
    tx.write_deferred()  # The minutes are read from the record.
    minutes = read_minutes(ctx.registry, tx, meeting)
    if not minutes.is_led:  # Its topics come again only if it did not take place.
        for each in known:
            tx.get_one(TopicRow, each.id).taken_at = None if minutes.is_empty else each.taken_at or ctx.now
    if not minutes.is_empty:
        delivery_log.wake_email_members(tx, meeting.group_id, ctx.now + MAILED_AFTER)
    plan_next(ctx, meeting)


def approve_minutes(ctx: CommandContext[UnitOfWork], group: Group, meeting: Meeting) -> None:
    """Nobody objected. The record keeps the fingerprint of the text. Where the public reads another text, only members
    get the fingerprint of theirs: with it anybody could try out who was excused."""
    whole = read_minutes(ctx.registry, ctx.tx, meeting)
    if not whole.is_empty:
        public = visibility.as_public(ctx, group)
        is_public = group.public_from is not None and visibility.is_visible(public, "meeting", meeting)
        others = minutes_for(public, meeting) if is_public else replace(whole, excused=())
        texts = [replace(each, approved=approval.dated(each.parts())) for each in (whole, others)]
        approval.keep(ctx.tx, meeting, *(each.approved for each in texts))
        own, open_ = (
            audit_chain.hash_entry(format_text(each.text(), group.reader, PlainMarkup())) for each in texts
        )
        members = {"sha256": own} if is_public and own != open_ else None
        audit.log_event(
            ctx,
            "meeting.approved",
            meeting,
            {"sha256": open_ if is_public else own},
            by=None,
            members=members,
        )
    meeting.approved_at = ctx.now
    meetings.mark_changed(ctx.tx, meeting, ctx.now)
    set_timer(ctx, meeting)


def take(ctx: CommandContext[UnitOfWork], command: TakeUpItem) -> Reply:
    """Of two who press at once, the second reads where the meeting is. Without a number it is the next topic."""
    if ctx.is_undo and command.meeting is not None:
        return _resume(ctx, command.meeting)
    tx, meeting = ctx.tx, get_current_meeting(ctx, command.meeting)
    running = read_running(tx, ctx.group, meeting)
    if command.after not in (0, running.topic.place):
        return Reply((Paragraph(DONE), *render_chair_controls(ctx, meeting)))
    chosen = _chosen(running, command.topic)
    if chosen == running.topic:
        return Reply(render_chair_controls(ctx, meeting))
    if running.floor.waiting and not command.anyway:
        return Reply(running.still_wait(str(chosen.place) if chosen else END), ErrorCode.INCOMPLETE)
    attend(ctx, meeting, ctx.membership.number)
    if chosen is None:
        end_meeting(ctx, meeting)
        resume = undo_of(meeting, TakeUpItem.path, topic=str(running.topic.place))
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
    """After **Undo** it goes on where it was."""
    over_at = find_automatic_end(meeting)
    if meeting.state != MeetingStatus.ENDED or meeting.approved_at or over_at is None or over_at <= ctx.now:
        raise undo_expired_error(Text("Its time is over."))
    meeting.state, meeting.ended_at, meeting.ended_seq = MeetingStatus.RUNNING, None, 0
    meetings.mark_changed(ctx.tx, meeting, ctx.now)
    topic = read_running(ctx.tx, ctx.group, meeting).topic
    audit.log_event(ctx, "meeting.moved", meeting, {"topic": topic.place})
    set_timer(ctx, meeting)
    return Reply(render_chair_controls(ctx, meeting))


def _chosen(running: Running, typed: str) -> AgendaItem | None:
    """By its number or its name. None: the meeting ends. Raises CommandError."""
    known, wanted = running.topics, normalize_name(typed)
    if wanted == END:
        return None
    if wanted in ("", "next"):
        left = [each for each in known if each.taken_at is None]
        if not left:
            text = Text("This is the last topic. To end the meeting: {line}", line=Code("/meeting take end"))
            raise CommandError(text)
        return left[0]
    if wanted.isdecimal() and 0 < int(wanted) <= len(known):
        return known[int(wanted) - 1]
    named = [each for each in known if wanted in normalize_name(each.text or ANYTHING_ELSE.source)]
    if not named and wanted.partition(" ")[0] == END:  # `end thanks everyone`, but also `end in 10 minutes`
        raise invalid_argument("topic", Text("End the meeting now?"), (Text("End meeting"), END))
    if len(named) != 1:
        raise invalid_argument("topic", Text("Write a number from 1 to {n}, or end.", n=len(known)))
    return named[0]
