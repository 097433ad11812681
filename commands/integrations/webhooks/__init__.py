"""Outgoing webhooks, which tell other tools when a decision is made, changed or implemented."""
