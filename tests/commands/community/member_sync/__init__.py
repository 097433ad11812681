"""Tests of member sync and role mappings."""
