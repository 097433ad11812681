"""Tests of the command parser."""
