"""Handlers of the privacy commands."""
