"""Rendering of the inbox, the daily message and the help."""
