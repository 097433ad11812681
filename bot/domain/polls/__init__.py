"""The rules and results of polls, which are stored with each poll."""
