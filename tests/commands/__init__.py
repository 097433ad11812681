"""Tests of the commands, arranged like the `commands` package."""
