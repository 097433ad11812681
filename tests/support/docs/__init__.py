"""Helpers that read the documentation and follow its examples."""
