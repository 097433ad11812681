"""Tests of the core of the bot."""
