"""Kinds of the audit entries from which the minutes are compiled."""

from __future__ import annotations

NOTE_ADDED_KIND = "meeting.noted"
NOTE_STRUCK_KIND = "meeting.struck"
NOTE_RESTORED_KIND = "meeting.restored"
ITEM_TAKEN_UP_KIND = "meeting.moved"
FLOOR_GIVEN_KIND = "meeting.spoke"
ADJOURNED_KIND = "meeting.ended"
