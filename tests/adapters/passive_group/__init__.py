"""Three weeks of a group in which most members do nothing."""
