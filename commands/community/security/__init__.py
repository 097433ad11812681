"""Account security: signing out everywhere, and changing an email address."""
