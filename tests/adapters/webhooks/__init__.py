"""Tests of the webhook adapter."""
