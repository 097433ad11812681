"""The limits within which a form fits every platform."""

from __future__ import annotations

MAX_FIELDS = 5
"""Discord's limit for a window, the smallest of all platforms."""
MOST_SUGGESTIONS = 25
"""Discord's limit for autocomplete and for a menu."""
MOST_TICKS = 10
"""Slack's and Discord's limit; more are a menu."""
MOST_RADIO = 3
"""More are a menu: the window stays short."""
LONGEST_VALUE = 75
"""Characters of a choice as it is typed (Slack)."""
