"""Command handlers for the participation policy."""
