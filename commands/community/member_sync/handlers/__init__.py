"""Handlers for the changes that platforms report."""
