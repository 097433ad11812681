"""Rendering of blocks as HTML, for pages and emails."""
