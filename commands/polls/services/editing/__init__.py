"""Changing a poll that is scheduled or open."""
