"""Tests of personal commands: the inbox, settings and account linking."""
