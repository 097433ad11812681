"""Inbound email: IMAP, the sandboxed parser and reply handling."""
