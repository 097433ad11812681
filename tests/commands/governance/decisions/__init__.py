"""Tests of decisions, appeals and implementation status."""
