"""Showing and verifying the audit log."""
