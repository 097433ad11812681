"""Tests of the repository: documentation, packaging and source layout."""
