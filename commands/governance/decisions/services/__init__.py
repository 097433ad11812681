"""Changes to decisions."""
