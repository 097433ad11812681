"""Decisions, their appeals, and who keeps their standing in a dispute."""
