"""Rendering of localised text and blocks as plain text, JSON and iCalendar."""
