"""Declarations of the poll commands."""
