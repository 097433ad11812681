"""What polls contribute to digests, minutes, calendars and email updates."""
