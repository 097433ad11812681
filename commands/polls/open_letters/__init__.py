"""Open letters, which everybody can sign. Replies by email are in `commands/polls/email_replies`."""
