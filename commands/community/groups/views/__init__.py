"""The words and buttons of the group commands."""
