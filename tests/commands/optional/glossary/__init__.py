"""Tests of the glossary and the library."""
