"""Immutable values: requests and replies, members, charters and the audit chain."""
