"""Outgoing webhooks, which tell other tools when a decision is made or changed."""
