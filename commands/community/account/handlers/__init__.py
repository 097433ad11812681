"""Handlers of the account commands."""
