"""Handlers of the group commands."""
