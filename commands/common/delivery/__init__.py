"""When private notifications are sent: the planner, and its delivery estimate for whoever sends something."""
