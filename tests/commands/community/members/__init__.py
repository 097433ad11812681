"""Tests of memberships, roles and offices."""
