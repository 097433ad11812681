"""Rendering of decisions and their implementation status."""
