"""Handlers of the commands that create, show, configure and close a group."""
