"""Command handlers for objections, amendments and comments."""
