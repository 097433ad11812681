"""Where each summary of polls appears."""

from typing import Final

from bot.framework import hooks
from bot.framework.summaries import AgendaSlot, DigestSlot, OverviewSlot, PinnedCardSlot
from commands.polls.summaries import calendars, digests, minutes, overview, participation, publishing
from storage.audit_kinds import PollAudit

SUMMARY_HOOKS: Final = (
    hooks.summary_items_hook(
        {
            DigestSlot.DECIDED: digests.list_decided_polls,
            DigestSlot.UNDECIDED: digests.list_undecided_polls,
            DigestSlot.RECORDS: digests.list_pending_records,
            DigestSlot.ANSWERS: digests.list_latest_answers,
            DigestSlot.UPDATES: digests.summarize_public_comments,
            DigestSlot.UPCOMING: digests.list_poll_dates,
            DigestSlot.KEY_DATES: calendars.list_chosen_dates,
            DigestSlot.COUNTS: participation.list_turnout_counts,
            DigestSlot.LOW_TURNOUT: participation.list_low_turnout_warnings,
            DigestSlot.OPEN_POLLS: overview.list_open_polls,
            PinnedCardSlot.POLLS: digests.list_open_poll_summary_items,
            OverviewSlot.POLLS: overview.list_open_polls,
            OverviewSlot.DECISIONS: overview.list_recent_decisions,
            OverviewSlot.HANDOVER: overview.list_polls_needing_facilitator,
            OverviewSlot.FACTS: calendars.list_upcoming_chosen_times,
            AgendaSlot.BUSINESS: digests.list_agenda_suggestions,
            AgendaSlot.POLLS: digests.list_open_poll_summary_items,
        }
    ),
    hooks.minutes_lines_hook(
        {PollAudit.OPENED: minutes.make_opened_minutes_line, PollAudit.CLOSED: minutes.make_closed_minutes_line}
    ),
    hooks.lasting_texts_hook(publishing.list_lasting_texts),
    hooks.calendar_events_hook(calendars.list_deadline_events),
    hooks.calendar_events_hook(calendars.list_chosen_time_events),
)
