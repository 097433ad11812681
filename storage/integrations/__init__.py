"""API tokens, webhooks and other recipients outside a group."""
