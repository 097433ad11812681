"""Handlers of the account commands, and the notification planner (`planner.py`)."""
