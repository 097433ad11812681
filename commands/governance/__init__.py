"""Formal procedure, for the groups that use it."""
