"""Rendering of charters in plain language."""
