"""The handlers of the commands for action items and their progress notes."""
