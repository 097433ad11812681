"""Reports on a group's activity in any period, for its members and the public."""
