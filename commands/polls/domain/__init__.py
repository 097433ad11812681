"""The values and rules of polls, which use no database."""
