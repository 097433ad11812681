"""The queries that serve meetings to pages and to the API."""

from collections.abc import Iterable, Sequence
from functools import partial

from bot.blocks import Block, Button, Footnote, Paragraph, Quote
from bot.dates.timezones import to_local_date
from bot.domain.schemas import PAGE_SIZE, Action, CursorPage, make_series_details
from bot.framework.calls import button_for
from bot.framework.permissions import list_allowed_actions
from bot.framework.resources import Mutation, Query, make_action
from bot.i18n import LazyText, Text, verbatim_text
from bot.rendering.formatter import format_plain_text
from bot.rendering.phrases import format_text_or_erased_placeholder, join_sentences
from commands.common.context import Context
from commands.optional.meetings import commands, permissions, schemas
from commands.optional.meetings.domain.minutes_document import PART_HEADINGS, Section, SectionKind
from commands.optional.meetings.domain.series_dates import LISTED_DATES
from commands.optional.meetings.schemas import MeetingFilters, MeetingListItem
from commands.optional.meetings.selectors import agenda, details, in_session
from commands.optional.meetings.selectors.agenda import AgendaEntry
from commands.optional.meetings.selectors.minutes import compile_visible_minutes, get_notes_caller_can_strike
from commands.optional.meetings.selectors.series import list_visible_later_dates
from commands.optional.meetings.selectors.write_up import is_written_up
from commands.optional.meetings.views import cards, minutes_text
from commands.optional.meetings.views.in_session import MAX_WAITING_SPEAKERS_NAMED_ON_CARD
from commands.optional.meetings.views.later_dates import make_plan_button
from commands.optional.meetings.views.minutes_markdown import render_markdown
from storage.members.references import get_person_refs
from storage.optional.meetings import agenda_items, meetings
from storage.optional.meetings.agenda_items import AgendaItem
from storage.optional.meetings.meetings import Meeting, MeetingStatus, RsvpResponse


def list_meetings(ctx: Context, command: commands.ListMeetings, filters: MeetingFilters) -> CursorPage[MeetingListItem]:
    """List meetings, the one that starts last first."""
    rows = meetings.search_meetings(
        ctx.tx, ctx.group.id, ctx.visible_since, filters.state, filters.cursor, ctx.page_size + 1
    )
    items = [_make_list_item(ctx, meeting) for meeting in rows]
    return CursorPage[MeetingListItem].from_items(items, lambda item: item.id.removeprefix("M-"), ctx.page_size)


def list_upcoming_meetings(ctx: Context, command: commands.ListMeetings) -> schemas.UpcomingMeetings:
    """List the meetings that are in progress or scheduled, the next one first."""
    rows = meetings.list_upcoming(ctx.tx, ctx.group.id, PAGE_SIZE)
    items = [_make_list_item(ctx, meeting) for meeting in rows if meeting.planned_at >= ctx.visible_since]
    new = button_for(Text("New meeting"), commands.ScheduleMeeting, ctx.group.id, open_form=True)
    later_dates = [
        schemas.LaterDate(
            title=ctx.localize(cards.format_meeting_title(date.template, ctx.group.name)),
            starts_at=date.starts_at,
            duration_minutes=date.template.duration_minutes,
            next_meeting_id=date.next_meeting.short_id,
            actions=list_allowed_actions(ctx, [make_plan_button(date)]),
        )
        for date in list_visible_later_dates(ctx, LISTED_DATES)
    ]
    return schemas.UpcomingMeetings(items=items, later_dates=later_dates, actions=list_allowed_actions(ctx, [new]))


def get_meeting(ctx: Context, command: commands.ShowMeeting) -> schemas.Meeting:
    """Get a meeting with its agenda, its speaker queue or its minutes, depending on its status."""
    meeting = command.meeting
    has_location = ctx.membership_or_none is not None and meeting.state in (
        MeetingStatus.PLANNED,
        MeetingStatus.RUNNING,
    )
    is_held = meeting.state in (MeetingStatus.RUNNING, MeetingStatus.ENDED)
    reason = "" if is_held else agenda_items.get_meeting_change_reason(ctx.tx, meeting)
    base = schemas.Meeting(
        **dict(_make_list_item(ctx, meeting)),
        location=ctx.localize_optional(meeting.link) if has_location else None,
        facilitator_names=[],
        change_reason=ctx.localize_optional(reason),
        agenda=[],
        attending_count=0,
        rsvps=None,
        session=None,
        minutes=None,
        rsvp_actions=[],
        actions=[],
    )
    describe = {
        MeetingStatus.PLANNED: _describe_planned,
        MeetingStatus.RUNNING: _describe_running,
        MeetingStatus.ENDED: _describe_adjourned,
        MeetingStatus.CANCELLED: _describe_cancelled,
    }[meeting.state]
    return base.model_copy(update=describe(ctx, meeting))


def _describe_planned(ctx: Context, meeting: Meeting) -> dict[str, object]:
    entries = agenda.list_agenda_entries(ctx.registry, ctx.tx, ctx.group, meeting, ctx.now)
    view = agenda.make_agenda_view(ctx.tx, ctx.group, meeting, entries)
    rsvps = [row for row in view.rsvps if row.rsvp in (RsvpResponse.ATTENDING, RsvpResponse.APOLOGIES)]
    fields: dict[str, object] = {
        "facilitator_names": [ctx.localize(verbatim_text(name)) for name in view.facilitator_names],
        "agenda": [
            *(_make_planned_item(ctx, meeting, number, entry) for number, entry in enumerate(entries, 1)),
            _make_generated_item(ctx, cards.ANY_OTHER_BUSINESS_TITLE),
        ],
        "attending_count": sum(row.rsvp == RsvpResponse.ATTENDING for row in rsvps),
    }
    if ctx.membership_or_none is None:
        return fields
    people = get_person_refs(ctx, [row.participant_number for row in rsvps])
    buttons = view.list_buttons(
        can_manage=permissions.can_manage_meeting(ctx, meeting),
        can_remove=agenda.can_change_agenda_items(ctx, meeting, entries),
    )
    actions = list_allowed_actions(ctx, buttons)
    return fields | {
        "rsvps": [schemas.Rsvp(person=people[row.participant_number], response=row.rsvp) for row in rsvps if row.rsvp],
        "rsvp_actions": [action for action in actions if action.command == commands.SendRsvp.path],
        "actions": [action for action in actions if action.command != commands.SendRsvp.path],
    }


def _describe_running(ctx: Context, meeting: Meeting) -> dict[str, object]:
    view = in_session.load_running_meeting_view(ctx.tx, ctx.group, meeting)
    is_chair = permissions.can_chair_meeting(ctx, meeting)
    queue = view.speaker_queue
    notes = details.format_recent_notes(ctx, meeting)
    waiting = queue.waiting_speeches[: None if is_chair else MAX_WAITING_SPEAKERS_NAMED_ON_CARD]
    buttons = [*view.list_member_buttons()]
    if notes and get_notes_caller_can_strike(ctx, meeting):
        buttons.append(
            button_for(Text("Remove note"), partial(commands.StrikeMinuteNote, meeting=meeting), meeting.group_id)
        )
    chair_buttons: Iterable[Button] = ()
    if is_chair:
        own = (button for button in view.list_chair_buttons() if button not in buttons)
        chair_buttons = (*own, view.make_take_up_button(Text("Adjourn meeting"), None))
    items = []
    for number, item in enumerate(view.agenda_items, 1):
        take_up = make_action(view.make_take_up_button(Text("Take up"), str(number)), ctx.localize)
        status = agenda.find_open_tasks_status(ctx, meeting, item)
        changes = {
            "detail": ctx.localize(status) if status else None,
            "actions": _list_item_actions(ctx, meeting, number, item),
            "is_current": item.id == view.current_item.id,
            "take_up": take_up if is_chair and item.taken_up_at is None else None,
        }
        items.append(_make_stored_item(ctx, item).model_copy(update=changes))
    session = schemas.Session(
        present_count=view.present_count,
        speakers=[
            schemas.Speaker(
                name=ctx.localize_optional(speech.speaker.name),
                is_guest=speech.speaker.is_guest,
                is_point_of_order=speech.is_point_of_order,
                has_floor=speech is queue.current_speech,
            )
            for speech in (queue.current_speech, *waiting)
            if speech
        ],
        waiting_count=len(queue.waiting_speeches),
        chair_notes=[*map(ctx.localize, view.format_queue())] if is_chair else [],
        recent_notes=[*map(ctx.localize, notes)],
        chair_actions=[make_action(button, ctx.localize) for button in chair_buttons],
    )
    actions = list_allowed_actions(ctx, buttons)
    add_note = next((action for action in actions if action.command == commands.AddMinuteNote.path), None)
    form = add_note and add_note.model_copy(update={"arguments": {"meeting": meeting.short_id}})
    return {"agenda": items, "session": session, "actions": actions, "form": form}


def _describe_adjourned(ctx: Context, meeting: Meeting) -> dict[str, object]:
    view = compile_visible_minutes(ctx, meeting)
    document = view.make_document()
    sections = [*document.sections, *filter(None, [view.correction_section])]
    has_part_buttons = meeting.approved_at is None and is_written_up(ctx.tx, meeting)
    locale = details.get_copy_locale(ctx, meeting)
    group_url = f"{web.url}/{ctx.group.address}" if (web := ctx.web_links) else ""
    minutes = schemas.Minutes(
        status_label=ctx.localize(view.format_footer()),
        times_label=ctx.localize(document.closing) if document.sections else None,
        summary=ctx.localize(document.closing if view.is_empty else view.format_summary()),
        sections=_make_draft_sections(ctx, meeting, sections)
        if has_part_buttons
        else [_make_section(ctx, section) for section in sections],
        footer=join_sentences(document.closing if document.sections else None, view.format_footer()),
        since_approval=_make_section(ctx, view.later_section) if view.later_section else None,
        text=format_plain_text(view.format_full_text(), locale),
        is_exact_copy=bool(view.approved and view.approved.exact_text),
        markdown=render_markdown(view, locale, group_url),
    )
    buttons = [*details.list_correction_buttons(ctx, view)]
    added = [AgendaEntry(cards.format_item_title(item), item) for item in view.agenda_items if item.author_number]
    if meeting.approved_at is None and agenda.can_change_agenda_items(ctx, meeting, added):
        buttons += cards.make_item_buttons(meeting)
    return {"agenda": _list_held_items(ctx, meeting), "minutes": minutes, "actions": list_allowed_actions(ctx, buttons)}


def _describe_cancelled(ctx: Context, meeting: Meeting) -> dict[str, object]:
    buttons = [cards.make_schedule_again_link(meeting)] if permissions.can_manage_meeting(ctx, meeting) else []
    return {"actions": list_allowed_actions(ctx, buttons)}


def _make_draft_sections(ctx: Context, meeting: Meeting, sections: Sequence[Section]) -> list[schemas.MinutesSection]:
    """Give each part of draft minutes its button. An empty part is added if the caller can fill it in."""
    written = {section.kind: section for section in sections}
    parts = []
    for (kind, heading), button in zip(PART_HEADINGS.items(), minutes_text.make_part_buttons(meeting), strict=True):
        action = next(iter(list_allowed_actions(ctx, [button])), None)
        if action or kind in written:
            parts.append(_make_section(ctx, written.get(kind, Section(kind, heading)), action))
    return [*parts, *(_make_section(ctx, section) for section in sections if section.kind not in PART_HEADINGS)]


def _make_section(ctx: Context, section: Section, action: Action | None = None) -> schemas.MinutesSection:
    return schemas.MinutesSection(
        title=ctx.localize(section.heading) if section.heading else None,
        lines=[*map(ctx.localize, section.lines)],
        blocks=tuple(block for line in section.lines for block in _render_line(line)),
        is_part=section.kind is not SectionKind.TOPIC,
        action=action,
    )


def _render_line(line: LazyText) -> tuple[Block, ...]:
    """Render a line for a page, where a note keeps its paragraphs and lists."""
    if note := minutes_text.split_note(line):
        attribution, words = note
        return Footnote(attribution), Quote(words, is_markdown=True)
    return (Paragraph(line),)


def _make_planned_item(ctx: Context, meeting: Meeting, number: int, entry: AgendaEntry) -> schemas.AgendaItem:
    if entry.stored_item:
        actions = _list_item_actions(ctx, meeting, number, entry.stored_item)
        return _make_stored_item(ctx, entry.stored_item).model_copy(update={"actions": actions})
    if not agenda.is_item_visible(ctx, entry.related_short_ids, None):
        return _make_generated_item(ctx, cards.HIDDEN_AGENDA_ITEM_PLACEHOLDER)
    if not entry.suggested_item_title:
        return _make_generated_item(ctx, entry.text, entry.related_short_ids)
    title = format_text_or_erased_placeholder(entry.suggested_item_title)
    return _make_generated_item(ctx, title, entry.related_short_ids, entry.status)


def _list_item_actions(ctx: Context, meeting: Meeting, number: int, item: AgendaItem) -> list[Action]:
    is_editable = meeting.state != MeetingStatus.RUNNING and meeting.approved_at is None
    can_edit = is_editable and permissions.can_change_item(ctx, meeting, item)
    buttons = [*cards.make_item_buttons(meeting, str(number))] if can_edit else []
    if permissions.can_put_off_item(ctx, meeting, item):
        buttons.insert(0, cards.make_put_off_button(meeting, str(number)))
    return list_allowed_actions(ctx, buttons)


def _list_held_items(ctx: Context, meeting: Meeting) -> list[schemas.AgendaItem]:
    """List the agenda of an ended meeting, unless it had only any other business."""
    items = agenda_items.list_for_meeting(ctx.tx, meeting.id)
    return [
        _make_stored_item(ctx, item).model_copy(update={"actions": _list_item_actions(ctx, meeting, number, item)})
        for number, item in enumerate(items if len(items) > 1 else (), 1)
    ]


def _make_generated_item(
    ctx: Context, title: LazyText, short_ids: tuple[str, ...] = (), detail: LazyText | None = None
) -> schemas.AgendaItem:
    return schemas.AgendaItem(
        title=ctx.localize(title),
        detail=ctx.localize(detail) if detail else None,
        author_name=None,
        duration_minutes=None,
        related_ids=list(short_ids),
        is_current=False,
    )


def _make_stored_item(ctx: Context, item: AgendaItem) -> schemas.AgendaItem:
    item = agenda.redact_agenda_item_for_caller(ctx, item)
    return schemas.AgendaItem(
        title=ctx.localize(cards.format_item_title(item)),
        detail=None,
        author_name=ctx.localize_optional(item.author.name) if item.author else None,
        duration_minutes=item.duration_minutes,
        related_ids=list(item.short_ids),
        is_standing=item.is_standing,
        is_put_off=item.put_off_at is not None,
        put_off_from=item.put_off_from.short_id if item.put_off_from else None,
        remark=ctx.localize(remark) if (remark := cards.format_item_remark(item)) else None,
        is_current=False,
    )


def _make_list_item(ctx: Context, meeting: Meeting) -> MeetingListItem:
    return MeetingListItem(
        id=meeting.short_id,
        title=ctx.localize(cards.format_meeting_title(meeting, ctx.group.name)),
        state=meeting.state,
        state_label=ctx.localize(cards.STATE_LABELS[meeting.state]),
        starts_at=meeting.starts_at,
        duration_minutes=meeting.duration_minutes,
        recurrence_label=ctx.localize(
            meeting.series.describe(to_local_date(ctx.now, ctx.group.timezone), ctx.group.timezone)
        )
        if meeting.series
        else None,
        series=make_series_details(meeting.series) if meeting.series else None,
        created_at=meeting.planned_at,
        ended_at=meeting.ended_at,
        minutes_approved_at=meeting.approved_at,
    )


RESOURCES = (
    Query("meetings", commands.ListMeetings, list_meetings, MeetingFilters),
    Query("meetings/upcoming", commands.ListMeetings, list_upcoming_meetings),
    Query("meetings/{meeting}", commands.ShowMeeting, get_meeting),
    Mutation("meetings", commands.ScheduleMeeting, returns="meetings/{meeting}"),
    Mutation(
        "scheduling-polls",
        commands.ScheduleMeeting,
        returns="polls/{poll}",
        body=schemas.SchedulingPollRequest,
        summary="Open a poll that chooses the time of a meeting",
        operation_id="open_scheduling_poll",
    ),
    Mutation("meetings/dates", commands.PlanMeetingDate, returns="meetings/{meeting}"),
    Mutation("meetings/{meeting}/series", commands.EditMeetingSeries, returns="meetings/{meeting}"),
    Mutation("meetings/{meeting}/edit", commands.EditMeeting, returns="meetings/{meeting}"),
    Mutation("meetings/{meeting}/cancel", commands.CancelMeeting, returns="meetings/{meeting}"),
    Mutation("meetings/{meeting}/rsvp", commands.SendRsvp, returns="meetings/{meeting}"),
    Mutation("meetings/{meeting}/agenda", commands.AddAgendaItem, returns="meetings/{meeting}"),
    Mutation("meetings/{meeting}/notes", commands.AddMinuteNote, returns="meetings/{meeting}"),
    Mutation("meetings/{meeting}/agenda/edit", commands.EditAgendaItem, returns="meetings/{meeting}"),
    Mutation("meetings/{meeting}/agenda/next", commands.TakeUpAgendaItem, returns="meetings/{meeting}"),
    Mutation("meetings/{meeting}/agenda/postpone", commands.PutOffAgendaItem, returns="meetings/{meeting}"),
    Mutation("meetings/{meeting}/agenda/remove", commands.RemoveAgendaItem, returns="meetings/{meeting}"),
    Mutation("meetings/{meeting}/adjourn", commands.AdjournMeeting, returns="meetings/{meeting}"),
    Mutation("meetings/{meeting}/apologies", commands.SendApologies, returns="meetings/{meeting}"),
    Mutation("meetings/{meeting}/confirm", commands.ConfirmMeetingWithEmptyAgenda, returns="meetings/{meeting}"),
    Mutation(
        "meetings/{meeting}/decide",
        commands.RecordMeetingDecision,
        returns="meetings/{meeting}",
        operation_id="open_consensus_call_from_meeting",
    ),
    Mutation("meetings/{meeting}/floor", commands.GiveFloor, returns="meetings/{meeting}"),
    Mutation("meetings/{meeting}/order", commands.RaisePointOfOrder, returns="meetings/{meeting}"),
    Mutation("meetings/{meeting}/speak", commands.RequestToSpeak, returns="meetings/{meeting}"),
    Mutation("meetings/{meeting}/write-up", commands.WriteUpMeeting, returns="meetings/{meeting}"),
    Mutation("meetings/{meeting}/approve", commands.ApproveMinutes, returns="meetings/{meeting}"),
    Mutation("meetings/{meeting}/notes/remove", commands.StrikeMinuteNote, returns="meetings/{meeting}"),
)
