"""Tests of the audit log commands."""
