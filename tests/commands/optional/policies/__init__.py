"""Tests of the participation policy."""
