"""Signed links and sessions."""
