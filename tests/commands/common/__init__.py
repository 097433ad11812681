"""Tests of the code that features share."""
