"""Tests of objections and comments."""
