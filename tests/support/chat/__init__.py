"""Helpers for typed lines, chat messages and their delivery."""
