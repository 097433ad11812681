"""Command handlers for decisions."""
