"""Connections to other tools: API tokens, webhooks and outside recipients."""
