"""Tests of group creation, settings and channels."""
