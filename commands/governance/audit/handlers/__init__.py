"""Handlers that show and verify the audit log, and record restores in it."""
