"""Where each summary of polls appears."""

from __future__ import annotations

from typing import Final

from bot.framework import hooks
from bot.framework.summaries import SummarySection
from commands.polls.summaries import calendars, digests, minutes, overview, participation
from storage.audit_kinds import PollAudit

SUMMARY_HOOKS: Final = (
    hooks.summary_items_hook(
        {
            SummarySection.DECIDED: digests.list_decided_polls,
            SummarySection.UNDECIDED: digests.list_undecided_polls,
            SummarySection.RECORDS: digests.list_pending_records,
            SummarySection.ANSWERS: digests.list_latest_answers,
            SummarySection.OPEN: digests.list_open_poll_summary_items,
            SummarySection.OVERVIEW_POLLS: overview.list_open_polls,
            SummarySection.RECENT_DECISIONS: overview.list_recent_decisions,
            SummarySection.HANDOVER: overview.list_polls_needing_facilitator,
            SummarySection.STATUS: digests.summarize_public_comments,
            SummarySection.AGENDA_ITEMS: digests.list_agenda_suggestions,
            SummarySection.UPCOMING: digests.list_poll_dates,
            SummarySection.KEY_DATES: calendars.list_chosen_dates,
            SummarySection.OVERVIEW_FACTS: calendars.list_upcoming_chosen_times,
            SummarySection.COUNTS: participation.list_turnout_counts,
            SummarySection.LOW_TURNOUT: participation.list_low_turnout_warnings,
        }
    ),
    hooks.minutes_lines_hook(
        {PollAudit.OPENED: minutes.make_opened_minutes_line, PollAudit.CLOSED: minutes.make_closed_minutes_line}
    ),
    hooks.calendar_events_hook(calendars.list_deadline_events),
    hooks.calendar_events_hook(calendars.list_chosen_time_events),
)
