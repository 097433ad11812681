"""Command handlers for rotations, and the planning of turns that they share with jobs."""
