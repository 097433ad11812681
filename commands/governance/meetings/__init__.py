"""Meetings: scheduling, the agenda, attendance, the speaker queue and minutes."""

from __future__ import annotations

from bot.framework import hooks
from bot.framework.events import ChannelAdded, PollEnded
from bot.framework.feature import Feature, Handler, Job, Lookup, MessageType, PublicAuditText
from bot.framework.summaries import SummarySection
from bot.i18n import Text
from commands.governance.meetings import commands, jobs, lookup, notifications, permissions, summaries
from commands.governance.meetings.handlers import (
    agenda,
    agenda_edits,
    attendance,
    chair,
    notes,
    proceedings,
    scheduling,
    show,
    speaker_queue,
    web_pages,
)
from storage.meetings import meetings
from storage.session import UnitOfWork

_CHANGE = {"meeting": permissions.may_change}

feature = Feature[UnitOfWork](
    name="meeting",
    description=Text("meetings: agenda, who comes, and minutes"),
    commands=(
        Handler(
            commands.ScheduleMeeting, scheduling.plan, alone=show.next_one, customize_form=web_pages.form
        ),
        Handler(commands.Show, show.show),
        Handler(commands.Latest, show.latest),
        Handler(commands.List, show.list_meetings),
        Handler(
            commands.Edit,
            scheduling.edit,
            {"meeting": permissions.may_edit},
            customize_form=scheduling.window,
            undo=scheduling.restore,
        ),
        Handler(
            commands.Move,
            scheduling.edit,
            {"meeting": permissions.may_edit},
            customize_form=scheduling.window,
        ),
        Handler(
            commands.Cancel,
            scheduling.cancel,
            _CHANGE,
            customize_form=scheduling.cancel_window,
            undo=scheduling.restore,
        ),
        Handler(
            commands.AddAgendaItem,
            agenda.add_topic,
            {"meeting": permissions.may_add},
        ),
        Handler(
            commands.RemoveAgendaItem,
            agenda_edits.remove,
            {"meeting": permissions.may_remove},
            undo=agenda_edits.put_back,
        ),
        Handler(commands.EditAgendaItem, agenda_edits.edit, {"meeting": permissions.may_remove}),
        Handler(commands.Agenda, agenda_edits.show_agenda),
        Handler(commands.Rsvp, attendance.come, {"meeting": permissions.may_come}),
        Handler(commands.Speak, speaker_queue.speak, {"meeting": permissions.must_run}),
        Handler(commands.PointOfOrder, speaker_queue.point_of_order, {"meeting": permissions.must_run}),
        Handler(commands.Next, speaker_queue.next_speaker, {"meeting": permissions.must_run}),
        Handler(commands.TakeUpItem, proceedings.take, {"meeting": permissions.must_run}),
        Handler(commands.Decide, chair.decide, {"meeting": permissions.must_run}),
        Handler(commands.Note, notes.note, {"meeting": permissions.may_note}),
        Handler(
            commands.Strike,
            notes.strike,
            {"meeting": permissions.may_note},
            customize_form=notes.strike_window,
        ),
        Handler(commands.Keep, chair.keep, _CHANGE),
    ),
    jobs=(
        Job(commands.ADVANCE_JOB, "meeting", jobs.advance_meeting),
        Job(commands.REMIND_JOB, "meeting", jobs.send_meeting_reminders),
    ),
    entities=(
        Lookup(
            "meeting",
            lookup.find,
            lookup.suggest,
            letter="M",
            which=Text("Which meeting do you mean?"),
            began=lambda meeting: meeting.planned_at,
        ),
    ),
    messages=(
        MessageType(meetings.CARD, notifications.card),
        MessageType(meetings.EVENT, notifications.event),
        MessageType(notifications.WHICH_HOUR, notifications.ask_for_hour),
    ),
    listeners={ChannelAdded: scheduling.channel_added, PollEnded: scheduling.poll_ended},
    hooks=(
        hooks.inbox(
            notifications.list_reminder_items,
            notifications.list_chair_items,
            precheck=(meetings.IS_COMING, meetings.RUNS),
        ),
        hooks.summary_items(
            {SummarySection.STANDING: summaries.standing, SummarySection.SERVING: summaries.next_date}
        ),
        hooks.calendar_events(summaries.dates),
        hooks.email_updates(notifications.minutes),
        hooks.group_page(summaries.on_group_page),
        hooks.stakeholder_shares(summaries.shares),
        hooks.permission_grant(permissions.lets_backup_lead),
    ),
    audit={
        "meeting.planned": PublicAuditText(Text("Meeting planned")),
        "meeting.edited": PublicAuditText(Text("Meeting changed")),
        "meeting.cancelled": PublicAuditText(Text("Meeting cancelled")),
        "meeting.topic": PublicAuditText(Text("Topic added")),
        "meeting.topic-edited": PublicAuditText(Text("Topic changed")),
        "meeting.topic-removed": PublicAuditText(Text("Topic removed")),
        "meeting.topic-restored": PublicAuditText(Text("Topic put back")),
        "meeting.as-before": PublicAuditText(Text("Meeting planned as before")),
        "meeting.began": PublicAuditText(Text("Meeting began")),
        "meeting.moved": PublicAuditText(Text("Next topic")),
        "meeting.attended": Text("Present at a meeting"),
        "meeting.missed": Text("Not at a meeting"),
        "meeting.spoke": Text("Next speaker in a meeting"),
        "meeting.noted": PublicAuditText(Text("Note in the minutes")),
        "meeting.struck": PublicAuditText(Text("Note struck from the minutes")),
        "meeting.restored": PublicAuditText(Text("Note put back into the minutes")),
        "meeting.kept": PublicAuditText(Text("Meeting kept without topics")),
        "meeting.ended": PublicAuditText(Text("Meeting ended")),
        "meeting.approved": PublicAuditText(Text("Minutes approved, since nobody objected")),
    },
)
