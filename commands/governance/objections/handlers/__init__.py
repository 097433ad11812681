"""Command handlers for objections and comments."""
