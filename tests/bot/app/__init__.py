"""Tests of the command line and the application's startup."""
