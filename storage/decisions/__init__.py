"""Decisions, their appeals and their implementation status."""
