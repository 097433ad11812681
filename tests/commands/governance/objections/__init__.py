"""Tests of objections, amendments and comments."""
