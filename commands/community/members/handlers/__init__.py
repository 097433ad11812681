"""Handlers of the member commands."""
