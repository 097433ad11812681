"""Tests of the code that the adapters share."""
