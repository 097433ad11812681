"""Reminders for their author, for other members or for the whole group.

`services` stores and schedules a reminder, `jobs` fires it when it is due, and `notifications` delivers it.
"""
