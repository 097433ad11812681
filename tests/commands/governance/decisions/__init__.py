"""Tests of decisions and appeals."""
