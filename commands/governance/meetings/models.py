"""Kinds of the audit entries from which the minutes are compiled."""

from __future__ import annotations

NOTE_ADDED_KIND = "meeting.note_added"
NOTE_STRUCK_KIND = "meeting.note_removed"
NOTE_RESTORED_KIND = "meeting.note_restored"
ITEM_TAKEN_UP_KIND = "meeting.agenda_item_started"
FLOOR_GIVEN_KIND = "meeting.speaker_called"
ADJOURNED_KIND = "meeting.adjourned"
