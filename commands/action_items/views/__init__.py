"""The words and buttons of action items."""
