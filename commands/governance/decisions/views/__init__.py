"""Rendering of decisions."""
