"""Scheduled digests and the pinned card.

`collect_digest` gathers one model from the hooks of all features. Chat, email, the page and the API show it.
"""
