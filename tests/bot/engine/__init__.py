"""Tests of the command engine."""
