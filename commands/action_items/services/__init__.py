"""Changes to action items."""
