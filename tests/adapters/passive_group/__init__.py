"""Stories of groups in which most members do nothing."""
