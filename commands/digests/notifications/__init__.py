"""Outgoing summaries: digest issues, the pinned card and the personal weekly email."""
