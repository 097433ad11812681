"""Tests of personal commands: the inbox, settings, account linking and privacy."""
