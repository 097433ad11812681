"""Tests that span several features."""
