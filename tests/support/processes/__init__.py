"""Helpers that run the `convenor` program and simulate its environment."""
