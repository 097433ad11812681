"""Finding and suggesting reminders and their audiences."""
