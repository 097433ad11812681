"""Tests of the email adapter."""
