"""Generators of the documentation: its site, reference pages and pictures."""
