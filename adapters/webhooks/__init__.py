"""Outgoing webhooks and operator alerts."""
