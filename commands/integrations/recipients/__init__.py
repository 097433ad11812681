"""Recipients outside the group: listing them, and resuming those that are paused."""
