"""The tables and queries for elections and terms of office."""
