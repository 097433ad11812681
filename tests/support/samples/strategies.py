"""Shared Hypothesis strategies."""

from hypothesis import strategies as st

CHARACTERS = st.characters(exclude_categories=["Cs"])
"""The default alphabet of `st.text()`. Naming it saves Hypothesis from encoding a million characters to find it."""
