"""Tests of the governance features."""
