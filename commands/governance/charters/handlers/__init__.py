"""Command handlers for charters."""
