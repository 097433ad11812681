"""Statements of interest, which members keep on their profiles."""
