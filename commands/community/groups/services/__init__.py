"""Changes to groups."""
