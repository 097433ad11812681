"""Tests of the plugin framework."""
