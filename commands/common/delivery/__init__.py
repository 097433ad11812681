"""When private notifications are sent: the planner, and its forecast for whoever sends something."""
