"""Polls, with their voter rolls, ballots and results."""
