"""Digest schedules and the pinned card."""
