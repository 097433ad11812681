"""Tests of charters, participation policies and the glossary."""
