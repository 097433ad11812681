"""Closing polls, and determining and announcing their outcomes."""
