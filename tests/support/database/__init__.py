"""Test databases, and helpers that fill or inspect them."""
