"""Tests of statements of interest."""
