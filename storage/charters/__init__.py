"""Charters and participation policies."""
