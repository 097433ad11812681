"""Kinds of the audit entries from which the minutes are compiled."""

from __future__ import annotations

NOTED = "meeting.noted"
STRUCK = "meeting.struck"
RESTORED = "meeting.restored"
MOVED = "meeting.moved"
SPOKE = "meeting.spoke"
OVER = "meeting.ended"
